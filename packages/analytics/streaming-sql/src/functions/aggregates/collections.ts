// Aggregates that keep values.
import { equality, identity } from '../../types/compare.ts'
import { BIGINT, STRING } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'
import type { AggregateFunction, Aggregation, CallSite } from '../definition.ts'
import { fixedCount, limitProperty } from './settings.ts'
import { orderOf } from './totals.ts'

type Counts = ReadonlyMap<Value, number>

const MAX_HISTOGRAM_KEYS = 1000

function listOf(item: SqlType) {
  const type: SqlType = { kind: 'ARRAY', item }
  return { type, stateType: type, initial: [], result: (items: Row) => items }
}

function collectList(site: CallSite): Aggregation {
  const limit = limitProperty(site, 'ksql.functions.collect_list.limit')
  const isSame = equality(site.types[0]!)
  return {
    ...listOf(site.types[0]!),
    add: (items: Row, value: Value) => (items.length < limit ? [...items, value] : items),
    subtract(items: Row, value: Value) {
      const at = items.findLastIndex((item) => isSame(item, value))
      return at === -1 ? items : items.toSpliced(at, 1)
    },
    merge: (left: Row, right: Row) => [...left, ...right].slice(0, limit),
  }
}

function collectSet(site: CallSite): Aggregation {
  const limit = limitProperty(site, 'ksql.functions.collect_set.limit')
  const identify = identity(site.types[0]!)
  const isSame = equality(site.types[0]!)
  return {
    ...listOf(site.types[0]!),
    add: (items: Row, value: Value) =>
      items.length >= limit || items.some((item) => isSame(item, value))
        ? items
        : [...items, value],
    merge(left: Row, right: Row) {
      const known = new Set(left.map(identify))
      return [...left, ...right.filter((item) => !known.has(identify(item)))].slice(0, limit)
    },
  }
}

/** Among equal values the earlier ones stay. */
function top(site: CallSite, isDistinct: boolean): Aggregation {
  const size = fixedCount(site, -1, 'k')
  const columns = site.types.slice(0, -1)
  const compare = orderOf(columns[0]!)
  const hasOthers = columns.length > 1
  const fields = columns.map((type, at) => ({ name: at === 0 ? 'sort_col' : `col${at - 1}`, type }))
  const rank = (item: Value) => (hasOthers ? (item as Row)[0]! : item)
  const insert = (items: Row, added: Value): Row => {
    const at = items.findLastIndex((item) => compare(rank(item), rank(added)) >= 0) + 1
    const isRepeated = isDistinct && at > 0 && compare(items[at - 1]!, added) === 0
    return at === size || isRepeated ? items : items.toSpliced(at, 0, added).slice(0, size)
  }
  return {
    ...listOf(hasOthers ? { kind: 'STRUCT', fields } : columns[0]!),
    add: (items: Row, ...values: Row) =>
      insert(items, hasOthers ? values.slice(0, -1) : values[0]!),
    merge: (left: Row, right: Row) => right.reduce(insert, left),
  }
}

function histogram(): Aggregation {
  const change = (counts: Counts, changes: Iterable<[Value, number]>): Counts => {
    const changed = new Map(counts)
    for (const [key, difference] of changes) {
      const count = (changed.get(key) ?? 0) + difference
      if (count <= 0) changed.delete(key)
      else if (changed.has(key) || changed.size < MAX_HISTOGRAM_KEYS) changed.set(key, count)
    }
    return changed
  }
  return {
    stateType: { kind: 'MAP', key: STRING, value: BIGINT },
    initial: new Map(),
    add: (counts: Counts, value: Value) => change(counts, [[value, 1]]),
    subtract: (counts: Counts, value: Value) => change(counts, [[value, -1]]),
    merge: change,
    result: (counts: Counts) => counts,
  }
}

/** The state lists each value once, with its count. */
function attribute({ types: [type] }: CallSite): Aggregation {
  type Entry = readonly [value: Value, count: number]
  const isSame = equality(type!)
  const change = (entries: readonly Entry[], [value, difference]: Entry): Entry[] => {
    const count = (entries.find(([known]) => isSame(known, value))?.[1] ?? 0) + difference
    const others = entries.filter(([known]) => !isSame(known, value))
    return count > 0 ? [...others, [value, count]] : others
  }
  const fields = [
    { name: 'VALUE', type: type! },
    { name: 'COUNT', type: BIGINT },
  ]
  return {
    stateType: { kind: 'ARRAY', item: { kind: 'STRUCT', fields } },
    initial: [],
    add: (entries: Entry[], value: Value) => change(entries, [value, 1]),
    subtract: (entries: Entry[], value: Value) => change(entries, [value, -1]),
    merge: (left: Entry[], right: Entry[]) => right.reduce(change, left),
    result: (entries: Entry[]) => (entries.length === 1 ? entries[0]![0] : null),
  }
}

export const COLLECTIONS: readonly AggregateFunction[] = [
  {
    kind: 'AGGREGATE',
    name: 'COLLECT_LIST',
    description:
      'All values with their NULLs, in the order of arrival. The property ' +
      'ksql.functions.collect_list.limit keeps only the first ones.',
    signatures: { '(value T?) -> ARRAY<T>': collectList },
  },
  {
    kind: 'AGGREGATE',
    name: 'COLLECT_SET',
    description:
      'Each different value once, also NULL. The property ksql.functions.collect_set.limit keeps ' +
      'only the first ones. Only for streams.',
    signatures: { '(value T?) -> ARRAY<T>': collectSet },
  },
  {
    kind: 'AGGREGATE',
    name: 'TOPK',
    description:
      'The k greatest values, the greatest first. With other columns, each is a struct of ' +
      '`sort_col`, `col0`, `col1` and so on. Only for streams.',
    signatures: { '(value T, ...others ANY?, k INT) -> ARRAY<T>': (site) => top(site, false) },
  },
  {
    kind: 'AGGREGATE',
    name: 'TOPKDISTINCT',
    description: 'The k greatest different values, the greatest first. Only for streams.',
    signatures: { '(value T, k INT) -> ARRAY<T>': (site) => top(site, true) },
  },
  {
    kind: 'AGGREGATE',
    name: 'HISTOGRAM',
    description: 'How often each string occurs. Only the first 1,000 different ones are counted.',
    signatures: { '(value STRING) -> MAP<STRING, BIGINT>': histogram },
  },
  {
    kind: 'AGGREGATE',
    name: 'ATTR',
    description: 'The value that all rows of the group have, or NULL if they differ.',
    signatures: { '(value T?) -> T': attribute },
  },
]
