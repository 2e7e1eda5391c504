// MIN and MAX of a table. When the row with the extreme leaves, the next value has to be known. So a
// second store counts the values of each group, in their order, with one entry for each.
import { Serdes, Stores } from '@samsa/streams'
import type { KeyValueStore, StoreBuilder } from '@samsa/streams'
import type { CompiledAggregate } from '../expressions/compile.ts'
import { internalSerde } from '../formats/internal-serde.ts'
import { sortableBytes } from '../formats/sortable-bytes.ts'
import { comparator } from '../types/compare.ts'
import { BIGINT, NULL } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'

/** By aggregate, group and value: the number of rows, and the value. */
export type ValueCounts = KeyValueStore<Buffer, Row>
export type Update = (state: Value, row: Row, group: Row) => Value

const CONTEXT = { topic: '', isKey: true, headers: [] }
const AFTER_ALL_VALUES = Buffer.of(0xff)
/** It writes the values of any types. */
const serde = internalSerde([BIGINT, NULL])

export function valueCountsStore(aggregate: string): StoreBuilder<ValueCounts> {
  return Stores.keyValue(`${aggregate}-values`, { key: Serdes.bytes, value: serde })
}

/** The state stays the extreme itself. `index` tells the aggregates of a step apart. */
export function trackExtreme(
  { type, extreme, add }: CompiledAggregate,
  index: number,
  counts: ValueCounts,
): Record<'add' | 'subtract', Update> {
  const compare = comparator(type)
  const count = (group: Row, value: Value, change: number) => {
    const prefix = serde.serialize([index, ...group], CONTEXT)
    const key = Buffer.concat([prefix, sortableBytes(type, value)])
    const rows = Number(counts.get(key)?.[0] ?? 0) + change
    counts.put(key, rows > 0 ? [rows, value] : null)
    return { prefix, key, rows }
  }
  return {
    add(best, row, group) {
      // The extreme of one row is its value.
      const value = add(null, row)
      if (value === null) return best
      count(group, value, 1)
      const isBetter = best === null || compare(value, best) < 0 === (extreme === 'least')
      return isBetter ? value : best
    },
    subtract(best, row, group) {
      const value = add(null, row)
      if (value === null) return best
      const { prefix, key, rows } = count(group, value, -1)
      if (rows > 0 || compare(value, best) !== 0) return best
      // From the end of the group, the search would pass the tombstones of all earlier extremes.
      const [next] =
        extreme === 'least'
          ? counts.range(key, Buffer.concat([prefix, AFTER_ALL_VALUES]))
          : counts.reverseRange(prefix, key)
      return next?.value[1] ?? null
    },
  }
}
