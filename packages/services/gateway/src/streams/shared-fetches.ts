import { PartitionReader } from '@samsa/client'
import type { Cluster, FetchedRecords } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import type { TopicMasks } from '@samsa/masks'
import { sleep } from '@samsa/ports'
import type { Clock } from '@samsa/ports'
import { boundedRecordAt, oversizedBatch, RECORD_LIMITS } from '@samsa/protocol'
import { detectFormats, printRecord, usesSchemas } from '../records/formats.ts'
import { printMaskedRecord } from '../records/masks.ts'
import { measureSize } from '../records/produce.ts'
import type { Schemas } from '../records/schemas.ts'
import type { StreamRequest } from './stream-request.ts'

export interface PrintedRecord {
  readonly partition: number
  readonly offset: number
  readonly json: string
}

/**
 * Records that are printed together. The next slice is printed when the first stream asks for it.
 */
export interface Slice {
  readonly records: readonly PrintedRecord[]
  /** In Kafka's form, for quotas. */
  readonly bytes: number
  readonly next: () => Promise<Slice | undefined>
}

/** The response to one fetch. Each stream has its own copy. */
export interface Page {
  /** The stream replaces it as it advances, which frees the slices behind it. */
  next: Slice['next']
  /**
   * At most this much is in memory: the response, its decompressed batch, and the slices so far.
   */
  readonly held: { bytes: number }
  /** By partition: where the next fetch starts, behind markers and aborted records. */
  readonly nextOffsets: ReadonlyMap<number, number>
}

type Offsets = readonly (readonly [partition: number, offset: number])[]

interface Source {
  readonly cluster: Cluster
  readonly hasRegistry: boolean
  schemas(): Promise<Schemas>
}

const FETCH = { maxWaitMs: 2000, maxBytes: 256 * 1024, maxPartitionBytes: 256 * 1024 }
const SLICE_CHARACTERS = 64 * 1024
/** A small record can take long to decode. Other clients get their turn after this time. */
const TURN_MS = 50

/**
 * The fetches of one identity. Streams that ask for the same offsets share one request and its
 * printed records, so all that have reached the end of a topic cost the broker as much as one. A
 * slow stream simply asks for other offsets.
 */
export class SharedFetches {
  readonly #source: Source
  readonly #inFlight = new Map<string, Promise<Page>>()
  /** A waiting fetch needs a connection of its own. They are numbered, and used again. */
  readonly #freeConnections: number[] = []
  #connectionCount = 0

  constructor(source: Source) {
    this.#source = source
  }

  /**
   * All partitions must have one leader. The page is empty if no record arrives in time, and after
   * an error that can be retried.
   */
  fetch(request: StreamRequest, offsets: Offsets, newMasks?: () => TopicMasks): Promise<Page> {
    const { topic, readCommitted, formats } = request
    const key = `${topic} ${readCommitted} ${formats.key} ${formats.value} ${offsets.join(' ')}`
    const page =
      this.#inFlight.get(key) ??
      this.#fetch(request, offsets, newMasks?.()).finally(() => this.#inFlight.delete(key))
    this.#inFlight.set(key, page)
    return page.then((shared) => ({ ...shared }))
  }

  async #fetch(
    request: StreamRequest,
    offsets: Offsets,
    masks: TopicMasks | undefined,
  ): Promise<Page> {
    const { topic, readCommitted } = request
    const { cluster } = this.#source
    const connection = this.#freeConnections.pop() ?? this.#connectionCount++
    try {
      const reader = new PartitionReader(cluster, {
        ...FETCH,
        readCommitted,
        connection: ` fetch ${connection}`,
      })
      // The broker fills the response in this order, so each partition is sometimes the first.
      const first = cluster.world.random.below(offsets.length)
      await reader.assign(
        [...offsets.slice(first), ...offsets.slice(0, first)].map(([partition, offset]) => ({
          topic,
          partition,
          offset,
        })),
      )
      const fetched = await reader.poll()
      const nextOffsets = new Map(
        fetched.map(({ partition, nextOffset }) => [partition, nextOffset]),
      )
      const held = { bytes: fetched.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) }
      return {
        nextOffsets,
        held,
        next: linked(this.#slices(request, fetched, new Map(offsets), held, masks)),
      }
    } finally {
      this.#freeConnections.push(connection)
    }
  }

  async *#slices(
    { topic, formats: wanted }: StreamRequest,
    fetched: readonly FetchedRecords[],
    startOffsets: ReadonlyMap<number, number>,
    held: Page['held'],
    masks: TopicMasks | undefined,
  ): AsyncGenerator<Omit<Slice, 'next'>> {
    let schemas: Schemas | undefined
    const takeTurns = turnsOn(this.#source.cluster.world.clock)
    let slice = { records: [] as PrintedRecord[], bytes: 0, characters: 0 }
    for (const result of fetched) {
      const { partition } = result
      for (const batch of result.batches()) {
        await takeTurns()
        const cursor = batch.cursorWithin(RECORD_LIMITS.batchBytes)
        if (cursor === undefined) {
          const json = printRecord(topic, partition, oversizedBatch(batch), wanted, schemas)
          slice.records.push({ partition, offset: batch.lastOffset, json })
          continue
        }
        const decompressedBytes = batch.compressionType === 'none' ? 0 : cursor.buffer.length
        held.bytes += decompressedBytes
        while (cursor.next()) {
          const record = boundedRecordAt(batch, cursor)
          if (record.offset < (startOffsets.get(partition) ?? 0)) continue
          const formats = this.#source.hasRegistry ? detectFormats(wanted, record) : wanted
          if (usesSchemas(formats)) {
            schemas ??= await this.#source.schemas()
            await takeTurns()
          }
          if (formats.key === 'schema') await schemas?.prepare(topic, 'key', record)
          if (formats.value === 'schema') await schemas?.prepare(topic, 'value', record)
          const rules =
            masks === undefined || record.overLimit
              ? undefined
              : await masks.ofRecord(topic, record.headers)
          const json = rules?.length
            ? printMaskedRecord({ topic, partition, formats, schemas }, record, rules)
            : printRecord(topic, partition, record, formats, schemas)
          slice.records.push({ partition, offset: record.offset, json })
          slice.bytes += measureSize(record)
          slice.characters += json.length
          held.bytes += json.length
          if (slice.characters < SLICE_CHARACTERS) continue
          yield slice
          slice = { records: [], bytes: 0, characters: 0 }
        }
        held.bytes -= decompressedBytes
        if (cursor.error === undefined) continue
        yield slice
        rejectWith(
          422,
          `The batch at offset ${batch.baseOffset} of ${topic}-${partition} cannot be read: ${cursor.error}`,
        )
      }
    }
    if (slice.records.length > 0) yield slice
  }
}

function turnsOn(clock: Clock): () => Promise<unknown> | undefined {
  let startMs = clock.monotonicMs()
  return () =>
    clock.monotonicMs() - startMs < TURN_MS
      ? undefined
      : sleep(clock, 0).then(() => (startMs = clock.monotonicMs()))
}

function linked(slices: AsyncIterator<Omit<Slice, 'next'>>): Slice['next'] {
  let next: Promise<Slice | undefined> | undefined
  return () =>
    (next ??= slices
      .next()
      .then(({ done, value }) => (done === true ? undefined : { ...value, next: linked(slices) })))
}
