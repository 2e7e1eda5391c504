// The ASSERT statements of tests. Each throws a SqlError if it does not hold.
import { readColumns } from '../catalog/columns.ts'
import type { TopicDescription } from '../catalog/context.ts'
import { readWindow } from '../catalog/create-source.ts'
import { evaluateValues } from '../catalog/insert-values.ts'
import { ASPECTS, describeSource } from '../catalog/replacement.ts'
import type { Source } from '../catalog/source.ts'
import { WithClause } from '../catalog/with-clause.ts'
import type { PropertyName } from '../catalog/with-clause.ts'
import { printJsonValue } from '../formats/json-value.ts'
import type { Functions } from '../functions/definition.ts'
import { payloadColumns } from '../plan/source-columns.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { printName } from '../syntax/print.ts'
import type { StatementOf } from '../syntax/statement.ts'
import type { ResultRow } from '../topology/runtime.ts'
import { identity } from '../types/compare.ts'
import { BIGINT } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'

function fail(subject: string, actual: string, expected: string, at?: Position): never {
  throw new SqlError(`${subject} is ${actual}, but should be ${expected}.`, { at })
}

/** Compares the columns that a statement names with the next record of its source. */
export function assertRecord(
  statement: StatementOf<'assert-values' | 'assert-tombstone'>,
  source: Source,
  record: ResultRow | undefined,
  functions: Functions,
): void {
  const { at } = statement
  const pseudo = source.window ? ['ROWTIME', 'WINDOWSTART', 'WINDOWEND'] : ['ROWTIME']
  const expected = evaluateValues(statement, source, functions, pseudo)
  if (record === undefined) {
    throw new SqlError(`The ${describeSource(source)} has no further record.`, { at })
  }
  const cells = (columns: readonly Field[], row: Row | null) =>
    columns.map((column, index) => ({ ...column, value: row?.[index] ?? null }))
  const timeColumns = pseudo.map((name) => ({ name, type: BIGINT }))
  const times = [record.timestamp, record.window?.start ?? null, record.window?.end ?? null]
  const compared = [
    ...cells(source.keys, record.key),
    ...cells(payloadColumns(source), record.value),
    ...cells(timeColumns, times),
  ].filter(({ name }) => expected.has(name))
  const wanted = compared.map((cell) => ({ ...cell, value: expected.get(cell.name) ?? null }))
  const wantsTombstone = statement.kind === 'assert-tombstone'
  const isEqual = compared.every(({ name, type, value }) => {
    const identify = identity(type)
    return identify(value) === identify(expected.get(name) ?? null)
  })
  if (isEqual && wantsTombstone === (record.value === null)) return
  fail(
    `The next record of ${printName(source.name)}`,
    printRecord(compared, record.value === null),
    printRecord(wanted, wantsTombstone),
    at,
  )
}

function printRecord(cells: readonly (Field & { value: Value })[], isTombstone: boolean): string {
  const printed = cells.map(({ name, type, value }) => {
    return `${printName(name)}=${printJsonValue(type)(value)}`
  })
  return `${isTombstone ? 'a tombstone ' : ''}(${printed.join(', ')})`
}

/** Returns the properties that ASSERT STREAM and ASSERT TABLE can compare. */
function listProperties(source: Source, topic: TopicDescription | undefined) {
  const { keyFormat, valueFormat, timestamp } = source
  return {
    KAFKA_TOPIC: source.topic,
    PARTITIONS: topic?.partitions,
    KEY_FORMAT: keyFormat.name,
    VALUE_FORMAT: valueFormat.name,
    FORMAT: keyFormat.name === valueFormat.name ? keyFormat.name : 'different for key and value',
    WRAP_SINGLE_VALUE: !valueFormat.isUnwrapped,
    TIMESTAMP: timestamp?.column,
    TIMESTAMP_FORMAT: timestamp?.format,
  } satisfies Partial<Record<PropertyName, unknown>>
}

const WITH_CASE = ['KAFKA_TOPIC', 'TIMESTAMP_FORMAT']

/** Compares what a statement names: the kind, and any columns and properties. */
export function assertSource(
  statement: StatementOf<'assert-source'>,
  source: Source,
  topic: TopicDescription | undefined,
): void {
  const actual = listProperties(source, topic)
  const clause = new WithClause(statement, [...Object.keys(actual), 'WINDOW_TYPE', 'WINDOW_SIZE'])
  const expected = {
    ...source,
    kind: statement.sourceKind,
    ...(statement.columns.length > 0 && readColumns(statement.columns, statement.sourceKind)),
    ...readWindow(clause),
  }
  const name = printName(source.name)
  for (const [aspect, print] of Object.entries(ASPECTS)) {
    if (print(source) === print(expected)) continue
    fail(`The ${aspect} of ${name}`, print(source), print(expected), statement.at)
  }
  for (const [key, value] of Object.entries(actual)) {
    const property = statement.properties.find((entry) => entry.name.toUpperCase() === key)
    if (property === undefined) continue
    const [found, wanted] = [String(value ?? 'not set'), property.value.text]
    const isSimilar = !WITH_CASE.includes(key) && found.toUpperCase() === wanted.toUpperCase()
    if (found !== wanted && !isSimilar) fail(`${key} of ${name}`, found, wanted, property.at)
  }
}
