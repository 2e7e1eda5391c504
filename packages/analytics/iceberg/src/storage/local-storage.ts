import { fsync } from 'node:fs'
import {
  link,
  mkdir,
  mkdtemp,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises'
import { dirname, join, resolve, sep } from 'node:path'
import { promisify } from 'node:util'
import { localPath } from '@samsa/stdx'
import { IcebergError, UnavailableError } from '../errors.ts'
import type { ByteRange, Storage } from './storage.ts'

const PASSING_ERRORS: ReadonlySet<unknown> = new Set([
  'ENOSPC',
  'EDQUOT',
  'EIO',
  'EMFILE',
  'ENFILE',
  'ESTALE',
])

const codeOf = (error: unknown): unknown => (error as NodeJS.ErrnoException).code
const pathOf = (location: string): string => resolve(localPath(location.replace(/^file:\/*/, '/')))

/** The files below one folder. Its file system must have hard links. */
export class LocalStorage implements Storage {
  readonly #root: string
  readonly #checkPath: (path: string) => void

  constructor(root: string, checkPath: (path: string) => void = () => {}) {
    this.#checkPath = checkPath
    this.#root = pathOf(root)
  }

  read(location: string, range?: ByteRange): Promise<Buffer | undefined> {
    return this.#at('read', location, (path) =>
      unless('ENOENT', range === undefined ? readFile(path) : readPart(path, range)),
    )
  }

  write(location: string, bytes: Uint8Array): Promise<void> {
    return this.#at('write', location, (path) => publish(path, bytes, rename))
  }

  /** Unlike `rename`, `link` does not replace a file. */
  create(location: string, bytes: Uint8Array): Promise<boolean> {
    return this.#at('write', location, async (path) => {
      const linked = publish(path, bytes, link).then(() => true)
      return (await unless('EEXIST', linked)) ?? false
    })
  }

  list(folder: string, prefix: string): Promise<string[]> {
    return this.#at(
      'list',
      folder,
      async (path) =>
        (await unless('ENOENT', readdir(path)))?.filter((name) => name.startsWith(prefix)) ?? [],
    )
  }

  delete(location: string): Promise<void> {
    return this.#at('delete', location, (path) => rm(path, { force: true }))
  }

  localPath(location: string): Promise<string> {
    return this.#at('read', location, (path) => Promise.resolve(path))
  }

  close(): void {}

  async #at<T>(verb: string, location: string, action: (path: string) => Promise<T>): Promise<T> {
    const path = pathOf(location)
    if (!path.startsWith(join(this.#root, sep)))
      throw new IcebergError(`Cannot ${verb} ${location}: it is outside ${this.#root}`)
    this.#checkPath(path)
    try {
      return await action(path)
    } catch (cause) {
      throw new (PASSING_ERRORS.has(codeOf(cause)) ? UnavailableError : IcebergError)(
        `Cannot ${verb} ${path}: ${String(cause)}`,
        { cause },
      )
    }
  }
}

async function unless<T>(code: string, work: Promise<T>): Promise<T | undefined> {
  try {
    return await work
  } catch (error) {
    if (codeOf(error) === code) return undefined
    throw error
  }
}

/**
 * Returns the outermost folder that was missing. Node's `recursive` option can hang instead of
 * failing.
 */
async function makeWithParents(folder: string): Promise<string | undefined> {
  if ((await unless('ENOENT', stat(folder))) !== undefined) return undefined
  const outermost = await makeWithParents(dirname(folder))
  await unless('EEXIST', mkdir(folder, 0o700))
  return outermost ?? folder
}

async function publish(
  path: string,
  bytes: Uint8Array,
  move: (from: string, to: string) => Promise<void>,
): Promise<void> {
  const folder = dirname(path)
  const firstCreated = await makeWithParents(folder)
  const scratch = await mkdtemp(join(folder, '.writing-'))
  try {
    await writeFile(join(scratch, 'file'), bytes, { flush: true, mode: 0o600 })
    await move(join(scratch, 'file'), path)
  } finally {
    await rm(scratch, { recursive: true, force: true })
  }
  // Windows cannot flush a directory that is open for reading.
  if (process.platform === 'win32') return
  for (let changed = folder; ; changed = dirname(changed)) {
    // By the descriptor, because of findings/yarn-pnp-file-handle.sh.
    const handle = await open(changed, 'r')
    try {
      await promisify(fsync)(handle.fd)
    } finally {
      await handle.close()
    }
    if (firstCreated === undefined || changed === dirname(firstCreated)) return
  }
}

async function readPart(path: string, { start, end }: ByteRange): Promise<Buffer> {
  await using file = await open(path)
  const { buffer, bytesRead } = await file.read(Buffer.alloc(end - start), { position: start })
  return buffer.subarray(0, bytesRead)
}
