import { DiskError, makeCall } from '@samsa/ports'
import type { Completion, Disk, DiskCall, File, FileStat, Lock, OpenOptions } from '@samsa/ports'
import { CallQueue } from './call-queue.ts'
import type { CallQueueOptions } from './call-queue.ts'
import { Entry } from './entry.ts'
import { QueuedFile } from './queued-file.ts'
import type { QueuedFileHome } from './queued-file.ts'

/**
 * The disk for the paths in one directory. It queues their changes for a thread, and shows the
 * files as they will be (docs/internals/adr/0095). Look-ups and hot reads stay on the event loop,
 * since the kernel's caches answer them.
 *
 * A change that cannot succeed throws at once. If the device fails it later, the whole queue fails.
 * `syncNow` and `syncDirectory` keep their place in the order, but return before they are made.
 */
export class QueuedDisk implements Disk {
  readonly queue: CallQueue
  readonly #options: CallQueueOptions
  readonly #disk: Disk
  readonly #root: Entry
  readonly #home: QueuedFileHome
  #space: ReturnType<Disk['space']> | undefined
  #isMeasuring = false
  #ignoresCase: boolean | undefined

  /** `path` and all later ones have no slash at their end. */
  constructor(path: string, options: CallQueueOptions) {
    this.queue = new CallQueue(options)
    this.#options = options
    this.#disk = options.disk
    this.#root = new Entry(undefined, path)
    this.#home = {
      queue: this.queue,
      clock: options.clock,
      openStored: (entry, readOnly) =>
        this.#stored(entry, (stored) => this.#disk.open(stored, { readOnly })),
      sizeOf: (entry) => this.#stat(entry)?.sizeBytes ?? 0,
    }
  }

  get maxOpenFiles(): number {
    return this.#disk.maxOpenFiles
  }

  open(path: string, options?: OpenOptions): File {
    const readOnly = options?.readOnly === true
    if (this.queue.isDirect) {
      const open = (): File => this.#disk.open(path, options)
      const file = options?.create === true ? this.queue.direct(open) : open()
      return new QueuedFile(this.#home, this.#root.find(path), readOnly, file)
    }
    return this.#with(path, (entry) => {
      if (this.#isFile(entry)) return new QueuedFile(this.#home, entry, readOnly)
      if (options?.create !== true) throw missing('open', path)
      const created = this.#create(entry, false)
      this.queue.add({ do: 'create', path }, created.awaitName())
      return new QueuedFile(this.#home, created, readOnly)
    })
  }

  stat(path: string): FileStat | undefined {
    return this.queue.isEmpty ? this.#disk.stat(path) : this.#with(path, (at) => this.#stat(at))
  }

  hasOtherCase(path: string): boolean {
    if (this.queue.isDirect) return this.#disk.hasOtherCase?.(path) === true
    this.#ignoresCase ??= this.#disk.hasOtherCase?.(`${this.#root.path}/META.PROPERTIES`) === true
    if (!this.#ignoresCase) return false
    const slash = path.lastIndexOf('/')
    const name = path.slice(slash + 1)
    const isTwin = (other: string): boolean =>
      other !== name && other.toLowerCase() === name.toLowerCase()
    return this.list(path.slice(0, slash)).some(isTwin)
  }

  list(path: string): string[] {
    if (this.queue.isEmpty) return this.#disk.list(path)
    return this.#with(path, (entry) => {
      if (this.#stat(entry) === undefined) throw missing('list', path)
      const names = new Set(this.#stored(entry, (stored) => this.#disk.list(stored)))
      for (const [name, child] of entry.children ?? []) {
        if (this.#stat(child) === undefined) names.delete(name)
        else names.add(name)
      }
      return [...names].sort()
    })
  }

  readFile(path: string): Uint8Array {
    if (this.queue.isEmpty) return this.#disk.readFile(path)
    const file = this.open(path, { readOnly: true })
    try {
      const bytes = Buffer.alloc(file.size())
      return bytes.subarray(0, file.read(bytes, 0, bytes.length, 0))
    } finally {
      file.close()
    }
  }

  writeFile(path: string, content: Uint8Array, mode?: number): void {
    if (this.queue.isDirect) return this.#direct({ do: 'writeFile', path, bytes: content, mode })
    this.#with(path, (found) => {
      const entry = this.#isFile(found) ? found : this.#create(found, false)
      const bytes = this.queue.copy([content])
      const timeMs = this.#options.clock.nowMs()
      const made = [
        ...(entry === found ? [] : [entry.awaitName()]),
        entry.awaitChange({ position: 0, timeMs }),
        entry.awaitChange({ position: 0, bytes, timeMs }),
      ]
      this.queue.add({ do: 'writeFile', path, bytes, mode }, () => made.forEach((one) => one()))
    })
  }

  makeDirectory(path: string, mode?: number): void {
    const call = { do: 'makeDirectory', path, mode } as const
    if (this.queue.isDirect) return this.#direct(call)
    this.#with(path, (entry) => {
      const stat = this.#stat(entry)
      if (stat?.isDirectory === true) return
      if (stat !== undefined) throw new DiskError('EEXIST', path, `${path} is a file`)
      if (entry.parent !== undefined) this.makeDirectory(entry.parent.path, mode)
      this.queue.add(call, this.#create(this.#root.find(path), true).awaitName())
    })
  }

  rename(path: string, to: string): void {
    this.#with(path, (source) =>
      this.#with(to, (target) => {
        const { isDirect } = this.queue
        const isChecked = !isDirect || source === target
        if (isChecked && this.#stat(source) === undefined) throw missing('rename', path)
        if (source === target) return
        target.pin()
        this.#changeNames(isDirect, { do: 'rename', path, to }, () => [
          source.moveTo(target),
          source,
        ])
      }),
    )
  }

  remove(path: string): void {
    this.#with(path, (entry) => {
      const { isDirect } = this.queue
      if (!isDirect && !this.#isFile(entry)) throw missing('remove', path)
      entry.pin()
      this.#changeNames(isDirect, { do: 'remove', path }, () => [entry.replace(undefined)])
    })
  }

  removeTree(path: string): void {
    this.#with(path, (entry) => {
      entry.pin()
      const call = { do: 'removeTree', path } as const
      this.#changeNames(this.queue.isDirect, call, () => [entry.replace(undefined)])
    })
  }

  syncDirectory(path: string): void {
    const call = { do: 'syncDirectory', path } as const
    if (this.queue.isDirect) this.#direct(call)
    else if (this.stat(path) === undefined) throw missing('flush', path)
    else this.queue.add(call)
  }

  syncDirectoryLater(path: string, done: Completion): void {
    this.#syncLater({ do: 'syncDirectory', path }, done)
  }

  syncFileLater(path: string, done: Completion): void {
    this.#syncLater({ do: 'sync', path }, done)
  }

  syncVolumeLater(path: string, done: Completion): void {
    this.queue.whenDone((error) => {
      if (error === undefined) this.#disk.syncVolumeLater(path, done)
      else this.#options.clock.after(0, () => done(error))
    })
  }

  /** With a thread these are the sizes of the last `measureSpace`, and it starts another. */
  space(path: string): ReturnType<Disk['space']> {
    this.measureSpace()
    return (this.queue.isDirect ? undefined : this.#space) ?? this.#disk.space(path)
  }

  /** Call it regularly. It also shows a device that hangs while nothing is written. */
  measureSpace(): void {
    if (this.#isMeasuring || this.queue.error !== undefined) return
    this.#isMeasuring = this.#options.threadsTake() === 'all'
    if (!this.#isMeasuring) return void (this.#space = undefined)
    this.queue.add({ do: 'space', path: this.#root.path }, ({ space }) => {
      this.#space = space
      this.#isMeasuring = false
    })
  }

  lock(path: string): Lock | undefined {
    return this.#disk.lock(path)
  }

  #with<Result>(path: string, use: (entry: Entry) => Result): Result {
    const entry = this.#root.find(path)
    try {
      return use(entry)
    } finally {
      entry.prune()
    }
  }

  #direct(call: DiskCall): void {
    this.queue.direct(() => makeCall(this.#disk, call))
  }

  /** `change` changes the tree, and returns the entries that have got their names. */
  #changeNames(isDirect: boolean, call: DiskCall, change: () => Entry[]): void {
    if (isDirect) this.#direct(call)
    const named = change().map((entry) => entry.awaitName())
    const made = (): void => named.forEach((one) => one())
    if (isDirect) made()
    else this.queue.add(call, made)
  }

  #create(entry: Entry, isDirectory: boolean): Entry {
    const { parent, path } = entry
    if (parent === undefined || this.#stat(parent) === undefined) throw missing('create', path)
    return entry.replace({ sizeBytes: 0, isDirectory, modifiedMs: this.#options.clock.nowMs() })
  }

  #syncLater(call: DiskCall, done: Completion): void {
    this.queue.whenDone(() =>
      this.queue.aside.add('flush', {
        call,
        done: (error) => done(this.queue.error ?? (error?.code === 'ENOENT' ? undefined : error)),
      }),
    )
  }

  /** False if it is missing. Throws for a directory. */
  #isFile(entry: Entry): boolean {
    const stat = this.#stat(entry)
    if (stat?.isDirectory !== true) return stat !== undefined
    throw new DiskError('EISDIR', entry.path, `${entry.path} is a directory`)
  }

  #stat(entry: Entry): FileStat | undefined {
    const stored =
      entry.stored === null ? entry.created : this.#stored(entry, (path) => this.#disk.stat(path))
    const last = entry.changes.at(-1)
    if (stored === undefined || last === undefined) return stored
    return { ...stored, sizeBytes: entry.sizeAfter(stored.sizeBytes), modifiedMs: last.timeMs }
  }

  /** Looks at the device, where the thread may be renaming the entry or a directory above it. */
  #stored<Result>(entry: Entry, look: (path: string) => Result): Result | undefined {
    const path = entry.storedPath
    const { renaming } = this.queue
    if (path === undefined) return undefined
    if (renaming === undefined || !`${path}/`.startsWith(`${renaming.path}/`)) return look(path)
    try {
      const found = look(path)
      if (found !== undefined) return found
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error
    }
    const isRenamed = this.#disk.stat(renaming.path) === undefined
    return isRenamed ? look(renaming.to + path.slice(renaming.path.length)) : look(path)
  }
}

function missing(action: string, path: string): DiskError {
  return new DiskError(
    'ENOENT',
    path,
    `cannot ${action} ${path}: no such file or directory (ENOENT)`,
  )
}
