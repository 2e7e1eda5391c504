// Decides which tables and columns are compared with which.
import { ConnectError } from '@samsa/connect'
import type {
  QualifiedName,
  Reading,
  SelectedField,
  Side,
  SideColumn,
  SideTable,
} from '@samsa/connect'
import { unlessThrown } from '@samsa/stdx'
import type { TableResult, VerifyRequest } from './request.ts'
import { Routes } from './routes.ts'
import { SideRows } from './side-rows.ts'

/** A table of the copy, and the tables of the source that fill it. */
export interface TablePair {
  readonly source: SideRows
  readonly copy: SideRows
  /** The names in the source. */
  readonly tableIds: readonly string[]
  readonly keyNames: readonly string[]
  readonly valueNames: readonly string[]
  /** Whether records or the copy have a column that is not compared. */
  readonly isPartial: boolean
  readonly result: TableResult
}

interface Origin {
  readonly table: SideTable
  readonly topic: string
  readonly copy: QualifiedName
}

interface ColumnPair {
  readonly source: SideColumn
  readonly copy: SideColumn | undefined
  readonly copyName: string
}

const idOf = (name: QualifiedName): string => name.join('.')
const isNamed = (name: QualifiedName, text: string): boolean =>
  [idOf(name), name.at(-1)].includes(text)

function splitAssignment(text: string): [string, string | undefined] {
  const at = text.indexOf('=')
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)]
}

export class Planner {
  readonly notes: string[] = []
  /** All tables that the source connector reads. */
  readonly captured: string[] = []
  /** Their topics. */
  readonly topics = new Set<string>()
  readonly #request: VerifyRequest
  readonly #source: Side
  readonly #copy: Side
  readonly #routes: Routes | undefined
  /** The keys and ignored columns of the request that no table has had yet. */
  readonly #unused: Set<string>

  constructor(request: VerifyRequest) {
    this.#request = request
    this.#source = request.source
    this.#copy = request.copy
    this.#routes = request.pipeline && new Routes(request.pipeline)
    this.#unused = new Set([...request.keys, ...request.ignoredColumns])
  }

