import { KafkaTimeoutError, offsetsFor, PartitionReader, SharedPrefetch } from '@samsa/client'
import type { Cluster, FetchedRecords, PrefetchShare, TopicPartition } from '@samsa/client'
import { unlessAborted } from '@samsa/ports'
import type { BoundedRecord } from '@samsa/protocol'
import { sumOf } from '@samsa/stdx'
import { Turns } from '../turns.ts'

const FETCH_BYTES = 8 * 1024 * 1024
const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
const PATIENCE_MS = 30_000

/** What a record takes in memory, with its objects. */
export function recordBytes({ key, value, headers }: BoundedRecord): number {
  const headerBytes = sumOf(headers, (header) => 100 + (header.value?.length ?? 0))
  return 300 + (key?.length ?? 0) + (value?.length ?? 0) + headerBytes
}

/** A fetched record keeps its whole response in memory, and a copy does not. */
export function copyRecord(record: BoundedRecord): BoundedRecord {
  const copy = (bytes: Buffer | null): Buffer | null => bytes && Buffer.from(bytes)
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }))
  return { ...record, key: copy(record.key), value: copy(record.value), headers }
}

/** A place in a partition, with the records that have been fetched from there. */
export class Cursor implements TopicPartition {
  readonly topic: string
  readonly partition: number
  /** With it, a fetch fails if the topic was deleted and created again. */
  readonly topicId: string | undefined
  /** The committed offsets of the partition when the cursor was opened. */
  readonly range: { readonly start: number; readonly end: number }
  /** The offset of the next fetch. */
  offset: number
  /** Whether compaction has removed any of the offsets that it has passed. */
  hasSkipped = false
  /** The end of the partition when it was last looked up. */
  knownEnd: number
  #records: Iterator<BoundedRecord, void> | undefined
  #isBehind = false

  constructor(topic: string, partition: number, range: Cursor['range'], topicId?: string) {
    this.topicId = topicId
    this.topic = topic
    this.partition = partition
    this.range = range
    this.offset = range.start
    this.knownEnd = range.end
  }

  get isDrained(): boolean {
    return this.#records === undefined
  }

  /** Whether a fetch would not have to wait. */
  get isBehind(): boolean {
    return this.#isBehind || this.offset < this.knownEnd
  }

  /** The next fetched record. Batches are decompressed one at a time. */
  take(): BoundedRecord | undefined {
    const record = this.#records?.next().value
    if (record === undefined) this.#records = undefined
    return record ?? undefined
  }

  placeOf({ offset }: BoundedRecord): TopicPartition & { offset: number } {
    return { topic: this.topic, partition: this.partition, offset }
  }

  receive(fetched: FetchedRecords | undefined): void {
    this.#records = fetched?.boundedRecords()
    this.#isBehind = fetched !== undefined && fetched.nextOffset < fetched.highWatermark
    this.hasSkipped ||= fetched?.hasGaps === true
    this.offset = fetched?.nextOffset ?? this.offset
  }

  /** Keeps copies of the next records, at least of one. The others will be fetched again. */
  shrink(maxBytes: number): void {
    const kept: BoundedRecord[] = []
    let failure: unknown
    try {
      let record = this.take()
      for (let bytes = 0; record !== undefined && bytes < maxBytes; record = this.take()) {
        kept.push(copyRecord(record))
        bytes += recordBytes(record)
      }
      this.offset = record?.offset ?? this.offset
      this.#isBehind ||= record !== undefined
    } catch (error) {
      failure = error
    }
    this.#records = replay(kept, failure)
  }
}

function* replay(
  records: readonly BoundedRecord[],
  failure: unknown,
): Generator<BoundedRecord, void> {
  yield* records
  if (failure !== undefined) throw failure
}

/** Reads committed records without a group. All methods reject when `signal` is aborted. */
export class TopicReader implements Disposable {
  readonly share: PrefetchShare
  readonly #cluster: Cluster
  readonly #signal: AbortSignal
  /** The cursors whose records are still in their responses. */
  readonly #filled = new Set<Cursor>()
  #changed = Promise.withResolvers<void>()

  /** With `prefetch` it takes turns at reading backlogs, and must be disposed of. */
  constructor(
    cluster: Cluster,
    signal: AbortSignal,
    prefetch = new SharedPrefetch(cluster.world.clock, 4 * FETCH_BYTES),
  ) {
    this.#cluster = cluster
    this.#signal = signal
    this.share = prefetch.join(() => {
      if (!this.share.hasTurn) this.#shrink()
      this.#changed.resolve()
    })
  }

  [Symbol.dispose](): void {
    this.share.close()
  }

