import { backoffMs, Conditions } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import { errors, ZERO_UUID } from '@samsa/protocol'
import { asError } from '@samsa/stdx'
import { findCoordinators } from '../admin/lookup.ts'
import type { BrokerConnection } from '../broker-connection.ts'
import { needsRelease } from '../broker-releases.ts'
import { isTopicId } from '../cluster.ts'
import type { Cluster } from '../cluster.ts'
import { transactionListeners } from '../consumer/offset-and-metadata.ts'
import type { ConsumerGroupMetadata } from '../consumer/offset-and-metadata.ts'
import type { Deadline } from '../deadline.ts'
import { explainDenial } from '../denials.ts'
import { CommitTimeoutError, KafkaClientError, KafkaTimeoutError } from '../kafka-client-error.ts'
import type { ProducerIdentity } from '../producer/batches/producer-batch.ts'
import { isTransportError } from '../retry.ts'
import { byTopic, parsePartitionKey, partitionKey } from '../topic-partition.ts'
import { TransactionCore } from './transaction-core.ts'
import type { Settle } from './transaction-core.ts'
import { FatalTransactionError, TransactionAbortedError } from './transaction-errors.ts'
import type {
  OffsetsToCommit,
  TransactionResponse,
  TransactionRequest,
} from './transaction-request.ts'

export interface TransactionsOptions {
  readonly transactionalId: string
  readonly transactionTimeoutMs: number
}

/** The methods of the sender that transactions use. */
export interface BatchWork {
  hasBatches(): boolean
  /** Checks whether batches can be sent now. */
  wake(): void
  /**
   * Fails the waiting batches because the transaction has failed. Returns whether one of them may
   * have been written.
   */
  failWaiting(error: Error): boolean
}

/** The last version of each API that a client sends with transaction.version 0 and 1. */
const VERSION_1 = { addPartitions: 3, endTxn: 4, commitOffsets: 4, produce: 11 } as const
/** Later versions contain topic ids instead of names. */
const LAST_NAMED_COMMIT = 5
const FIRST_BUMP_VERSION = 3
/** From this version on TxnOffsetCommit names the member and its generation (KIP-447). */
const FIRST_MEMBER_VERSION = 3
const SOON_MS = 20
/** The response to a JoinGroup leaves the coordinator when the next generation begins. */
const NEXT_GENERATION_MS = 2000

type Step = 'initTransactions' | 'sendOffsets' | 'commitTransaction' | 'abortTransaction'

/**
 * The transactional part of Kafka's Sender: sends the requests of TransactionCore to the
 * coordinators, one at a time, and retries them.
 */
export class Transactions {
  readonly core = new TransactionCore()
  readonly #cluster: Cluster
  readonly #options: TransactionsOptions
  readonly #work: BatchWork
  /** The node ids of the coordinators: that of the transaction, and those of groups. */
  readonly #coordinators = new Map<string, number>()
  /** The offsets of the current transaction. */
  #sentOffsets: OffsetsToCommit[] = []
  readonly #timers: Conditions
  readonly #ignoreMetadata: () => void
  #clusterId: string | null = null
  #isRunning = false
  #isClosed = false
  #failures = 0
  /** The step whose caller has stopped waiting. The same call reports its outcome. */
  #abandoned: { readonly step: Step; readonly outcome: Promise<void> } | undefined

  constructor(cluster: Cluster, options: TransactionsOptions, work: BatchWork) {
    this.#cluster = cluster
    this.#options = options
    this.#work = work
    this.#timers = new Conditions(cluster.world.clock)
    this.#ignoreMetadata = cluster.onMetadata(() => this.#checkCluster())
  }

  async initialize(deadline: Deadline): Promise<void> {
    await this.#call('initTransactions', deadline, (settle) => this.core.initialize(settle))
  }

