import { Cluster } from '@samsa/client'
import type { ClusterOptions, TopicMetadata } from '@samsa/client'
import { queueOf } from '@samsa/config'
import { Wakeup } from '@samsa/ports'
import type { Logger } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { Assignment } from './assignment.ts'
import type { IndexLimits } from './due-index.ts'
import { PartitionDelivery } from './partition-delivery.ts'
import type { DeliveryFigures } from './partition-delivery.ts'
import { FETCH_BYTES } from './remote-log.ts'
import { StateLog, stateKey } from './state-log.ts'
import { prepareQueue, readSwitches, STATE_TOPIC } from './topics.ts'

export interface SchedulerOptions {
  readonly cluster: ClusterOptions
  readonly logger: Logger
  /**
   * When it takes all partitions without the group of the schedulers, and so continues at once
   * after a crash. By default never.
   */
  readonly alone?: 'always' | 'with-one-broker'
  /**
   * The longest time between two looks at the clock; 1000 by default. Records leave on time unless
   * the clock jumps.
   */
  readonly pollMs?: number
  /** Replaces the limits of each partition. For tests. */
  readonly limits?: IndexLimits
}

const MIB = 1024 * 1024
/**
 * For the records that are due soon. It is divided among the partitions, but each gets from 1 to 16
 * MiB.
 */
const MEMORY_BYTES = 64 * MIB
const SOON_MS = 60_000
const REFRESH_MS = 2000
const WARN_MS = 60_000

/**
 * Delivers the delayed records of all topics whose switch is on. It is a client of any Kafka
 * cluster, and any number of them may run.
 */
export class DelayScheduler implements AsyncDisposable {
  readonly #options: SchedulerOptions
  readonly #cluster: Cluster
  readonly #states: StateLog
  readonly #wakeup: Wakeup
  /** By topic. */
  readonly #queues = new Map<string, TopicMetadata>()
  readonly #deliveries = new Map<string, PartitionDelivery>()
  readonly #warnedAtMs = new Map<string, number>()
  /** Of each partition. They all share this object, which changes with their number. */
  readonly #limits = limitsFor(1)
  #handedOver: ReadonlySet<string> = new Set()
  #assignment: Assignment | undefined
  #refreshing: Promise<void> | undefined
  #isClosed = false

  constructor(options: SchedulerOptions) {
    const cluster = {
      ...options.cluster,
      metadataMaxAgeMs: 5000,
      apiTimeoutMs: 15_000,
      requestTimeoutMs: 15_000,
    }
    this.#options = options
    this.#cluster = new Cluster(cluster)
    this.#states = new StateLog(this.#cluster)
    this.#wakeup = new Wakeup(cluster.world.clock)
    void this.#run()
  }

  /** Of the partitions that this scheduler has. */
  get figures(): DeliveryFigures[] {
    return Array.from(this.#deliveries.values(), (delivery) => delivery.figures)
  }

  /** Reads the switches now, and not only after some seconds. Does not reject. */
  refresh(): Promise<void> {
    return (this.#refreshing ??= this.#readSwitches()
      .catch((error: unknown) =>
        this.#warn('The switches of delayed delivery cannot be read', error),
      )
      .finally(() => (this.#refreshing = undefined)))
  }

  /**
   * Whether the records of its partitions that are due at this time have been delivered. Rejects if
   * the cluster does not respond.
   */
  async hasDelivered(atMs: number): Promise<boolean> {
    return (
      await Promise.all(
        Array.from(this.#deliveries.values(), (delivery) => delivery.hasDelivered(atMs)),
      )
    ).every(Boolean)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#wakeup.ring()
    for (const delivery of this.#deliveries.values()) delivery.stop()
    await this.#assignment?.close()
    await this.#cluster.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      await this.refresh()
      if (!this.#isClosed) await this.#wakeup.wait(REFRESH_MS)
    }
  }

  async #readSwitches(): Promise<void> {
    // The scheduler of a link's source delivers until the cutover.
    const switches = (await readSwitches(this.#cluster)).filter(({ isMirrored }) => !isMirrored)
    const topics = switches.map(({ topic }) => topic)
    this.#handedOver = new Set(
      switches.flatMap(({ topic, hasHandover }) => (hasHandover ? topic : [])),
    )
    for (const topic of this.#queues.keys()) if (!topics.includes(topic)) this.#queues.delete(topic)
    const prepare = async (topic: string): Promise<void> => {
      const known = this.#queues.get(topic)
      // A queue that was in order once is only prepared again if it or its topic has changed, or
      // the states are gone.
      const [target, queue] = [this.#cluster.known(topic), this.#cluster.known(queueOf(topic))]
      const isCurrent =
        queue !== undefined &&
        queue.topicId === known?.topicId &&
        queue.partitions.length === target?.partitions.length
      this.#queues.set(
        topic,
        isCurrent && this.#cluster.known(STATE_TOPIC) !== undefined
          ? queue
          : await prepareQueue(this.#cluster, topic),
      )
    }
    await Promise.all(
      topics.map((topic) =>
        prepare(topic).catch((error) => this.#warn(`The queue of ${topic} is not ready`, error)),
      ),
    )
    const { alone, cluster } = this.#options
    const isAlone =
      alone === 'always' || (alone === 'with-one-broker' && this.#cluster.brokers.size === 1)
    const failed = (error: unknown): void =>
      this.#warn('The group of the delay schedulers has failed', error)
    if (!isAlone && !this.#isClosed)
      this.#assignment ??= new Assignment(cluster, () => this.#assign(), failed)
    this.#assignment?.subscribe([...this.#queues.keys()].sort().map(queueOf))
    this.#assign()
  }

  /** Starts and stops deliveries. */
  #assign(): void {
    if (this.#isClosed) return
    const { logger, pollMs = 1000, limits = this.#limits } = this.#options
    const owned = [...this.#queues]
      .flatMap(([topic, { topicId, partitions }]) =>
        partitions.map((_, partition) => ({ topic, partition, queueId: topicId })),
      )
      .filter(({ topic, partition }) => this.#assignment?.has(queueOf(topic), partition) ?? true)
    const byKey = new Map(
      owned.map((partition) => [stateKey(partition.queueId, partition.partition), partition]),
    )
    for (const [key, delivery] of this.#deliveries) {
      if (byKey.has(key)) continue
      delivery.stop()
      this.#deliveries.delete(key)
    }
    Object.assign(this.#limits, limitsFor(owned.length))
    const shared = { cluster: this.#cluster, states: this.#states, logger, limits, pollMs }
    for (const [key, partition] of byKey) {
      if (this.#deliveries.has(key)) continue
      const hasHandover = this.#handedOver.has(partition.topic)
      this.#deliveries.set(key, new PartitionDelivery({ ...shared, ...partition, hasHandover }))
    }
  }

  #warn(message: string, error: unknown): void {
    const nowMs = this.#cluster.world.clock.monotonicMs()
    if (this.#isClosed || nowMs - (this.#warnedAtMs.get(message) ?? -Infinity) < WARN_MS) return
    this.#warnedAtMs.set(message, nowMs)
    this.#options.logger.warn(message, { reason: messageOf(error) })
  }
}

function limitsFor(partitions: number): IndexLimits {
  const memoryBytes = Math.max(MIB, Math.min(16 * MIB, MEMORY_BYTES / partitions))
  return {
    memoryBytes,
    batchBytes: Math.min(MIB, memoryBytes / 4),
    chunkBytes: FETCH_BYTES,
    soonMs: SOON_MS,
  }
}
