import type { FetchRequest } from '@samsa/protocol'
import { FetchTarget } from './fetch-target.ts'
import { IdlePartitions } from './idle-partitions.ts'

export const FINAL_EPOCH = -1
export const INITIAL_EPOCH = 0
const NO_SESSION = 0
const INT32_MAX = 0x7fffffff

/**
 * The values of a partition's response that determine whether an incremental response includes the
 * partition.
 */
export interface ReportedPartition {
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly recordBytes: number
  readonly hasPreferredReplica: boolean
  readonly hasDivergingEpoch: boolean
}

/**
 * The partitions that a consumer or follower fetches repeatedly, so that its requests only contain
 * changes (KIP-227).
 */
export class FetchSession {
  readonly id: number
  readonly isFollower: boolean
  readonly usesTopicIds: boolean
  readonly createdMs: number
  lastUsedMs = 0
  epoch = INITIAL_EPOCH + 1
  readonly idle = new IdlePartitions(() => this.targets())
  /** By topic id or name, and by partition. */
  readonly #targets = new Map<string, Map<number, FetchTarget>>()
  #size = 0
  #nextRank = 0

  constructor(id: number, isFollower: boolean, usesTopicIds: boolean, nowMs: number) {
    this.id = id
    this.isFollower = isFollower
    this.usesTopicIds = usesTopicIds
    this.createdMs = nowMs
    this.lastUsedMs = nowMs
  }

  get size(): number {
    return this.#size
  }

  /** All of them, in no particular order. */
  *targets(): Generator<FetchTarget, void> {
    for (const partitions of this.#targets.values()) yield* partitions.values()
  }

  /** It replaces a target for the same partition. */
  add(target: FetchTarget): void {
    const key = this.#key(target)
    let partitions = this.#targets.get(key)
    if (partitions === undefined) this.#targets.set(key, (partitions = new Map()))
    const replaced = partitions.get(target.partition)
    if (replaced === undefined) this.#size++
    else this.idle.remove(replaced)
    target.rank = replaced?.rank ?? this.#nextRank++
    partitions.set(target.partition, target)
    this.idle.add(target)
  }

  /** Applies the changes of an incremental request. Returns the new targets. */
  update(request: FetchRequest, nameOf: (topicId: string) => string | undefined): FetchTarget[] {
    const added: FetchTarget[] = []
    for (const topic of request.topics) {
      for (const partition of topic.partitions) {
        const known = this.#targets.get(this.#key(topic))?.get(partition.partition)
        if (known === undefined) {
          const name = this.usesTopicIds ? nameOf(topic.topicId) : topic.topic
          const target = new FetchTarget(name, topic.topicId, partition)
          this.add(target)
          added.push(target)
        } else known.update(partition)
      }
    }
    for (const topic of request.forgottenTopicsData)
      for (const partition of topic.partitions) this.#forget(this.#key(topic), partition)
    // The fetch may yet be rejected, and then does not ask for the active targets.
    if (request.forgottenTopicsData.length > 0) this.idle.prune()
    if (this.usesTopicIds) this.idle.resolveNames(nameOf)
    return added
  }

  /** A fetch of the session may still be waiting, and then watches all partitions itself. */
  close(): void {
    this.epoch = FINAL_EPOCH
    this.idle.wakeAll()
  }

  /**
   * Returns whether the response must include the partition, and stores the values. Partitions with
   * records move to the end of the order, for fairness.
   */
  report(target: FetchTarget, reported: ReportedPartition): boolean {
    const hasRecords = reported.recordBytes > 0
    let must = hasRecords || reported.hasPreferredReplica || reported.hasDivergingEpoch
    if (target.reportedHighWatermark !== reported.highWatermark) {
      must = true
      target.reportedHighWatermark = reported.highWatermark
    }
    if (target.reportedLogStartOffset !== reported.logStartOffset) {
      must = true
      target.reportedLogStartOffset = reported.logStartOffset
    }
    if (reported.errorCode !== 0) {
      must = true
      // The next response without an error must include the partition again.
      target.reportedHighWatermark = -1
    }
    if (hasRecords) target.rank = this.#nextRank++
    // A newer fetch on another connection may have found it idle.
    if (must) target.wake()
    return must
  }

  #forget(key: string, partition: number): void {
    const partitions = this.#targets.get(key)
    const target = partitions?.get(partition)
    if (partitions === undefined || target === undefined) return
    this.idle.remove(target)
    this.#size--
    partitions.delete(partition)
    if (partitions.size === 0) this.#targets.delete(key)
  }

