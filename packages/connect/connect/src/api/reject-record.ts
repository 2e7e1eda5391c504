import { placeholderTest } from '@samsa/values/types'
import { DataError } from '../data/errors.ts'
import type { SinkRecord } from '../data/record.ts'
import { findPlaceholders } from './change-events.ts'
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
 * For a sink that replaces a stored row with that of `record`. Throws DataError if a field has
 * Debezium's placeholder for a large value that an update has not changed, which would overwrite
 * that value.
 */
export function rejectPlaceholders(record: Pick<SinkRecord, 'value' | 'headers'>): void {
  const [name] = findPlaceholders(record, isPlaceholder) ?? []
  if (name !== undefined)
    throw new DataError(
      `The field ${name} has a placeholder instead of its value. Set unavailable.value.reselect=always ` +
        'in the source, pass the records that the topic already has with errors.tolerance=all and ' +
        'errors.log.enable=true, and take a new snapshot of the table',
    )
}
