import * as protocol from '@samsa/protocol'
import { KafkaClientError } from '../kafka-client-error.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import { outcome } from './admin-context.ts'
import { drive } from './driver.ts'
import type {
  AlterConfigOperation,
  ConfigResourceType,
  ConfigSource,
  ConfigValueType,
} from './names.ts'
import {
  alterConfigOperations,
  configResourceTypes,
  configSources,
  configValueTypes,
} from './names.ts'
import { Outcomes } from './outcomes.ts'

export interface ConfigResource {
  readonly type: ConfigResourceType
  /**
   * The name of the topic, group or client metrics subscription, or the id of the broker. '' stands
   * for the cluster-wide defaults of brokers.
   */
  readonly name: string
}

/** The key of a resource in outcomes: `TOPIC orders`, `BROKER 1`, `BROKER ` for the defaults. */
export function configResourceKey({ type, name }: ConfigResource): string {
  return `${type} ${name}`
}

export interface ConfigSynonym {
  readonly name: string
  /** null when sensitive or unset. */
  readonly value: string | null
  readonly source: ConfigSource | 'UNKNOWN'
}

export interface ConfigEntry {
  readonly name: string
  /** null when sensitive or unset. */
  readonly value: string | null
  readonly source: ConfigSource | 'UNKNOWN'
  readonly isDefault: boolean
  readonly isSensitive: boolean
  readonly isReadOnly: boolean
  /** All sources of the value, the effective one first. Empty unless `includeSynonyms` is true. */
  readonly synonyms: readonly ConfigSynonym[]
  readonly type: ConfigValueType | 'UNKNOWN'
  readonly documentation: string | null
}

export interface DescribeConfigsOptions extends AdminOptions {
  readonly includeSynonyms?: boolean
  readonly includeDocumentation?: boolean
  /** Returns only these keys. */
  readonly configNames?: readonly string[]
}

export interface AlterConfigOp {
  readonly name: string
  readonly operation: AlterConfigOperation
  readonly value?: string | null
}

export interface ConfigAlteration extends ConfigResource {
  readonly configs: readonly AlterConfigOp[]
}

const DESCRIBE_CONFIGS = {
  request: protocol.DescribeConfigsRequest,
  response: protocol.DescribeConfigsResponse,
}
const INCREMENTAL_ALTER_CONFIGS = {
  request: protocol.IncrementalAlterConfigsRequest,
  response: protocol.IncrementalAlterConfigsResponse,
}
const LIST_CONFIG_RESOURCES = {
  request: protocol.ListConfigResourcesRequest,
  response: protocol.ListConfigResourcesResponse,
}

const ANY_NODE = -1
const CONTROLLER = -2

/**
 * Configurations by resource. The configuration of a broker and of its loggers comes from that
 * broker, all others from any node.
 */
export async function describeConfigs(
  context: AdminContext,
  resources: readonly ConfigResource[],
  options: DescribeConfigsOptions,
): Promise<Outcomes<ConfigEntry[]>> {
  const byKey = new Map(resources.map((resource) => [configResourceKey(resource), resource]))
  return await drive<string, ConfigEntry[]>(context, byKey.keys(), options, {
    what: 'describeConfigs',
    locate: async (keys) =>
      await Promise.resolve(
        new Map(keys.map((key) => [key, findBroker(byKey.get(key)) ?? ANY_NODE])),
      ),
    ask: async (nodeId, keys, sink) => {
      const request = {
        resources: keys.flatMap((key) => {
          const resource = byKey.get(key)
          if (resource === undefined) return []
          return [
            {
              resourceType: configResourceTypes.code(resource.type),
              resourceName: resource.name,
              configurationKeys:
                options.configNames === undefined ? null : [...options.configNames],
            },
          ]
        }),
        includeSynonyms: options.includeSynonyms ?? false,
        includeDocumentation: options.includeDocumentation ?? false,
      }
      const response =
        nodeId === ANY_NODE
          ? await context.askAnyNode(async (node) => await node.call(DESCRIBE_CONFIGS, request))
          : await (await context.node(nodeId, options)).call(DESCRIBE_CONFIGS, request)
      for (const result of response.results) {
        const key = `${configResourceTypes.name(result.resourceType)} ${result.resourceName}`
        const { errorCode, errorMessage } = result
        if (errorCode === 0) sink.done(key, result.configs.map(entry))
        else sink.failed(key, new KafkaClientError(errorCode, errorMessage))
      }
    },
  })
}

