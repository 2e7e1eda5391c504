import { CLUSTER_NAME } from '@samsa/auth'
import type { FileRange } from '@samsa/ports'
import { apis } from '@samsa/protocol'
import type { FetchRequest, FetchResponse, Input } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { readWhenWarm } from '../replicas/fetch/cold-reads.ts'
import { beginSession, fetchContext } from '../replicas/fetch/fetch-context.ts'
import type { FetchContext } from '../replicas/fetch/fetch-context.ts'
import type { ReportedPartition } from '../replicas/fetch/fetch-session.ts'
import type { FetchTarget } from '../replicas/fetch/fetch-target.ts'
import type { IdlePartitions } from '../replicas/fetch/idle-partitions.ts'
import {
  DEBUGGING_REPLICA,
  isBehind,
  partitionReads,
  readPartitions,
} from '../replicas/fetch/partition-read.ts'
import type { FetchParameters, PartitionRead } from '../replicas/fetch/partition-read.ts'
import { RACK_AWARE_SELECTOR } from '../replicas/fetch/preferred-replica.ts'
import { inTurns } from '../base/in-turns.ts'
import type { NodeAddress } from '../base/metadata-view.ts'

/**
 * 4 isolation level, last stable offset, aborted transactions · 5 log start offset · 6
 * KAFKA_STORAGE_ERROR may come · 7 sessions (KIP-227) 9 current leader epoch · 10 zstd · 11 rack
 * and preferred replica (KIP-392) · 12 flexible, last fetched epoch · 13 topic ids 14
 * OFFSET_MOVED_TO_TIERED_STORAGE · 15 replica state · 16 current leader (KIP-951) · 17 directory id
 * · 18 high watermark (KIP-1166)
 */
export const fetch = brokerHandler(apis.Fetch, {
  needs: [eachOf('Topic', 'Read'), eachOf('Cluster', 'ClusterAction')],
  inPlace: true,
  handle(context, request, call) {
    const nameOf = (topicId: string): string | undefined =>
      context.metadata.topicById(topicId)?.name
    const nowMs = context.world.clock.monotonicMs()
    const scope = fetchContext(context.fetchSessions, request, call.apiVersion, nowMs, nameOf)
    if (scope.kind === 'error') return { errorCode: scope.errorCode }
    const parameters = readParameters(context, request, call)
    if (scope.kind === 'incremental' && hasOutgrown(context, call, parameters, scope)) {
      // The client continues with a full request.
      context.fetchSessions.remove(scope.session.id)
      return { errorCode: code.FETCH_SESSION_ID_NOT_FOUND }
    }
    const hasUnknownIsolation =
      request.isolationLevel !== 0 &&
      request.isolationLevel !== 1 &&
      [...(scope.kind === 'full' ? scope.targets : scope.session.targets())].some((target) =>
        isReadable(context, call, target),
      )
    if (hasUnknownIsolation) {
      return rejectFetch(request, call.apiVersion, code.UNKNOWN_SERVER_ERROR)
    }
    const { follower } = parameters
    call.trace.isOfFollower = follower !== undefined
    if (follower !== undefined && call.access.has('ClusterAction', 'Cluster', CLUSTER_NAME))
      context.witness.fetchedBy(follower.brokerId, call.connection)
    const targets =
      scope.kind === 'full'
        ? scope.targets
        : scope.session.idle.arrived(readConditions(context, call, parameters), nowMs)
    readTargets(context, targets, parameters, (reads) =>
      serve(context, call, scope, parameters, reads),
    )
    return LATER
  },
})

/** From this number of partitions on, a fetch is read in several turns. */
const MANY_PARTITIONS = 100
/**
 * A session keeps this many partitions that do not exist or that its client may not read. The size
 * of the cluster limits the others.
 */
const MAX_UNREADABLE_PARTITIONS = 100
/** A follower can learn of a large topic before its leader does. */
const MAX_UNREADABLE_PARTITIONS_OF_FOLLOWER = 10_000
const MAX_TOPIC_LENGTH = 249

