// The main module of a query's process.
import { rmSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { messageOf } from '@samsa/stdx'
import { DEFAULT_MEMORY_MIB } from '../calls.ts'
import { host } from './host.ts'

const MEMORY_CHECK_MS = 20
/** An error can quote a value of any size. */
const MAX_ERROR_CHARACTERS = 4000
/** For Node, DuckDB's code, and the records that are being decoded. */
const OWN_MEMORY_MIB = 384

const { sql, options, folder } = host('start')
const { memoryMiB = DEFAULT_MEMORY_MIB } = options

/** `process.exit` would wait for DuckDB's threads. */
function abandon(): void {
  rmSync(folder, { recursive: true, force: true })
  process.kill(process.pid, 'SIGKILL')
}

function finish(outcome: { readonly error: string } | { readonly records: number }): void {
  try {
    host('finish', outcome)
  } finally {
    abandon()
  }
}

/** DuckDB's advice for a lack of memory is about settings that a query cannot change. */
function describeError(error: unknown): string {
  const advice = options.confinement === undefined ? ' --memory gives it more.' : ''
  return messageOf(error)
    .replace(
      /^(Out of Memory Error: .*? used\))\n[^]*/,
      `$1. The query has ${memoryMiB} MiB.${advice}`,
    )
    .slice(0, MAX_ERROR_CHARACTERS)
}

async function run(): Promise<number> {
  // Loaded here, so that a missing DuckDB is an error of the query.
  const { Query } = await import('./prepared-query.ts')
  const { follow } = await import('./follow.ts')
  // Node would write the cache at its exit, but this process is killed.
  flushCompileCache()
  const query = await Query.open(sql, options, folder)
  if (options.followIntervalMs === undefined) await query.print()
  else await follow(query, options.followIntervalMs)
  return query.finish()
}

process.stdin.on('close', abandon).resume()

// DuckDB's limit does not cover everything, such as one huge string.
if (options.confinement !== undefined)
  setInterval(() => {
    const limitMiB = memoryMiB + OWN_MEMORY_MIB
    if (process.memoryUsage.rss() > limitMiB * 2 ** 20)
      finish({ error: `The query needs more than ${limitMiB} MiB of memory` })
  }, MEMORY_CHECK_MS)

run().then(
  (records) => finish({ records }),
  (error: unknown) => finish({ error: describeError(error) }),
)
