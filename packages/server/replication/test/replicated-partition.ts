import { openPartitionLog } from '@samsa/log'
import type { OpenedPartitionLog } from '@samsa/log'
import {
  buildBatch,
  decodeMessage,
  encodeMessage,
  errorByCode,
  FetchResponse,
  ListOffsetsResponse,
  readBatches,
} from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { MemoryDisk, simLogging } from '@samsa/sim'
import { divergingEpoch, PartitionReplicas, ReplicaFetcher } from '../src/index.ts'
import type { BrokerStatus, FetcherRequest, IsrChange } from '../src/index.ts'

const TOPIC = { topic: 'ledger', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', index: 0 }
const LAG_MAX_MS = 30_000
const FETCH_VERSION = 17
const LIST_OFFSETS_VERSION = 10

interface Replica {
  readonly brokerId: number
  readonly log: OpenedPartitionLog
  readonly fetcher: ReplicaFetcher
  status: { -readonly [Key in keyof BrokerStatus]: BrokerStatus[Key] }
  /** Set while it leads. */
  view: PartitionReplicas | undefined
  /** What its fetch session at the leader holds. */
  held: RequestedPartition | undefined
}

type RequestedPartition = NonNullable<
  NonNullable<(FetcherRequest & { api: 'Fetch' })['body']['topics']>[number]['partitions']
>[number]
type Result = NonNullable<
  NonNullable<Input<typeof FetchResponse>['responses']>[number]['partitions']
>[number]

/**
 * One partition on several brokers: real logs, the leader's view, the followers' fetchers; time and
 * messages move when a test says so.
 */
export class ReplicatedPartition {
  nowMs = 100_000
  /** Everything that happened since it was last taken. */
  lines: string[] = []
  minInSyncReplicas = 1
  readonly #replicas = new Map<number, Replica>()
  readonly #changes = new Map<number, IsrChange>()
  #leaderId = -1
  #leaderEpoch = -1
  #partitionEpoch = -1
  #isr: readonly number[] = []

  constructor(brokerIds: readonly number[]) {
    const clock = {
      nowMs: () => this.nowMs,
      monotonicMs: () => this.nowMs,
      after: () => ({ cancel() {} }),
    }
    for (const brokerId of brokerIds) {
      const disk = new MemoryDisk()
      const log = openPartitionLog({
        disk,
        clock,
        logger: simLogging().logger('log'),
        path: '/ledger-0',
        topicId: TOPIC.topicId,
        wasCleanShutdown: true,
      })
      const fetcher = new ReplicaFetcher({
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 10_000_000,
        partitionMaxBytes: 1_000_000,
        backoffMs: 1000,
      })
      const status = { epoch: brokerId * 10, fenced: false, inControlledShutdown: false }
      this.#replicas.set(brokerId, {
        brokerId,
        log,
        fetcher,
        status,
        view: undefined,
        held: undefined,
      })
    }
  }

  replica(brokerId: number): Replica {
    const replica = this.#replicas.get(brokerId)
    if (replica === undefined) throw new Error(`no broker ${brokerId}`)
    return replica
  }

  replicas(): Replica[] {
    return [...this.#replicas.values()]
  }

  /** New metadata reaches the brokers, or only some of them. */
  lead(
    leaderId: number,
    isr: readonly number[],
    reached: readonly number[] = [...this.#replicas.keys()],
  ): void {
    this.#leaderId = leaderId
    this.#leaderEpoch++
    this.#partitionEpoch++
    this.#isr = isr
    this.#reach(reached)
  }

  #reach(reached: readonly number[]): void {
    const assignment = {
      replicas: [...this.#replicas.keys()],
      isr: this.#isr,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
    }
    for (const replica of reached.map((id) => this.replica(id))) {
      if (replica.brokerId !== this.#leaderId) {
        replica.view = undefined
        replica.held = undefined
        replica.fetcher.follow({ ...TOPIC, leaderEpoch: this.#leaderEpoch, log: replica.log })
        continue
      }
      replica.fetcher.unfollow(TOPIC.topicId, TOPIC.index)
      replica.view ??= new PartitionReplicas({
        brokerId: replica.brokerId,
        maxLagMs: LAG_MAX_MS,
        brokerEpoch: () => replica.status.epoch,
        broker: (id) => this.#replicas.get(id)?.status,
      })
      replica.log.assignEpochStartOffset(this.#leaderEpoch, replica.log.logEndOffset)
      replica.view.assign(assignment, replica.log.logEndOffset, this.nowMs)
      this.moveHighWatermark(replica)
    }
  }

  append(brokerId: number, values: readonly string[]): void {
    const replica = this.replica(brokerId)
    const records = buildBatch(
      {},
      values.map((value) => ({
        timestamp: this.nowMs,
        key: null,
        value: new TextEncoder().encode(value),
      })),
    )
    const outcome = replica.log.append(records, {
      origin: 'client',
      leaderEpoch: this.#leaderEpoch,
      nowMs: this.nowMs,
    })
    if (outcome.errorCode !== 0) throw new Error(`append rejected: ${outcome.errorCode}`)
    this.moveHighWatermark(replica)
  }

  moveHighWatermark({ brokerId, log, view }: Replica): void {
    const offset = view?.highWatermark(log.logEndOffset, this.minInSyncReplicas, this.nowMs)
    if (offset !== undefined && log.maybeIncrementHighWatermark(offset))
      this.lines.push(`${brokerId} moves the high watermark to ${offset}`)
  }

  /** One question of a follower and the leader's response. */
  fetch(brokerId: number): void {
    const follower = this.replica(brokerId)
    const request = follower.fetcher.next(this.nowMs)
    if (request === undefined) this.lines.push(`${brokerId} has nothing to ask for`)
    else if (typeof request === 'number')
      this.lines.push(`${brokerId} pauses for ${request - this.nowMs} ms`)
    else if (request.api === 'ListOffsets') this.#listOffsets(follower, request.body)
    else this.#fetch(follower, request.body)
  }

  #listOffsets(follower: Replica, body: (FetcherRequest & { api: 'ListOffsets' })['body']): void {
    const { log } = this.replica(this.#leaderId)
    const timestamp = body.topics?.[0]?.partitions?.[0]?.timestamp
    const offset = timestamp === -1 ? log.logEndOffset : log.logStartOffset
    this.lines.push(
      `${follower.brokerId} asks where the log of ${this.#leaderId} ${timestamp === -1 ? 'ends' : 'starts'}: ${offset}`,
    )
    const partitions = [
      { partitionIndex: 0, errorCode: 0, timestamp: -1, offset, leaderEpoch: this.#leaderEpoch },
    ]
    const bytes = Buffer.concat(
      encodeMessage(ListOffsetsResponse, LIST_OFFSETS_VERSION, {
        topics: [{ name: TOPIC.topic, partitions }],
      }),
    )
    follower.fetcher.listed(
      decodeMessage(ListOffsetsResponse, LIST_OFFSETS_VERSION, bytes),
      this.nowMs,
    )
    this.#showEnd(follower)
  }

  #fetch(follower: Replica, body: (FetcherRequest & { api: 'Fetch' })['body']): void {
    if (body.sessionEpoch === 0 || (body.forgottenTopicsData?.length ?? 0) > 0)
      follower.held = undefined
    follower.held = body.topics?.[0]?.partitions?.[0] ?? follower.held
    const { held } = follower
    if (held === undefined) {
      this.lines.push(`${follower.brokerId} asks for no partition`)
      return
    }
    this.lines.push(
      `${follower.brokerId} asks for ${held.fetchOffset} after epoch ${held.lastFetchedEpoch}`,
    )
    const leader = this.replica(this.#leaderId)
    const reply = this.#respond(leader, follower, held)
    const partition = {
      partitionIndex: 0,
      errorCode: 0,
      highWatermark: leader.log.highWatermark,
      logStartOffset: leader.log.logStartOffset,
      ...reply,
    }
    const { topicId } = TOPIC
    const bytes = Buffer.concat(
      encodeMessage(FetchResponse, FETCH_VERSION, {
        sessionId: 1,
        responses: [{ topicId, partitions: [partition] }],
      }),
    )
    const response = decodeMessage(FetchResponse, FETCH_VERSION, bytes)
    for (const { outcome, errorCode } of follower.fetcher.fetched(
      response,
      this.nowMs,
      this.nowMs,
    )) {
      const name = errorCode === 0 ? '' : ` (${errorByCode(errorCode)?.name ?? errorCode})`
      if (outcome !== 'fetched') this.lines.push(`${follower.brokerId}: ${outcome}${name}`)
    }
    this.#showEnd(follower)
  }

  #respond(
    leader: Replica,
    follower: Replica,
    held: RequestedPartition,
  ): Omit<Result, 'partitionIndex'> {
    const { log, view } = leader
    const replica = view?.follower(follower.brokerId)
    if (view === undefined || replica === undefined) return { errorCode: 6 }
    const fetchOffset = Number(held.fetchOffset)
    const diverging =
      held.lastFetchedEpoch === -1
        ? undefined
        : divergingEpoch(log, fetchOffset, held.lastFetchedEpoch ?? -1)
    if (typeof diverging === 'number') return { errorCode: diverging }
    if (diverging !== undefined) {
      this.lines.push(
        `${leader.brokerId} responds that epoch ${diverging.epoch} ends at ${diverging.endOffset}`,
      )
      return { divergingEpoch: diverging }
    }
    const read = log.read(fetchOffset, 1_000_000, { isolation: 'logEnd', minOneMessage: true })
    if (!('records' in read)) return { errorCode: read.errorCode }
    const records = read.records.bytes()
    const { epoch: brokerEpoch } = follower.status
    if (
      !view.fetched(
        replica,
        { fetchOffset, logStartOffset: Number(held.logStartOffset), brokerEpoch },
        log.logEndOffset,
        this.nowMs,
      )
    ) {
      return { errorCode: 6 }
    }
    this.#ask(leader.brokerId, view.expand(replica, log.highWatermark))
    this.moveHighWatermark(leader)
    return { records }
  }

  shrink(brokerId: number): void {
    const { log, view } = this.replica(brokerId)
    this.#ask(brokerId, view?.shrink(log.logEndOffset, this.nowMs))
  }

  /** The controller responds to the change that this leader asked for. */
  respond(brokerId: number, errorCode: number): void {
    const replica = this.replica(brokerId)
    const change = this.#changes.get(brokerId)
    if (change === undefined || replica.view === undefined)
      throw new Error('there is no change to respond')
    if (errorCode === 0) {
      this.#isr = change.newIsr.map((member) => member.brokerId)
      this.#partitionEpoch++
    }
    const response = {
      errorCode,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: this.#isr,
    }
    this.lines.push(
      `${brokerId}: ${replica.view.onResponse(change, response)}, ISR ${replica.view.isr.join()}`,
    )
    this.moveHighWatermark(replica)
  }

  #ask(brokerId: number, change: IsrChange | undefined): void {
    if (change === undefined) return
    this.#changes.set(brokerId, change)
    const isr = change.newIsr.map((member) => `${member.brokerId}@${member.brokerEpoch}`).join()
    this.lines.push(`${brokerId} asks the controller for ISR ${isr}`)
  }

  #showEnd({ brokerId, log }: Replica): void {
    this.lines.push(`${brokerId} ends at ${log.logEndOffset}, high watermark ${log.highWatermark}`)
  }

  valuesOf(brokerId: number): string[] {
    const { log } = this.replica(brokerId)
    const read = log.read(log.logStartOffset, 1_000_000, {
      isolation: 'logEnd',
      minOneMessage: true,
    })
    if (!('records' in read)) return []
    const values: string[] = []
    for (const batch of readBatches(read.records.bytes())) {
      for (const record of batch.records())
        values.push(
          `${batch.partitionLeaderEpoch}:${new TextDecoder().decode(record.value ?? undefined)}`,
        )
    }
    return values
  }
}
