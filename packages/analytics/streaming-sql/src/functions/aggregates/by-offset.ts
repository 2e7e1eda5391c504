// The first and the last values to arrive. Each is kept with a number that says when it came,
// since two sessions that merge have to order their values.
import { BIGINT } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import type { AggregateFunction, Aggregation, CallSite } from '../definition.ts'
import { fixedArgument, fixedCount } from './settings.ts'

type Arrival = readonly [sequence: number, value: Value]
type Arrivals = readonly Arrival[]
type End = 'EARLIEST' | 'LATEST'

function byOffset(end: End, site: CallSite, nextSequence: () => number): Aggregation {
  const [valueType, ...options] = site.types as [SqlType, ...SqlType[]]
  const isList = options[0]?.kind === 'INTEGER'
  const size = isList ? fixedCount(site, 1, 'count') : 1
  const keepsNull = options.at(-1)?.kind === 'BOOLEAN' && !fixedArgument(site, -1, 'ignore_nulls')
  const trim = (all: Arrivals) => (end === 'EARLIEST' ? all.slice(0, size) : all.slice(-size))
  const fields = [
    { name: 'SEQUENCE', type: BIGINT },
    { name: 'VALUE', type: valueType },
  ]
  return {
    stateType: { kind: 'ARRAY', item: { kind: 'STRUCT', fields } },
    initial: [],
    add(kept: Arrivals, value: Value) {
      const isComplete = end === 'EARLIEST' && kept.length === size
      if (isComplete || (value === null && !keepsNull)) return kept
      return trim([...kept, [nextSequence(), value]])
    },
    merge: (left: Arrivals, right: Arrivals) =>
      trim([...left, ...right].sort(([first], [second]) => first - second)),
    result: (kept: Arrivals) => (isList ? kept.map(([, value]) => value) : (kept[0]?.[1] ?? null)),
  }
}

/** The numbers follow the clock, so that they also grow from one server to the next. */
export function offsetAggregates(clock: { nowMs(): number }): AggregateFunction[] {
  let sequence = 0
  const nextSequence = () => (sequence = Math.max(sequence + 1, clock.nowMs() * 1000))
  return (['EARLIEST', 'LATEST'] as const).map((end) => {
    const create = (site: CallSite) => byOffset(end, site, nextSequence)
    return {
      kind: 'AGGREGATE',
      name: `${end}_BY_OFFSET`,
      description:
        `The value that arrived ${end === 'EARLIEST' ? 'first' : 'last'}, or an array of count ` +
        'such values. NULL is skipped unless ignore_nulls is false. Only for streams.',
      signatures: {
        '(value T?) -> T': create,
        '(value T?, ignore_nulls BOOLEAN) -> T': create,
        '(value T?, count INT) -> ARRAY<T>': create,
        '(value T?, count INT, ignore_nulls BOOLEAN) -> ARRAY<T>': create,
      },
    }
  })
}
