/**
 * A map for the many that have no entry or one. It takes 48 bytes for those, and a `Map` 184. From
 * the second entry on it uses a `Map`. Keys and values are not undefined.
 *
 * Entries may be deleted during an iteration. One that is added meanwhile may not be visited.
 */
export class SmallMap<Key extends {}, Value extends {}> implements ReadonlyMap<Key, Value> {
  #key: Key | undefined
  #value: Value | undefined
  #map: Map<Key, Value> | undefined

  constructor(entries: Iterable<readonly [Key, Value]> = []) {
    for (const [key, value] of entries) this.set(key, value)
  }

  get size(): number {
    return this.#map?.size ?? (this.#key === undefined ? 0 : 1)
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined
  }

  get(key: Key): Value | undefined {
    return this.#key === key ? this.#value : this.#map?.get(key)
  }

  set(key: Key, value: Value): void {
    if (this.#map !== undefined) this.#map.set(key, value)
    else if (this.#key === undefined || this.#key === key) {
      this.#key = key
      this.#value = value
    } else {
      this.#map = new Map(this).set(key, value)
      this.#key = this.#value = undefined
    }
  }

  delete(key: Key): boolean {
    if (!this.has(key)) return false
    this.#map?.delete(key)
    if (this.#map?.size === 0) this.#map = undefined
    this.#key = this.#value = undefined
    return true
  }

  clear(): void {
    this.#map?.clear()
    this.#map = this.#key = this.#value = undefined
  }

  keys(): MapIterator<Key> {
    return this.#map?.keys() ?? (this.#key === undefined ? [] : [this.#key]).values()
  }

  values(): MapIterator<Value> {
    return this.#map?.values() ?? (this.#value === undefined ? [] : [this.#value]).values()
  }

  entries(): MapIterator<[Key, Value]> {
    if (this.#map !== undefined) return this.#map.entries()
    const entries: [Key, Value][] =
      this.#key === undefined || this.#value === undefined ? [] : [[this.#key, this.#value]]
    return entries.values()
  }

  [Symbol.iterator](): MapIterator<[Key, Value]> {
    return this.entries()
  }

  forEach(visit: (value: Value, key: Key, map: this) => void): void {
    for (const [key, value] of this) visit(value, key, this)
  }
}

/** The same for a set, whose elements are the `keys`. */
export class SmallSet<Key extends {}> extends SmallMap<Key, true> {
  add(key: Key): void {
    this.set(key, true)
  }
}

/** Changes the count of `key`, if there is a key. A count of zero is deleted. */
export function addCount(
  counts: SmallMap<string, number>,
  key: string | undefined | null,
  by: 1 | -1,
): void {
  if (key === undefined || key === null) return
  const next = (counts.get(key) ?? 0) + by
  if (next <= 0) counts.delete(key)
  else counts.set(key, next)
}
