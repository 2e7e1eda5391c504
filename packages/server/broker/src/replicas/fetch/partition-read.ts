import { CLUSTER_NAME } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import { BEING_REPAIRED } from '@samsa/log'
import type {
  AbortedTransaction,
  ColdStart,
  Isolation,
  PartitionLog,
  RecordsSlice,
} from '@samsa/log'
import { ZERO_UUID } from '@samsa/protocol'
import { divergingEpoch } from '@samsa/replication'
import type { EpochEnd } from '@samsa/replication'
import { code } from '../../base/error-codes.ts'
import type { HostedPartitions } from '../partitions/hosted-partitions.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { Partition } from '../partitions/partition.ts'
import type { FetchTarget } from './fetch-target.ts'
import { preferredReplica, staysHere } from './preferred-replica.ts'
import type { RackedConsumer } from './preferred-replica.ts'

/** The replica id of a reader that is neither a follower nor an application. */
export const DEBUGGING_REPLICA = -2

/** The parameters of a fetch request. */
export interface FetchParameters {
  readonly access: Access
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly isolation: Isolation
  /** The follower that fetches; undefined for a consumer. */
  readonly follower: FetchingFollower | undefined
  /**
   * A consumer that can be sent to another replica; undefined also where `replica.selector.class`
   * is not set.
   */
  readonly consumer: RackedConsumer | undefined
  /** Before version 11 consumers can only read from the leader (KIP-392). */
  readonly leaderOnly: boolean
  /**
   * It has the id `DEBUGGING_REPLICA`, as a broker that repairs a segment has. The permission of a
   * follower is enough for it.
   */
  readonly mayBeRepair?: boolean
}

export interface FetchingFollower {
  readonly brokerId: number
  /** -1 where the version of the request has none. */
  readonly brokerEpoch: number
  /**
   * The leader has noted how far this fetch shows the follower to be: it is read again after a
   * wait.
   */
  readonly isNoted: boolean
}

/** The result for one partition. The records have not been copied from the log yet. */
export interface PartitionRead {
  readonly target: FetchTarget
  readonly partition: Partition | undefined
  readonly errorCode: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  readonly slice: RecordsSlice | undefined
  readonly divergingEpoch: EpochEnd | undefined
  /** Where the consumer shall read instead (KIP-392); -1: here. */
  readonly preferredReadReplica: number
  /**
   * The same read has the same result as long as the partition has this revision. Undefined if
   * that is not certain, as for an error.
   */
  readonly revision: number | undefined
  /**
   * The records are in remote storage. With a promise they are being loaded, and the partition must
   * be read again when it resolves.
   */
  readonly remote?: true | Promise<void>
  /** It has no records yet, because finding them would wait for the disk. */
  readonly coldStart?: ColdStart
}

const NO_EPOCH = -1
const NO_REPLICA = -1
/**
 * Remote records are copied from the cache on the event loop. This many take one or two
 * milliseconds.
 */
const REMOTE_BYTES_PER_FETCH = 8 * 1024 * 1024

/** The offset of a log up to which a reader with this isolation may read. */
export function endFor(
  isolation: Isolation,
  log: Pick<PartitionLog, 'logEndOffset' | 'highWatermark' | 'lastStableOffset'>,
): number {
  if (isolation === 'logEnd') return log.logEndOffset
  return isolation === 'highWatermark' ? log.highWatermark : log.lastStableOffset
}

export interface ReplicaSource {
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
}

/**
 * Reads partitions in order, within the byte limits of the request. The first partition with
 * records returns at least one batch, even if that is larger than the limits.
 */
class Reading {
  readonly reads: PartitionRead[] = []
  readonly #source: ReplicaSource
  readonly #parameters: FetchParameters
  #bytesLeft: number
  #remoteBytesLeft = REMOTE_BYTES_PER_FETCH
  #minOneMessage = true

  constructor(source: ReplicaSource, parameters: FetchParameters) {
    this.#source = source
    this.#parameters = parameters
    this.#bytesLeft = parameters.maxBytes
  }

