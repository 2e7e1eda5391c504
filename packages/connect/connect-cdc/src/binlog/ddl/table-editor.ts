import type { TableName } from '../../table.ts'
import {
  charsetAmong,
  hasCharset,
  holdsAll,
  keepsValues,
  readColumn,
  readConstant,
} from './column.ts'
import type { ColumnClause, ColumnDefinition } from './column.ts'
import type { Tokens } from './tokens.ts'
import { typeNamed } from './type-names.ts'

interface UniqueIndex {
  /** `PRIMARY` for the primary key. */
  name: string
  columns: string[]
}

export interface TableDefinition extends TableName {
  readonly charset: string
  readonly columns: readonly ColumnDefinition[]
  readonly indexes: readonly UniqueIndex[]
  /** The columns that ALTER TABLE has added without values, and that have had no default since. */
  readonly bare?: readonly string[]
}

/** The words that begin something other than a column after ADD, DROP or ALTER. */
const NOT_A_COLUMN =
  'CONSTRAINT,PRIMARY,UNIQUE,INDEX,KEY,FULLTEXT,SPATIAL,FOREIGN,CHECK,PARTITION,VECTOR INDEX,VECTOR KEY,PERIOD FOR,PERIOD IF,SYSTEM VERSIONING'.split(
    ',',
  )

const isNamed =
  (name: string) =>
  (item: { readonly name: string }): boolean =>
    item.name.toLowerCase() === name.toLowerCase()

/** As in the server, the indexes after `a` become `a_2`, `a_3` and so on. */
function withFreeName(index: UniqueIndex, others: readonly UniqueIndex[]): UniqueIndex {
  let { name } = index
  for (let count = 2; others.some(isNamed(name)); count++) name = `${index.name}_${count}`
  return { ...index, name }
}

/** The primary key, or else the first unique index without optional columns. */
export function resolveKey({ columns, indexes }: TableDefinition): string[] {
  const isRequired = (name: string): boolean => columns.find(isNamed(name))?.optional === false
  const index =
    indexes.find(isNamed('PRIMARY')) ??
    indexes.find((candidate) => candidate.columns.every(isRequired))
  return index?.columns.flatMap((name) => columns.find(isNamed(name))?.name ?? []) ?? []
}

/**
 * Applies the clauses of one CREATE TABLE or ALTER TABLE. As in the server, DROP, CHANGE and RENAME
 * refer to the old names of columns, and AFTER and indexes to the new ones. Its methods throw a
 * SyntaxError.
 */
export class TableEditor {
  readonly #old: TableDefinition
  readonly #databaseCharset: string
  /** The remaining old columns by their old definition. */
  readonly #kept: Map<ColumnDefinition, ColumnDefinition>
  /** The clauses that add or move a column. */
  readonly #placed: ColumnClause[] = []
  /** The columns to which the statement gives values. */
  readonly #filled = new Set<ColumnDefinition>()
  readonly #newIndexes: UniqueIndex[] = []
  /** The new indexes that the server names after their first column. */
  readonly #unnamed = new Set<UniqueIndex>()
  #oldIndexes: UniqueIndex[]
  /** The character sets that the statement gives to the table, and to all its columns. */
  #charset: string | undefined
  #convertedCharset: string | undefined

  constructor(old: TableDefinition, databaseCharset: string) {
    this.#old = old
    this.#databaseCharset = databaseCharset
    this.#kept = new Map(old.columns.map((column) => [column, { ...column }]))
    this.#oldIndexes = [...old.indexes]
  }

