import type { OffsetAtTime, OffsetPoint, PartitionLog } from '@samsa/log'
import { apis, Rejection } from '@samsa/protocol'
import type { Input, ListOffsetsRequest, ListOffsetsResponse } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { DEBUGGING_REPLICA } from '../replicas/fetch/partition-read.ts'
import { searchByTime } from '../replicas/partitions/time-search.ts'

const LATEST = -1
const EARLIEST = -2
const MAX_TIMESTAMP = -3
const EARLIEST_LOCAL = -4
const LATEST_TIERED = -5
const EARLIEST_PENDING_UPLOAD = -6

const NO_OFFSET: OffsetAtTime = { timestampMs: -1, offset: -1, leaderEpoch: -1 }

const CONSUMER_REPLICA = -1
const READ_COMMITTED = 1

/**
 * The special timestamps with their names in the log package, and the first version that supports
 * them.
 */
const POINTS: ReadonlyMap<
  number,
  {
    readonly point: OffsetPoint | 'maxTimestamp' | 'latestTiered' | 'earliestPendingUpload'
    readonly since: number
  }
> = new Map([
  [LATEST, { point: 'latest', since: 1 }],
  [EARLIEST, { point: 'earliest', since: 1 }],
  [MAX_TIMESTAMP, { point: 'maxTimestamp', since: 7 }],
  [EARLIEST_LOCAL, { point: 'earliestLocal', since: 8 }],
  [LATEST_TIERED, { point: 'latestTiered', since: 9 }],
  [EARLIEST_PENDING_UPLOAD, { point: 'earliestPendingUpload', since: 11 }],
])

/**
 * 1 one offset per partition · 2 isolation level · 3 throttled after responding · 4 leader epochs ·
 * 5 OFFSET_NOT_AVAILABLE · 6 flexible 7 max timestamp (KIP-734) · 8 earliest local (KIP-405) · 9
 * latest tiered · 10 timeout · 11 earliest pending upload (KIP-1023)
 */
export const listOffsets = brokerHandler(apis.ListOffsets, {
  needs: [eachOf('Topic', 'Describe')],
  handle: (context, request, call) => new Lookups(context, request, call).run(),
})

/** The longest time for which one turn may block other requests. */
const TURN_MS = 2

/**
 * Looks up the partitions of a request one after another. Continues in another turn if this takes
 * long, or if a worker has to search compressed records.
 */
class Lookups {
  readonly #context: BrokerContext
  readonly #request: ListOffsetsRequest
  readonly #call: Call<typeof ListOffsetsResponse>
  readonly #duplicates: ReadonlyMap<string, ReadonlySet<number>> | undefined
  readonly #topics: { readonly name: string; readonly partitions: Result[] }[] = []
  #topicIndex = 0
  #partitionIndex = 0
  /** Searches in remote storage run side by side. The response waits for the last one. */
  #remoteSearches = 0
  #awaitsRemote = false
  /** The duplicate partitions of the current topic that are already in the response. */
  readonly #rejected = new Set<number>()

  constructor(
    context: BrokerContext,
    request: ListOffsetsRequest,
    call: Call<typeof ListOffsetsResponse>,
  ) {
    this.#context = context
    this.#request = request
    this.#call = call
    this.#duplicates = findDuplicates(request)
  }

  run(): Input<typeof ListOffsetsResponse> | typeof LATER {
    const { clock } = this.#context.world
    const untilMs = clock.monotonicMs() + TURN_MS
    for (
      let topic = this.#request.topics[this.#topicIndex];
      topic !== undefined;
      topic = this.#request.topics[++this.#topicIndex]
    ) {
      const { name, partitions } = topic
      const results = (this.#topics[this.#topicIndex] ??= { name, partitions: [] }).partitions
      for (
        let asked = partitions[this.#partitionIndex];
        asked !== undefined;
        asked = partitions[this.#partitionIndex]
      ) {
        this.#partitionIndex++
        if (!this.#respond(asked, results, name)) return LATER
        if (clock.monotonicMs() > untilMs) return this.#pause()
      }
      this.#partitionIndex = 0
      this.#rejected.clear()
      if (partitions.length === 0 && clock.monotonicMs() > untilMs) {
        this.#topicIndex++
        return this.#pause()
      }
    }
    this.#awaitsRemote = this.#remoteSearches > 0
    return this.#awaitsRemote ? LATER : { topics: this.#topics }
  }

  #pause(): typeof LATER {
    this.#context.world.clock.after(0, this.#resume)
    return LATER
  }

  readonly #resume = (): void => {
    this.#context.turn.run(() => {
      const response = this.run()
      if (response !== LATER) this.#call.reply(response)
    })
  }

