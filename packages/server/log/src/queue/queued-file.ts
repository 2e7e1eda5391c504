import { DiskError } from '@samsa/ports'
import type { Clock, Completion, DiskCall, File } from '@samsa/ports'
import type { CallQueue } from './call-queue.ts'
import type { ContentChange, Entry } from './entry.ts'

export interface QueuedFileHome {
  readonly queue: CallQueue
  readonly clock: Clock
  /** Opens the entry's file on the device; undefined if it is not there yet. */
  openStored(entry: Entry, readOnly: boolean): File | undefined
  sizeOf(entry: Entry): number
}

/** From this size on, a healthy disk may take long for a flush or a read. */
const LARGE_BYTES = 4 * 1024 * 1024

/** An open file of a `QueuedDisk`. It takes a descriptor only when it needs one. */
export class QueuedFile implements File {
  readonly path: string
  readonly #home: QueuedFileHome
  readonly #entry: Entry
  readonly #readOnly: boolean
  #file: File | undefined
  #wasWritten = false
  #unflushedBytes = 0
  /** Flushes and reads that are not complete, and those of them in the pool of the process. */
  #asideCount = 0
  #inPoolCount = 0
  #isClosed = false

  constructor(home: QueuedFileHome, entry: Entry, readOnly: boolean, file?: File) {
    this.path = entry.path
    this.#home = home
    this.#entry = entry
    this.#readOnly = readOnly
    this.#file = file
    ;(entry.files ??= new Set()).add(this)
  }

  get descriptor(): number | undefined {
    return this.#file?.descriptor
  }

  pin(): void {
    this.#opened()
  }

