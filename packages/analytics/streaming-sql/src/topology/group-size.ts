// The state of a group is one row of a store, and one record of its changelog.
import { present } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { canBeLarge } from '../expressions/work-limit.ts'
import type { AggregateStep } from '../plan/plan.ts'
import { checkRowSize, sizeInMemory } from '../row-size.ts'
import { LimitError } from '../sql-error.ts'
import { printExpression } from '../syntax/print.ts'
import { costlyWork } from '../time-limit.ts'
import type { Row, Value } from '../types/value.ts'
import type { Fold } from './fold.ts'
import type { QueryRuntime } from './runtime.ts'

const MAX_DECIMAL_BYTES = 4096
/** Each record reads and writes the whole state of its group. */
const COSTLY_BYTES = 20_000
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

/** The returned fold throws a LimitError, which names the largest aggregate, for a full group. */
export function limitGrowth(fold: Fold, { calls }: AggregateStep, runtime: QueryRuntime): Fold {
  const { maxGroupBytes = Infinity } = runtime
  if (!fold.types.some((type) => canBeLarge({ type }))) return fold
  const bytesOf = (row: Row): number => fold.serde.serialize(row, CONTEXT)?.length ?? 0
  const checked = (state: Row): Row => {
    const mostBytes = upperBound(state)
    if (mostBytes > COSTLY_BYTES) {
      costlyWork.count++
      checkRowSize(sizeInMemory(state))
    }
    if (mostBytes <= maxGroupBytes || bytesOf(state) <= maxGroupBytes) return state
    const sizes = calls.map((_call, index) => upperBound(state[index] ?? null))
    const largest = present(calls[sizes.indexOf(Math.max(...sizes))], 'A group has an aggregate')
    throw new LimitError(
      `${printExpression(largest.expression)} makes a group larger than ${maxGroupBytes} bytes.`,
      {
        suggestion:
          "Use a window, a filter or a setting such as 'ksql.functions.collect_list.limit'. A server has the settings streams.max.request.size and streams.topic.max.message.bytes.",
      },
    )
  }
  return {
    ...fold,
    add: (key, row, state) => checked(fold.add(key, row, state)),
    merge: (key, earlier, later) => checked(fold.merge(key, earlier, later)),
  }
}
