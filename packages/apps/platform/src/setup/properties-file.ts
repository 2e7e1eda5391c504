import {
  chmodSync,
  chownSync,
  existsSync,
  readFileSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { parseProperties } from '@samsa/config'
import type { Properties } from '@samsa/config'
import { whenNotInUse } from '@samsa/node-runtime'
import { SetupError } from '@samsa/service-kit'
import { messageOf } from '@samsa/stdx'

/** New values by key; undefined removes the key. */
export type PropertyChanges = Readonly<Record<string, string | undefined>>

/** The mode of a file with a secret. */
export const OWNER_ONLY = 0o600
/** The mode of a folder for generated source files, which the umask restricts as usual. */
export const SOURCE_FOLDER = 0o777

/** A comment, or a line with its continuation lines. */
const ENTRY = /[ \t]*[#!].*\r?\n|(?:\\\r?\n|\\.|[^\\\n])*\n/g

export function readProperties(path: string): Properties {
  try {
    return parseProperties(readFileSync(path, 'utf8'))
  } catch (error) {
    throw new SetupError(`Cannot read ${path}: ${messageOf(error)}`)
  }
}

/**
 * Changes or creates a file of properties. Comments, other keys and their order stay. Returns
 * whether the file has changed.
 */
export function editProperties(path: string, changes: PropertyChanges, mode?: number): boolean {
  const before = existsSync(path) ? readFileSync(path, 'utf8') : ''
  const after = editedText(before, changes)
  if (after !== before) replaceFile(path, after, mode)
  return after !== before
}

export function editedText(text: string, changes: PropertyChanges): string {
  const pending = new Map(Object.entries(changes))
  const edited = (text === '' || text.endsWith('\n') ? text : `${text}\n`).replaceAll(
    ENTRY,
    (entry) => {
      const [key] = parseProperties(entry).keys()
      if (key === undefined || !Object.hasOwn(changes, key)) return entry
      return pending.delete(key) ? formatLine(key, changes[key]) : ''
    },
  )
  return edited + Array.from(pending, ([key, value]) => formatLine(key, value)).join('')
}

/**
 * Writes only ASCII, because Java and Kafka's tools read these files as Latin-1, and `samsa` reads
 * them as UTF-8.
 */
function formatLine(key: string, value: string | undefined): string {
  if (value === undefined) return ''
  const escaped = value.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r')
  return `${key}=${escaped.replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)}\n`
}

/**
 * Writes a file so that a reader sees either the old or the new text. Without `mode` an existing
 * file keeps its permissions.
 */
export function replaceFile(path: string, text: string, mode?: number): void {
  const old = statSync(path, { throwIfNoEntry: false })
  const target = old === undefined ? path : realpathSync(path)
  const temporary = `${target}.${process.pid}.tmp`
  writeFileSync(temporary, text, { mode: mode ?? old?.mode ?? 0o644, flush: true })
  // The user of a service must still be able to read a file that root has changed.
  if (old !== undefined && process.getuid?.() === 0) chownSync(temporary, old.uid, old.gid)
  whenNotInUse(() => renameSync(temporary, target))
}

/**
 * Writes a file that only its owner can read, also if it exists. The path may be that of a device
 * or a pipe.
 */
export function writePrivateFile(path: string, content: string | Uint8Array): void {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === true) chmodSync(path, OWNER_ONLY)
  writeFileSync(path, content, { mode: OWNER_ONLY })
}
