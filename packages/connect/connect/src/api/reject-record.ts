import { DataError } from '../data/errors.ts'
import type { SinkRecord } from '../data/record.ts'
import { asMap, isList, Struct } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import type { SinkTaskContext } from './sink.ts'

const isPlaceholder = placeholderTest('__debezium_unavailable_value')

/**
 * Handles the error of one record in a sink. A DataError goes to the dead-letter queue or the error
 * log. Without either, it is thrown with the position of the record. Any other error is thrown as
 * it is.
 */
export function rejectRecord(
  { reportError }: Pick<SinkTaskContext, 'reportError'>,
  record: SinkRecord,
  error: unknown,
): void {
  if (!(error instanceof DataError)) throw error
  if (reportError !== undefined) return reportError(record, error)
  throw new DataError(
    `Cannot write the record of ${record.originalTopic}-${record.originalPartition} at offset ${record.offset}: ${error.message}`,
    { cause: error },
  )
}

/**
 * For a sink that replaces a stored row with `row`. Throws DataError if a field has Debezium's
 * placeholder for a large value that an update has not changed, which would overwrite that value.
 */
export function rejectPlaceholders(row: Value): void {
  const name =
    row instanceof Struct
      ? row.schema.fields[row.values.findIndex(isPlaceholder)]?.name
      : asMap(row)
          ?.entries()
          .find(([, value]) => isPlaceholder(value))?.[0]
  if (name !== undefined)
    throw new DataError(
      `The field ${String(name)} has a placeholder instead of its value: set unavailable.value.reselect=always in the source`,
    )
}

/**
 * Returns a function that recognizes Debezium's `unavailable.value.placeholder` in the type of any
 * column: a string, bytes (in JSON without a schema as Base64), an array, a map, or the JSON of an
 * hstore.
 */
export function placeholderTest(placeholder: string): (value: Value) => boolean {
  const bytes = Buffer.from(placeholder)
  const json = JSON.stringify({ [placeholder]: placeholder })
  const strings: readonly Value[] = [placeholder, json, bytes.toString('base64')]
  return function test(value): boolean {
    if (typeof value !== 'object') return strings.includes(value)
    if (value instanceof Uint8Array) return bytes.equals(value)
    if (value instanceof Map) return value.has(placeholder)
    if (!isList(value)) return false
    if (value.length === 1) return test(value[0]!)
    // An array of numbers has its bytes.
    return value.length === bytes.length && value.every((item, at) => Number(item) === bytes[at])
  }
}
