import { DiskError } from '@samsa/ports'
import type { Completion, Disk, FileStat, Lock, OpenOptions } from '@samsa/ports'

import { MemoryFile } from './memory-file.ts'
import { MemoryVolume } from './memory-volume.ts'
import type { DiskAction, Mount } from './memory-volume.ts'
import { StoredDirectory } from './stored-directory.ts'
import type { Stored } from './stored-directory.ts'
import { StoredFile } from './stored-file.ts'

/** A background operation, whose duration the simulation determines. */
export interface Background {
  /** `change`: calls of a thread that need only the page cache. */
  readonly action: 'sync' | 'readCold' | 'change'
  readonly path: string
  readonly bytes: number
}

export interface MountOptions {
  /** The wall clock, for modification times; 0 without it. */
  readonly nowMs?: () => number
  /**
   * Calls `finish` in a later turn, when the operation is complete. Without it this is the next
   * microtask or the next call of `settle`.
   */
  readonly defer?: (operation: Background, finish: () => void) => void
  /** Called before each operation. */
  readonly onCall?: (action: DiskAction, path: string) => void
  /**
   * These fail with EPERM: a flush without write access, replacing or removing an open file, and
   * renaming a directory with one. Only the files of this process count.
   */
  readonly hasWindowsRules?: boolean
}

/** The Disk port in memory, for one process. `new MemoryDisk()` has a new volume. */
export class MemoryDisk implements Disk, Mount {
  readonly volume: MemoryVolume
  /** The open files. */
  readonly openFiles = new Set<MemoryFile>()
  readonly hasWindowsRules: boolean
  readonly #options: MountOptions
  #alive = true
  #unfinished: (() => void)[] = []

  constructor(volume: MemoryVolume = new MemoryVolume(), options: MountOptions = {}) {
    this.volume = volume
    this.#options = options
    this.hasWindowsRules = options.hasWindowsRules === true
    volume.mounted(this)
  }

  /**
   * Called when the process exits. Later uses of its files are errors, and its background
   * operations never complete.
   */
  die(): void {
    this.#alive = false
    this.#unfinished = []
    for (const [path, holder] of this.volume.locks)
      if (holder === this) this.volume.locks.delete(path)
  }

  /**
   * Completes all background operations, including those that they start. For callers without
   * `defer`.
   */
  settle(): void {
    for (
      let finish = this.#unfinished.shift();
      finish !== undefined;
      finish = this.#unfinished.shift()
    )
      finish()
  }

