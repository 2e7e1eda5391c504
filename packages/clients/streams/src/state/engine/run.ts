import type { File } from '@samsa/ports'
import { readInt32, readInt64 } from '@samsa/protocol'

import { CorruptStateError } from '../state-errors.ts'
import { Block } from './block.ts'
import { passesFilter } from './bloom-filter.ts'
import { EMPTY, compareKeys } from './bytes.ts'
import type { Scratch } from './bytes.ts'
import type { CachedBlocks, IndexCache } from './index-cache.ts'
import type { RunInfo } from './run-writer.ts'
import { DELETED } from './table.ts'
import type { Cursor, KeyRange } from './table.ts'

/**
 * Reads a file that RunWriter has written. Throws a CorruptStateError for a block that is damaged.
 */
export class Run {
  readonly info: RunInfo
  readonly file: File
  readonly root = new Block()
  readonly firstKey: Buffer
  readonly lastKey: Buffer
  isDamaged = false
  readonly #cache: IndexCache
  readonly #cached: CachedBlocks
  /** The blocks that were read last. */
  readonly #index = new Block()
  readonly #data = new Block()

  constructor(info: RunInfo, file: File, cache: IndexCache) {
    this.info = info
    this.file = file
    this.#cache = cache
    const root = this.#load(this.root, info.sizeBytes - info.rootBytes, info.rootBytes)
    this.firstKey = root.bytes.subarray(root.extraAt, root.extraEnd)
    this.lastKey = root.bytes.subarray(root.keyAt(root.count - 1), root.keyEnd(root.count - 1))
    this.#cached = Array.from({ length: root.count })
  }

  /**
   * Returns null for a tombstone, and undefined if the run does not have the key. `hash` is that of
   * the filter.
   */
  get(key: Buffer, hash: number, scratch: Scratch): Buffer | null | undefined {
    const index =
      compareKeys(key, this.firstKey) < 0 ? undefined : this.#indexThatMayHave(key, hash)
    if (index === undefined) return undefined
    const data = this.#child(this.#data, index, index.search(key))
    const at = data.search(key)
    if (data.compare(at, key) !== 0) return undefined
    const end = data.valueEnd(at)
    return end === DELETED ? null : scratch.slice(data.bytes, data.keyEnd(at), end)
  }

  /** Whether the run may have keys of a range. `hash` is given if all of them have the same one. */
  mayHave({ from, to }: KeyRange, hash: number | undefined): boolean {
    if (to !== null && compareKeys(to, this.firstKey) <= 0) return false
    return hash === undefined
      ? compareKeys(from, this.lastKey) <= 0
      : this.#indexThatMayHave(from, hash) !== undefined
  }

  /**
   * A cursor that is valid until the next read of this run. It starts at the beginning of the
   * range, and does not stop at its end.
   */
  cursor(range: KeyRange): Cursor {
    return new RunCursor(this.root, this.#sharedBlocks, range)
  }

  /** An ascending cursor with its own memory, which reads ahead. */
  mergeCursor(from: Buffer, aheadBytes: number): Cursor {
    const [index, data] = [new Block(), new Block()]
    let ahead = EMPTY
    let [aheadAt, aheadEnd] = [0, 0]
    const blocks: BlockSource = {
      index: (at) => this.#child(index, this.root, at),
      data: (parent, at) => {
        const position = positionOf(parent, at)
        const length = lengthOf(parent, at)
        if (position + length > aheadEnd) {
          if (ahead.length < length)
            ahead = Buffer.allocUnsafeSlow(length + Math.min(aheadBytes, this.info.sizeBytes))
          aheadAt = position
          aheadEnd = position + this.file.read(ahead, 0, ahead.length, position)
        }
        data.bytes = ahead.subarray(position - aheadAt)
        return this.#checked(data, position, length, aheadEnd - position)
      },
    }
    return new RunCursor(this.root, blocks, { from, to: null, reverse: false })
  }

  close(): void {
    for (const block of this.#cached) if (block !== undefined) this.#cache.remove(block)
    this.file.close()
  }

  readonly #sharedBlocks: BlockSource = {
    index: (at) => this.#indexBlock(at),
    data: (parent, at) => this.#child(this.#data, parent, at),
  }

  #indexThatMayHave(key: Buffer, hash: number): Block | undefined {
    const at = this.root.search(key)
    if (at === this.root.count) return undefined
    const index = this.#indexBlock(at)
    return passesFilter(index.bytes, index.extraAt, index.extraEnd, hash) ? index : undefined
  }

