import { assert } from '@samsa/stdx'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { ClusterDelta } from './cluster-delta.ts'
import { ResourceType } from './keys.ts'
import type {
  MetadataImage,
  Provenance,
  ResourceConfigs,
  StandardAcl,
  TopicImage,
} from './metadata-image.ts'
import { SecurityDelta } from './security-delta.ts'
import { ClientQuotasDelta, ConfigsDelta, FeaturesDelta } from './settings-delta.ts'
import { TopicsDelta } from './topics-delta.ts'
import type { TopicChange } from './topics-delta.ts'

const nothing: ReadonlySet<never> = new Set()
const noTopics: ReadonlyMap<string, never> = new Map<string, never>()

/**
 * Applies records to a base image and lists the changes. Copies only what changes, so one change
 * costs O(log n) for n topics. The new image shares all other parts with the base.
 */
export class MetadataDelta {
  readonly base: MetadataImage
  #topics: TopicsDelta | undefined
  #cluster: ClusterDelta | undefined
  #configs: ConfigsDelta | undefined
  #features: FeaturesDelta | undefined
  #quotas: ClientQuotasDelta | undefined
  #security: SecurityDelta | undefined
  #nextProducerId: number | undefined

  constructor(base: MetadataImage) {
    this.base = base
  }

  /**
   * The created and changed topics by id, without those that were deleted again in the same delta.
   */
  get changedTopics(): ReadonlyMap<string, TopicChange> {
    return this.#topics?.changed ?? noTopics
  }
  /** The deleted topics of the base image: ids and names. */
  get deletedTopics(): ReadonlyMap<string, string> {
    return this.#topics?.deleted ?? noTopics
  }
  get changedBrokers(): ReadonlySet<number> {
    return this.#cluster?.changedBrokers ?? nothing
  }
  get changedControllers(): ReadonlySet<number> {
    return this.#cluster?.changedControllers ?? nothing
  }
  /** `configKey(resource)` of every resource whose configs changed. */
  get changedConfigs(): ReadonlySet<string> {
    return this.#configs?.changed ?? nothing
  }
  get featuresChanged(): boolean {
    return this.#features !== undefined
  }
  get quotasChanged(): ReadonlySet<string> {
    return this.#quotas?.changed ?? nothing
  }
  get scramChanged(): ReadonlySet<string> {
    return this.#security?.scramChanged ?? nothing
  }
  /** The ids of the ACLs that were added or removed. */
  get changedAcls(): ReadonlySet<string> {
    return this.#security?.changedAcls ?? nothing
  }
  get tokensChanged(): boolean {
    return this.#security?.tokensChanged ?? false
  }

  /** These three return the state after the records so far, without building an image. */
  topic(id: string): TopicImage | undefined {
    return this.#topics === undefined ? this.base.topics.byId.get(id) : this.#topics.current(id)
  }
  configs(key: string): ResourceConfigs | undefined {
    return this.#configs === undefined ? this.base.configs.get(key) : this.#configs.current(key)
  }
  acl(id: string): StandardAcl | undefined {
    return this.#security === undefined ? this.base.acls.get(id) : this.#security.currentAcl(id)
  }

  /**
   * Call it before the records of a snapshot, and `finishSnapshot` after them. Everything that is
   * not in the snapshot is then removed.
   */
  startSnapshot(): void {
    this.#topicsDelta().startSnapshot()
    this.#clusterDelta().startSnapshot()
    this.#configsDelta().startSnapshot()
    this.#featuresDelta().startSnapshot()
    this.#quotasDelta().startSnapshot()
    this.#securityDelta().startSnapshot()
    this.#nextProducerId = -1
  }

  finishSnapshot(): void {
    this.#topicsDelta().finishSnapshot()
  }

  /** Sets kraft.version, which comes from the quorum's control records. */
  setKRaftVersion(level: number): void {
    if (level !== this.base.features.kraftVersion) this.#featuresDelta().setKRaftVersion(level)
  }