  /**
   * Looks up one partition. Returns false if a worker searches its records; the lookup then
   * continues later.
   */
  #respond(asked: Asked, results: Result[], name: string): boolean {
    if (!this.#call.access.allows('Describe', 'Topic', name)) {
      results.push(failed(asked, code.TOPIC_AUTHORIZATION_FAILED))
      return true
    }
    if (this.#duplicates?.get(name)?.has(asked.partitionIndex) === true) {
      // As in Kafka, a duplicate partition gets one error.
      if (!this.#rejected.has(asked.partitionIndex))
        results.push(failed(asked, code.INVALID_REQUEST))
      this.#rejected.add(asked.partitionIndex)
      return true
    }
    const at = results.length
    let state: 'now' | 'later' | 'remote' = 'now'
    const isRemote = lookUp(
      this.#context,
      name,
      asked,
      this.#request,
      this.#call.apiVersion,
      (result) => {
        results[at] = result
        if (state === 'remote') this.#remoteSearches--
        const wasLastRemote = state === 'remote' && this.#remoteSearches === 0
        const mustResume = state === 'later' || (wasLastRemote && this.#awaitsRemote)
        if (mustResume) this.#resume()
      },
    )
    if (at < results.length) return true
    state = isRemote ? 'remote' : 'later'
    if (!isRemote) return false
    results.push(failed(asked, code.REQUEST_TIMED_OUT))
    this.#remoteSearches++
    return true
  }
}

type Asked = ListOffsetsRequest['topics'][number]['partitions'][number]
type Result = NonNullable<
  NonNullable<
    NonNullable<Input<typeof ListOffsetsResponse>['topics']>[number]['partitions']
  >[number]
>

/** Returns true if remote storage is searched. */
function lookUp(
  context: BrokerContext,
  topic: string,
  asked: Asked,
  request: ListOffsetsRequest,
  apiVersion: number,
  done: (result: Result) => void,
): boolean | void {
  const special = POINTS.get(asked.timestamp)
  const isUnsupported = asked.timestamp < 0 && (special === undefined || apiVersion < special.since)
  if (isUnsupported) return done(failed(asked, code.UNSUPPORTED_VERSION))
  const partition = context.partitions.get(topic, asked.partitionIndex)
  if (partition === undefined) {
    const exists = context.metadata.contains(topic, asked.partitionIndex)
    return done(
      failed(asked, exists ? code.NOT_LEADER_OR_FOLLOWER : code.UNKNOWN_TOPIC_OR_PARTITION),
    )
  }
  const epoch = asked.currentLeaderEpoch
  const log =
    request.replicaId === DEBUGGING_REPLICA ? partition.anyLog(epoch) : partition.leaderLog(epoch)
  if (typeof log === 'number') return done(failed(asked, log))
  const isClient = request.replicaId === CONSUMER_REPLICA
  const bound = lastFetchable(log, isClient, request.isolationLevel === READ_COMMITTED)
  // After an election the high watermark may be lower than the one that clients got from the old
  // leader (KIP-207).
  const lags = isClient && partition.epochStartOffset > log.highWatermark
  const lagError = apiVersion >= 5 ? code.OFFSET_NOT_AVAILABLE : code.LEADER_NOT_AVAILABLE
  if (asked.timestamp === LATEST) {
    if (lags) return done(failed(asked, lagError))
    return done({
      partitionIndex: asked.partitionIndex,
      errorCode: 0,
      timestamp: -1,
      offset: bound,
      leaderEpoch: reportedEpoch(partition.leaderEpoch, apiVersion),
    })
  }
  const bounded = asked.timestamp !== EARLIEST && asked.timestamp !== EARLIEST_LOCAL
  const respond = (found: OffsetAtTime | Rejection | undefined): void => {
    if (found instanceof Rejection) done(failed(asked, found.errorCode))
    else if (found === undefined || found.offset >= (bounded ? bound : Infinity))
      done(failed(asked, lags && bounded ? lagError : 0))
    else {
      const leaderEpoch = reportedEpoch(found.leaderEpoch, apiVersion)
      done({
        partitionIndex: asked.partitionIndex,
        errorCode: 0,
        timestamp: found.timestampMs,
        offset: found.offset,
        leaderEpoch,
      })
    }
  }
  const point = special?.point
  if (point === 'latestTiered' || point === 'earliestPendingUpload')
    return respond(partition.remote?.offsetFor(point) ?? NO_OFFSET)
  if (point !== undefined && point !== 'maxTimestamp') return respond(log.offsetFor(point))
  const timestampMs = point === undefined ? asked.timestamp : 'latest'
  const query = { timestampMs, remoteTimeoutMs: request.timeoutMs } as const
  return searchByTime(context.longWork, partition, log, query, respond)
}

function reportedEpoch(leaderEpoch: number, apiVersion: number): number {
  return apiVersion >= 4 ? leaderEpoch : -1
}

function lastFetchable(log: PartitionLog, isClient: boolean, committedOnly: boolean): number {
  if (!isClient) return log.logEndOffset
  return committedOnly ? log.lastStableOffset : log.highWatermark
}

function failed(asked: Asked, errorCode: number): Result {
  return { partitionIndex: asked.partitionIndex, errorCode, timestamp: -1, offset: -1 }
}

/** The partitions that a request contains more than once, by topic; undefined if there are none. */
function findDuplicates(request: ListOffsetsRequest): Map<string, Set<number>> | undefined {
  const seen = new Map<string, Set<number>>()
  let duplicates: Map<string, Set<number>> | undefined
  for (const { name, partitions } of request.topics) {
    if (partitions.length === 0) continue
    const indexes = seen.get(name) ?? new Set<number>()
    seen.set(name, indexes)
    for (const { partitionIndex } of partitions) {
      if (indexes.has(partitionIndex)) {
        duplicates ??= new Map()
        duplicates.set(name, (duplicates.get(name) ?? new Set<number>()).add(partitionIndex))
      }
      indexes.add(partitionIndex)
    }
  }
  return duplicates
}
