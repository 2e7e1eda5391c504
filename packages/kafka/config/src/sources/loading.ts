import { spellingHint } from '@samsa/settings'
import { nearestName } from '@samsa/stdx'
import { authorizerKeys } from '../broker/authorizer-config.ts'
import { BrokerConfig } from '../broker/broker-config.ts'
import { startProblems } from '../broker/reconfiguration.ts'
import { resolveVariables, withoutProvidedValues } from './config-providers.ts'
import type { ProviderAccess } from './config-providers.ts'
import type { Properties } from '../config-entry.ts'
import { brokerDefinition, dynamicQuotaDefinition, topicDefinition } from '../definitions.ts'
import { effectOf } from '../effect.ts'
import { environmentProperties, listenersForAdvertised } from './environment.ts'
import { jaasFileOf } from '../broker/listener-sasl.ts'
import { DELAYED_DELIVERY_KEY } from '../extensions/delayed-delivery-config.ts'
import { isReservationKey } from '../extensions/reservation-config.ts'
import { OWN_SASL_KEY, ownKeys, SERVICE_KEY } from '../extensions/own-keys.ts'
import { findOwnKey, ownKeyHint } from '../extensions/own-values.ts'
import { parseProperties } from './properties-file.ts'
import { listenerKeyBase } from '../synonyms.ts'

export interface ConfigSources extends ProviderAccess {
  /** Values with the lowest precedence, such as those of `samsa start` without a file. */
  readonly defaults?: Properties
  /** The text of a server.properties. */
  readonly propertiesText?: string
  /** The values of `--override`, in the form `key=value`. */
  readonly overrides?: readonly string[]
  /** The base of relative log directories; without it they do not change. */
  readonly workingDirectory?: string | undefined
}

export interface LoadedConfig {
  readonly properties: Properties
  /** Absent if there are problems. */
  readonly config: BrokerConfig | undefined
  /** All errors, with key, value and allowed values. The node cannot start if there are any. */
  readonly problems: readonly string[]
  /** Warnings about deprecated keys, and about unknown ones with a suggestion. */
  readonly warnings: readonly string[]
  /** Notes about keys that are set but have no effect yet. */
  readonly notes: readonly string[]
}

/**
 * Loads the configuration of a node. Order of precedence: overrides, `SAMSA_*` variables, `KAFKA_*`
 * variables, the file.
 */
export function loadBrokerConfig(sources: ConfigSources): LoadedConfig {
  const given = new Map(sources.defaults)
  const problems: string[] = []
  for (const [name, value] of sources.propertiesText === undefined
    ? []
    : parseProperties(sources.propertiesText))
    given.set(name, value)
  for (const [name, value] of containerProperties(sources.environment ?? {}, given))
    given.set(name, value)
  for (const [name, value] of environmentProperties(sources.environment ?? {}))
    given.set(name, value)
  for (const override of sources.overrides ?? []) {
    const equals = override.indexOf('=')
    if (equals <= 0) problems.push(`--override must have the form key=value: ${override}`)
    else given.set(override.slice(0, equals), override.slice(equals + 1))
  }
  const resolved = resolveVariables(given, sources)
  const invalid = BrokerConfig.problems(resolved.properties)
  const config =
    invalid.length === 0
      ? new BrokerConfig(resolved.properties, sources.workingDirectory)
      : undefined
  problems.push(
    ...resolved.problems,
    ...(config === undefined ? invalid : [...startProblems(config)]).map((problem) =>
      withoutProvidedValues(problem, given, resolved.properties),
    ),
  )
  return {
    properties: resolved.properties,
    config: problems.length === 0 ? config : undefined,
    problems,
    warnings: [
      ...deprecatedKeys(resolved.properties),
      ...unknownKeys(resolved.properties).map(
        (unknown) => `Unknown configuration ${unknown.name} is ignored${unknown.hint}`,
      ),
    ],
    notes: withoutEffect(resolved.properties),
  }
}

/**
 * The configurations in the variables of Kafka's container image. Other programs also use variables
 * with this prefix (`KAFKA_HOME`, `KAFKA_BROKERS`), so an unknown name is ignored unless it is
 * similar to a key.
 */