  /** Runs `finish` in a later turn, unless the process has exited. */
  background(operation: Background, finish: () => void): void {
    const ifAlive = (): void => {
      if (this.#alive) finish()
    }
    if (this.#options.defer !== undefined) return this.#options.defer(operation, ifAlive)
    this.#unfinished.push(ifAlive)
    queueMicrotask(() => this.settle())
  }

  /** Called before each operation. Throws if the process has exited or the disk has a fault. */
  check(action: DiskAction, path: string): void {
    if (!this.#alive)
      throw new DiskError('EBADF', path, `${path}: the process of this disk has ended`)
    this.#options.onCall?.(action, path)
    const code = this.volume.fault?.(action, path)
    if (code !== undefined)
      throw new DiskError(code, path, `cannot ${action} ${path}: injected ${code}`)
  }

  nowMs(): number {
    return this.#options.nowMs?.() ?? 0
  }

  open(path: string, options?: OpenOptions): MemoryFile {
    this.check('open', path)
    const { parent, name, entry } = this.volume.resolve(path)
    if (entry?.kind === 'directory')
      throw new DiskError('EISDIR', path, `cannot open ${path}: it is a directory`)
    let file = entry
    if (file === undefined) {
      if (options?.create !== true) throw missing(path)
      file = this.volume.newFile()
      file.modifiedMs = this.nowMs()
      parent.put(name, file)
    }
    return new MemoryFile(this, file, path, options?.readOnly === true)
  }

  stat(path: string): FileStat | undefined {
    this.check('stat', path)
    const entry = this.#find(path)
    if (entry === undefined) return undefined
    if (entry.kind === 'directory')
      return { sizeBytes: 4096, isDirectory: true, modifiedMs: entry.modifiedMs }
    return { sizeBytes: entry.sizeBytes, isDirectory: false, modifiedMs: entry.modifiedMs }
  }

  list(path: string): string[] {
    this.check('list', path)
    return [...this.#directory(path).entries.keys()].sort()
  }

  makeDirectory(path: string): void {
    this.check('makeDirectory', path)
    let directory = this.volume.root
    for (const name of path.split('/')) {
      if (name === '' || name === '.') continue
      let next = directory.entries.get(name)
      if (next === undefined) {
        next = new StoredDirectory()
        next.modifiedMs = this.nowMs()
        directory.put(name, next)
      }
      if (next.kind === 'file')
        throw new DiskError('EEXIST', path, `cannot make directory ${path}: ${name} is a file`)
      directory = next
    }
  }

  rename(from: string, to: string): void {
    this.check('rename', from)
    const source = this.volume.resolve(from)
    const target = this.volume.resolve(to)
    if (source.entry === undefined) throw missing(from)
    if (source.entry === target.entry) return
    this.#replaceable(source.entry, target.entry, to)
    if (source.entry.kind === 'directory') this.#checkNotInUse(source.entry, from)
    if (target.entry !== undefined) this.#checkNotInUse(target.entry, to)
    target.parent.move(source.parent, source.name, source.entry, target.name)
    if (target.entry?.kind === 'file') target.entry.unlinked()
  }

  remove(path: string): void {
    this.check('remove', path)
    const { parent, name, entry } = this.volume.resolve(path)
    if (entry === undefined) throw missing(path)
    if (entry.kind === 'directory')
      throw new DiskError('EISDIR', path, `cannot remove ${path}: it is a directory`)
    this.#checkNotInUse(entry, path)
    parent.drop(name)
    entry.unlinked()
  }

  removeTree(path: string): void {
    this.check('remove', path)
    if (this.#find(path) === undefined) return
    const { parent, name, entry } = this.volume.resolve(path)
    if (entry === undefined) return
    this.#checkNotInUse(entry, path)
    if (entry.kind === 'directory') {
      for (const child of entry.entries.keys()) this.removeTree(`${path}/${child}`)
    } else entry.unlinked()
    parent.drop(name)
  }

  readFile(path: string): Uint8Array {
    const file = this.open(path, { readOnly: true })
    try {
      const bytes = new Uint8Array(file.size())
      file.read(bytes, 0, bytes.length, 0)
      return bytes
    } finally {
      file.close()
    }
  }

  writeFile(path: string, bytes: Uint8Array): void {
    const file = this.open(path, { create: true })
    try {
      file.truncate(0)
      file.write([bytes], 0)
    } finally {
      file.close()
    }
  }

  syncDirectory(path: string): void {
    this.check('syncDirectory', path)
    this.#directory(path).flush()
  }

  syncDirectoryLater(path: string, done: Completion): void {
    const directory = this.#openForSync(path, done, () => this.#directory(path))
    if (directory === undefined) return
    this.background({ action: 'sync', path, bytes: 0 }, () => {
      try {
        this.check('syncDirectory', path)
      } catch (cause) {
        if (!(cause instanceof DiskError)) throw cause
        return done(cause)
      }
      directory.flush()
      done(undefined)
    })
  }

  syncFileLater(path: string, done: Completion): void {
    const file = this.#openForSync(path, done, () => this.open(path, { readOnly: true }))
    file?.sync((error) => {
      file.close()
      done(error)
    })
  }

  syncVolumeLater(path: string, done: Completion): void {
    const stored = [...this.volume.root.everything()]
    const files = stored
      .filter((node) => node.kind === 'file')
      .map((file) => ({ file, flush: file.beginFlush() }))
    this.background({ action: 'sync', path, bytes: 0 }, () => {
      try {
        this.check('sync', path)
      } catch (cause) {
        if (!(cause instanceof DiskError)) throw cause
        return done(cause)
      }
      for (const { file, flush } of files) file.finishFlush(flush)
      for (const node of [this.volume.root, ...stored]) if (node.kind === 'directory') node.flush()
      done(undefined)
    })
  }

  readonly maxOpenFiles = 65_536

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    this.check('stat', path)
    const { capacityBytes, usedBytes } = this.volume.quota
    const totalBytes = Number.isFinite(capacityBytes) ? capacityBytes : 2 ** 40
    return { totalBytes, usableBytes: Math.max(0, totalBytes - usedBytes) }
  }

  lock(path: string): Lock | undefined {
    this.check('lock', path)
    this.open(path, { create: true }).close()
    if (this.volume.locks.has(path)) return undefined
    this.volume.locks.set(path, this)
    return {
      release: () => {
        if (this.volume.locks.get(path) === this) this.volume.locks.delete(path)
      },
    }
  }

  /**
   * As on a real disk, a failure to open is passed to `done` in a later turn, and a path that is
   * gone needs no flush.
   */
  #openForSync<T>(path: string, done: Completion, open: () => T): T | undefined {
    try {
      return open()
    } catch (cause) {
      if (!(cause instanceof DiskError)) throw cause
      this.background({ action: 'sync', path, bytes: 0 }, () =>
        done(cause.code === 'ENOENT' ? undefined : cause),
      )
      return undefined
    }
  }

  #find(path: string): Stored | undefined {
    try {
      return this.volume.resolve(path).entry
    } catch (cause) {
      if (cause instanceof DiskError) return undefined
      throw cause
    }
  }

  #directory(path: string): StoredDirectory {
    const { entry } = this.volume.resolve(path)
    if (entry === undefined) throw missing(path)
    if (entry.kind === 'file') throw new DiskError('ENOTDIR', path, `${path}: not a directory`)
    return entry
  }

  #checkNotInUse(entry: Stored, path: string): void {
    if (this.hasWindowsRules && this.openFiles.values().some((file) => file.isWithin(entry)))
      throw new DiskError('EPERM', path, `${path} is in use`)
  }

  /** Checks the rule of POSIX: a file can replace a file, and a directory an empty directory. */
  #replaceable(source: Stored, target: Stored | undefined, to: string): void {
    if (target === undefined) return
    if (target.kind === 'file') {
      if (source.kind === 'directory')
        throw new DiskError('ENOTDIR', to, `cannot rename to ${to}: it is a file`)
    } else if (source instanceof StoredFile)
      throw new DiskError('EISDIR', to, `cannot rename to ${to}: it is a directory`)
    else if (target.entries.size > 0)
      throw new DiskError('ENOTEMPTY', to, `cannot rename to ${to}: it is not empty`)
  }
}

function missing(path: string): DiskError {
  return new DiskError('ENOENT', path, `${path}: no such file or directory`)
}
