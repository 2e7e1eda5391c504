import { existsSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'

import type { Metric } from '@samsa/client'
import { asError } from '@samsa/stdx'

import type { HostPartitions } from '../assignment/user-data.ts'
import { StreamsError } from '../errors.ts'
import type { QueryResponse, QueryRequest } from '../query/query-messages.ts'
import type { Application } from '../runtime/application.ts'
import type {
  LeaveOperation,
  StreamThreadState,
  ThreadHandle,
  ThreadListener,
  ThreadMetadata,
} from '../runtime/events.ts'
import { canBeCopied } from './worker-messages.ts'
import type { FromWorker, ThreadSnapshot, ToWorker, WorkerStart } from './worker-messages.ts'

const NOT_FOR_WORKERS = new Set(['logger', 'world', 'topologyModule', 'topology.module'])

/** A stream thread in a worker. Its metadata and metrics are up to a second old. */
export class WorkerThread implements ThreadHandle {
  readonly name: string
  readonly #app: Application
  readonly #listener: ThreadListener
  readonly #worker: Worker
  /**
   * The queries that wait for their responses, which come in order. Undefined once the worker has
   * ended.
   */
  #queries: ((responses: QueryResponse[]) => void)[] | undefined = []
  #snapshot: ThreadSnapshot

  constructor(
    app: Application,
    module: string,
    index: number,
    name: string,
    listener: ThreadListener,
  ) {
    const entries = Object.entries(app.config.given).filter(([key]) => !NOT_FOR_WORKERS.has(key))
    const workerData: WorkerStart = {
      moduleUrl: /^\w{2,}:/.test(module) ? module : pathToFileURL(module).href,
      index,
      instanceId: app.instanceId,
      config: Object.fromEntries(entries.filter(([, value]) => canBeCopied(value))),
      uncopied: entries.filter(([, value]) => !canBeCopied(value)).map(([key]) => key),
    }
    this.name = name
    this.#app = app
    this.#listener = listener
    this.#snapshot = {
      metadata: { name, state: 'STARTING', activeTasks: [], standbyTasks: [] },
      metrics: [],
      hosts: [],
    }
    const entry = new URL(import.meta.resolve('./stream-worker.ts'))
    if (!existsSync(entry))
      throw new StreamsError(
        'Worker threads need the files of @samsa/streams, which a bundle lacks: mark the package as external in your bundler, or leave out topology.module',
      )
    this.#worker = new Worker(entry, {
      workerData: { samsaStreamThread: workerData },
      name,
    })
  }

  get state(): StreamThreadState {
    return this.#snapshot.metadata.state
  }

  get hosts(): readonly HostPartitions[] {
    return this.#snapshot.hosts
  }

  async run(): Promise<void> {
    let cause: Error | undefined
    this.#worker.on('message', (message: FromWorker) => this.#receive(message))
    this.#worker.on('error', (error) => (cause = asError(error)))
    const code = await new Promise<number>((resolve) => this.#worker.once('exit', resolve))
    for (const resolve of this.#queries ?? []) resolve([])
    this.#queries = undefined
    if (this.state === 'DEAD') return
    await this.#listener.failed(
      new StreamsError(
        `The worker of ${this.name} has ended: ${cause?.message ?? `exit code ${code}`}`,
        { cause },
      ),
    )
  }

  configure(settings: { readonly isPaused: boolean; readonly cacheMaxBytes: number }): void {
    this.#send({ do: 'configure', ...settings })
  }

  stop(operation: LeaveOperation): void {
    this.#send({ do: 'stop', operation })
  }

  abandon(): void {
    this.#send({ do: 'abandon' })
  }

  metadata(): ThreadMetadata {
    return this.#snapshot.metadata
  }

  metrics(): Metric[] {
    return this.#snapshot.metrics
  }

  async query(request: QueryRequest): Promise<QueryResponse[]> {
    const queries = this.#queries
    if (queries === undefined || this.state === 'STARTING') return []
    this.#send({ do: 'query', request })
    return await new Promise((resolve) => queries.push(resolve))
  }

  #send(message: ToWorker): void {
    this.#worker.postMessage(message, [])
  }

  #receive(received: FromWorker): void {
    switch (received.is) {
      case 'snapshot':
        this.#snapshot = received.snapshot
        return this.#listener.stateChanged()
      case 'responses':
        return this.#queries?.shift()?.(received.responses)
      case 'restored':
        return this.#listener.restored(received.event)
      case 'log':
        return this.#app.logger[received.level](received.message, received.fields)
      case 'failure': {
        const { name, message, stack = message, cause } = received
        const error = Object.assign(new StreamsError(message, { cause }), { name, stack })
        void this.#listener
          .failed(error)
          .then((response) => this.#send({ do: 'respond', response }))
      }
    }
  }
}
