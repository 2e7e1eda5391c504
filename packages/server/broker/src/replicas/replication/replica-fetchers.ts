import type { DynamicBrokerConfig } from '@samsa/config'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, Timer, World } from '@samsa/ports'
import { errorByCode } from '@samsa/protocol'
import type { FetchResult, FollowedPartition } from '@samsa/replication'
import { javaHashCode } from '@samsa/stdx'
import type { TurnContext } from '../../base/in-turns.ts'
import { addressOn } from '../../base/metadata-view.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { NodeLink } from '../../network/node-connections.ts'
import type { HostedPartitions } from '../partitions/hosted-partitions.ts'
import type { Partition } from '../partitions/partition.ts'
import { ReplicationMeters } from '../../metrics/topic-meters.ts'
import type { FailureWitness } from './failure-witness.ts'
import { LeaderConnection } from './leader-connection.ts'

export interface ReplicaFetchersOptions {
  readonly turnContext: TurnContext & { readonly world: World }
  readonly link: NodeLink
  readonly logger: Logger
  readonly registry: MetricRegistry
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly brokerEpoch: () => number
  readonly witness: FailureWitness
}

/**
 * Replicates the partitions that other brokers lead (Kafka's ReplicaFetcherManager):
 * `num.replica.fetchers` connections to each leader.
 */
export class ReplicaFetchers {
  readonly #options: ReplicaFetchersOptions
  readonly #connections = new Map<string, LeaderConnection>()
  readonly #followed = new Map<Partition, LeaderConnection>()
  readonly #failed = new Set<Partition>()
  /** Followers that are restarted from remote storage. The timer runs after a failure. */
  readonly #restarting = new Map<Partition, { retry?: Timer }>()
  readonly #bytesIn: ReplicationMeters
  #isStopped = false

  constructor(options: ReplicaFetchersOptions) {
    this.#options = options
    this.#bytesIn = new ReplicationMeters(options.registry, 'In')
  }

  /** The number of partitions that are not replicated until their leader epoch changes. */
  get failedCount(): number {
    return this.#failed.size
  }

