import { hasChangeEvents } from '../change-events/event-rows.ts'
import { evaluateAs } from '../expressions/compile.ts'
import { FINE_TIME } from '../formats/rounding.ts'
import { writesNull } from '../formats/row-serde.ts'
import { isFineTime, isTime } from '../formats/scalars.ts'
import type { Functions } from '../functions/definition.ts'
import { SqlError } from '../sql-error.ts'
import type { Expression } from '../syntax/expression.ts'
import { printName } from '../syntax/print.ts'
import type { StatementOf } from '../syntax/statement.ts'
import { withTimeLimit } from '../time-limit.ts'
import { BIGINT } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { suggestName } from './catalog.ts'
import type { PlanningContext } from './context.ts'
import { checkWritable, describeSource } from './replacement.ts'
import { partOf } from './source-formats.ts'
import type { Source } from './source.ts'

export interface PlannedInsert {
  readonly source: Source
  /** It is null if the source has no key. */
  readonly key: Row | null
  /** The columns of the value, without those from headers. */
  readonly value: Row | null
  /** The ROWTIME, if the statement has one. */
  readonly timestamp?: number
}

type Context = Pick<PlanningContext, 'catalog' | 'functions'>
type ValuesStatement = StatementOf<'insert-values' | 'assert-values' | 'assert-tombstone'>

/** Returns the record of INSERT INTO ... VALUES. Throws a SqlError if a value does not fit. */
export function planInsert(
  statement: StatementOf<'insert-values'>,
  context: Context,
): PlannedInsert {
  const { at } = statement
  const source = context.catalog.source(statement.name, at)
  checkWritable(source, 'inserted into', at)
  if (hasChangeEvents(source)) {
    const suggestion = 'Change the row in its database.'
    throw new SqlError('The format DEBEZIUM cannot be written.', { at, suggestion })
  }
  if (source.window) {
    throw new SqlError(`The keys of the ${describeSource(source)} have windows.`, {
      at,
      suggestion: 'Insert into the stream that it is made from.',
    })
  }
  const given = withTimeLimit((all) => evaluateValues(all, source, context.functions), statement)
  const missing = source.keys.find(({ name }) => !given.has(name))
  if (source.kind === 'TABLE' && missing) {
    throw new SqlError(`The primary key ${printName(missing.name)} has no value.`, {
      at,
      suggestion: 'Add it to the columns and to the values.',
    })
  }
  const row = (columns: readonly Field[]): Row => columns.map(({ name }) => given.get(name) ?? null)
  const [keyColumn] = source.keys
  if (source.kind === 'TABLE' && keyColumn && writesNull(source.keyFormat, row(source.keys))) {
    const suggestion = 'Give it a value: a table skips a record without a key.'
    throw new SqlError(`The primary key ${printName(keyColumn.name)} is NULL.`, { at, suggestion })
  }
  const timestamp = given.get('ROWTIME') ?? null
  const hasRowTime = typeof timestamp === 'number' && timestamp >= 0
  if (timestamp !== null && !hasRowTime) {
    const suggestion = 'It counts the milliseconds since 1970.'
    throw new SqlError(`ROWTIME cannot be ${String(timestamp)}.`, { at, suggestion })
  }
  return {
    source,
    key: source.keys.length === 0 ? null : row(source.keys),
    value: row(partOf(source, 'value')[1]),
    ...(hasRowTime && { timestamp }),
  }
}

/** Returns the values of a statement by their columns. `pseudo` are those that it may also name. */
export function evaluateValues(
  { kind, columns, values, at }: ValuesStatement,
  source: Source,
  functions: Functions,
  pseudo = ['ROWTIME'],
): Map<string, Value> {
  const own = [...source.keys, ...(kind === 'assert-tombstone' ? [] : partOf(source, 'value')[1])]
  const all = [...own, ...pseudo.map((name) => ({ name, type: BIGINT }))]
  const known = new Map(all.map((column) => [column.name, column]))
  const names = columns.length > 0 ? columns : own.map(({ name }) => name)
  if (names.length !== values.length) {
    throw new SqlError(`There are ${values.length} values for ${names.length} columns.`, {
      at: values[0]?.at ?? at,
      suggestion: `Give one value for each of ${names.map(printName).join(', ')}.`,
    })
  }
  return new Map(
    values.map((expression, index) => {
      const name = names[index] as string
      const column = known.get(name)
      if (column) return [name, evaluate(expression, column, functions)]
      const isHeader = source.values.some((other) => other.name === name && other.headers)
      const problem = isHeader
        ? `The column ${printName(name)} comes from the headers, and cannot be given.`
        : `The ${describeSource(source)} has no column ${printName(name)} that can be given.`
      const listing = `The columns are ${[...known.keys()].map(printName).join(', ')}.`
      throw new SqlError(problem, { at, suggestion: suggestName(name, known) ?? listing })
    }),
  )
}

function evaluate(expression: Expression, { name, type }: Field, functions: Functions): Value {
  const text = expression.kind === 'literal' ? expression.text : ''
  if (isTime(type) && isFineTime(text))
    throw new SqlError(`In the value for ${printName(name)}, ${FINE_TIME}.`, { at: expression.at })
  try {
    return evaluateAs(expression, type, functions)
  } catch (cause) {
    if (!(cause instanceof SqlError)) throw cause
    const { problem, suggestion, at = expression.at } = cause
    throw new SqlError(`The value for ${printName(name)} is wrong. ${problem}`, {
      at,
      suggestion,
      cause,
    })
  }
}