  size(): number {
    const entry = this.#entry
    if (this.#file !== undefined) return entry.sizeAfter(this.#file.size())
    return entry.isDetached ? entry.sizeAfter(0) : this.#home.sizeOf(entry)
  }

  write(chunks: readonly Uint8Array[], position: number): void {
    const { queue, clock } = this.#home
    for (const { length } of chunks) this.#unflushedBytes += length
    if (this.#isDirect()) return queue.direct(() => this.#opened()?.write(chunks, position))
    // An index is opened for each write. Thousands of them must not each hold a descriptor.
    const file = this.#wasWritten ? this.#opened() : this.#file
    this.#wasWritten = true
    this.#checkWritable()
    if (chunks.every(({ length }) => length === 0)) return
    const bytes = this.#isNameless() ? Buffer.concat(chunks) : queue.copy(chunks)
    const call = { do: 'write', path: this.#entry.path, file, bytes, position } as const
    this.#change(call, { position, bytes, timeMs: clock.nowMs() })
  }

  truncate(sizeBytes: number): void {
    const { queue, clock } = this.#home
    if (this.#isDirect()) return queue.direct(() => this.#opened()?.truncate(sizeBytes))
    this.#checkWritable()
    const call = { do: 'truncate', path: this.#entry.path, file: this.#file, sizeBytes } as const
    this.#change(call, { position: sizeBytes, timeMs: clock.nowMs() })
  }

  /** With a queue it only orders: no later change is made before this flush is complete. */
  syncNow(): void {
    const { queue } = this.#home
    this.#unflushedBytes = 0
    if (queue.isDirect) queue.direct(() => this.#opened()?.syncNow())
    else if (!this.#isNameless())
      queue.add({ do: 'sync', path: this.#entry.path, file: this.#file })
  }

  read(into: Uint8Array, at: number, length: number, position: number): number {
    const entry = this.#entry
    const { error } = this.#home.queue
    if (error !== undefined) throw error
    if (entry.changes.length === 0) return this.#opened()?.read(into, at, length, position) ?? 0
    const count = Math.max(0, Math.min(length, this.size() - position))
    // Some file systems lock a file against reads while it is written.
    if (!entry.covers(position, count)) {
      const stored = this.#opened()?.read(into, at, count, position) ?? 0
      into.fill(0, at + stored, at + count)
    }
    entry.applyChanges(into.subarray(at, at + count), position)
    return count
  }

  isWritten(position: number, length: number): boolean {
    if (!this.#entry.isWritten(position, length)) return false
    const file = this.#tryOpen()
    return file !== undefined && !(file instanceof DiskError)
  }

  isCached(position: number, length: number): boolean | undefined {
    return this.isWritten(position, length) ? this.#file?.isCached?.(position, length) : true
  }

  sync(done: Completion): void {
    const isLarge = this.#unflushedBytes >= LARGE_BYTES
    const call = { do: 'sync', path: this.path } as const
    this.#unflushedBytes = 0
    this.#asideCount++
    this.#home.queue.whenDone(() => this.#aside(call, isLarge, (error) => done(error)))
  }

  readCold(
    into: Uint8Array,
    at: number,
    length: number,
    position: number,
    done: Completion<number>,
  ): void {
    const bytes = into.subarray(at, at + length)
    const call = { do: 'read', path: this.path, bytes, position } as const
    this.#asideCount++
    if (this.#entry.isWritten(position, length))
      return this.#aside(call, length >= LARGE_BYTES, done)
    // It was written just now, so it is not cold.
    const count = attempt(() => this.read(into, at, length, position))
    this.#home.clock.after(0, () => {
      this.#asideEnded()
      if (count instanceof DiskError) done(count, 0)
      else done(undefined, count)
    })
  }

  close(): void {
    this.#isClosed = true
    this.#closeIfUnused()
  }

  #isDirect(): boolean {
    return this.#home.queue.isDirect && !this.#isNameless()
  }

  /** It was removed before it was on the device. */
  #isNameless(): boolean {
    return this.#entry.isDetached && this.#file === undefined
  }

  #opened(): File | undefined {
    if (this.#entry.isDetached) return this.#file
    return (this.#file ??= this.#home.openStored(this.#entry, this.#readOnly))
  }

  #tryOpen(): File | DiskError | undefined {
    return this.#home.queue.error ?? attempt(() => this.#opened())
  }

  #checkWritable(): void {
    if (this.#readOnly)
      throw new DiskError('EBADF', this.path, `cannot write ${this.path}: opened for reading only`)
  }

  #change(call: DiskCall, change: ContentChange): void {
    const made = this.#entry.awaitChange(change)
    if (!this.#isNameless()) this.#home.queue.add(call, made)
  }

  #aside(
    call: DiskCall & { do: 'sync' | 'read' },
    isLarge: boolean,
    done: Completion<number>,
  ): void {
    const { queue, clock } = this.#home
    const file = this.#tryOpen()
    let wasInPool = false
    const ended: Completion<number> = (error, bytesRead) => {
      if (wasInPool) this.#inPoolCount--
      this.#asideEnded()
      done(error, bytesRead)
    }
    if (file === undefined || file instanceof DiskError)
      return void clock.after(0, () => ended(file, 0))
    const inPool = (): void => {
      wasInPool = true
      this.#inPoolCount++
    }
    const kind = call.do === 'sync' ? 'flush' : 'read'
    queue.aside.add(kind, { call: { ...call, file }, isLarge, inPool, done: ended })
  }

  #asideEnded(): void {
    this.#asideCount--
    this.#closeIfUnused()
  }

  /** Closing can wait for the device: it may free a removed file, or write to a server. */
  #closeIfUnused(): void {
    const { queue } = this.#home
    const file = this.#file
    const isDirect = queue.error === undefined && queue.isDirect
    const isInUse = this.#asideCount > (isDirect ? this.#inPoolCount : 0)
    if (!this.#isClosed || isInUse || this.#entry.files?.delete(this) !== true) return
    this.#entry.prune()
    if (file === undefined) return
    if (isDirect) file.close()
    else queue.close(file)
  }
}

function attempt<Result>(call: () => Result): Result | DiskError {
  try {
    return call()
  } catch (error) {
    if (error instanceof DiskError) return error
    throw error
  }
}
