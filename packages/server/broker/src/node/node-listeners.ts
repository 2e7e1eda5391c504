import { networkThreadsConfig } from '@samsa/config'
import type { BrokerConfig, DynamicBrokerConfig, Endpoint } from '@samsa/config'
import type { MetricRegistry } from '@samsa/metrics'
import { throttledLogger } from '@samsa/ports'
import type { LoggerLevels, World } from '@samsa/ports'
import { present } from '@samsa/stdx'
import { requestHeaderVersionOf, MemoryBudget, ServerAuthenticator, Traffic } from '@samsa/wire'
import type {
  BufferPool,
  FairTurns,
  ReplyTurn,
  ServerConnection,
  ServerEnvironment,
  ServerRequest,
} from '@samsa/wire'
import type { NodeSasl } from '../security/authentication/node-sasl.ts'
import type { Revocation } from '../security/authentication/revocation.ts'
import type { BrokerContext } from '../handlers/broker-context.ts'
import type { ControllerRoleContext } from '../handlers/controller-context.ts'
import { brokerHandlers } from '../handlers/broker-handlers.ts'
import { controllerHandlers } from '../handlers/controller-handlers.ts'
import type { NodeHooks } from './node-hooks.ts'
import { AddressLimits } from '../network/address-limits.ts'
import { ConnectionLimits } from '../network/connection-limits.ts'
import type { ConnectionLimitSettings } from '../network/connection-limits.ts'
import { addConnectionGauges, addTrafficGauges, SOCKET_BEAN } from '../network/network-gauges.ts'
import { SocketServer } from '../network/socket-server.ts'
import type { ClientQuotas } from '../security/quotas/client-quotas.ts'
import { RequestDispatcher } from '../requests/request-dispatcher.ts'
import { RequestMeters } from '../metrics/request-meters.ts'
import type { NodeTls } from '../security/tls/node-tls.ts'
import type { HeapGuard } from '../base/heap-guard.ts'

export interface BrokerServersOptions {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly pool: BufferPool
  readonly turn: ReplyTurn
  readonly turns: FairTurns
  readonly tls: NodeTls
  readonly quotas: ClientQuotas
  readonly heap: HeapGuard
  readonly hooks: NodeHooks
  readonly sasl: NodeSasl
  readonly revocation: Revocation
  readonly closed: (connection: ServerConnection) => void
}

const REMOVAL_GRACE_MS = 1000
const DEFAULT_REQUEST_BYTES = 512 * 1024 * 1024

interface Receiver {
  receive(connection: ServerConnection, request: ServerRequest): void
}

/** The listeners of the broker and of the controller, with separate connection limits. */
export class BrokerServers {
  readonly #options: BrokerServersOptions
  readonly #server: SocketServer
  readonly #brokerLimits: ConnectionLimits
  readonly #controllerLimits: ConnectionLimits
  readonly #meters: RequestMeters
  readonly #receivers = new Map<string, Receiver>()
  readonly #environments = new Map<string, ServerEnvironment>()
  /** The bound listeners of the broker. */
  readonly #brokerListeners = new Set<string>()
  /** The last change of the listeners. Changes run one after another. */
  #changed = Promise.resolve()
  #isStopping = false

