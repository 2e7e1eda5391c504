import { aclKey } from '@samsa/auth'
import type { Random } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import {
  DIRECTORY_MIGRATING,
  DIRECTORY_UNASSIGNED,
  isOnlineDirectory,
} from '../image/directory-id.ts'
import { emptyImage } from '../image/empty-image.ts'
import { configKey, ResourceType } from '../image/keys.ts'
import { MetadataDelta } from '../image/metadata-delta.ts'
import type { BrokerRegistration, MetadataImage, TopicImage } from '../image/metadata-image.ts'
import { machinesOf } from '../placement/machines.ts'
import type { UsableBroker } from '../placement/striped-replica-placer.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { BrokerHeartbeats } from './broker-heartbeats.ts'
import { DiskReports } from './disk-reports.ts'
import type { ControllerOptions } from './types.ts'
import { ELR_FEATURE } from '../features/feature.ts'

const noConfigs: ReadonlyMap<string, string> = new Map()

/**
 * The state that the decisions use: the image after all appended records, and the broker
 * heartbeats, which only the active controller knows. Only `replay` changes the image.
 */
export class ControllerState {
  readonly options: ControllerOptions
  /** Reset each time this controller becomes active. */
  heartbeats: BrokerHeartbeats
  disks = new DiskReports()
  /**
   * The offset of each broker's RegisterBrokerRecord. The broker must have read it before it is
   * unfenced.
   */
  readonly registrationOffsets = new Map<number, number>()
  #image: MetadataImage = emptyImage
  /** The topics with `.` or `_` in their names, by the name with `_` only. */
  #collisions = new Map<string, Set<string>>()
  #aclKeys = new Set<string>()

  constructor(options: ControllerOptions) {
    this.options = options
    this.heartbeats = newHeartbeats(options)
  }

  get image(): MetadataImage {
    return this.#image
  }

  get random(): Random {
    return this.options.random
  }

  /** Applies records that were appended at `baseOffset`. */
  replay(
    records: readonly MetadataRecord[],
    baseOffset: number,
    epoch: number,
    nowMs: number,
  ): MetadataDelta {
    const delta = new MetadataDelta(this.#image)
    for (const [index, record] of records.entries()) {
      delta.replay(record)
      if (record.type === 'RegisterBrokerRecord')
        this.registrationOffsets.set(record.data.brokerId, baseOffset + index)
      else if (record.type === 'UnregisterBrokerRecord')
        this.registrationOffsets.delete(record.data.brokerId)
    }
    const lastContainedOffset = baseOffset + records.length - 1
    this.#adopt(
      delta.image({
        lastContainedOffset,
        lastContainedEpoch: epoch,
        lastContainedLogTimeMs: nowMs,
      }),
      delta,
    )
    return delta
  }

  /**
   * Replaces the image. Called with the image of the whole log when this node becomes the active
   * controller.
   */
  load(image: MetadataImage): void {
    this.#image = image
    this.heartbeats = newHeartbeats(this.options)
    this.disks = new DiskReports()
    this.#aclKeys = new Set(Array.from(image.acls.values(), aclKey))
    this.#collisions = new Map()
    for (const topic of image.topics.byId.values()) this.#trackCollision(topic.name, true)
    this.registrationOffsets.clear()
    for (const broker of image.cluster.brokers.values())
      this.registrationOffsets.set(broker.id, image.provenance.lastContainedOffset)
  }

  get metadataVersion(): number {
    const level = this.#image.features.metadataVersion
    assert(level !== undefined, 'metadata.version is not known yet')
    return level
  }