  *partitions(): Generator<FollowedPartition, undefined> {
    for (const connection of this.#connections.values()) yield* [...connection.partitions()]
  }

  stop(): void {
    this.#isStopped = true
    for (const connection of this.#connections.values()) connection.close()
    this.#connections.clear()
    this.#followed.clear()
    for (const partition of this.#restarting.keys()) this.unfollow(partition)
  }

  /** Begins with the partition's present leader and log; what was under way for it is void. */
  follow(partition: Partition): void {
    this.unfollow(partition)
    const { topic, topicId, index, log, registration } = partition
    const { leader, leaderEpoch } = registration
    const cannotFetch = this.#isStopped || log === undefined || log.isOffline || leader < 0
    if (cannotFetch) return
    const connection = this.#connectionFor(partition)
    this.#followed.set(partition, connection)
    const { config } = this.#options
    const { nodeId } = config.static
    const isThrottled = (): boolean =>
      partition.followerThrottle?.isExceeded() === true && !partition.isr.includes(nodeId)
    const skipsTiered = (): boolean =>
      partition.remote !== undefined &&
      config.current.get('follower.fetch.last.tiered.offset.enable')
    connection.follow({ topic, topicId, index, leaderEpoch, log, isThrottled, skipsTiered })
  }

  unfollow(partition: Partition): void {
    this.#followed.get(partition)?.unfollow(partition.topicId, partition.index)
    this.#followed.delete(partition)
    this.#failed.delete(partition)
    this.#restarting.get(partition)?.retry?.cancel()
    this.#restarting.delete(partition)
  }

  /** The log of the partition was replaced by another one. */
  logReplaced(partition: Partition): void {
    if (this.#followed.has(partition) || this.#restarting.has(partition)) this.follow(partition)
  }

  /**
   * Called after a change of the metadata: a connection without partitions would never be used
   * again.
   */
  closeIdle(): void {
    for (const [key, connection] of this.#connections) {
      if (connection.size > 0) continue
      connection.close()
      this.#connections.delete(key)
    }
  }

  /** A disk hangs: its idle partitions must stop fetching too. */
  review(): void {
    for (const connection of this.#connections.values()) connection.review()
  }

  /** `num.replica.fetchers` changed: partitions are spread anew. */
  spread(): void {
    for (const partition of [...this.#followed.keys()]) this.follow(partition)
    this.closeIdle()
  }

  #connectionFor({ topic, index, registration }: Partition): LeaderConnection {
    const { turnContext, logger, config, metadata, brokerEpoch } = this.#options
    const { static: fixed } = config
    const leaderId = registration.leader
    const fetcherId =
      ((javaHashCode(topic) >>> 0) + index) % config.current.get('num.replica.fetchers')
    const key = `${leaderId}:${fetcherId}`
    const known = this.#connections.get(key)
    if (known !== undefined) return known
    const connection = new LeaderConnection({
      link: this.#options.link,
      turnContext,
      logger,
      brokerId: fixed.nodeId,
      leaderId,
      fetcherId,
      brokerEpoch,
      address: () => {
        const broker = metadata.broker(leaderId)
        return broker === undefined ? undefined : addressOn(broker, fixed.interBrokerListenerName)
      },
      settings: {
        maxWaitMs: fixed.get('replica.fetch.wait.max.ms'),
        minBytes: fixed.get('replica.fetch.min.bytes'),
        maxBytes: fixed.get('replica.fetch.response.max.bytes'),
        partitionMaxBytes: fixed.get('replica.fetch.max.bytes'),
        backoffMs: fixed.get('replica.fetch.backoff.ms'),
      },
      requestTimeoutMs: fixed.get('replica.socket.timeout.ms'),
      onResult: (result) => this.#fetched(result),
      witness: this.#options.witness,
    })
    this.#connections.set(key, connection)
    return connection
  }

  #fetched({
    partition: { topicId, index, leaderEpoch, fetchOffset },
    outcome,
    errorCode,
    recordBytes,
  }: FetchResult): void {
    const { logger, partitions } = this.#options
    const partition = partitions.topicById(topicId)?.partitions[index]
    if (partition === undefined) return
    if (outcome === 'fetched') {
      this.#bytesIn.count(partition.registration, this.#options.config.static.nodeId, recordBytes)
      partition.followerThrottle?.record(recordBytes)
      // Consumers may read from this replica.
      partition.announce()
      return
    }
    if (outcome === 'movedToTier') return void this.#restart(partition)
    const place = { partition: partition.name, leaderEpoch, fetchOffset }
    // Often only an empty epoch is dropped. The log itself reports the removal of records.
    if (outcome === 'truncated') return logger.debug('the leader has another epoch', place)
    const ownError = partition.isOffline
      ? 'the log directory of this replica is offline'
      : 'this replica has not appended the records'
    const fields = { ...place, error: errorCode === 0 ? ownError : errorByCode(errorCode).name }
    // After each election a follower can ask before it knows the new leader epoch.
    if (outcome === 'failed' && fields.error !== 'FENCED_LEADER_EPOCH')
      logger.warn('the partition is not replicated until the metadata changes', fields)
    else logger.debug('the fetch of a partition has failed', fields)
    if (outcome !== 'failed') return
    this.#followed.delete(partition)
    this.#failed.add(partition)
  }

  async #restart(partition: Partition): Promise<void> {
    const { turnContext, config, logger } = this.#options
    const attempt: { retry?: Timer } = {}
    const isWanted = (): boolean => this.#restarting.get(partition) === attempt
    const { logEndOffset } = partition.log ?? {}
    this.#followed.delete(partition)
    this.#restarting.set(partition, attempt)
    if (partition.remote === undefined)
      logger.warn('the leader has tiered the partition, but this broker has not', {
        partition: partition.name,
      })
    await partition.remote?.restartFollower(isWanted)
    if (!isWanted()) return
    if (partition.log?.logEndOffset !== logEndOffset) this.follow(partition)
    else
      attempt.retry = turnContext.world.clock.after(
        config.static.get('replica.fetch.backoff.ms'),
        () => this.follow(partition),
      )
  }
}
