// Moves the wall clock of a process with libfaketime, from Debian's package `faketime`.
import { renameSync, writeFileSync } from 'node:fs'

/** The environment of a process whose wall clock follows `file`. */
export const fakeTime = (file: string): Record<string, string> => ({
  // The loader replaces `$LIB` by the folder of this architecture.
  LD_PRELOAD: '/usr/$LIB/faketime/libfaketimeMT.so.1',
  FAKETIME_TIMESTAMP_FILE: file,
  FAKETIME_CACHE_DURATION: '1',
  // Only the wall clock moves, as with `date --set`.
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  FAKETIME_FORCE_MONOTONIC_FIX: '0',
  FAKETIME_DISABLE_SHM: '1',
  NO_FAKE_STAT: '1',
})

/** Sets that clock, relative to the machine's. It takes effect within two seconds. */
export function setFakeTime(file: string, offsetS: number): void {
  writeFileSync(`${file}.tmp`, `${offsetS < 0 ? '' : '+'}${offsetS}\n`)
  renameSync(`${file}.tmp`, file)
}
