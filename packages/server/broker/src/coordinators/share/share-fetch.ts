import { BEING_REPAIRED } from '@samsa/log'
import type { AbortedTransaction, RecordsSlice } from '@samsa/log'
import type { Timer, World } from '@samsa/ports'
import type { ShareFetchRequest } from '@samsa/protocol'
import type { AcquiredRange, Demand } from '@samsa/share'
import type { DynamicBrokerConfig } from '@samsa/config'
import type { ReplyTurn } from '@samsa/wire'
import type { Call } from '../../requests/call.ts'
import { code } from '../../base/error-codes.ts'
import type { LedSharePartition } from './led-share-partition.ts'
import { parseBatches, keepAcquired } from './read-batches.ts'
import { keyOf, partitionError } from './share-requests.ts'
import type { PartitionResult } from './share-requests.ts'
import { isOpen } from './share-sessions.ts'
import type { SessionPartition, ShareSession } from './share-sessions.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { RecordBuffers } from '../../replicas/fetch/record-buffers.ts'
import type { BrokerTopicMeters } from '../../metrics/topic-meters.ts'

interface ShareFetchDependencies {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly turn: ReplyTurn
  readonly recordBuffers: RecordBuffers
  readonly topicMeters: BrokerTopicMeters
}

export interface FetchResult extends PartitionResult {
  readonly records?: Uint8Array
  readonly acquiredRecords?: readonly AcquiredRange[]
}

/** Receives the results by `keyOf`. `release` returns the memory of their records. */
type Done = (results: Map<string, FetchResult>, release?: () => void) => void

interface Source {
  readonly target: SessionPartition
  readonly led: LedSharePartition
}

interface Read {
  readonly source: Source
  readonly fetchOffset: number
  readonly slice: RecordsSlice
  readonly aborted: readonly AbortedTransaction[] | null
}

const RECORD_LIMIT_MODE = 1
/** A response without records also counts for the fetch quota. */
const EMPTY_RESPONSE_BYTES = 18
/**
 * The number of partitions that are read for one response, so that it fits into a turn. The others
 * come first in the next one.
 */
const MAX_READS = 64
/** A session keeps this many partitions that this broker does not know yet. */
const MAX_UNKNOWN_PARTITIONS = 10_000

/** Limits the unknown partitions of a session as `ShareFetch.start` does, but fetches nothing. */
export function* dropUnknownPartitions(
  metadata: MetadataView,
  call: Call,
  { partitions }: ShareSession,
): Generator<void, void> {
  if (partitions.size <= MAX_UNKNOWN_PARTITIONS) return
  let unknownCount = 0
  for (const [key, { topicId, partitionIndex }] of partitions) {
    const isUnknown = partitionError(metadata, call, topicId, partitionIndex) !== 0
    if (isUnknown && ++unknownCount > MAX_UNKNOWN_PARTITIONS) partitions.delete(key)
    yield
  }
}

/**
 * The fetching part of a ShareFetch: waits for available records, reads them, and only then locks
 * them.
 */
export class ShareFetch {
  readonly #dependencies: ShareFetchDependencies
  readonly #call: Call
  readonly #session: ShareSession
  readonly #request: ShareFetchRequest
  readonly #done: Done
  readonly #sources: Source[] = []
  readonly #results = new Map<string, FetchResult>()
  /**
   * These wait for remote storage. Reading them again meanwhile would multiply the reads with each
   * wake.
   */
  readonly #loading = new Set<Source>()
  #state: 'waiting' | 'reading' | 'done' = 'waiting'
  #isOverdue: boolean
  #timer: Timer | undefined

  constructor(
    dependencies: ShareFetchDependencies,
    call: Call,
    session: ShareSession,
    request: ShareFetchRequest,
    done: Done,
  ) {
    this.#dependencies = dependencies
    this.#call = call
    this.#session = session
    this.#request = request
    this.#done = done
    this.#isOverdue = request.maxWaitMs <= 0
  }

