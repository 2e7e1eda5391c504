// A table can be joined by the columns and fields of its key, if the join names all of them. Those
// are then as unique as the key itself, so the table can get them as its new key.
import type { Expression } from '../syntax/expression.ts'
import type { SqlType } from '../types/sql-type.ts'
import { listColumns } from './scope.ts'
import { isSameExpression } from './stage.ts'
import type { Stage } from './stage.ts'

/** Returns the columns of the key, if the expressions have all of it and nothing else. */
export function coveredKey(
  { key }: Stage,
  expressions: readonly Expression[],
): string[] | undefined {
  const flatten = (node: Expression): Expression[] =>
    node.kind === 'struct' ? node.fields.flatMap(({ value }) => flatten(value)) : [node]
  const parts = expressions.flatMap(flatten)
  const isCovered = (operand: Expression, type: SqlType): boolean =>
    parts.some((part) => isSameExpression(part, operand)) ||
    (type.kind === 'STRUCT' &&
      type.fields.every((field) =>
        isCovered({ kind: 'field', operand, name: field.name }, field.type),
      ))
  const columns = key.flatMap(({ equals, type }) => {
    const found = equals.find((equal) => equal.kind === 'column' && isCovered(equal, type))
    return found === undefined ? [] : listColumns(found)
  })
  const hasOnlyKey = parts.flatMap(listColumns).every((name) => columns.includes(name))
  return columns.length === key.length && hasOnlyKey ? columns : undefined
}

/** One key for the sides of several equations. It is NULL if one is, since NULL equals nothing. */
export function combinedKey(parts: readonly Expression[]): Expression {
  const [first] = parts
  if (first !== undefined && parts.length === 1) return first
  const result: Expression = { kind: 'literal', type: 'NULL', text: 'null' }
  const fields = parts.map((value, index) => ({ name: `K${index + 1}`, value }))
  return {
    kind: 'case',
    branches: parts.map((operand) => ({ when: { kind: 'is-null', operand }, result })),
    otherwise: { kind: 'struct', fields },
  }
}
