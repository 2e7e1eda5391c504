import { partitionKey } from '@samsa/client'
import type { Metric, PartitionStatus, TopicPartition } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { Timer } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { ConsumerLoop } from './consumer-loop.ts'
import type { AnyConsumer } from './consumer-loop.ts'
import type { Handler, ListenerRuntime } from './deliveries.ts'
import type { Environment } from './environment.ts'
import { ErrorPolicy } from './error-policy.ts'
import type { EventDetail } from './events.ts'
import { findFormerRetries } from './former-retries.ts'
import type { ListenerSettings } from './listener-options.ts'
import { PauseGate } from './pause-gate.ts'
import { SlowCalls } from './slow-calls.ts'

export interface ListenerStatus {
  readonly id: string
  readonly groupId: string
  /**
   * `starting` while one of its consumers waits for its partitions, also in a rebalance.
   * `restarting` after one has failed, `failed` after a record has stopped the listener.
   */
  readonly state: 'stopped' | 'starting' | 'running' | 'paused' | 'restarting' | 'failed'
  /** The message of the error, in the last two states. */
  readonly error?: string
  /** What its consumers wait for, other than records. */
  readonly waitsFor: readonly string[]
  /** The assigned partitions, including those of retry topics, which have their own groups. */
  readonly partitions: readonly (Pick<
    PartitionStatus,
    'topic' | 'partition' | 'position' | 'lag'
  > & { readonly groupId: string })[]
  /** Since the listener was created. `failed` counts calls of the handler, the others records. */
  readonly counts: Readonly<ListenerRuntime['counts']>
}

/** A position in a partition. A negative offset counts from the end. */
export type SeekTarget =
  | 'beginning'
  | 'end'
  | { readonly offset: number }
  | { readonly timestampMs: number }

/**
 * Spring's listener container: runs one handler with a consumer for its topics and one for each
 * retry delay. `KafkaApplication.listen` creates it.
 */
export class Listener {
  readonly id: string
  readonly #runtime: ListenerRuntime
  #loops: ConsumerLoop[] = []
  #starting: Promise<void> | undefined
  /** The loops of the last run. One that its own handler has closed may still be at work. */
  #ended: ConsumerLoop[] = []
  #failure: { readonly error: unknown } | undefined
  #idleTimer: Timer | undefined

