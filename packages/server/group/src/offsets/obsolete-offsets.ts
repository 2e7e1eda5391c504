import type { OffsetCommitKey } from '@samsa/protocol'

/**
 * The offsets of deleted topics that have no tombstone yet. There can be millions, so their keys
 * are found only when they are taken.
 */
export class ObsoleteOffsets {
  readonly #byGroup = new Map<string, Iterator<OffsetCommitKey>[]>()

  get isEmpty(): boolean {
    return this.#byGroup.size === 0
  }

  has(groupId: string): boolean {
    return this.#byGroup.has(groupId)
  }

  add(groupId: string, keys: Iterator<OffsetCommitKey>): void {
    const topics = this.#byGroup.get(groupId)
    if (topics === undefined) this.#byGroup.set(groupId, [keys])
    else topics.push(keys)
  }

  /** Removes and returns at most `count` keys of these groups, by default of any. */
  take(count: number, groupIds: Iterable<string> = this.#byGroup.keys()): OffsetCommitKey[] {
    const taken: OffsetCommitKey[] = []
    for (const groupId of groupIds) {
      const topics = this.#byGroup.get(groupId) ?? []
      for (let keys; (keys = topics[0]) !== undefined;) {
        if (taken.length >= count) return taken
        const next = keys.next()
        if (next.done === true) topics.shift()
        else taken.push(next.value)
      }
      this.#byGroup.delete(groupId)
    }
    return taken
  }
}
