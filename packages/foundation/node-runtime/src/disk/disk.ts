import {
  close,
  constants,
  existsSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname } from 'node:path'
import { setImmediate } from 'node:timers'

import { windowsDisk } from '@samsa/ports'
import type { Disk, Lock } from '@samsa/ports'

import { descriptorLimit, holdSpareDescriptors, withSpareDescriptors } from '../descriptors.ts'
import { diskError, systemCode } from './disk-error.ts'
import { lockFile } from './file-lock.ts'
import { syncLater } from './later-syncs.ts'
import { NodeFile } from './file.ts'
import { syncVolumeLater } from './volume-sync.ts'
import { flushDirectory, IS_WINDOWS, whenNotInUse } from './windows.ts'

const { O_CREAT, O_RDONLY, O_RDWR } = constants

function attempt<Result>(path: string, action: string, call: () => Result): Result {
  try {
    return withSpareDescriptors(call)
  } catch (cause) {
    throw diskError(cause, path, action)
  }
}

/** The kernel needs milliseconds to free the cached pages of a file of this size. */
const LARGE_FILE_BYTES = 16 * 1024 * 1024

/**
 * Opens large files before they are removed. The kernel frees the pages and blocks of a file when
 * its last descriptor is closed, which took 370 ms for a gigabyte. The files are then closed in the
 * thread pool, so that this does not block the event loop.
 */
function holdingLarge(paths: readonly string[], remove: () => void): void {
  if (IS_WINDOWS) return whenNotInUse(remove)
  const held: number[] = []
  for (const path of paths) {
    try {
      if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) >= LARGE_FILE_BYTES)
        held.push(openSync(path, O_RDONLY))
    } catch {
      // The file is freed when it is removed.
    }
  }
  try {
    remove()
  } finally {
    for (const descriptor of held) close(descriptor)
  }
}

function filesIn(path: string): string[] {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return []
  return readdirSync(path).map((name) => `${path}/${name}`)
}

const systemDisk: Disk = {
  open(path, options) {
    const flags =
      (options?.readOnly === true ? O_RDONLY : O_RDWR) | (options?.create === true ? O_CREAT : 0)
    return attempt(path, 'cannot open', () => new NodeFile(path, openSync(path, flags, 0o600)))
  },

  stat(path) {
    try {
      const found = statSync(path, { throwIfNoEntry: false })
      if (found === undefined) return undefined
      return {
        sizeBytes: found.size,
        isDirectory: found.isDirectory(),
        modifiedMs: Math.floor(found.mtimeMs),
      }
    } catch (cause) {
      // A path below a file does not exist either.
      if (systemCode(cause) === 'ENOTDIR') return undefined
      throw diskError(cause, path, 'cannot stat')
    }
  },

  hasOtherCase(path) {
    return existsSync(path) && !systemDisk.list(dirname(path)).includes(basename(path))
  },

  list(path) {
    return attempt(path, 'cannot list', () => readdirSync(path).sort())
  },

  makeDirectory(path, mode = 0o700) {
    attempt(path, 'cannot make directory', () => makeWithParents(path, mode))
  },

  rename(from, to) {
    attempt(from, `cannot rename to ${to}:`, () => whenNotInUse(() => renameSync(from, to)))
  },

  link(from, to) {
    attempt(from, `cannot link to ${to}:`, () => linkSync(from, to))
  },

  remove(path) {
    holdingLarge([path], () => attempt(path, 'cannot remove', () => unlinkSync(path)))
  },

  removeTree(path) {
    const files = attempt(path, 'cannot list', () => filesIn(path))
    holdingLarge(files, () =>
      attempt(path, 'cannot remove', () => rmSync(path, { recursive: true, force: true })),
    )
  },

  readFile(path) {
    return attempt(path, 'cannot read', () => readFileSync(path))
  },

  writeFile(path, bytes, mode) {
    attempt(path, 'cannot write', () => writeFileSync(path, bytes, { mode: mode ?? 0o600 }))
  },

  syncDirectory(path) {
    attempt(path, 'cannot flush directory', () => flushDirectory(path))
  },

  syncDirectoryLater: syncLater,
  syncFileLater: syncLater,
  syncVolumeLater,

  get maxOpenFiles() {
    return descriptorLimit()
  },

  space(path) {
    return attempt(path, 'cannot measure the volume of', () => {
      const found = statfsSync(path)
      return { totalBytes: found.blocks * found.bsize, usableBytes: found.bavail * found.bsize }
    })
  },

  lock(path): Lock | undefined {
    holdSpareDescriptors()
    return lockFile(path)
  },
}

/** The operating system's file system. */
export const nodeDisk = IS_WINDOWS ? windowsDisk(systemDisk, setImmediate) : systemDisk

/** Node's `recursive` option can hang instead of failing. */
function makeWithParents(path: string, mode: number): void {
  const parent = dirname(path)
  if (parent !== path && !existsSync(parent)) makeWithParents(parent, mode)
  try {
    mkdirSync(path, mode)
  } catch (cause) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw cause
  }
}
