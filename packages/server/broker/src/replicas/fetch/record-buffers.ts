import type { Clock, FileRange } from '@samsa/ports'
import type { RecordsSlice } from '@samsa/log'
import { MemoryBudget } from '@samsa/wire'
import type { BufferPool, MemoryHolder, ServerConnection } from '@samsa/wire'
import { inTurns } from '../../base/in-turns.ts'
import type { TurnContext } from '../../base/in-turns.ts'

interface Read {
  readonly slice: RecordsSlice | undefined
}

/**
 * Receives the records of each read; undefined if there are none or the disk failed. If `files`
 * contains an array, that array has only the right length, and the file range must be sent instead
 * of it. `release` returns the memory; undefined if none was taken.
 */
export type FilledRecords = (
  records: readonly (Uint8Array | undefined)[],
  release: (() => void) | undefined,
  files: ReadonlyMap<Uint8Array, FileRange> | undefined,
) => void

/** From this size on it is cheaper to send a file range than a copy. */
const FILE_RANGE_BYTES = 64 * 1024

/**
 * The bytes of one response that are copied immediately, which takes one or two milliseconds. The
 * rest uses the thread pool (a fifth more CPU), so that it does not block the event loop.
 */
const HOT_BYTES_AT_ONCE = 8 * 1024 * 1024
/**
 * The limit for the copies of all responses that are being sent. Further responses wait, and in the
 * end the connection of the slowest reader is closed.
 */
const MAX_BYTES = 256 * 1024 * 1024
/**
 * If more than half of it is in use, responses are limited to 64 KiB, so that thousands of stalled
 * readers leave memory for the others.
 */
const CROWDED_BYTES = MAX_BYTES / 2
const CROWDED_MAX_BYTES = 64 * 1024
/** The size of a buffer that is shared by the small records of several partitions. */
const SHARED_BYTES = 64 * 1024
const SMALL_BYTES = 4 * 1024
/** From this number of partitions on, a response is filled in several turns. */
const MANY_PARTITIONS = 100

/** The memory that the network needs for a response with file ranges while its peer is slow. */
const FILE_RESPONSE_BYTES = 32 * 1024
/** The same with TLS: a larger piece, and its encrypted copy. */
const TLS_FILE_RESPONSE_BYTES = 512 * 1024

/** Larger ranges are copied. Consumers normally fetch 1 MiB per partition. */
const MAX_FILE_RANGE_BYTES = 8 * 1024 * 1024

/**
 * A placeholder for records that are sent from a file, while the response is encoded. It is never
 * read or written, so it uses no memory.
 */
let standIn: ArrayBuffer | undefined

/**
 * Provides the memory for the records of responses. Recently written records are copied from the
 * page cache immediately. Older ones are read in the thread pool, so that a slow disk does not
 * block the event loop.
 */
export class RecordBuffers {
  readonly #pool: BufferPool
  readonly #dependencies: TurnContext
  readonly #budget: MemoryBudget

  constructor(pool: BufferPool, dependencies: TurnContext) {
    this.#pool = pool
    this.#dependencies = dependencies
    this.#budget = new MemoryBudget(MAX_BYTES, dependencies.world.clock)
  }

  /** The size limit for the records of one response. The first batch is returned in any case. */
  limit(maxBytes: number): number {
    return this.#budget.usedBytes > CROWDED_BYTES ? Math.min(maxBytes, CROWDED_MAX_BYTES) : maxBytes
  }

