import { ConnectError } from '@samsa/connect'
import { SHADOW_NAME } from '../../capture/table-filter.ts'
import { idOf } from '../../table.ts'
import type { TableName } from '../../table.ts'
import { charsetAmong, keepsValues } from './column.ts'
import { TableEditor } from './table-editor.ts'
import type { TableDefinition } from './table-editor.ts'
import { Tokens } from './tokens.ts'

/**
 * What a statement did. `OTHER` changes no column; `DML` changes rows, which a binlog in row format
 * never shows as a statement.
 */
export interface Effect {
  readonly type: 'CREATE' | 'ALTER' | 'DROP' | 'TRUNCATE' | 'OTHER' | 'DML'
  readonly database: string
  readonly table?: TableName
  readonly definition?: TableDefinition | undefined
  /** The definition that the statement has changed. */
  readonly previous?: TableDefinition | undefined
  /** The part for this table of a statement that can name several. */
  readonly ddl?: string
  /** What it did to rows, for which the binlog has no events. */
  readonly alteredColumns?: readonly string[]
  readonly droppedColumns?: readonly string[]
  /** Also true if it takes the name of an earlier table. */
  readonly removesRows?: boolean
  readonly addsRows?: boolean
  /** The statement is about a database or another table, and has that effect too. */
  readonly isImplied?: boolean
}

/** The settings of a session that decide what its statements do. */
export interface SessionSettings {
  /** Whether `sql_mode` rejects values that do not fit. */
  readonly isStrict?: boolean
  /** The default for a new database. */
  readonly serverCharset?: string | undefined
  /** Whether `sql_mode` has NO_BACKSLASH_ESCAPES. */
  readonly hasPlainBackslashes?: boolean | undefined
}

