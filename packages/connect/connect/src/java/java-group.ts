import { KafkaClientError } from '@samsa/client'
import { HttpError } from '@samsa/http'
import type { Reply } from '@samsa/http'
import type { JavaClass, JavaRequest } from '@samsa/java-bridge'
import { shortNames } from '../plugins/catalog.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import { configEntries } from '../storage/config-state.ts'
import type { WorkerContext } from '../worker/worker-context.ts'
import { JavaConnectors } from './java-connectors.ts'
import { JavaWorker, LIST_CLASSES } from './java-worker.ts'
import { relay } from './relay.ts'

const REBALANCE_ATTEMPTS = 60
const REBALANCE_PAUSE_MS = 500

/** The Java workers of all machines, as one Samsa worker reaches them. */
export class JavaGroup {
  readonly connectors: JavaConnectors
  readonly local: JavaWorker
  readonly #worker: WorkerContext
  readonly #closing = new AbortController()

  private constructor(worker: WorkerContext, dir: string) {
    this.#worker = worker
    this.connectors = new JavaConnectors(worker.services)
    this.local = new JavaWorker(worker, this.connectors, dir)
  }

  /** `dir` is empty on a worker that may not run Java itself. */
  static async open(worker: WorkerContext, dir: string): Promise<JavaGroup> {
    const { stores } = worker.services
    const group = new JavaGroup(worker, dir)
    try {
      await group.connectors.open()
      await group.local.start()
      const { workerId } = worker.reporter
      if (group.local.plugins.length > 0 && stores.configs.javaWorker !== workerId)
        await stores.log('config').append(configEntries.javaWorker(workerId))
      return group
    } catch (error) {
      await group.close()
      throw error
    }
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.local.close()
    await this.connectors.close()
  }

  /** The installed classes. A machine without any asks another. */
  async classes(): Promise<JavaClass[]> {
    await this.local.refresh()
    if (this.local.plugins.length > 0) return this.local.classes
    const reply = await this.#sendOnce(LIST_CLASSES).catch(() => undefined)
    return reply?.status === 200 ? JSON.parse(reply.body) : []
  }

  /** Waits for the end of a rebalance. Rejects with status 503 if no Java worker runs. */
  async send(request: JavaRequest): Promise<Reply> {
    const { signal } = this.#closing
    for (let attempt = 1; ; attempt++) {
      const reply = await this.#sendOnce(request)
      const isRebalancing = reply.status >= 409 && /rebalance|momentarily/.test(reply.body)
      const mayRetry = isRebalancing && attempt < REBALANCE_ATTEMPTS && !signal.aborted
      if (!mayRetry) return reply
      await sleepUntilAbort(this.#worker.services.world.clock, REBALANCE_PAUSE_MS, signal)
    }
  }

  async hasWorkers(): Promise<boolean> {
    await this.local.refresh()
    return this.local.plugins.length > 0 || (await this.#members()).length > 0
  }

  /** The Samsa workers that have a Java worker, as `host:port`. */
  async #members(): Promise<string[]> {
    const { kafka, config } = this.connectors.services
    const group = config.distributed?.['group.id'] ?? ''
    await using admin = kafka.admin(config.connection)
    const described = await admin.describeClassicGroups([group])
    if (KafkaClientError.is(described.get(group), 'GROUP_ID_NOT_FOUND')) return []
    return described.one(group).members.map(({ clientId }) => clientId)
  }

  async #sendOnce(request: JavaRequest): Promise<Reply> {
    if (this.local.plugins.length > 0) return await this.local.request(request)
    // A Java worker that is starting is no member yet.
    const { javaWorker = [] } = this.#worker.services.stores.configs
    for (const host of new Set([await this.#members(), javaWorker].flat())) {
      // It may have left since.
      const reply = await relay(this.#worker, host, request).catch(() => undefined)
      if (reply !== undefined && reply.status !== 503) return reply
    }
    throw new HttpError(
      503,
      `No Java worker is running. ${this.#worker.services.plugins.installAdvice}`,
    )
  }
}

/** The class with this name, which may be short as in Apache Connect. */
export function findClass(classes: readonly JavaClass[], given: string): JavaClass | undefined {
  const name = given.trim()
  return classes.find(
    ({ class: className }) =>
      className === name || shortNames({ kind: 'source', className }).includes(name),
  )
}
