import type { OffsetPosition } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import type { Parsed } from '@samsa/http'
import * as v from 'valibot'
import { readIsoTimestamp, toEpochMs } from '@samsa/values/time'
import { choice } from '../input.ts'
import { formatOptions, formatsIn } from '../records/formats.ts'
import type { Formats } from '../records/formats.ts'

const described = (description: string) =>
  v.optional(v.pipe(v.unknown(), v.metadata({ type: 'string', description })))

/** `after` is parsed later, because its form depends on whether one partition is read. */
export const streamOptions = {
  from: described('latest, which is the default, earliest, or a time in ISO 8601'),
  after: described('The id of the last event that the client has; it replaces from'),
  isolation: choice('isolation', ['read_committed', 'read_uncommitted']),
  ...formatOptions,
}

/** What a client wants to read. */
export interface StreamRequest {
  readonly topic: string
  /** Undefined for all. */
  readonly partition: number | undefined
  readonly from: OffsetPosition
  /** By partition: the next offset. It replaces `from`. */
  readonly resume: ReadonlyMap<number, number> | undefined
  readonly readCommitted: boolean
  readonly formats: Formats
}

export function buildStreamRequest(
  fields: Parsed<typeof streamOptions> & {
    readonly topic: string
    readonly partition?: number | undefined
  },
): StreamRequest {
  const { topic, partition, after } = fields
  return {
    topic,
    partition,
    from: startIn(fields.from),
    resume: after === undefined ? undefined : parsePosition(after, partition),
    readCommitted: fields.isolation === 'read_committed',
    formats: formatsIn(fields),
  }
}

/**
 * The id of an event, from the next offsets: the last offset (`41`), or that of each partition
 * (`0:41,1:-1`).
 */
export function printPosition(
  { partition }: StreamRequest,
  nextOffsets: ReadonlyMap<number, number>,
): string {
  if (partition !== undefined) return String((nextOffsets.get(partition) ?? 0) - 1)
  let text = ''
  for (const [index, offset] of nextOffsets)
    text += `${text === '' ? '' : ','}${index}:${offset - 1}`
  return text
}

function parsePosition(given: unknown, partition: number | undefined): Map<number, number> {
  const text = typeof given === 'string' || typeof given === 'number' ? String(given) : ''
  const example =
    partition === undefined
      ? 'a topic has an offset for each partition, as in 0:41,1:17'
      : 'a partition is an offset'
  const entries = (partition === undefined ? text.split(',') : [`${partition}:${text}`]).map(
    (entry) => {
      const [, index, offset] =
        /^(\d{1,9}):(-1|\d{1,15})$/.exec(entry) ??
        rejectWith(400, `The position (after, Last-Event-ID) in ${example}`)
      return [Number(index), Number(offset) + 1] as const
    },
  )
  return new Map(entries)
}

function startIn(given: unknown = 'latest'): OffsetPosition {
  if (given === 'latest' || given === 'earliest') return given
  const time = typeof given === 'string' ? readIsoTimestamp(given) : undefined
  const atOrAfterMs = time?.offsetMs === undefined ? NaN : toEpochMs(time)
  return atOrAfterMs >= 0
    ? { atOrAfterMs }
    : rejectWith(
        400,
        'from must be latest, earliest or a time in ISO 8601. For an offset use after',
      )
}
