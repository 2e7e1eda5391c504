import { DiskError } from '@samsa/ports'
import type { Disk, File } from '@samsa/ports'
import { present } from '@samsa/stdx'

export const PAGE_BYTES = 8192

/** Bytes in memory, or the positions of their pages in the file. */
export type Spooled = Buffer | { readonly length: number; readonly pages: readonly number[] }

/** The memory of the spools of many threads. */
export interface SpoolMemory {
  freeBytes: number
}

/**
 * Keeps the waiting records of one thread: in memory up to a limit, and the others in a file. The
 * file has no name and is never flushed, because after a crash the records are fetched again.
 */
export class Spool {
  memoryBytes = 0
  readonly #disk: Disk
  readonly #path: string
  readonly #maxMemoryBytes: number
  readonly #shared: SpoolMemory
  readonly #freePages: number[] = []
  #file: File | undefined
  #pageCount = 0

  constructor(
    disk: Disk,
    path: string,
    maxMemoryBytes: number,
    shared: SpoolMemory = { freeBytes: Infinity },
  ) {
    this.#shared = shared
    this.#disk = disk
    this.#path = path
    this.#maxMemoryBytes = maxMemoryBytes
  }

  get fileBytes(): number {
    return this.#pageCount * PAGE_BYTES
  }

  put(bytes: Buffer): Spooled {
    if (bytes.length <= Math.min(this.#maxMemoryBytes - this.memoryBytes, this.#shared.freeBytes)) {
      this.#count(bytes.length)
      return bytes
    }
    this.#file ??= this.#open()
    const pages = []
    for (let at = 0; at < bytes.length; at += PAGE_BYTES) {
      const page = this.#freePages.pop() ?? this.#pageCount++
      this.#file.write([bytes.subarray(at, at + PAGE_BYTES)], page * PAGE_BYTES)
      pages.push(page)
    }
    return { length: bytes.length, pages }
  }

  take(spooled: Spooled): Buffer {
    const bytes = 'pages' in spooled ? this.#read(spooled.length, spooled.pages) : spooled
    this.discard(spooled)
    return bytes
  }

  discard(spooled: Spooled): void {
    if ('pages' in spooled) this.#freePages.push(...spooled.pages)
    else this.#count(-spooled.length)
    if (this.#freePages.length === this.#pageCount) this.close()
  }

  close(): void {
    this.#file?.close()
    this.#file = undefined
    this.#pageCount = this.#freePages.length = 0
  }

  #count(bytes: number): void {
    this.memoryBytes += bytes
    this.#shared.freeBytes -= bytes
  }

  #open(): File {
    this.#disk.makeDirectory(this.#path.slice(0, this.#path.lastIndexOf('/')))
    const file = this.#disk.open(this.#path, { create: true })
    this.#disk.remove(this.#path)
    return file
  }

  #read(length: number, pages: readonly number[]): Buffer {
    const file = present(this.#file, 'the file is open while it has pages')
    const bytes = Buffer.allocUnsafe(length)
    let at = 0
    for (const page of pages)
      at += file.read(bytes, at, Math.min(PAGE_BYTES, length - at), page * PAGE_BYTES)
    if (at < length) throw new DiskError('EIO', this.#path, `${this.#path} ends too early`)
    return bytes
  }
}