  constructor(options: BrokerServersOptions) {
    this.#options = options
    const { world, config, logging, pool, turn } = options
    const logger = throttledLogger(logging.logger('kafka.network.SocketServer'), world.clock)
    const meters = new RequestMeters(options.registry)
    this.#meters = meters
    const overrides = new AddressLimits(world.network, logger)
    overrides.set(config.current.maxConnectionsPerIpOverrides)
    this.#brokerLimits = new ConnectionLimits(limitSettings(config.current, overrides))
    this.#controllerLimits = new ConnectionLimits(limitSettings(config.current, overrides))
    config.onChange((now) => {
      overrides.set(now.maxConnectionsPerIpOverrides)
      this.#brokerLimits.settings = limitSettings(now, overrides)
      this.#controllerLimits.settings = limitSettings(now, overrides)
      this.#server.startWaiting()
    })
    const budgetBytes = boundOf(config.static.get('queued.max.request.bytes'))
    const shared = {
      pool,
      turn,
      turns: options.turns,
      budget: new MemoryBudget(budgetBytes, world.clock),
      maxRequestBytes: config.static.get('socket.request.max.bytes'),
      headerVersionOf: requestHeaderVersionOf,
      monotonicMs: () => world.clock.monotonicMs(),
      logger,
      completed: (request: ServerRequest, writeMs: number, sentMs: number): void =>
        meters.completed(request, writeMs, sentMs),
      closed: (connection: ServerConnection): void => {
        options.closed(connection)
        this.#server.forget(connection)
      },
    }
    this.#server = new SocketServer({
      tls: options.tls,
      rejection: (principal, issuedAtMs) => options.revocation.rejection(principal, issuedAtMs),
      clock: world.clock,
      logger,
      heap: options.heap,
      isForClients: (listener) => this.#limitsOf(listener) === this.#brokerLimits,
      limitsOf: (listenerName) => this.#limitsOf(listenerName),
      throttleMsOf: (listener, host) =>
        this.#limitsOf(listener) === this.#brokerLimits
          ? options.quotas.connectionThrottleMs(host)
          : 0,
      threadsOf: (listener) => ({
        ...networkThreadsConfig(config.current, listener, world.cores),
        logger,
      }),
      maxIdleMs: config.static.get('connections.max.idle.ms'),
      environmentOf: ({ name }) => {
        const known = this.#environments.get(name)
        if (known !== undefined) return known
        const serve = (connection: ServerConnection, request: ServerRequest): void =>
          present(this.#receivers.get(name), 'the listener is served').receive(connection, request)
        const { receive } = options.hooks
        const intercepted = (connection: ServerConnection, request: ServerRequest): void =>
          receive?.(connection, request, (served) => serve(connection, served))
        const sasl = options.sasl.listener(name)
        const authenticatorOf =
          sasl && ((connection: ServerConnection) => new ServerAuthenticator(connection, sasl))
        const traffic = new Traffic()
        addTrafficGauges(options.registry, SOCKET_BEAN, traffic, {
          listener: name,
          networkProcessor: '0',
        })
        const made = {
          ...shared,
          traffic,
          authenticatorOf,
          receive: receive === undefined ? serve : intercepted,
        }
        this.#environments.set(name, made)
        return made
      },
    })
    addConnectionGauges(options.registry, this.#server.connections)
    options.registry.gauge(
      'kafka.network:type=SocketServer,name=MemoryPoolUsed',
      () => shared.budget.usedBytes,
    )
    options.registry.gauge(
      'kafka.network:type=SocketServer,name=MemoryPoolAvailable',
      () => budgetBytes - shared.budget.usedBytes,
    )
  }

