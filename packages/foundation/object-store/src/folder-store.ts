import { sleep } from '@samsa/ports'
import type {
  ByteRange,
  DiskThreads,
  FileRange,
  ListedObject,
  ObjectStore,
  World,
} from '@samsa/ports'
import { compareText, present } from '@samsa/stdx'

import { checkKey, readPieces, readRange, storeError } from './content.ts'
import { FolderCalls } from './folder-calls.ts'

const PARTIAL = '.partial'
const MISSING = ['ENOENT', 'ENOTDIR']
const TRANSIENT = ['ENOSPC', 'EDQUOT', 'EIO', 'EMFILE', 'ENFILE', 'ESTALE', 'EAGAIN']

export type FolderWorld = Pick<World, 'disk' | 'clock' | 'random'>

/** Keeps each object in the file `root/key`. Several processes may share the folder. */
export class FolderStore implements ObjectStore {
  readonly url: string
  readonly #root: string
  readonly #world: FolderWorld
  readonly #calls: FolderCalls
  /** The folders above the root in which a `put` has created a name that is not durable yet. */
  readonly #changedAbove = new Set<string>()

  /** With `threads`, which it closes, a file system that hangs holds up nothing else. */
  constructor(root: string, world: FolderWorld, threads?: DiskThreads) {
    this.#root = root.replace(/(?<=.)\/+$/, '')
    this.#world = world
    this.#calls = new FolderCalls(world.disk, threads)
    this.url = `file:${this.#root}`
  }

  async put(key: string, content: Uint8Array | FileRange): Promise<void> {
    await this.#publish(key, content, 'rename')
  }

  /** Like `put`, but returns false if the object exists. The file system must have hard links. */
  create(key: string, content: Uint8Array): Promise<boolean> {
    return this.#publish(key, content, 'link')
  }

  get(key: string, range?: ByteRange, spare?: Uint8Array): Promise<Uint8Array | undefined> {
    const calls = this.#calls
    return this.#attempt('read', key, async (path) => {
      const found = await unless(
        MISSING,
        calls.make({ do: 'open', path, options: { readOnly: true } }),
      )
      if (found?.opened === undefined) return undefined
      const { file, sizeBytes } = found.opened
      const read = async (bytes: Uint8Array, position: number): Promise<number> =>
        (await calls.make({ do: 'read', path, file, bytes, position })).bytesRead ?? 0
      try {
        const { position, length: wanted } = range ?? { position: 0, length: Infinity }
        const length = Math.max(0, Math.min(wanted, sizeBytes - position))
        return await readRange(path, read, { position, length }, spare)
      } finally {
        await calls.make({ do: 'close', path, file })
      }
    })
  }

  async list(prefix: string): Promise<ListedObject[]> {
    const calls = this.#calls
    const start = prefix.slice(0, prefix.lastIndexOf('/') + 1)
    if (start !== '') checkKey(start.slice(0, -1))
    const found: ListedObject[] = []
    const folders = [start]
    let seen = 0
    try {
      for (const folder of folders) {
        const path = `${this.#root}/${folder}`.slice(0, -1)
        for (const name of (await unless(MISSING, calls.make({ do: 'list', path })))?.names ?? []) {
          const key = folder + name
          if (!key.startsWith(prefix) || name.endsWith(PARTIAL)) continue
          const { stat } = await calls.make({ do: 'stat', path: `${path}/${name}` })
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
    return this.#attempt('delete', key, (path) => this.#remove(path))
  }

  close(): void {
    this.#calls.close()
  }

  /** Resolves to false if a link has found the object. */
  #publish(
    key: string,
    content: Uint8Array | FileRange,
    move: 'rename' | 'link',
  ): Promise<boolean> {
    const calls = this.#calls
    return this.#attempt('write', key, async (path) => {
      for (let folder = this.#root; await this.#isMissing(folder); folder = parentOf(folder))
        this.#changedAbove.add(parentOf(folder))
      await calls.make({ do: 'makeDirectory', path: parentOf(path), mode: undefined })
      const partial = `${path}.${this.#world.random.below(2 ** 31)}${PARTIAL}`
      let moved
      try {
        await this.#write(partial, content)
        const taken = move === 'link' ? ['EEXIST'] : []
        moved = await unless(taken, calls.make({ do: move, path: partial, to: path }))
      } finally {
        if (!(await this.#isMissing(partial))) await this.#remove(partial)
      }
      await this.#syncParentFolders(key)
      return moved !== undefined
    })
  }

  async #write(path: string, content: Uint8Array | FileRange): Promise<void> {
    const calls = this.#calls
    const { opened } = await calls.make({ do: 'open', path, options: { create: true } })
    const { file } = present(opened, 'the new file')
    try {
      let position = 0
      for await (const bytes of readPieces(content)) {
        // The pieces of a file come in turns of their own.
        if (position > 0 && !('file' in content)) await this.#nextTurn()
        await calls.make({ do: 'write', path, file, bytes, position })
        position += bytes.length
      }
      await calls.make({ do: 'sync', path, file })
    } finally {
      await calls.make({ do: 'close', path, file })
    }
  }

  async #isMissing(path: string): Promise<boolean> {
    return (await this.#calls.make({ do: 'stat', path })).stat === undefined
  }

  async #remove(path: string): Promise<void> {
    await unless(MISSING, this.#calls.make({ do: 'remove', path }))
  }

  /**
   * Also syncs the folders that existed: another `put`, perhaps of another process, may have
   * created them and not synced them.
   */
  async #syncParentFolders(key: string): Promise<void> {
    const names = key.split('/')
    const below = names.map((_, depth) => [this.#root, ...names.slice(0, depth)].join('/'))
    for (const folder of [...below.reverse(), ...this.#changedAbove]) {
      await this.#calls.make({ do: 'syncDirectory', path: folder })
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

/** Resolves to undefined if the call fails with one of these codes. */
async function unless<Result>(
  codes: readonly string[],
  call: Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await call
  } catch (error) {
    if (hasCode(error, codes)) return undefined
    throw error
  }
}

/** Not by the class: a plugin has its own copy of that, and gets the disk from its worker. */
function hasCode(error: unknown, codes: readonly unknown[]): boolean {
  return error instanceof Error && 'code' in error && codes.includes(error.code)
}
