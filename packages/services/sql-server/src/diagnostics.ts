// What became of the records of a query, and so why its result is empty.
import { counted, messageOf, sumOf } from '@samsa/stdx'
import type { Metric } from '@samsa/client'
import { listSteps } from '@samsa/streaming-sql'
import type { Problem, QueryPlan } from '@samsa/streaming-sql'

/** Numbers of records. Those that are processed again after a failure count again. */
export interface Counts {
  processed: number
  produced: number
  /** They could not be read, processed or written, and so became dead letters or were skipped. */
  unreadable: number
  nullKeys: number
  nullValues: number
  late: number
  filtered: number
  unmatched: number
  expressionErrors: number
  lastError?: string | undefined
  /** A message for each column of the input whose values lose digits. */
  roundings?: readonly string[]
}

export interface Hint {
  readonly reason: string
  readonly message: string
}

const MAX_ERROR_LENGTH = 1000
const MAX_ROUNDINGS = 20
const COUNT_OF_PROBLEM = {
  'null-key': 'nullKeys',
  'null-value': 'nullValues',
  expression: 'expressionErrors',
  filtered: 'filtered',
  unmatched: 'unmatched',
} as const satisfies Partial<Record<Problem['kind'], keyof Counts>>

export function noCounts(): Counts {
  const problems = { nullKeys: 0, nullValues: 0, filtered: 0, unmatched: 0, expressionErrors: 0 }
  return { processed: 0, produced: 0, unreadable: 0, late: 0, ...problems }
}

export function addCounts(one: Counts, other: Counts): Counts {
  const sums = noCounts()
  for (const name of Object.keys(sums) as Exclude<keyof Counts, 'lastError' | 'roundings'>[])
    sums[name] = one[name] + other[name]
  const roundings = mergeRoundings(one.roundings, other.roundings)
  return { ...sums, lastError: other.lastError ?? one.lastError, roundings }
}

function mergeRoundings(some: readonly string[] = [], others: readonly string[] = []): string[] {
  return [...new Set([...some, ...others])].slice(0, MAX_ROUNDINGS)
}

/** Counts for one query. */
export class Diagnostics {
  readonly counts = noCounts()

  readonly report = ({ kind, error }: Problem): void => {
    // The plan tells whether windows hold results back, also for a join.
    if (kind === 'open-window') return
    if (kind === 'rounded') {
      this.counts.roundings = mergeRoundings(this.counts.roundings, [messageOf(error)])
      return
    }
    this.counts[COUNT_OF_PROBLEM[kind]]++
    if (error !== undefined) this.counts.lastError = error.message.slice(0, MAX_ERROR_LENGTH)
  }

  skip(error: unknown, place: { topic: string | null; partition: number; offset: number }): void {
    const { topic, partition, offset } = place
    const prefix = topic === null ? '' : `Offset ${offset} of ${topic}-${partition}: `
    this.counts.unreadable++
    this.counts.lastError = (prefix + messageOf(error)).slice(0, MAX_ERROR_LENGTH)
  }
}

/** The sum of a metric of Streams, over all tasks or over those series that have these topics. */
export function sumMetric(metrics: readonly Metric[], name: string, topics?: readonly string[]) {
  const matches = (metric: Metric): boolean =>
    metric.name === name && (topics?.includes(metric.tags['topic'] ?? '') ?? true)
  return sumOf(metrics.filter(matches), ({ value }) => value)
}

/** Whether a plan gives some of its results only when a window closes. */
export function waitsForWindows({ step }: QueryPlan): boolean {
  return listSteps(step).some((part) =>
    part.kind === 'join'
      ? part.type !== 'INNER' && part.within?.graceMs !== undefined
      : part.kind === 'aggregate' && part.window?.emitsFinal === true,
  )
}

/** What is known of a query besides its counts. */
export interface Circumstances {
  /** The number of offsets that it has left out, because it has started at the end. */
  readonly skipped?: number
  readonly waitsForWindows?: boolean
  readonly isMasked?: boolean
}

/** Returns the hints about lost records, and if nothing was produced, about all other causes. */
export function findHints(counts: Counts, circumstances: Circumstances): Hint[] {
  const {
    processed,
    produced,
    unreadable,
    nullKeys,
    late,
    filtered,
    unmatched,
    roundings = [],
  } = counts
  const { skipped = 0 } = circumstances
  const records = (count: number): string => counted(count, 'record')
  const cause = counts.lastError === undefined ? '' : ` The last error: ${counts.lastError}`
  const isEmpty = produced === 0
  const hasNoInput = processed + unreadable === 0
  const remaining = processed - nullKeys - counts.nullValues - late - filtered - unmatched
  const hints: [reason: string, applies: boolean | undefined, message: string][] = [
    ['unreadable', unreadable > 0, `Skipped as unreadable: ${records(unreadable)}.${cause}`],
    [
      'null-key',
      nullKeys > 0,
      `Skipped for a NULL key, or NULL in GROUP BY or ON: ${records(nullKeys)}.`,
    ],
    [
      'late',
      late > 0,
      `Too late for a window: ${records(late)}. A longer GRACE PERIOD would include more.`,
    ],
    [
      'expression',
      counts.expressionErrors > 0,
      `An expression has failed ${counted(counts.expressionErrors, 'time')}, and was NULL.${cause}`,
    ],
    ['rounded', roundings.length > 0, `Values lose digits. ${roundings.join('. ')}.`],
    [
      'offset',
      isEmpty && skipped > 0,
      "The query has started at the end of its input, after the records that were there. To read those too, run SET 'auto.offset.reset' = 'earliest'; before it.",
    ],
    ['no-input', isEmpty && hasNoInput && skipped === 0, 'The input has no records yet.'],
    ['filtered', isEmpty && filtered > 0, `Removed by WHERE or HAVING: ${records(filtered)}.`],
    [
      'unmatched',
      isEmpty && unmatched > 0,
      `Without a row in the joined table at their time: ${records(unmatched)}.`,
    ],
    [
      'open-window',
      isEmpty && remaining > 0 && circumstances.waitsForWindows,
      "Results wait until their window closes, which takes a record with a later time. SET 'window.close.idle.ms' closes windows on a quiet topic.",
    ],
    [
      'masked',
      isEmpty && !hasNoInput && circumstances.isMasked,
      'The input is masked, so conditions and joins see the masked values.',
    ],
  ]
  return hints.flatMap(([reason, applies, message]) => (applies ? [{ reason, message }] : []))
}
