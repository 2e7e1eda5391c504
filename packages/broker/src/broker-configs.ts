import type { DynamicBrokerConfig } from '@samsa/config'
import { configKey, ResourceType } from '@samsa/metadata'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import type { Logger } from '@samsa/ports'

/** Applies the dynamic configuration of this broker and of the cluster (KIP-226). */
export function applyBrokerConfigs(config: DynamicBrokerConfig, log: Logger, delta: MetadataDelta, image: MetadataImage): void {
  const own = configKey({ type: ResourceType.BROKER, name: String(config.static.nodeId) })
  const all = configKey({ type: ResourceType.BROKER, name: '' })
  const ignored: string[] = []
  if (delta.changedConfigs.has(all)) ignored.push(...config.setDefaultConfigs(image.configs.get(all)?.values ?? new Map()))
  if (delta.changedConfigs.has(own)) ignored.push(...config.setBrokerConfigs(image.configs.get(own)?.values ?? new Map()))
  for (const problem of ignored) log.error('dynamic configuration ignored', { problem })
}