  /** Throws a ConnectError if the request names what does not exist, or leaves nothing. */
  async plan(): Promise<TablePair[]> {
    const origins = await this.#origins()
    if (origins.length === 0)
      throw new ConnectError(['There is no table to compare', ...this.notes].join('. '))
    const pairs: TablePair[] = []
    for (const same of Map.groupBy(origins, ({ copy }) => idOf(copy)).values())
      pairs.push(await this.#pair(same))
    if (this.#unused.size > 0)
      throw new ConnectError(`No compared table matches ${[...this.#unused].join(', ')}`)
    return pairs
  }

  async #origins(): Promise<Origin[]> {
    const routes = this.#routes
    const chosen = this.#request.tables.map(splitAssignment)
    const tables = await this.#source.tables(this.#request.pipeline?.source.publication)
    tables.sort((left, right) => (idOf(left.name) < idOf(right.name) ? -1 : 1))
    const absent = chosen.find(([text]) => !tables.some(({ name }) => isNamed(name, text)))
    if (absent) throw new ConnectError(`The source has no table ${absent[0]}`)
    if (routes?.unknown.length) {
      const problem = `The effect of the transforms ${routes.unknown.join(', ')} is unknown`
      if (chosen.length === 0)
        throw new ConnectError(`${problem}: name the tables with --table TABLE=COPY`)
      this.notes.push(`${problem}. Leave out the columns that they change with --ignore-column.`)
    }
    const unread: string[] = []
    const origins = tables.flatMap((table): Origin[] => {
      const choice = chosen.find(([text]) => isNamed(table.name, text))
      const topic = routes?.topicOf(table)
      if (topic !== undefined) {
        this.captured.push(idOf(table.name))
        this.topics.add(topic)
      }
      if (chosen.length > 0 && !choice) return []
      if (choice?.[1]) return [{ table, topic: topic ?? '', copy: choice[1].split('.') }]
      if (!routes)
        return table.isView && !choice ? [] : [{ table, topic: '', copy: this.#sameName(table) }]
      if (topic !== undefined && routes.isRead(topic)) {
        const copies = routes.copiesOf(table.name, topic, this.#source, this.#copy)
        if (copies.length > 0) return copies.map((copy) => ({ table, topic, copy }))
      }
      if (choice) throw new ConnectError(`The connectors do not copy ${idOf(table.name)}`)
      if (topic !== undefined) unread.push(idOf(table.name))
      return []
    })
    if (unread.length > 0) this.notes.push(`The sink does not read ${unread.join(', ')}.`)
    return chosen.length === 0 ? origins : [...origins, ...this.#sharers(origins, tables)]
  }

  /** The other tables that fill these copies. Without them, their rows would count as extra. */
  #sharers(origins: readonly Origin[], tables: readonly SideTable[]): Origin[] {
    const routes = this.#routes
    const routed = (table: SideTable): Origin[] => {
      const topic = routes?.topicOf(table)
      if (topic === undefined || !routes?.isRead(topic)) return []
      const copies = unlessThrown(() =>
        routes.copiesOf(table.name, topic, this.#source, this.#copy),
      )
      return (copies ?? []).map((copy) => ({ table, topic, copy }))
    }
    const filled = origins
      .filter(({ table, copy }) => routed(table).some((own) => idOf(own.copy) === idOf(copy)))
      .map(({ copy }) => idOf(copy))
    return tables
      .filter((table) => !origins.some((origin) => origin.table === table))
      .flatMap(routed)
      .filter(({ copy }) => filled.includes(idOf(copy)))
  }

  #sameName({ name }: SideTable): QualifiedName {
    const hasSchemas = [this.#source, this.#copy].every(({ product }) => product === 'postgresql')
    return hasSchemas ? name : name.slice(-1)
  }

  async #pair(origins: readonly Origin[]): Promise<TablePair> {
    const { table, topic, copy: copyName } = origins[0]!
    const sources = origins.map((origin) => origin.table)
    const copyColumns = await this.#copy.columns(copyName)
    const isFilled = ({ name, keyPosition }: SideColumn): boolean =>
      this.#routes?.columnOf(table.name, topic, name, keyPosition > 0) !== undefined
    const sourceColumns = await this.#source.columns(table.name, copyColumns.filter(isFilled))
    if (sourceColumns.length === 0)
      throw new ConnectError(`The user may not read the columns of ${idOf(table.name)}`)
    const exists = copyColumns.length > 0
    const notes = exists ? [] : [`The copy has no table ${idOf(copyName)}.`]
    if (await this.#source.mayHideRows?.(table.name))
      notes.push('Row-level security may hide rows of the source from this user.')
    if (exists && (await this.#copy.mayHideRows?.(copyName)))
      notes.push('Row-level security may hide rows of the copy from this user.')
    if (table.filter) notes.push(`The publication has only the rows where ${table.filter}.`)

    const omitted: string[] = []
    const columns = sourceColumns.flatMap((source): ColumnPair[] => {
      const name = this.#copyColumnName(table, topic, source)
      if (name === undefined) omitted.push(source.name)
      else
        return [{ source, copy: exists ? findColumn(copyColumns, name) : source, copyName: name }]
      return []
    })
    if (omitted.length > 0) notes.push(`Not compared: ${omitted.join(', ')}.`)
    const absent = columns.filter(({ copy }) => !copy).map(({ source }) => source.name)
    if (absent.length > 0) notes.push(`The copy has no column for ${absent.join(', ')}.`)
    const keys = this.#chooseKeys(table.name, columns, copyColumns)
    if (keys.length === 0)
      notes.push('Without a key only the whole tables are compared. Name one with --key.')
    const values = columns.filter((pair) => !keys.includes(pair))
    const rows = (side: 'source' | 'copy', tables: readonly SideTable[]): SideRows => {
      const field = (pair: ColumnPair): SelectedField => ({
        name: side === 'source' ? pair.source.name : pair.copyName,
        column: pair[side],
        reading: this.#reading(pair),
      })
      const fields = { keys: keys.map(field), values: values.map(field) }
      return new SideRows(this.#request[side], { tables, ...fields })
    }
    const isSent = (name: string): boolean =>
      table.columns?.includes(name) !== false &&
      this.#request.pipeline?.source.fieldOf(table.name, name) !== undefined
    return {
      source: rows('source', sources),
      copy: rows('copy', [{ ...(await this.#copyTable(copyName)), isMissing: !exists }]),
      tableIds: sources.map(({ name }) => idOf(name)),
      isPartial: omitted.some((name) => isSent(name) || findColumn(copyColumns, name)),
      keyNames: keys.map(({ source }) => source.name),
      valueNames: values.map(({ source }) => source.name),
      result: {
        source: sources.map(({ name }) => idOf(name)).join(', '),
        copy: idOf(copyName),
        rows: 0,
        isComplete: true,
        differences: [],
        notes,
      },
    }
  }

  async #copyTable(name: QualifiedName): Promise<SideTable> {
    const listed = (await this.#copy.tables()).filter((table) => isNamed(table.name, idOf(name)))
    return { ...(listed.length === 1 ? listed[0] : {}), name, isView: false }
  }

  /** Returns undefined for a column that is not compared. */
  #copyColumnName(table: SideTable, topic: string, column: SideColumn): string | undefined {
    const { name, keyPosition } = column
    const ignoring = this.#request.ignoredColumns.filter(
      (text) =>
        text === name ||
        (text.endsWith(`.${name}`) && isNamed(table.name, text.slice(0, -name.length - 1))),
    )
    for (const text of ignoring) this.#unused.delete(text)
    if (ignoring.length > 0 || table.columns?.includes(name) === false) return undefined
    return this.#routes ? this.#routes.columnOf(table.name, topic, name, keyPosition > 0) : name
  }

  /** The key of the request, else the source's primary key, else the copy's. */
  #chooseKeys(
    table: QualifiedName,
    columns: readonly ColumnPair[],
    copyColumns: readonly SideColumn[],
  ): ColumnPair[] {
    const given = this.#request.keys.find((text) => isNamed(table, splitAssignment(text)[0]))
    if (given !== undefined) {
      this.#unused.delete(given)
      return (splitAssignment(given)[1] ?? '').split(',').map((name) => {
        const found = columns.find(({ source, copy }) => source.name === name && copy)
        if (found) return found
        throw new ConnectError(`The key ${given} needs the column "${name}" in both tables`)
      })
    }
    const primaryKey = (side: 'source' | 'copy'): ColumnPair[] =>
      columns
        .filter((pair) => pair[side]?.keyPosition)
        .sort((left, right) => left[side]!.keyPosition - right[side]!.keyPosition)
    const [own, other] = [primaryKey('source'), primaryKey('copy')]
    if (own.length > 0 && own.every(({ copy }) => copy)) return own
    return other.length === copyColumns.filter(({ keyPosition }) => keyPosition).length ? other : []
  }

  /** Columns of one type must have the same text. Otherwise the source's type says what counts. */
  #reading({ source, copy }: ColumnPair): Reading {
    const { product, hasStrictTypes } = this.#source
    const isSameType = product === this.#copy.product && source.type === copy?.type
    return isSameType && hasStrictTypes ? { family: 'text' } : source.reading
  }
}

function findColumn(columns: readonly SideColumn[], name: string): SideColumn | undefined {
  return (
    columns.find((column) => column.name === name) ??
    columns.find((column) => column.name.toLowerCase() === name.toLowerCase())
  )
}
