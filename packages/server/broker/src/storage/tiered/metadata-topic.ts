import type { TopicImage } from '@samsa/metadata'
import { apis, buildBatch } from '@samsa/protocol'
import { encodeEvent, METADATA_TOPIC, metadataPartitionOf, RemoteSegments } from '@samsa/log/tier'
import type { PartitionId, RemoteSegment, SegmentEvent } from '@samsa/log/tier'
import { accepted, BrokerCalls } from './broker-calls.ts'
import { MetadataReader } from './metadata-reader.ts'
import type { ReaderDependencies } from './metadata-reader.ts'

const PRODUCE_TIMEOUT_MS = 10_000
const CREATION_CHECK_MS = 1000
const CHECKS_PER_WARNING = 30

export function keyOf({ topicId, index }: PartitionId): string {
  return `${topicId}:${index}`
}

/**
 * The remote segments of all partitions of the cluster, as `__remote_log_metadata` has them
 * (Kafka's TopicBasedRemoteLogMetadataManager). Only reading the topic changes them, so every
 * broker sees the same events in the same order.
 */
export class MetadataTopic {
  readonly #dependencies: ReaderDependencies
  readonly #changed: (partition: PartitionId | undefined) => void
  readonly #calls: BrokerCalls
  readonly #segments = new Map<string, RemoteSegments>()
  /** By `keyOf`. Only the last counts, since each start reads all events again. */
  readonly #abandoned = new Map<string, [RemoteSegment, PartitionId]>()
  /** Publishers that wait for their records to be read. */
  readonly #waiting = new Set<() => void>()
  #reader: MetadataReader | undefined
  #followed: TopicImage | undefined

