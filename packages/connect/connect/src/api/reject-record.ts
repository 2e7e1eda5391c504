import { placeholderTest } from '@samsa/values/types'
import { DataError } from '../data/errors.ts'
import type { SinkRecord } from '../data/record.ts'
import { asMap, Struct } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import type { SinkTaskContext } from './sink.ts'

const isPlaceholder = placeholderTest()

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
