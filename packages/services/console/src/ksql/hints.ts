// Samsa's SQL server says which records a query has skipped, or why its result is empty.
import * as v from 'valibot'

export const HINT = v.object({ reason: v.string(), message: v.string() })

/** Such a hint has an error, which can quote a record. */
const QUOTING = ['unreadable', 'expression']

export function hintText(
  { reason, message }: v.InferOutput<typeof HINT>,
  isMasked: boolean,
): string {
  return isMasked && QUOTING.includes(reason)
    ? 'Some records have caused errors. They are hidden, because they could quote masked data.'
    : message
}

/** Whether a hint is about skipped records, and so still applies when there are rows. */
export function isAboutLoss(reason: string): boolean {
  return [...QUOTING, 'null-key', 'late'].includes(reason)
}
