import { configResourceKey } from '@samsa/client'
import type { Admin as NativeAdmin } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { checkResources, resourceTypeName } from './checks.ts'
import type {
  AlterConfigsResponse,
  ConfigEntries,
  DescribeConfigResponse,
  IResourceConfig,
  ResourceConfigQuery,
} from './types.ts'
import { ConfigSource } from '../enums.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { isAbsent } from '../given-values.ts'

const sources: Readonly<Record<string, ConfigSource>> = {
  ...ConfigSource,
  DYNAMIC_TOPIC_CONFIG: ConfigSource.TOPIC_CONFIG,
}

export function checkQueries(resources: readonly ResourceConfigQuery[]): void {
  checkResources(resources, (resource) => {
    const { configNames } = resource
    if (!isAbsent(configNames) && !Array.isArray(configNames)) {
      throw new KafkaJSNonRetriableError(
        `Invalid resource configNames ${String(configNames)}: ${JSON.stringify(resource)}`,
      )
    }
  })
}

export async function describeConfigs(
  admin: NativeAdmin,
  resources: readonly ResourceConfigQuery[],
  includeSynonyms: boolean,
): Promise<DescribeConfigResponse> {
  return {
    throttleTime: 0,
    resources: await Promise.all(
      resources.map(async ({ type, name, configNames }) => {
        const resource = { type: resourceTypeName(type), name }
        const options = { includeSynonyms, ...(isAbsent(configNames) ? {} : { configNames }) }
        const entries = (await admin.describeConfigs([resource], options)).one(
          configResourceKey(resource),
        )
        return {
          errorCode: 0,
          errorMessage: declaredString(null),
          resourceName: name,
          resourceType: type,
          configEntries: entries.map((entry): ConfigEntries => ({
            configName: entry.name,
            configValue: declaredString(entry.value),
            isDefault: entry.isDefault,
            configSource: sources[entry.source] ?? ConfigSource.UNKNOWN,
            isSensitive: entry.isSensitive,
            readOnly: entry.isReadOnly,
            configSynonyms: entry.synonyms.map((synonym) => ({
              configName: synonym.name,
              configValue: declaredString(synonym.value),
              configSource: sources[synonym.source] ?? ConfigSource.UNKNOWN,
            })),
          })),
        }
      }),
    ),
  }
}

export function checkAlterations(resources: readonly IResourceConfig[]): void {
  checkResources(resources, (resource) => {
    const { configEntries } = resource as { readonly configEntries: unknown }
    if (!Array.isArray(configEntries)) {
      throw new KafkaJSNonRetriableError(
        `Invalid resource configEntries ${String(configEntries)}: ${JSON.stringify(resource)}`,
      )
    }
    const entries: readonly { readonly name: unknown; readonly value: unknown }[] = configEntries
    if (entries.some(({ name, value }) => typeof name !== 'string' || typeof value !== 'string')) {
      throw new KafkaJSNonRetriableError(
        `Invalid resource config value: ${JSON.stringify(resource)}`,
      )
    }
  })
}

/** Replaces all settings of each resource: those that are missing return to their defaults. */
export async function alterConfigs(
  admin: NativeAdmin,
  resources: readonly IResourceConfig[],
  validateOnly: boolean,
): Promise<AlterConfigsResponse> {
  for (const { type, name, configEntries } of resources) {
    const resource = { type: resourceTypeName(type), name }
    await toolkit.replaceConfigs(admin.cluster, resource, configEntries, { validateOnly })
  }
  return {
    throttleTime: 0,
    resources: resources.map(({ type, name }) => ({
      errorCode: 0,
      errorMessage: null,
      resourceName: name,
      resourceType: type,
    })),
  }
}

/** kafkajs returns null in some fields that it declares as strings. Programs rely on both. */
function declaredString(value: string | null): string {
  return value as string
}
