import { listed, nearestName } from '@samsa/stdx'
import { convertTimeLiterals } from '../expressions/time-literals.ts'
import { SqlError } from '../sql-error.ts'
import { listNodes, mapChildren } from '../syntax/expression.ts'
import type { ColumnReference, Expression, Located } from '../syntax/expression.ts'
import { printName } from '../syntax/print.ts'
import type { SqlType } from '../types/sql-type.ts'
import { isWindowBound } from './source-columns.ts'

/** A column that a query can name. */
export interface ScopeColumn {
  /** The name or alias of its source. The key that a join makes has none. */
  readonly source: string | undefined
  readonly name: string
  /** Its name in the plan. */
  readonly id: string
  readonly type: SqlType
  readonly role: 'key' | 'value' | 'window' | 'pseudo'
}

export const reference = (id: string, { at }: Located = {}): ColumnReference => ({
  kind: 'column',
  name: id,
  isResolved: true,
  ...(at && { at }),
})

/** Returns the names of the columns in an expression. */
export function listColumns(expression: Expression): string[] {
  return listNodes(expression).flatMap((node) => (node.kind === 'column' ? [node.name] : []))
}

/** The columns of a query's FROM. */
export class Scope {
  readonly columns: readonly ScopeColumn[]
  /** The names or aliases of the sources. */
  readonly sources: readonly string[]
  readonly #byName: ReadonlyMap<string, readonly ScopeColumn[]>

  constructor(columns: readonly ScopeColumn[]) {
    this.columns = columns
    this.#byName = Map.groupBy(columns, ({ name }) => name)
    this.sources = [...new Set(columns.flatMap(({ source }) => source ?? []))]
  }

  get isJoin(): boolean {
    return this.sources.length > 1
  }

  /** Replaces the names of columns by their ids. Throws for an unknown or ambiguous one. */
  resolve(expression: Expression): Expression {
    const visit = (node: Expression): Expression =>
      node.kind === 'column' ? reference(this.find(node).id, node) : mapChildren(node, visit)
    return visit(convertTimeLiterals(expression))
  }

  find(column: ColumnReference): ScopeColumn {
    const { name, source, at } = column
    const named = this.#byName.get(name) ?? []
    const [found, ...others] = named.filter((one) => source === undefined || one.source === source)
    if (found === undefined) {
      const candidates = source === undefined ? this.columns : this.of(source, column)
      throw new SqlError(`There is no column ${printName(name)}${source ? ` in ${source}` : ''}.`, {
        at,
        suggestion: suggestColumn(name, candidates),
      })
    }
    if (others.length === 0) return found
    const choices = [found, ...others].map(({ id }) => id)
    throw new SqlError(`Several sources have a column ${printName(name)}.`, {
      at,
      suggestion: `Write ${choices.join(' or ')}.`,
    })
  }

  /** Returns the columns of one source. */
  of(source: string, { at }: Located): ScopeColumn[] {
    if (this.sources.includes(source))
      return this.columns.filter((column) => column.source === source)
    const isColumn = this.columns.some(({ name }) => name === source)
    throw new SqlError(`FROM has no source or alias ${printName(source)}.`, {
      at,
      suggestion: isColumn
        ? `For a field of a struct, write ${printName(source)}->field.`
        : `It has ${listed(this.sources.map(printName))}.`,
    })
  }

  /** The name of a column in the result. In a join, a shared name starts with that of its source. */
  outputName({ source, name }: ScopeColumn, isFromStar = false): string {
    const isShared = this.#byName.get(name)?.some((other) => other.source !== source) === true
    const needsSource = this.isJoin && source !== undefined && (isFromStar || isShared)
    return needsSource ? `${source}_${name}` : name
  }
}

function suggestColumn(name: string, columns: readonly ScopeColumn[]): string {
  if (isWindowBound(name))
    return 'A windowed source has it, and so do SELECT and HAVING of a query with a WINDOW, outside its aggregates.'
  const names = columns.map((column) => column.name)
  const otherCase = names.find((known) => known.toUpperCase() === name.toUpperCase())
  const nearest = otherCase ?? nearestName(name, names)
  if (nearest !== undefined) return `Did you mean ${printName(nearest)}?`
  if (name !== name.toUpperCase()) return 'If it is meant as a string, it needs single quotes.'
  const declared = columns.filter(({ role }) => role !== 'pseudo').map((column) => column.name)
  return `The columns are ${listed([...new Set(declared)].map(printName))}.`
}