  #key({ topic, topicId }: { topic: string | undefined; topicId: string }): string {
    return this.usesTopicIds ? topicId : (topic ?? '')
  }
}

/** The next session epoch. It skips 0 and -1, which have other meanings. */
export function nextEpoch(epoch: number): number {
  if (epoch < 0) return FINAL_EPOCH
  return epoch === INT32_MAX ? 1 : epoch + 1
}

/**
 * The fetch sessions of a node, at most `maxSessions` (Kafka's FetchSessionCache). If the cache is
 * full, a new session replaces one that was not used for a long time, or one that is old enough and
 * smaller. A consumer's session replaces a follower's only if that one is unused.
 */
export class FetchSessionCache {
  readonly #maxSessions: number
  readonly #evictionMs: number
  readonly #randomId: () => number
  readonly #sessions = new Map<number, FetchSession>()
  evictions = 0

  /** `randomId` returns an integer from 1 to 2^31-1. */
  constructor(maxSessions: number, evictionMs: number, randomId: () => number) {
    this.#maxSessions = maxSessions
    this.#evictionMs = evictionMs
    this.#randomId = randomId
  }

  get size(): number {
    return this.#sessions.size
  }

  totalPartitions(): number {
    let total = 0
    for (const session of this.#sessions.values()) total += session.size
    return total
  }

  get(id: number): FetchSession | undefined {
    return this.#sessions.get(id)
  }

  remove(id: number): boolean {
    this.#sessions.get(id)?.close()
    return this.#sessions.delete(id)
  }

  /**
   * Creates a session. Returns undefined if no other session can be replaced; the client then
   * continues without a session.
   */
  create(
    targets: readonly FetchTarget[],
    isFollower: boolean,
    usesTopicIds: boolean,
    nowMs: number,
  ): FetchSession | undefined {
    if (this.#sessions.size >= this.#maxSessions && !this.#evict(isFollower, targets.length, nowMs))
      return undefined
    let id = NO_SESSION
    while (id === NO_SESSION || this.#sessions.has(id)) id = this.#randomId()
    const session = new FetchSession(id, isFollower, usesTopicIds, nowMs)
    for (const target of targets) session.add(target)
    // Of a repeated partition only the last target stays.
    if (session.size < targets.length) session.idle.prune()
    this.#sessions.set(id, session)
    return session
  }

  #evict(isFollower: boolean, size: number, nowMs: number): boolean {
    let oldest: FetchSession | undefined
    for (const session of this.#sessions.values())
      if (oldest === undefined || session.lastUsedMs < oldest.lastUsedMs) oldest = session
    if (oldest === undefined) return false
    if (nowMs - oldest.lastUsedMs > this.#evictionMs) return this.#drop(oldest)
    let least: FetchSession | undefined
    for (const session of this.#sessions.values()) {
      const mature = nowMs - session.createdMs > this.#evictionMs
      const evictable = mature || (isFollower && !session.isFollower)
      if (evictable && (least === undefined || isBetterVictim(session, least))) least = session
    }
    if (least === undefined || compareValue(isFollower, size, least) < 0) return false
    return this.#drop(least)
  }

  #drop(session: FetchSession): true {
    this.remove(session.id)
    this.evictions++
    return true
  }
}

function isBetterVictim(session: FetchSession, other: FetchSession): boolean {
  const order = compareValue(session.isFollower, session.size, other)
  return order < 0 || (order === 0 && session.lastUsedMs < other.lastUsedMs)
}

function compareValue(isFollower: boolean, size: number, other: FetchSession): number {
  if (isFollower !== other.isFollower) return isFollower ? 1 : -1
  return size - other.size
}
