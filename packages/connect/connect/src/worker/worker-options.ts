import type { ConnectorStatus } from '@samsa/connect-client'
import type { LoggerLevels, World } from '@samsa/ports'
import type { Properties } from '../api/settings.ts'
import type { Ownership } from '../config/owner.ts'
import type { RawConfig } from '../config/worker-config.ts'
import type { Plugin } from '../plugins/plugin.ts'
import type { RestOptions } from '../rest/rest-server.ts'
import type { TargetState } from '../storage/config-state.ts'

export interface WorkerOptions extends RestOptions {
  readonly mode: 'standalone' | 'distributed'
  /** The keys of Kafka's worker.properties (docs/reference/connect.md). */
  readonly properties: Properties
  /**
   * Plugins besides the built-in ones and those on `plugin.path`; by default Samsa's installed
   * connector packages. Each is the URL of a module, or an object. A task that uses an object runs
   * in this thread.
   */
  readonly plugins?: readonly (Plugin | string | URL)[]
  /** Without it, connectors have all permissions of the worker. */
  readonly ownership?: Ownership | undefined
  /**
   * Files and folders that connectors may not use, even below `connector.file.directories`. Those
   * that `properties` names are added.
   */
  readonly protectedPaths?: readonly string[]
  /** Standard error by default. */
  readonly logging?: LoggerLevels
  /** For a simulation, together with `task.isolation=none`. */
  readonly world?: World
  /**
   * Called before each task that runs in a thread. A worker sets no flags of V8, since they apply
   * to the whole process. The `samsa` command sets its own here.
   */
  readonly beforeTaskThread?: (() => void) | undefined
}

/** The options that decide how a worker reads a connector's configuration. */
export interface WorkerSetup extends Pick<
  WorkerOptions,
  'mode' | 'properties' | 'plugins' | 'ownership' | 'protectedPaths' | 'authenticate'
> {
  readonly hosted?: { readonly hasAuthentication: boolean }
}

export interface ConnectWorker extends AsyncDisposable {
  /** The advertised address of the REST API, without a final slash. */
  readonly url: string
  /** Always true in standalone mode. */
  readonly isLeader: boolean
  /** Resolves to the reason if the worker cannot continue. */
  readonly failed: Promise<unknown>
  /**
   * Creates or changes a connector. Rejects if the configuration is invalid or this worker is not
   * the leader.
   */
  putConnector(name: string, config: RawConfig, initialState?: TargetState): Promise<void>
  /** The stored configuration of a connector; undefined if there is none with this name. */
  config(name: string): RawConfig | undefined
  /** The states of a connector and its tasks, with the traces of failures; undefined if unknown. */
  status(name: string): ConnectorStatus | undefined
  /** Stops all tasks, which commit their offsets, and leaves the group. */
  stop(): Promise<void>
}
