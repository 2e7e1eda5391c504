import { DiskError } from './disk.ts'
import type { Completion, Disk, File, FileStat, OpenOptions } from './disk.ts'

/** A call on a file. Without `file` it opens the path, which must exist, for this call. */
interface OnFile {
  readonly path: string
  readonly file?: File | undefined
}

/** A call of `Disk` or `File` as data, so that another thread can make it. */
export type DiskCall =
  | (OnFile & { readonly do: 'write'; readonly bytes: Uint8Array; readonly position: number })
  | (OnFile & { readonly do: 'read'; readonly bytes: Uint8Array; readonly position: number })
  | (OnFile & { readonly do: 'truncate'; readonly sizeBytes: number })
  | (OnFile & { readonly do: 'sync' | 'close' })
  | {
      readonly do: 'writeFile'
      readonly path: string
      readonly bytes: Uint8Array
      readonly mode: number | undefined
    }
  | { readonly do: 'makeDirectory'; readonly path: string; readonly mode: number | undefined }
  | { readonly do: 'open'; readonly path: string; readonly options: OpenOptions }
  | { readonly do: 'rename'; readonly path: string; readonly to: string }
  | { readonly do: 'link'; readonly path: string; readonly to: string }
  | { readonly do: 'create' | 'remove' | 'removeTree' | 'syncDirectory'; readonly path: string }
  | { readonly do: 'space' | 'stat' | 'list'; readonly path: string }

export interface CallsOutcome {
  /** How many calls have succeeded. None is made after one has failed. */
  readonly count: number
  readonly error?: DiskError | undefined
  /** Of the last `read`. */
  readonly bytesRead?: number
  /** Of the last `space`. */
  readonly space?: ReturnType<Disk['space']>
  /** Of the last `open`. */
  readonly opened?: { readonly file: File; readonly sizeBytes: number }
  /** Of the last `stat`. */
  readonly stat?: FileStat | undefined
  /** Of the last `list`. */
  readonly names?: readonly string[]
}

/**
 * Runs the callbacks of calls that have ended at about the same time, so that their responses can
 * be sent together. Directories that share this function are completed together.
 */
export type Together = (callbacks: () => void) => void

/**
 * The threads of one directory, which wait for its device in place of the event loop
 * (docs/internals/adr/0095). They start when they are needed. A file must stay open until its calls
 * are done.
 */
export interface DiskThreads {
  /** Starts the threads that the first calls will need. */
  prepare(): void
  /**
   * Joins the chunks in memory that the threads can read. Copies are for calls of `inOrder`, in the
   * same order, and are valid until their call has succeeded.
   */
  copy(chunks: readonly Uint8Array[]): Uint8Array
  /** Makes the calls one after another. The next ones may be given when `done` has been called. */
  inOrder(calls: readonly DiskCall[], done: (outcome: CallsOutcome) => void): void
  /** Makes a call beside all others, such as a flush or a read. */
  aside(call: DiskCall, done: (outcome: CallsOutcome) => void): void
  /** Ends the threads. No call may be under way. */
  close(): void
}

/** Makes the calls in this thread. A file that is to be removed may be gone already. */
export function makeCalls(disk: Disk, calls: readonly DiskCall[]): CallsOutcome {
  const outcome = { count: 0 }
  for (const call of calls) {
    try {
      Object.assign(outcome, makeCall(disk, call))
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      if (call.do !== 'remove' || error.code !== 'ENOENT') return { ...outcome, error }
    }
    outcome.count++
  }
  return outcome
}

/** Makes one call in this thread. Throws its DiskError. */
export function makeCall(disk: Disk, call: DiskCall): Partial<CallsOutcome> | void {
  const { path } = call
  switch (call.do) {
    case 'write':
      return withFile(disk, call, false, (file) => file.write([call.bytes], call.position))
    case 'read':
      return withFile(disk, call, true, (file) => ({
        bytesRead: file.read(call.bytes, 0, call.bytes.length, call.position),
      }))
    case 'truncate':
      return withFile(disk, call, false, (file) => file.truncate(call.sizeBytes))
    case 'sync':
      return withFile(disk, call, true, (file) => file.syncNow())
    case 'close':
      return call.file?.close()
    case 'create':
      return disk.open(path, { create: true }).close()
    case 'writeFile':
      return disk.writeFile(path, call.bytes, call.mode)
    case 'makeDirectory':
      return disk.makeDirectory(path, call.mode)
    case 'rename':
      return disk.rename(path, call.to)
    case 'link':
      if (disk.link === undefined) throw new DiskError('ENOSYS', path, 'the disk has no hard links')
      return disk.link(path, call.to)
    case 'open':
      return { opened: openWithSize(disk, path, call.options) }
    case 'space':
      return { space: disk.space(path) }
    case 'stat':
      return { stat: disk.stat(path) }
    case 'list':
      return { names: disk.list(path) }
    default:
      return disk[call.do](path)
  }
}

/** Starts a read or a flush in the thread pool of the process. `done` gets the bytes read. */
export function startInPool(disk: Disk, call: DiskCall, done: Completion<number>): void {
  const flushed: Completion = (error) => done(error, 0)
  if (call.do === 'read') {
    const file = call.file ?? disk.open(call.path, { readOnly: true })
    file.readCold(call.bytes, 0, call.bytes.length, call.position, done)
    if (call.file === undefined) file.close()
  } else if (call.do !== 'sync') disk.syncDirectoryLater(call.path, flushed)
  else if (call.file === undefined) disk.syncFileLater(call.path, flushed)
  else call.file.sync(flushed)
}

function openWithSize(disk: Disk, path: string, options: OpenOptions) {
  const file = disk.open(path, options)
  try {
    return { file, sizeBytes: file.size() }
  } catch (error) {
    file.close()
    throw error
  }
}

function withFile<Result>(
  disk: Disk,
  { path, file }: OnFile,
  readOnly: boolean,
  use: (file: File) => Result,
): Result {
  if (file !== undefined) return use(file)
  const opened = disk.open(path, { readOnly })
  try {
    return use(opened)
  } finally {
    opened.close()
  }
}
