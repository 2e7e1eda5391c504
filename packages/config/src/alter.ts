import { Refusal } from '@samsa/protocol'
import { AlterOperation, ConfigResourceType } from './config-entry.ts'
import type { ConfigOperation, Properties } from './config-entry.ts'
import { brokerDefinition, definitionOf } from './definitions.ts'
import type { DynamicBrokerConfig } from './dynamic-broker-config.ts'

/** New values by key; null removes a key. */
export type ConfigChanges = ReadonlyMap<string, string | null>

const operationNames = ['SET', 'DELETE', 'APPEND', 'SUBTRACT']

/**
 * Checks the operations of one resource for duplicates, nulls and unknown operations, before the keys are checked. The broker does this for
 * both AlterConfigs requests (in the older one every operation is SET).
 */
export function malformedOperations(operations: readonly ConfigOperation[]): Refusal | undefined {
  if (new Set(operations.map((operation) => operation.name)).size !== operations.length) {
    return new Refusal('INVALID_REQUEST', 'Error due to duplicate config keys')
  }
  const nulls = operations.filter((operation) => operation.configOperation !== AlterOperation.DELETE && operation.value === null)
  if (nulls.length > 0) {
    return new Refusal('INVALID_REQUEST', `Null value not supported for : ${nulls.map((operation) => operation.name).join(', ')}`)
  }
  return undefined
}

/**
 * The controller's part of IncrementalAlterConfigs (KIP-339): applies the operations to the stored values of a resource, and returns the
 * changes. APPEND and SUBTRACT work only with lists, and start with the default if there is no stored value. Unchanged values are left out,
 * except for brokers, which also reload unchanged values.
 */
export function applyOperations(resourceType: number, stored: Properties, operations: readonly ConfigOperation[]): ConfigChanges | Refusal {
  const changes = new Map<string, string | null>()
  for (const { name, configOperation, value } of operations) {
    const before = stored.get(name) ?? null
    let after: string | null
    if (configOperation === AlterOperation.SET) after = value
    else if (configOperation === AlterOperation.DELETE) after = null
    else {
      const key = definitionOf(resourceType)?.keys.get(name)
      if (key?.type !== 'LIST') {
        const operation = operationNames[configOperation] ?? String(configOperation)
        return new Refusal('INVALID_CONFIG', `Can't ${operation} to key ${name} because its type is not LIST.`)
      }
      const parts = (before ?? key.defaultText ?? '').split(',').filter((part) => part !== '')
      after = changedList(parts, splitJava(value ?? ''), configOperation === AlterOperation.APPEND).join(',')
    }
    if (after !== before || resourceType === ConfigResourceType.BROKER) changes.set(name, after)
  }
  return changes
}

function changedList(parts: readonly string[], given: readonly string[], append: boolean): readonly string[] {
  const result = [...parts]
  for (const part of given) {
    const at = result.indexOf(part)
    if (append && at < 0) result.push(part)
    if (!append && at >= 0) result.splice(at, 1)
  }
  return result
}

/** Splits like Java, without empty parts at the end. */
function splitJava(text: string): readonly string[] {
  const parts = text.split(',')
  while (parts.length > 1 && parts.at(-1) === '') parts.pop()
  return parts
}

/**
 * The broker's part of a change of a BROKER resource, before the controller gets it: applies the operations to the configuration that is
 * stored for this broker (`perBroker`) or for the cluster, and checks whether the broker could run with the result.
 */
export function validateBrokerOperations(
  dynamic: DynamicBrokerConfig,
  perBroker: boolean,
  operations: readonly ConfigOperation[],
): Refusal | undefined {
  const proposed = new Map(perBroker ? dynamic.brokerConfigs : dynamic.defaultConfigs)
  for (const { name, configOperation, value } of operations) {
    const operation = operationNames[configOperation]
    if (operation === undefined) return new Refusal('INVALID_REQUEST', `Unknown operations type ${configOperation}`)
    if (operation === 'SET') proposed.set(name, value ?? '')
    else if (operation === 'DELETE') proposed.delete(name)
    else {
      const key = brokerDefinition.keys.get(name)
      if (key === undefined) return new Refusal('INVALID_CONFIG', `Unknown config name: ${name}`)
      if (key.type !== 'LIST') {
        const message = `Config value ${operation.toLowerCase()} is not allowed for config key: ${name}`
        return new Refusal('INVALID_CONFIG', message)
      }
      const parts = splitJava(proposed.get(name) ?? key.defaultText ?? '').filter((part) => part !== '')
      proposed.set(name, changedList(parts, splitJava(value ?? ''), operation === 'APPEND').join(','))
    }
  }
  return dynamic.validate(proposed, perBroker)
}