  get #isUninitialized(): boolean {
    return this.core.identity === undefined || this.core.state === 'UNINITIALIZED'
  }

  /** Whether `begin` needs `recover` first. */
  get needsRecovery(): boolean {
    return this.#abandoned !== undefined || this.#isUninitialized
  }

  /** Initializes the producer, or waits for the step that has timed out and cleans up after it. */
  async recover(deadline: Deadline): Promise<void> {
    if (this.#isUninitialized) return await this.initialize(deadline)
    await deadline.race('the previous transaction', Promise.allSettled([this.#abandoned?.outcome]))
    if (this.core.state === 'ABORTABLE_ERROR') await this.abort(deadline)
  }

  begin(): void {
    this.core.begin()
    this.#abandoned = undefined
    this.#sentOffsets = []
  }

  async sendOffsets({ group, offsets }: OffsetsToCommit, deadline: Deadline): Promise<void> {
    const commit = { group, offsets: transactionListeners.get(group)?.select(offsets) ?? offsets }
    await this.#call('sendOffsets', deadline, (settle) => {
      this.core.sendOffsets(commit, settle)
      this.#sentOffsets.push(commit)
    })
  }

  async commit(deadline: Deadline): Promise<void> {
    await this.#call('commitTransaction', deadline, (settle) => this.core.commit(settle))
    for (const { group, offsets } of this.#sentOffsets.splice(0))
      transactionListeners.get(group)?.committed(offsets)
  }

  async abort(deadline: Deadline): Promise<void> {
    const { state } = this.core
    if (state === 'IN_TRANSACTION' || state === 'ABORTABLE_ERROR') {
      const error = new TransactionAbortedError(this.core.error)
      if (this.#work.failWaiting(error)) this.core.batchFailed(error, true)
    }
    await this.#call('abortTransaction', deadline, (settle) => this.core.abort(settle))
  }

  batchFailed(error: Error, isOutcomeUnknown: boolean): void {
    this.core.batchFailed(error, isOutcomeUnknown)
    this.#failBatches()
    this.wake()
  }

  /** A record of the open transaction was rejected before it was added to a batch. */
  recordRejected(error: Error): void {
    if (this.core.state === 'IN_TRANSACTION') this.batchFailed(error, false)
  }

  close(): void {
    this.#isClosed = true
    this.#timers.close()
    this.#ignoreMetadata()
    if (this.core.state !== 'FATAL_ERROR') this.core.fail(new Error('The producer is closed'))
  }

  /** A producer id and its transaction only count in the cluster that has given it. */
  #checkCluster(): void {
    const [before, now] = [this.#clusterId, this.#cluster.clusterId]
    this.#clusterId = now ?? before
    const isReplaced = before !== null && before !== this.#clusterId
    if (!isReplaced || this.core.identity === undefined) return
    const text = `The cluster ${before} was replaced by ${now}, which does not know this producer`
    this.core.fail(new FatalTransactionError(errors.INVALID_PRODUCER_ID_MAPPING.code, text))
    this.#failBatches()
  }

  /** After an error no more records of the transaction are sent. */
  #failBatches(): void {
    const { state, error } = this.core
    const hasFailed = state === 'ABORTABLE_ERROR' || state === 'FATAL_ERROR'
    if (hasFailed && error !== undefined) {
      if (this.#work.failWaiting(error)) this.core.batchFailed(error, true)
    }
  }

  /** Sends the next request, if TransactionCore has one. */
  wake(): void {
    if (this.#isRunning || this.#isClosed) return
    this.#isRunning = true
    void this.#run().finally(() => {
      this.#isRunning = false
      this.#work.wake()
      if (!this.#isClosed && this.core.next(this.#work.hasBatches()) !== undefined) this.wake()
    })
  }

  /**
   * Rejects after `max.block.ms`. The operation continues, and the caller can make the same call
   * again to wait for it.
   */
  async #call(step: Step, deadline: Deadline, start: (settle: Settle) => void): Promise<void> {
    // A transaction that a signal has interrupted must still be aborted.
    if (step !== 'abortTransaction') deadline.signal?.throwIfAborted()
    const outcome =
      this.#abandoned?.step === step
        ? this.#abandoned.outcome
        : new Promise<void>((resolve, reject) =>
            start((error) => (error === undefined ? resolve() : reject(error))),
          )
    this.#work.wake()
    this.wake()
    let hasEnded = false
    const watched = outcome.finally(() => (hasEnded = true))
    try {
      await deadline.race(`${step}: call it again to wait for it`, watched)
    } catch (error) {
      const isUndecided = step === 'commitTransaction' && error instanceof KafkaTimeoutError
      throw isUndecided ? new CommitTimeoutError(error.message) : error
    } finally {
      if (!hasEnded && step !== 'sendOffsets') this.#abandoned = { step, outcome }
      else if (this.#abandoned?.outcome === outcome) this.#abandoned = undefined
    }
  }

  async #run(): Promise<void> {
    const { random } = this.#cluster.world
    // A batch that was in flight at the error may have returned for a retry, which it will never
    // get.
    if (this.core.state === 'FATAL_ERROR') this.#failBatches()
    for (;;) {
      const request = this.core.next(this.#work.hasBatches())
      if (request === undefined || this.#isClosed) return
      let verdict = 'lookup'
      try {
        const connection = await this.#coordinator(request)
        if (connection !== undefined) {
          const response = await this.#ask(connection, request)
          verdict = this.core.responded(request, this.#explained(request, response))
          if (verdict !== 'done' && verdict !== 'soon') this.#failed(firstError(response))
        }
      } catch (error) {
        this.#failed(error)
        if (error instanceof KafkaClientError && !error.retriable)
          this.core.fail(new FatalTransactionError(error.code, error.message, error))
        else if (!isTransportError(error) && !(error instanceof KafkaClientError)) {
          this.core.fail(
            new FatalTransactionError(
              errors.UNKNOWN_SERVER_ERROR.code,
              asError(error).message,
              error,
            ),
          )
        }
      }
      this.#failBatches()
      this.#work.wake()
      if (verdict === 'lookup') this.#coordinators.delete(this.#coordinatorKey(request))
      if (verdict === 'done') this.#failures = 0
      else
        await this.#timers.sleep(
          verdict === 'soon'
            ? SOON_MS
            : backoffMs(this.#failures++, random, this.#cluster.retryBackoff),
        )
    }
  }

  #failed(error: unknown): void {
    this.#cluster.overrides.failed?.('transaction', this.#failures, error)
  }

  /**
   * The connection to the coordinator; undefined if there is none at the moment, or if
   * TransactionCore was given a permanent error.
   */
  async #coordinator(request: TransactionRequest): Promise<BrokerConnection | undefined> {
    const isGroup = isForGroup(request)
    const key = this.#coordinatorKey(request)
    let nodeId = this.#coordinators.get(key)
    if (nodeId === undefined) {
      // A producer that only sends offsets has no other reason to learn the cluster's id.
      if (this.#cluster.clusterId === null) await this.#cluster.refresh([])
      const id = isGroup ? request.commit.group.groupId : this.#options.transactionalId
      const [found] = await findCoordinators(this.#cluster, isGroup ? 'group' : 'transaction', [id])
      if (found === undefined) return undefined
      if (found.errorCode !== 0) {
        const error = new KafkaClientError(found.errorCode, found.errorMessage)
        if (!error.retriable) this.core.responded(request, this.#explained(request, found))
        return undefined
      }
      nodeId = found.nodeId
      this.#coordinators.set(key, nodeId)
    }
    const connection = await this.#cluster.node(nodeId, 'coordinator')
    if (request.kind === 'initProducerId') {
      this.core.canBumpEpoch =
        (connection.versionFor(protocol.InitProducerIdRequest) ?? 0) >= FIRST_BUMP_VERSION
    }
    this.core.learnVersion(hasVersion2(connection))
    return connection
  }

  #coordinatorKey(request: TransactionRequest): string {
    return isForGroup(request) ? `group ${request.commit.group.groupId}` : 'transaction'
  }

  /** Adds what was denied to the message. */
  #explained(request: TransactionRequest, response: TransactionResponse): TransactionResponse {
    const [partition, code] =
      response.partitionCodes
        ?.entries()
        .find(([, each]) => each !== 0 && each !== errors.OPERATION_NOT_ATTEMPTED.code) ?? []
    const errorMessage = explainDenial(response.errorCode || (code ?? 0), response.errorMessage, {
      topic: partition && parsePartitionKey(partition).topic,
      groupId: 'commit' in request ? request.commit.group.groupId : undefined,
      transactionalId: this.#options.transactionalId,
    })
    return { ...response, errorMessage }
  }

  async #ask(
    connection: BrokerConnection,
    request: TransactionRequest,
  ): Promise<TransactionResponse> {
    const { transactionalId } = this.#options
    switch (request.kind) {
      case 'initProducerId': {
        const response = await connection.call(
          { request: protocol.InitProducerIdRequest, response: protocol.InitProducerIdResponse },
          {
            transactionalId,
            transactionTimeoutMs: this.#options.transactionTimeoutMs,
            ...request.bump,
          },
        )
        return { errorCode: response.errorCode, identity: toIdentity(response) }
      }
      case 'addPartitions': {
        const topics = [...byTopic(request.partitions.map(parsePartitionKey))].map(
          ([name, partitions]) => ({ name, partitions }),
        )
        const response = await connection.call(
          {
            request: protocol.AddPartitionsToTxnRequest,
            response: protocol.AddPartitionsToTxnResponse,
          },
          {
            v3AndBelowTransactionalId: transactionalId,
            v3AndBelowProducerId: request.identity.producerId,
            v3AndBelowProducerEpoch: request.identity.producerEpoch,
            v3AndBelowTopics: topics,
          },
          { atMost: VERSION_1.addPartitions },
        )
        const partitionCodes = new Map<string, number>()
        for (const { name, resultsByPartition } of response.resultsByTopicV3AndBelow) {
          for (const { partitionIndex, partitionErrorCode } of resultsByPartition)
            partitionCodes.set(partitionKey(name, partitionIndex), partitionErrorCode)
        }
        return { errorCode: response.errorCode, partitionCodes }
      }
      case 'addOffsets': {
        const { groupId } = request.commit.group
        const response = await connection.call(
          { request: protocol.AddOffsetsToTxnRequest, response: protocol.AddOffsetsToTxnResponse },
          { transactionalId, groupId, ...request.identity },
        )
        return { errorCode: response.errorCode }
      }
      case 'commitOffsets':
        return await this.#commitOffsets(connection, request.commit, request.identity)
      case 'checkMember': {
        const { groupId, generationId, memberId, groupInstanceId = null } = request.commit.group
        this.#cluster.warnOnce(
          `${needsRelease(`Exactly once across the rebalances of group ${groupId}`, '2.5')} Here the client checks the member before each commit, so records can repeat if partitions move during a commit.`,
        )
        return await connection.call(
          { request: protocol.HeartbeatRequest, response: protocol.HeartbeatResponse },
          { groupId, generationId, memberId, groupInstanceId },
        )
      }
      case 'endTxn': {
        const response = await connection.call(
          { request: protocol.EndTxnRequest, response: protocol.EndTxnResponse },
          { transactionalId, committed: request.committed, ...request.identity },
          request.isVersion2 ? {} : { atMost: VERSION_1.endTxn },
        )
        return {
          errorCode: response.errorCode,
          identity: response.producerId < 0 ? undefined : toIdentity(response),
        }
      }
    }
  }

  /**
   * A cooperative member works on while it joins, so its generation can end at any time. That need
   * not fail the transaction: no other member can have read the partitions that it has kept.
   */
  async #commitOffsets(
    connection: BrokerConnection,
    commit: OffsetsToCommit,
    identity: ProducerIdentity,
  ): Promise<TransactionResponse> {
    const response = await this.#sendTxnOffsetCommit(connection, commit, identity)
    const codes = [...(response.partitionCodes?.values() ?? [])]
    if (!codes.includes(errors.ILLEGAL_GENERATION.code)) return response
    const group = await this.#nextGeneration(commit)
    if (group === undefined) return response
    return await this.#commitOffsets(connection, { ...commit, group }, identity)
  }

  /** Undefined unless the member has taken the partitions into the generation directly after it. */
  async #nextGeneration({
    group,
    offsets,
  }: OffsetsToCommit): Promise<ConsumerGroupMetadata | undefined> {
    const consumer = transactionListeners.get(group)
    if (consumer === undefined) return undefined
    for (let waitedMs = 0; consumer.hasKept(offsets) && !this.#isClosed; waitedMs += SOON_MS) {
      const { group: now, isRebalancing } = consumer.current()
      if (now.memberId !== group.memberId) break
      if (now.generationId === group.generationId + 1) return now
      const mayFollow = isRebalancing && now.generationId === group.generationId
      if (!mayFollow || waitedMs >= NEXT_GENERATION_MS) break
      await this.#timers.sleep(SOON_MS)
    }
    return undefined
  }

  async #sendTxnOffsetCommit(
    connection: BrokerConnection,
    commit: OffsetsToCommit,
    identity: ProducerIdentity,
  ): Promise<TransactionResponse> {
    const { group } = commit
    const topics = [...Map.groupBy(commit.offsets, (offset) => offset.topic)].map(
      ([name, offsets]) => ({
        name,
        topicId: this.#cluster.known(name)?.topicId,
        offsets,
      }),
    )
    const knowsIds = topics.every(({ topicId }) => isTopicId(topicId))
    const atMost = !this.core.isVersion2
      ? VERSION_1.commitOffsets
      : knowsIds
        ? undefined
        : LAST_NAMED_COMMIT
    const namesMember =
      (connection.versionFor(protocol.TxnOffsetCommitRequest) ?? 0) >= FIRST_MEMBER_VERSION
    const response = await connection.call(
      { request: protocol.TxnOffsetCommitRequest, response: protocol.TxnOffsetCommitResponse },
      {
        transactionalId: this.#options.transactionalId,
        groupId: group.groupId,
        ...(namesMember && {
          generationIdOrMemberEpoch: group.generationId,
          memberId: group.memberId,
          groupInstanceId: group.groupInstanceId ?? null,
        }),
        ...identity,
        topics: topics.map(({ name, topicId, offsets }) => ({
          name,
          topicId: topicId ?? ZERO_UUID,
          partitions: offsets.map(({ partition, offset, leaderEpoch, metadata }) => ({
            partitionIndex: partition,
            committedOffset: offset,
            committedLeaderEpoch: leaderEpoch ?? -1,
            committedMetadata: metadata ?? '',
          })),
        })),
      },
      atMost === undefined ? {} : { atMost },
    )
    const partitionCodes = new Map<string, number>()
    for (const returned of response.topics) {
      const name =
        returned.name === ''
          ? (topics.find(({ topicId }) => topicId === returned.topicId)?.name ?? '')
          : returned.name
      for (const { partitionIndex, errorCode } of returned.partitions) {
        // The topic was deleted and created again. The next attempt uses its name.
        if (errorCode === errors.UNKNOWN_TOPIC_ID.code) this.#cluster.forget(name)
        partitionCodes.set(partitionKey(name, partitionIndex), errorCode)
      }
    }
    const isMember = group.generationId >= 0 || group.memberId !== ''
    return { errorCode: 0, partitionCodes, isMemberUnchecked: isMember && !namesMember }
  }
}

/** A proxy may pass on the features of a cluster, and support only older versions of its APIs. */
function hasVersion2(connection: BrokerConnection): boolean {
  if ((connection.features.finalized.get('transaction.version') ?? 0) < 2) return false
  const lastOfVersion1 = [
    [protocol.ProduceRequest, VERSION_1.produce],
    [protocol.TxnOffsetCommitRequest, VERSION_1.commitOffsets],
    [protocol.EndTxnRequest, VERSION_1.endTxn],
  ] as const
  return lastOfVersion1.every(([request, last]) => (connection.versionFor(request) ?? 0) > last)
}

function isForGroup(request: TransactionRequest) {
  return request.kind === 'commitOffsets' || request.kind === 'checkMember'
}

function toIdentity({ producerId, producerEpoch }: ProducerIdentity): ProducerIdentity {
  return { producerId, producerEpoch }
}

function firstError({ errorCode, partitionCodes }: TransactionResponse): KafkaClientError {
  const codes = [errorCode, ...(partitionCodes?.values() ?? [])]
  return new KafkaClientError(codes.find((code) => code !== 0) ?? errorCode)
}
