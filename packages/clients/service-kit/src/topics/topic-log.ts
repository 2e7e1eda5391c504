import { KafkaClientError, KafkaTimeoutError, offsetsFor, PartitionReader } from '@samsa/client'
import type { Cluster, FetchedRecords, TopicMetadata } from '@samsa/client'
import { confirmLeaders, isTopicId } from '@samsa/client/toolkit'
import { Conditions } from '@samsa/ports'
import type { BoundedRecord } from '@samsa/protocol'
import { listed } from '@samsa/stdx'
import { findTopic } from './setup.ts'
import { inSlices } from './slices.ts'

const FETCH_WAIT_MS = 2000
const RETRY_MS = 1000
/** The pause while a caller waits for records that a broker does not have yet. */
const SOON_MS = 20
const SHORTER = 'deleted or truncated'

/** By partition, the offset after a record. */
type Offsets = ReadonlyMap<number, number>

export interface TopicLogOptions {
  readonly topic: string
  /** By default only partition 0 is read, so that all readers see one order. */
  readonly allPartitions?: boolean
  readonly readCommitted?: boolean
  /** Whether `catchUp` waits for open transactions, which hide the committed records after them. */
  readonly awaitsTransactions?: boolean
  /** A wait rejects with a StalledError if the reader makes no progress for this long. */
  readonly stalledMs: number
  /** Gets each record once, in the order of its partition. If it throws, it gets the record again. */
  readonly apply: (record: BoundedRecord, partition: number) => void
  /** Replaces the decoding of batches and their CRC check, at which a damaged batch stops the reader. */
  readonly decode?: (fetched: FetchedRecords, fromOffset: number) => Iterable<BoundedRecord>
  /** Called when new records of a partition are applied, up to its high watermark. */
  readonly onEnd?: () => void
  /**
   * Decides whether to read a lost topic from its beginning. Otherwise, and by default, no further
   * record is applied, and all calls reject with the error.
   */
  readonly onLost?: (error: TopicLostError) => 'restart' | 'stop'
}

/** The records that a call waits for do not arrive. If it has written them, they are stored. */
export class StalledError extends KafkaTimeoutError {}

/** The topic no longer continues the records that were applied. */
export class TopicLostError extends Error {
  override readonly name = 'TopicLostError'

  constructor(topic: string, how: string) {
    super(`The topic ${topic} was ${how}`)
  }
}

/**
 * State that a service keeps in a topic: it applies all records from the beginning. It reads while a
 * call waits, or all the time after `follow`.
 */
export class TopicLog {
  readonly topic: string
  readonly #cluster: Cluster
  readonly #options: TopicLogOptions
  readonly #progress: Conditions
  /** By leader, so that one that is idle or away does not hold up the others. */
  readonly #readers = new Map<number, PartitionReader>()
  readonly #fetches = new Map<number, { partitions: number[]; done: Promise<void> }>()
  /** The next offsets to apply. A restart replaces the map, which outdates the work in progress. */
  #positions = new Map<number, number>()
  #topicId: string | undefined
  #lost: TopicLostError | undefined
  #isFollowing = false
  #isMissing = false
  #waiting = 0
  #progressAtMs = -Infinity
  /** The request for the end offsets that is in flight. */
  #lookup: Promise<Offsets | undefined> | undefined

  constructor(cluster: Cluster, options: TopicLogOptions) {
    this.topic = options.topic
    this.#cluster = cluster
    this.#options = options
    this.#progress = new Conditions(cluster.world.clock)
  }

  /** The id of the topic whose records were applied. */
  get topicId(): string | undefined {
    return this.#topicId
  }

  /** Whether the topic did not exist at the last look. */
  get isMissing(): boolean {
    return this.#isMissing
  }