  /**
   * Calls `done` in this turn if all records are in the page cache, later if they must be read or
   * memory is short, and not at all if the connection was closed. `sendsFiles` returns whether file
   * ranges can be sent to the peer.
   */
  fill(
    peer: ServerConnection,
    reads: readonly Read[],
    sendsFiles: () => boolean,
    done: FilledRecords,
  ): void {
    let heldBytes = 0
    let fileBytes = 0
    for (const { slice } of reads) {
      if (slice === undefined) continue
      if (isSentFromFile(slice, sendsFiles)) fileBytes += slice.sizeBytes
      else heldBytes += slice.sizeBytes
    }
    heldBytes += Math.min(
      2 * fileBytes,
      peer.connection.tls === undefined ? FILE_RESPONSE_BYTES : TLS_FILE_RESPONSE_BYTES,
    )
    let filled = done
    // A small response is not counted, like those of other APIs, and so never waits.
    if (heldBytes > SMALL_BYTES) {
      const result = new Result(peer, this.#dependencies.world.clock, () =>
        this.fill(peer, reads, sendsFiles, done),
      )
      if (!this.#budget.reserve(result, heldBytes)) return
      filled = (records, release, files) =>
        done(records, release && (() => this.#release(result, release)), files)
    }
    const filling = new Filling(this.#pool, reads.length, sendsFiles, filled)
    if (reads.length < MANY_PARTITIONS) {
      for (const { slice } of reads) filling.add(slice)
      filling.end()
    } else inTurns(this.#dependencies, filling.steps(reads), () => filling.end())
  }

  #release(result: Result, release: () => void): void {
    release()
    this.#budget.release(result)
  }
}

function isSentFromFile(slice: RecordsSlice, sendsFiles: () => boolean): boolean {
  return (
    slice.sizeBytes >= FILE_RANGE_BYTES &&
    slice.sizeBytes <= MAX_FILE_RANGE_BYTES &&
    slice.hot &&
    sendsFiles()
  )
}

/** The memory of one response, for the budget that all responses share. */
class Result implements MemoryHolder {
  readonly #peer: ServerConnection
  readonly #clock: Clock
  readonly #retry: () => void
  #pendingBytes = -1
  #progressMs = 0

  constructor(peer: ServerConnection, clock: Clock, retry: () => void) {
    this.#peer = peer
    this.#clock = clock
    this.#retry = retry
  }

  get isClosed(): boolean {
    return this.#peer.isClosed
  }

  progressMs(): number {
    const { pendingBytes } = this.#peer.connection
    if (pendingBytes !== this.#pendingBytes) this.#progressMs = this.#clock.monotonicMs()
    this.#pendingBytes = pendingBytes
    return this.#progressMs
  }

  roomFreed(): void {
    if (!this.#peer.isClosed) this.#retry()
  }

  giveUp(): void {
    this.#peer.close('the client does not read its response, and other responses need the memory')
  }
}

/** Copies the records of one response into memory. */
class Filling {
  readonly #pool: BufferPool
  readonly #sendsFiles: () => boolean
  readonly #done: FilledRecords
  readonly #records: (Uint8Array | undefined)[] = []
  readonly #taken: Uint8Array[] = []
  readonly #retained: (() => void)[] = []
  readonly #isOfMany: boolean
  #files: Map<Uint8Array, FileRange> | undefined
  /** The current buffer for small records. */
  #shared: Uint8Array = NOTHING
  #sharedBytes = 0
  #hotBytes = 0
  #pending = 1

  constructor(
    pool: BufferPool,
    partitions: number,
    sendsFiles: () => boolean,
    done: FilledRecords,
  ) {
    this.#pool = pool
    this.#isOfMany = partitions > 1
    this.#sendsFiles = sendsFiles
    this.#done = done
  }

  *steps(reads: readonly Read[]): Generator<void, void> {
    for (const { slice } of reads) {
      this.add(slice)
      yield
    }
  }

  add(slice: RecordsSlice | undefined): void {
    const index = this.#records.length
    this.#records.push(undefined)
    const bytes = slice?.sizeBytes ?? 0
    if (slice === undefined || bytes === 0 || this.#addFile(slice, index)) return
    const into = this.#memory(bytes)
    if (slice.hot && this.#hotBytes + bytes <= HOT_BYTES_AT_ONCE) {
      this.#hotBytes += bytes
      const copied = slice.copyTo(into, 0)
      if (copied >= 0) this.#records[index] = into.subarray(0, copied)
      return
    }
    this.#pending++
    slice.readCold(into, 0, (bytesRead) => {
      if (bytesRead >= 0) this.#records[index] = into.subarray(0, bytesRead)
      this.end()
    })
  }

  /** Called after all reads were added, and after each asynchronous read. */
  end(): void {
    this.#pending--
    if (this.#pending > 0) return
    const isEmpty = this.#taken.length === 0 && this.#retained.length === 0
    this.#done(this.#records, isEmpty ? undefined : () => this.#release(), this.#files)
  }

  #addFile(slice: RecordsSlice, index: number): boolean {
    if (!isSentFromFile(slice, this.#sendsFiles)) return false
    const range = slice.fileRange()
    if (range === undefined) return false
    this.#retained.push(slice.retain())
    standIn ??= new ArrayBuffer(MAX_FILE_RANGE_BYTES)
    const stand = new Uint8Array(standIn, 0, slice.sizeBytes)
    this.#records[index] = stand
    this.#files ??= new Map()
    this.#files.set(stand, range)
    return true
  }

  #memory(bytes: number): Uint8Array {
    if (!this.#isOfMany || bytes > SMALL_BYTES) {
      const buffer = this.#pool.take(bytes)
      this.#taken.push(buffer)
      return buffer
    }
    if (this.#sharedBytes + bytes > this.#shared.byteLength) {
      this.#shared = this.#pool.take(this.#taken.length === 0 ? SMALL_BYTES : SHARED_BYTES)
      this.#sharedBytes = 0
      this.#taken.push(this.#shared)
    }
    const memory = this.#shared.subarray(this.#sharedBytes, this.#sharedBytes + bytes)
    this.#sharedBytes += bytes
    return memory
  }

  #release(): void {
    for (const buffer of this.#taken) this.#pool.give(buffer)
    for (const letGo of this.#retained) letGo()
  }
}

const NOTHING = new Uint8Array(0)
