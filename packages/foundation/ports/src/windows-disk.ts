import { unlessThrown } from '@samsa/stdx'
import { syncFileNow } from './disk-sync.ts'
import { DiskError } from './disk.ts'
import type { Completion, Disk, File } from './disk.ts'

/** Ends the name of a file that was removed or replaced, and is still open. */
const UNLINKED = '.samsa-unlinked'
const COPY_BYTES = 1024 * 1024

interface Context {
  readonly disk: Disk
  readonly files: Set<MovableFile>
  readonly later: (run: () => void) => void
}

/**
 * Keeps the promises of `Disk` on a file system with the rules of Windows: a flush needs write
 * access, an open file cannot be replaced and may keep its name when it is removed, and a directory
 * with an open file cannot be renamed (docs/internals/adr/0064).
 *
 * Flushes and cold reads block, because a file that the thread pool uses could not be closed for a
 * rename. `later` runs their completions in a later turn.
 */
export function windowsDisk(disk: Disk, later: Context['later']): Disk {
  const context: Context = { disk, files: new Set(), later }
  const syncIfPresent = (sync: () => void, done: Completion): void =>
    complete(context, sync, (error) => done(error?.code === 'ENOENT' ? undefined : error))
  return {
    open(path, options) {
      const file = disk.open(path, options)
      return new MovableFile(context, file, options?.readOnly === true)
    },
    list(path) {
      const names = disk.list(path)
      // A crash leaves such files behind.
      for (const name of names) removeIfUnlinked(context, `${path}/${name}`)
      return names.filter((name) => !name.endsWith(UNLINKED))
    },
    rename: (from, to) => rename(context, withSlashes(from), withSlashes(to)),
    ...(disk.link && { link: disk.link.bind(disk) }),
    remove(path) {
      const isOpen = openAt(context, path).some(({ location }) => location === withSlashes(path))
      if (isOpen) moveAside(context, path)
      else disk.remove(path)
    },
    removeTree(path) {
      moveAside(context, path)
      disk.removeTree(path)
    },
    // The only effect of a mode would be a read-only file, which cannot be flushed or replaced.
    writeFile: (path, bytes) => disk.writeFile(path, bytes),
    syncFileLater: (path, done) => syncIfPresent(() => syncFileNow(disk, path), done),
    syncDirectoryLater: (path, done) => syncIfPresent(() => disk.syncDirectory(path), done),
    syncVolumeLater: (path, done) =>
      later(() => done(new DiskError('ENOSYS', path, `${path}: Windows cannot flush a volume`))),
    syncDirectory: (path) => disk.syncDirectory(path),
    stat: (path) => disk.stat(path),
    hasOtherCase: (path) => disk.hasOtherCase?.(path) === true,
    makeDirectory: (path, mode) => disk.makeDirectory(path, mode),
    readFile: (path) => disk.readFile(path),
    space: (path) => disk.space(path),
    lock: (path) => disk.lock(path),
    maxOpenFiles: disk.maxOpenFiles,
  }
}

function rename(context: Context, from: string, to: string): void {
  const { disk } = context
  if (from === to) return disk.rename(from, to)
  const moved = openAt(context, from)
  const replaced = openAt(context, to).filter(({ location }) => location === to)
  // Its readers get a copy. If the file itself were moved aside, a crash could leave none at `to`.
  const copy = replaced[0] && copyAside(disk, replaced[0])
  const closed = [...moved.filter(({ location }) => location !== from), ...replaced]
  try {
    for (const file of closed) file.release()
    disk.rename(from, to)
    for (const file of moved) file.location = to + file.location.slice(from.length)
    if (copy !== undefined) for (const file of replaced) file.location = copy
  } finally {
    // After a failure, the next use of the file tries again and reports the error.
    for (const file of closed) unlessThrown(() => file.opened())
    if (copy !== undefined) removeIfUnlinked(context, copy)
  }
}

/** The open files with this path or below it, unless another thread has removed them. */
function openAt({ disk, files }: Context, path: string): MovableFile[] {
  const prefix = `${withSlashes(path)}/`
  return [...files].filter(
    ({ location }) => `${location}/`.startsWith(prefix) && disk.stat(location) !== undefined,
  )
}

/** Moves the open files with this path or below it next to it, until they are closed. */
function moveAside(context: Context, path: string): void {
  for (const location of new Set(openAt(context, path).map((file) => file.location)))
    rename(context, location, unlinkedName(context.disk, path))
}

function copyAside(disk: Disk, file: MovableFile): string {
  const path = unlinkedName(disk, file.location)
  const copy = disk.open(path, { create: true })
  const buffer = new Uint8Array(COPY_BYTES)
  try {
    for (let position = 0; position < file.size(); position += COPY_BYTES)
      copy.write([buffer.subarray(0, file.read(buffer, 0, COPY_BYTES, position))], position)
  } finally {
    copy.close()
  }
  return path
}

function unlinkedName(disk: Disk, beside: string): string {
  for (let count = 0; ; count++) {
    const path = `${withSlashes(beside)}.${count}${UNLINKED}`
    if (disk.stat(path) === undefined) return path
  }
}

/** If this fails, the next listing of the directory tries again. */
function removeIfUnlinked(context: Context, path: string): void {
  if (!path.endsWith(UNLINKED)) return
  unlessThrown(() => {
    if (openAt(context, path).length === 0) context.disk.remove(path)
  })
}

function withSlashes(path: string): string {
  return path.replaceAll('\\', '/')
}

function complete({ later }: Context, operation: () => void, done: Completion): void {
  try {
    operation()
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    return later(() => done(error))
  }
  later(() => done(undefined))
}

/**
 * A file that can be closed and opened at another path while it is in use. A flush also covers the
 * writes of its earlier descriptors.
 */
class MovableFile implements File {
  readonly path: string
  readonly descriptor = undefined
  /** Its current path. */
  location: string
  readonly #context: Context
  readonly #readOnly: boolean
  #file: File | undefined

  constructor(context: Context, file: File, readOnly: boolean) {
    this.path = file.path
    this.location = withSlashes(file.path)
    this.#context = context
    this.#readOnly = readOnly
    this.#file = file
    context.files.add(this)
  }

  opened(): File {
    const { disk, files } = this.#context
    if (!files.has(this)) throw new DiskError('EBADF', this.path, `${this.path} is closed`)
    return (this.#file ??= disk.open(this.location, { readOnly: this.#readOnly }))
  }

  release(): void {
    const file = this.#file
    this.#file = undefined
    file?.close()
  }

  size(): number {
    return this.opened().size()
  }

  write(chunks: readonly Uint8Array[], position: number): void {
    this.opened().write(chunks, position)
  }

  read(into: Uint8Array, at: number, length: number, position: number): number {
    return this.opened().read(into, at, length, position)
  }

  truncate(sizeBytes: number): void {
    this.opened().truncate(sizeBytes)
  }

  syncNow(): void {
    if (this.#readOnly) syncFileNow(this.#context.disk, this.location)
    else this.opened().syncNow()
  }

  sync(done: Completion): void {
    complete(this.#context, () => this.syncNow(), done)
  }

  readCold(
    into: Uint8Array,
    at: number,
    length: number,
    position: number,
    done: Completion<number>,
  ): void {
    let count = 0
    const read = (): void => void (count = this.read(into, at, length, position))
    complete(this.#context, read, (error) => done(error, count))
  }

  close(): void {
    this.#context.files.delete(this)
    this.release()
    removeIfUnlinked(this.#context, this.location)
  }
}
