import { Worker } from 'node:worker_threads'
import { unrestricted } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import type { ServiceHost } from '@samsa/broker'
import type { Connection, ConnectionHandler, LogFields, Logger } from '@samsa/ports'
import type { RegistryOptions } from '@samsa/registry'
import { ThreadLink } from './thread-link.ts'
import { LentSockets } from './thread-network.ts'
import type { SocketEvents, SocketMethods } from './thread-network.ts'

export interface WorkerSettings extends Pick<RegistryOptions, 'address'> {
  readonly bootstrapServers: string
  readonly saslMechanism: string | undefined
  /** The worker waits here for the result of `decide`: 1 for allowed, -1 for denied. */
  readonly decision: Int32Array
}

export type BrokerMethods = SocketMethods & {
  /** Resolves to undefined for a refused client. A client without `callerId` may do everything. */
  authenticate(
    ...args: Parameters<ServiceHost['authenticate']>
  ): Promise<{ callerId?: number; expiresAtMs: number | undefined } | undefined>
  decide(callerId: number, check: 'allows' | 'has', ...question: Parameters<Access['has']>): void
  changed(callerId: number, change: string): void
  logIn(exchangeId: number, host: string, port: number): Promise<void> | undefined
  log(level: 'info' | 'warn' | 'error', message: string, fields: LogFields): void
  failed(error: unknown): void
}

export type WorkerMethods = SocketEvents & {
  sendSasl(exchangeId: number, message: Uint8Array): Promise<Uint8Array>
  close(): Promise<void>
}

/** Longer than the registry remembers a login, and than a request lasts. */
const CALLER_MS = 300_000
const CLOSE_MS = 5000

/** Runs a registry in a worker thread, so that a large schema cannot hold up the broker. The broker's thread does TLS, logins and ACLs. */
export class RegistryThread {
  /** Resolves to the reason if the registry or its thread fails. */
  readonly failed: Promise<unknown>
  readonly #worker: Worker
  readonly #exited: Promise<unknown>
  readonly #link: ThreadLink<WorkerMethods>
  readonly #sockets: LentSockets

  constructor(host: ServiceHost, log: Logger, settings: Pick<WorkerSettings, 'address' | 'bootstrapServers'>) {
    const { sasl, network } = host.toBrokers
    const decision = new Int32Array(new SharedArrayBuffer(4))
    const workerData: WorkerSettings = { ...settings, saslMechanism: sasl?.mechanism, decision }
    const { promise, resolve: failed } = Promise.withResolvers<unknown>()
    this.failed = promise
    this.#worker = new Worker(new URL(import.meta.resolve('./registry-worker.ts')), { workerData }).on('error', failed)
    this.#exited = new Promise((resolve) => this.#worker.once('exit', resolve))
    this.#link = new ThreadLink(this.#worker)
    this.#sockets = new LentSockets(this.#link, { http: host.network, brokers: network })
    this.#link.serve({
      ...this.#sockets.methods,
      ...accessMethods(host, decision),
      logIn: (id, broker, port) => sasl?.authenticate({ host: broker, port, send: (message) => this.#link.call('sendSasl', id, message) }),
      log: (level, message, fields) => log[level](message, fields),
      failed,
    } satisfies BrokerMethods)
  }

  accept(connection: Connection): ConnectionHandler {
    return this.#sockets.accept(connection)
  }

  async close(): Promise<void> {
    const end = (): void => void this.#worker.terminate()
    const timer = setTimeout(end, CLOSE_MS)
    this.#link.call('close').then(end, end)
    await this.#exited
    clearTimeout(timer)
    this.#sockets.close()
  }
}

function accessMethods(host: ServiceHost, decision: Int32Array): Pick<BrokerMethods, 'authenticate' | 'decide' | 'changed'> {
  const callers = new Map<number, { access(): Access }>()
  let lastId = 0
  return {
    async authenticate(peer, authorization) {
      const caller = await host.authenticate(peer, authorization)
      if (caller === undefined) return undefined
      const { expiresAtMs } = caller
      if (caller.access() === unrestricted) return { expiresAtMs }
      const callerId = ++lastId
      callers.set(callerId, caller)
      setTimeout(() => callers.delete(callerId), CALLER_MS).unref()
      return { callerId, expiresAtMs }
    },
    decide(callerId, check, ...question) {
      const access = callers.get(callerId)?.access()
      Atomics.store(decision, 0, access?.[check](...question) === true ? 1 : -1)
      Atomics.notify(decision, 0)
    },
    changed: (callerId, change) => callers.get(callerId)?.access().changed?.(change),
  }
}
