import { DiskError } from '@samsa/ports'
import type { Disk, File } from '@samsa/ports'
import { batchHeader, LOG_OVERHEAD, readInt32, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { LOG_SUFFIX } from '../files/file-name.ts'
import type { SegmentName } from '../files/file-name.ts'
import type { FileHolder, OpenFiles } from '../files/open-files.ts'

/** The buffer for reading headers. All reads here are synchronous, so they share it. */
const window = new Uint8Array(8 * 1024)

/** Sees the header of a batch at `bytes[at]`; false stops the scan. */
export type HeaderVisitor = (
  bytes: Uint8Array,
  at: number,
  position: number,
  sizeBytes: number,
) => boolean

/** The `.log` file of a segment: opened when used, closed when others need the descriptor. */
export class SegmentFile implements FileHolder {
  lastUse = 0
  readonly #disk: Disk
  readonly #openFiles: OpenFiles
  readonly #folder: { readonly path: string }
  readonly #name: SegmentName
  #file: File | undefined
  #users = 0
  #closeWhenUnused = false
  #isClosed = false

  constructor(
    disk: Disk,
    openFiles: OpenFiles,
    folder: { readonly path: string },
    name: SegmentName,
  ) {
    this.#disk = disk
    this.#openFiles = openFiles
    this.#folder = folder
    this.#name = name
  }

  get path(): string {
    return `${this.#folder.path}/${this.#name.base}${LOG_SUFFIX}${this.#name.suffix}`
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** The open file; valid in this turn, or for as long as it is retained. */
  get(): File {
    this.lastUse = this.#openFiles.nextUse()
    return (this.#file ??= this.#openFiles.open(this, this.path, true))
  }

  /** Undefined if the file is not open, or the system does not report it. */
  isCached(position: number, length: number): boolean | undefined {
    return this.#file?.isCached?.(position, length)
  }

  sizeOnDisk(): number {
    return this.#file === undefined
      ? (this.#disk.stat(this.path)?.sizeBytes ?? 0)
      : this.#file.size()
  }

  /**
   * Keeps the file open until the returned function is called, even if the segment is deleted
   * meanwhile.
   */
  retain(): () => void {
    this.get()
    this.#users++
    let held = true
    return () => {
      if (!held) return
      held = false
      this.#users--
      if (this.#users === 0 && this.#closeWhenUnused) this.release()
    }
  }

  /** Syncs are queued, since each holds a descriptor. */
  sync(done: (error: DiskError | undefined) => void): void {
    const { path } = this.#folder
    this.#openFiles.whenSyncing(path.slice(0, path.lastIndexOf('/')), (over) => {
      // Deleted, or no longer ours: no reader waits for its bytes.
      if (this.#isClosed) {
        over()
        return done(undefined)
      }
      try {
        const letGo = this.retain()
        this.get().sync((error) => {
          letGo()
          over()
          done(error)
        })
      } catch (error) {
        if (!(error instanceof DiskError)) throw error
        over()
        done(error)
      }
    })
  }

  release(): boolean {
    if (this.#file === undefined) return true
    if (this.#users > 0) return false
    this.#file.close()
    this.#file = undefined
    this.#openFiles.closed(this)
    return true
  }

  /** Closes now or when the last user releases it. */
  close(): void {
    this.#isClosed = true
    this.#closeWhenUnused = !this.release()
  }

  /**
   * Walks the batch headers from `position` (a batch's start) to `end`. Stops at a header that is
   * cut off or has an impossible size, or where the visitor says so. Returns the position where it
   * stopped.
   */
  scanHeaders(position: number, end: number, visit: HeaderVisitor): number {
    if (position + RECORD_BATCH_OVERHEAD > end) return position
    const file = this.get()
    let at = position
    let loadedFrom = 0
    let loadedTo = 0
    while (at + RECORD_BATCH_OVERHEAD <= end) {
      if (at + RECORD_BATCH_OVERHEAD > loadedTo) {
        loadedFrom = at
        loadedTo = at + file.read(window, 0, Math.min(window.length, end - at), at)
        if (at + RECORD_BATCH_OVERHEAD > loadedTo) break
      }
      const sizeBytes = batchHeader.sizeBytes(window, at - loadedFrom)
      if (sizeBytes < RECORD_BATCH_OVERHEAD || at + sizeBytes > end) break
      if (!visit(window, at - loadedFrom, at, sizeBytes)) break
      at += sizeBytes
    }
    return at
  }

  /** The size of the batch that starts at `position`. */
  batchSizeAt(position: number): number {
    const read = this.get().read(window, 0, LOG_OVERHEAD, position)
    return read < LOG_OVERHEAD ? 0 : readInt32(window, 8) + LOG_OVERHEAD
  }
}
