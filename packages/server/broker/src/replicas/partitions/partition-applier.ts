import { logConfig } from '@samsa/config'
import type { DynamicBrokerConfig, LogConfig } from '@samsa/config'
import type { LogStore } from '@samsa/log'
import { configKey, DIRECTORY_LOST, DIRECTORY_UNASSIGNED, ResourceType } from '@samsa/metadata'
import type {
  MetadataDelta,
  MetadataImage,
  PartitionRegistration,
  TopicImage,
} from '@samsa/metadata'
import type { Logger } from '@samsa/ports'
import { Rejection } from '@samsa/protocol'
import { code } from '../../base/error-codes.ts'
import { inTurns } from '../../base/in-turns.ts'
import type { TurnContext } from '../../base/in-turns.ts'
import type { Replication } from '../replication/replication.ts'
import { isThrottledReplica } from '../replication/throttles.ts'
import type { BrokerTopicMeters } from '../../metrics/topic-meters.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LogMoves } from './log-moves.ts'
import { Partition } from './partition.ts'

/**
 * If a change creates this many partitions, their logs are created in later turns, or when they are
 * first used.
 */
const MANY_PARTITIONS = 64
const REOPEN_MS = 1000
const BUSY_MS = 1

export interface PartitionApplierOptions {
  readonly turnContext: TurnContext
  readonly nodeId: number
  readonly store: LogStore
  readonly partitions: HostedPartitions
  readonly config: DynamicBrokerConfig
  readonly meters: BrokerTopicMeters
  readonly logger: Logger
  readonly image: () => MetadataImage
  readonly moves: () => LogMoves
  readonly replication: Replication
  /** Called when a replica got a directory that the controller does not know yet. */
  readonly assigned: (partition: Partition, directoryId: string) => void
  /** Called when a log was created only after a passing fault. */
  readonly openedLate: () => void
}

/**
 * Applies metadata changes to the replicas of this node, in order: creates and deletes logs, and
 * changes leaders and configurations.
 */
export class PartitionApplier {
  readonly #options: PartitionApplierOptions
  readonly #unopened = new Set<Partition>()
  /** Removed replicas whose logs still exist, by name. */
  readonly #undeleted = new Map<string, Partition>()
  #isDeleting = false
  #isOpening = false
  #isStopped = false

  constructor(options: PartitionApplierOptions) {
    this.#options = options
  }

  /** Applies a whole image. Called at the start, after the logs are loaded. */
  applyImage(image: MetadataImage): void {
    for (const [, topic] of image.topics.byName) {
      const config = this.#onceConfigOf(image, topic.name)
      topic.partitions.forEach((registration, index) =>
        this.#apply(topic, index, registration, config, false),
      )
    }
  }

  /** Stops creating logs. The next start creates the remaining ones. */
  stop(): void {
    this.#unopened.clear()
    this.#isStopped = true
    // The next start would keep these logs as strays.
    for (const name of this.#undeleted.keys()) this.#deleteLog(name)
  }

  apply(delta: MetadataDelta, image: MetadataImage): void {
    const { partitions } = this.#options
    for (const id of delta.deletedTopics.keys()) {
      const hosted = partitions.topicById(id)
      for (const partition of [...(hosted?.partitions ?? [])])
        if (partition !== undefined) this.#remove(partition)
    }
    let count = 0
    for (const { partitions: changed } of delta.changedTopics.values()) count += [...changed].length
    const areMany = count > MANY_PARTITIONS
    for (const change of delta.changedTopics.values()) {
      const topic = image.topics.byId.get(change.id)
      if (topic === undefined) continue
      const config = this.#onceConfigOf(image, topic.name)
      for (const index of change.partitions) {
        const registration = topic.partitions[index]
        if (registration !== undefined) this.#apply(topic, index, registration, config, areMany)
      }
    }
    for (const key of delta.changedConfigs) {
      const name = key.startsWith(TOPIC_PREFIX) ? key.slice(TOPIC_PREFIX.length) : undefined
      if (name !== undefined) this.#reconfigure(image, name)
    }
    if (!this.#isDeleting) this.#deleteInTurns()
  }

  /** Updates the configurations of all topics, because the defaults of the broker have changed. */
  reconfigureAll(image: MetadataImage): void {
    for (const [name] of image.topics.byName) this.#reconfigure(image, name)
  }

  configOf(image: MetadataImage, topic: string): LogConfig {
    const stored =
      image.configs.get(configKey({ type: ResourceType.TOPIC, name: topic }))?.values ?? NOTHING
    return logConfig(this.#options.config.current, stored)
  }

  #reconfigure(image: MetadataImage, name: string): void {
    const hosted = this.#options.partitions.topic(name)
    if (hosted === undefined) return
    const config = this.configOf(image, name)
    for (const partition of hosted.partitions) {
      if (partition === undefined) continue
      // This may create the log, with the configuration from the time of its partition's creation.
      // So it is updated first.
      partition.log?.updateConfig(config)
      this.#options.store.futureLog(name, partition.index)?.updateConfig(config)
      this.#configure(partition, config)
      // Apache Kafka moves the high watermark with the next write only.
      if (partition.leader.replicas !== undefined) partition.leader.advance()
    }
  }

  #configure(partition: Partition, config: LogConfig): void {
    const { nodeId, replication } = this.#options
    const isIn = (replicas: readonly string[]): boolean =>
      isThrottledReplica(replicas, partition.index, nodeId)
    partition.minInSyncReplicas = config.minInsyncReplicas
    partition.leaderThrottle = isIn(config.leaderReplicationThrottledReplicas)
      ? replication.throttles.leader
      : undefined
    partition.followerThrottle = isIn(config.followerReplicationThrottledReplicas)
      ? replication.throttles.follower
      : undefined
  }

  #onceConfigOf(image: MetadataImage, topic: string): () => LogConfig {
    let config: LogConfig | undefined
    return () => (config ??= this.configOf(image, topic))
  }