/** Only the newest fetch of a session may change what is idle. */
function idleOf(scope: ServedContext): IdlePartitions | undefined {
  return scope.kind === 'incremental' && scope.epoch === scope.session.epoch
    ? scope.session.idle
    : undefined
}

/** All that the read of a partition depends on, besides its target and the partition itself. */
function readConditions(
  { metadata: { image } }: BrokerContext,
  { session }: Call,
  { isolation, leaderOnly, mayBeRepair, consumer, follower }: FetchParameters,
): unknown[] {
  return [
    session,
    // Each authentication replaces it.
    session.principal,
    image.acls,
    image.cluster,
    image.configs,
    isolation,
    leaderOnly,
    mayBeRepair,
    consumer?.rack,
    follower?.brokerId,
    follower?.brokerEpoch,
  ]
}

function readTargets(
  scope: BrokerContext,
  targets: readonly FetchTarget[],
  parameters: FetchParameters,
  done: (reads: readonly PartitionRead[]) => void,
): void {
  const read = (then: typeof done): void => {
    if (targets.length < MANY_PARTITIONS) then(readPartitions(scope, targets, parameters))
    else inTurns(scope, partitionReads(scope, targets, parameters), then)
  }
  readWhenWarm(scope, read, done)
}

/** Sends the response, or waits for more records. */
function serve(
  context: BrokerContext,
  call: Call<typeof FetchResponse>,
  scope: ServedContext,
  parameters: FetchParameters,
  reads: readonly PartitionRead[],
): void {
  if (call.isGone) return
  const idle = idleOf(scope)
  const active = idle?.settle(reads, parameters) ?? reads
  let bytes = 0
  let mustRespond = false
  let isLoading = false
  let mustMeasure = parameters.isolation === 'lastStable'
  for (const read of reads) {
    if (read.partition !== undefined) {
      read.partition.meters.fetchRequests.count++
      context.topicMeters.all.fetchRequests.count++
    }
    bytes += read.slice?.sizeBytes ?? 0
    if (read.errorCode !== 0 || read.divergingEpoch !== undefined || read.preferredReadReplica >= 0)
      mustRespond = true
    // A remote read returns what is cached, which may be less than there is.
    if (read.remote === true) mustRespond ||= (read.slice?.sizeBytes ?? 0) > 0
    else if (read.remote !== undefined) isLoading = true
    // Consumers cannot read its records until other replicas have them.
    if (parameters.follower === undefined && read.partition?.isReplicated === true)
      mustMeasure = true
  }
  const maxWaitMs = isLoading
    ? context.config.current.get('remote.fetch.max.wait.ms')
    : parameters.maxWaitMs
  const minBytes = isLoading ? Math.max(1, parameters.minBytes) : parameters.minBytes
  const isEmpty = scope.kind === 'full' && scope.targets.length === 0
  const respondsAtOnce = mustRespond || maxWaitMs <= 0 || isEmpty || bytes >= minBytes
  if (respondsAtOnce || reads.some((read) => isBehind(read, parameters.isolation))) {
    respond(context, call, scope, parameters, active)
    return
  }
  const { isolation, follower } = parameters
  const again =
    follower === undefined
      ? parameters
      : { ...parameters, follower: { ...follower, isNoted: true } }
  const complete = (): void => {
    idleOf(scope)?.check(readConditions(context, call, parameters))
    const targets = scope.kind === 'full' ? scope.targets : scope.session.idle.active()
    readTargets(context, targets, again, (later) => {
      if (isLoading && later.every(({ slice }) => !slice?.sizeBytes))
        later.find(({ remote }) => remote instanceof Promise)?.partition?.remote?.fetchExpired()
      respond(context, call, scope, again, later)
    })
  }
  const measure = (target: FetchTarget): number => {
    const [read] = readPartitions(context, [target], again)
    if (read?.slice === undefined) return 0
    return isBehind(read, isolation) ? Infinity : read.slice.sizeBytes
  }
  context.waitingFetches.add(
    call.connection,
    active,
    { wantedBytes: minBytes - bytes, maxWaitMs, isolation, measure, mustMeasure, idle },
    complete,
  )
}