  /**
   * `changed` is called for each event, and without a partition when more partitions are loaded.
   */
  constructor(
    dependencies: ReaderDependencies,
    changed: (partition: PartitionId | undefined) => void,
  ) {
    const { settings, config } = dependencies
    this.#dependencies = dependencies
    this.#changed = changed
    this.#calls = new BrokerCalls(
      dependencies,
      settings.listenerName,
      `__remote_log_metadata_client_${config.static.nodeId}_producer`,
    )
  }

  /** Tries again and again to create the topic while it is missing. */
  start(): void {
    let checks = 0
    this.#dependencies.timers.every(CREATION_CHECK_MS, () =>
      this.#createIfMissing(++checks % CHECKS_PER_WARNING === 0),
    )
  }

  metadataApplied(): void {
    const topic = this.#dependencies.metadata.topic(METADATA_TOPIC)
    const before = this.#followed
    this.#createIfMissing(false)
    if (topic === before) return
    this.#followed = topic
    if (topic?.id !== this.#reader?.topicId) {
      this.#reader?.stop()
      this.#segments.clear()
      this.#reader =
        topic &&
        new MetadataReader(this.#dependencies, topic, {
          read: this.#read,
          advanced: this.#advanced,
        })
    } else if (
      topic?.partitions.every(
        ({ leaderEpoch }, index) => leaderEpoch === before?.partitions[index]?.leaderEpoch,
      )
    )
      return
    if (topic !== undefined) this.#reader?.follow(topic)
  }

  stop(): void {
    this.#reader?.stop()
    this.#calls.close()
  }

  /** Undefined until the events of the partition are loaded. */
  segmentsOf(partition: PartitionId): RemoteSegments | undefined {
    const reader = this.#reader
    if (reader?.isLoaded(metadataPartitionOf(partition, reader.partitionCount)) !== true)
      return undefined
    return this.#segments.get(keyOf(partition)) ?? new RemoteSegments(partition)
  }

  /** The partitions that have segments, whether or not they still exist. */
  partitions(): PartitionId[] {
    return Array.from(this.#segments.values(), ({ partition }) => partition)
  }

  /**
   * Yields once, for each loaded partition, the last copy of this broker that was given up before it
   * started. Its earlier process may have written objects after another leader had deleted them.
   */
  *takeAbandoned(): Generator<[RemoteSegment, PartitionId]> {
    for (const [key, [segment, partition]] of this.#abandoned) {
      const state = this.segmentsOf(partition)?.stateOf(segment.id)
      if (state !== undefined) this.#abandoned.delete(key)
      // An announcement that is written twice can bring a copy back.
      if (state === 'deleting' || state === 'deleted') yield [segment, partition]
    }
  }

  /**
   * The broker that leads the metadata partition with the events of a partition; -1 if there is
   * none.
   */
  leaderFor(partition: PartitionId): number {
    return (
      this.#followed?.partitions[metadataPartitionOf(partition, this.#reader?.partitionCount ?? 1)]
        ?.leader ?? -1
    )
  }

  /**
   * Writes events of one partition, and resolves when they are read back. Tries again while
   * `isWanted`, for at most `remote.log.metadata.consume.wait.ms`. If it rejects, the events may be
   * written all the same.
   */
  async publish(
    partition: PartitionId,
    events: readonly SegmentEvent[],
    isWanted: () => boolean,
  ): Promise<void> {
    const { world, config, settings, timers } = this.#dependencies
    const { clock } = world
    const deadlineMs = clock.monotonicMs() + settings.publishTimeoutMs
    const timestamp = clock.nowMs()
    const records = events.map((event) => ({
      timestamp,
      key: null,
      value: encodeEvent(event, config.static.nodeId, timestamp),
    }))
    for (;;) {
      const reader = this.#reader
      if (reader === undefined) throw new Error(`${METADATA_TOPIC} does not exist`)
      const index = metadataPartitionOf(partition, reader.partitionCount)
      const topicData = [
        {
          name: METADATA_TOPIC,
          topicId: reader.topicId,
          partitionData: [{ index, records: buildBatch({}, records) }],
        },
      ]
      try {
        const response = await this.#calls.send(this.leaderFor(partition), apis.Produce, {
          acks: -1,
          timeoutMs: PRODUCE_TIMEOUT_MS,
          topicData,
        })
        const { baseOffset } = accepted(
          response.responses[0]?.partitionResponses[0],
          `cannot write to ${METADATA_TOPIC}`,
        )
        return await this.#until(
          () => reader.hasRead(index, baseOffset + events.length - 1),
          deadlineMs - clock.monotonicMs(),
        )
      } catch (error) {
        await timers.sleep(settings.retryIntervalMs)
        if (!isWanted() || clock.monotonicMs() >= deadlineMs) throw error
      }
    }
  }

  /** With too few brokers an attempt only puts the reason into the log. */
  #createIfMissing(evenIfTooFew: boolean): void {
    const { metadata, autoTopicCreation, settings } = this.#dependencies
    const { partitions: numPartitions, replicas, minIsr, retentionMs } = settings.topic
    if (metadata.topic(METADATA_TOPIC) !== undefined) return
    if (metadata.addresses(settings.listenerName).length < replicas && !evenIfTooFew) return
    const configs = Object.entries({
      'cleanup.policy': 'delete',
      'retention.ms': retentionMs,
      'retention.bytes': -1,
      'min.insync.replicas': minIsr,
      'remote.storage.enable': false,
      // A local segment is deleted as soon as its event is read, so the event must survive a loss
      // of power.
      'flush.messages': 1,
    }).map(([name, value]) => ({ name, value: String(value) }))
    autoTopicCreation.createAs([
      {
        name: METADATA_TOPIC,
        numPartitions,
        replicationFactor: replicas,
        assignments: [],
        configs,
      },
    ])
  }

  #until(holds: () => boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const fail = (): void => {
        this.#waiting.delete(check)
        reject(new Error(`a record of ${METADATA_TOPIC} was written but not read back in time`))
      }
      const check = (): void => {
        if (!holds()) return
        this.#waiting.delete(check)
        timer.cancel()
        resolve()
      }
      const timer = this.#dependencies.timers.after(timeoutMs, fail, () =>
        reject(new Error('the node stops')),
      )
      this.#waiting.add(check)
      check()
    })
  }

  readonly #read = (event: SegmentEvent): void => {
    const key = keyOf(event.partition)
    const segments = this.#segments.get(key) ?? new RemoteSegments(event.partition)
    this.#noteIfAbandoned(event, segments)
    segments.apply(event)
    if (segments.count === 0) this.#segments.delete(key)
    else this.#segments.set(key, segments)
    this.#changed(event.partition)
  }

  #noteIfAbandoned(event: SegmentEvent, segments: RemoteSegments): void {
    if (event.kind !== 'update' || event.state !== 'deleting') return
    const { id, partition } = event
    if (segments.stateOf(id) !== 'copying' || this.segmentsOf(partition) !== undefined) return
    const segment = segments.inState('copying').find((copy) => copy.id === id)
    if (segment?.brokerId === this.#dependencies.config.static.nodeId)
      this.#abandoned.set(keyOf(partition), [segment, partition])
  }

  readonly #advanced = (hasLoaded: boolean): void => {
    for (const check of this.#waiting) check()
    if (hasLoaded) this.#changed(undefined)
  }
}