  read(target: FetchTarget, at = this.reads.length): void {
    const maxBytes = Math.min(target.maxBytes, this.#bytesLeft)
    const read = readPartition(
      this.#source,
      target,
      this.#parameters,
      maxBytes,
      this.#remoteBytesLeft,
      this.#minOneMessage,
    )
    const bytes = read.slice?.sizeBytes ?? 0
    // Loads count too, so that a fetch of many partitions does not push its own chunks out of the
    // cache.
    if (read.remote !== undefined)
      this.#remoteBytesLeft -=
        read.remote === true ? bytes : Math.max(maxBytes, REMOTE_BYTES_PER_FETCH / 8)
    // The same for reads that are about to follow.
    const expected =
      read.coldStart?.isLate === false ? Math.min(read.coldStart.sizeBytes, maxBytes) : 0
    if (bytes + expected > 0) this.#minOneMessage = false
    this.#bytesLeft = Math.max(0, this.#bytesLeft - bytes - expected)
    this.reads[at] = read
  }

  /**
   * Reads partitions again that have grown since they were read, until there are `minBytes`. A
   * fetch that waits only notices later records.
   */
  refresh(): void {
    const { isolation, minBytes, maxBytes } = this.#parameters
    for (const [at, read] of this.reads.entries()) {
      if (maxBytes - this.#bytesLeft >= minBytes) return
      if (read.errorCode !== 0) continue
      const log = read.partition?.log
      if (log !== undefined && endFor(isolation, log) === endFor(isolation, read)) continue
      this.#bytesLeft += read.slice?.sizeBytes ?? 0
      this.#minOneMessage = this.#bytesLeft === maxBytes
      this.read(read.target, at)
    }
  }
}

/**
 * Whether the records are from an earlier segment than the last that the reader may read. No append
 * makes such a read longer, so a fetch does not wait for `minBytes`.
 */
export function isBehind(read: PartitionRead, isolation: Isolation): boolean {
  const { target, partition, slice } = read
  if (slice === undefined || slice.sizeBytes === 0) return false
  return partition?.log?.isInEarlierSegment(target.fetchOffset, endFor(isolation, read)) === true
}

/** Reads all partitions. */
export function readPartitions(
  source: ReplicaSource,
  targets: readonly FetchTarget[],
  parameters: FetchParameters,
): PartitionRead[] {
  const reading = new Reading(source, parameters)
  for (const target of targets) reading.read(target)
  return reading.reads
}

/** Reads one partition in each step. */
export function* partitionReads(
  source: ReplicaSource,
  targets: readonly FetchTarget[],
  parameters: FetchParameters,
): Generator<void, PartitionRead[]> {
  const reading = new Reading(source, parameters)
  for (const target of targets) {
    reading.read(target)
    yield
  }
  reading.refresh()
  return reading.reads
}

function readPartition(
  source: ReplicaSource,
  target: FetchTarget,
  parameters: FetchParameters,
  maxBytes: number,
  remoteBytesLeft: number,
  minOneMessage: boolean,
): PartitionRead {
  if (!isAllowed(target, parameters)) return unknown(target, code.TOPIC_AUTHORIZATION_FAILED)
  if (target.topic === undefined) return unknown(target, code.UNKNOWN_TOPIC_ID)
  const partition = source.partitions.get(target.topic, target.partition)
  if (partition === undefined) {
    const exists = source.metadata.contains(target.topic, target.partition)
    return exists
      ? failed(target, undefined, code.NOT_LEADER_OR_FOLLOWER)
      : unknown(target, code.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (target.topicId !== ZERO_UUID && target.topicId !== partition.topicId)
    return failed(target, partition, code.INCONSISTENT_TOPIC_ID)
  const { consumer } = parameters
  const mayBeSentAway = consumer !== undefined && !staysHere(partition, consumer, source.metadata)
  const preferred = mayBeSentAway
    ? preferredReplica(partition, target.fetchOffset, consumer, source.metadata)
    : undefined
  if (preferred !== undefined) {
    const log = partition.anyLog(target.currentLeaderEpoch)
    return typeof log === 'number'
      ? failed(target, partition, log)
      : { ...empty(target, partition, log), preferredReadReplica: preferred }
  }
  const log = parameters.leaderOnly
    ? partition.leaderLog(target.currentLeaderEpoch)
    : partition.anyLog(target.currentLeaderEpoch)
  if (typeof log === 'number') return failed(target, partition, log)
  const { follower } = parameters
  if (
    follower !== undefined &&
    partition.leader.replicas?.follower(follower.brokerId) === undefined
  ) {
    // The follower is not one of the partition's replicas. It may be a new one that is not in this
    // broker's metadata yet.
    return failed(
      target,
      partition,
      target.currentLeaderEpoch === NO_EPOCH
        ? code.NOT_LEADER_OR_FOLLOWER
        : code.UNKNOWN_LEADER_EPOCH,
    )
  }
  const { fetchOffset, lastFetchedEpoch } = target
  const diverging =
    lastFetchedEpoch === NO_EPOCH ? undefined : divergingEpoch(log, fetchOffset, lastFetchedEpoch)
  if (typeof diverging === 'number') return failed(target, partition, diverging)
  if (diverging !== undefined)
    return { ...empty(target, partition, log), divergingEpoch: diverging }
  if (partition.isRemote(log, fetchOffset)) {
    return readRemote(
      target,
      partition,
      log,
      parameters,
      Math.min(maxBytes, remoteBytesLeft),
      minOneMessage && remoteBytesLeft > 0,
    )
  }
  const hasRecords = fetchOffset < endFor(parameters.isolation, log)
  const coldStart =
    hasRecords && (maxBytes > 0 || minOneMessage)
      ? log.warmUp(fetchOffset, () => partition.disturb())
      : undefined
  if (coldStart !== undefined) return { ...empty(target, partition, log), coldStart }
  const outcome = log.read(fetchOffset, maxBytes, {
    isolation: parameters.isolation,
    minOneMessage,
    mayEndEarly: parameters.minBytes <= 1,
  })
  // Some clients pass a storage error on to the application. The fetch waits, and the repair wakes
  // it.
  if (outcome === BEING_REPAIRED) return empty(target, partition, log)
  if (!('records' in outcome)) return failed(target, partition, outcome.errorCode)
  // As in Kafka, a negative limit is an error only if there are records to read.
  if (maxBytes < 0 && hasRecords) return failed(target, partition, code.UNKNOWN_SERVER_ERROR)
  if (follower?.isNoted === false && !noteFetch(partition, log, target, follower)) {
    return failed(target, partition, code.NOT_LEADER_OR_FOLLOWER)
  }
  if (
    follower !== undefined &&
    partition.leaderThrottle?.isExceeded() === true &&
    !partition.isr.includes(follower.brokerId)
  ) {
    return empty(target, partition, log)
  }
  return {
    target,
    partition,
    errorCode: 0,
    // A follower's fetch may have moved it: the sooner the follower learns of that, the better.
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: outcome.logStartOffset,
    logEndOffset: log.logEndOffset,
    abortedTransactions: outcome.abortedTransactions,
    slice: outcome.records,
    divergingEpoch: undefined,
    preferredReadReplica: NO_REPLICA,
    revision: mayBeSentAway ? undefined : partition.revision,
  }
}

/** A follower does not copy what is in remote storage (KIP-405). */
function readRemote(
  target: FetchTarget,
  partition: Partition,
  log: PartitionLog,
  { follower, isolation }: FetchParameters,
  maxBytes: number,
  minOneMessage: boolean,
): PartitionRead {
  const nothing = empty(target, partition, log)
  if (follower !== undefined) return { ...nothing, errorCode: code.OFFSET_MOVED_TO_TIERED_STORAGE }
  const outcome = partition.read(log, target.fetchOffset, maxBytes, { isolation, minOneMessage })
  if (outcome instanceof Promise) return { ...nothing, remote: outcome }
  if (outcome === BEING_REPAIRED) return nothing
  if (!('records' in outcome)) return failed(target, partition, outcome.errorCode)
  return {
    ...nothing,
    abortedTransactions: outcome.abortedTransactions,
    slice: outcome.records,
    remote: true,
  }
}

/** Every read is checked, so a fetch session ends its deliveries as soon as an ACL is removed. */
function isAllowed(
  { topic }: FetchTarget,
  { access, follower, mayBeRepair }: FetchParameters,
): boolean {
  if (follower !== undefined) return access.allows('ClusterAction', 'Cluster', CLUSTER_NAME)
  if (mayBeRepair === true && access.has('ClusterAction', 'Cluster', CLUSTER_NAME)) return true
  return topic === undefined || access.allows('Read', 'Topic', topic)
}

/** False if the fetch is of an earlier life of the follower's broker. */
function noteFetch(
  { leader }: Partition,
  log: PartitionLog,
  target: FetchTarget,
  { brokerId, brokerEpoch }: FetchingFollower,
): boolean {
  const follower = leader.replicas?.follower(brokerId)
  const { fetchOffset, logStartOffset } = target
  return (
    follower !== undefined &&
    leader.replicas?.fetched(follower, { fetchOffset, logStartOffset, brokerEpoch }, log) === true
  )
}

function empty(target: FetchTarget, partition: Partition, log: PartitionLog): PartitionRead {
  return {
    target,
    partition,
    errorCode: 0,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    abortedTransactions: null,
    slice: undefined,
    divergingEpoch: undefined,
    preferredReadReplica: NO_REPLICA,
    revision: undefined,
  }
}

/**
 * The result for an unknown partition. As in Kafka it has an empty list of aborted transactions,
 * which is null for other errors.
 */
function unknown(target: FetchTarget, errorCode: number): PartitionRead {
  return { ...failed(target, undefined, errorCode), abortedTransactions: [] }
}

function failed(
  target: FetchTarget,
  partition: Partition | undefined,
  errorCode: number,
): PartitionRead {
  return {
    target,
    partition,
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    logEndOffset: -1,
    abortedTransactions: null,
    slice: undefined,
    divergingEpoch: undefined,
    preferredReadReplica: NO_REPLICA,
    revision: undefined,
  }
}
