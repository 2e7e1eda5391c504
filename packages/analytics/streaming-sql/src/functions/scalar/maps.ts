import { compareText } from '@samsa/stdx'

import { mapBuilder } from '../../types/compare.ts'
import { NULL } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import type { ScalarFunction } from '../definition.ts'
import { byType, scalar } from './scalar.ts'

type Entries = ReadonlyMap<Value, Value>

export const MAP_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('MAP_KEYS', 'The keys of a map.', {
    '(map MAP<K, V>) -> ARRAY<K>': (map: Entries) => [...map.keys()],
  }),
  scalar('MAP_VALUES', 'The values of a map, in the order of MAP_KEYS.', {
    '(map MAP<K, V>) -> ARRAY<V>': (map: Entries) => [...map.values()],
  }),
  scalar('MAP_UNION', 'The entries of both maps. The second wins. It is NULL only if both are.', {
    '(left MAP<K, V>?, right MAP<K, V>?) -> MAP<K, V>': byType((type) => {
      const build = mapBuilder(type.kind === 'MAP' ? type.key : NULL)
      return (left: Entries | null, right: Entries | null) =>
        left === null || right === null ? (left ?? right) : build([...left, ...right])
    }),
  }),
  scalar('AS_MAP', 'Pairs each key with the value at the same position, or with NULL.', {
    '(keys ARRAY<STRING>, values ARRAY<V>) -> MAP<STRING, V>': (keys: Row, values: Row) =>
      new Map(keys.map((key, index) => [key, values[index] ?? null])),
  }),
  scalar('ENTRIES', 'The entries of a map as structs, sorted by their keys if you wish.', {
    '(map MAP<STRING, T>, sorted BOOLEAN) -> ARRAY<STRUCT<K STRING, V T>>': (
      map: ReadonlyMap<string, Value>,
      isSorted: boolean,
    ) => (isSorted ? [...map].sort(([a], [b]) => compareText(a, b)) : [...map]),
  }),
]
