import { Admin } from '../admin/admin.ts'
import type { Cluster } from '../cluster.ts'
import { partitionKey } from '../topic-partition.ts'
import type { TopicPartition } from '../topic-partition.ts'

const MAX_AGE_MS = 500
const OPTIONS = { timeoutMs: 2000 }

interface Progress {
  readonly startOffset: number
  /** The number of records behind the start offset that are finished. */
  readonly completeCount: number
}

/** Asks how far all members of a share group together are in a partition (KIP-1226). */
export class GroupProgress {
  readonly #admin: Admin
  readonly #groupId: string
  readonly #latest = new Map<string, { atMs: number; progress: Promise<Progress | undefined> }>()

  constructor(cluster: Cluster, groupId: string) {
    this.#admin = new Admin(cluster)
    this.#groupId = groupId
  }

  /** Undefined if the brokers do not report it. */
  async read({ topic, partition }: TopicPartition): Promise<Progress | undefined> {
    const key = partitionKey(topic, partition)
    const nowMs = this.#admin.cluster.world.clock.monotonicMs()
    let latest = this.#latest.get(key)
    if (latest === undefined || nowMs - latest.atMs > MAX_AGE_MS) {
      latest = {
        atMs: nowMs,
        progress: this.#ask({ topic, partition }, key).catch(() => undefined),
      }
      this.#latest.set(key, latest)
    }
    return await latest.progress
  }

  /** The end is read first, so records that arrive meanwhile do not count as complete. */
  async #ask(place: TopicPartition, key: string): Promise<Progress | undefined> {
    const ends = await this.#admin.listOffsets([{ ...place, offset: 'latest' }], OPTIONS)
    const groups = await this.#admin.listShareGroupOffsets({ [this.#groupId]: [place] }, OPTIONS)
    const found = groups.one(this.#groupId).one(key)
    if (found?.lag === undefined) return undefined
    const { startOffset, lag } = found
    return { startOffset, completeCount: ends.one(key).offset - startOffset - lag }
  }
}
