import { randomUUID } from 'node:crypto'
import { hostname } from 'node:os'
import { requiresAuthentication, listenerSsl, serviceListener } from '@samsa/broker'
import type { Node } from '@samsa/broker'
import { authorizerConfig, ownKeys } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { readKeys } from '@samsa/service-kit/settings'
import type { HostAndPort, ValuesOf } from '@samsa/service-kit/settings'
import { present } from '@samsa/stdx'
import type { HttpLimits } from '@samsa/wire'
import { isWildcard } from '../setup/listen-address.ts'
import type { ServiceName } from '../setup/catalog.ts'
import { hasServicePrincipals } from './service-plan.ts'

/** A listener of the broker, at its advertised address. */
interface KafkaListener extends HostAndPort {
  readonly protocol: string
  readonly mechanisms: readonly string[]
  readonly ssl: ReturnType<typeof listenerSsl>
}

export interface ServiceAddress extends HostAndPort {
  readonly scheme: 'http' | 'https'
  readonly url: string
  /** Whether only this machine can connect. */
  readonly isLoopback: boolean
}

/** What the threads of the services know about their node. */
export interface NodeInfo {
  readonly nodeId: number
  readonly properties: ReadonlyMap<string, string>
  /** The keys of the node that Kafka does not have, and their values. */
  readonly ownKeyNames: readonly string[]
  readonly ownValues: ValuesOf<typeof ownKeys>
  /** The listener whose TLS and authentication the services have. */
  readonly forClients: KafkaListener
  /**
   * The listener that the services use. The node authenticates there, and then impersonates them.
   */
  readonly forBrokers: KafkaListener
  readonly requiresAuthentication: boolean
  readonly hasAuthorizer: boolean
  readonly hasServicePrincipals: boolean
  readonly metricsUrl: string | undefined
  /** The first of `log.dirs`, as an absolute path. */
  readonly dataDirectory: string
  readonly httpLimits: HttpLimits
  /** A secret of this process: see RELAY_HEADER. */
  readonly relayKey: string
  /** It signs vouchers, and never leaves the process. */
  readonly voucherKey: string
  readonly configFile?: string | undefined
  /** Whether the process is the node's own, so that it may set flags of V8. */
  readonly tunesV8?: boolean
  /** The services that listen. */
  readonly addresses: Partial<Record<ServiceName, ServiceAddress>>
}

/** The part that follows from the configuration, also of a node that does not run. */
export type NodeSettings = Omit<NodeInfo, 'metricsUrl' | 'httpLimits' | 'relayKey' | 'voucherKey'>

export function describeNode(
  config: BrokerConfig,
  node: Node,
  metricsUrl: string | undefined,
): NodeInfo {
  return {
    ...describeSettings(config, (name) => node.port(name)),
    metricsUrl,
    httpLimits: node.serviceHost().limits,
    relayKey: randomUUID(),
    voucherKey: randomUUID(),
  }
}

/** `boundPort` is asked for a listener with the port 0. */
export function describeSettings(config: BrokerConfig, boundPort?: Node['port']): NodeSettings {
  const listenerNamed = (name: string): KafkaListener => {
    const endpoint = [...config.advertisedListeners, ...config.listeners].find(
      ({ listenerName }) => listenerName === name,
    )
    const { host, port, securityProtocol } = present(endpoint, 'the node has the listener')
    return {
      host: isWildcard(host) ? hostname() : host,
      port: port || (boundPort?.(name) ?? 0),
      protocol: securityProtocol,
      mechanisms: config.listenerGet(name, 'sasl.enabled.mechanisms'),
      ssl: listenerSsl(config, name),
    }
  }
  const listener = serviceListener(config)
  return {
    nodeId: config.nodeId,
    properties: config.properties,
    ownKeyNames: Object.keys(ownKeys),
    ownValues: readKeys(ownKeys, config.properties),
    forClients: listenerNamed(listener.listenerName),
    forBrokers: listenerNamed(config.interBrokerListenerName),
    requiresAuthentication: requiresAuthentication(config, listener),
    hasAuthorizer: authorizerConfig(config).isEnabled,
    hasServicePrincipals: hasServicePrincipals(config),
    dataDirectory: present(config.logDirs[0], 'a broker has a log directory'),
    addresses: {},
  }
}
