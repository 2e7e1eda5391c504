import { DiskError, incomplete, isPassing, throttledLogger } from '@samsa/ports'
import type { Logger } from '@samsa/ports'
import { Rejection, ZERO_UUID } from '@samsa/protocol'
import { StoreCompaction } from '../cleaning/store-compaction.ts'
import {
  DELETE_FOLDER_SUFFIX,
  folderName,
  FUTURE_FOLDER_SUFFIX,
  markedFolderName,
  STRAY_FOLDER_SUFFIX,
} from '../files/file-name.ts'
import { StoreIntegrity } from '../integrity/store-integrity.ts'
import { FirstFiles } from './first-files.ts'
import { LogDirectory } from './log-directory.ts'
import type {
  CreateLogOptions,
  LoadOptions,
  LogDirectoryState,
  LogDirectoryUsage,
  LogStore,
  LogStoreOptions,
} from '../log-store-api.ts'
import type { PartitionLog } from '../partition-log-api.ts'
import { NO_QUEUE } from '../queue/queue-api.ts'
import type { DirectoryQueue } from '../queue/queue-api.ts'
import { openStoredLog } from '../partition/partition-opener.ts'
import type { LogContext } from '../partition/partition-opener.ts'
import { OpenFiles } from '../files/open-files.ts'
import { EarlyIndexWrites } from '../segments/early-index-writes.ts'
import { sparingDisk } from '../files/sparing-disk.ts'
import type { StoredLog } from '../partition/stored-log.ts'
import type { LogPlace } from '../partition/log-place.ts'
import { runLoading } from '../recovery/loading.ts'
import { StoreLoader } from './store-loader.ts'
import { StoreTasks } from './store-tasks.ts'
import { DeferredWork } from './deferred-work.ts'
import { chooseDirectory, openDirectories } from './log-directories.ts'
import { closeDirectory } from './store-shutdown.ts'
import type { ClosingDirectory } from './store-shutdown.ts'

const DEFAULT_FILE_DELETE_DELAY_MS = 60_000

/**
 * Makes the directories, takes their locks, reads `meta.properties` and the marks of a clean stop.
 * A directory whose disk fails starts offline. Throws if one is locked by another process, or none
 * can be used.
 */
export function openLogStore(options: LogStoreOptions): LogStore {
  return new DirectoryLogStore(options)
}

class DirectoryLogStore implements LogStore {
  readonly directories: readonly LogDirectory[]
  loaded = false
  readonly #options: LogStoreOptions
  readonly #logger: Logger
  /** Each rejected write would have a line. */
  readonly #faultLogger: Logger
  readonly #context: LogContext
  readonly #current = new Map<string, StoredLog>()
  readonly #future = new Map<string, StoredLog>()
  /** Logs that a future one has replaced, until that has their name on its disk. */
  readonly #leaving = new Map<string, StoredLog>()
  readonly #failedCreations = new Map<string, { directory: LogDirectory; path: string }>()
  readonly #deferred: DeferredWork
  readonly #tasks: StoreTasks
  readonly compaction: StoreCompaction
  readonly integrity: StoreIntegrity
  readonly #firstFiles: FirstFiles
  #stopLoading: () => void = () => {}

