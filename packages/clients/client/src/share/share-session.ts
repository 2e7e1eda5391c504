import { backoffMs, Wakeup } from '@samsa/ports'
import {
  errorCodes,
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
  ShareFetchRequest,
  ShareFetchResponse,
} from '@samsa/protocol'
import { asError } from '@samsa/stdx'
import type { BrokerConnection } from '../broker-connection.ts'
import type { Cluster } from '../cluster.ts'
import { explainDenial } from '../denials.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import { Acknowledgements, requestTopics, TYPES } from './acknowledgements.ts'
import type { SharePartition } from './acknowledgements.ts'
import type { GroupLimits } from './group-limits.ts'
import { Lease } from './lease.ts'
import type { Acquired } from './lease.ts'
import type { Demand } from './record-queue.ts'
import type { ShareValues } from './share-config.ts'

const FETCH = { request: ShareFetchRequest, response: ShareFetchResponse }
const ACKNOWLEDGE = { request: ShareAcknowledgeRequest, response: ShareAcknowledgeResponse }
const RENEW_VERSION = 2
const FINAL_EPOCH = -1
const MAX_EPOCH = 0x7fffffff
/** How long acknowledgements wait for a fetch that takes them along. */
const LINGER_MS = 5
/**
 * Acknowledgements and renewals wait behind a fetch. So a fetch waits only this long while records
 * are locked.
 */
const BUSY_WAIT_MS = 100
/** The first fetch of a partition waits at most this long, since its response is awaited. */
const FIRST_WAIT_MS = 500
const IDLE_MS = 60_000

/** The consumer, as its sessions see it. */
export interface SessionHost<K, V> {
  readonly cluster: Cluster
  readonly values: ShareValues
  readonly limits: GroupLimits
  /** Whether records wait for their deserializers. That time is not the program's. */
  readonly isPreparing: boolean
  readonly identity: { readonly groupId: string; readonly memberId: string }
  /** The partitions that have been fetched, which fixes their start offset in a new group. */
  readonly started: Set<string>
  /** Gives the sessions their partitions again. */
  assigned(): void
  /** Undefined while the program does not wait for records. */
  demand(): Demand | undefined
  fetched(leases: readonly Lease<K, V>[], bytes: number): void
  /** The locks of these records have ended before their acknowledgement. */
  lost(partition: SharePartition, records: readonly Acquired[], hasExpired: boolean): void
  /** A request may have ended. */
  advanced(): void
  acknowledged(acknowledgements: Acknowledgements, error: Error | undefined): void
  failed(error: Error): void
}

type ByPartition<Value> = Map<string, Value>

/**
 * The share session with one broker. It sends one request at a time, because each has the next
 * epoch. Its locks end with its connection.
 */
export class ShareSession<K, V> {
  /** The assigned partitions that this broker leads. */
  assigned: ByPartition<SharePartition> = new Map()
  readonly wakeup: Wakeup
  readonly #host: SessionHost<K, V>
  readonly #nodeId: number
  readonly #leases = new Set<Lease<K, V>>()
  readonly #running: Promise<void>
  #connection: BrokerConnection | undefined
  #epoch = 0
  /** The partitions that the broker has in the session. */
  #known: ByPartition<SharePartition> = new Map()
  #pending: ByPartition<Acknowledgements> = new Map()
  #sent: ByPartition<Acknowledgements> = new Map()
  #sendAtMs = Infinity
  #fetchAtMs = 0
  #failures = 0
  readonly #flushes: (() => void)[] = []
  #isFetching = false
  #isClosing = false

  constructor(host: SessionHost<K, V>, nodeId: number) {
    this.#host = host
    this.#nodeId = nodeId
    this.wakeup = new Wakeup(host.cluster.world.clock)
    this.#running = this.#run()
  }

  /** Whether no records and no acknowledgements are on their way. */
  get isSettled(): boolean {
    return !this.#isFetching && this.#pending.size === 0 && this.#sent.size === 0
  }

