import { sleep } from '@samsa/ports'
import type {
  ByteRange,
  Completion,
  FileRange,
  ListedObject,
  ObjectStore,
  World,
} from '@samsa/ports'
import { compareText } from '@samsa/stdx'

import { checkKey, readPieces, readRange, storeError } from './content.ts'

const PARTIAL = '.partial'
const TRANSIENT = ['ENOSPC', 'EDQUOT', 'EIO', 'EMFILE', 'ENFILE', 'ESTALE']

export type FolderWorld = Pick<World, 'disk' | 'clock' | 'random'>

/** Keeps each object in the file `root/key`. Several processes may share the folder. */
export class FolderStore implements ObjectStore {
  readonly url: string
  readonly #root: string
  readonly #world: FolderWorld
  /** The folders above the root in which a `put` has created a name that is not durable yet. */
  readonly #changedAbove = new Set<string>()

  constructor(root: string, world: FolderWorld) {
    this.#root = root.replace(/(?<=.)\/+$/, '')
    this.#world = world
    this.url = `file:${this.#root}`
  }

  put(key: string, content: Uint8Array | FileRange): Promise<void> {
    return this.#publish(key, content, (partial, path) => this.#world.disk.rename(partial, path))
  }

  /** Like `put`, but returns false if the object exists. The file system must have hard links. */
  create(key: string, content: Uint8Array): Promise<boolean> {
    const { disk } = this.#world
    return this.#publish(key, content, (partial, path) => {
      if (disk.link === undefined) throw new Error('the disk has no hard links')
      try {
        disk.link(partial, path)
        return true
      } catch (error) {
        if (hasCode(error, ['EEXIST'])) return false
        throw error
      }
    })
  }

  get(key: string, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#attempt('read', key, async (path) => {
      const file = unlessMissing(() => this.#world.disk.open(path, { readOnly: true }))
      if (file === undefined) return undefined
      try {
        const { position, length } = range ?? { position: 0, length: Infinity }
        return await readRange(
          file,
          position,
          Math.max(0, Math.min(length, file.size() - position)),
          spare,
        )
      } finally {
        file.close()
      }
    })
  }

  async list(prefix: string): Promise<ListedObject[]> {
    const { disk } = this.#world
    const start = prefix.slice(0, prefix.lastIndexOf('/') + 1)
    if (start !== '') checkKey(start.slice(0, -1))
    const found: ListedObject[] = []
    const folders = [start]
    let seen = 0
    try {
      for (const folder of folders) {
        for (const name of unlessMissing(() => disk.list(`${this.#root}/${folder}`.slice(0, -1))) ??
          []) {
          const key = folder + name
          if (!key.startsWith(prefix) || name.endsWith(PARTIAL)) continue
          const stat = disk.stat(`${this.#root}/${key}`)
          if (stat?.isDirectory === true) folders.push(`${key}/`)
          else if (stat !== undefined) found.push({ key, sizeBytes: stat.sizeBytes })
          if (++seen % 128 === 0) await this.#nextTurn()
        }
      }
    } catch (error) {
      throw storeError('list', `${this.url}/${prefix}`, error, hasCode(error, TRANSIENT))
    }
    return found.sort((a, b) => compareText(a.key, b.key))
  }

  delete(key: string): Promise<void> {
    return this.#attempt('delete', key, async (path) =>
      unlessMissing(() => this.#world.disk.remove(path)),
    )
  }

  close(): void {}

  #publish<Result>(
    key: string,
    content: Uint8Array | FileRange,
    move: (partial: string, path: string) => Result,
  ): Promise<Result> {
    const { disk, random } = this.#world
    return this.#attempt('write', key, async (path) => {
      for (let folder = this.#root; disk.stat(folder) === undefined; folder = parentOf(folder))
        this.#changedAbove.add(parentOf(folder))
      disk.makeDirectory(parentOf(path))
      const partial = `${path}.${random.below(2 ** 31)}${PARTIAL}`
      let result: Result
      try {
        await this.#write(partial, content)
        result = move(partial, path)
      } finally {
        if (disk.stat(partial) !== undefined) disk.remove(partial)
      }
      await this.#syncParentFolders(key)
      return result
    })
  }

  async #write(path: string, content: Uint8Array | FileRange): Promise<void> {
    const file = this.#world.disk.open(path, { create: true })
    try {
      let position = 0
      for await (const piece of readPieces(content)) {
        // The pieces of a file come in turns of their own.
        if (position > 0 && !('file' in content)) await this.#nextTurn()
        file.write([piece], position)
        position += piece.length
      }
      await completed((done) => file.sync(done))
    } finally {
      file.close()
    }
  }

  /**
   * Also syncs the folders that existed: another `put`, perhaps of another process, may have
   * created them and not synced them.
   */
  async #syncParentFolders(key: string): Promise<void> {
    const names = key.split('/')
    const below = names.map((_, depth) => [this.#root, ...names.slice(0, depth)].join('/'))
    for (const folder of [...below.reverse(), ...this.#changedAbove]) {
      await completed((done) => this.#world.disk.syncDirectoryLater(folder, done))
      this.#changedAbove.delete(folder)
    }
  }

  async #attempt<Result>(
    action: string,
    key: string,
    call: (path: string) => Promise<Result>,
  ): Promise<Result> {
    checkKey(key)
    try {
      return await call(`${this.#root}/${key}`)
    } catch (error) {
      throw storeError(action, `${this.url}/${key}`, error, hasCode(error, TRANSIENT))
    }
  }

  #nextTurn(): Promise<void> {
    return sleep(this.#world.clock, 0)
  }
}

function parentOf(path: string): string {
  const slash = path.lastIndexOf('/')
  return slash < 0 ? '.' : path.slice(0, Math.max(1, slash))
}

function completed(start: (done: Completion) => void): Promise<void> {
  return new Promise((resolve, reject) =>
    start((error) => (error === undefined ? resolve() : reject(error))),
  )
}

function unlessMissing<Result>(call: () => Result): Result | undefined {
  try {
    return call()
  } catch (error) {
    if (hasCode(error, ['ENOENT', 'ENOTDIR'])) return undefined
    throw error
  }
}

/** Not by the class: a plugin has its own copy of that, and gets the disk from its worker. */
function hasCode(error: unknown, codes: readonly unknown[]): boolean {
  return error instanceof Error && 'code' in error && codes.includes(error.code)
}