  #apply(
    topic: TopicImage,
    index: number,
    registration: PartitionRegistration,
    config: () => LogConfig,
    isOneOfMany: boolean,
  ): void {
    const { nodeId, partitions, meters } = this.#options
    const place = registration.replicas.indexOf(nodeId)
    const known = partitions.topicById(topic.id)?.partitions[index]
    if (place < 0) {
      if (known !== undefined) this.#remove(known)
      return
    }
    if (known !== undefined) {
      const isNewEpoch = known.registration.leaderEpoch !== registration.leaderEpoch
      known.registration = registration
      known.changed()
      this.#lead(known, isNewEpoch)
      // A change without a new epoch, such as the directory of a new replica, does not complete
      // waiting fetches.
      if (isNewEpoch) known.disturb()
      return
    }
    const { turnContext, replication } = this.#options
    const leaderDependencies = {
      clock: turnContext.world.clock,
      turn: turnContext.turn,
      allMeters: meters.all,
      isrUpdates: replication.isrUpdates,
    }
    const partition = new Partition(
      topic.name,
      topic.id,
      index,
      registration,
      meters.of(topic.name),
      leaderDependencies,
    )
    const open = (): void =>
      this.#open(partition, registration.directories[place] ?? DIRECTORY_UNASSIGNED, config())
    partitions.add(partition)
    if (!isOneOfMany) {
      open()
      return
    }
    partitions.setLeader(partition, registration.leader === nodeId)
    partition.openLater(open)
    this.#unopened.add(partition)
    if (this.#isOpening) return
    this.#isOpening = true
    turnContext.world.clock.after(0, () => this.#openInTurns())
  }

  #openInTurns(): void {
    const { turnContext } = this.#options
    inTurns(turnContext, this.#openAll(), () => {
      this.#isOpening = this.#unopened.size > 0
      if (this.#isOpening) turnContext.world.clock.after(BUSY_MS, () => this.#openInTurns())
    })
  }

  #deleteInTurns(): void {
    const { turnContext } = this.#options
    this.#isDeleting = true
    inTurns(turnContext, this.#deleteAll(), () => {
      this.#isDeleting = this.#undeleted.size > 0
      if (this.#isDeleting) turnContext.world.clock.after(BUSY_MS, () => this.#deleteInTurns())
    })
  }

  /** Appends would queue behind a long row of new or deleted folders. */
  get #isDiskBusy(): boolean {
    return this.#options.store.directories.some(({ queue }) => queue.isBusy)
  }

  /**
   * Creates the logs of new partitions in several turns, so that the response to CreateTopics does
   * not wait for a thousand folders.
   */
  *#openAll(): Generator<void, void> {
    for (const partition of this.#unopened) {
      if (this.#isStopped) return this.#unopened.clear()
      if (this.#isDiskBusy) return
      this.#unopened.delete(partition)
      partition.openNow()
      yield
    }
  }

  #open(partition: Partition, wanted: string, config: LogConfig): void {
    this.#openLog(partition, wanted, config)
    this.#lead(partition, true)
    this.#options.moves().resume(partition)
  }

  /** Tries again after a temporary lack of file descriptors or memory. */
  #reopenLater(partition: Partition, wanted: string): void {
    const { turnContext, partitions, image } = this.#options
    turnContext.world.clock.after(REOPEN_MS, () => {
      if (this.#isStopped || partitions.get(partition.topic, partition.index) !== partition) return
      turnContext.turn.run(() => {
        this.#open(partition, wanted, this.configOf(image(), partition.topic))
        if (partition.log !== undefined) this.#options.openedLate()
      })
    })
  }

  #openLog(partition: Partition, wanted: string, config: LogConfig): void {
    const { store, assigned, logger } = this.#options
    this.#deleteLog(partition.name)
    this.#configure(partition, config)
    if (store.log(partition.topic, partition.index) === undefined) {
      if (mayBeOffline(store, wanted)) {
        logger.warn('a replica stays offline: its log may be in a failed directory', {
          partition: partition.name,
        })
        return
      }
      // A crash at the end of a move between directories leaves only the future log.
      store.replaceCurrentWithFuture(partition.topic, partition.index)
    }
    const existing = store.log(partition.topic, partition.index)
    if (existing !== undefined && existing.topicId !== partition.topicId) {
      // The log belongs to an older topic with the same name, which was deleted while this node was
      // stopped.
      logger.warn('renaming the log of an older topic of the same name', {
        partition: partition.name,
        topicId: existing.topicId,
      })
      store.markStray(partition.topic, partition.index)
    }
    const preferred =
      existing === undefined
        ? this.#options.moves().takePreferred(partition.topic, partition.index)
        : undefined
    const place = preferred ?? wanted
    const isPlaced = store.directoryById(place) !== undefined
    const created = store.createLog(partition.topic, partition.index, {
      topicId: partition.topicId,
      config,
      ...(isPlaced ? { directoryId: place } : {}),
    })
    if (created instanceof Rejection) {
      logger.error('cannot open the log of a replica', {
        partition: partition.name,
        error: created.errorMessage,
      })
      const isTemporary =
        created.errorCode === code.KAFKA_STORAGE_ERROR &&
        !store.directories.some(({ isOffline }) => isOffline)
      if (isTemporary) return this.#reopenLater(partition, wanted)
      // The controller moves a leadership only if it knows that the directory of the replica is
      // offline.
      if (wanted === DIRECTORY_UNASSIGNED) assigned(partition, DIRECTORY_LOST)
      return
    }
    created.updateConfig(config)
    partition.log = created
    if (created.directoryId !== wanted) assigned(partition, created.directoryId)
  }

  #lead(partition: Partition, isNewEpoch: boolean): void {
    const { nodeId, partitions, replication } = this.#options
    const leads = partition.registration.leader === nodeId
    const { log } = partition
    // In its new role the replica counts its whole log as safe. A flush that its topic requires may
    // be under way, or was lost with the last process.
    if (
      isNewEpoch &&
      log !== undefined &&
      log.logEndOffset - log.recoveryPoint >= log.config.flushMessages
    )
      log.flushNow()
    partitions.setLeader(partition, leads)
    if (isNewEpoch && leads) replication.fetchers.unfollow(partition)
    if (isNewEpoch && !leads) replication.fetchers.follow(partition)
    if (leads && log !== undefined && !log.isOffline) partition.leader.lead(log, isNewEpoch)
  }

  #remove(partition: Partition): void {
    partition.openLater(undefined)
    this.#options.replication.fetchers.unfollow(partition)
    this.#options.partitions.remove(partition)
    if (this.#options.partitions.topic(partition.topic) === undefined)
      this.#options.meters.forget(partition.topic)
    this.#deleteLog(partition.name)
    this.#undeleted.set(partition.name, partition)
    partition.log = undefined
    partition.disturb()
  }

  /** Deletes the logs of removed replicas: a few at once, and thousands in several turns. */
  *#deleteAll(): Generator<void, void> {
    for (const name of this.#undeleted.keys()) {
      const areMany = this.#undeleted.size > MANY_PARTITIONS
      if (areMany && this.#isDiskBusy) return
      this.#deleteLog(name)
      if (areMany) yield
    }
  }

  #deleteLog(name: string): void {
    const partition = this.#undeleted.get(name)
    if (partition === undefined) return
    this.#undeleted.delete(name)
    const { store } = this.#options
    if (store.log(partition.topic, partition.index)?.topicId !== partition.topicId) return
    store.deleteLog(partition.topic, partition.index, true)
    store.deleteLog(partition.topic, partition.index)
  }
}

/**
 * The id of a directory that failed before the start is not known. An empty log in another
 * directory would replace the records in it.
 */
function mayBeOffline(store: LogStore, directoryId: string): boolean {
  if (directoryId === DIRECTORY_UNASSIGNED || store.directoryById(directoryId)?.isOffline === false)
    return false
  return store.directories.some(({ isOffline }) => isOffline)
}

const TOPIC_PREFIX = `${ResourceType.TOPIC}:`
const NOTHING: ReadonlyMap<string, string> = new Map()