const quoted = ({ namespace, name }: TableName): string =>
  [namespace, name].map((part) => `\`${part.replaceAll('`', '``')}\``).join('.')

/** The columns of both tables whose new type can change their values. */
function retypedColumns(old?: TableDefinition, changed?: TableDefinition): string[] {
  return (old?.columns ?? []).flatMap((column) => {
    const same = changed?.columns.find(({ name }) => name === column.name)
    return same && !keepsValues(column, same) ? column.name : []
  })
}

/**
 * The tables of a server at one position of its binlog. Row events have no column names, so these
 * come from the DDL statements before them.
 */
export class Definitions {
  /** By database and name. A string explains why the definition is unknown. */
  readonly #tables = new Map<string, Map<string, TableDefinition | string>>()
  /** By id, the tables that were dropped or renamed, until their names are used again. */
  readonly #vacated = new Map<string, TableDefinition | undefined>()
  readonly #charsets = new Map<string, string>()
  readonly #lowerCaseNames: boolean
  #serverCharset = 'utf8mb4'
  #database = ''

  constructor(lowerCaseNames: boolean) {
    this.#lowerCaseNames = lowerCaseNames
  }

  /** Throws a ConnectError if the definition is unknown. */
  get(table: TableName): TableDefinition {
    const found = this.#find(table) ?? 'the schema history has no CREATE TABLE for it'
    if (typeof found !== 'string') return found
    throw new ConnectError(
      `The columns of ${idOf(table)} are unknown: ${found}. Exclude the table, or reset the offsets for a new snapshot.`,
    )
  }

  /** Returns none if the definition is unknown. */
  columnsOf(table: TableName): TableDefinition['columns'] {
    const found = this.#find(table)
    return typeof found === 'object' ? found.columns : []
  }

  /**
   * `database` is the default database of the statement. A statement that cannot be understood only
   * affects its own table.
   */
  apply(sql: string, database: string, session: SessionSettings = {}): Effect[] {
    const { isStrict = true, serverCharset = this.#serverCharset } = session
    const tokens = Tokens.of(sql, session.hasPlainBackslashes)
    this.#database = this.#folded(database)
    if (tokens.take('SET STATEMENT')) tokens.skipPast('FOR')
    if (tokens.take('SET CHARACTER_SET_SERVER =')) this.#serverCharset = tokens.name()
    if (tokens.sees('INSERT', 'UPDATE', 'DELETE', 'REPLACE')) return [{ type: 'DML', database }]
    if (tokens.take('TRUNCATE TABLE', 'TRUNCATE'))
      return [this.#effect('TRUNCATE', this.#tableName(tokens))]
    const verb = tokens
      .take('CREATE OR REPLACE', 'CREATE', 'ALTER', 'DROP', 'RENAME')
      ?.split(' ')[0]
    tokens.take('ONLINE', 'OFFLINE')
    const ignores = tokens.take('IGNORE') !== undefined
    tokens.take('ONLINE', 'FULLTEXT', 'SPATIAL')
    const object =
      verb &&
      tokens.take('TABLE', 'TABLES', 'DATABASE', 'SCHEMA', 'UNIQUE INDEX', 'INDEX', 'SEQUENCE')
    if (!verb || !object) return []
    const condition = tokens.take('IF NOT EXISTS', 'IF EXISTS')
    const keepsExisting = condition === 'IF NOT EXISTS'
    if (object === 'DATABASE' || object === 'SCHEMA')
      return this.#changeDatabase(verb, tokens, keepsExisting, serverCharset)
    if (object.endsWith('INDEX'))
      return [this.#changeIndex(`${verb} ${object}`, tokens, keepsExisting)]
    if (verb === 'DROP')
      return tokens.clauses().map((clause) => this.#drop(this.#tableName(clause), condition))
    if (verb === 'RENAME') return tokens.clauses().flatMap((clause) => this.#rename(clause))
    const table = this.#tableName(tokens)
    if (verb === 'ALTER')
      return condition && !this.#find(table)
        ? []
        : this.#alter(table, tokens, { isStrict, ignores })
    if (keepsExisting && this.#find(table)) return []
    const replaces = this.#claimName(table) || this.#find(table) !== undefined
    const removesRows = replaces && object !== 'SEQUENCE'
    return [{ ...this.#edit('CREATE', table, () => this.#create(table, tokens)), removesRows }]
  }

  /** Whether an earlier table had this name. A shadow table has the rows of the one it replaces. */
  #claimName(target: TableName, source?: TableName): boolean {
    return this.#vacated.delete(idOf(target)) && !SHADOW_NAME.test(source?.name ?? '')
  }

  #folded(name: string): string {
    return this.#lowerCaseNames ? name.toLowerCase() : name
  }

  #tableName(tokens: Tokens): TableName {
    const first = this.#folded(tokens.name())
    return tokens.take('.')
      ? { namespace: first, name: this.#folded(tokens.name()) }
      : { namespace: this.#database, name: first }
  }

  #find({ namespace, name }: TableName): TableDefinition | string | undefined {
    return this.#tables.get(this.#folded(namespace))?.get(this.#folded(name))
  }

  #effect(type: Effect['type'], table: TableName): Effect {
    const found = this.#find(table)
    return {
      type,
      database: table.namespace,
      table,
      definition: typeof found === 'string' ? undefined : found,
    }
  }

  #editor(table: TableName, old?: TableDefinition): TableEditor {
    const charset = this.#charsets.get(table.namespace) ?? this.#serverCharset
    return new TableEditor(old ?? { ...table, charset, columns: [], indexes: [] }, charset)
  }

  #edit(type: Effect['type'], table: TableName, edit: () => TableEditor): Effect {
    const tables = this.#tables.get(table.namespace) ?? new Map<string, TableDefinition | string>()
    this.#tables.set(table.namespace, tables)
    const previous = type === 'CREATE' ? undefined : this.#effect(type, table).definition
    try {
      tables.set(table.name, edit().finish(table))
    } catch (error) {
      if (!(error instanceof SyntaxError || error instanceof ConnectError)) throw error
      if (typeof tables.get(table.name) !== 'string')
        tables.set(table.name, `a DDL statement was not understood (${error.message})`)
    }
    return { ...this.#effect(type, table), previous }
  }

  /** A sequence of MariaDB gets no columns. */
  #create(table: TableName, tokens: Tokens): TableEditor {
    const items = tokens.list() ?? []
    const first = items[0] ?? tokens
    if (first.take('LIKE')) return this.#editor(table, this.get(this.#tableName(first)))
    const editor = this.#editor(table)
    for (const item of items) editor.add(item)
    editor.setOptions(tokens)
    return editor
  }

  /** `ignores` is MariaDB's ALTER IGNORE, which cuts values and deletes duplicates. */
  #alter(
    table: TableName,
    tokens: Tokens,
    { isStrict, ignores }: { isStrict: boolean; ignores: boolean },
  ): Effect[] {
    if (tokens.take('NOWAIT', 'WAIT') === 'WAIT') tokens.next()
    const clauses = tokens.clauses()
    const renaming = clauses.find(
      (clause) =>
        !clause.sees('RENAME COLUMN', 'RENAME INDEX', 'RENAME KEY') &&
        clause.take('RENAME TO', 'RENAME AS', 'RENAME =', 'RENAME'),
    )
    const target = renaming ? this.#tableName(renaming) : table
    const has = (...phrases: string[]): boolean => clauses.some((clause) => clause.sees(...phrases))
    const swapsRows = has('EXCHANGE PARTITION', 'IMPORT TABLESPACE', 'IMPORT PARTITION')
    const isRenamed = idOf(target) !== idOf(table)
    const replaces = isRenamed && this.#claimName(target, table)
    const removesRows =
      replaces || swapsRows || has('DROP PARTITION', 'TRUNCATE PARTITION', 'CONVERT PARTITION')
    const addsRows = swapsRows || isRenamed || has('CONVERT TABLE')
    const implied = clauses.flatMap((clause) => this.#movePartition(table, clause) ?? [])
    let edited: TableEditor | undefined
    const effect = this.#edit('ALTER', target, () => {
      const editor = this.#editor(table, this.get(table))
      for (const clause of clauses) editor.alter(clause)
      return (edited = editor)
    })
    if (isRenamed) this.#drop(table)
    const columns = edited && {
      alteredColumns: edited.listAltered(isStrict && !ignores),
      droppedColumns: edited.droppedColumns,
    }
    const losesDuplicates = ignores && edited?.addsUniqueIndex === true
    return [
      { ...effect, ...columns, removesRows: removesRows || losesDuplicates, addsRows },
      ...implied.map((other) => ({ ...other, isImplied: true })),
    ]
  }

  /** The effect on the other table of a clause that moves rows to or from a partition. */
  #movePartition(table: TableName, clause: Tokens): Effect | undefined {
    const phrase = clause.take('EXCHANGE PARTITION', 'CONVERT PARTITION', 'CONVERT TABLE')
    if (phrase === undefined) return undefined
    if (phrase === 'CONVERT TABLE') return this.#drop(this.#tableName(clause))
    clause.skipPast('WITH TABLE', 'TO TABLE')
    const other = this.#tableName(clause)
    if (phrase === 'EXCHANGE PARTITION')
      return { ...this.#effect('ALTER', other), removesRows: true, addsRows: true }
    const removesRows = this.#claimName(other)
    const created = this.#edit('CREATE', other, () => this.#editor(other, this.get(table)))
    return { ...created, removesRows, addsRows: true }
  }

  /** The old name is unknown if it is that of a view. */
  #rename(tokens: Tokens): Effect[] {
    const table = this.#tableName(tokens)
    if (!this.#find(table)) return []
    tokens.skipPast('TO')
    const target = this.#tableName(tokens)
    const effect = this.#edit('ALTER', target, () => this.#editor(table, this.get(table)))
    this.#drop(table)
    const previous = SHADOW_NAME.test(table.name) ? this.#vacated.get(idOf(target)) : undefined
    const alteredColumns = retypedColumns(previous, effect.definition)
    const removesRows = this.#claimName(target, table)
    const ddl = `RENAME TABLE ${quoted(table)} TO ${quoted(target)}`
    return [{ ...effect, previous, alteredColumns, addsRows: true, removesRows, ddl }]
  }

  #drop(table: TableName, condition?: string): Effect {
    const { definition } = this.#effect('DROP', table)
    const removesRows = this.#tables.get(table.namespace)?.delete(table.name) ?? false
    if (removesRows) this.#vacated.set(idOf(table), definition)
    return {
      ...this.#effect('DROP', table),
      removesRows,
      ddl: ['DROP TABLE', condition, quoted(table)].filter(Boolean).join(' '),
    }
  }

  #changeIndex(command: string, tokens: Tokens, keepsExisting: boolean): Effect {
    const name = tokens.name()
    tokens.skipPast('ON')
    const table = this.#tableName(tokens)
    return this.#edit(command === 'CREATE UNIQUE INDEX' ? 'ALTER' : 'OTHER', table, () => {
      const editor = this.#editor(table, this.get(table))
      if (command === 'DROP INDEX') editor.dropIndex(name)
      if (command === 'CREATE UNIQUE INDEX') editor.addUniqueIndex(name, tokens, keepsExisting)
      return editor
    })
  }

  #changeDatabase(
    verb: string,
    tokens: Tokens,
    keepsExisting: boolean,
    serverCharset: string,
  ): Effect[] {
    const database =
      verb === 'ALTER' && tokens.sees('DEFAULT', 'CHARACTER', 'CHARSET', 'COLLATE')
        ? this.#database
        : this.#folded(tokens.name())
    if (keepsExisting && this.#charsets.has(database)) return [{ type: 'OTHER', database }]
    const names = verb === 'ALTER' ? [] : [...(this.#tables.get(database)?.keys() ?? [])]
    const drops = names.map((name) => ({
      ...this.#drop({ namespace: database, name }),
      isImplied: true,
    }))
    if (verb === 'DROP') this.#charsets.delete(database)
    if (verb === 'CREATE') this.#charsets.set(database, serverCharset)
    const charset = charsetAmong(tokens)
    if (charset !== undefined)
      this.#charsets.set(database, charset === 'default' ? serverCharset : charset)
    return [{ type: 'OTHER', database }, ...drops]
  }
}
