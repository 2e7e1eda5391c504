import { mapBuilder } from '../../types/compare.ts'
import { NULL } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import type { ScalarFunction, Specialized } from '../definition.ts'
import { scalar } from './scalar.ts'

type Entries = ReadonlyMap<Value, Value>
type Lambda = (...values: Value[]) => Value

const transformMap: Specialized = {
  bind({ types: [, keyType = NULL] }) {
    const build = mapBuilder(keyType)
    function apply(map: Entries, toKey: Lambda, toValue: Lambda): Entries {
      const result = build(Array.from(map, (entry) => [toKey(...entry), toValue(...entry)]))
      if (result.size < map.size) throw new RangeError('Two entries got the same key.')
      return result
    }
    return { apply }
  },
}

export const LAMBDA_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('FILTER', 'The items or entries for which a lambda is true.', {
    '(items ARRAY<T>, keep (T) => BOOLEAN) -> ARRAY<T>': (items: Row, keep: Lambda) =>
      items.filter((item) => keep(item)),
    '(map MAP<K, V>, keep (K, V) => BOOLEAN) -> MAP<K, V>': (map: Entries, keep: Lambda) =>
      new Map([...map].filter((entry) => keep(...entry))),
  }),
  scalar('TRANSFORM', 'Applies a lambda to each item, or two lambdas to each entry.', {
    '(items ARRAY<T>, to_item (T) => R) -> ARRAY<R>': (items: Row, toItem: Lambda) =>
      items.map((item) => toItem(item)),
    '(map MAP<K, V>, to_key (K, V) => L, to_value (K, V) => W) -> MAP<L, W>': transformMap,
  }),
  scalar('REDUCE', 'Starts with a state, and lets a lambda add each item or entry to it.', {
    '(items ARRAY<T>?, initial S, add (S, T) => S) -> S': (
      items: Row | null,
      initial: Value,
      add: Lambda,
    ) => (items ?? []).reduce((state: Value, item) => add(state, item), initial),
    '(map MAP<K, V>?, initial S, add (S, K, V) => S) -> S': (
      map: Entries | null,
      initial: Value,
      add: Lambda,
    ) => [...(map ?? [])].reduce((state: Value, entry) => add(state, ...entry), initial),
  }),
]