  replay(record: MetadataRecord): void {
    switch (record.type) {
      case 'TopicRecord':
        return this.#topicsDelta().createTopic(record.data)
      case 'PartitionRecord':
        return this.#topicsDelta().createPartition(record.data)
      case 'PartitionChangeRecord':
        return this.#topicsDelta().changePartition(record.data)
      case 'RemoveTopicRecord': {
        const name = this.#topicsDelta().removeTopic(record.data.topicId)
        return this.#configsDelta().deleteAll({ type: ResourceType.TOPIC, name })
      }
      case 'ClearElrRecord':
        return this.#topicsDelta().clearElr(record.data)
      case 'ConfigRecord':
        return this.#configsDelta().set(record.data)
      case 'FeatureLevelRecord':
        return this.#featuresDelta().set(record.data)
      case 'ClientQuotaRecord':
        return this.#quotasDelta().set(record.data)
      case 'ProducerIdsRecord':
        this.#nextProducerId = record.data.nextProducerId
        return
      default:
        return this.#replayRegistration(record)
    }
  }

  /** The image after all records that were applied. */
  image(provenance: Provenance): MetadataImage {
    const { base } = this
    return {
      provenance,
      features: this.#features?.image() ?? base.features,
      cluster: this.#cluster?.image() ?? base.cluster,
      topics: this.#topics?.image() ?? base.topics,
      configs: this.#configs?.image() ?? base.configs,
      clientQuotas: this.#quotas?.image() ?? base.clientQuotas,
      nextProducerId: this.#nextProducerId ?? base.nextProducerId,
      ...(this.#security?.image() ?? {
        acls: base.acls,
        scram: base.scram,
        delegationTokens: base.delegationTokens,
      }),
    }
  }

  #replayRegistration(record: MetadataRecord): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        return this.#clusterDelta().registerBroker(record.data)
      case 'UnregisterBrokerRecord':
        return this.#clusterDelta().unregisterBroker(record.data.brokerId)
      case 'FenceBrokerRecord':
        return this.#clusterDelta().fence(record.data.id, record.data.epoch, true)
      case 'UnfenceBrokerRecord':
        return this.#clusterDelta().fence(record.data.id, record.data.epoch, false)
      case 'BrokerRegistrationChangeRecord':
        return this.#clusterDelta().changeBroker(record.data)
      case 'RegisterControllerRecord':
        return this.#clusterDelta().registerController(record.data)
      case 'UnregisterControllerRecord':
        return this.#clusterDelta().unregisterController(record.data.controllerId)
      default:
        return this.#replaySecurity(record)
    }
  }

  #replaySecurity(record: MetadataRecord): void {
    switch (record.type) {
      case 'UserScramCredentialRecord':
        return this.#securityDelta().setScram(record.data)
      case 'RemoveUserScramCredentialRecord':
        return this.#securityDelta().removeScram(record.data)
      case 'AccessControlEntryRecord':
        return this.#securityDelta().addAcl(record.data)
      case 'RemoveAccessControlEntryRecord':
        return this.#securityDelta().removeAcl(record.data.id)
      case 'DelegationTokenRecord':
        return this.#securityDelta().setToken(record.data)
      case 'RemoveDelegationTokenRecord':
        return this.#securityDelta().removeToken(record.data.tokenId)
      case 'NoOpRecord':
      case 'ZkMigrationStateRecord':
        return
      default:
        // The loader has handled the records that begin and end a transaction.
        assert(false, `${record.type} cannot be replayed`)
    }
  }

  #topicsDelta(): TopicsDelta {
    return (this.#topics ??= new TopicsDelta(this.base.topics))
  }
  #clusterDelta(): ClusterDelta {
    return (this.#cluster ??= new ClusterDelta(this.base.cluster))
  }
  #configsDelta(): ConfigsDelta {
    return (this.#configs ??= new ConfigsDelta(this.base.configs))
  }
  #featuresDelta(): FeaturesDelta {
    return (this.#features ??= new FeaturesDelta(this.base.features))
  }
  #quotasDelta(): ClientQuotasDelta {
    return (this.#quotas ??= new ClientQuotasDelta(this.base.clientQuotas))
  }
  #securityDelta(): SecurityDelta {
    return (this.#security ??= new SecurityDelta(this.base))
  }
}
