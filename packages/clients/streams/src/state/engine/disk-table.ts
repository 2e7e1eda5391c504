import { ByteMap, NONE } from './byte-map.ts'
import { EMPTY, Scratch, compareKeys, copySlice, hashBytes } from './bytes.ts'
import type { Engine } from './engine.ts'
import { Merge, runsToMerge } from './merge.ts'
import { MergedCursor } from './merged-cursor.ts'
import { sortedIds } from './radix-sort.ts'
import type { Run } from './run.ts'
import { RunFiles } from './run-files.ts'
import type { RunInfo } from './run-writer.ts'
import { readEntries } from './table.ts'
import type { Cursor, Entry, KeyRange, Table } from './table.ts'

/** What a checkpoint records of a table. */
export interface TableSnapshot {
  /** Newest first. */
  readonly runs: readonly RunInfo[]
  /** The lowest key that has not been dropped, in hexadecimal. */
  readonly floor: string
}

/**
 * Each merge copies this many bytes for each byte that is written, so merges keep up with any rate
 * of writes.
 */
const MERGED_BYTES_PER_BYTE = 4
/** Reads advance merges too, so that a table that is no longer written ends up with few runs. */
const MERGED_BYTES_PER_READ = 128
const BLOCKS_PER_STEP = 64
/** A buffer reports its size when it has grown by this much. */
const REPORT_BYTES = 8192

/**
 * A log-structured merge tree (O'Neil et al. 1996; docs/internals/adr/0020). Writes go to a buffer
 * in memory, which becomes a sorted file when it is full. There is no write-ahead log, because the
 * changelog is one, and no background thread: reads and writes advance the merges.
 */
export class DiskTable implements Table {
  readonly files: RunFiles
  readonly #engine: Engine
  readonly #suffixBytes: number
  readonly #scratch = new Scratch()
  #buffer = new ByteMap()
  /** Newest first. */
  #runs: Run[]
  #merges: Merge[] = []
  #floor: Buffer
  #mergeDebtBytes = 0
  #isRead = false
  #reportedBytes = 0

  /**
   * Filters ignore the last `suffixBytes` of keys, so they also serve scans of keys that differ
   * only there.
   */
  constructor(
    engine: Engine,
    path: string,
    suffixBytes = 0,
    saved: TableSnapshot = { runs: [], floor: '' },
  ) {
    this.#engine = engine
    this.#suffixBytes = suffixBytes
    this.#floor = saved.floor === '' ? EMPTY : Buffer.from(saved.floor, 'hex')
    this.files = new RunFiles(engine, path, suffixBytes, saved.runs)
    try {
      this.#runs = saved.runs.map((info) => this.files.open(info))
    } catch (error) {
      this.files.close()
      throw error
    }
    engine.countTable(1)
  }

  get approximateSize(): number {
    return Math.max(
      0,
      this.#runs.reduce((sum, { info }) => sum + info.values - info.tombstones, this.#buffer.size),
    )
  }

  get runs(): readonly Run[] {
    return this.#runs
  }

  get bufferBytes(): number {
    return this.#buffer.sizeBytes
  }

