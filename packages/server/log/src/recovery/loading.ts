import { DiskError } from '@samsa/ports'
import type { Clock, Compute, Disk } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import type { JobFailure } from '../cleaning/job-outcome.ts'
import scanForRecovery, { SCAN_JOB } from './recovery-scan.ts'
import type { ScanInput, ScanOutput } from './recovery-scan.ts'

/** The longest uninterrupted work on the event loop. */
const TURN_MS = 2
const SHORT_SCAN_BYTES = 64 * 1024

/** Loading yields `undefined` to pause, or a scan request to receive its result. */
export type Loading<T> = Generator<ScanInput | undefined, T, ScanOutput | undefined>

/**
 * Runs the loading in turns of a few milliseconds, its scans in workers, then calls `done`, never
 * in the present turn. The returned function stops it.
 */
export function runLoading(
  clock: Clock,
  compute: Compute,
  loading: Loading<void>,
  done: () => void,
): () => void {
  let stopped = false
  const turn = (resume: () => IteratorResult<ScanInput | undefined, void>): void => {
    if (stopped) return
    const untilMs = clock.monotonicMs() + TURN_MS
    let step = resume()
    while (step.done !== true && step.value === undefined && clock.monotonicMs() < untilMs)
      step = loading.next(undefined)
    if (step.done === true) return done()
    const { value } = step
    if (value === undefined) clock.after(0, () => turn(() => loading.next(undefined)))
    else
      compute.submit(SCAN_JOB, value, (error, output) =>
        turn(() => responded(loading, error, output)),
      )
  }
  clock.after(0, () => turn(() => loading.next(undefined)))
  return () => {
    stopped = true
  }
}

function responded(
  loading: Loading<void>,
  error: Error | undefined,
  output: ScanOutput | JobFailure | undefined,
): IteratorResult<ScanInput | undefined, void> {
  if (output === undefined) throw error ?? new Error('The scan of a segment returned no result')
  return 'failed' in output ? loading.throw(errorOf(output)) : loading.next(output)
}

/** Loads synchronously, for a log outside of a store. */
export function loadNow<T>(disk: Disk, loading: Loading<T>): T {
  let step = loading.next(undefined)
  while (step.done !== true) {
    const output = step.value && scanHere(disk, step.value)
    step =
      output !== undefined && 'failed' in output
        ? loading.throw(errorOf(output))
        : loading.next(output)
  }
  return step.value
}

/** Scans in a worker, unless the way there and back would take longer than the scan. */
export function* scan(disk: Disk, input: ScanInput): Loading<ScanOutput> {
  const output = input.end - input.position > SHORT_SCAN_BYTES ? yield input : scanHere(disk, input)
  assert(output !== undefined, 'a scan has a result')
  if ('failed' in output) throw errorOf(output)
  return output
}

function scanHere(disk: Disk, input: ScanInput): ScanOutput | JobFailure {
  return scanForRecovery(input, { disk, progress: () => {} })
}

function errorOf(failure: JobFailure): Error {
  return failure.failed === 'disk'
    ? new DiskError(failure.code, failure.path, failure.message)
    : new Error(failure.message)
}