function isReadable(
  scope: BrokerContext,
  { access }: Call,
  { topic, partition }: FetchTarget,
): boolean {
  return (
    topic !== undefined &&
    scope.metadata.contains(topic, partition) &&
    access.has('Read', 'Topic', topic)
  )
}

/**
 * The response for a top-level error. Before version 13 each partition also has the error code,
 * because old clients read only that.
 */
export function rejectFetch(
  request: FetchRequest,
  apiVersion: number,
  errorCode: number,
): Input<typeof FetchResponse> {
  const { sessionId } = request
  if (apiVersion >= 13) return { errorCode, sessionId }
  const responses = request.topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1,
      records: NO_RECORDS,
    })),
  }))
  return { errorCode, sessionId, responses }
}

/** The node that sends the fetch; negative for a consumer. */
export function replicaIdOf(request: FetchRequest, apiVersion: number): number {
  return apiVersion < 15 ? request.replicaId : request.replicaState.replicaId
}

function readParameters(
  { config, recordBuffers }: BrokerContext,
  request: FetchRequest,
  { apiVersion, listenerName, access, throttle }: Call<typeof FetchResponse>,
): FetchParameters {
  const brokerId = replicaIdOf(request, apiVersion)
  const isFollower = brokerId >= 0
  const limitBytes = config.current.get('fetch.max.bytes')
  // Slow consumers must not hold up replication.
  const maxBytes = Math.min(
    request.maxBytes,
    isFollower
      ? limitBytes
      : recordBuffers.limit(Math.min(limitBytes, throttle?.maxFetchBytes ?? Infinity)),
  )
  const isConsumerWithRack = !isFollower && apiVersion >= 11 && request.rackId !== ''
  return {
    access,
    maxWaitMs: request.maxWaitMs,
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    isolation: isFollower
      ? 'logEnd'
      : request.isolationLevel === 1
        ? 'lastStable'
        : 'highWatermark',
    follower: isFollower
      ? { brokerId, brokerEpoch: request.replicaState.replicaEpoch, isNoted: false }
      : undefined,
    consumer:
      isConsumerWithRack && isRackAware(config)
        ? { rack: request.rackId, listenerName }
        : undefined,
    leaderOnly: isFollower || apiVersion < 11,
    mayBeRepair: brokerId === DEBUGGING_REPLICA,
  }
}

function isRackAware(config: BrokerContext['config']): boolean {
  return config.static.get('replica.selector.class') === RACK_AWARE_SELECTOR
}

type ServedContext = Exclude<FetchContext, { kind: 'error' }>
type TopicResult = { topic: string; topicId: string; partitions: PartitionResult[] }
type PartitionResult = NonNullable<
  NonNullable<NonNullable<Input<typeof FetchResponse>['responses']>[number]['partitions']>[number]
>

/**
 * Determines the partitions of the response, loads their records into memory, and sends the
 * response.
 */
