import { checkWorker, loadWorkerTools, startWorker } from '@samsa/connect'
import type { ConnectWorker, Properties, WorkerOptions, WorkerSetup } from '@samsa/connect'
import { tuneForConnectorTasks } from '@samsa/node-runtime'
import type { LoggerLevels } from '@samsa/ports'
import type { StartVerdict } from '@samsa/service-kit'
import { protectedPaths } from './protected-paths.ts'
import { workerDefaults } from './worker-defaults.ts'

/** Who may use the REST API, and with which permissions connectors run. */
export type ConnectAccess = Pick<
  WorkerOptions,
  'authenticate' | 'needsCertificates' | 'ownership' | 'protectedPaths' | 'hosted'
>

export interface ConnectHost extends Pick<WorkerOptions, 'mode' | 'properties'> {
  readonly logging: LoggerLevels
  /**
   * The group, unless `properties` has one. With it the worker gets Samsa's defaults. Without it,
   * `properties` must be complete, as Kafka's worker.properties is.
   */
  readonly defaultGroup?: string
  /** Connectors may not read these files, nor those that these settings name. */
  readonly secrets: {
    readonly files: readonly (string | undefined)[]
    readonly settings: Properties
  }
  /** Whether it may set flags of V8, which apply to the whole process. */
  readonly tunesV8: boolean
  /** Installs the host's handler of uncaught errors. `blame` is true if it has failed a task. */
  catchUncaught(blame: (error: unknown) => boolean): void
  access(options: WorkerOptions): ConnectAccess | Promise<ConnectAccess>
}

type WorkerSettings = Pick<ConnectHost, 'mode' | 'properties' | 'defaultGroup' | 'secrets'>

/**
 * A Connect worker as a service. The definition is here because the package `connect` is a library
 * below the services, and knows neither Samsa's defaults nor the files of a node.
 */
export async function startConnectService(host: ConnectHost): Promise<ConnectWorker> {
  host.catchUncaught((await loadWorkerTools()).blameConnector)
  const options: WorkerOptions = {
    ...(await workerOptions(host)),
    logging: host.logging,
    beforeTaskThread: host.tunesV8 ? tuneForConnectorTasks : undefined,
  }
  return await startWorker({ ...options, ...(await host.access(options)) })
}

/**
 * What that worker would do with its settings and the stored connectors, which it reads with the
 * keys of `client`.
 */
export async function checkConnectService(
  host: WorkerSettings & {
    access(options: WorkerOptions): Partial<WorkerSetup> | Promise<Partial<WorkerSetup>>
  },
  client: Properties,
): Promise<StartVerdict[]> {
  const options = await workerOptions(host)
  return await checkWorker({ ...options, ...(await host.access(options)) }, client)
}

async function workerOptions(host: WorkerSettings): Promise<WorkerOptions> {
  const { mode, properties: given, defaultGroup, secrets } = host
  const defaults =
    defaultGroup === undefined ? {} : workerDefaults(given['group.id'] ?? defaultGroup)
  return {
    mode,
    properties: {
      'java.dir': process.env['SAMSA_JAVA_DIR'] ?? 'samsa-java',
      ...defaults,
      ...given,
    },
    protectedPaths: await protectedPaths(secrets.settings, secrets.files),
  }
}
