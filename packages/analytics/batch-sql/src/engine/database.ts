import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { DuckDBInstance } from '@duckdb/node-api'
import type { DuckDBConnection } from '@duckdb/node-api'
import { DEFAULT_MEMORY_MIB } from '../calls.ts'
import type { QueryOptions } from '../calls.ts'

/** With less, a large sort fails although it could use the disk. */
const THREAD_MEMORY_MIB = 128

export const quotedName = (name: string): string => `"${name.replaceAll('"', '""')}"`
export const quotedText = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** A database in memory that never loads an extension. No query may run before `lockSettings`. */
export async function openDatabase(
  { memoryMiB = DEFAULT_MEMORY_MIB, confinement }: QueryOptions,
  folder: string,
): Promise<DuckDBInstance> {
  const threads = Math.min(availableParallelism(), Math.floor(memoryMiB / THREAD_MEMORY_MIB))
  const database = await DuckDBInstance.create(':memory:', {
    autoinstall_known_extensions: 'false',
    autoload_known_extensions: 'false',
    allow_community_extensions: 'false',
    allow_persistent_secrets: 'false',
    memory_limit: `${memoryMiB}MiB`,
    threads: `${Math.max(1, threads)}`,
    temp_directory: join(folder, 'spill'),
    // It turns a long IN list into a join, in which the plan no longer shows a filter.
    disabled_optimizers: 'in_clause',
    ...(confinement && { threads: '1', max_temp_directory_size: `${confinement.diskMiB}MiB` }),
  })
  const connection = await database.connect()
  await connection.run("set global TimeZone = 'UTC'")
  if (confinement !== undefined) await connection.run('set enable_external_access = false')
  return database
}

/** After this, a query cannot change the settings. */
export async function lockSettings(connection: DuckDBConnection, isSerial: boolean): Promise<void> {
  if (isSerial) await connection.run('set threads = 1')
  await connection.run('set lock_configuration = true')
}

/** The text that a function of DuckDB returns for a query. */
export async function serialized(
  connection: DuckDBConnection,
  call: string,
  sql: string,
): Promise<string> {
  return String((await connection.runAndReadAll(`select ${call}`, [sql])).value(0, 0))
}

/** Each object in a tree that DuckDB has serialized. */
export function* walkNodes<Node>(value: unknown): Generator<Node> {
  if (typeof value !== 'object' || value === null) return
  if (!Array.isArray(value)) yield value as Node
  for (const child of Object.values(value)) yield* walkNodes<Node>(child)
}
