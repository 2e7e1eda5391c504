/** A shorter list is smaller as objects than the wrapping of a packed one. */
const SHORTEST_PACKED = 8

/**
 * A list for a response, whose `length` items are kept outside the heap. It creates an item each
 * time the encoder reads one. As objects, the rows of a `RowTable` take more heap than the table
 * itself, so a request that lists them all could end a node that still had room.
 *
 * `keys` are the fields with numbers. `others` returns a new object with the other fields.
 */
export function packedList<Key extends string, Item extends Record<Key, number>>(
  keys: readonly Key[],
  length: number,
  items: Iterable<Item>,
  others: (index: number) => Record<string, unknown> = () => ({}),
): readonly Item[] {
  if (length < SHORTEST_PACKED) return [...items]
  const values = new Float64Array(length * keys.length)
  let end = 0
  for (const item of items) for (const key of keys) values[end++] = item[key]
  const itemAt = (index: number): object => {
    const item = others(index)
    let at = index * keys.length
    for (const key of keys) item[key] = values[at++]
    return item
  }
  const isIndex = (name: string | symbol): boolean =>
    typeof name === 'string' && Number(name) < length
  return new Proxy([], {
    has: (array, name) => isIndex(name) || name in array,
    get(array, name): unknown {
      if (name === 'length') return length
      return isIndex(name) ? itemAt(Number(name)) : Reflect.get(array, name)
    },
  })
}