  /** A column or an index. */
  add(tokens: Tokens, unlessExists = false): void {
    if (tokens.sees(...NOT_A_COLUMN)) return this.#addIndex(tokens)
    const clause = readColumn(tokens)
    const existing = [...this.#old.columns, ...this.#placed.map(({ column }) => column)]
    if (unlessExists && existing.some(isNamed(clause.column.name))) return
    this.#placed.push(clause)
    this.#addKey(clause)
    const { column, hasDefault, isGenerated } = clause
    // A required column gets the zero of its type.
    const hasValues = hasDefault === true || isGenerated === true || !column.optional
    if (hasValues) this.#filled.add(column)
  }

  /** After `finish`: the columns in which existing rows have other values, or another name. */
  listAltered(isStrict: boolean): string[] {
    const isKept = (old: ColumnDefinition, column: ColumnDefinition): boolean =>
      old.name === column.name && keepsValues(old, column) && (isStrict || holdsAll(old, column))
    const changed = [...this.#kept]
      .filter(([old, column]) => !isKept(old, column))
      .map(([, column]) => column)
    return [...this.#filled, ...changed].map(({ name }) => name)
  }

  /** The old columns that the statement drops, even if it adds others with their names. */
  get droppedColumns(): string[] {
    return this.#old.columns.filter((column) => !this.#kept.has(column)).map(({ name }) => name)
  }

  get addsUniqueIndex(): boolean {
    return this.#newIndexes.length > 0
  }

  alter(tokens: Tokens): void {
    const verb = tokens.take('ADD', 'DROP', 'CHANGE', 'MODIFY', 'ALTER', 'RENAME')
    if (!verb) return this.setOptions(tokens)
    if (verb !== 'ADD' && tokens.sees(...NOT_A_COLUMN)) return this.#alterIndex(verb, tokens)
    tokens.take('COLUMN')
    const isConditional = tokens.take('IF EXISTS', 'IF NOT EXISTS') !== undefined
    if (verb === 'ADD')
      return (tokens.list() ?? [tokens]).forEach((item) => this.add(item, isConditional))
    const name = verb === 'MODIFY' ? (tokens.peek()?.text ?? '') : tokens.name()
    const old = [...this.#kept.keys()].find(isNamed(name))
    const column = old
      ? this.#kept.get(old)
      : this.#placed.map((placed) => placed.column).find(isNamed(name))
    const redefines = verb === 'MODIFY' || verb === 'CHANGE'
    const redefinesAdded = redefines && !old && !isConditional
    if (column && verb === 'ALTER') {
      if (tokens.take('SET DEFAULT')) column.constant = readConstant(tokens, column.kind)
      else if (tokens.take('DROP DEFAULT')) column.constant = undefined
    } else if (column && redefinesAdded) {
      // MariaDB lets a statement redefine a column that it has just added.
      this.#placed.splice(
        this.#placed.findIndex((placed) => placed.column === column),
        1,
      )
      this.add(tokens)
    } else if (!old || !column) {
      if (!isConditional) throw new SyntaxError(`the table has no column ${name}`)
    } else if (verb === 'DROP') this.#kept.delete(old)
    else if (tokens.take('TO')) column.name = tokens.name()
    else {
      const clause = readColumn(tokens)
      this.#kept.set(old, clause.column)
      if (clause.isGenerated) this.#filled.add(clause.column)
      if (clause.after !== undefined) this.#placed.push(clause)
      this.#addKey(clause)
    }
  }

  /** Of the table options, only the character set affects events. */
  setOptions(tokens: Tokens): void {
    const converts = tokens.take('CONVERT TO')
    const charset = charsetAmong(tokens)?.replace('default', this.#databaseCharset)
    if (converts) this.#convertedCharset = charset
    else this.#charset = charset ?? this.#charset
  }

  /** `tokens` are before the list of columns. An index on an expression is ignored. */
  addUniqueIndex(name: string | undefined, tokens: Tokens, unlessExists = false): void {
    while (!tokens.peek()?.inside) tokens.next()
    const columns = tokens.list()?.map((part) => part.next().text) ?? []
    const index = { name: name ?? columns[0] ?? '', columns }
    // In MariaDB 10.11 an index exists for IF NOT EXISTS even if the same statement drops it.
    if (unlessExists && [...this.#old.indexes, ...this.#newIndexes].some(isNamed(index.name)))
      return
    if (columns.includes('')) return
    this.#newIndexes.push(index)
    if (name === undefined) this.#unnamed.add(index)
  }

  dropIndex(name: string): void {
    this.#oldIndexes = this.#oldIndexes.filter((index) => !isNamed(name)(index))
  }

  finish({ namespace, name }: TableName): TableDefinition {
    let columns = [...this.#kept.values()]
    for (const { column, after } of this.#placed) {
      columns = columns.filter((other) => other !== column)
      const place =
        after === undefined
          ? columns.length
          : after === null
            ? 0
            : columns.findIndex(isNamed(after)) + 1
      if (after && place === 0) throw new SyntaxError(`the table has no column ${after}`)
      columns.splice(place, 0, column)
    }
    const newName = (old: string): string[] =>
      [...this.#kept].flatMap(([was, is]) => (isNamed(old)(was) ? [is.name] : []))
    const renamed = this.#oldIndexes.map((index) => ({
      ...index,
      columns: index.columns.flatMap(newName),
    }))
    const indexes = renamed.filter((index) => index.columns.length > 0)
    for (const index of this.#newIndexes)
      indexes.push(this.#unnamed.has(index) ? withFreeName(index, indexes) : index)
    const primary = indexes.find(isNamed('PRIMARY'))?.columns ?? []
    const charset = this.#charset ?? this.#convertedCharset ?? this.#old.charset
    for (const column of columns) {
      if (hasCharset(column)) column.charset = this.#convertedCharset ?? column.charset ?? charset
      if (column.kind === 'text' && column.charset === 'binary')
        Object.assign(column, typeNamed('VARBINARY'), { typeName: 'VARBINARY' })
      if (primary.some((keyColumn) => isNamed(keyColumn)(column))) column.optional = false
    }
    const isBare = (column: ColumnDefinition): boolean =>
      this.#old.columns.some(isNamed(column.name))
        ? this.#old.bare?.includes(column.name) === true
        : this.#old.columns.length > 0 && !this.#filled.has(column)
    const bare = columns
      .filter((column) => column.constant === undefined && isBare(column))
      .map((column) => column.name)
    return { namespace, name, charset, columns, indexes, ...(bare.length > 0 && { bare }) }
  }

  #addKey({ key, column }: ColumnClause): void {
    if (!key) return
    const index = { name: key === 'primary' ? 'PRIMARY' : column.name, columns: [column.name] }
    this.#newIndexes.push(index)
    if (key === 'unique') this.#unnamed.add(index)
  }

  #addIndex(tokens: Tokens): void {
    const constraint =
      tokens.take('CONSTRAINT') && !tokens.sees(...NOT_A_COLUMN) ? tokens.name() : undefined
    if (tokens.take('PRIMARY KEY'))
      this.addUniqueIndex('PRIMARY', tokens, tokens.take('IF NOT EXISTS') !== undefined)
    else if (tokens.take('UNIQUE INDEX', 'UNIQUE KEY', 'UNIQUE')) {
      const unlessExists = tokens.take('IF NOT EXISTS') !== undefined
      this.addUniqueIndex(
        tokens.peek()?.inside || tokens.sees('USING') ? constraint : tokens.name(),
        tokens,
        unlessExists,
      )
    }
  }

  #alterIndex(verb: string, tokens: Tokens): void {
    if (tokens.take('PRIMARY KEY')) this.dropIndex('PRIMARY')
    if (!tokens.take('INDEX', 'KEY', 'CONSTRAINT')) return
    tokens.take('IF EXISTS')
    const old = tokens.name()
    if (verb === 'DROP') this.dropIndex(old)
    if (!tokens.take('TO')) return
    const name = tokens.name()
    this.#oldIndexes = this.#oldIndexes.map((index) =>
      isNamed(old)(index) ? { ...index, name } : index,
    )
  }
}