  #indexBlock(at: number): Block {
    const cached = this.#cached[at]
    if (cached !== undefined) return cached
    if (!this.#cache.admits()) return this.#child(this.#index, this.root, at)
    const block = this.#child(new Block(), this.root, at)
    this.#cache.add(this.#cached, at, block)
    return block
  }

  #child(block: Block, parent: Block, at: number): Block {
    return this.#load(block, positionOf(parent, at), lengthOf(parent, at))
  }

  #load(block: Block, position: number, length: number): Block {
    if (block.position === position) return block
    block.position = -1
    if (block.bytes.length < length) block.bytes = Buffer.allocUnsafeSlow(length)
    return this.#checked(block, position, length, this.file.read(block.bytes, 0, length, position))
  }

  #checked(block: Block, position: number, length: number, readBytes: number): Block {
    if (readBytes < length || !block.parse(length)) {
      this.isDamaged = true
      throw new CorruptStateError(
        this.file.path,
        `the block at ${position} ${readBytes < length ? 'is incomplete' : 'has a wrong checksum'}`,
      )
    }
    block.position = position
    return block
  }
}

function positionOf(parent: Block, at: number): number {
  return readInt64(parent.bytes, parent.keyEnd(at))
}

function lengthOf(parent: Block, at: number): number {
  return readInt32(parent.bytes, parent.keyEnd(at) + 8)
}

interface BlockSource {
  index(at: number): Block
  data(index: Block, at: number): Block
}

class RunCursor implements Cursor {
  bytes = EMPTY
  keyAt = 0
  keyEnd = 0
  valueEnd = 0
  readonly #blocks: BlockSource
  readonly #step: number
  readonly #root: Block
  #index: Block
  #data: Block
  #rootAt: number
  #indexAt: number
  #dataAt: number

  constructor(root: Block, blocks: BlockSource, { from, to, reverse }: KeyRange) {
    const start = reverse ? to : from
    const search = (block: Block): number => (start === null ? block.count : block.search(start))
    this.#blocks = blocks
    this.#step = reverse ? -1 : 1
    this.#root = root
    this.#rootAt = Math.min(search(root), root.count - 1)
    this.#index = blocks.index(this.#rootAt)
    this.#indexAt = Math.min(search(this.#index), this.#index.count - 1)
    this.#data = blocks.data(this.#index, this.#indexAt)
    this.#dataAt = search(this.#data) - (reverse ? 0 : 1)
  }

  next(): boolean {
    this.#dataAt += this.#step
    if (!isIn(this.#data, this.#dataAt) && !this.#nextBlock()) return false
    const data = this.#data
    this.bytes = data.bytes
    this.keyAt = data.keyAt(this.#dataAt)
    this.keyEnd = data.keyEnd(this.#dataAt)
    this.valueEnd = data.valueEnd(this.#dataAt)
    return true
  }

  #nextBlock(): boolean {
    if (!isIn(this.#index, (this.#indexAt += this.#step))) {
      if (!isIn(this.#root, (this.#rootAt += this.#step))) return false
      this.#index = this.#blocks.index(this.#rootAt)
      this.#indexAt = this.#step > 0 ? 0 : this.#index.count - 1
    }
    this.#data = this.#blocks.data(this.#index, this.#indexAt)
    this.#dataAt = this.#step > 0 ? 0 : this.#data.count - 1
    return true
  }
}

function isIn(block: Block, at: number): boolean {
  return at >= 0 && at < block.count
}
