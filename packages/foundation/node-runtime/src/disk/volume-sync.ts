import { close, open } from 'node:fs'
import { DiskError } from '@samsa/ports'
import type { Completion } from '@samsa/ports'
import { diskError } from './disk-error.ts'
import { loadKoffi } from '../native/koffi.ts'
import type { LibraryFunction } from '../native/koffi.ts'

let loaded: { readonly syncfs: LibraryFunction | undefined } | undefined

/**
 * Flushes a volume with Linux's `syncfs` and Koffi, in the thread pool.
 * Fails with ENOSYS if they are not available.
 */
export function syncVolumeLater(path: string, done: Completion): void {
  loaded ??= { syncfs: load() }
  const { syncfs } = loaded
  if (syncfs === undefined) {
    setImmediate(() =>
      done(new DiskError('ENOSYS', path, `${path}: this system cannot flush a volume`)),
    )
    return
  }
  open(path, 'r', (cause, descriptor) => {
    if (cause !== null) return done(diskError(cause, path, 'cannot open'))
    syncfs.async(descriptor, (failed: unknown, result: number) => {
      close(descriptor)
      const isDone = (failed === null || failed === undefined) && result === 0
      done(isDone ? undefined : new DiskError('EIO', path, `${path}: cannot flush the volume`))
    })
  })
}

function load(): LibraryFunction | undefined {
  if (process.platform !== 'linux') return undefined
  try {
    return loadKoffi()?.load(null).func('int syncfs(int file)')
  } catch {
    // The C library does not have the function.
    return undefined
  }
}
