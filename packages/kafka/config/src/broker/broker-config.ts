import { readProperty } from '@samsa/settings'
import { ConfigException, ConfigProblems } from '../value/index.ts'
import type { ParsedValue } from '../value/index.ts'
import { brokerChecks } from './broker-checks.ts'
import type { Properties } from '../config-entry.ts'
import { brokerDefinition } from '../definitions.ts'
import type { BrokerKeyName, BrokerValue } from '../definitions.ts'
import { perTopicKeys } from '../extensions/own-keys.ts'
import { findOwnKey, ownKeyProblem } from '../extensions/own-values.ts'
import type { OwnKeyName, OwnValue } from '../extensions/own-values.ts'
import {
  listenerSecurityProtocolMap,
  parseEndpoints,
  parsePairs,
  securityProtocol,
} from './listener.ts'
import type { Endpoint, SecurityProtocol } from './listener.ts'
import { parseQuorumServers, parseQuorumVoters } from './quorum.ts'
import type { QuorumVoter } from './quorum.ts'

export type ProcessRole = 'broker' | 'controller'
type PerTopicKeys = typeof perTopicKeys

/** The folder in each log directory that has the directories of the further brokers, by node id. */
export const BROKERS_FOLDER = 'brokers'

/**
 * The configuration of a node (Kafka's KafkaConfig): its properties, parsed and validated as in
 * Kafka. Immutable; a dynamic change creates a new one (`DynamicBrokerConfig`).
 */
export class BrokerConfig {
  /**
   * The given properties, including keys that Kafka does not have and those with a listener prefix.
   */
  readonly properties: Properties
  readonly nodeId: number
  readonly processRoles: readonly ProcessRole[]
  readonly isBroker: boolean
  readonly isController: boolean
  readonly logDirs: readonly string[]
  /** The directory with `__cluster_metadata-0`. */
  readonly metadataLogDir: string
  readonly controllerListenerNames: readonly string[]
  readonly listenerSecurityProtocolMap: ReadonlyMap<string, SecurityProtocol>
  /** All of `listeners`. */
  readonly listeners: readonly Endpoint[]
  readonly brokerListeners: readonly Endpoint[]
  readonly controllerListeners: readonly Endpoint[]
  /**
   * The listeners that clients get: `advertised.listeners`, or `listeners`, without those of the
   * controller. An empty host means the name of the machine.
   */
  readonly advertisedListeners: readonly Endpoint[]
  /** The listeners of this controller that other nodes get. */
  readonly advertisedControllerListeners: readonly Endpoint[]
  readonly interBrokerListenerName: string
  readonly interBrokerSecurityProtocol: SecurityProtocol
  readonly quorumVoters: readonly QuorumVoter[]
  readonly quorumBootstrapServers: readonly { readonly host: string; readonly port: number }[]
  readonly maxConnectionsPerIpOverrides: ReadonlyMap<string, number>
  readonly #values: ReadonlyMap<string, ParsedValue>

