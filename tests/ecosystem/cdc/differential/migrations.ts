// Random DDL. The log has no events for the rows that DDL changes, so some of it needs a snapshot.
import type { Changes } from './changes.ts'
import type { ColumnType, Dialect, SinkKind } from './dialect.ts'
import type { Dice } from './dice.ts'
import { defineColumn, defineKey } from './random-table.ts'
import type { DataColumn, RandomTable } from './random-table.ts'

export interface Statement {
  readonly sql: string
  /** What the owner of a prepared copy runs there first. */
  readonly inCopy?: string | undefined
  /** The sinks that may stop at it. All others must follow it. */
  readonly mayStop?: readonly SinkKind[]
}

/** What a migration of one table works with. */
export interface Subject {
  readonly table: RandomTable
  readonly dialect: Dialect
  readonly dice: Dice
  readonly changes: Changes
  /** The types that the table may have. */
  readonly types: readonly ColumnType[]
  readonly nameColumn: () => string
}

export interface Migration {
  /** Whether it can stop the JDBC sink, so that it needs a round that expects it. */
  readonly isBreaking?: boolean
  /** Whether it is possible for a table. By default it is. */
  fits?(table: RandomTable, dialect: Dialect): boolean
  /** Returns what must run first, so that the table has a column or rows that it can change. */
  prepare?(subject: Subject): Statement[]
  /** Changes the description of the table, and returns what changes the real one. */
  apply(subject: Subject): Statement
}

function alter({ table }: Subject, clause: string, inCopy?: string): Statement {
  const start = `ALTER TABLE ${table.name}`
  const isInCopy = table.isPrepared && inCopy !== undefined
  return { sql: `${start} ${clause}`, inCopy: isInCopy ? `${start} ${inCopy}` : undefined }
}

/** The clause that gives a prepared copy a column. Only the source can fill it. */
const addToCopy = ({ dialect }: Subject, column: DataColumn): string =>
  `ADD ${defineColumn(dialect, { ...column, hasDefault: false })}`

function add(subject: Subject, types: readonly ColumnType[], hasDefault = false): Statement {
  const { table, dialect, dice, nameColumn } = subject
  const column = { name: nameColumn(), type: dice.pick(types), hasDefault }
  table.data = [...table.data, column]
  return alter(subject, `ADD ${defineColumn(dialect, column)}`, addToCopy(subject, column))
}

/** A migration of one nullable column of a suitable type. A table without one gets it first. */
function ofColumn(
  change: (subject: Subject, column: DataColumn) => Statement,
  suits: (type: ColumnType, dialect: Dialect) => boolean = () => true,
): Migration {
  const candidates = ({ table, dialect }: Subject): DataColumn[] =>
    table.data.filter(({ type, isRequired }) => !isRequired && suits(type, dialect))
  return {
    fits: (_table, dialect) => dialect.types.some((type) => suits(type, dialect)),
    prepare(subject) {
      if (candidates(subject).length > 0) return []
      const { table, dialect, types, changes } = subject
      const suitable = types.filter((type) => suits(type, dialect))
      return [
        add(subject, suitable),
        { sql: changes.update(table, candidates(subject), 'id >= 0') },
      ]
    },
    apply: (subject) => change(subject, subject.dice.pick(candidates(subject))),
  }
}

function replaceColumn(table: RandomTable, column: DataColumn, ...by: DataColumn[]): void {
  table.data = [...table.data.filter((other) => other !== column), ...by]
}

function rekey(subject: Subject, tenant: 'column' | 'key'): Statement {
  const { table, dialect } = subject
  const addition = table.tenant === 'none' ? 'ADD tenant int NOT NULL DEFAULT 0, ' : ''
  table.tenant = tenant
  const replacement = `${dialect.dropKey(table.name)}, ADD ${defineKey(table, 'source')}`
  // Iceberg can change its key, but not to a column that its rows lack.
  return {
    ...alter(subject, addition + replacement),
    mayStop: addition ? ['jdbc', 'iceberg'] : ['jdbc'],
  }
}

