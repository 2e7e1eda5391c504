import type { BrokerConfig } from '../broker/broker-config.ts'
import type { ValidationLevel } from './own-keys.ts'

export interface ValidationRule extends ValidationLevel {
  readonly part: 'key' | 'value'
}

export interface SchemaValidationConfig {
  /** By topic. */
  readonly rules: ReadonlyMap<string, readonly ValidationRule[]>
  /** They may contain `user:password@`. Empty: the registry of this node. */
  readonly registryUrls: readonly string[]
}

export function schemaValidationConfig(config: BrokerConfig): SchemaValidationConfig {
  const rules = new Map<string, ValidationRule[]>()
  for (const part of ['key', 'value'] as const)
    for (const [topic, level] of config.getByTopic(`schema.validation.${part}.`))
      if (level) rules.set(topic, [...(rules.get(topic) ?? []), { part, ...level }])
  return { rules, registryUrls: config.get('schema.validation.registry.url') ?? [] }
}