function respond(
  context: BrokerContext,
  call: Call<typeof FetchResponse>,
  scope: ServedContext,
  parameters: FetchParameters,
  reads: readonly PartitionRead[],
): void {
  if (call.isGone) return
  if (
    parameters.follower === undefined &&
    call.throttle?.admitsResponse(responseBytes(scope, reads)) === false
  ) {
    call.reply({ sessionId: scope.kind === 'incremental' ? scope.session.id : 0 })
    return
  }
  const reported = reads.map(buildReport)
  let sessionId = 0
  let included: readonly PartitionRead[] = reads
  if (scope.kind === 'incremental') {
    const { session } = scope
    sessionId = session.id
    included = reads.filter((read, i) => {
      const info = reported[i]
      return info !== undefined && session.report(read.target, info)
    })
  } else if (scope.isNewSession && admitsSession(context, call, parameters, scope.targets)) {
    const options = {
      isFollower: isOfBroker(parameters),
      usesTopicIds: call.apiVersion >= 13,
      nowMs: context.world.clock.monotonicMs(),
    }
    sessionId = beginSession(context.fetchSessions, scope.targets, reported, options)
  }
  countReads(context, call, parameters, included)
  context.recordBuffers.fill(
    call.connection,
    included,
    () => call.sendsFiles,
    (records, release, files) => {
      const { turn } = context
      turn.begin()
      send(
        context,
        call,
        sessionId,
        parameters.follower !== undefined,
        included,
        records,
        release,
        files,
      )
      turn.end()
    },
  )
}

/** The approximate size of the fields of a response, and of those of one partition. */
const FIELD_BYTES = 40

/** The size of a response for the quota. In a session it does not contain idle partitions. */
function responseBytes(scope: ServedContext, reads: readonly PartitionRead[]): number {
  let bytes = FIELD_BYTES
  for (const { slice } of reads) {
    const recordBytes = slice?.sizeBytes ?? 0
    if (recordBytes > 0 || scope.kind === 'full') bytes += FIELD_BYTES + recordBytes
  }
  return bytes
}

function countReads(
  { topicMeters, world }: BrokerContext,
  call: Call,
  { follower }: FetchParameters,
  reads: readonly PartitionRead[],
): void {
  for (const { partition, slice, errorCode } of reads) {
    if (partition === undefined) continue
    // As in Kafka, only unexpected errors count as failures: not those of leadership, of offsets,
    // or of an offline disk.
    if (errorCode === code.CORRUPT_MESSAGE || errorCode === code.UNKNOWN_SERVER_ERROR) {
      partition.meters.failedFetchRequests.count++
      topicMeters.all.failedFetchRequests.count++
    }
    if (slice === undefined) continue
    if (follower === undefined) {
      partition.meters.bytesOut.count += slice.sizeBytes
      topicMeters.all.bytesOut.count += slice.sizeBytes
      if (slice.sizeBytes > 0) partition.meters.readers.note(call, world.clock.nowMs())
    } else {
      topicMeters.replicationOut.count(partition.registration, follower.brokerId, slice.sizeBytes)
      partition.leaderThrottle?.record(slice.sizeBytes)
    }
  }
}

function send(
  scope: BrokerContext,
  call: Call<typeof FetchResponse>,
  sessionId: number,
  isFollower: boolean,
  reads: readonly PartitionRead[],
  records: readonly (Uint8Array | undefined)[],
  release: (() => void) | undefined,
  files: ReadonlyMap<Uint8Array, FileRange> | undefined,
): void {
  const responses: TopicResult[] = []
  const endpoints: NodeAddress[] = []
  let last: TopicResult | undefined
  for (const [i, read] of reads.entries()) {
    const { target } = read
    if (
      last === undefined ||
      last.topicId !== target.topicId ||
      last.topic !== (target.topic ?? '')
    ) {
      last = { topic: target.topic ?? '', topicId: target.topicId, partitions: [] }
      responses.push(last)
    }
    last.partitions.push(partitionResult(scope, call, read, records[i], endpoints))
  }
  const body: Input<typeof FetchResponse> = { sessionId, responses }
  // Followers do not need the addresses of the leaders.
  if (endpoints.length === 0 || isFollower) call.reply(body, release, files)
  else {
    const nodeEndpoints = endpoints.map(({ id, host, port, rack }) => ({
      nodeId: id,
      host,
      port,
      rack,
    }))
    call.reply({ ...body, nodeEndpoints }, release, files)
  }
}

