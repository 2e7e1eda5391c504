import type { ClientQuotaRecord, ConfigRecord, FeatureLevelRecord } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import {
  isKnownMetadataVersion,
  latestTestingLevel,
  metadataVersionName,
  MINIMUM_METADATA_VERSION,
} from '../features/metadata-version.ts'
import { configKey, quotaKey } from './keys.ts'
import type {
  ConfigResource,
  EntityQuotas,
  FeaturesImage,
  QuotaEntity,
  ResourceConfigs,
} from './metadata-image.ts'
import { PersistentMap } from './persistent-map.ts'

/** Applies records to the configs. A resource without configs is removed. */
export class ConfigsDelta {
  readonly changed = new Set<string>()
  readonly #base: PersistentMap<string, ResourceConfigs>
  #configs
  /** The values that no image has yet. A resource can have thousands, so it is copied only once. */
  readonly #copies = new Map<string, Map<string, string>>()

  constructor(base: PersistentMap<string, ResourceConfigs>) {
    this.#base = base
    this.#configs = base.builder()
  }

  startSnapshot(): void {
    this.#configs = PersistentMap.empty<string, ResourceConfigs>().builder()
    for (const key of this.#base.keys()) this.changed.add(key)
  }

  current(key: string): ResourceConfigs | undefined {
    return this.#configs.get(key)
  }

  set(record: ConfigRecord): void {
    const resource = { type: record.resourceType, name: record.resourceName }
    const key = configKey(resource)
    const values = this.#copies.get(key) ?? new Map(this.#configs.get(key)?.values)
    this.#copies.set(key, values)
    if (record.value === null) values.delete(record.name)
    else values.set(record.name, record.value)
    this.#changeTo(key, values.size === 0 ? undefined : { resource, values })
  }

  deleteAll(resource: ConfigResource): void {
    const key = configKey(resource)
    this.#copies.delete(key)
    if (this.#configs.get(key) !== undefined) this.#changeTo(key, undefined)
  }

  image(): PersistentMap<string, ResourceConfigs> {
    this.#copies.clear()
    return this.#configs.build()
  }

  #changeTo(key: string, configs: ResourceConfigs | undefined): void {
    this.changed.add(key)
    if (configs === undefined) this.#configs.delete(key)
    else this.#configs.set(key, configs)
  }
}

/**
 * Applies records to the feature levels. Skips kraft.version, which comes from the quorum's control
 * records.
 */
export class FeaturesDelta {
  readonly #finalized: Map<string, number>
  #metadataVersion: number | undefined
  #kraftVersion: number

  constructor(base: FeaturesImage) {
    this.#finalized = new Map(base.finalizedVersions)
    this.#metadataVersion = base.metadataVersion
    this.#kraftVersion = base.kraftVersion
  }

  startSnapshot(): void {
    this.#finalized.clear()
  }

  setKRaftVersion(level: number): void {
    this.#kraftVersion = level
  }

  set(record: FeatureLevelRecord): void {
    if (record.name === 'metadata.version') {
      assert(
        isKnownMetadataVersion(record.featureLevel),
        unsupportedMetadataVersion(record.featureLevel),
      )
      this.#metadataVersion = record.featureLevel
    } else if (record.name === 'kraft.version') return
    else if (record.featureLevel === 0) this.#finalized.delete(record.name)
    else this.#finalized.set(record.name, record.featureLevel)
  }

  image(): FeaturesImage {
    const finalizedVersions = new Map(this.#finalized)
    return {
      finalizedVersions,
      metadataVersion: this.#metadataVersion,
      kraftVersion: this.#kraftVersion,
    }
  }
}

/** Applies records to the client quotas. An entity without quotas is removed. */
export class ClientQuotasDelta {
  readonly changed = new Set<string>()
  readonly #base: PersistentMap<string, EntityQuotas>
  #quotas

  constructor(base: PersistentMap<string, EntityQuotas>) {
    this.#base = base
    this.#quotas = base.builder()
  }

  startSnapshot(): void {
    this.#quotas = PersistentMap.empty<string, EntityQuotas>().builder()
    for (const key of this.#base.keys()) this.changed.add(key)
  }

  set(record: ClientQuotaRecord): void {
    const entity: QuotaEntity = new Map(
      record.entity.map((part) => [part.entityType, part.entityName]),
    )
    const key = quotaKey(entity)
    const quotas = new Map(this.#quotas.get(key)?.quotas)
    if (record.remove) quotas.delete(record.key)
    else quotas.set(record.key, record.value)
    this.changed.add(key)
    if (quotas.size === 0) this.#quotas.delete(key)
    else this.#quotas.set(key, { entity, quotas })
  }

  image(): PersistentMap<string, EntityQuotas> {
    return this.#quotas.build()
  }
}

function unsupportedMetadataVersion(level: number): string {
  if (level > latestTestingLevel) {
    return (
      `The cluster's metadata.version is at level ${level}, and this software knows levels up to ${latestTestingLevel} ` +
      `(${metadataVersionName(latestTestingLevel)}). The data was written by newer software: start that, or a newer version of this one.`
    )
  }
  return (
    `Unsupported metadata version - if you are currently upgrading your cluster, please ensure the metadata version is set to ` +
    `${MINIMUM_METADATA_VERSION} (or higher) before updating the software version. The metadata version can be updated via the ` +
    '`kafka-features` command-line tool.'
  )
}
