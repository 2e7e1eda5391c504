import type { Column, Table } from './comparison.ts'
import type { ColumnType, Dialect } from './dialect.ts'

const INTEGER: ColumnType = { sql: 'bigint', values: [] }

export interface DataColumn extends Column {
  readonly isRequired?: boolean
  /** Whether the table is created with the type's first value as the default. */
  readonly hasDefault?: boolean
}

/**
 * Besides `data` it has `id`, the number `n` of the change that wrote the row, and a generated
 * column. Its primary key can also have `k`, which is of any type, and `tenant`. Only `tenant`
 * lets rows share an id.
 */
export interface RandomTable {
  /** It begins with `l` if the table also goes to Iceberg and Parquet, and otherwise with `t`. */
  readonly name: string
  readonly isPrepared: boolean
  /** Whether its key is only checked at the commit. */
  readonly isDeferred: boolean
  readonly keyType: ColumnType | undefined
  tenant: 'none' | 'column' | 'key'
  data: readonly DataColumn[]
}

export const isInLake = ({ name }: Pick<Table, 'name'>): boolean => name.startsWith('l')

/** The table as it is now. Later migrations do not change the result. */
export function describe({ name, isPrepared, keyType, tenant, data }: RandomTable): Table {
  const integers = ['n', 'doubled', ...(tenant === 'none' ? [] : ['tenant'])]
  const columns = [
    ...integers.map((column) => ({ name: column, type: INTEGER })),
    ...(keyType ? [{ name: 'k', type: keyType }] : []),
    ...data,
  ]
  return { name, isPrepared, columns, ...(tenant === 'key' && { secondKey: 'tenant' }) }
}

export function defineColumn(dialect: Dialect, column: DataColumn): string {
  const { name, type, isRequired, hasDefault } = column
  const initial = dialect.literal(type, type.values[0]!)
  const clause = hasDefault && type.isDefault ? ` DEFAULT ${initial}` : ''
  return `${name} ${type.sql}${clause}${isRequired ? ' NOT NULL' : ''}`
}

export function defineKey(table: RandomTable, place: 'source' | 'copy'): string {
  const names = [table.keyType && 'k', table.tenant === 'key' && 'tenant', 'id'].filter(Boolean)
  const isDeferred = table.isDeferred && place === 'source'
  return `PRIMARY KEY (${names.join(', ')})${isDeferred ? ' DEFERRABLE INITIALLY DEFERRED' : ''}`
}

export function createTable(
  dialect: Dialect,
  table: RandomTable,
  place: 'source' | 'copy',
): string {
  const { name, keyType, tenant, data, isDeferred } = table
  const definitions = [
    'id int, n bigint',
    `doubled bigint${place === 'source' ? ' GENERATED ALWAYS AS (n * 2) STORED' : ''}`,
    ...(tenant === 'none' ? [] : ['tenant int NOT NULL']),
    ...data.map((column) => defineColumn(dialect, column)),
    ...(keyType ? [`k ${keyType.sql}`] : []),
    defineKey(table, place),
  ]
  const create = `CREATE TABLE ${name} (${definitions.join(', ')})`
  // A deferrable key cannot be the replica identity.
  const needsIdentity = isDeferred && place === 'source'
  return needsIdentity ? `${create}; ALTER TABLE ${name} REPLICA IDENTITY FULL` : create
}
