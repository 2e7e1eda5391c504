import { errors, ZERO_UUID } from '@samsa/protocol'
import type { FetchRequest, FetchResponse, Input } from '@samsa/protocol'
import type { Arrival, OutgoingRequest } from '../messages.ts'
import type { Replica } from '../replica.ts'
import type { OffsetAndEpoch } from '../replicated-log.ts'
import type { AnyRole } from '../roles/any-role.ts'
import { bootstrapSnapshotId } from '../snapshot.ts'
import {
  isOurCluster,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  nodeEndpoints,
  onlyOf,
  rejectLeaderEpoch,
} from './checks.ts'

/**
 * The longest time for which the leader delays the response to a fetch when there are no new
 * records.
 */
const MAX_WAIT_MS = 500
const NODE_ENDPOINTS_SINCE = 17

/**
 * A fetch that the leader responds when there are new records or a new high watermark, and at
 * `untilMs` at the latest.
 */
export interface WaitingFetch {
  readonly untilMs: number
  readonly respond: (nowMs: number) => void
}

type FetchResult = Input<typeof FetchResponse>
type Partition = NonNullable<NonNullable<FetchResult['responses']>[number]['partitions']>[number]
type AskedPartition = FetchRequest['topics'][number]['partitions'][number]

export function fetchRequest(replica: Replica): OutgoingRequest {
  const { clusterId, timing } = replica.options
  const { offset, epoch } = replica.end
  const partition = {
    partition: 0,
    currentLeaderEpoch: replica.epoch,
    fetchOffset: offset,
    lastFetchedEpoch: epoch,
    partitionMaxBytes: 0,
    replicaDirectoryId: replica.key.directoryId ?? ZERO_UUID,
    highWatermark: replica.highWatermark,
  }
  const topics = [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions: [partition] }]
  const replicaState = { replicaId: replica.key.id }
  return {
    api: 'Fetch',
    body: {
      clusterId,
      replicaState,
      maxWaitMs: MAX_WAIT_MS,
      maxBytes: timing.fetchMaxBytes,
      topics,
    },
  }
}

/**
 * Asks a bootstrap server or another voter for the leader, unless a request is in flight. They take
 * turns, so a silent one is not asked twice in a row. Returns the time at which to ask again.
 */
export function fetchFromBootstrap(replica: Replica, nowMs: number): number {
  const idleAtMs = replica.peers.idleAtMs(nowMs)
  if (idleAtMs > nowMs) return idleAtMs
  const peers = replica.bootstrapPeers()
  const ready = peers.filter(({ id }) => replica.peers.readyAtMs(id, nowMs) <= nowMs)
  const oldestMs = Math.min(...ready.map((peer) => replica.lastAskedMs(peer)))
  const due = ready.filter((peer) => replica.lastAskedMs(peer) === oldestMs)
  const chosen = due[due.length > 1 ? replica.options.random.below(due.length) : 0]
  if (chosen === undefined)
    return Math.min(Infinity, ...peers.map(({ id }) => replica.peers.readyAtMs(id, nowMs)))
  return replica.send(nowMs, chosen, () => fetchRequest(replica))
}

/** Fetch (1) of the metadata log. `reply` is called immediately, or when there is something new. */
export function handleFetch(
  nowMs: number,
  replica: Replica,
  role: () => AnyRole,
  request: FetchRequest,
  arrival: Arrival,
  reply: (result: FetchResult) => void,
): void {
  if (!isOurCluster(replica, request.clusterId))
    return reply({ errorCode: errors.INCONSISTENT_CLUSTER_ID.code })
  const topic = onlyOf(request.topics)
  const asked = onlyOf(topic?.partitions)
  if (topic?.topicId !== METADATA_TOPIC_ID || asked?.partition !== 0)
    return reply({ errorCode: errors.INVALID_REQUEST.code })
  const toResponse = (partition: Partition): FetchResult => {
    const currentLeader = { leaderId: role().leader?.id ?? -1, leaderEpoch: replica.epoch }
    return {
      errorCode: errors.NONE.code,
      responses: [
        {
          topic: METADATA_TOPIC,
          topicId: METADATA_TOPIC_ID,
          partitions: [{ partitionIndex: 0, currentLeader, ...partition }],
        },
      ],
      ...nodeEndpoints(role(), arrival, NODE_ENDPOINTS_SINCE),
    }
  }
  const { fetchOffset, lastFetchedEpoch, currentLeaderEpoch } = asked
  const isInvalid =
    request.maxWaitMs < 0 ||
    fetchOffset < 0 ||
    lastFetchedEpoch < 0 ||
    lastFetchedEpoch > currentLeaderEpoch
  if (isInvalid) {
    return reply(toResponse(rejection(replica, errors.INVALID_REQUEST.code)))
  }
  const first = partitionFor(nowMs, replica, role(), request, asked)
  const leader = role()
  if (leader.name !== 'leader' || request.maxWaitMs === 0 || hasNews(first, asked))
    return reply(toResponse(first))
  leader.wait({
    untilMs: nowMs + Math.min(request.maxWaitMs, MAX_WAIT_MS),
    respond: (laterMs) => reply(toResponse(partitionFor(laterMs, replica, role(), request, asked))),
  })
}

