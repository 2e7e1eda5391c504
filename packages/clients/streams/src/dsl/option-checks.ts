// Node runs TypeScript without checking it, and a misspelt `graceMs` or `store` would silently lose
// records or state.
import { nearestName } from '@samsa/stdx'

import type { Branched } from './api/kstream.ts'
import type * as api from './api/options.ts'

type KeysOf<T> = T extends unknown ? keyof T : never
type Windows =
  | api.TimeWindows
  | api.SessionWindows
  | api.UnlimitedWindows
  | api.CustomWindows
  | api.WindowMaterialized<never, never>
type OptionName = KeysOf<
  | api.Consumed
  | api.Repartitioned
  | api.Rekeying
  | api.Printed
  | api.Joined
  | api.StreamJoined
  | api.TableJoined
  | api.Suppressed
  | Windows
  | Branched<'', never, never>
>

const SERDES: readonly string[] = ['key', 'value', 'thisValue', 'otherValue'] satisfies OptionName[]
const FLAGS: readonly string[] = [
  'inMemory',
  'caching',
  'keepsNullKeys',
  'keepsPartitions',
  'emitsUnmatchedAtOnce',
  'untilWindowCloses',
] satisfies OptionName[]
/** They describe a window, which other operations would ignore. */
const OF_WINDOWS: readonly string[] = [
  'sizeMs',
  'advanceMs',
  'inactivityGapMs',
  'timeDifferenceMs',
  'graceMs',
] satisfies OptionName[]
const WITH_STORE = /^(count|reduce|aggregate(With)?|toTable|table|globalTable)$/
/** Their first argument can be the options. */
const WITH_ONLY_OPTIONS =
  /^(count|toTable|toStream|groupByKey|repartition|print|split|defaultBranch|suppress)$/
const WITHOUT_WINDOWS = /^(count|reduce|aggregate|groupBy(Key)?|stream|table|suppress)$/
const OPTIONS: readonly string[] = (
  [
    [
      'name',
      'timestampExtractor',
      'offsetReset',
      'partitioner',
      'otherPartitioner',
      'numberOfPartitions',
      'keepsNullKeys',
      'history',
      'keepsPartitions',
    ],
    ['chain', 'label', 'format', 'write'],
    [
      'store',
      'stores',
      'inMemory',
      'supplier',
      'caching',
      'logging',
      'retentionMs',
      'historyRetentionMs',
    ],
    [
      'sizeMs',
      'advanceMs',
      'timeDifferenceMs',
      'inactivityGapMs',
      'startMs',
      'windowsFor',
      'maxSizeMs',
      'beforeMs',
      'afterMs',
      'graceMs',
      'emitsUnmatchedAtOnce',
    ],
    ['untilWindowCloses', 'untilTimeLimitMs', 'maxRecords', 'maxBytes', 'whenFull'],
  ] satisfies OptionName[][]
).flat()

/**
 * Throws a TypeError for an option that no operation of the DSL has, and for a serde that is none.
 */
export function checkedOptions<Options extends object>(
  operation: string,
  options: Options,
): Options {
  rejectPrimitive(operation, options)
  for (const [name, value] of Object.entries(options)) {
    if (SERDES.includes(name)) {
      if (value !== undefined && typeof value?.serialize !== 'function')
        throw new TypeError(
          `The option ${name} of ${operation} must be a serde, such as Serdes.long or Serdes.json()`,
        )
    } else if (FLAGS.includes(name)) {
      if (typeof (value ?? false) !== 'boolean')
        throw new TypeError(`The option ${name} of ${operation} must be true or false`)
    } else if (OF_WINDOWS.includes(name) && WITHOUT_WINDOWS.test(operation)) {
      throw new TypeError(`${operation} has no option ${name}. Pass it to windowedBy`)
    } else if (!OPTIONS.includes(name)) {
      const nearest =
        OPTIONS.find((known) => known.startsWith(name)) ??
        nearestName(name, [...SERDES, ...OPTIONS])
      throw new TypeError(
        `${operation} has no option ${name}${nearest === undefined ? '' : `. Did you mean ${nearest}?`}`,
      )
    }
  }
  return options
}

/**
 * Makes each method check its options, which are its last argument. Only `merge` can end with
 * another kind of object.
 */
export function checkingOptions<Methods extends object>(methods: Methods): Methods {
  for (const [name, method] of Object.entries(methods)) {
    if (typeof method !== 'function') continue
    Reflect.set(methods, name, (...args: unknown[]) => {
      const last = name === 'merge' ? args[1] : args.at(-1)
      if (args.length > 1 || WITH_ONLY_OPTIONS.test(name)) rejectPrimitive(name, last)
      if (typeof last === 'object' && last !== null) checkedOptions(name, last)
      return method(...args)
    })
  }
  return methods
}

/** A string or a number has none of the options, so it would be ignored. */
function rejectPrimitive(operation: string, options: unknown): void {
  const problem = `${operation} needs an object as its options`
  if (typeof options === 'number') throw new TypeError(`${problem}, and not ${options}`)
  if (typeof options !== 'string' || options === '') return
  const option = WITH_STORE.test(operation) ? 'store' : 'name'
  throw new TypeError(`${problem}, such as { ${option}: '${options}' }`)
}
