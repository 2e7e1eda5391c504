import type { TopicWatch } from '../collect/topic-watch.ts'
import type { WatchedGroup } from '../lag/watched-group.ts'
import type { AlertStore, AssumedOffset } from './alert-store.ts'
import type { Incidents } from './incidents.ts'

/**
 * Stores where a group with an alert is assumed to be in its partitions without a commit. The next
 * monitor would otherwise count their lag from the end, and report a recovery.
 */
export class AssumedOffsets {
  readonly #store: AlertStore
  readonly #topics: TopicWatch
  readonly #groups: ReadonlyMap<string, WatchedGroup>
  #isSaving = false

  constructor(store: AlertStore, topics: TopicWatch, groups: ReadonlyMap<string, WatchedGroup>) {
    this.#store = store
    this.#topics = topics
    this.#groups = groups
  }

  /** Gives the groups the offsets of earlier and other monitors. */
  restore(nowMs: number): void {
    for (const { group, topic, partition, offset } of this.#store.tables.assumed.values()) {
      const source = this.#topics.partitionsOf(topic)[partition]
      // A higher offset is that of a deleted topic.
      if (source !== undefined && offset < source.endOffset)
        this.#groups.get(group)?.assume(source, offset, nowMs)
    }
  }

  /** Does not reject. */
  async save({ open }: Incidents): Promise<void> {
    if (this.#isSaving) return
    const table = this.#store.tables.assumed
    const added = open
      .keys()
      .flatMap((groupId) => this.#entriesOf(groupId))
      .filter(([id]) => !table.has(id))
    const ended = [...table].filter(
      ([id, { group }]) => !open.has(group) && !this.#entriesOf(group).has(id),
    )
    this.#isSaving = true
    try {
      await this.#store.write('assumed', [...added, ...ended.map(([id]) => [id, null] as const)])
    } catch {
      // The next round tries again. The alerts go to the same topic, and report the problem.
    }
    this.#isSaving = false
  }

  #entriesOf(group: string): Map<string, AssumedOffset> {
    const positions = this.#groups.get(group)?.awaitingCommit() ?? []
    return new Map(
      positions.map(({ source: { topic, partition }, offset }) => [
        `${topic}/${partition}/${group}`,
        { group, topic, partition, offset },
      ]),
    )
  }
}