  constructor(options: LogStoreOptions) {
    const { clock, random } = options.world
    const openFiles = new OpenFiles(
      options.world.disk,
      options.maxOpenFiles ?? Math.min(32_768, Math.floor(options.world.disk.maxOpenFiles / 4)),
    )
    const disk = sparingDisk(options.world.disk, openFiles)
    this.#options = options
    this.#logger = options.logging.logger('kafka.log.LogManager')
    this.#faultLogger = throttledLogger(this.#logger, clock)
    const fail = (directory: LogDirectory, error: DiskError): void => this.#fail(directory, error)
    const queueOf = (path: string): DirectoryQueue => options.queues?.of(path) ?? NO_QUEUE
    this.directories = options.directories.map(
      (path) => new LogDirectory(disk, path, queueOf(path), this.#logger, fail),
    )
    this.#deferred = new DeferredWork(options.world, this.directories, this.#logger, fail)
    openDirectories(this.directories, fail)
    this.integrity = new StoreIntegrity({
      clock,
      compute: options.world.compute,
      logger: this.#logger,
    })
    this.#context = {
      integrity: options.checksReads === true ? this.integrity : undefined,
      disk,
      queueOf,
      clock,
      logger: this.#logger,
      openFiles,
      written: { total: 0 },
      earlyIndexWrites: new EarlyIndexWrites(clock),
      randomBelow: (bound) => random.below(bound),
      later: (delayMs, run) => this.#deferred.later(delayMs, run),
      removeFiles: (files) => this.#deferred.remove({ files }),
      producerIdExpirationMs: options.producerIdExpirationMs ?? (() => 86_400_000),
      maxTransactionTimeoutMs: options.maxTransactionTimeoutMs ?? 900_000,
      isVerificationEnabled: options.transactionVerificationEnabled ?? (() => true),
      onFailed: (path, error) => this.fail(path, error),
      onFlush: options.onFlush ?? (() => {}),
      onCut: (log) => {
        this.compaction.wasCut(log)
        this.#lowerCheckpoints(log)
      },
      keepLogStart: (log) => this.#directoryOf(log)?.keepLogStart(log, () => this.#logsBeside(log)),
    }
    this.#firstFiles = new FirstFiles(clock, disk)
    this.compaction = new StoreCompaction({
      clock,
      compute: options.world.compute,
      memory: options.world.memory,
      logger: options.logging.logger('kafka.log.LogCleaner'),
      directoryOf: (log) => this.#directoryOf(log),
      has: (name) => this.#current.has(name),
      isMoving: (name) => this.#future.get(name)?.isOffline === false || this.#leaving.has(name),
    })
    this.#tasks = new StoreTasks(options, {
      logs: () => this.#storedLogs(),
      checkpointed: () => this.#checkpointed(),
      directories: this.directories,
      later: (delayMs, run) => this.#deferred.later(delayMs, run),
    })
  }

  load(options: LoadOptions, done: () => void): void {
    const loader = new StoreLoader(this.#context, this.#logger, options, {
      adopt: (log) => void (log.isFuture ? this.#future : this.#current).set(nameOf(log), log),
      has: (topic, partition) => this.#current.has(folderName(topic, partition)),
      // A log that is not loaded would be created again, over its records.
      failed: (directory, error) => this.#fail(directory, incomplete('The start', error)),
      removeLater: (path, delayMs) => this.#deferred.removeTreeLater(path, delayMs),
      unique: () => this.#options.world.random.bytes(16),
      defaultDeleteDelayMs: DEFAULT_FILE_DELETE_DELAY_MS,
    })
    const { clock, compute } = this.#options.world
    const stops: (() => void)[] = []
    let running = 1
    const oneDone = (): void => {
      if (--running > 0) return
      loader.finished()
      this.loaded = true
      this.#tasks.start()
      done()
    }
    this.#stopLoading = () => stops.forEach((stop) => stop())
    const begin = clock.after(0, () => {
      const lanes = loader.lanes(this.directories, this.#options.recoveryThreadsPerDirectory ?? 2)
      running += lanes.length
      for (const lane of lanes) stops.push(runLoading(clock, compute, lane, oneDone))
      oneDone()
    })
    stops.push(() => begin.cancel())
  }

  log(topic: string, partition: number): PartitionLog | undefined {
    return this.#current.get(folderName(topic, partition))
  }

  futureLog(topic: string, partition: number): PartitionLog | undefined {
    return this.#future.get(folderName(topic, partition))
  }

  logs(): Iterable<PartitionLog> {
    return this.#storedLogs()
  }

  get logCount(): number {
    return this.#current.size + this.#future.size
  }

  createLog(topic: string, partition: number, options: CreateLogOptions): PartitionLog | Rejection {
    const name = folderName(topic, partition)
    const isFuture = options.future === true
    const existing = (isFuture ? this.#future : this.#current).get(name)
    if (existing !== undefined) return this.#checkExisting(existing, options)
    if (!this.#undoCreation(topic, partition))
      return new Rejection('KAFKA_STORAGE_ERROR', `Error while creating log for ${name}`)
    const directory = chooseDirectory(
      this,
      options,
      isFuture ? this.#current.get(name)?.directory : undefined,
      this.#options.cordoned,
    )
    if (directory instanceof Rejection) return directory
    const { disk } = this.#context
    const unique = isFuture ? this.#markedName(topic, partition, FUTURE_FOLDER_SUFFIX) : name
    if (!unique.startsWith(name)) {
      // A start would load it as a log of another topic. Apache Kafka cannot create its folder.
      const reason = `Cannot move ${name} to another directory: the name of its topic is too long`
      this.#logger.warn(reason)
      return new Rejection('KAFKA_STORAGE_ERROR', reason)
    }
    const place: LogPlace = {
      path: `${directory.path}/${unique}`,
      directory: directory.path,
      directoryId: directory.directoryId,
      names: directory.names,
      isFuture,
    }
    try {
      // The new log would overwrite that of the other topic.
      if (disk.hasOtherCase?.(`${directory.path}/${name}`) === true)
        return new Rejection(
          'KAFKA_STORAGE_ERROR',
          `${directory.path} ignores case, and has a topic whose name differs from ${topic} only in case. Delete ${topic}, and choose another name`,
        )
      disk.makeDirectory(place.path)
      const { topicId, config } = options
      const opening = openStoredLog(this.#context, {
        topic,
        partition,
        topicId,
        place,
        config,
        isNew: true,
        wasCleanShutdown: true,
        recoveryPoint: 0,
        logStartOffset: 0,
      })
      const step = opening.next(undefined)
      if (step.done !== true) throw new Error('loading a new log must not wait for anything')
      const log = step.value
      ;(isFuture ? this.#future : this.#current).set(name, log)
      if (isFuture) this.#current.get(name)?.cleaning?.abort()
      if (!this.#guard(log, () => this.#lowerCheckpoints(log)))
        return new Rejection('KAFKA_STORAGE_ERROR')
      this.#firstFiles.add(log)
      this.#logger.info('Created log', { partition: name, directory: directory.path })
      return log
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#fail(directory, error)
      this.#failedCreations.set(name, { directory, path: place.path })
      return new Rejection(
        'KAFKA_STORAGE_ERROR',
        `Error while creating log for ${name} in dir ${directory.path}`,
      )
    }
  }

  /**
   * Removes the folder that a failed creation has left. If the next one chose another directory, a
   * start could prefer the empty folder. Returns false if the disk fails.
   */
  #undoCreation(topic: string, partition: number): boolean {
    const name = folderName(topic, partition)
    const left = this.#failedCreations.get(name)
    if (left === undefined) return true
    const { directory, path } = left
    const { disk } = this.#context
    const marked = `${directory.path}/${this.#markedName(topic, partition, DELETE_FOLDER_SUFFIX)}`
    try {
      if (!directory.isOffline && disk.stat(path) !== undefined) {
        disk.rename(path, marked)
        this.#deferred.removeTreeLater(marked, 0)
      }
      // Also if an earlier attempt has renamed it, and failed here.
      if (!directory.isOffline) disk.syncDirectory(directory.path)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#fail(directory, error)
      return false
    }
    this.#failedCreations.delete(name)
    return true
  }

  #markedName(topic: string, partition: number, suffix: string): string {
    return markedFolderName(topic, partition, this.#options.world.random.bytes(16), suffix)
  }

  #checkExisting(log: StoredLog, { topicId }: CreateLogOptions): PartitionLog | Rejection {
    if (log.topicId === ZERO_UUID || log.topicId === topicId || topicId === ZERO_UUID) {
      if (topicId !== ZERO_UUID) log.assignTopicId(topicId)
      return log
    }
    return new Rejection(
      'INCONSISTENT_TOPIC_ID',
      `Tried to assign topic ID ${topicId} to log for topic partition ${nameOf(log)}, but log already contained topic ID ${log.topicId}`,
    )
  }

  deleteLog(topic: string, partition: number, future = false): boolean {
    const name = folderName(topic, partition)
    const map = future ? this.#future : this.#current
    const log = map.get(name)
    if (log === undefined) return false
    map.delete(name)
    this.compaction.forget(log)
    this.#delete(log)
    const leaving = future ? undefined : this.#leaving.get(name)
    if (leaving !== undefined && this.#leaving.delete(name)) this.#delete(leaving)
    return true
  }

  /** Does nothing the second time. */
  #delete(log: StoredLog): void {
    if (log.place.path.endsWith(DELETE_FOLDER_SUFFIX)) return
    this.#retire(log, DELETE_FOLDER_SUFFIX)
    // In a failed directory it keeps its name, and a part of its files must not go.
    if (log.place.path.endsWith(DELETE_FOLDER_SUFFIX))
      this.#deferred.removeTreeLater(log.place.path, log.config.fileDeleteDelayMs)
  }

  replaceCurrentWithFuture(topic: string, partition: number): boolean {
    const name = folderName(topic, partition)
    const old = this.#current.get(name)
    const future = this.#future.get(name)
    if (future === undefined || future.isOffline || this.#leaving.has(name)) return false
    if (old !== undefined) {
      if (!future.flushNow()) return false
      this.compaction.moved(old, future)
      old.stop()
      this.#leaving.set(name, old)
    }
    future.place.isFuture = false
    this.#future.delete(name)
    this.#current.set(name, future)
    const release = future.writes.hold()
    const steps = this.#handOver(name, old, future)
    const next = (): void => {
      // The partition may have been deleted meanwhile.
      const step = future.isOffline ? undefined : steps.next()
      if (step?.done === false) step.value.whenDone(next)
      else release(!future.isOffline)
    }
    next()
    return !future.isOffline
  }

  /**
   * Moves the name from one directory to the other, and yields the queue that must be done before
   * each step. A crash leaves the old log, the future one alone, or the new one.
   */
  *#handOver(
    name: string,
    old: StoredLog | undefined,
    future: StoredLog,
  ): Generator<DirectoryQueue, void> {
    const { disk } = this.#options.world
    if (old !== undefined) {
      yield future.queue
      this.#delete(old)
      // Otherwise recovery could find two current logs.
      this.#guard(old, () => disk.syncDirectory(old.directory))
      yield old.queue
      this.#leaving.delete(name)
      if (this.#directoryOf(old)?.isOffline !== false) return this.#giveUpMove(name, old, future)
      // A sync in the background would miss the files under their old paths.
      future.flushNow()
    }
    const path = `${future.directory}/${name}`
    this.#guard(future, () => {
      disk.rename(future.place.path, path)
      disk.syncDirectory(future.directory)
      future.place.path = path
      this.#lowerCheckpoints(future)
      this.#logger.info('Replaced the current log with the future one', {
        partition: name,
        directory: future.directory,
      })
    })
  }

  /**
   * The old directory has failed, and its log may still have the name. The replica is offline with
   * it. The copy stays for the next start, which may find that disk gone.
   */
  #giveUpMove(name: string, old: StoredLog, future: StoredLog): void {
    future.stop()
    future.place.isFuture = true
    this.#future.set(name, future)
    this.#current.set(name, old)
  }

  markStray(topic: string, partition: number): void {
    const name = folderName(topic, partition)
    const log = this.#current.get(name)
    if (log === undefined) return
    this.#current.delete(name)
    this.compaction.forget(log)
    this.#retire(log, STRAY_FOLDER_SUFFIX)
  }

  /** Closes the log and renames its folder, as its first step to deletion or as a stray. */
  #retire(log: StoredLog, suffix: string): void {
    if (this.#directoryOf(log)?.isOffline !== false) return
    log.stop()
    this.#guard(log, () => {
      const path = `${log.directory}/${this.#markedName(log.topic, log.partition, suffix)}`
      this.#options.world.disk.rename(log.place.path, path)
      log.place.path = path
      this.#logger.info(
        suffix === STRAY_FOLDER_SUFFIX ? 'Marked a log as stray' : 'Marked a log for deletion',
        {
          partition: nameOf(log),
          renamedTo: path,
        },
      )
    })
  }

  directoryById(directoryId: string): LogDirectoryState | undefined {
    return this.directories.find((directory) => directory.directoryId === directoryId)
  }

  directoryByPath(path: string): LogDirectoryState | undefined {
    return this.directories.find((directory) => directory.path === path)
  }

  usage(directory: LogDirectoryState): LogDirectoryUsage | undefined {
    if (directory.isOffline) return undefined
    try {
      return this.#options.world.disk.space(directory.path)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      return undefined
    }
  }

  fail(path: string, error: DiskError): void {
    const directory = this.directories.find((candidate) => candidate.path === path)
    if (directory !== undefined) this.#fail(directory, error)
  }

  deleteOldSegments(): void {
    this.#tasks.deleteOldSegments()
  }

  checkpoint(): void {
    this.#tasks.checkpointAll()
  }

  close(brokerEpoch: number, done: () => void): void {
    this.#deferred.stop()
    this.#stopLoading()
    const { clock, disk } = this.#context
    const { online = [], stopped = [] } = Object.groupBy(this.#storedLogs(), ({ isOffline }) =>
      isOffline ? 'stopped' : 'online',
    )
    const { queues } = this.#options
    let open = this.directories.length
    for (const directory of this.directories) {
      const { path } = directory
      const closing: ClosingDirectory = {
        clock,
        disk,
        directory,
        logs: online.filter((log) => log.directory === path),
        compaction: this.compaction,
        // Before the load the old marks are still right. A log that has stopped or is leaving was
        // not closed.
        mayBeMarked: () =>
          this.loaded &&
          ![...stopped, ...this.#leaving.values()].some((log) => log.directory === path),
        whenWritten: (then) => (queues === undefined ? then() : queues.whenDone(path, then)),
        fail: (error) => this.#fail(directory, error),
      }
      closeDirectory(closing, brokerEpoch, () => {
        if (--open === 0) done()
      })
    }
  }

  #lowerCheckpoints(log: StoredLog): void {
    if (!log.isFuture) this.#directoryOf(log)?.lowerCheckpoints(log, () => this.#logsBeside(log))
  }

  #directoryOf(log: PartitionLog): LogDirectory | undefined {
    return this.directories.find(({ path }) => path === log.directory)
  }

  #logsBeside(log: StoredLog): StoredLog[] {
    return [...this.#checkpointed()].filter(({ directory }) => directory === log.directory)
  }

  /** The logs that a start after a crash may take for the current ones. */
  *#checkpointed(): Generator<StoredLog, void> {
    yield* this.#current.values()
    for (const log of this.#leaving.values())
      if (!log.place.path.endsWith(DELETE_FOLDER_SUFFIX)) yield log
  }

  *#storedLogs(): Generator<StoredLog, void> {
    yield* this.#current.values()
    yield* this.#future.values()
  }

  #fail(directory: LogDirectory, error: DiskError): void {
    if (directory.isOffline) return
    const fields = {
      directory: directory.path,
      code: error.code,
      path: error.path,
      reason: error.message,
    }
    if (isPassing(error)) {
      return this.#faultLogger.warn(
        'The system rejected an operation: the process has too few file descriptors or too little memory. Raise its limits if this continues',
        fields,
      )
    }
    directory.error = error
    const logs = [...this.#storedLogs()].filter((log) => log.directory === directory.path)
    for (const log of logs) log.stop()
    this.#logger.error(
      'Log directory is offline because its disk failed. Its partitions return KAFKA_STORAGE_ERROR until the broker is restarted',
      { ...fields, partitions: logs.length },
    )
    this.#options.onDirectoryFailed?.(directory, error)
  }

  #guard(log: StoredLog, run: () => void): boolean {
    try {
      run()
      return true
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      const directory = this.#directoryOf(log)
      if (directory !== undefined)
        this.#fail(directory, incomplete(`A change of ${nameOf(log)}`, error))
      return false
    }
  }
}

function nameOf(log: PartitionLog): string {
  return folderName(log.topic, log.partition)
}
