// A state that is too large for its changelog would fail the query again after every restart, and
// so stop all other groups, too.
import { Decimal } from '@samsa/values/decimal'
import type { AggregateStep } from '../plan/plan.ts'
import type { Row, Value } from '../types/value.ts'
import type { Fold } from './fold.ts'
import { failure } from './row-functions.ts'
import type { QueryRuntime } from './runtime.ts'

const MAX_DECIMAL_BYTES = 4096
const CONTEXT = { topic: '', isKey: false, headers: [] }

/** At least the bytes of a value in a store. It is much cheaper than writing the value. */
function upperBound(value: Value): number {
  if (typeof value === 'string') return 6 + 3 * value.length
  if (value === null || typeof value !== 'object') return 9
  if (value instanceof Uint8Array) return 6 + value.length
  if (value instanceof Decimal) return MAX_DECIMAL_BYTES
  let bytes = 6
  // The items of a Map are pairs.
  for (const item of value) bytes += upperBound(item)
  return bytes
}

/** In the returned fold, the largest lists and maps of a full group fail, and keep their state. */
export function limitGrowth(fold: Fold, { calls }: AggregateStep, runtime: QueryRuntime): Fold {
  const { maxGroupBytes } = runtime
  const growing = calls.flatMap(({ expression: call }, index) => {
    const kind = fold.types[index]?.kind
    return kind === 'ARRAY' || kind === 'MAP' ? [{ call, index }] : []
  })
  if (maxGroupBytes === undefined || growing.length === 0) return fold
  const bytesOf = (row: Row): number => fold.serde.serialize(row, CONTEXT)?.length ?? 0
  const fits = (state: Row): boolean =>
    upperBound(state) <= maxGroupBytes || bytesOf(state) <= maxGroupBytes
  const limited = (before: Row, after: Row): Row => {
    if (fits(after)) return after
    const problem = `Its group would have more than ${maxGroupBytes} bytes, so a row is left out`
    const state = [...after]
    const sized = growing.map((part) => ({ ...part, bytes: bytesOf([after[part.index] ?? null]) }))
    for (const { call, index } of sized.toSorted((one, other) => other.bytes - one.bytes)) {
      runtime.report(failure(call, new RangeError(problem)))
      state[index] = before[index] ?? null
      if (fits(state)) break
    }
    return state
  }
  return {
    ...fold,
    add: (key, row, state) => limited(state, fold.add(key, row, state)),
    merge: (key, earlier, later) => limited(earlier, fold.merge(key, earlier, later)),
  }
}
