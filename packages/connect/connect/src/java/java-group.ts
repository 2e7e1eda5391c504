import { HttpError } from '@samsa/http'
import type { Reply } from '@samsa/http'
import { shortNames } from '../plugins/catalog.ts'
import { sleepUntilAbort } from '../task/waiting.ts'
import { configEntries } from '../storage/config-state.ts'
import type { WorkerContext } from '../worker/worker-context.ts'
import type { JavaClass } from './folder.ts'
import { JavaConnectors } from './java-connectors.ts'
import { JavaWorker } from './java-worker.ts'
import type { JavaRequest } from './jvm.ts'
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
      if (!stores.configs.hasJavaGroup) await stores.log('config').append(configEntries.javaGroup())
      await group.local.refresh()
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
    if (this.local.plugins.length > 0) return this.local.plugins.flatMap(({ classes }) => classes)
    const path = '/connector-plugins?connectorsOnly=false'
    const reply = await this.#sendOnce({ method: 'GET', path, body: '' }).catch(() => undefined)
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

  async #sendOnce(request: JavaRequest): Promise<Reply> {
    if (this.local.plugins.length > 0) return await this.local.request(request)
    const { kafka, config } = this.connectors.services
    const group = config.distributed?.['group.id'] ?? ''
    await using admin = kafka.admin(config.connection)
    const described = (await admin.describeClassicGroups([group])).get(group)
    const members = described instanceof Error ? [] : (described?.members ?? [])
    for (const { clientId } of members) {
      // It may have left since.
      const reply = await relay(this.#worker, clientId, request).catch(() => undefined)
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
