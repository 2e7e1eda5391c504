import { DiskError, isPassing, syncFileNow } from '@samsa/ports'
import type { Disk } from '@samsa/ports'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'

interface Waiter {
  readonly offset: number
  readonly done: (durable: boolean) => void
}

/**
 * Folders made in one log directory, and how many of them its last sync covered: one sync serves
 * all logs made before it.
 */
export interface FolderNames {
  made: number
  synced: number
}

export interface FlushQueueOptions {
  readonly disk: Disk
  readonly names: FolderNames
  readonly log: SegmentedLog
  readonly epochs: LeaderEpochs
  readonly monotonicMs: () => number
  readonly onFailed: (error: DiskError) => void
  readonly onFlushed: (durationMs: number) => void
}

/**
 * Group commit: one fdatasync of a log at a time, and all requests that come meanwhile share the
 * next. The recovery point moves when everything below it is on the device: batches, the indexes of
 * sealed segments (an active one's are rebuilt), leader epochs, and the names in the folder.
 */
export class FlushQueue {
  readonly #options: FlushQueueOptions
  #waiters: Waiter[] = []
  #running = false
  #dead = false
  /** The count of `FolderNames` that must be synced for this log's folder to be safe. */
  #folderNumber = 0
  /**
   * Files beside the segments that the next flush syncs: `partition.metadata` at first, the last
   * producer snapshot at the end.
   */
  #otherFiles: readonly string[] = []
  /** Syncs of the folder under way. */
  #folderSyncs = 0
  #firstNameIsSafe = true
  /** No append follows: the active segment's indexes are final and count like a sealed one's. */
  #isFinal = false
  #unsyncedCut = Infinity

  constructor(options: FlushQueueOptions) {
    this.#options = options
  }

  folderCreated(): void {
    this.#options.log.folderDirty = true
    this.#folderNumber = ++this.#options.names.made
    this.#firstNameIsSafe = false
    this.#otherFiles = this.#otherFiles.concat('partition.metadata')
  }

  /**
   * The log takes no more appends; `snapshot` was just written. The next flush covers everything
   * that a clean stop needs.
   */
  beFinal(snapshot: string | undefined): void {
    this.#isFinal = true
    if (snapshot !== undefined)
      this.#otherFiles = [...this.#otherFiles, snapshot.slice(snapshot.lastIndexOf('/') + 1)]
  }

