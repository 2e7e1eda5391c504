import type {
  AppendedBatch,
  AppendOptions,
  AppendOutcome,
  CheckedRecords,
  RejectedBatch,
} from '@samsa/log'
import type { Timer } from '@samsa/ports'
import type { ProduceRequest, ProduceResponse, Input } from '@samsa/protocol'
import { assert, isInternalTopic } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import type { NodeAddress } from '../base/metadata-view.ts'
import { isCompressed } from '../io-threads/summary-job.ts'
import type { HostedTopic } from '../replicas/partitions/hosted-partitions.ts'
import type { Partition } from '../replicas/partitions/partition.ts'
import type { PartitionLeader } from '../replicas/partitions/partition-leader.ts'
import type { TracedRecord } from '../telemetry/append-tracing.ts'
import { checkProducedRecords } from './produced-records.ts'
import type { PartitionData, TopicData } from './produced-records.ts'
import { verificationRejection } from './produced-transaction.ts'
import type { VerdictOf } from './produced-transaction.ts'
import { PRODUCER_SHED, shedsProducer } from './load-shedding.ts'

type PartitionResult = Mutable<
  NonNullable<
    NonNullable<Input<typeof ProduceResponse>['responses']>[number]['partitionResponses']
  >[number]
>
type Mutable<T> = { -readonly [K in keyof T]: T[K] }

/** The longest time for which one turn may block other requests. */
const TURN_MS = 2
/** How often a request looks whether the full queue of a directory has room again. */
const ROOM_POLL_MS = { moving: 1, stalled: 50 }
/** A response is encoded in one turn. After so many record errors, it has one for each batch. */
const MAX_RECORD_ERRORS = 10_000

/**
 * Appends the partitions of one produce request in their order. A typical request is complete when
 * `append` returns. A long request continues in later turns, a worker checks batches that take
 * long, and the response may wait for a write or a flush. The next request of the connection waits
 * for the response, unless a thread has yet to write the records: it then takes many at once.
 */
export class ProduceAppend {
  readonly #context: BrokerContext
  readonly #call: Call<typeof ProduceResponse>
  readonly #acks: number
  readonly #nowMs: number
  readonly #isAdminClient: boolean
  readonly #verdictOf: VerdictOf | undefined
  readonly #responses: { name: string; topicId: string; partitionResponses: PartitionResult[] }[] =
    []
  #traced: TracedRecord[] | undefined
  #failed = false
  #recordErrorCount = 0
  #uncommitted = 0
  #deferred = false
  #isQueued = false
  /** Leaders whose other replicas do not have a batch yet; they may never get it. */
  #replicating: Set<PartitionLeader> | undefined
  #timeout: Timer | undefined
  #request: ProduceRequest
  #topics: readonly TopicData[]
  /** The position of the next partition. */
  #topicAt = 0
  #partitionAt = 0
  #isOwned = false
  #turnEndsMs = 0
  /** The time that the accepted compressed batches took on the event loop. */
  #compressedMs = 0
  /** The result if a worker has checked the next batch. */
  #checked: CheckedRecords | undefined
  /** The result if the next batch has waited for its schema validation. */
  #validated: RejectedBatch | 'valid' | undefined

  constructor(
    context: BrokerContext,
    call: Call<typeof ProduceResponse>,
    request: ProduceRequest,
    topicData: readonly TopicData[],
    verdictOf?: VerdictOf,
  ) {
    this.#context = context
    this.#call = call
    this.#request = request
    this.#topics = topicData
    this.#acks = request.acks
    this.#verdictOf = verdictOf
    this.#nowMs = context.world.clock.nowMs()
    this.#isAdminClient = call.clientId === '__admin_client'
  }

  append(): Input<typeof ProduceResponse> | typeof LATER {
    return this.#advance() ? this.#finish() : LATER
  }

