import { hostname } from 'node:os'
import {
  requiresAuthentication,
  isOnlyController,
  isUntrustedOn,
  serviceListener,
} from '@samsa/broker'
import { authorizerConfig, ownKeys } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { SetupError } from '@samsa/service-kit'
import type { HostAndPort } from '@samsa/service-kit/settings'
import { isLoopback } from '@samsa/stdx'
import { SERVICE_NAMES, SERVICES } from '../setup/catalog.ts'
import type { ServiceName } from '../setup/catalog.ts'

export interface PlanOptions {
  /**
   * A file of the user's. Such a node replaces one of Apache Kafka, beside which other programs may
   * have the usual ports.
   */
  readonly config?: string | undefined
  readonly with?: readonly string[] | undefined
  readonly without?: readonly string[] | undefined
}

export interface PlannedService extends HostAndPort {
  readonly name: ServiceName
  /** Whether the configuration has the address. */
  readonly isConfigured: boolean
  /** Why it must not listen there. */
  readonly rejection: string | undefined
}

/** With one of these the console authenticates users itself. */
const CONSOLE_AUTHENTICATION_KEYS = ['console.oidc.issuer', 'console.ldap.url']

/** The services of a node with their addresses. Throws a SetupError for an invalid name. */
export function planServices(config: BrokerConfig, options: PlanOptions): PlannedService[] {
  const [added, removed] = [namesIn('--with', options.with), namesIn('--without', options.without)]
  const isDefault = (name: ServiceName): boolean =>
    (name === 'registry' || options.config === undefined) && isOnlyController(config, hostname())
  return SERVICE_NAMES.flatMap((name) => {
    const configured = config.get(`${name}.listener`)
    const isConfigured = configured !== undefined
    const hasUsualPort = !isConfigured && (added.includes(name) || isDefault(name))
    const address = hasUsualPort ? { host: '127.0.0.1', port: SERVICES[name].port } : configured
    if (!address || removed.includes(name) || !config.isBroker) return []
    const authenticatesItself =
      name === 'console' &&
      CONSOLE_AUTHENTICATION_KEYS.some((loginKey) => config.properties.has(loginKey))
    const mayListen =
      isLoopback(address.host) ||
      authenticatesItself ||
      requiresAuthentication(config, serviceListener(config)) ||
      config.get(`${name}.authentication.method`) === 'NONE'
    const rejection = mayListen
      ? undefined
      : `without authentication it listens only on loopback; ${name}.authentication.method=NONE opens it to everyone`
    return { name, ...address, isConfigured, rejection }
  })
}

/** Whether each service has its own principal. */
export function hasServicePrincipals(config: BrokerConfig): boolean {
  return config.get('services.impersonation.enable') && authorizerConfig(config).isEnabled
}

/** The keys of a node that one of its services reads. */
export function serviceKeys({ properties }: BrokerConfig, name: ServiceName | 'balance'): string[] {
  return [...properties.keys()].filter(
    (key) => key.startsWith(`${name}.`) && !Object.hasOwn(ownKeys, key),
  )
}

/** Warnings about services that cannot work, and about their keys that have no effect. */
export function serviceWarnings(config: BrokerConfig, plan: readonly PlannedService[]): string[] {
  const names = [
    ...plan.map(({ name }) => name),
    ...(config.get('balance.enable') ? ['balance'] : []),
  ]
  const rejection = rejectionWarning(config, names)
  return [...idleKeyWarnings(config, plan), ...(rejection === undefined ? [] : [rejection])]
}

/** Undefined if the brokers accept the principals of these services. */
export function rejectionWarning(
  config: BrokerConfig,
  names: readonly string[],
): string | undefined {
  const listener = config.interBrokerListenerName
  const areRejected = hasServicePrincipals(config) && isUntrustedOn(config, listener)
  if (names.length === 0 || !areRejected) return undefined
  return (
    `The brokers will reject this node's services (${names.join(', ')}): the inter-broker listener ${listener} does not authenticate, so the authorizer cannot tell the node from a client. ` +
    'Run samsa secure. If everyone who can reach that listener may act as any user, you can set authorizer.node.principals=User:ANONYMOUS on all brokers instead.'
  )
}

/** Warnings about the keys of services that the node neither runs nor turns off by a setting. */
function idleKeyWarnings(config: BrokerConfig, plan: readonly PlannedService[]): string[] {
  return [...SERVICE_NAMES, 'balance' as const].flatMap((name) => {
    const needed = name === 'balance' ? 'balance.enable' : `${name}.listener`
    if (config.properties.has(needed) || plan.some((service) => service.name === name)) return []
    // Other services apply the console's masks too, and `samsa secure` gives every node the owner.
    const keys = serviceKeys(config, name).filter(
      (key) => !key.startsWith('console.mask.') && key !== 'connect.connector.default.owner',
    )
    return keys.map((key) => `The configuration ${key} has no effect without ${needed}`)
  })
}

function namesIn(option: string, given: readonly string[] = []): ServiceName[] {
  return given
    .flatMap((text) => text.split(','))
    .flatMap((text) => {
      const names = SERVICE_NAMES.filter((name) => text === name || text === 'all')
      if (names.length === 0)
        throw new SetupError(`${option} takes ${SERVICE_NAMES.join(', ')} or all, not ${text}`)
      return names
    })
}
