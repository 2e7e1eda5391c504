import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'

const WITHOUT_DESCRIPTORS = `
import { openSync } from 'node:fs'
const { LimitError } = await import(new URL('sql-error.ts', process.env.SOURCES))
const { WATCHED_WORK, spendOn, withTimeLimit } = await import(new URL('time-limit.ts', process.env.SOURCES))
process.stdout
try { for (;;) openSync('/dev/null') } catch {}
try { withTimeLimit(() => spendOn(WATCHED_WORK, () => console.log('done'))) }
catch (error) { console.log(error instanceof LimitError, error.message) }
`

// Any other error of an expression becomes a NULL.
test(
  'work whose watchdog cannot start is a LimitError',
  { skip: process.platform !== 'linux' },
  () => {
    const command = [
      '-c',
      'ulimit -n 128; exec "$0" -e "$1"',
      process.execPath,
      WITHOUT_DESCRIPTORS,
    ]
    const env = { ...process.env, SOURCES: import.meta.url }
    const { stdout, stderr } = spawnSync('sh', command, { encoding: 'utf8', timeout: 60_000, env })
    assert.match(stdout, /^true The process has too many open files/, stderr)
  },
)
