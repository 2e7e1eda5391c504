import { isThenable } from '@samsa/stdx'
import { StreamsError } from '../errors.ts'
import type { OperatorContext, Processor } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import type { Timing } from '../topology/plan.ts'

/**
 * A processor of the DSL. The types of keys and values are checked where the DSL is called, and are
 * unknown here.
 */
export type Operator<V = unknown> = (context: OperatorContext) => Processor<unknown, V>

/** Tells the runtime how the results of an operator depend on time. */
export function timed<V>(timing: Timing | false, operator: Operator<V>): Operator<V> {
  return timing === false ? operator : Object.assign(operator, { timing })
}

/** A function of the application. */
export type Callback<Result = unknown> = (
  first?: unknown,
  second?: unknown,
  third?: unknown,
  fourth?: unknown,
) => Result

/**
 * Builds a record with the headers of another. All records have this one shape, which keeps the
 * operators fast.
 */
export function derived<V>(
  from: StreamRecord,
  key: unknown,
  value: V,
  timestamp: number = from.timestamp,
): StreamRecord<unknown, V> {
  return { key, value, timestamp, headers: from.headers }
}

export function checkFunction(callback: unknown, role: string): void {
  if (typeof callback !== 'function')
    throw new TypeError(`The ${role} must be a function, but has the type ${typeof callback}`)
}

/**
 * Wraps a function that runs between reading and writing state, and so cannot wait. Undefined
 * becomes null.
 */
export function synchronous(callback: Callback, role: string): Callback {
  checkFunction(callback, role)
  return (first, second, third, fourth) => {
    const result = callback(first, second, third, fourth) ?? null
    if (!isThenable(result)) return result
    result.then(undefined, () => {})
    throw new StreamsError(
      `The ${role} returned a promise. Only the steps of a stream, such as mapValues, can be asynchronous.`,
    )
  }
}

/** Checks the result of a function that chooses both key and value. */
export function asPair(result: unknown): readonly unknown[] {
  if (!Array.isArray(result) || result.length !== 2)
    throw new TypeError('The mapper must return a pair [key, value]')
  return result
}
