import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { text as readAll } from 'node:stream/consumers'
import type { Catalog } from '@samsa/iceberg'
import type { World } from '@samsa/ports'
import { QueryError, runQuery } from '@samsa/sql'
import type { QueryOptions } from '@samsa/sql'
import { counted, formatBytes, messageOf } from '@samsa/stdx'
import { codeAfter, CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { withCluster } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { resultFormats } from './result-formats.ts'
import type { ResultFormat } from './result-formats.ts'

export interface SqlOptions extends ConnectionOptions {
  readonly output: keyof typeof resultFormats
  readonly follow?: boolean
  readonly intervalMs: number
  readonly from: 'earliest' | 'latest'
  readonly registry?: string
  readonly iceberg?: string
  readonly readUncommitted?: boolean
  readonly sample: number
  readonly lenient?: boolean
  readonly ignoreRules?: boolean
  readonly lateness?: number
  readonly memory: number
  readonly stats?: boolean
}

const CATALOG_PREFIX = 'iceberg.catalog.'

/** Returns the exit code. */
export async function sqlCommand(
  terminal: Terminal,
  given: string,
  options: SqlOptions,
): Promise<number> {
  if (options.from === 'latest' && options.follow !== true)
    throw new CommandError('--from latest needs --follow')
  const query = given === '-' ? await readAll(terminal.stdin) : given
  const { interrupted } = terminal
  const registry = async () =>
    await (await import('../schemas/registry-connection.ts')).registryClient(options)
  return await withCluster(options, async (cluster, world) => {
    const catalog =
      options.iceberg === undefined ? undefined : await catalogAt(options.iceberg, world)
    let format: ResultFormat | undefined
    try {
      for await (const event of runQuery(
        query,
        { cluster, registry, catalog },
        buildQueryOptions(options),
        interrupted,
      )) {
        if (event.kind === 'warning') terminal.err(`Warning: ${event.message}\n`)
        if (event.kind === 'columns') format = resultFormats[options.output](event.columns)
        if (event.kind === 'rows') await terminal.out(format?.(event.rows) ?? '')
        if (event.kind !== 'end') continue
        await terminal.out(format?.([]) ?? '')
        if (options.stats === true)
          terminal.err(
            `Read ${counted(event.records, 'record')} (${formatBytes(event.bytes)}) and ${counted(event.files, 'Iceberg file')}.\n`,
          )
      }
    } catch (error) {
      if (error instanceof QueryError) throw new CommandError(error.message)
      if (error !== interrupted.reason) throw error
    } finally {
      catalog?.close()
    }
    return codeAfter(interrupted)
  })
}

function buildQueryOptions(options: SqlOptions): QueryOptions {
  return {
    cells: options.output === 'json' ? 'json' : 'text',
    followIntervalMs: options.follow === true ? options.intervalMs : undefined,
    fromLatest: options.from === 'latest',
    uncommitted: options.readUncommitted === true,
    sample: options.sample,
    lenient: options.lenient === true,
    ignoreRules: options.ignoreRules === true,
    latenessMs: options.lateness === undefined ? undefined : options.lateness * 1000,
    memoryMiB: options.memory,
  }
}

async function catalogAt(place: string, world: World): Promise<Catalog> {
  const { openCatalog } = await import('@samsa/iceberg')
  try {
    return openCatalog(await catalogProperties(place), world, '/')
  } catch (error) {
    throw new CommandError(`Invalid --iceberg: ${messageOf(error)}`)
  }
}

/** A file can be the configuration of the connector, whose keys have a prefix. */
async function catalogProperties(place: string): Promise<Record<string, string>> {
  if (/^https?:/.test(place)) return { uri: place }
  if (/^(s3[an]?|file):/.test(place)) return { warehouse: place }
  if (statSync(place).isDirectory()) return { warehouse: resolve(place) }
  const { readProperties } = await import('@samsa/platform/setup')
  const entries = [...readProperties(place)]
  const prefixed = entries
    .filter(([key]) => key.startsWith(CATALOG_PREFIX))
    .map(([key, value]) => [key.slice(CATALOG_PREFIX.length), value])
  return Object.fromEntries(prefixed.length > 0 ? prefixed : entries)
}