  /**
   * Reads until `close`, also through outages and while the topic does not exist. Rejects if the
   * topic is lost, or if `failed` throws. That is called with all other errors.
   */
  async follow(failed: (error: unknown) => void): Promise<void> {
    this.#isFollowing = true
    while (!this.#progress.isClosed) {
      try {
        await this.#advance()
      } catch (error) {
        if (this.#progress.isClosed) break
        failed(error)
        await this.#progress.sleep(RETRY_MS)
      }
    }
    if (this.#lost !== undefined) throw this.#lost
  }

  /**
   * Resolves when all records that were acknowledged before the call are applied; to false if the
   * topic does not exist. Concurrent callers share their requests.
   */
  async catchUp(): Promise<boolean> {
    // A request that is in flight may have missed the latest records.
    await this.#lookup
    this.#lookup ??= this.#lookUpEnds().finally(() => (this.#lookup = undefined))
    const ends = await this.#lookup
    if (ends !== undefined) await this.#reach(ends)
    return ends !== undefined
  }

  /**
   * Resolves when the records that `send` writes are applied. It returns their places, and commits
   * its transaction if it has one.
   */
  async write(
    send: () => Promise<readonly { partition: number; offset: number }[]>,
  ): Promise<void> {
    this.#checkOpen()
    const isTruncated = this.#truncationCheck()
    const written = (await send()).toSorted((a, b) => a.offset - b.offset)
    // A broker that has recognized a duplicate may not report its offset.
    if (written.some(({ offset }) => offset < 0)) return void (await this.catchUp())
    if (written.some(({ partition, offset }) => isTruncated(partition, offset))) this.#lose(SHORTER)
    await this.#reach(new Map(written.map(({ partition, offset }) => [partition, offset + 1])))
  }

  /** Calls that wait reject. The cluster stays open. */
  close(): void {
    this.#progress.close()
  }

  async #lookUpEnds(): Promise<Offsets | undefined> {
    // Without fetches, nothing else shows that the topic has another id.
    if (!this.#isFollowing) this.#cluster.forget(this.topic)
    const partitions = await this.#describe()
    if (partitions === undefined) return undefined
    const places = partitions.map(({ partition }) => ({ topic: this.topic, partition }))
    await confirmLeaders(this.#cluster, places)
    const { readCommitted, awaitsTransactions } = this.#options
    const isolationLevel = readCommitted && !awaitsTransactions ? 1 : 0
    const isTruncated = this.#truncationCheck()
    const ends = await offsetsFor(
      this.#cluster,
      this.topic,
      [...partitions.keys()],
      'latest',
      isolationLevel,
    )
    this.#checkId()
    if (ends.entries().some(([partition, end]) => isTruncated(partition, end))) {
      // A high watermark can go back without a loss. The next fetch shows whether there was one.
      if (this.#isFollowing) throw new TopicLostError(this.topic, SHORTER)
      this.#lose(SHORTER)
    }
    return ends
  }

  /** Returns a test of whether an end that a leader reports later is before the position of now. */
  #truncationCheck(): (partition: number, end: number) => boolean {
    const positions = this.#positions
    const before = new Map(positions)
    return (partition, end) => positions === this.#positions && end < (before.get(partition) ?? 0)
  }

  async #reach(ends: Offsets): Promise<void> {
    const { clock } = this.#cluster.world
    const startMs = clock.monotonicMs()
    const isReached = (): boolean =>
      ends.entries().every(([partition, end]) => this.#position(partition) >= end)
    this.#waiting++
    this.#progress.changed()
    try {
      while (!isReached()) {
        this.#checkOpen()
        const leftMs =
          Math.max(startMs, this.#progressAtMs) + this.#options.stalledMs - clock.monotonicMs()
        if (leftMs <= 0) throw this.#stalledError(ends)
        await (this.#isFollowing
          ? this.#progress.until(isReached, Math.ceil(leftMs))
          : this.#advance())
      }
    } finally {
      this.#waiting--
    }
  }

  #position(partition: number): number {
    return this.#positions.get(partition) ?? 0
  }

  #stalledError(ends: Offsets): StalledError {
    const behind = [...ends]
      .filter(([partition, end]) => this.#position(partition) < end)
      .map(([partition, end]) => `partition ${partition} at ${this.#position(partition)} of ${end}`)
    const advice = this.#options.awaitsTransactions
      ? '. If the brokers are up, `samsa transactions describe-producers` shows open transactions'
      : ''
    return new StalledError(
      `Cannot read to the end of the topic ${this.topic} (${listed(behind)})${advice}`,
    )
  }

  /** Sends a fetch to each leader that has none, and waits until one of them is applied. */
  async #advance(): Promise<void> {
    const all = await this.#describe()
    if (all === undefined) {
      await this.#progress.sleep(SOON_MS)
      await this.#progress.until(() => this.#waiting > 0, RETRY_MS)
      return
    }
    const busy = new Set(this.#fetches.values().flatMap(({ partitions }) => partitions))
    const idle = all.keys().filter((partition) => !busy.has(partition))
    for (const [leaderId, partitions] of Map.groupBy(idle, (index) => all[index]?.leaderId ?? -1)) {
      if (this.#fetches.has(leaderId)) continue
      const done = this.#fetch(leaderId, partitions).finally(() => this.#fetches.delete(leaderId))
      this.#fetches.set(leaderId, { partitions, done })
    }
    await Promise.race(this.#fetches.values().map(({ done }) => done))
  }

  async #fetch(leaderId: number, partitions: number[]): Promise<void> {
    const { topic } = this
    const positions = this.#positions
    const reader = this.#readers.get(leaderId) ?? this.#createReader()
    this.#readers.set(leaderId, reader)
    const unread = partitions.filter((partition) => !positions.has(partition))
    if (unread.length > 0) {
      for (const start of await offsetsFor(this.#cluster, topic, unread, 'earliest'))
        positions.set(...start)
      this.#progress.changed()
    }
    await reader.assign(
      partitions.map((partition) => ({ topic, partition, offset: positions.get(partition) ?? 0 })),
    )
    const fetched = await reader
      .poll()
      .catch((error: unknown) =>
        KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE') ? undefined : Promise.reject(error),
      )
    // The poll may have loaded new metadata.
    this.#checkId()
    if (positions !== this.#positions) return
    if (fetched === undefined) return this.#lose(SHORTER)
    for (const records of fetched) await this.#apply(records, positions)
  }

  #createReader(): PartitionReader {
    const { readCommitted = false, decode } = this.#options
    return new PartitionReader(this.#cluster, {
      readCommitted,
      checkCrcs: decode === undefined,
      // A fetch that waits for records would hold up the other requests on its connection.
      ...(this.#isFollowing
        ? { maxWaitMs: FETCH_WAIT_MS, connection: `log of ${this.topic}` }
        : { maxWaitMs: SOON_MS }),
    })
  }

  async #apply(fetched: FetchedRecords, positions: Map<number, number>): Promise<void> {
    const { clock } = this.#cluster.world
    const { apply, decode, onEnd } = this.#options
    const { partition, nextOffset, highWatermark } = fetched
    const isWanted = (): boolean => positions === this.#positions && !this.#progress.isClosed
    const records = decode?.(fetched, positions.get(partition) ?? 0) ?? fetched.records()
    await inSlices<BoundedRecord>(clock, records, (record) => {
      if (!isWanted()) return
      apply(record, partition)
      positions.set(partition, record.offset + 1)
    })
    if (!isWanted()) return
    positions.set(partition, nextOffset)
    this.#progressAtMs = clock.monotonicMs()
    this.#progress.changed()
    if (nextOffset >= highWatermark) onEnd?.()
  }

  /** The partitions to read. Undefined if the topic does not exist. */
  async #describe(): Promise<TopicMetadata['partitions'] | undefined> {
    const metadata = await findTopic(this.#cluster, this.topic)
    this.#checkOpen()
    this.#checkId()
    this.#isMissing = metadata === undefined
    return metadata?.partitions.slice(0, this.#options.allPartitions ? undefined : 1)
  }

  /** A topic that was created again has other records at the same offsets. */
  #checkId(): void {
    const id = this.#cluster.lastKnown(this.topic)?.topicId ?? ''
    if (!isTopicId(id)) return
    if (id !== (this.#topicId ?? id)) this.#lose('deleted and created again')
    this.#topicId = id
  }

  #lose(how: string): void {
    this.#checkOpen()
    const error = new TopicLostError(this.topic, how)
    this.#positions = new Map()
    this.#readers.clear()
    if (this.#options.onLost?.(error) === 'restart') return
    this.#lost = error
    this.close()
    throw error
  }

  #checkOpen(): void {
    if (this.#progress.isClosed)
      throw this.#lost ?? new Error(`The reader of the topic ${this.topic} is closed`)
  }
}