  get(key: Buffer): Buffer | null {
    const id = this.#buffer.find(key)
    if (id !== NONE) return this.#buffer.value(id)
    if (this.#runs.length === 0 || compareKeys(key, this.#floor) < 0) return null
    this.#countRead()
    const hash = hashBytes(key, 0, key.length - this.#suffixBytes)
    for (const run of this.#runs) {
      const value = run.get(key, hash, this.#scratch)
      if (value !== undefined) return value
    }
    return null
  }

  put(key: Buffer, value: Buffer | null): void {
    if (value === null && !this.#mayBeInRun(key)) this.#buffer.delete(key)
    else this.#buffer.set(key, value)
    const { sizeBytes } = this.#buffer
    if (sizeBytes >= this.#engine.bufferBytesPerTable) this.#flush()
    else if (sizeBytes >= this.#reportedBytes + REPORT_BYTES) this.#report(sizeBytes)
    this.#advanceMerges(MERGED_BYTES_PER_BYTE * (key.length + (value === null ? 0 : value.length)))
  }

  read(range: KeyRange, limit: number): Entry<Buffer | null>[] {
    if (range.to !== null && compareKeys(range.to, this.#floor) <= 0) return []
    if (compareKeys(range.from, this.#floor) < 0)
      range = { ...range, from: this.#floor, suffixBytes: 0 }
    this.#countRead()
    const hash = range.suffixBytes
      ? hashBytes(range.from, 0, range.from.length - range.suffixBytes)
      : undefined
    const cursors = [this.#buffer.cursor(range)]
    for (const run of this.#runs) if (run.mayHave(range, hash)) cursors.push(run.cursor(range))
    return readEntries(
      cursors.length === 1 ? (cursors[0] as Cursor) : new MergedCursor(cursors, range.reverse),
      range,
      limit,
      false,
    )
  }

  dropBefore(key: Buffer): void {
    if (compareKeys(key, this.#floor) <= 0) return
    this.#floor = copySlice(key)
    this.#buffer.dropBefore(key)
    for (const run of this.#runs)
      if (compareKeys(run.lastKey, key) < 0 && !this.#isMerging(run)) this.#replace([run], [])
  }

  /** Makes the contents durable. Call `files.removeObsolete` once the result is durable too. */
  snapshot(): TableSnapshot {
    this.#flush()
    this.#advanceMerges(BLOCKS_PER_STEP * this.#engine.blockBytes)
    this.files.sync()
    return { runs: this.#runs.map((run) => run.info), floor: this.#floor.toString('hex') }
  }

  /** Changes after the last snapshot are lost. */
  close(): void {
    this.files.close()
    this.#freeBuffer()
    this.#runs = []
    this.#merges = []
    this.#engine.countTable(-1)
  }

  /** Bytes that a reader has borrowed stay valid, so any other table may cause this. */
  spill(): void {
    this.#writeRun()
    this.#freeBuffer()
  }

  #report(sizeBytes: number): void {
    this.#reportedBytes = sizeBytes
    this.#buffer.arena.expectedBytes = this.#engine.assuredBytesPerTable
    this.#engine.sharedBuffers?.grow(this, sizeBytes)
  }

  #freeBuffer(): void {
    this.#buffer = new ByteMap()
    this.#reportedBytes = 0
    this.#engine.sharedBuffers?.remove(this)
  }

  #mayBeInRun(key: Buffer): boolean {
    const hash = hashBytes(key, 0, key.length - this.#suffixBytes)
    return this.#runs.some((run) => run.mayHave({ from: key, to: null, reverse: false }, hash))
  }

  #writeRun(): void {
    const { arena } = this.#buffer
    if (arena.size === 0) return
    const writer = this.files.create()
    try {
      for (const id of sortedIds(arena))
        writer.add(arena.bytes, arena.keyAt(id), arena.keyEnd(id), arena.valueEnd(id))
      this.#runs = [...this.files.finish(writer), ...this.#runs]
    } catch (error) {
      this.files.abandon(writer)
      throw error
    }
  }

  #flush(): void {
    this.#writeRun()
    // The memory is used again, unless it dates from a time when the table had a larger share.
    if (this.#buffer.arena.bytes.length > 2 * this.#engine.assuredBytesPerTable) this.#freeBuffer()
    else this.#buffer.clear()
    this.#startMerge()
    this.#isRead = false
  }

  #countRead(): void {
    this.#isRead = true
    this.#advanceMerges(MERGED_BYTES_PER_READ)
  }

  #advanceMerges(bytes: number): void {
    this.#mergeDebtBytes += bytes
    if (this.#mergeDebtBytes < BLOCKS_PER_STEP * this.#engine.blockBytes) return
    const stepBytes = this.#mergeDebtBytes
    this.#mergeDebtBytes = 0
    this.#startMerge()
    for (const merge of this.#merges) {
      // A merge that fails in the middle of an entry must not continue.
      this.#merges = this.#merges.filter((other) => other !== merge)
      try {
        if (merge.step(stepBytes)) this.#replace(merge.inputs, this.files.finish(merge.output))
        else this.#merges.push(merge)
      } catch (error) {
        this.files.abandon(merge.output)
        throw error
      }
    }
  }

  #startMerge(): void {
    const firstMerging = this.#runs.findIndex((run) => this.#isMerging(run))
    const idle = firstMerging < 0 ? this.#runs : this.#runs.slice(0, firstMerging)
    const count = runsToMerge(idle, this.#runs.at(-1), this.#isRead)
    if (count > 0)
      this.#merges.push(
        new Merge(
          idle.slice(0, count),
          this.#floor,
          count < this.#runs.length,
          this.files.create(),
        ),
      )
  }

  #isMerging(run: Run): boolean {
    return this.#merges.some((merge) => merge.inputs.includes(run))
  }

  #replace(inputs: readonly Run[], outputs: readonly Run[]): void {
    this.#runs = this.#runs.toSpliced(
      this.#runs.indexOf(inputs[0] as Run),
      inputs.length,
      ...outputs,
    )
    for (const run of inputs) this.files.retire(run)
  }
}