  /**
   * Writes the next partitions. Returns true if all are written, and false if the rest follows
   * later.
   */
  #advance(): boolean {
    const { clock } = this.#context.world
    this.#turnEndsMs = 0
    for (; this.#topicAt < this.#topics.length; this.#topicAt++) {
      const data = this.#topics[this.#topicAt] as TopicData
      const byId = this.#call.apiVersion >= 13
      const hosted = byId
        ? this.#context.partitions.topicById(data.topicId)
        : this.#context.partitions.topic(data.name)
      if (this.#partitionAt === 0)
        this.#responses[this.#topicAt] ??= {
          name: data.name,
          topicId: data.topicId,
          partitionResponses: [],
        }
      const results = this.#responses[this.#topicAt]?.partitionResponses
      for (; this.#partitionAt < data.partitionData.length; this.#partitionAt++) {
        if (this.#isTurnOver(clock.monotonicMs())) return this.#pause()
        const sent = data.partitionData[this.#partitionAt] as PartitionData
        const waitMs = this.#waitForRoomMs(hosted?.partitions[sent.index])
        if (waitMs > 0) return this.#pause(waitMs)
        const result = this.#partition(data, hosted, sent)
        if (result === undefined) return false
        results?.push(result)
      }
      this.#partitionAt = 0
    }
    return true
  }

  /** Whether the time of this turn is over. At least one partition is written in each turn. */
  #isTurnOver(nowMs: number): boolean {
    if (this.#turnEndsMs === 0) this.#turnEndsMs = nowMs + TURN_MS
    return nowMs > this.#turnEndsMs
  }

  /**
   * A full queue holds up only the connections that write to its directory. If it does not move
   * within the timeout of the request, the leader rejects the batch.
   */
  #waitForRoomMs(partition: Partition | undefined): number {
    const queue = partition?.openedLog?.queue
    if (queue?.isFull !== true || partition?.isLeader !== true) return 0
    if (!queue.isStalled) return ROOM_POLL_MS.moving
    const isOver = this.#context.world.clock.nowMs() - this.#nowMs >= this.#request.timeoutMs
    return isOver || this.#call.isGone ? 0 : ROOM_POLL_MS.stalled
  }