  /** @internal */
  constructor(environment: Environment, settings: ListenerSettings, handler: Handler) {
    const counts = { received: 0, failed: 0, retried: 0, deadLetters: 0, skipped: 0 }
    this.id = settings.id
    this.#runtime = {
      environment,
      settings,
      handler,
      counts,
      policy: new ErrorPolicy(environment, settings),
      gate: new PauseGate(),
      slowCalls: new SlowCalls(),
    }
  }

  /**
   * Creates the retry topics and starts the consumers. It does not wait for their partitions;
   * `KafkaApplication.ready` does. Rejects if the application is closed.
   */
  async start(): Promise<void> {
    this.#runtime.environment.closed.throwIfAborted()
    const starting: Promise<void> = (this.#starting ??= this.#start(
      () => this.#starting === starting,
    ))
    try {
      await starting
    } catch (error) {
      if (this.#starting === starting) await this.stop()
      throw error
    }
  }

  /**
   * Waits for the running handlers, commits and leaves the group. The listener can be started
   * again. A handler may call it.
   */
  async stop(): Promise<void> {
    const loops = this.#loops.splice(0)
    this.#starting = undefined
    this.#idleTimer?.cancel()
    if (loops.length > 0) this.#ended = loops
    await Promise.all(this.#ended.map(async (loop) => await loop.close()))
    if (loops.length > 0) this.#emit({ type: 'stopped' })
  }

  /**
   * No further handler is called for these partitions, or for any, until `resume`. The listener
   * remains in its group.
   */
  pause(partitions?: readonly TopicPartition[]): void {
    toolkit.requirePartitions('pause()', partitions ?? [])
    this.#runtime.gate.pause(partitions)
    for (const loop of this.#loops) loop.applyPauses()
    this.#emit({ type: 'paused', partitions })
  }

  /**
   * Ends the pause of these partitions, or without an argument all pauses. A pause of the whole
   * listener only ends without an argument.
   */
  resume(partitions?: readonly TopicPartition[]): void {
    toolkit.requirePartitions('resume()', partitions ?? [])
    this.#runtime.gate.resume(partitions)
    for (const loop of this.#loops) loop.applyPauses()
    this.#emit({ type: 'resumed', partitions })
  }

  /**
   * Continues at another position in all partitions that this instance has, or in those of them that
   * are given, after their running handlers and a rebalance in progress. Resolves when the position
   * is committed, so a handler must not await it.
   */
  async seek(target: SeekTarget, partitions?: readonly TopicPartition[]): Promise<void> {
    checkTarget(target)
    toolkit.requirePartitions('seek()', partitions ?? [])
    const [loop] = this.#loops
    if (loop === undefined || this.#runtime.settings.shareGroup === true)
      throw new Error(`Listener ${this.id} cannot seek: it is stopped, or reads a share group`)
    await new Promise<void>((resolve, reject) => {
      loop.seek({
        partitions,
        move: (consumer, own) => seek(consumer, target, own).then(resolve),
        failed: reject,
      })
      const stopped = (): void =>
        reject(new Error(`Listener ${this.id} has stopped before the seek`))
      loop.finished.then(stopped, stopped)
    })
  }

  /**
   * Requests a rebalance of the listener's classic group, not of those of its retry topics. Does
   * nothing while the listener is stopped.
   */
  enforceRebalance(): void {
    this.#loops[0]?.enforceRebalance()
  }

  /** The state, the assigned partitions with their lag, and counts of records. Sends no request. */
  status(): ListenerStatus {
    const { settings, counts, gate } = this.#runtime
    const failure = this.#failure ?? this.#loops.find((loop) => loop.failure !== undefined)?.failure
    const consumers = this.#loops.flatMap((loop) => loop.status() ?? [])
    let state: ListenerStatus['state'] = gate.isAllPaused ? 'paused' : 'running'
    if (failure !== undefined) state = failure === this.#failure ? 'failed' : 'restarting'
    else if (this.#starting === undefined) state = 'stopped'
    else if (!this.isReady) state = 'starting'
    return {
      id: this.id,
      groupId: settings.groupId,
      state,
      ...(failure !== undefined && { error: messageOf(failure.error) }),
      waitsFor: consumers.flatMap(({ waitsFor }) => waitsFor),
      partitions: consumers.flatMap(({ groupId, partitions }) =>
        partitions.map(({ topic, partition, position, lag }) => ({
          groupId,
          topic,
          partition,
          position,
          lag,
        })),
      ),
      counts: { ...counts },
    }
  }

  /** Whether all its consumers have received their partitions. */
  get isReady(): boolean {
    return this.#loops.length > 0 && this.#loops.every((loop) => loop.isReady)
  }

  /** The metrics of its consumers, with Kafka's names. */
  metrics(): Metric[] {
    return this.#loops.flatMap((loop) => loop.metrics())
  }

  async #start(isWanted: () => boolean): Promise<void> {
    const { environment, settings, policy } = this.#runtime
    const suffixes = [...new Set(policy.rounds.map(({ suffix }) => suffix))]
    await Promise.all(this.#ended.map(async (loop) => await loop.close()))
    const createRetryTopics = (): Promise<unknown> =>
      Promise.all(
        settings.topicNames.flatMap((topic) =>
          suffixes.map((suffix) => environment.topics.ensure(topic + suffix, topic)),
        ),
      )
    if (suffixes.length > 0) await environment.waitForCluster(createRetryTopics)
    const former = await findFormerRetries(this.#runtime)
    if (!isWanted()) return
    this.#failure = undefined
    for (const suffix of ['', ...suffixes, ...former.keys()]) {
      const topicNames = former.get(suffix) ?? settings.topicNames
      const runtime = { ...this.#runtime, settings: { ...settings, topicNames } }
      // The handlers would inherit the transaction of the caller.
      const loop = environment.producers.outside(() => new ConsumerLoop(runtime, suffix))
      this.#loops.push(loop)
      void loop.finished.then(
        () => (this.#loops = this.#loops.filter((other) => other !== loop)),
        async (error: unknown) => await this.#fail(error),
      )
    }
    if (settings.idleEventMs !== undefined) this.#watchIdleness(settings.idleEventMs, false)
    this.#emit({ type: 'started' })
  }

  async #fail(error: unknown): Promise<void> {
    this.#failure = { error }
    this.#runtime.environment.logger.error(`Listener ${this.id} has failed. ${messageOf(error)}`)
    await this.stop()
    this.#emit({ type: 'failed', error })
  }

  #watchIdleness(intervalMs: number, wasIdle: boolean): void {
    const { counts, environment } = this.#runtime
    const before = counts.received
    this.#idleTimer = environment.clock.after(intervalMs, () => {
      const hasReceived = counts.received !== before
      const isIdle = !hasReceived && (wasIdle || this.isReady)
      this.#watchIdleness(intervalMs, isIdle)
      if (isIdle && this.isReady) this.#emit({ type: 'idle' })
      else if (wasIdle && hasReceived) this.#emit({ type: 'active' })
    })
  }

  #emit(detail: EventDetail): void {
    this.#runtime.environment.emit({ listener: this.id, ...detail })
  }
}

/** Any other target would skip to the end, and commit that. */
function checkTarget(target: SeekTarget): void {
  if (target === 'beginning' || target === 'end') return
  const { offset, timestampMs }: { offset?: unknown; timestampMs?: unknown } = Object(target)
  if (!Number.isInteger(offset ?? timestampMs))
    throw new TypeError(
      "seek() needs 'beginning', 'end', or an integer as { offset } or { timestampMs }",
    )
}

async function seek(
  consumer: AnyConsumer,
  target: SeekTarget,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const [starts, ends] = await Promise.all([
    consumer.beginningOffsets(partitions),
    consumer.endOffsets(partitions),
  ])
  const isTime = typeof target === 'object' && 'timestampMs' in target
  const times = isTime
    ? await consumer.offsetsForTimes(
        partitions.map((partition) => ({ ...partition, timestamp: target.timestampMs })),
      )
    : undefined
  const positions = partitions.map((partition) => {
    const key = partitionKey(partition.topic, partition.partition)
    const [start, end] = [starts.get(key) ?? 0, ends.get(key) ?? 0]
    let offset = target === 'beginning' ? start : (times?.get(key)?.offset ?? end)
    if (typeof target === 'object' && 'offset' in target)
      offset = target.offset < 0 ? end + target.offset : target.offset
    return { ...partition, offset: Math.min(end, Math.max(start, offset)) }
  })
  // Otherwise a rebalance would undo the seek.
  await consumer.commitSync(positions)
  for (const position of positions) consumer.seek(position, position.offset)
}