  get elrEnabled(): boolean {
    return (this.#image.features.finalizedVersions.get(ELR_FEATURE) ?? 0) >= 1
  }

  topic(name: string): TopicImage | undefined {
    return this.#image.topics.byName.get(name)
  }

  topicById(id: string): TopicImage | undefined {
    return this.#image.topics.byId.get(id)
  }

  broker(id: number): BrokerRegistration | undefined {
    return this.#image.cluster.brokers.get(id)
  }

  /**
   * An existing topic whose metrics would have the same names as those of a topic with this name.
   */
  collidingTopic(name: string): string | undefined {
    if (!hasCollisionCharacters(name)) return undefined
    return this.#collisions.get(unifyCollisionCharacters(name))?.values().next().value
  }

  /** Whether an ACL with this `aclKey` exists. */
  hasAcl(key: string): boolean {
    return this.#aclKeys.has(key)
  }

  isActive(brokerId: number): boolean {
    const broker = this.broker(brokerId)
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
  }

  hasOnlineDirectory(brokerId: number, directory: string | undefined): boolean {
    const broker = this.broker(brokerId)
    return (
      broker !== undefined &&
      directory !== undefined &&
      isOnlineDirectory(directory, broker.directories)
    )
  }

  /**
   * The directory of a new replica before its broker has reported it. It is known only if the
   * broker has one directory.
   */
  defaultDirectory(brokerId: number): string {
    const broker = this.broker(brokerId)
    if (broker === undefined) return DIRECTORY_UNASSIGNED
    if (broker.directories.length === 0) return DIRECTORY_MIGRATING
    return broker.directories.length === 1
      ? (broker.directories[0] ?? DIRECTORY_UNASSIGNED)
      : DIRECTORY_UNASSIGNED
  }

  usableBrokers(): UsableBroker[] {
    const machines = machinesOf(this.#image)
    const usable: UsableBroker[] = []
    for (const broker of this.#image.cluster.brokers.values()) {
      // A broker that has completed its shutdown counts like any fenced one, so that topics can be
      // created during a rolling restart.
      const takesNoReplicas = (broker.inControlledShutdown && !broker.fenced) || isCordoned(broker)
      if (takesNoReplicas) continue
      const { id, rack, fenced } = broker
      usable.push({ id, rack, fenced, machine: machines.get(id) })
    }
    return usable
  }

  configs(type: number, name: string): ReadonlyMap<string, string> {
    return this.#image.configs.get(configKey({ type, name }))?.values ?? noConfigs
  }

  topicConfig(topic: string, key: string): string | undefined {
    const { configSchema, nodeId } = this.options
    const cluster = this.configs(ResourceType.BROKER, '')
    const node = this.configs(ResourceType.BROKER, String(nodeId))
    return configSchema.resolveTopicConfig(
      key,
      cluster,
      node,
      this.configs(ResourceType.TOPIC, topic),
    )
  }

  /** min.insync.replicas of the topic, but at most its replication factor. */
  minIsr(topic: TopicImage): number {
    const configured = Number(this.topicConfig(topic.name, 'min.insync.replicas') ?? 1)
    return Math.min(configured, topic.partitions[0]?.replicas.length ?? 0)
  }

  uncleanElectionEnabled(topic: string): boolean {
    return this.topicConfig(topic, 'unclean.leader.election.enable') === 'true'
  }

  #adopt(image: MetadataImage, delta: MetadataDelta): void {
    for (const id of delta.changedAcls) {
      const [removed, added] = [this.#image.acls.get(id), image.acls.get(id)]
      if (removed !== undefined) this.#aclKeys.delete(aclKey(removed))
      if (added !== undefined) this.#aclKeys.add(aclKey(added))
    }
    this.#image = image
    for (const change of delta.changedTopics.values())
      if (change.created) this.#trackCollision(change.name, true)
    for (const name of delta.deletedTopics.values())
      if (!image.topics.byName.has(name)) this.#trackCollision(name, false)
    for (const id of delta.changedBrokers) {
      const broker = image.cluster.brokers.get(id)
      if (broker === undefined) this.heartbeats.remove(id)
      else this.heartbeats.register(id, broker.fenced)
    }
  }

  #trackCollision(name: string, exists: boolean): void {
    if (!hasCollisionCharacters(name)) return
    const unified = unifyCollisionCharacters(name)
    const names = this.#collisions.get(unified) ?? new Set()
    if (exists) names.add(name)
    else names.delete(name)
    if (names.size === 0) this.#collisions.delete(unified)
    else this.#collisions.set(unified, names)
  }
}

function newHeartbeats({
  brokerSessionTimeoutMs,
  localBrokerId,
}: ControllerOptions): BrokerHeartbeats {
  return new BrokerHeartbeats(brokerSessionTimeoutMs, localBrokerId)
}

/** Whether all directories of the broker are cordoned: it gets no new replicas (KIP-1066). */
export function isCordoned({ cordonedDirectories, directories }: BrokerRegistration): boolean {
  if (cordonedDirectories === null || directories.length === 0) return false
  return directories.every((directory) => cordonedDirectories.includes(directory))
}

function hasCollisionCharacters(name: string): boolean {
  return name.includes('_') || name.includes('.')
}

/** Topics with the same result have metrics with the same names. */
function unifyCollisionCharacters(name: string): string {
  return name.replaceAll('.', '_')
}