  /** The listeners of the broker and those of the controller have separate limits. */
  #limitsOf(listenerName: string): ConnectionLimits {
    const isController = this.#options.config.static.controllerListenerNames.includes(listenerName)
    return isController ? this.#controllerLimits : this.#brokerLimits
  }

  port(listenerName: string): number | undefined {
    return this.#server.port(listenerName)
  }

  /** Binds all listeners, so that their ports are known. Requests are not served yet. */
  async bind(): Promise<void> {
    this.#options.revocation.start(this.#server.connections)
    for (const endpoint of this.#options.config.static.listeners) await this.#bind(endpoint)
  }

  async #bind({ listenerName: name, securityProtocol, host, port }: Endpoint): Promise<void> {
    const { config, registry } = this.#options
    await this.#server.bind({
      name,
      securityProtocol,
      host,
      port,
      backlog: config.static.get('socket.listen.backlog.size'),
    })
    const limits = this.#limitsOf(name)
    if (limits === this.#brokerLimits) this.#brokerListeners.add(name)
    const labels = { listener: name, networkProcessor: '0' }
    registry.attribute(SOCKET_BEAN, 'connection-count', () => limits.ofListener(name), labels)
  }

  serveController(context: ControllerRoleContext): void {
    const config = this.#options.config.static
    const logger = throttledLogger(
      this.#options.logging.logger('kafka.server.ControllerApis'),
      this.#options.world.clock,
    )
    const dispatcher = new RequestDispatcher(
      context,
      controllerHandlers,
      config.get('unstable.api.versions.enable'),
      this.#meters,
      logger,
    )
    this.#serve(
      config.controllerListeners.map((listener) => listener.listenerName),
      dispatcher,
    )
  }

  serveBroker(context: BrokerContext): void {
    const config = this.#options.config.static
    const logger = throttledLogger(
      this.#options.logging.logger('kafka.server.KafkaApis'),
      this.#options.world.clock,
    )
    const dispatcher = new RequestDispatcher(
      context,
      brokerHandlers,
      config.get('unstable.api.versions.enable'),
      this.#meters,
      logger,
    )
    this.#serve([...this.#brokerListeners], dispatcher)
    const follow = (): void => {
      this.#changed = this.#changed.then(() => this.#changeListeners(dispatcher))
    }
    this.#options.config.onChange(follow)
    follow()
  }

  /**
   * Adds and removes listeners as the dynamic configuration says (KIP-226). As in Kafka, an
   * existing listener keeps its address.
   */
  async #changeListeners(receiver: Receiver): Promise<void> {
    if (this.#isStopping) return
    const { config, tls, sasl, logging } = this.#options
    const wanted = config.current.brokerListeners
    for (const name of this.#brokerListeners)
      if (!wanted.some(({ listenerName }) => listenerName === name)) await this.#remove(name)
    for (const endpoint of wanted) {
      const { listenerName, securityProtocol } = endpoint
      if (this.#brokerListeners.has(listenerName)) continue
      try {
        if (securityProtocol.endsWith('SSL')) tls.add(listenerName)
        if (securityProtocol.startsWith('SASL_')) sasl.add(listenerName)
        await this.#bind(endpoint)
        this.#serve([listenerName], receiver)
      } catch (error) {
        logging
          .logger('kafka.network.SocketServer')
          .error('cannot add a listener', { listener: listenerName, error: String(error) })
        await this.#remove(listenerName)
      }
    }
  }

  async #remove(name: string): Promise<void> {
    await this.#server.stopListeners([name], REMOVAL_GRACE_MS)
    this.#brokerListeners.delete(name)
    this.#environments.delete(name)
    this.#options.tls.remove(name)
    this.#options.sasl.remove(name)
  }

  /** Stops the broker's listeners. Those of the controller continue. */
  async stopBroker(graceMs: number): Promise<void> {
    this.#isStopping = true
    await this.#changed
    await this.#server.stopListeners([...this.#brokerListeners], graceMs)
  }

  stop(graceMs: number): Promise<void> {
    this.#options.revocation.stop()
    return this.#server.stop(graceMs)
  }

  #serve(listeners: readonly string[], receiver: Receiver): void {
    for (const listener of listeners) {
      this.#receivers.set(listener, receiver)
      this.#server.open(listener)
    }
  }
}

/**
 * The memory limit for requests. Kafka's default is unlimited; this node has a limit in any case.
 */
function boundOf(queuedMaxRequestBytes: number): number {
  return queuedMaxRequestBytes > 0 ? queuedMaxRequestBytes : DEFAULT_REQUEST_BYTES
}

/** Kafka's default, the largest int, means unlimited. */
function unlessMost(perSecond: number): number {
  return perSecond === 2_147_483_647 ? Infinity : perSecond
}

function limitSettings(config: BrokerConfig, overrides: AddressLimits): ConnectionLimitSettings {
  const ofListeners = (
    key: 'max.connections' | 'max.connection.creation.rate',
  ): Map<string, number> =>
    new Map(
      config.listeners
        .filter(({ listenerName }) =>
          config.properties.has(`listener.name.${listenerName.toLowerCase()}.${key}`),
        )
        .map(({ listenerName }) => [listenerName, config.listenerGet(listenerName, key)]),
    )
  return {
    maxConnections: config.get('max.connections'),
    maxConnectionsPerIp: config.get('max.connections.per.ip'),
    maxConnectionsPerIpOverrides: overrides,
    maxConnectionsPerListener: ofListeners('max.connections'),
    creationRate: unlessMost(config.get('max.connection.creation.rate')),
    creationRatePerListener: ofListeners('max.connection.creation.rate'),
    rateWindowSeconds:
      Math.max(1, config.get('quota.window.num') - 1) * config.get('quota.window.size.seconds'),
    protectedListener:
      config.brokerListeners.length > 1 ? config.interBrokerListenerName : undefined,
  }
}