function rejection(replica: Replica, errorCode: number): Partition {
  return {
    errorCode,
    highWatermark: -1,
    logStartOffset: replica.options.log.startOffset(),
    records: new Uint8Array(0),
  }
}

function partitionFor(
  nowMs: number,
  replica: Replica,
  role: AnyRole,
  request: FetchRequest,
  asked: AskedPartition,
): Partition {
  const errorCode = rejectLeaderEpoch(replica, role, asked.currentLeaderEpoch)
  if (role.name !== 'leader' || errorCode !== errors.NONE.code) return rejection(replica, errorCode)
  const { log } = replica.options
  const place = locatePlace(replica, { offset: asked.fetchOffset, epoch: asked.lastFetchedEpoch })
  const known = (): Partition => ({
    errorCode,
    highWatermark: role.committedOffset ?? -1,
    logStartOffset: log.startOffset(),
    records: new Uint8Array(0),
  })
  if (place.snapshot !== undefined)
    return {
      ...known(),
      snapshotId: { endOffset: place.snapshot.offset, epoch: place.snapshot.epoch },
    }
  if (place.diverging !== undefined) {
    return {
      ...known(),
      divergingEpoch: { epoch: place.diverging.epoch, endOffset: place.diverging.offset },
    }
  }
  const replicaId =
    request.replicaState.replicaId >= 0 ? request.replicaState.replicaId : request.replicaId
  const directoryId = asked.replicaDirectoryId === ZERO_UUID ? undefined : asked.replicaDirectoryId
  role.fetched(nowMs, { id: replicaId, directoryId }, asked.fetchOffset)
  return {
    ...known(),
    records: log.read(asked.fetchOffset, Math.max(1, request.maxBytes), log.endOffset()),
  }
}

/** Whether the response contains anything that the other replica does not have. */
function hasNews(
  { errorCode, records, snapshotId, divergingEpoch, highWatermark }: Partition,
  asked: AskedPartition,
): boolean {
  if (errorCode !== errors.NONE.code || snapshotId !== undefined || divergingEpoch !== undefined)
    return true
  return (
    (records instanceof Uint8Array && records.byteLength > 0) ||
    asked.highWatermark < Number(highWatermark)
  )
}

/**
 * Checks whether the log of another replica matches this one up to its end. If not, returns the
 * snapshot or the diverging epoch for the response.
 */
function locatePlace(
  { options: { log, snapshots } }: Replica,
  { offset, epoch }: OffsetAndEpoch,
): { readonly snapshot?: OffsetAndEpoch; readonly diverging?: OffsetAndEpoch } {
  const latest = snapshots.latest()
  // For an empty replica a snapshot is faster than the log, if there is one with records.
  if (offset === 0 && latest !== undefined && latest.offset !== bootstrapSnapshotId.offset)
    return { snapshot: latest }
  if (log.startOffset() === 0 && offset === 0) return {}
  const earliest = snapshots.earliest()
  const divergesAtStart = offset === log.startOffset() && epoch !== earliest?.epoch
  const behind =
    earliest !== undefined &&
    (offset < log.startOffset() || divergesAtStart || epoch < earliest.epoch)
  if (behind && latest !== undefined) return { snapshot: latest }
  const end = log.endOffsetForEpoch(epoch)
  return end.epoch !== epoch || end.offset < offset ? { diverging: end } : {}
}
