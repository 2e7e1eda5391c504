import type { CallErrors, CallMessage } from '@samsa/stdx'
import { errorOf, toFailure } from './failure.ts'
import type { PackedRecords } from './packed-records.ts'

/** Errors cross between a task and its driver with their messages and stacks only. */
export const TASK_ERRORS: CallErrors = { encode: toFailure, decode: errorOf, unobserved() {} }

/**
 * The memory of packed records moves to the other thread, which saves two copies. The sender has no
 * further use for it.
 */
export function listTransferables(message: CallMessage): ArrayBuffer[] {
  const records = recordsIn(message)
  return records === undefined ? [] : [records.bytes.buffer, records.numbers.buffer]
}

/** The records that a message carries to a sink, or from a source. */
export function recordsIn(message: CallMessage): PackedRecords | undefined {
  return 'method' in message && ['put', 'produceEach', 'produceTogether'].includes(message.method)
    ? (message.args[0] as PackedRecords)
    : undefined
}
