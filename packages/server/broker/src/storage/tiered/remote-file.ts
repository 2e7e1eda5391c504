import { ObjectStoreError } from '@samsa/ports'
import type { ByteRange } from '@samsa/ports'
import { batchHeader, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { objectKey, positionBefore } from '@samsa/log/tier'
import type { ObjectKind, PartitionId, RemoteSegment } from '@samsa/log/tier'
import { setNewest } from '@samsa/stdx'
import type { Load, Loading } from './object-cache.ts'
import type { BatchPlace, Tier } from './tier.ts'

type IndexKind = 'index' | 'timeindex' | 'txnindex'

/** More than the reads that can wait at a time. */
const MAX_SEEKS = 1000

/**
 * A remote segment as the caches show it. Its records are loaded in chunks of
 * `rsm.config.chunk.bytes`. Methods throw an ObjectStoreError.
 */
export class RemoteFile {
  readonly segment: RemoteSegment
  readonly #tier: Tier
  readonly #partition: PartitionId
  readonly #chunkBytes: number

  constructor(tier: Tier, partition: PartitionId, segment: RemoteSegment) {
    this.segment = segment
    this.#tier = tier
    this.#partition = partition
    this.#chunkBytes = tier.settings.chunkBytes
  }

  /** Reads an object or a range of it, past the caches. */
  async load(kind: ObjectKind, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array> {
    const { store, world, metrics } = this.#tier
    const key = objectKey(this.#partition, this.segment, kind)
    const startedMs = world.clock.monotonicMs()
    const bytes = await store.get(key, range, spare)
    metrics.readTimeMs.update(Math.trunc(world.clock.monotonicMs() - startedMs))
    // Before version 4.0 Kafka did not record whether a segment has this index.
    if (bytes === undefined && kind === 'txnindex') return new Uint8Array()
    if (bytes === undefined) throw new ObjectStoreError(`${store.url}/${key} is missing`)
    if (range !== undefined && bytes.length < range.length)
      throw new ObjectStoreError(`${store.url}/${key} is shorter than it was written`)
    return bytes
  }

  index(kind: IndexKind): Loading<Uint8Array> {
    return this.#tier.indexes.get(`${this.segment.id}.${kind}`, 0, () => this.load(kind))
  }

  /** The first batch with offsets from `offset` on; undefined if there is none. */
  *seek(offset: number): Loading<BatchPlace | undefined> {
    const { seeks } = this.#tier
    const key = `${this.segment.id}@${offset}`
    if (seeks.has(key)) return seeks.get(key)
    const relativeOffset = offset - this.segment.startOffset
    let batch = yield* this.batchAt(
      relativeOffset <= 0 ? 0 : positionBefore(yield* this.index('index'), relativeOffset),
    )
    while (batch !== undefined && batchHeader.lastOffset(batch.header, 0) < offset)
      batch = yield* this.batchAt(batch.position + batch.sizeBytes)
    // The copy does not keep a whole slab of Node's buffer pool.
    setNewest(seeks, key, batch && { ...batch, header: Uint8Array.from(batch.header) }, MAX_SEEKS)
    return batch
  }

  /** Undefined at the end of the segment. */
  *batchAt(position: number): Loading<BatchPlace | undefined> {
    const leftBytes = this.segment.sizeBytes - position
    if (leftBytes === 0) return undefined
    const header =
      position < 0 || leftBytes < RECORD_BATCH_OVERHEAD
        ? undefined
        : yield* this.copyOf(position, RECORD_BATCH_OVERHEAD)
    const sizeBytes = header === undefined ? 0 : batchHeader.sizeBytes(header, 0)
    if (header !== undefined && sizeBytes >= RECORD_BATCH_OVERHEAD && sizeBytes <= leftBytes)
      return { position, sizeBytes, header }
    throw new ObjectStoreError(
      `${this.#tier.store.url}/${objectKey(this.#partition, this.segment, 'log')} has no batch at byte ${position}`,
    )
  }

  /**
   * The bytes of a range, in parts that belong to the cache. They become empty when they are
   * evicted.
   */
  *range(position: number, length: number): Loading<Uint8Array[]> {
    const { chunks, settings } = this.#tier
    const whole = this.#entry(position, length)
    if (length <= settings.cacheBytes / 4 && chunks.peek(whole[0]) === undefined) {
      for (
        let start = this.#chunkStart(position);
        start < position + length;
        start += this.#chunkBytes
      )
        yield* chunks.get(...this.#entry(start))
      const parts = this.cached(position, length)
      if (lengthOf(parts) === length) return parts
    }
    // Its chunks do not stay in the cache together, because the range is large or there are many
    // readers.
    return [yield* chunks.get(...whole)]
  }

  *copyOf(position: number, length: number): Loading<Uint8Array> {
    return Buffer.concat(yield* this.range(position, length))
  }

  /** As much of a range as is cached, from its beginning. */
  cached(position: number, length: number): Uint8Array[] {
    const parts: Uint8Array[] = []
    const end = Math.min(position + length, this.segment.sizeBytes)
    for (
      let start = this.#chunkStart(position);
      Math.max(start, position) < end;
      start += this.#chunkBytes
    ) {
      const chunk = this.#tier.chunks.peek(this.#entry(start)[0])
      if (chunk === undefined) break
      parts.push(chunk.subarray(Math.max(0, position - start), end - start))
    }
    return parts
  }

  /**
   * Starts to load the offset index and a range. Returns how much of the range is beyond the end of
   * the segment; 0 if the cache is busy.
   */
  prefetch(position: number, length: number): number {
    const { chunks, indexes } = this.#tier
    const end = Math.min(position + length, this.segment.sizeBytes)
    indexes.prefetch(`${this.segment.id}.index`, 0, () => this.load('index'))
    for (let start = this.#chunkStart(position); start < end; start += this.#chunkBytes)
      if (!chunks.prefetch(...this.#entry(start))) return 0
    return position + length - end
  }

  #chunkStart(position: number): number {
    return position - (position % this.#chunkBytes)
  }

  #entry(
    position: number,
    length = Math.min(this.#chunkBytes, this.segment.sizeBytes - position),
  ): [string, number, Load] {
    return [
      `${this.segment.id}@${position}+${length}`,
      length,
      (spare) => this.load('log', { position, length }, spare),
    ]
  }
}

export function lengthOf(parts: readonly Uint8Array[]): number {
  return parts.reduce((sum, { length }) => sum + length, 0)
}