function partitionResult(
  scope: BrokerContext,
  call: Call<typeof FetchResponse>,
  read: PartitionRead,
  records: Uint8Array | undefined,
  endpoints: NodeAddress[],
): PartitionResult {
  const { target } = read
  // The disk may have failed after the partition was read.
  const diskFailed = records === undefined && (read.slice?.sizeBytes ?? 0) > 0
  const errorCode = diskFailed ? code.KAFKA_STORAGE_ERROR : read.errorCode
  const reported: PartitionResult = {
    partitionIndex: target.partition,
    // Clients before version 6 do not support KAFKA_STORAGE_ERROR.
    errorCode:
      errorCode === code.KAFKA_STORAGE_ERROR && call.apiVersion <= 5
        ? code.NOT_LEADER_OR_FOLLOWER
        : errorCode,
    highWatermark: read.highWatermark,
    lastStableOffset: read.lastStableOffset,
    logStartOffset: read.logStartOffset,
    abortedTransactions: read.abortedTransactions,
    records: records ?? NO_RECORDS,
  }
  if (read.divergingEpoch !== undefined) return { ...reported, divergingEpoch: read.divergingEpoch }
  if (read.preferredReadReplica >= 0)
    return { ...reported, preferredReadReplica: read.preferredReadReplica }
  const movedAway =
    errorCode === code.NOT_LEADER_OR_FOLLOWER || errorCode === code.FENCED_LEADER_EPOCH
  if (call.apiVersion < 16 || !movedAway || target.topic === undefined) return reported
  const { leaderId, leaderEpoch, node } = scope.metadata.leader(
    target.topic,
    target.partition,
    call.listenerName,
  )
  if (node !== undefined && !endpoints.some((endpoint) => endpoint.id === node.id))
    endpoints.push(node)
  return { ...reported, currentLeader: { leaderId, leaderEpoch } }
}

const NO_RECORDS = new Uint8Array(0)

function buildReport(read: PartitionRead): ReportedPartition {
  return {
    errorCode: read.errorCode,
    highWatermark: read.highWatermark,
    logStartOffset: read.logStartOffset,
    recordBytes: read.slice?.sizeBytes ?? 0,
    hasPreferredReplica: read.preferredReadReplica >= 0,
    hasDivergingEpoch: read.divergingEpoch !== undefined,
  }
}

/** Whether the fetch is of a follower that has the permission of one. */
function isOfBroker({ follower, access }: FetchParameters): boolean {
  return follower !== undefined && access.has('ClusterAction', 'Cluster', CLUSTER_NAME)
}

/** Whether the fetch would get records of the partition if this broker had them. */
function isOfUse(
  context: BrokerContext,
  call: Call,
  parameters: FetchParameters,
  target: FetchTarget,
): boolean {
  if (!isOfBroker(parameters)) return isReadable(context, call, target)
  return target.topic !== undefined && context.metadata.contains(target.topic, target.partition)
}

/** Whether a session may keep these targets. A client without one sends full requests. */
function admitsSession(
  context: BrokerContext,
  call: Call,
  parameters: FetchParameters,
  targets: Iterable<FetchTarget>,
): boolean {
  const isFollower = isOfBroker(parameters)
  if (!isFollower && context.heap.sheds('fetch-sessions')) return false
  let room = isFollower ? MAX_UNREADABLE_PARTITIONS_OF_FOLLOWER : MAX_UNREADABLE_PARTITIONS
  for (const target of targets) {
    if (isOfUse(context, call, parameters, target)) continue
    if (--room < 0 || (target.topic ?? '').length > MAX_TOPIC_LENGTH) return false
  }
  return true
}

/** Whether the fetch has added more to its session than that may keep. */
function hasOutgrown(
  context: BrokerContext,
  call: Call,
  parameters: FetchParameters,
  { session, added }: FetchContext & { kind: 'incremental' },
): boolean {
  if (added.length === 0) return false
  // Consumers add partitions all the time. That must not cost a check of the whole session.
  const areOfUse = added.every((target) => isOfUse(context, call, parameters, target))
  return !admitsSession(context, call, parameters, areOfUse ? [] : session.targets())
}
