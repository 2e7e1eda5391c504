import { DiskError } from '@samsa/ports'

/** Converts an error of `node:fs` to a DiskError. */
export function diskError(cause: unknown, path: string, action: string): DiskError {
  const code = systemCode(cause) ?? 'EIO'
  const error = new DiskError(code, path, `${action} ${path}: ${describe(code, cause)}`)
  error.cause = cause
  return error
}

/**
 * The error code of the operating system (`ENOENT`, …), if the error has one. In Jest such an error
 * is not an instance of this realm's `Error`.
 */
export function systemCode(cause: unknown): string | undefined {
  if (typeof cause !== 'object' || cause === null) return undefined
  if (!('code' in cause) || typeof cause.code !== 'string') return undefined
  if (cause.code !== '') return cause.code
  return SHORTAGES.find(([text]) => text.test(messageOf(cause)))?.[1]
}

/**
 * `rmSync` reports these only in the words of glibc or musl, with an empty code
 * (findings/node-rm-sync-empty-code.sh).
 */
const SHORTAGES: readonly (readonly [RegExp, string])[] = [
  [/Too many open files in system/, 'ENFILE'],
  [/Too many open files|No file descriptors available/, 'EMFILE'],
  [/Cannot allocate memory|Out of memory/, 'ENOMEM'],
]

const sentences: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EIO: 'input/output error',
  EMFILE: 'too many open files',
  ENOENT: 'no such file or directory',
  ENOSPC: 'no space left on device',
  EROFS: 'read-only file system',
}

function describe(code: string, cause: unknown): string {
  const sentence = sentences[code]
  if (sentence !== undefined) return `${sentence} (${code})`
  return messageOf(cause)
}

/** As `messageOf` of stdx, for an error from any realm. */
export function messageOf(cause: unknown): string {
  if (typeof cause !== 'object' || cause === null || !('message' in cause)) return String(cause)
  if (cause.message === '' && 'errors' in cause && Array.isArray(cause.errors))
    return cause.errors.map(messageOf).join('; ')
  return String(cause.message)
}
