// A run is an immutable file of sorted entries: a tree of blocks with three levels.
//   data blocks    the entries
//   index blocks   after each group of data blocks: the last key and the place of each; extra: the Bloom filter of the group
//   root           at the end: the last key and the place of each index block; extra: the first key of the run
// A place is an int64 position and an int32 length. Only the root stays in memory.

import type { DiskError, File } from '@samsa/ports'
import { writeInt32, writeInt64 } from '@samsa/protocol'

import { BlockBuilder } from './block.ts'
import { buildFilter } from './bloom-filter.ts'
import { EMPTY, Scratch, copyBytes, copySlice, hashBytes, withRoom } from './bytes.ts'
import type { Engine } from './engine.ts'

/** What a checkpoint records of a run. */
export interface RunInfo {
  readonly id: number
  readonly sizeBytes: number
  readonly rootBytes: number
  readonly values: number
  readonly tombstones: number
}

const PLACE_BYTES = 12
/**
 * A large file is flushed in the background while it is written, so that the next checkpoint does
 * not wait for all of it.
 */
const SYNC_BYTES = 64 * 1024 * 1024

export class RunWriter {
  readonly id: number
  readonly file: File
  readonly transferBytes: number
  /** The system reports a failed flush only once, so the checkpoint has to look here. */
  readonly background: { error?: DiskError } = {}
  readonly #blockBytes: number
  readonly #suffixBytes: number
  readonly #data = new BlockBuilder()
  readonly #index = new BlockBuilder()
  readonly #root = new BlockBuilder()
  readonly #scratch = new Scratch()
  readonly #pending: Buffer
  #pendingBytes = 0
  #writtenBytes = 0
  #syncedBytes = 0
  #hashes = new Int32Array(1024)
  #hashCount = 0
  #firstKey: Buffer | undefined = undefined
  #values = 0
  #tombstones = 0

  /** The filter ignores the last `suffixBytes` of each key. */
  constructor(id: number, file: File, { blockBytes, transferBytes }: Engine, suffixBytes: number) {
    this.id = id
    this.file = file
    this.transferBytes = transferBytes
    this.#pending = Buffer.allocUnsafeSlow(2 * transferBytes)
    this.#blockBytes = blockBytes
    this.#suffixBytes = suffixBytes
  }

  /** Keys come in ascending order. */
  add(bytes: Buffer, keyAt: number, keyEnd: number, valueEnd: number): void {
    this.#firstKey ??= copySlice(bytes, keyAt, keyEnd)
    if (valueEnd < 0) this.#tombstones++
    else this.#values++
    const hash = hashBytes(bytes, keyAt, keyEnd - this.#suffixBytes)
    if (this.#hashCount === 0 || this.#hashes[this.#hashCount - 1] !== hash) {
      this.#hashes = withRoom(this.#hashes, this.#hashCount + 1)
      this.#hashes[this.#hashCount++] = hash
    }
    this.#data.add(bytes, keyAt, keyEnd, valueEnd)
    if (this.#data.sizeBytes < this.#blockBytes) return
    this.#finishChild(this.#data, EMPTY, this.#index)
    if (this.#index.count * 32 >= this.#blockBytes) this.#finishIndex()
  }

  /** Returns undefined if the run is empty. */
  finish(): RunInfo | undefined {
    if (this.#firstKey === undefined) return undefined
    if (this.#data.count > 0) this.#finishChild(this.#data, EMPTY, this.#index)
    if (this.#index.count > 0) this.#finishIndex()
    const rootBytes = this.#root.finish(this.#firstKey)
    this.#write(this.#root.bytes.subarray(0, rootBytes))
    return {
      id: this.id,
      sizeBytes: this.#writtenBytes,
      rootBytes,
      values: this.#values,
      tombstones: this.#tombstones,
    }
  }

  #finishIndex(): void {
    this.#finishChild(this.#index, buildFilter(this.#hashes, this.#hashCount), this.#root)
    this.#hashCount = 0
  }

  #finishChild(child: BlockBuilder, extra: Buffer, parent: BlockBuilder): void {
    const length = child.finish(extra)
    const keyBytes = child.lastKeyEnd - child.lastKeyAt
    const entry = this.#scratch.take(keyBytes + PLACE_BYTES)
    copyBytes(child.bytes, child.lastKeyAt, child.lastKeyEnd, entry, 0)
    writeInt64(entry, keyBytes, this.#writtenBytes + this.#pendingBytes)
    writeInt32(entry, keyBytes + 8, length)
    parent.add(entry, 0, keyBytes, entry.length)
    if (this.#pendingBytes + length > this.#pending.length)
      return this.#write(child.bytes.subarray(0, length))
    copyBytes(child.bytes, 0, length, this.#pending, this.#pendingBytes)
    this.#pendingBytes += length
  }

  /** Writes the pending blocks and one more. */
  #write(block: Buffer): void {
    this.file.write([this.#pending.subarray(0, this.#pendingBytes), block], this.#writtenBytes)
    this.#writtenBytes += this.#pendingBytes + block.length
    this.#pendingBytes = 0
    if (this.#writtenBytes - this.#syncedBytes < SYNC_BYTES) return
    this.#syncedBytes = this.#writtenBytes
    const { background } = this
    this.file.sync((error) => {
      if (error !== undefined) background.error = error
    })
  }
}