  /**
   * Throws ConfigProblems with all errors, which have Kafka's messages. With a working directory
   * the paths of the log directories become absolute, as in a running broker; otherwise they do not
   * change.
   */
  constructor(given: Properties, workingDirectory?: string) {
    this.properties = withNodeId(given)
    const { values, problems: kafkaProblems } = brokerDefinition.parseAll(this.properties)
    const ownProblems = [...given].flatMap(([name, text]) => ownKeyProblem(name, text) ?? [])
    const problems = [...kafkaProblems, ...ownProblems]
    if (problems.length > 0) throw new ConfigProblems(problems)
    this.#values = values

    this.nodeId = this.get('node.id')
    this.processRoles = this.get('process.roles').filter(
      (role) => role === 'broker' || role === 'controller',
    )
    this.isBroker = this.processRoles.includes('broker')
    this.isController = this.processRoles.includes('controller')
    const placed = (path: string): string =>
      workingDirectory === undefined ? path : absolutePath(path, workingDirectory)
    this.logDirs = (this.get('log.dirs') ?? this.get('log.dir')).map(placed)
    const metadataLogDir = this.get('metadata.log.dir')
    this.metadataLogDir = metadataLogDir === null ? (this.logDirs[0] ?? '') : placed(metadataLogDir)
    this.controllerListenerNames = this.get('controller.listener.names')
    this.quorumVoters = parseQuorumVoters(this.get('controller.quorum.voters'))
    this.quorumBootstrapServers = parseQuorumServers(
      this.get('controller.quorum.bootstrap.servers'),
    )
    this.listenerSecurityProtocolMap = listenerSecurityProtocolMap({
      text: this.get('listener.security.protocol.map'),
      explicit: this.properties.has('listener.security.protocol.map'),
      controllerListenerNames: this.controllerListenerNames,
      listeners: this.get('listeners'),
    })
    this.listeners = parseEndpoints(this.get('listeners'), this.listenerSecurityProtocolMap, true)
    this.controllerListeners = this.listeners.filter((endpoint) => this.#isControllers(endpoint))
    this.brokerListeners = this.listeners.filter((endpoint) => !this.#isControllers(endpoint))
    const advertised = this.get('advertised.listeners')
    const endpoints =
      advertised === null
        ? undefined
        : parseEndpoints(advertised, this.listenerSecurityProtocolMap, false)
    this.advertisedListeners = (endpoints ?? this.listeners).filter(
      (endpoint) => !this.#isControllers(endpoint),
    )
    this.advertisedControllerListeners = this.#advertisedControllers(endpoints ?? [])
    const [name, protocol] = this.#interBroker()
    this.interBrokerListenerName = name
    this.interBrokerSecurityProtocol = protocol
    this.maxConnectionsPerIpOverrides = connectionLimits(
      this.get('max.connections.per.ip.overrides'),
    )

    const failed = brokerChecks(this)
    if (failed.length > 0) throw new ConfigProblems(failed)
  }

  /** The error messages for the properties; empty if they are valid. */
  static problems(properties: Properties): readonly string[] {
    try {
      void new BrokerConfig(properties)
      return []
    } catch (error) {
      if (error instanceof ConfigProblems) return error.problems
      if (error instanceof ConfigException) return [error.message]
      throw error
    }
  }

  /** The value of a key, or its default. LONG values are limited to `Number.MAX_SAFE_INTEGER`. */
  get<K extends BrokerKeyName>(name: K): BrokerValue<K>
  get<K extends OwnKeyName>(name: K): OwnValue<K>
  get(name: string): unknown {
    const parsed = this.#values.get(name)
    if (parsed !== undefined) return parsed.value
    const key = findOwnKey(name)
    return key && readProperty(name, key, this.properties.get(name))
  }

  /** The values that are set for a key of Samsa's own that ends with a topic, by that topic. */
  getByTopic<K extends keyof PerTopicKeys>(prefix: K): Map<string, PerTopicKeys[K]['initial']>
  getByTopic(prefix: keyof PerTopicKeys): Map<string, unknown> {
    const values = new Map<string, unknown>()
    for (const [name, text] of this.properties)
      if (name.startsWith(prefix))
        values.set(
          name.slice(prefix.length),
          readProperty<unknown>(name, perTopicKeys[prefix], text),
        )
    return values
  }

  /** The exact text of a value as Kafka prints it, null if there is none. */
  text(name: string): string | null {
    return this.#values.get(name)?.text ?? null
  }

  /**
   * The value for one listener: that of `listener.name.NAME.key` if it is set, otherwise that of
   * the key (KIP-103).
   */
  listenerGet<K extends BrokerKeyName>(listenerName: string, name: K): BrokerValue<K>
  listenerGet(listenerName: string, name: BrokerKeyName): unknown {
    const raw = this.properties.get(`listener.name.${listenerName.toLowerCase()}.${name}`)
    return raw === undefined ? this.get(name) : brokerDefinition.parse(name, raw).value
  }

  #isControllers(endpoint: Endpoint): boolean {
    return this.controllerListenerNames.includes(endpoint.listenerName)
  }

  #interBroker(): readonly [string, SecurityProtocol] {
    const name = this.get('inter.broker.listener.name')
    if (name === null) {
      const protocol = securityProtocol(
        this.get('security.inter.broker.protocol'),
        'security.inter.broker.protocol',
      )
      return [protocol, protocol]
    }
    if (this.properties.has('security.inter.broker.protocol')) {
      throw new ConfigException(
        'Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.',
      )
    }
    const protocol = this.listenerSecurityProtocolMap.get(name.toUpperCase())
    if (protocol === undefined) {
      throw new ConfigException(
        `Listener with name ${name.toUpperCase()} defined in inter.broker.listener.name not found in listener.security.protocol.map.`,
      )
    }
    return [name.toUpperCase(), protocol]
  }

