import { errorCodes } from '@samsa/protocol'
import type {
  FetchRequest,
  FetchResponse,
  Input,
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '@samsa/protocol'
import { FollowedPartition } from './followed-partition.ts'
import type {
  FetchedPartition,
  FetchOutcome,
  FollowedPartitionOptions,
} from './followed-partition.ts'
import { FollowerSession } from './follower-session.ts'

/** `replica.fetch.*` */
export interface FetcherSettings {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitionMaxBytes: number
  readonly backoffMs: number
}

type FetchBody = Pick<
  Input<typeof FetchRequest>,
  | 'maxWaitMs'
  | 'minBytes'
  | 'maxBytes'
  | 'sessionId'
  | 'sessionEpoch'
  | 'topics'
  | 'forgottenTopicsData'
>

interface FetchedTopic {
  readonly topic: string
  readonly topicId: string
  readonly partitions: ReturnType<FollowedPartition['request']>[]
}

/** A request to the leader. The host adds the replica's identity. */
export type FetcherRequest =
  | { readonly api: 'Fetch'; readonly body: FetchBody }
  | { readonly api: 'ListOffsets'; readonly body: Pick<Input<typeof ListOffsetsRequest>, 'topics'> }

/** The result of a fetch for one partition. */
export interface FetchResult {
  readonly partition: FollowedPartition
  readonly outcome: FetchOutcome
  readonly errorCode: number
  readonly recordBytes: number
}

const LATEST = -1
const EARLIEST = -2
/** The wait and the back-off directly after a partition was added. */
const FIRST_DELAY_MS = 10

/**
 * The leader does not know the session, or the session's epoch or kind is another one: a full fetch
 * begins a new one.
 */
const SESSION_ERRORS: ReadonlySet<number> = new Set([
  errorCodes.FETCH_SESSION_ID_NOT_FOUND,
  errorCodes.INVALID_FETCH_SESSION_EPOCH,
  errorCodes.FETCH_SESSION_TOPIC_ID_ERROR,
])

const ROOM_POLL_MS = 1

/**
 * The partitions that a broker replicates from one other over one connection (Kafka's
 * ReplicaFetcherThread): `next` makes a request, its response is given to `fetched` or `listed`, or
 * `failed` is called, and so on. A fetch names only partitions that changed, so that its cost does
 * not grow with the number of partitions.
 */
export class ReplicaFetcher {
  readonly #settings: FetcherSettings
  readonly #session = new FollowerSession()
  /** By topic id and partition. */
  readonly #topics = new Map<string, Map<number, FollowedPartition>>()
  readonly #partitions = new Set<FollowedPartition>()
  #nextRank = 0
  /** To be named in the next fetch. */
  #changed = new Set<FollowedPartition>()
  /** Held by the leader's session, and not wanted for now. */
  #forgotten: FollowedPartition[] = []
  readonly #paused = new Set<FollowedPartition>()
  readonly #lost = new Set<FollowedPartition>()
  #retryAtMs = -Infinity
  /**
   * The time of the first request after a partition was last added; undefined until that request is
   * made.
   */
  #addedMs: number | undefined

  constructor(settings: FetcherSettings) {
    this.#settings = settings
  }

  get size(): number {
    return this.#partitions.size
  }

  partitions(): Iterable<FollowedPartition> {
    return this.#partitions
  }

  partition(topicId: string, index: number): FollowedPartition | undefined {
    return this.#topics.get(topicId)?.get(index)
  }

  /** Begins to replicate a partition, or begins again in a new leader epoch. */
  follow(options: FollowedPartitionOptions): void {
    this.unfollow(options.topicId, options.index)
    const partition = new FollowedPartition(options)
    let topic = this.#topics.get(partition.topicId)
    if (topic === undefined) this.#topics.set(partition.topicId, (topic = new Map()))
    topic.set(partition.index, partition)
    partition.rank = this.#nextRank++
    this.#partitions.add(partition)
    this.#changed.add(partition)
    // New metadata names this leader, so it may be reachable again.
    this.#retryAtMs = -Infinity
    this.#addedMs = undefined
  }

  unfollow(topicId: string, index: number): void {
    const partition = this.partition(topicId, index)
    if (partition === undefined) return
    this.#partitions.delete(partition)
    this.#paused.delete(partition)
    this.#lost.delete(partition)
    this.#forget(partition)
    const topic = this.#topics.get(topicId)
    topic?.delete(index)
    if (topic?.size === 0) this.#topics.delete(topicId)
  }

  /**
   * The next request; a time to ask again; or undefined if there is nothing to ask for until
   * `follow` is called. `nowMs` is monotonic.
   */
  next(nowMs: number): FetcherRequest | number | undefined {
    if (this.#retryAtMs > nowMs) return this.#retryAtMs
    this.#addedMs ??= nowMs
    for (const partition of this.#paused) {
      if (partition.retryAtMs > nowMs) continue
      this.#paused.delete(partition)
      this.#changed.add(partition)
    }
    if (this.#awaitsRoom()) return nowMs + ROOM_POLL_MS
    for (const partition of this.#changed) if (partition.mustWait) this.#pause(partition, nowMs)
    if (this.#lost.size > 0) return this.#listOffsets()
    return this.#fetch(nowMs) ?? this.#nextRetryMs()
  }

  /**
   * Whether the last response has filled the queue of a directory, which is being worked off. If
   * that stalls, all partitions of the directory pause, and the others go on.
   */
  #awaitsRoom(): boolean {
    let isClogged = false
    for (const { log } of this.#changed) {
      if (log.queue?.isFull !== true) continue
      if (!log.queue.isStalled) return true
      isClogged = true
    }
    if (isClogged) this.review()
    return false
  }

  /** Pauses the partitions that must wait although they have not changed, with the next request. */
  review(): void {
    for (const partition of this.#partitions) {
      const isFetched = !this.#paused.has(partition) && !this.#lost.has(partition)
      if (isFetched && partition.mustWait) this.#changed.add(partition)
    }
  }

  /** There was no response. */
  failed(nowMs: number): void {
    this.#session.failed()
    this.#retryAtMs = nowMs + this.#settings.backoffMs
  }

  /** The host has given up the request. The next one may follow at once. */
  abandoned(): void {
    this.#session.failed()
  }

  /**
   * Takes a response partition by partition, so that the host can do other work in between.
   * Partitions that were followed again meanwhile are left out.
   */
  *fetched(response: FetchResponse, nowMs: number, wallMs: number): Generator<FetchResult, void> {
    if (response.errorCode !== 0) {
      this.#session.failed(response.errorCode)
      if (!SESSION_ERRORS.has(response.errorCode))
        this.#retryAtMs = nowMs + this.#settings.backoffMs
      return
    }
    this.#session.onResponse(response.sessionId)
    for (const { topicId, partitions } of response.responses) {
      for (const result of partitions) {
        const partition = this.partition(topicId, result.partitionIndex)
        if (partition === undefined) continue
        const isOutdated = this.#changed.has(partition)
        // The high watermark of these responses is not used, and a session returns it again only
        // when it changes.
        const invalidatesSession =
          result.errorCode === 0 && (isOutdated || result.divergingEpoch.epoch >= 0)
        if (invalidatesSession) this.#session.failed()
        if (partition.requested !== undefined && !isOutdated)
          yield this.#take(partition, result, nowMs, wallMs)
      }
    }
  }

  /** The response to ListOffsets. */
  listed(response: ListOffsetsResponse, nowMs: number): void {
    const lost = new Map(
      Array.from(this.#lost, (partition) => [`${partition.topic}-${partition.index}`, partition]),
    )
    for (const { name, partitions } of response.topics) {
      for (const { partitionIndex, errorCode, offset } of partitions) {
        const partition = lost.get(`${name}-${partitionIndex}`)
        if (partition === undefined) continue
        if (errorCode !== 0) this.#pause(partition, nowMs)
        else if (partition.asksFor === 'leaderEnd') partition.leaderEndsAt(offset)
        else partition.leaderStartsAt(offset)
        if (partition.asksFor !== 'records') continue
        // A partition whose truncation has failed is no longer followed.
        if (this.#lost.delete(partition) && errorCode === 0) this.#changed.add(partition)
      }
    }
  }

  #take(
    partition: FollowedPartition,
    result: FetchedPartition,
    nowMs: number,
    wallMs: number,
  ): FetchResult {
    const outcome = partition.fetched(result, wallMs)
    const recordBytes = outcome === 'fetched' ? (result.records?.byteLength ?? 0) : 0
    if (recordBytes > 0) partition.rank = this.#nextRank++
    if (outcome === 'retry') this.#pause(partition, nowMs)
    else if (outcome === 'failed' || outcome === 'movedToTier')
      this.unfollow(partition.topicId, partition.index)
    else if (outcome === 'outOfRange') {
      this.#forget(partition)
      this.#lost.add(partition)
    } else if (partition.isChanged) this.#changed.add(partition)
    return { partition, outcome, errorCode: result.errorCode, recordBytes }
  }

  #pause(partition: FollowedPartition, nowMs: number): void {
    partition.asksFor = 'records'
    partition.retryAtMs = nowMs + this.#delayMs(nowMs, this.#settings.backoffMs)
    this.#forget(partition)
    this.#paused.add(partition)
  }

  /**
   * A new leader may learn of its election after its followers, and rejects their fetches until
   * then, while producers with acks=all wait. So waits and back-offs start short when a partition
   * is added, and double until they reach the configured value.
   */
  #delayMs(nowMs: number, configuredMs: number): number {
    return Math.min(
      configuredMs,
      Math.max(FIRST_DELAY_MS, Math.ceil(nowMs - (this.#addedMs ?? nowMs))),
    )
  }

  #forget(partition: FollowedPartition): void {
    this.#changed.delete(partition)
    if (partition.requested !== undefined) this.#forgotten.push(partition)
    partition.requested = undefined
  }

  #nextRetryMs(): number | undefined {
    let earliest = Infinity
    for (const { retryAtMs } of this.#paused) earliest = Math.min(earliest, retryAtMs)
    return earliest === Infinity ? undefined : earliest
  }

  #fetch(nowMs: number): FetcherRequest | undefined {
    const { minBytes, maxBytes, partitionMaxBytes } = this.#settings
    const maxWaitMs = this.#delayMs(nowMs, this.#settings.maxWaitMs)
    const { id: sessionId, epoch: sessionEpoch, isFull } = this.#session
    const hasNothingToSend =
      this.#partitions.size === this.#paused.size && (isFull || this.#forgotten.length === 0)
    if (hasNothingToSend) return undefined
    const topics: FetchedTopic[] = []
    const wanted = isFull ? [...this.#partitions].sort((a, b) => a.rank - b.rank) : this.#changed
    for (const partition of wanted) {
      if (this.#paused.has(partition)) continue
      const { topic, topicId } = partition
      const requested = partition.request(partitionMaxBytes)
      // A topic may be named again, since the order of the partitions is that of their turns.
      const last = topics.at(-1)
      if (last?.topicId === topicId) last.partitions.push(requested)
      else topics.push({ topic, topicId, partitions: [requested] })
    }
    const forgottenTopicsData =
      isFull || this.#forgotten.length === 0 ? [] : this.#forgottenTopics()
    this.#changed = new Set()
    this.#forgotten = []
    return {
      api: 'Fetch',
      body: {
        maxWaitMs,
        minBytes,
        maxBytes,
        sessionId,
        sessionEpoch,
        topics,
        forgottenTopicsData,
      },
    }
  }

  /** Without partitions that are asked for again: the leader would forget these last. */
  #forgottenTopics(): { topic: string; topicId: string; partitions: number[] }[] {
    const topics = new Map<string, { topic: string; topicId: string; partitions: number[] }>()
    for (const { topic, topicId, index } of this.#forgotten) {
      if (this.partition(topicId, index)?.requested !== undefined) continue
      let named = topics.get(topicId)
      if (named === undefined) topics.set(topicId, (named = { topic, topicId, partitions: [] }))
      named.partitions.push(index)
    }
    return [...topics.values()]
  }

  /**
   * One request for all partitions that are out of range. Those that know the leader's end offset
   * wait for the others.
   */
  #listOffsets(): FetcherRequest {
    const asksFor = [...this.#lost].some((partition) => partition.asksFor === 'leaderEnd')
      ? 'leaderEnd'
      : 'leaderStart'
    const timestamp = asksFor === 'leaderEnd' ? LATEST : EARLIEST
    const topics = new Map<
      string,
      {
        name: string
        partitions: { partitionIndex: number; currentLeaderEpoch: number; timestamp: number }[]
      }
    >()
    for (const {
      topic: name,
      index: partitionIndex,
      leaderEpoch: currentLeaderEpoch,
      asksFor: wanted,
    } of this.#lost) {
      if (wanted !== asksFor) continue
      let named = topics.get(name)
      if (named === undefined) topics.set(name, (named = { name, partitions: [] }))
      named.partitions.push({ partitionIndex, currentLeaderEpoch, timestamp })
    }
    return { api: 'ListOffsets', body: { topics: [...topics.values()] } }
  }
}
