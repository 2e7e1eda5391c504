import type { World } from '@samsa/ports'
import { SetupError } from '@samsa/service-kit'

export interface StateDirectory extends Disposable {
  readonly serverId: string
}

/** The directory with the stores of push queries. */
export function pushDirectory(stateDir: string): string {
  return `${stateDir}/push`
}

/** The directory with the indexes for lookups. */
export function indexDirectory(stateDir: string): string {
  return `${stateDir}/indexes`
}

/** Locks the directory, and deletes the temporary files of a crash. Throws a SetupError. */
export function openStateDirectory({ disk, random }: World, path: string): StateDirectory {
  disk.makeDirectory(path, 0o700)
  const lock = disk.lock(`${path}/.lock`)
  if (lock === undefined)
    throw new SetupError(`Another SQL server uses ${path}: give each its own state.dir`)
  for (const temporary of [pushDirectory(path), indexDirectory(path)])
    if (disk.stat(temporary) !== undefined) disk.removeTree(temporary)
  const idPath = `${path}/server-id`
  const saved = disk.stat(idPath) && Buffer.from(disk.readFile(idPath)).toString()
  const isValid = saved !== undefined && /^[\da-f]{32}$/.test(saved)
  const serverId = isValid ? saved : Buffer.from(random.bytes(16)).toString('hex')
  if (!isValid) disk.writeFile(idPath, Buffer.from(serverId))
  return { serverId, [Symbol.dispose]: () => lock.release() }
}
