import { isThenable } from '@samsa/stdx'
import { withSpellingOf } from '@samsa/values'
import { StreamsError } from '../errors.ts'
import type { ProcessorContext, ProcessorSupplier } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import { asPair, checkFunction, derived } from './operator.ts'
import type { Callback, Operator } from './operator.ts'

type Emit = (context: ProcessorContext, record: StreamRecord, result: unknown) => void

/**
 * An operator that calls a function of the application, waits if it returns a promise, and passes
 * the result to `emit`.
 */
function calling(first: 'key' | 'value', emit: Emit): (callback: Callback) => Operator {
  return (callback) => {
    checkFunction(callback, 'first argument')
    return (context) => ({
      process(record) {
        const result =
          first === 'key' ? callback(record.key, record.value) : callback(record.value, record.key)
        return isThenable(result)
          ? emitLater(emit, context, record, result)
          : emit(context, record, result)
      },
    })
  }
}

async function emitLater(
  emit: Emit,
  context: ProcessorContext,
  record: StreamRecord,
  result: PromiseLike<unknown>,
): Promise<void> {
  emit(context, record, await result)
}

const emitValue: Emit = (context, record, value) =>
  context.forward(derived(record, record.key, withSpellingOf(record.value, value ?? null)))

const emitPair: Emit = (context, record, result) => {
  const pair = asPair(result)
  context.forward(derived(record, pair[0] ?? null, withSpellingOf(record.value, pair[1] ?? null)))
}

function emitEach(emit: Emit): Emit {
  return (context, record, results) => {
    if (typeof results !== 'object' || results === null || !(Symbol.iterator in results))
      throw new TypeError('The mapper must return an array or another iterable object')
    for (const result of results as Iterable<unknown>) emit(context, record, result)
  }
}

export const filter = calling('key', (context, record, matches) =>
  matches ? context.forward(record) : undefined,
)
export const filterNot = calling('key', (context, record, matches) =>
  matches ? undefined : context.forward(record),
)
export const selectKey = calling('key', (context, record, key) =>
  context.forward(derived(record, key ?? null, record.value)),
)
export const map = calling('key', emitPair)
export const flatMap = calling('key', emitEach(emitPair))
export const mapValues = calling('value', emitValue)
export const flatMapValues = calling('value', emitEach(emitValue))
export const peek = calling('key', (context, record) => context.forward(record))

export const passThrough: Operator = (context) => ({ process: (record) => context.forward(record) })

export const dropNullKeys: Operator = (context) => ({
  process: (record) => (record.key === null ? undefined : context.forward(record)),
})

export interface Branch {
  readonly child: string
  readonly matches: Callback
}

export function route(branches: readonly Branch[]): Operator {
  return (context) => ({
    process(record) {
      for (const { child, matches } of branches)
        if (matches(record.key, record.value)) return context.forward(record, child)
    },
  })
}

/**
 * Spreading a record copies this property, so it stays with the record however late that is
 * forwarded.
 */
const INPUT_KEY = Symbol('input key')

/**
 * Runs a processor of `processValues`, and fails if it changes a key: the stream would be
 * partitioned wrongly from there on.
 */
export function withFixedKey(supplier: ProcessorSupplier): Operator {
  checkFunction(supplier, 'processor supplier')
  return (context) => {
    const processor = supplier(
      withForward(context, (record, child) => {
        if (!(INPUT_KEY in record) || !Object.is(record[INPUT_KEY], record.key))
          throw new StreamsError(
            'processValues cannot choose keys: forward { ...record, value }, or use process',
          )
        context.forward(derived(record, record.key, record.value), child)
      }),
    )
    const marked = ({ key, value, timestamp, headers }: StreamRecord) => ({
      key,
      value,
      timestamp,
      headers,
      [INPUT_KEY]: key,
    })
    return {
      process: (record) => processor.process(marked(record)),
      close: () => processor.close?.(),
    }
  }
}

export function withForward(
  context: ProcessorContext,
  forward: ProcessorContext['forward'],
): ProcessorContext {
  return {
    applicationId: context.applicationId,
    taskId: context.taskId,
    stateDir: context.stateDir,
    appConfigs: context.appConfigs,
    forward,
    getStateStore: context.getStateStore.bind(context),
    schedule: context.schedule.bind(context),
    sensor: context.sensor.bind(context),
    commit: context.commit.bind(context),
    recordMetadata: context.recordMetadata.bind(context),
    currentSystemTimeMs: context.currentSystemTimeMs.bind(context),
    currentStreamTimeMs: context.currentStreamTimeMs.bind(context),
  }
}