  /** Checks one partition of the session in each step, and begins. */
  *start(): Generator<void, void> {
    const session = this.#session
    const { maxRecords, maxBytes } = this.#request
    let unknownCount = 0
    for (const [key, target] of session.partitions) {
      if (!isOpen(session)) break
      const errorCode = partitionError(
        this.#dependencies.metadata,
        this.#call,
        target.topicId,
        target.partitionIndex,
      )
      const partition = this.#dependencies.partitions.topicById(target.topicId)?.partitions[
        target.partitionIndex
      ]
      if (errorCode !== 0) unknownCount++
      if (errorCode !== 0 && unknownCount > MAX_UNKNOWN_PARTITIONS) session.partitions.delete(key)
      if (errorCode !== 0 || partition?.isLeader !== true || partition.isOffline)
        this.#fail(target, errorCode || code.NOT_LEADER_OR_FOLLOWER)
      else if (maxRecords > 0 && maxBytes > 0)
        this.#sources.push({ target, led: session.group.open(partition) })
      yield
    }
    for (const { led } of this.#sources)
      this.#dependencies.topicMeters.countShare('fetch', led.partition.topic)
    session.fetch?.cancel()
    session.fetch = this
    if (this.#sources.length === 0 || !isOpen(session)) this.#finishEmpty()
    else this.wake()
  }

  /** Ends it without records. */
  cancel(): void {
    if (this.#state !== 'done') this.#finish()
  }

  wake(): void {
    if (this.#state !== 'waiting') return
    if (this.#call.isGone) return this.#finish()
    const { recordBuffers, turn } = this.#dependencies
    const errorCount = this.#results.size
    const { reads, bytes, isEnough } = this.#plan()
    if (!isEnough && !this.#isOverdue && this.#results.size === errorCount) return this.#wait()
    if (reads.length === 0) return this.#finishEmpty()
    if (this.#call.throttle?.admitsResponse(bytes) === false) return this.#finish()
    this.#state = 'reading'
    recordBuffers.fill(
      this.#call.connection,
      reads,
      () => false,
      (records, release) => turn.run(() => this.#acquire(reads, records, release)),
    )
  }

  #finishEmpty(): void {
    this.#call.throttle?.admitsResponse(EMPTY_RESPONSE_BYTES)
    this.#finish()
  }

  #plan(): { reads: Read[]; bytes: number; isEnough: boolean } {
    const { config, recordBuffers } = this.#dependencies
    const { access, throttle } = this.#call
    const maxBytes = recordBuffers.limit(
      Math.min(
        this.#request.maxBytes,
        config.current.get('fetch.max.bytes'),
        throttle?.maxFetchBytes ?? Infinity,
      ),
    )
    const isolation = this.#session.group.settings.readsCommitted ? 'lastStable' : 'highWatermark'
    const reads: Read[] = []
    let { maxRecords } = this.#request
    let bytes = 0
    for (const source of this.#sources) {
      const { led, target } = source
      const { log, topic } = led.partition
      if (led.failure !== undefined) this.#fail(target, led.failure.errorCode)
      const plan = led.plan(this.#demand(maxRecords))
      if (plan === undefined || log === undefined || this.#loading.has(source)) continue
      const read = led.partition.read(log, plan.firstOffset, maxBytes - bytes, {
        isolation,
        minOneMessage: bytes === 0,
        lastOffset: plan.lastOffset,
      })
      // An ACL may have been removed while the fetch waited.
      if (!access.has('Read', 'Topic', topic)) this.#fail(target, code.TOPIC_AUTHORIZATION_FAILED)
      else if (read instanceof Promise) this.#wakeAfter(read, source)
      else if (read === BEING_REPAIRED) continue
      else if (!('records' in read)) this.#fail(target, read.errorCode)
      else if (read.records.sizeBytes > 0) {
        reads.push({
          source,
          fetchOffset: plan.firstOffset,
          slice: read.records,
          aborted: read.abortedTransactions,
        })
        bytes += read.records.sizeBytes
        maxRecords -= plan.count
        if (maxRecords <= 0 || bytes >= maxBytes || reads.length === MAX_READS)
          return { reads, bytes, isEnough: true }
      }
    }
    const { minBytes } = this.#request
    if (bytes < minBytes) return { reads, bytes, isEnough: false }
    const isLoading = this.#loading.size > 0 || this.#sources.some(({ led }) => !led.isLoaded)
    return { reads, bytes, isEnough: bytes > 0 || !isLoading }
  }

  #wakeAfter(loaded: Promise<void>, source: Source): void {
    this.#loading.add(source)
    void loaded.then(() => {
      this.#loading.delete(source)
      this.#dependencies.turn.run(() => this.wake())
    })
  }

  #wait(): void {
    if (this.#timer !== undefined) return
    for (const { led } of this.#sources) led.waiting.add(this)
    this.#timer = this.#dependencies.world.clock.after(this.#request.maxWaitMs, () => {
      this.#isOverdue = true
      this.#dependencies.turn.run(() => this.wake())
    })
  }

  #acquire(
    reads: readonly Read[],
    records: readonly (Uint8Array | undefined)[],
    release: (() => void) | undefined,
  ): void {
    if (this.#state === 'done') return release?.()
    let { maxRecords } = this.#request
    for (const [index, { source, fetchOffset, aborted }] of reads.entries()) {
      const bytes = records[index]
      // Remote records have left the cache, or the first batch is damaged. The next read shows
      // which.
      if (bytes?.length === 0) continue
      const batches =
        bytes === undefined
          ? []
          : parseBatches(bytes, source.led.partition.log?.highWatermark ?? Infinity, aborted)
      if (bytes === undefined || batches.length === 0) {
        this.#fail(
          source.target,
          bytes === undefined ? code.KAFKA_STORAGE_ERROR : code.CORRUPT_MESSAGE,
        )
        continue
      }
      const acquired = source.led.acquire(
        this.#session.memberId,
        this.#demand(maxRecords),
        fetchOffset,
        batches,
      )
      for (const { firstOffset, lastOffset } of acquired) maxRecords -= lastOffset - firstOffset + 1
      if (acquired.length > 0)
        this.#deliver(source, keepAcquired(bytes, batches, acquired), acquired)
      // A crash on one last delivery must not end those of other partitions.
      const { deliveryCountLimit } = this.#session.group.settings
      if (acquired.some(({ deliveryCount }) => deliveryCount >= deliveryCountLimit)) break
    }
    // It may have no records: they were aborted, or another fetch took them during a read from the
    // disk. The client then asks again.
    this.#finish(release)
  }

  #demand(maxRecords: number): Demand {
    return {
      maxRecords,
      batchSize: this.#request.batchSize,
      isExact: this.#request.shareAcquireMode === RECORD_LIMIT_MODE,
    }
  }

  #deliver(
    { target, led }: Source,
    records: Uint8Array,
    acquiredRecords: readonly AcquiredRange[],
  ): void {
    const { topicId, partitionIndex } = target
    const key = keyOf(target)
    this.#results.set(key, { topicId, partitionIndex, errorCode: 0, records, acquiredRecords })
    target.mustReport = false
    if (this.#session.partitions.delete(key)) this.#session.partitions.set(key, target)
    led.partition.meters.readers.note(this.#call, this.#dependencies.world.clock.nowMs())
    led.partition.meters.bytesOut.count += records.length
    this.#dependencies.topicMeters.all.bytesOut.count += records.length
  }

  #fail(target: SessionPartition, errorCode: number): void {
    this.#results.set(keyOf(target), { ...target, errorCode })
    target.mustReport = true
    this.#dependencies.topicMeters.countShare(
      'failedFetch',
      this.#dependencies.partitions.topicById(target.topicId)?.name,
    )
  }

  #finish(release?: () => void): void {
    this.#state = 'done'
    this.#session.fetch = undefined
    this.#timer?.cancel()
    for (const { target, led } of this.#sources) {
      led.waiting.delete(this)
      if (!target.mustReport || !led.isLoaded || this.#results.has(keyOf(target))) continue
      this.#results.set(keyOf(target), { ...target, errorCode: 0 })
      target.mustReport = false
    }
    this.#done(this.#results, release)
  }
}