function containerProperties(
  environment: Readonly<Record<string, string | undefined>>,
  below: Properties,
): ReadonlyMap<string, string> {
  const found = new Map<string, string>()
  for (const [name, value] of environmentProperties(environment, 'KAFKA_')) {
    const isKnown = isBrokerKey(name) || isForPlugin(name, below)
    // An empty algorithm turns off the check of host names. Other empty variables count as unset.
    const isSet = value !== '' || name.endsWith('ssl.endpoint.identification.algorithm')
    const isMeantForBroker =
      isSet && (isKnown || nearestName(name, brokerDefinition.keys.keys()) !== undefined)
    if (isMeantForBroker) found.set(name, value)
  }
  const jaasFile = jaasFileOf(environment)
  if (jaasFile !== undefined) found.set('sasl.jaas.file', jaasFile)
  const advertised = found.get('advertised.listeners')
  if (advertised !== undefined && !found.has('listeners')) {
    const controllerNames =
      found.get('controller.listener.names') ?? below.get('controller.listener.names')
    found.set(
      'listeners',
      listenersForAdvertised(advertised, below.get('listeners'), controllerNames),
    )
  }
  return found
}

function isBrokerKey(name: string): boolean {
  const base = listenerKeyBase(name)
  // The SASL keys of a listener begin with the mechanism: `plain.sasl.jaas.config`.
  const candidates = base === undefined ? [name] : [base, base.slice(base.indexOf('.') + 1)]
  return (
    candidates.some((key) => brokerDefinition.keys.has(key) || OWN_SASL_KEY.test(key)) ||
    Object.hasOwn(authorizerKeys, name) ||
    findOwnKey(name) !== undefined
  )
}

/** Whether a key is a setting of a plug-in or a provider. */
function isForPlugin(name: string, properties: Properties): boolean {
  const prefixes = [
    'config.providers.',
    properties.get('remote.log.storage.manager.impl.prefix') ?? 'rsm.config.',
    properties.get('remote.log.metadata.manager.impl.prefix') ?? 'rlmm.config.',
  ]
  return prefixes.some((prefix) => name.startsWith(prefix))
}

function deprecatedKeys(properties: Properties): readonly string[] {
  return properties.has('broker.id') ? ['broker.id is deprecated: use node.id'] : []
}

export interface UnknownKey {
  readonly name: string
  /** `; did you mean num.partitions?`, or empty. */
  readonly hint: string
}

/** Such a line may be a part of a private key. */
const PEM_LINE = /^[A-Za-z\d+/]{24,}$/

/** The keys that a broker does not have. */
export function unknownKeys(properties: Properties): readonly UnknownKey[] {
  const unknown: UnknownKey[] = []
  for (const name of properties.keys()) {
    const isOfCluster = DELAYED_DELIVERY_KEY.test(name) || isReservationKey(name)
    if (dynamicQuotaDefinition.keys.has(name) || isOfCluster)
      unknown.push({ name, hint: ': it can only be set while running' })
    else if (isRecognized(name, properties)) continue
    else if (PEM_LINE.test(name))
      unknown.push({
        name: '(not shown)',
        hint: ': it looks like a line of a PEM value, whose previous line must end with \\',
      })
    else unknown.push({ name, hint: hint(name) })
  }
  return unknown
}

function isRecognized(name: string, properties: Properties): boolean {
  if (isBrokerKey(name) || isForPlugin(name, properties)) return true
  return SERVICE_KEY.test(name) && ownKeyHint(name) === ''
}

function hint(name: string): string {
  if (topicDefinition.keys.has(name)) {
    const near = nearestName(`log.${name}`, brokerDefinition.keys.keys())
    return `: it is a key of topics${near === undefined ? '' : `; for all topics use ${near}`}`
  }
  const names = [...brokerDefinition.keys.keys(), ...Object.keys({ ...authorizerKeys, ...ownKeys })]
  return ownKeyHint(name) || spellingHint(name, names)
}

function withoutEffect(properties: Properties): readonly string[] {
  const notes: string[] = []
  for (const name of properties.keys()) {
    const key = brokerDefinition.keys.get(name)
    if (key === undefined) continue
    const effect = effectOf(key)
    if (effect.startsWith('none yet'))
      notes.push(`${name} is accepted but has no effect yet (${effect.slice('none yet: '.length)})`)
  }
  return notes
}