export const MIGRATIONS = {
  'add a column': { apply: (subject) => add(subject, subject.types) },
  'add a column with a default': {
    fits: (_table, { types }) => types.some(({ isDefault }) => isDefault),
    apply: (subject) =>
      add(
        subject,
        subject.types.filter(({ isDefault }) => isDefault),
        true,
      ),
  },
  'drop a column': ofColumn((subject, column) => {
    replaceColumn(subject.table, column)
    return alter(subject, `DROP ${column.name}`)
  }),
  'drop a column and add it again': ofColumn((subject, column) => {
    const { table, dialect, dice, changes } = subject
    replaceColumn(table, column)
    const between = dice.oneIn(2) ? [changes.one(table)] : []
    const added = { ...column, hasDefault: false }
    table.data = [...table.data, added]
    const [drop, addition] = [`DROP ${column.name}`, `ADD ${defineColumn(dialect, added)}`]
    return { sql: [alter(subject, drop).sql, ...between, alter(subject, addition).sql].join('; ') }
  }),
  // A sink takes the new name for a new column.
  'rename a column': ofColumn((subject, column) => {
    const renamed = { ...column, name: subject.nameColumn() }
    replaceColumn(subject.table, column, renamed)
    const clause = `RENAME COLUMN ${column.name} TO ${renamed.name}`
    return alter(subject, clause, addToCopy(subject, renamed))
  }),
  'widen a column': ofColumn(
    (subject, column) => {
      const { wider = '', ...narrow } = column.type
      replaceColumn(subject.table, column, { ...column, type: { ...narrow, sql: wider } })
      const clause = subject.dialect.retype(column.name, wider)
      // An integer of Iceberg cannot become a decimal.
      const mayStop: SinkKind[] = narrow.sql === 'bigint' ? ['iceberg'] : []
      return { ...alter(subject, clause, subject.dice.oneIn(2) ? clause : undefined), mayStop }
    },
    ({ wider }) => wider !== undefined,
  ),
  'retype a column': {
    isBreaking: true,
    ...ofColumn(
      (subject, column) => {
        const { table, dialect, types } = subject
        const { to, using, mayStop } = dialect.conversions[column.type.sql]!
        replaceColumn(table, column, { ...column, type: types.find((type) => type.sql === to)! })
        const clause = dialect.retype(column.name, to, using?.replace('$', column.name))
        return { ...alter(subject, clause), mayStop }
      },
      ({ sql }, { conversions, types }) => types.some((type) => type.sql === conversions[sql]?.to),
    ),
  },
  'set a default': ofColumn(
    (subject, { name, type }) =>
      alter(subject, `ALTER ${name} SET DEFAULT ${subject.dialect.literal(type, type.values[0]!)}`),
    ({ isDefault }) => isDefault === true,
  ),
  'add a column to the key': {
    isBreaking: true,
    fits: ({ tenant }) => tenant !== 'key',
    apply: (subject) => rekey(subject, 'key'),
  },
  'remove a column from the key': {
    isBreaking: true,
    fits: ({ tenant }) => tenant === 'key',
    prepare: ({ table }) => [
      { sql: `DELETE FROM ${table.name} WHERE id >= 0 AND tenant <> id % 3` },
    ],
    apply: (subject) => rekey(subject, 'column'),
  },
  'shift the keys': {
    fits: ({ isDeferred }, { name }) => isDeferred || name !== 'postgresql',
    apply: ({ table, changes }) => ({ sql: changes.shift(table) }),
  },
  'change the replica identity': {
    fits: ({ isDeferred }, { name }) => !isDeferred && name === 'postgresql',
    apply: (subject) =>
      alter(subject, `REPLICA IDENTITY ${subject.dice.pick(['FULL', 'DEFAULT'])}`),
  },
  truncate: { apply: ({ table }) => ({ sql: `TRUNCATE ${table.name}` }) },
} satisfies Record<string, Migration>