  #routableVoter(): QuorumVoter | undefined {
    if (this.quorumVoters.some((voter) => voter.host === '0.0.0.0'))
      throw new ConfigException('Host string (0.0.0.0) is not routeable')
    return this.quorumVoters.find((voter) => voter.nodeId === this.nodeId)
  }

  /**
   * If the first controller listener has no host, it gets the one of this node in
   * `controller.quorum.voters`.
   */
  #advertisedControllers(advertised: readonly Endpoint[]): readonly Endpoint[] {
    const found: Endpoint[] = []
    for (const [index, name] of this.controllerListenerNames.entries()) {
      const same = (endpoint: Endpoint): boolean => endpoint.listenerName === name.toUpperCase()
      const told = advertised.find((endpoint) => this.#isControllers(endpoint) && same(endpoint))
      const own = told ?? this.controllerListeners.find(same)
      if (own === undefined) continue
      const isWildcard = told === undefined && (own.host === '' || own.host === '0.0.0.0')
      const voter = isWildcard && index === 0 ? this.#routableVoter() : undefined
      if (voter !== undefined) found.push({ ...own, host: voter.host, port: voter.port })
      else found.push(told === undefined && own.host === '0.0.0.0' ? { ...own, host: '' } : own)
    }
    return found
  }
}

/** If only one of `broker.id` and `node.id` is set, the other one gets its value. */
function withNodeId(given: Properties): Properties {
  const properties = new Map(given)
  const brokerId = given.get('broker.id')
  const nodeId = given.get('node.id')
  if (brokerId === undefined && nodeId !== undefined) properties.set('broker.id', nodeId)
  if (brokerId !== undefined && nodeId === undefined) properties.set('node.id', brokerId)
  return properties
}

function connectionLimits(text: string): ReadonlyMap<string, number> {
  const limits = new Map<string, number>()
  for (const [host, count] of parsePairs('max.connections.per.ip.overrides', text)) {
    if (!/^[+-]?\d+$/.test(count)) throw new ConfigException(`For input string: "${count}"`)
    limits.set(host, Number(count))
  }
  return limits
}

/** The absolute path as in Java's `File.getAbsolutePath`, which does not resolve `.` and `..`. */
function absolutePath(path: string, workingDirectory: string): string {
  if (WINDOWS_ROOT.test(workingDirectory)) return windowsPath(path, workingDirectory)
  const joined = path.startsWith('/') ? path : `${workingDirectory}/${path}`
  return joined.replaceAll(/\/{2,}/g, '/').replace(/(?<=.)\/$/, '')
}

/** A drive, or a share of a server. */
const WINDOWS_ROOT = /^(?:[a-z]:|\\\\[^\\]+\\[^\\]+)/i

/** The absolute path on Windows, with the forward slashes that the Disk port expects. */
function windowsPath(given: string, workingDirectory: string): string {
  const path = given.replaceAll('/', '\\')
  const base = path.startsWith('\\') ? WINDOWS_ROOT.exec(workingDirectory)?.[0] : workingDirectory
  const joined = WINDOWS_ROOT.test(path) ? path : `${base}\\${path}`
  return joined.replaceAll(/^\\|\\+/g, '/').replace(/(?<!:)\/$/, '')
}