  /** A cursor at the start of each partition. */
  async open(topic: string): Promise<Cursor[]> {
    this.#cluster.forget(topic)
    const metadata = await unlessAborted(this.#cluster.topic(topic), this.#signal)
    const partitions = metadata.partitions.map((_metadata, partition) => partition)
    const find = async (position: 'earliest' | 'latest'): Promise<Map<number, number>> =>
      await offsetsFor(this.#cluster, topic, partitions, position, READ_COMMITTED)
    const both = Promise.all([find('earliest'), find('latest')])
    const [starts, ends] = await unlessAborted(both, this.#signal)
    return partitions.map((partition) => {
      const range = { start: starts.get(partition) ?? 0, end: ends.get(partition) ?? 0 }
      return new Cursor(topic, partition, range, metadata.topicId)
    })
  }

  /**
   * Cursors for the partitions that a topic has got since `open` returned `cursors`. They are found
   * within `metadataMaxAgeMs`, and other calls send no request.
   */
  async openAdded(topic: string, cursors: readonly Cursor[]): Promise<Cursor[]> {
    const known = this.#cluster.known(topic)
    if (known === undefined || known.topicId !== cursors[0]?.topicId) return []
    if (known.partitions.length <= cursors.length) return []
    return (await this.open(topic)).slice(cursors.length)
  }

  /** Updates `knownEnd` of cursors of one topic. */
  async findEnds(
    topic: string,
    cursors: readonly Cursor[],
    { withOpenTransactions }: { withOpenTransactions: boolean },
  ): Promise<void> {
    const partitions = cursors.map(({ partition }) => partition)
    const level = withOpenTransactions ? READ_UNCOMMITTED : READ_COMMITTED
    const ends = await unlessAborted(
      offsetsFor(this.#cluster, topic, partitions, 'latest', level),
      this.#signal,
    )
    for (const cursor of cursors) cursor.knownEnd = ends.get(cursor.partition) ?? cursor.knownEnd
  }

  /** Calls `visit` for each record up to the ends of the cursors' ranges, or until `isDone`. */
  async readToEnd(
    cursors: readonly Cursor[],
    visit: (record: BoundedRecord, cursor: Cursor) => Promise<void> | void,
    isDone = (): boolean => false,
  ): Promise<void> {
    const { clock } = this.#cluster.world
    const turns = new Turns(clock, this.#signal)
    for (let progressMs = clock.monotonicMs(); !isDone();) {
      const open = cursors.filter(({ offset, range }) => offset < range.end)
      if (open[0] === undefined) return
      if (clock.monotonicMs() - progressMs > PATIENCE_MS)
        throw new KafkaTimeoutError(`Cannot read ${open[0].topic}-${open[0].partition} to its end`)
      await this.fetch(open)
      for (const cursor of open.filter(({ isDrained }) => !isDrained)) {
        for (
          let record = cursor.take();
          record !== undefined && !isDone();
          record = cursor.take()
        ) {
          if (turns.isOver) await turns.next()
          if (record.offset < cursor.range.end) await visit(record, cursor)
        }
        progressMs = clock.monotonicMs()
      }
    }
  }

  /** Fetches for those cursors that are drained. It waits for new records if none is behind. */
  async fetch(cursors: readonly Cursor[]): Promise<void> {
    const drained = cursors.filter((cursor) => cursor.isDrained)
    const isBehind = drained.some((cursor) => cursor.isBehind)
    const { share } = this
    if (share.hasTurn && !(isBehind && share.mayFetchBacklog)) {
      this.#shrink()
      share.release()
    }
    if (isBehind) await this.#awaitTurn()
    const maxBytes = Math.ceil(Math.min(FETCH_BYTES, isBehind ? share.maxBytes : share.keptBytes))
    // A round ends with its slowest broker, so the wait also delays the records of the others.
    const idleWaitMs = this.#cluster.brokers.size > 1 ? 100 : 500
    const reader = new PartitionReader(this.#cluster, {
      readCommitted: true,
      maxWaitMs: isBehind ? 10 : idleWaitMs,
      maxBytes,
      maxPartitionBytes: Math.ceil(maxBytes / Math.max(8, cursors.length)),
    })
    await reader.assign(drained)
    const results = await unlessAborted(reader.poll(), this.#signal)
    for (const cursor of drained) {
      const isOwn = ({ topic, partition }: TopicPartition): boolean =>
        topic === cursor.topic && partition === cursor.partition
      cursor.receive(results.find(isOwn))
      this.#filled.add(cursor)
    }
    if (!share.hasTurn && sumOf(results, ({ sizeBytes }) => sizeBytes) > share.keptBytes)
      this.#shrink()
  }

  async #awaitTurn(): Promise<void> {
    for (this.share.request(); !this.share.hasTurn; this.share.request()) {
      this.#changed = Promise.withResolvers()
      await unlessAborted(this.#changed.promise, this.#signal)
    }
    this.share.use()
  }

  #shrink(): void {
    for (const cursor of this.#filled)
      if (!cursor.isDrained) cursor.shrink(this.share.keptBytes / this.#filled.size)
    this.#filled.clear()
  }
}
