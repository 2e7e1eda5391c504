import type { Headers } from '../processor/record.ts'

/**
 * Limits the work of a topology that shares its event loop with others, as a query of a SQL server
 * does (ADR 0083). An error of any method fails the work at hand.
 */
export interface Supervisor {
  /** Returns `work()`, which processes records without a pause. Calls may be nested. */
  run<Result>(work: () => Result): Result
  /**
   * Called before each record of an input or a cache. False leaves that record to the next `run`.
   * The first call in a `run` must return true.
   */
  admits(): boolean
  /** Called before a record of this size is added to the output or to a changelog. */
  writes(bytes: number): void
}

export const UNSUPERVISED: Supervisor = { run: (work) => work(), admits: () => true, writes() {} }

/** What a record takes in a batch, roughly. */
export function writtenBytes(key: Buffer | null, value: Buffer | null, headers: Headers): number {
  let bytes = 12 + (key?.length ?? 0) + (value?.length ?? 0)
  if (headers.length > 0)
    for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}
