import { RetriableError, warnWhileWaiting } from '@samsa/connect'
import type { SourceTaskContext } from '@samsa/connect'
import { formatTime, onServerChange, SECOND } from '@samsa/connect-mongodb/history'
import type { Document, MongoClient, TopologyDescription } from 'mongodb'
import { createClient } from './client.ts'
import type { MongoConfig } from './settings.ts'

const PULSE_MS = 2000
/** The age from which writes that no majority has are reported. */
const UNCOMMITTED = 15n * SECOND

/**
 * A client for as long as its servers keep their roles and respond. So all results come from the
 * history that was checked at its start. It asks for a sign of life every few seconds, also
 * while the task does not poll.
 */
export class Connection {
  readonly client: MongoClient
  readonly #config: MongoConfig
  readonly #context: SourceTaskContext
  #topology: TopologyDescription | undefined
  #end: Error | undefined
  #interrupt: (error: Error) => void = () => {}

  /** `members` are those of an earlier connection. */
  constructor(
    config: MongoConfig,
    context: SourceTaskContext,

    members: readonly string[],
  ) {
    this.#config = config
    this.#context = context
    this.client = createClient(config, context, {}, members)
    this.client.on('topologyDescriptionChanged', (event) => (this.#topology = event.newDescription))
    onServerChange(this.client, (reason) => void this.close(reason))
    void this.#pulse()
  }

  /**
   * Runs one call at a time. `what` continues the words "The task has waited for". Rejects with a
   * RetriableError as soon as the connection has ended.
   */
  async call<T>(what: string, work: () => Promise<T>): Promise<T> {
    if (this.#end) throw this.#end
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    this.#interrupt = reject
    void work()
      .then(resolve, reject)
      // A late query opens the client again.
      .then(() => this.#end && this.#closeClient())
    return await warnWhileWaiting(this.#context, 'query', what, promise)
  }

  /** The state of the primary, or else of another member. It may run beside a call. */
  async hello(): Promise<Document> {
    if (this.#end) throw this.#end
    const options = { readPreference: 'primaryPreferred' } as const
    return await this.client.db('admin').command({ hello: 1 }, options)
  }

  async close(reason = 'the connection is closed'): Promise<void> {
    if (this.#end) return
    this.#end = new RetriableError(reason)
    this.#interrupt(this.#end)
    await this.#closeClient()
  }

  async #closeClient(): Promise<void> {
    // Closing ends cursors on the server, which fails if that is gone.
    await this.client.close().catch(() => {})
  }

  async #pulse(): Promise<void> {
    const { world, sleep, signal } = this.#context
    const timeoutMs = this.#config['server.silence.timeout.ms']
    while (!this.#end && !signal.aborted) {
      const timer = world.clock.after(timeoutMs, () => void this.close(this.#silence(timeoutMs)))
      // The calls of the task report the errors.
      const hello = await this.hello().catch(() => undefined)
      timer.cancel()
      if (hello && !this.#end) this.#context.warning('replica set', standstill(hello))
      await sleep(Math.min(PULSE_MS, timeoutMs / 4))
    }
  }

  #silence(timeoutMs: number): string {
    const servers = [...(this.#topology?.servers.values() ?? [])]
    const states = servers.map(
      ({ address, type, error }) => `${address}: ${error?.message ?? type}`,
    )
    const lacksPrimary =
      this.#topology?.type === 'ReplicaSetNoPrimary' && servers.some(({ isReadable }) => isReadable)
    return lacksPrimary
      ? `the replica set has no primary (${states.join('; ')})`
      : `no server has responded for ${timeoutMs / 1000} s (${states.join('; ')})`
  }
}

/** Why a stream gets no changes from a member that responds. */
function standstill({ me, primary, lastWrite }: Document): string | undefined {
  if (!lastWrite) return undefined
  if (!primary) return `${me} knows no primary of its replica set. The task waits for one.`
  const [written, committed] = [lastWrite.opTime, lastWrite.majorityOpTime].map(
    (time): bigint => time?.ts.toBigInt() ?? 0n,
  )
  return written! - committed! > UNCOMMITTED
    ? `Most members of the replica set lack the writes after ${formatTime(committed!)}. ` +
        'Those have no events until a majority has them.'
    : undefined
}
