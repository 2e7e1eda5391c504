import { CLUSTER_NAME } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import { ConfigResourceType, malformedOperations, validateBrokerOperations } from '@samsa/config'
import type { ConfigOperation, DynamicBrokerConfig } from '@samsa/config'
import { errors } from '@samsa/protocol'
import type { LoggerLevels } from '@samsa/ports'
import type { AlterConfigsResponse, Input } from '@samsa/protocol'
import { applyLoggerOperations } from './broker-loggers.ts'
import { code } from '../error-codes.ts'

/** The changes of one resource in an AlterConfigs or IncrementalAlterConfigs request. The older one only sets values. */
export interface ResourceChange {
  readonly resourceType: number
  readonly resourceName: string
  readonly operations: readonly ConfigOperation[]
}

export interface ChangeOutcome {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface PreprocessingContext {
  readonly nodeId: number
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly access: Access
  readonly validateOnly: boolean
  /** Whether the request supports broker loggers. AlterConfigs does not. */
  readonly servesLoggers: boolean
}

/**
 * The broker's part of changing configurations (Kafka's ConfigAdminManager): refuses malformed changes, checks whether the node could run
 * with its new configuration, and sets log levels, which only this node has. Returns undefined for each change that the controller has to
 * make.
 */
export function preprocessChanges(changes: readonly ResourceChange[], context: PreprocessingContext): (ChangeOutcome | undefined)[] {
  const counts = new Map<string, number>()
  for (const change of changes) counts.set(keyOf(change), (counts.get(keyOf(change)) ?? 0) + 1)
  return changes.map((change) => {
    if ((counts.get(keyOf(change)) ?? 0) > 1) return refused(code.INVALID_REQUEST, 'Each resource must appear at most once.')
    return preprocess(change, context)
  })
}

type Response = Input<typeof AlterConfigsResponse>
type Result = NonNullable<Response['responses']>[number]

/** The response with the outcomes of `preprocessChanges` and the controller's results for the rest, which may be in any order. */
export function mergeOutcomes(
  changes: readonly ResourceChange[],
  done: readonly (ChangeOutcome | undefined)[],
  results: readonly Result[],
): Response {
  const byResource = new Map(results.map((result) => [keyOf(result), result]))
  const responses = changes.map((change, at) => ({
    ...(done[at] ?? byResource.get(keyOf(change)) ?? refused(code.UNKNOWN_SERVER_ERROR, null)),
    resourceType: change.resourceType,
    resourceName: change.resourceName,
  }))
  return { responses }
}

function keyOf(change: ResourceChange | Result): string {
  return `${change.resourceType}:${change.resourceName}`
}

function preprocess(change: ResourceChange, context: PreprocessingContext): ChangeOutcome | undefined {
  const malformed = malformedOperations(change.operations)
  if (malformed !== undefined) return refused(errors[malformed.error].code, malformed.message)
  switch (change.resourceType) {
    case ConfigResourceType.BROKER_LOGGER:
      if (!context.servesLoggers) break
      if (!context.access.allows('AlterConfigs', 'Cluster', CLUSTER_NAME)) return refused(code.CLUSTER_AUTHORIZATION_FAILED, null)
      return applyLoggerOperations(context.logging, context.nodeId, change, context.validateOnly)
    case ConfigResourceType.BROKER:
      return preprocessBroker(change, context)
    case ConfigResourceType.TOPIC:
    case ConfigResourceType.CLIENT_METRICS:
    case ConfigResourceType.GROUP:
      return undefined
  }
  return refused(code.INVALID_REQUEST, `Unknown resource type ${change.resourceType}`)
}

function preprocessBroker(
  change: ResourceChange,
  { nodeId, config, servesLoggers, access }: PreprocessingContext,
): ChangeOutcome | undefined {
  const perBroker = change.resourceName !== ''
  if (perBroker) {
    if (!/^[+-]?\d+$/.test(change.resourceName)) {
      return refused(code.INVALID_REQUEST, `Node id must be an integer, but it is: ${change.resourceName}`)
    }
    if (Number(change.resourceName) !== nodeId) {
      return refused(code.INVALID_REQUEST, `Unexpected broker id, expected ${nodeId}, but received ${change.resourceName}`)
    }
  }
  // The validation reads files and secrets, so the permission is checked here as well as by the controller.
  if (!access.allows('AlterConfigs', 'Cluster', CLUSTER_NAME))
    return refused(code.CLUSTER_AUTHORIZATION_FAILED, errors.CLUSTER_AUTHORIZATION_FAILED.message)
  const failure = servesLoggers
    ? validateBrokerOperations(config, perBroker, change.operations)
    : // AlterConfigs replaces the whole configuration.
      config.validate(new Map(change.operations.map((operation) => [operation.name, operation.value ?? ''])), perBroker)
  return failure === undefined ? undefined : refused(errors[failure.error].code, failure.message)
}

export function refused(errorCode: number, errorMessage: string | null): ChangeOutcome {
  return { errorCode, errorMessage }
}
