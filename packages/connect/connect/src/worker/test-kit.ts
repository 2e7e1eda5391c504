import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import type { LogLine } from '@samsa/node-runtime'
import { sleep } from '@samsa/ports'
import { parseJson, printJson } from '@samsa/values'
import type { Awaitable } from '../api/connector.ts'
import type { Properties } from '../api/settings.ts'
import type { SourceOffset } from '../api/source.ts'
import type { ConnectWorker, WorkerOptions } from './worker-options.ts'
import { runWorker } from './worker.ts'

const WAIT_MS = 30_000
const CHECK_MS = 10

const TEST_PROPERTIES: Properties = {
  listeners: 'http://127.0.0.1:0',
  'key.converter': 'JsonConverter',
  'key.converter.schemas.enable': 'false',
  'value.converter': 'JsonConverter',
  'value.converter.schemas.enable': 'false',
  'offset.flush.interval.ms': '50',
  'task.isolation': 'none',
  'task.restart.max.attempts': '0',
  'offset.storage.file.filename': '',
  'group.id': 'connect',
  'heartbeat.interval.ms': '100',
  'config.storage.topic': 'connect-configs',
  'config.storage.replication.factor': '-1',
  'offset.storage.topic': 'connect-offsets',
  'offset.storage.partitions': '1',
  'offset.storage.replication.factor': '-1',
  'status.storage.topic': 'connect-status',
  'status.storage.partitions': '1',
  'status.storage.replication.factor': '-1',
}

/** A worker for tests. Failed tasks stay failed, and offsets are committed every 50 ms. */
export class TestConnect implements AsyncDisposable {
  readonly worker: ConnectWorker
  /** All that the worker and its connectors have logged. */
  readonly logs: readonly LogLine[]
  readonly #clock = createNodeWorld().clock

  private constructor(worker: ConnectWorker, logs: readonly LogLine[]) {
    this.worker = worker
    this.logs = logs
  }

  /**
   * Starts a standalone worker for this cluster. Tests call {@link testConnect}, which loads this
   * class on demand.
   */
  static async start(
    bootstrapServers: string,
    options: Partial<WorkerOptions>,
  ): Promise<TestConnect> {
    const logs: LogLine[] = []
    const logging = createLogging({ sink: (line) => logs.push(line) })
    const properties = {
      ...TEST_PROPERTIES,
      'bootstrap.servers': bootstrapServers,
      ...options.properties,
    }
    return new TestConnect(
      await runWorker({ mode: 'standalone', plugins: [], logging, ...options, properties }),
      logs,
    )
  }

  /**
   * Creates or changes a connector, and resolves when its tasks run. Rejects with the errors of the
   * configuration or the trace of a failure.
   */
  async run(
    name: string,
    config: Readonly<Record<string, string | number | boolean>>,
  ): Promise<void> {
    if (this.worker.config(name) !== undefined) await this.stop(name)
    await this.#call('PUT', name, 'config', config)
    await this.resume(name)
  }

  /** Resolves when the tasks have committed their offsets and ended. */
  async stop(name: string): Promise<void> {
    await this.#call('PUT', name, 'stop')
    await this.until(() => this.states(name).join() === 'STOPPED')
  }

  /** Starts a stopped connector again, from its offsets. */
  async resume(name: string): Promise<void> {
    await this.#call('PUT', name, 'resume')
    await this.until(async () => {
      const tasks: unknown[] = JSON.parse(await this.#call('GET', name, 'tasks'))
      const trace = this.#traceOf(name)
      if (trace !== undefined) throw new Error(`The connector ${name} has failed: ${trace}`)
      return (
        tasks.length > 0 &&
        this.states(name).filter((state) => state === 'RUNNING').length === tasks.length + 1
      )
    })
  }

  /** Deletes a connector through the REST API. Rejects if there is none with this name. */
  async delete(name: string): Promise<void> {
    await this.#call('DELETE', name, '')
  }

  /** The committed offsets, as the REST API shows them. */
  async offsets(name: string): Promise<SourceOffset[]> {
    return (parseJson(await this.#call('GET', name, 'offsets')) as { offsets: SourceOffset[] })
      .offsets
  }

  /** The state of the connector, then those of its tasks. */
  states(name: string): string[] {
    const status = this.worker.status(name)
    return status === undefined ? [] : [status.connector, ...status.tasks].map(({ state }) => state)
  }

  /** Waits until the connector or one of its tasks has failed, and returns the trace. */
  failure(name: string): Promise<string> {
    return this.until(() => this.#traceOf(name))
  }

  /**
   * Waits for a result other than false and undefined. Rejects after 30 seconds, with the last
   * lines of the log.
   */
  async until<T>(check: () => Awaitable<T | false | undefined>): Promise<T> {
    for (const endMs = this.#clock.monotonicMs() + WAIT_MS; this.#clock.monotonicMs() < endMs;) {
      const result = await check()
      if (result !== false && result !== undefined) return result
      await sleep(this.#clock, CHECK_MS)
    }
    const lines = this.logs
      .slice(-10)
      .map(({ logger, message, fields }) => `${logger}: ${message} ${printJson(fields)}`)
    throw new Error([`Not true after ${WAIT_MS} ms: ${String(check)}`, ...lines].join('\n'))
  }

  /** Any call of the REST API. `body` is sent as JSON. */
  request(method: string, path: string, body?: unknown): Promise<Response> {
    return fetch(this.worker.url + path, {
      method,
      headers: { 'content-type': 'application/json' },
      body: body === undefined ? null : printJson(body),
    })
  }

  /** Stops the worker at the end of an `await using` block. Its tasks commit their offsets. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.worker.stop()
  }

  #traceOf(name: string): string | undefined {
    const status = this.worker.status(name)
    return (
      status && [status.connector, ...status.tasks].find(({ state }) => state === 'FAILED')?.trace
    )
  }

  async #call(method: string, name: string, path: string, body?: unknown): Promise<string> {
    const response = await this.request(
      method,
      `/connectors/${encodeURIComponent(name)}/${path}?encoded=true`,
      body,
    )
    const text = await response.text()
    if (!response.ok) throw new Error(JSON.parse(text).message)
    return text
  }
}