  /**
   * After `beFinal` the whole volume was synced: nothing of this log is left to sync, unless a
   * write is still under way.
   */
  volumeSynced(): void {
    const { log, epochs, names } = this.#options
    if (this.#dead || !this.#isFinal || this.#running) return
    for (const segment of log.segments.all()) {
      segment.isDirty = false
      segment.indexesDirty = false
    }
    this.#otherFiles = []
    log.folderDirty = false
    names.synced = Math.max(names.synced, this.#folderNumber)
    epochs.volumeSynced()
    log.recoveryPoint = log.logEndOffset
    this.#unsyncedCut = Infinity
  }

  /** Calls back when all below `offset` is durable; at once if it is. */
  flushTo(offset: number, done: (durable: boolean) => void): void {
    if (this.#dead) return done(false)
    const isFlushed =
      offset <= this.#options.log.recoveryPoint && (!this.#isFinal || this.#isSettled)
    if (isFlushed) return done(true)
    this.#waiters.push({ offset, done })
    if (!this.#running) this.#start()
  }

  /** Flushes in order with the other changes of the directory. */
  flushNow(): boolean {
    if (this.#dead) return false
    const { disk, log, epochs } = this.#options
    try {
      for (const segment of this.#unsafeSegments(true)) {
        segment.writeIndexes()
        segment.isDirty = false
        segment.file.get().syncNow()
        if (this.#isSealed(segment)) this.#syncIndexesNow(segment)
      }
      for (const path of this.#otherPaths()) syncFileNow(disk, path)
      this.#otherFiles = []
      epochs.settleNow()
      this.syncFolders()
    } catch (error) {
      this.#fail(error)
      return false
    }
    const { logEndOffset, truncations } = log
    let isFlushed = true
    log.home.queue.whenDone((error) => {
      isFlushed = error === undefined && !this.#dead && this.#reached(logEndOffset, truncations)
      if (isFlushed) this.#respond()
    })
    return isFlushed
  }

  /** A flush that began after that many truncations is complete. False if the disk failed. */
  #reached(offset: number, truncations: number): boolean {
    const { log } = this.#options
    if (truncations !== log.truncations) return true
    try {
      log.flushedTo(offset)
    } catch (error) {
      this.#fail(error)
      return false
    }
    this.#unsyncedCut = Infinity
    return true
  }

  /**
   * The lowest truncation that is not durable yet, or Infinity. A loss of power can bring back the
   * old batches behind it.
   */
  get unsyncedCut(): number {
    return this.#unsyncedCut
  }

  /**
   * The log was truncated to `offset`. The records above it will never be durable. A flush in the
   * background makes the truncation so.
   */
  truncated(offset: number): void {
    const lost = this.#waiters.filter((waiter) => waiter.offset > offset)
    this.#waiters = this.#waiters.filter((waiter) => waiter.offset <= offset)
    this.#unsyncedCut = Math.min(this.#unsyncedCut, offset)
    for (const { done } of lost) done(false)
    this.#options.log.nextTurn(() => this.#continue())
  }

  /** The log was deleted or its directory failed: all waiting callbacks get false. */
  stop(): void {
    this.#dead = true
    const waiters = this.#waiters
    this.#waiters = []
    for (const { done } of waiters) done(false)
  }

  #continue(): void {
    if (this.#running || this.#dead) return
    const hasWork = this.#waiters.length > 0 || this.#unsyncedCut < Infinity
    if (hasWork) this.#start()
  }

  #start(): void {
    const { log, epochs, monotonicMs } = this.#options
    const startedMs = monotonicMs()
    const highest = this.#waiters.reduce((most, { offset }) => Math.max(most, offset), 0)
    // A roll flushes only the sealed segments. Other requests flush everything.
    const withActive =
      highest > log.active.baseOffset || this.#isFinal || this.#unsyncedCut < Infinity
    const target = withActive ? log.logEndOffset : log.active.baseOffset
    const truncations = log.truncations
    const otherFiles = this.#otherFiles
    this.#running = true
    let pending = 1
    let failure: DiskError | undefined
    const oneDone = (error?: DiskError): void => {
      if (error !== undefined && isPassing(error)) failure = error
      else if (error !== undefined && !this.#dead) this.#fail(error)
      pending--
      if (pending > 0 || this.#dead) return
      if (failure !== undefined) return this.#fail(failure)
      try {
        if (epochs.settle(finish)) finish() // otherwise it comes with the epochs
      } catch (cause) {
        this.#fail(cause)
      }
    }
    const finish = (error?: DiskError): void => {
      if (this.#dead) return
      if (error !== undefined) return this.#fail(error)
      this.#syncFoldersLater(() => this.#whenOrdered(named))
    }
    const named = (): void => {
      if (this.#dead) return
      this.#running = false
      if (this.#otherFiles === otherFiles) this.#otherFiles = []
      if (!this.#reached(target, truncations)) return
      this.#options.onFlushed(monotonicMs() - startedMs)
      this.#respond()
      this.#continue()
    }
    try {
      for (const segment of this.#unsafeSegments(withActive)) {
        pending += this.#isSealed(segment) ? 4 : 1
        this.#syncSegment(segment, oneDone)
      }
      for (const path of this.#otherPaths()) {
        pending++
        this.#options.disk.syncFileLater(path, oneDone)
      }
    } catch (error) {
      return this.#fail(error)
    }
    oneDone()
  }

  /** Files and names that count as synced may have their syncs in the queue. */
  #whenOrdered(done: () => void): void {
    const { queue } = this.#options.log.home
    queue.whenDone((error) => (error === undefined ? done() : this.#fail(error)), queue.lastFlush)
  }

  /** Starts the sync of a segment, and of its three indexes if it is sealed. */
  #syncSegment(segment: Segment, oneDone: (error?: DiskError) => void): void {
    segment.writeIndexes()
    segment.isDirty = false
    segment.isSyncing = true
    const files = !this.#isSealed(segment)
      ? []
      : [segment.offsetIndex, segment.timeIndex, segment.transactionIndex]
    if (files.length > 0) segment.indexesDirty = false
    let left = files.length + 1
    const synced = (error?: DiskError): void => {
      if (--left === 0) segment.isSyncing = false
      oneDone(error)
    }
    segment.file.sync(synced)
    for (const index of files) index.file.sync(synced)
  }

  #syncIndexesNow(segment: Segment): void {
    for (const index of [segment.offsetIndex, segment.timeIndex, segment.transactionIndex])
      index.file.syncNow()
    segment.indexesDirty = false
  }

  /** Paths of those that exist. */
  #otherPaths(): string[] {
    const { disk, log } = this.#options
    const paths = this.#otherFiles.map((name) => `${log.home.folder.path}/${name}`)
    return paths.filter((path) => disk.stat(path) !== undefined)
  }

  #isSealed(segment: Segment): boolean {
    return this.#isFinal || segment !== this.#options.log.active
  }

  get #isSettled(): boolean {
    return this.#otherFiles.length === 0 && this.#unsafeSegments(true).length === 0
  }

  #unsafeSegments(withActive: boolean): Segment[] {
    const { segments, safeRecoveryPoint } = this.#options.log
    const first = Math.max(0, segments.floorIndex(safeRecoveryPoint))
    const { active } = segments
    return segments
      .all()
      .slice(first)
      .filter(
        (segment) =>
          segment.hasFiles &&
          segment.isUnsafe(!this.#isSealed(segment)) &&
          (withActive || segment !== active),
      )
  }

  /**
   * Whether the first segment's name is durable. If it were lost, recovery would assume that
   * retention had deleted the segment.
   */
  get firstNameIsSafe(): boolean {
    return this.#firstNameIsSafe
  }

  /** Makes the names durable in the background, so that the first roll need not wait for it. */
  syncNamesLater(): void {
    if (this.#folderSyncs === 0) this.#syncFoldersLater(() => {})
  }

  /** The names of the log's files, and of its folder, are on the device when this returns. */
  syncFolders(): void {
    const { disk, log, names } = this.#options
    const { path } = log.home.folder
    if (log.folderDirty || this.#folderSyncs > 0) disk.syncDirectory(path)
    log.folderDirty = false
    if (names.synced < this.#folderNumber) {
      const { made } = names
      disk.syncDirectory(parentOf(path))
      names.synced = made
    }
    if (log.segments.first.hasFiles) this.#firstNameIsSafe = true
  }

  /** The same in the background: a directory's sync may wait for the whole journal. */
  #syncFoldersLater(done: () => void): void {
    const { disk, log, names } = this.#options
    const { path } = log.home.folder
    const { hasFiles } = log.segments.first
    const finish = (): void => {
      if (hasFiles) this.#firstNameIsSafe = true
      done()
    }
    const syncParent = (): void => {
      if (names.synced >= this.#folderNumber) return finish()
      const { made } = names
      this.#syncDirectoryLater(disk, parentOf(path), () => {
        names.synced = Math.max(names.synced, made)
        finish()
      })
    }
    // A sync in progress may have started before the last file was created.
    if (!log.folderDirty && this.#folderSyncs === 0) return syncParent()
    log.folderDirty = false
    this.#folderSyncs++
    this.#syncDirectoryLater(disk, path, syncParent, () => this.#folderSyncs--)
  }

  /** `ended` is called first, also after a failure. */
  #syncDirectoryLater(disk: Disk, path: string, done: () => void, ended?: () => void): void {
    try {
      disk.syncDirectoryLater(path, (error) => {
        ended?.()
        if (this.#dead) return
        if (error === undefined) done()
        else this.#fail(error)
      })
    } catch (error) {
      ended?.()
      this.#fail(error)
    }
  }

  #respond(): void {
    const { recoveryPoint } = this.#options.log
    const reached = this.#waiters.filter(({ offset }) => offset <= recoveryPoint)
    if (reached.length === 0) return
    this.#waiters = this.#waiters.filter(({ offset }) => offset > recoveryPoint)
    for (const { done } of reached) done(true)
  }

  #fail(error: unknown): void {
    if (!(error instanceof DiskError)) throw error
    if (isPassing(error)) this.#giveUp()
    else this.stop()
    this.#options.onFailed(error)
  }

  /** This flush failed. The next one covers its files again. */
  #giveUp(): void {
    const { log } = this.#options
    log.folderDirty = true
    for (const segment of log.segments
      .all()
      .slice(Math.max(0, log.segments.floorIndex(log.safeRecoveryPoint)))) {
      segment.isDirty = segment.hasFiles
      segment.indexesDirty = segment.hasFiles
    }
    this.#running = false
    const waiters = this.#waiters
    this.#waiters = []
    for (const { done } of waiters) done(false)
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/'
}