  #pause(delayMs = 0): false {
    this.#own()
    this.#context.world.clock.after(delayMs, this.#resume)
    return false
  }

  readonly #resume = (): void => {
    this.#context.turn.run(() => {
      const result = this.append()
      if (result !== LATER) this.#call.reply(result)
    })
  }

  /**
   * Copies the records that are not written yet, because the memory of the request is only valid in
   * its first turn.
   */
  #own(): void {
    if (this.#isOwned) return
    this.#isOwned = true
    this.#topics = this.#topics.map((topic, at) =>
      at < this.#topicAt ? topic : ownTopic(topic, at === this.#topicAt ? this.#partitionAt : 0),
    )
  }

  #partition(
    data: TopicData,
    hosted: HostedTopic | undefined,
    { index, records, summary }: PartitionData,
  ): PartitionResult | undefined {
    const checked = this.#checked
    const validated = this.#validated
    const isResumed = checked !== undefined || validated !== undefined
    this.#checked = this.#validated = undefined
    const partition = hosted?.partitions[index]
    if (!this.#mayWrite(data, partition))
      return this.#reject(index, code.TOPIC_AUTHORIZATION_FAILED)
    if (partition === undefined) return this.#reject(index, this.#missing(data, index))
    const invalid = checkProducedRecords(records, this.#call.apiVersion)
    if (invalid !== 0 || records === null) return this.#reject(index, invalid)
    const verdict = this.#verdictOf?.(partition, records)
    if (typeof verdict === 'number') {
      const { errorCode, errorMessage } = verificationRejection(verdict, this.#call.apiVersion)
      return { ...this.#reject(index, errorCode), errorMessage }
    }
    if (this.#acks !== 1 && this.#acks !== -1 && this.#acks !== 0)
      return this.#reject(index, code.INVALID_REQUIRED_ACKS)
    if (!isResumed) partition.leader.countRequest()
    if (!this.#isAdminClient && isInternalTopic(partition.topic))
      return this.#reject(index, code.INVALID_TOPIC_EXCEPTION)
    const isAdmitted = isResumed || verdict !== undefined
    if (!isAdmitted && shedsProducer(this.#context, partition, records))
      return {
        ...this.#reject(index, PRODUCER_SHED.errorCode),
        errorMessage: PRODUCER_SHED.errorMessage,
      }
    if (!isResumed && !this.#context.schemaValidation.acceptsAtOnce(partition.topic, records))
      return this.#validate(partition, records)
    if (typeof validated === 'object')
      return this.#rejected(partition, partition.leader.rejected(validated, records))
    const guard = verdict === undefined ? undefined : { verificationGuard: verdict }
    const options: AppendOptions = {
      origin: 'client',
      leaderEpoch: partition.leaderEpoch,
      nowMs: this.#nowMs,
      summary,
      ...guard,
    }
    const outcome = this.#produce(partition.leader, records, checked, options)
    if (outcome === undefined) return this.#checkElsewhere(partition, records, options)
    const result =
      'baseOffset' in outcome
        ? this.#appended(partition, outcome)
        : this.#rejected(partition, outcome)
    this.#context.tracing?.collect((this.#traced ??= []), partition.topic, records, result)
    return result
  }

  #produce(
    leader: PartitionLeader,
    records: Uint8Array,
    checked: CheckedRecords | undefined,
    options: AppendOptions,
  ): AppendOutcome | undefined {
    if (!isCompressed(records)) return leader.produce(records, checked, options, this.#acks)
    const { clock } = this.#context.world
    const startedMs = clock.monotonicMs()
    const outcome = leader.produce(records, checked, options, this.#acks)
    if (outcome?.errorCode === 0) this.#compressedMs += clock.monotonicMs() - startedMs
    return outcome
  }

  /** An unknown topic id has no name that could be denied. It gets its own error. */
  #mayWrite(data: TopicData, partition: Partition | undefined): boolean {
    const topic =
      partition?.topic ??
      (this.#call.apiVersion >= 13
        ? this.#context.metadata.topicById(data.topicId)?.name
        : data.name)
    return topic === undefined || this.#call.access.allows('Write', 'Topic', topic)
  }

  #validate({ topic }: Partition, records: Uint8Array): undefined {
    this.#own()
    this.#context.schemaValidation.validate(topic, records, (validated) => {
      this.#validated = validated
      this.#resume()
    })
  }

  #checkElsewhere({ log }: Partition, records: Uint8Array, options: AppendOptions): undefined {
    this.#own()
    assert(log !== undefined, 'only batches for a log are checked by a worker')
    this.#context.longWork.check(log, records, options, (checked) => {
      this.#checked = checked
      this.#resume()
    })
  }

  #appended(
    { index, leader, meters, log }: Partition,
    { baseOffset, lastOffset, logAppendTimeMs, logStartOffset }: AppendedBatch,
  ): PartitionResult {
    meters.writers.note(this.#call, this.#nowMs)
    if (log?.isWritten === false) this.#isQueued = true
    const result: PartitionResult = {
      index,
      errorCode: 0,
      baseOffset,
      logAppendTimeMs,
      logStartOffset,
    }
    if (this.#acks !== 0 && !leader.isAcknowledged(lastOffset + 1, this.#acks))
      this.#awaitCommit(leader, lastOffset + 1, result)
    return result
  }

  #finish(): Input<typeof ProduceResponse> | typeof LATER {
    const threadMs = this.#compressedMs > 0 ? (this.#call.prepared?.workMs ?? 0) : 0
    this.#context.ioThreads.served(this.#call.connection, Math.max(this.#compressedMs, threadMs))
    if (this.#uncommitted === 0) {
      this.#context.tracing?.end(this.#traced ?? [], this.#call)
      if (this.#acks === 0) {
        this.#finishWithoutResponse()
        return LATER
      }
      return this.#body()
    }
    this.#deferred = true
    if (this.#isQueued) this.#call.pipeline()
    if (this.#replicating !== undefined) {
      this.#timeout = this.#context.requestTimers.after(Math.max(0, this.#request.timeoutMs), () =>
        this.#context.turn.run(() => this.#giveUp()),
      )
    }
    return LATER
  }

  /** The batches stay in the log, and may be committed later. */
  #giveUp(): void {
    this.#context.topicMeters.expiredProduces.mark()
    for (const leader of this.#replicating ?? []) leader.dismiss(this, code.REQUEST_TIMED_OUT)
  }

  /** With acks 0 there is no response, so an error closes the connection. */
  #finishWithoutResponse(): void {
    if (!this.#failed) {
      this.#call.finishWithoutReply()
      return
    }
    const topics = this.#request.topicData.map((topic) => topic.name || topic.topicId).join(', ')
    this.#call.close(
      `Closing connection due to error during produce request with correlation id ${this.#call.correlationId} ` +
        `from client id ${this.#call.clientId} with ack=0 (topics: ${topics})`,
    )
  }

  #body(): Input<typeof ProduceResponse> {
    if (!this.#failed || this.#call.apiVersion < 10) return { responses: this.#responses }
    return {
      responses: this.#responses,
      nodeEndpoints: this.#nameLeaders().map(({ id, host, port, rack }) => ({
        nodeId: id,
        host,
        port,
        rack,
      })),
    }
  }

  /**
   * Adds the current leader to each response with NOT_LEADER_OR_FOLLOWER (KIP-951). Returns their
   * addresses.
   */
  #nameLeaders(): NodeAddress[] {
    const { metadata } = this.#context
    const nodes = new Map<number, NodeAddress>()
    for (const { name, topicId, partitionResponses } of this.#responses) {
      for (const result of partitionResponses) {
        if (result.errorCode !== code.NOT_LEADER_OR_FOLLOWER) continue
        const { node, ...leader } = metadata.leader(
          metadata.topicById(topicId)?.name ?? name,
          result.index ?? -1,
          this.#call.listenerName,
        )
        result.currentLeader = leader
        if (node !== undefined) nodes.set(node.id, node)
      }
    }
    return [...nodes.values()]
  }

  #awaitCommit(leader: PartitionLeader, endOffset: number, result: PartitionResult): void {
    this.#uncommitted++
    if (leader.replicas !== undefined) (this.#replicating ??= new Set()).add(leader)
    const responded = (errorCode: number): void => {
      result.errorCode = errorCode
      if (errorCode !== 0) this.#failed = true
      if (errorCode === code.KAFKA_STORAGE_ERROR) result.baseOffset = -1
      this.#uncommitted--
      if (this.#uncommitted > 0 || !this.#deferred) return
      this.#timeout?.cancel()
      this.#context.tracing?.end(this.#traced ?? [], this.#call)
      this.#call.reply(this.#body())
    }
    leader.whenAcknowledged(endOffset, this.#acks, responded, this)
  }

  #reject(index: number, errorCode: number): PartitionResult {
    this.#failed = true
    return { index, errorCode, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1 }
  }

  #missing(data: TopicData, index: number): number {
    const { metadata } = this.#context
    if (this.#call.apiVersion >= 13) {
      const topic = metadata.topicById(data.topicId)
      if (topic === undefined) return code.UNKNOWN_TOPIC_ID
      return topic.partitions[index] === undefined
        ? code.UNKNOWN_TOPIC_OR_PARTITION
        : code.NOT_LEADER_OR_FOLLOWER
    }
    return metadata.contains(data.name, index)
      ? code.NOT_LEADER_OR_FOLLOWER
      : code.UNKNOWN_TOPIC_OR_PARTITION
  }

  #rejected(
    partition: Partition,
    { errorCode, errorMessage, logStartOffset, recordErrors }: RejectedBatch,
  ): PartitionResult {
    const result = this.#reject(partition.index, errorCode)
    result.errorMessage = errorMessage
    result.logStartOffset = logStartOffset
    const listed = recordErrors.slice(0, Math.max(1, MAX_RECORD_ERRORS - this.#recordErrorCount))
    this.#recordErrorCount += listed.length
    result.recordErrors = listed.map((error) => ({
      batchIndex: error.batchIndex,
      batchIndexErrorMessage: error.message,
    }))
    return result
  }
}

function ownTopic(topic: TopicData, from: number): TopicData {
  return {
    ...topic,
    partitionData: topic.partitionData.map((data, at) => (at < from ? data : ownRecords(data))),
  }
}

export function ownRecords<Data extends { readonly records: Uint8Array | null }>(data: Data): Data {
  return data.records === null ? data : { ...data, records: Buffer.from(data.records) }
}
