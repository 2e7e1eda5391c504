import { checkLimit } from '../limits.ts'
import { SqlError } from '../sql-error.ts'
import type { Expression, Located } from '../syntax/expression.ts'
import type { Query, SelectItem } from '../syntax/query.ts'
import { printType } from '../types/sql-type.ts'
import { GeneratedNames } from './generated-names.ts'
import type { Input } from './joins.ts'
import type { Computed } from './plan.ts'
import type { ScopeColumn } from './scope.ts'
import { isSystemColumn, isWindowBound } from './source-columns.ts'
import type { Planner } from './stage.ts'

/** A column of the result. Its expression still has the names that the user wrote. */
export type Selected = Computed & Located

const nameOf = ({ source, name }: ScopeColumn, { at }: Located): Expression => ({
  kind: 'column',
  name,
  ...(source !== undefined && { source }),
  ...(at && { at }),
})

/** Expands the stars of SELECT, and names each column. */
export function listSelected(planner: Planner, input: Input, query: Query): Selected[] {
  const { scope, stage } = input
  const names = new GeneratedNames(scope.columns.map(({ name }) => name))
  const generate = (expression: Expression): string =>
    expression.kind === 'field' ? names.like(expression.name) : names.unnamed()
  const nameFor = (expression: Expression): string => {
    if (expression.kind !== 'column') return generate(expression)
    const isOfNewWindow = query.window !== undefined && isWindowBound(expression.name)
    return isOfNewWindow ? expression.name : scope.outputName(scope.find(expression))
  }
  const expand = (item: SelectItem): Computed[] => {
    if (item.kind === 'all') return expandStar(planner, input, query, item, generate)
    if (item.kind === 'expression')
      return [{ name: item.alias ?? nameFor(item.expression), expression: item.expression }]
    const type = planner.typeOf(scope.resolve(item.struct), stage)
    if (type.kind !== 'STRUCT')
      throw new SqlError(`->* needs a STRUCT, not ${printType(type)}.`, { at: item.at })
    return type.fields.map(({ name }) => ({
      name,
      expression: { kind: 'field', operand: item.struct, name },
    }))
  }
  const selected: Selected[] = []
  for (const item of query.select) {
    for (const column of expand(item)) selected.push({ ...column, ...(item.at && { at: item.at }) })
    checkLimit('columns', selected.length, item.at)
  }
  return selected
}

function expandStar(
  planner: Planner,
  { scope }: Input,
  { partitionBy }: Query,
  star: SelectItem & { kind: 'all' },
  generate: (expression: Expression) => string,
): Computed[] {
  const columns = star.source === undefined ? scope.columns : scope.of(star.source, star)
  const select = (column: ScopeColumn): Computed => ({
    name: scope.outputName(column, true),
    expression: nameOf(column, star),
  })
  const newKeys = partitionBy.filter((key) => key.kind !== 'literal' || key.type !== 'NULL')
  if (partitionBy.length === 0) {
    const hasBounds = scope.isJoin || !planner.isPersistent
    return columns
      .filter(({ role }) => role !== 'pseudo' && (role !== 'window' || hasBounds))
      .map(select)
  }
  // As in ksqlDB, the old keys follow the values, and a join has the pseudo columns of its sources.
  const keyColumns = newKeys.map((key) => (key.kind === 'column' ? scope.find(key) : undefined))
  const keys = newKeys.flatMap((expression, index) => {
    const column = keyColumns[index]
    if (column !== undefined) return columns.includes(column) ? [select(column)] : []
    return star.source === undefined || !scope.isJoin
      ? [{ name: generate(expression), expression }]
      : []
  })
  const order = ['value', 'pseudo', 'key', 'window']
  const sources = [...scope.sources, undefined]
  const others = sources.flatMap((source) =>
    order.flatMap((role) =>
      columns.filter((column) => column.source === source && column.role === role),
    ),
  )
  const rest = others.filter((column) => !keyColumns.includes(column)).map(select)
  return [...keys, ...rest.filter(({ name }) => !isSystemColumn(name))]
}