  /** Resolves when all acknowledgements so far have their results. */
  async flush(): Promise<void> {
    if (this.#pending.size === 0 && this.#sent.size === 0) return
    this.wakeup.ring()
    await new Promise<void>((resolve) => this.#flushes.push(resolve))
  }

  /** Sends the last acknowledgements. The broker releases the other records. */
  async close(): Promise<void> {
    this.#isClosing = true
    this.wakeup.ring()
    // This ends a fetch that waits, which would otherwise lock records only to release them.
    const isOnlyFetching =
      this.#pending.size === 0 && this.#sent.size === 0 && (this.#connection?.inFlight ?? 0) > 0
    if (isOnlyFetching) this.#connection?.close()
    await this.#running
  }

  get #nowMs(): number {
    return this.#host.cluster.world.clock.monotonicMs()
  }

  async #run(): Promise<void> {
    for (let isLast = false; !isLast;) {
      isLast = this.#isClosing
      const flushes = this.#flushes.splice(0)
      try {
        if (this.#connection?.isClosed === true)
          this.#reset(new KafkaClientError(errorCodes.NETWORK_EXCEPTION))
        const mustFlush = flushes.length > 0 && this.#pending.size > 0
        if (isLast || mustFlush) await this.#sendAcknowledgements(isLast)
        else if (flushes.length === 0) await this.#step()
        // A program that commits all the time must not keep its other locks from being renewed.
        if (!isLast) await this.#renew()
      } catch (error) {
        this.#reset(asError(error))
        this.#backOff(asError(error))
      }
      this.#isFetching = false
      for (const resolve of flushes) resolve()
      this.#host.advanced()
    }
    this.#reset(
      new KafkaClientError(errorCodes.SHARE_SESSION_NOT_FOUND, 'The share consumer is closed'),
    )
    for (const resolve of this.#flushes) resolve()
  }

  async #step(): Promise<void> {
    const nowMs = this.#nowMs
    // An acknowledgement in a fetch would add its partition to the session.
    const mayFetch =
      this.assigned.size > 0 && this.#pending.keys().every((key) => this.assigned.has(key))
    const demand = mayFetch ? this.#host.demand() : undefined
    if (demand !== undefined && nowMs >= this.#fetchAtMs) return await this.#fetch(demand)
    if (nowMs >= this.#sendAtMs) return await this.#sendAcknowledgements(false)
    let nextMs = Math.min(this.#sendAtMs, demand === undefined ? nowMs + IDLE_MS : this.#fetchAtMs)
    for (const { renewalMs, endMs } of this.#leases) nextMs = Math.min(nextMs, renewalMs, endMs)
    await this.wakeup.wait(Math.max(1, Math.ceil(nextMs - nowMs)))
  }

  async #fetch(demand: Demand): Promise<void> {
    const { cluster, values, identity, started } = this.#host
    if (this.#connection === undefined) {
      // The demand may end meanwhile, so the next step fetches.
      this.#connection = await cluster.node(this.#nodeId, 'share')
      return
    }
    this.#isFetching = true
    const { maxRecords, isExact } = demand
    const { assigned } = this
    const listed = new Map(this.#takePending())
    for (const [key, partition] of assigned)
      if (!this.#known.has(key) && !listed.has(key))
        listed.set(key, new Acknowledgements(partition))
    const forgotten = [...this.#known.values()].filter(({ key }) => !assigned.has(key))
    this.#known = assigned
    const fresh = [...assigned.keys().filter((key) => !started.has(key))]
    const maxWaitMs = Math.min(
      demand.maxWaitMs,
      this.#leases.size > 0 ? BUSY_WAIT_MS : Infinity,
      fresh.length > 0 ? FIRST_WAIT_MS : Infinity,
    )
    const request = {
      ...identity,
      shareSessionEpoch: this.#nextEpoch(),
      maxWaitMs,
      minBytes: values.fetchMinBytes,
      maxBytes: values.fetchMaxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: Number(isExact),
      topics: requestTopics(listed.values()),
      forgottenTopicsData: forgotten.map(({ topicId, partition }) => ({
        topicId,
        partitions: [partition],
      })),
    }
    const sentMs = this.#nowMs
    const response = await this.#connection.call(FETCH, request, {
      timeoutMs: cluster.requestTimeoutMs + maxWaitMs,
    })
    const results = collectResults(response, request)
    this.#confirm((key) =>
      errorOf(results.get(key)?.acknowledgeErrorCode, results.get(key)?.acknowledgeErrorMessage),
    )
    let failure: Error | undefined
    // The response may have waited for a blocked event loop.
    const lockedMs = Math.min(this.#nowMs, sentMs + maxWaitMs)
    const leases: Lease<K, V>[] = []
    let bytes = 0
    for (const [key, result] of results) {
      const partition = assigned.get(key)
      if (partition === undefined) continue
      if (result.acquiredRecords.length > 0)
        leases.push(this.#lease(partition, result, lockedMs, response.acquisitionLockTimeoutMs))
      bytes += result.records?.length ?? 0
      if (result.errorCode === 0) continue
      const { message } = new KafkaClientError(result.errorCode, result.errorMessage)
      failure = new KafkaClientError(
        result.errorCode,
        `Cannot fetch from ${partition.topic}-${partition.partition}: ${message}`,
      )
    }
    if (leases.length > 0) this.#host.fetched(leases, bytes)
    const begun = fresh.filter((key) => (results.get(key)?.errorCode ?? 0) === 0)
    for (const key of begun) started.add(key)
    if (begun.length > 0) this.#host.assigned()
    if (failure === undefined) this.#failures = 0
    else if (leases.length > 0) this.#host.failed(failure)
    else this.#backOff(failure)
  }

  #lease(
    partition: SharePartition,
    result: ShareFetchResponse['responses'][number]['partitions'][number],
    lockedMs: number,
    durationMs: number,
  ): Lease<K, V> {
    // If a record comes again while it seems locked, the broker has lost the earlier lock.
    const isAcquired = ({ firstOffset, lastOffset }: Acquired | Lease<K, V>): boolean =>
      result.acquiredRecords.some(
        (range) => range.firstOffset <= lastOffset && firstOffset <= range.lastOffset,
      )
    for (const earlier of this.#leases) {
      const overlaps = earlier.partition.key === partition.key && isAcquired(earlier)
      if (overlaps && earlier.locked().some(isAcquired)) this.#lose(earlier)
    }
    const lease: Lease<K, V> = new Lease(partition, this.#nowMs, result, (records, type) =>
      this.#acknowledge(lease, records, type),
    )
    lease.extend(lockedMs, durationMs)
    this.#leases.add(lease)
    return lease
  }

  #acknowledge(lease: Lease<K, V>, records: Acquired, type: number): void {
    const { partition } = lease
    const { firstOffset, lastOffset, deliveryCount } = records
    // No timer has noticed this if the program has blocked the event loop.
    if (lease.isHeld && this.#nowMs >= lease.endMs) this.#lose(lease, [records])
    if (!lease.isHeld) {
      // It is not sent, because the broker would reject the partition's other acknowledgements with
      // it.
      const error = new KafkaClientError(
        errorCodes.INVALID_RECORD_STATE,
        'The lock of the record had ended before its acknowledgement',
      )
      return this.#host.acknowledged(
        new Acknowledgements(partition).add(firstOffset, lastOffset, type),
        error,
      )
    }
    if (this.#pending.size === 0) {
      this.#sendAtMs = this.#nowMs + LINGER_MS
      this.wakeup.ring()
    }
    const { givenUp } = ensureEntry(this.#pending, partition).add(firstOffset, lastOffset, type)
    const isRejected = type === TYPES.reject
    const isAtLimit = type === TYPES.release && deliveryCount >= this.#host.limits.deliveries
    if (isRejected || isAtLimit) givenUp.push({ firstOffset, lastOffset, isRejected })
    if (lease.isDone) this.#leases.delete(lease)
  }

  async #sendAcknowledgements(isFinal: boolean): Promise<void> {
    if (this.#connection === undefined || this.#epoch === 0) return
    const request = {
      ...this.#host.identity,
      shareSessionEpoch: isFinal ? FINAL_EPOCH : this.#nextEpoch(),
      topics: requestTopics(this.#takePending().values()),
    }
    const results = collectResults(await this.#connection.call(ACKNOWLEDGE, request), request)
    this.#confirm((key) => errorOf(results.get(key)?.errorCode, results.get(key)?.errorMessage))
  }

  /**
   * Renewals have a request of their own, so that a group that forbids them rejects nothing else.
   * When one is due all are sent, because many leases would otherwise need as many requests.
   */
  async #renew(): Promise<void> {
    const nowMs = this.#nowMs
    const connection = this.#connection
    const due: Lease<K, V>[] = []
    const isDue = this.#leases.values().some(({ renewalMs }) => nowMs >= renewalMs)
    for (const lease of this.#leases) {
      if (nowMs >= lease.endMs) this.#lose(lease)
      else if (isDue && lease.renewalMs < Infinity) {
        if (this.#host.isPreparing) lease.restartInterval()
        const isSupported = (connection?.versionFor(ShareAcknowledgeRequest) ?? 0) >= RENEW_VERSION
        if (isSupported && lease.mayRenew(nowMs, this.#host.values.maxPollIntervalMs))
          due.push(lease)
        else lease.renewalMs = Infinity
      }
    }
    if (due.length === 0 || connection === undefined) return
    const renewals: ByPartition<Acknowledgements> = new Map()
    for (const lease of due)
      for (const { firstOffset, lastOffset } of lease.locked())
        ensureEntry(renewals, lease.partition).add(firstOffset, lastOffset, TYPES.renew)
    const request = {
      ...this.#host.identity,
      shareSessionEpoch: this.#nextEpoch(),
      isRenewAck: true,
      topics: requestTopics(renewals.values()),
    }
    const response = await connection.call(ACKNOWLEDGE, request)
    const results = collectResults(response, request)
    for (const lease of due)
      if (results.get(lease.partition.key)?.errorCode === 0)
        lease.extend(nowMs, response.acquisitionLockTimeoutMs)
      else lease.renewalMs = Infinity
  }

  #nextEpoch(): number {
    const epoch = this.#epoch
    this.#epoch = (epoch % MAX_EPOCH) + 1
    return epoch
  }

  #takePending(): ByPartition<Acknowledgements> {
    this.#sent = this.#pending
    this.#pending = new Map()
    this.#sendAtMs = Infinity
    return this.#sent
  }

  #confirm(errorFor: (key: string) => Error | undefined): void {
    const sent = this.#sent
    this.#sent = new Map()
    for (const [key, acknowledgements] of sent)
      this.#host.acknowledged(acknowledgements, errorFor(key))
  }

  /** `late` has the records whose acknowledgement has revealed it. */
  #lose(lease: Lease<K, V>, late: readonly Acquired[] = []): void {
    lease.isHeld = false
    this.#leases.delete(lease)
    this.#host.lost(lease.partition, [...late, ...lease.locked()], this.#nowMs >= lease.endMs)
  }

  /** Gives up the session. Closing the connection makes the broker release its records. */
  #reset(error: Error): void {
    this.#connection?.close()
    this.#connection = undefined
    this.#epoch = 0
    this.#known = new Map()
    for (const lease of this.#leases) this.#lose(lease)
    this.#confirm(() => error)
    this.#takePending()
    this.#confirm(() => error)
  }

  #backOff(error: Error): void {
    const { world, retryBackoff } = this.#host.cluster
    this.#fetchAtMs = this.#nowMs + backoffMs(this.#failures++, world.random, retryBackoff)
    if (!this.#isClosing) this.#host.failed(error)
  }
}

function ensureEntry(
  all: ByPartition<Acknowledgements>,
  partition: SharePartition,
): Acknowledgements {
  let entry = all.get(partition.key)
  if (entry === undefined) all.set(partition.key, (entry = new Acknowledgements(partition)))
  return entry
}

interface Response {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly responses: readonly {
    readonly topicId: string
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[]
}

/** Throws the error of the whole response. */
function collectResults<Given extends Response>(
  { errorCode, errorMessage, responses }: Given,
  { groupId }: { readonly groupId: string },
): ByPartition<Given['responses'][number]['partitions'][number]> {
  if (errorCode !== 0)
    throw new KafkaClientError(errorCode, explainDenial(errorCode, errorMessage, { groupId }))
  return new Map(
    responses.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => [`${topicId}:${partition.partitionIndex}`, partition]),
    ),
  )
}

/** A partition that is missing in the response is not confirmed. */
function errorOf(
  errorCode: number | undefined,
  message: string | null | undefined,
): Error | undefined {
  return errorCode === 0
    ? undefined
    : new KafkaClientError(errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR, message)
}
