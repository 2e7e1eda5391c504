import { DiskError, incomplete } from '@samsa/ports'
import { Rejection, ZERO_UUID } from '@samsa/protocol'
import { adviceOn } from '../files/meta-properties.ts'
import type { LogDirectory } from './log-directory.ts'
import type { CreateLogOptions, LogStore, LogStoreOptions } from '../log-store-api.ts'

/**
 * Opens and locks the directories, and calls `fail` for each whose disk fails. Throws if another
 * process has a lock, or if none can be used.
 */
export function openDirectories(
  directories: readonly LogDirectory[],
  fail: (directory: LogDirectory, error: DiskError) => void,
): void {
  for (const directory of directories) {
    try {
      if (directory.open() === 'opened') continue
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      fail(directory, incomplete('The start', error))
      continue
    }
    for (const other of directories) other.release()
    throw new Error(
      `Failed to acquire lock on file .lock in ${directory.path}. A Kafka instance in another process or thread is using this directory.`,
    )
  }
  if (directories.every(({ isOffline }) => isOffline)) {
    const paths = directories.map(({ path }) => path).join(', ')
    const reasons = directories.flatMap(({ error }) =>
      error === undefined ? [] : [`${error.message}. ${adviceOn(error)}`],
    )
    throw new Error(
      `Shutdown broker because none of the specified log dirs from ${paths} can be created or validated: ${reasons.join(' ')}`,
    )
  }
}

/**
 * The wanted directory for a new log, or else the online one with the fewest logs that is not the
 * path `except`. A slow one comes last.
 */
export function chooseDirectory(
  store: Pick<LogStore, 'logs'> & { readonly directories: readonly LogDirectory[] },
  { directoryId }: CreateLogOptions,
  except: string | undefined,
  cordonedPaths: LogStoreOptions['cordoned'],
): LogDirectory | Rejection {
  if (directoryId !== undefined && directoryId !== ZERO_UUID) {
    const wanted = store.directories.find((directory) => directory.directoryId === directoryId)
    if (wanted === undefined)
      return new Rejection(
        'LOG_DIR_NOT_FOUND',
        `This broker has no log directory with the id ${directoryId}`,
      )
    return wanted.isOffline
      ? new Rejection('KAFKA_STORAGE_ERROR', `Log directory ${wanted.path} is offline`)
      : wanted
  }
  const online = store.directories.filter(({ isOffline, path }) => !isOffline && path !== except)
  const [only] = online
  if (only === undefined) return new Rejection('KAFKA_STORAGE_ERROR', 'No log directory is online')
  if (online.length === 1) return only
  const cordoned = cordonedPaths?.()
  const free = online.filter(({ path }) => cordoned?.has(path) !== true)
  if (free.length === 0) return only
  const sound = free.filter(({ queue }) => !queue.isSlow)
  const candidates = sound.length > 0 ? sound : free
  const counts = new Map(candidates.map(({ path }) => [path, 0]))
  for (const { directory } of store.logs())
    if (counts.has(directory)) counts.set(directory, (counts.get(directory) ?? 0) + 1)
  return candidates.reduce((least, candidate) =>
    (counts.get(candidate.path) ?? 0) < (counts.get(least.path) ?? 0) ? candidate : least,
  )
}