function entry(
  config: protocol.DescribeConfigsResponse['results'][number]['configs'][number],
): ConfigEntry {
  const source = configSources.name(config.configSource)
  return {
    name: config.name,
    value: config.value,
    source,
    isDefault: source === 'DEFAULT_CONFIG',
    isSensitive: config.isSensitive,
    isReadOnly: config.readOnly,
    synonyms: config.synonyms.map((synonym) => ({
      name: synonym.name,
      value: synonym.value,
      source: configSources.name(synonym.source),
    })),
    type: configValueTypes.name(config.configType),
    documentation: config.documentation,
  }
}

/**
 * Changes configurations. The changes of one resource are applied together or not at all. Changes
 * of a single broker go to that broker, all others to the controller. With `bootstrap.controllers`
 * only changes of loggers go to their node.
 */
export async function incrementalAlterConfigs(
  context: AdminContext,
  alterations: readonly ConfigAlteration[],
  options: AdminOptions & { readonly validateOnly?: boolean },
): Promise<Outcomes<undefined>> {
  const outcomes = new Outcomes<undefined>()
  const nodeOf = (alteration: ConfigAlteration): number | undefined =>
    context.cluster.isControllers && alteration.type !== 'BROKER_LOGGER'
      ? undefined
      : findBroker(alteration)
  const byNode = Map.groupBy(alterations, (alteration) => nodeOf(alteration) ?? CONTROLLER)
  await Promise.all(
    [...byNode].map(async ([nodeId, group]) => {
      const body = {
        resources: group.map((alteration) => ({
          resourceType: configResourceTypes.code(alteration.type),
          resourceName: alteration.name,
          configs: alteration.configs.map(({ name, operation, value }) => ({
            name,
            configOperation: alterConfigOperations.code(operation),
            value: value ?? null,
          })),
        })),
        validateOnly: options.validateOnly ?? false,
      }
      const response =
        nodeId === CONTROLLER
          ? await context.atController(INCREMENTAL_ALTER_CONFIGS, body, options, (reply) =>
              reply.responses.map((result) => result.errorCode),
            )
          : await context.attempt(
              'incrementalAlterConfigs',
              options,
              async () => await context.atNode(nodeId, INCREMENTAL_ALTER_CONFIGS, body, options),
            )
      for (const result of response.responses) {
        outcomes.set(
          `${configResourceTypes.name(result.resourceType)} ${result.resourceName}`,
          outcome(result, undefined),
        )
      }
    }),
  )
  return new Outcomes(
    alterations.map((alteration) => [
      configResourceKey(alteration),
      outcomes.get(configResourceKey(alteration)),
    ]),
  )
}

/**
 * Lists the resources that have their own configuration, of these types or of all. Brokers before
 * 4.1 only list client metrics subscriptions.
 */
export async function listConfigResources(
  context: AdminContext,
  types: readonly ConfigResourceType[],
  options: AdminOptions,
): Promise<{ readonly type: ConfigResourceType | 'UNKNOWN'; readonly name: string }[]> {
  const body = { resourceTypes: types.map((type) => configResourceTypes.code(type)) }
  const response = await context.atAnyNode(LIST_CONFIG_RESOURCES, body, options, (result) => ({
    errorCode: result.errorCode,
  }))
  return response.configResources.map(({ resourceType, resourceName }) => ({
    type: configResourceTypes.name(resourceType),
    name: resourceName,
  }))
}

/**
 * The broker that has the configuration of a resource; undefined if any node or the controller has
 * it.
 */
function findBroker(resource: ConfigResource | undefined): number | undefined {
  const isBrokers =
    resource?.type === 'BROKER_LOGGER' || (resource?.type === 'BROKER' && resource.name !== '')
  return isBrokers && /^\d+$/.test(resource.name) ? Number(resource.name) : undefined
}
