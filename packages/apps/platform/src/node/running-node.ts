import { hostname } from 'node:os'
import {
  requiresAuthentication,
  httpSecurityListener,
  serviceListener,
  startNode,
} from '@samsa/broker'
import type { AppendSpan, Node } from '@samsa/broker'
import type { BrokerConfig, ProviderAccess } from '@samsa/config'
import {
  createNodeHeap,
  createNodeWorld,
  loadIsalCrc32c,
  loadSystemCodec,
} from '@samsa/node-runtime'
import type { LoggerLevels } from '@samsa/ports'
import { offerSystemCodecs, useCrc32c } from '@samsa/protocol'
import { SetupError } from '@samsa/service-kit'
import { addressText, isLoopback } from '@samsa/stdx'
import { buildVersion } from '../setup/build-version.ts'
import type { ServiceName } from '../setup/catalog.ts'
import { isWildcard } from '../setup/listen-address.ts'
import { portHolder } from '../setup/port-holder.ts'
import { isInUse, takenPort } from '../setup/ports.ts'
import { hostedResources } from '../setup/service-resources.ts'
import { NodeServices } from './node-services.ts'
import { processRegistry } from './process-metrics.ts'
import { serviceWarnings } from './service-plan.ts'
import type { PlannedService } from './service-plan.ts'
import { loadTaskAssignors } from './task-assignors.ts'

interface NodeSetup {
  readonly config: BrokerConfig
  /** The file of the configuration, which connectors may not read. */
  readonly configFile?: string | undefined
  readonly logging: LoggerLevels
  readonly plan: readonly PlannedService[]
  /** The value of `--port`. With it, a service whose default port is in use takes a free one. */
  readonly kafkaPort: number | undefined
  /** The port of `/metrics` and `/health` without `http.listener`; 9404 by default. */
  readonly httpPort: number | undefined
  /** The id of a new cluster, if the directories are empty; random by default. */
  readonly newClusterId?: string | undefined
  readonly providers: ProviderAccess
  readonly onSpan?: ((span: AppendSpan) => void) | undefined
  readonly hasDemo?: boolean
  /** Whether it may set flags of V8, which apply to the whole process. */
  readonly tunesV8: boolean
}

interface RunningNode {
  readonly clusterId: string | undefined
  /** `host:port` of each of the broker's listeners, as it is bound. */
  readonly listeners: readonly string[]
  /** The advertised address of the listener for clients. A controller has none. */
  readonly bootstrapServers: string | undefined
  readonly urls: ReadonlyMap<ServiceName, string>
  /** The reason for each planned service that cannot listen. The broker runs without it. */
  readonly notServed: ReadonlyMap<ServiceName, string>
  readonly metricsUrl: string | undefined
  /** Resolves after a fatal error of the broker. The node must still be closed. */
  readonly failed: Promise<Error>
  close(): Promise<void>
}

interface HttpAddress {
  readonly host: string
  readonly port: number
  readonly optional?: boolean
}

/**
 * Starts a node and its services, for `startPlatform` and `samsa start`. Resolves when the broker
 * is ready and the services listen. If it rejects, it has closed what it had started.
 */
export async function runNode(setup: NodeSetup): Promise<RunningNode> {
  const { config, logging, plan, newClusterId } = setup
  const http = httpAddress(config, setup.httpPort)
  for (const warning of serviceWarnings(config, plan)) logging.logger('samsa').warn(warning)
  if (setup.hasDemo === true) checkDemo(config, plan)
  const taskAssignors = await loadTaskAssignors(config, logging.logger('samsa'))

  await using starting = new AsyncDisposableStack()
  const heap = createNodeHeap(config.get('broker.processes'))
  const world = { ...createNodeWorld(), heap }
  starting.defer(() => world.close())
  const registry = processRegistry(world.clock.monotonicMs())
  const failed = Promise.withResolvers<Error>()
  let services: NodeServices | undefined
  const node = startNode({
    world,
    config,
    logging,
    registry,
    taskAssignors,
    version: buildVersion(),
    hostName: hostname(),
    providers: setup.providers,
    ownRegistryUrl: () => services?.info.addresses.registry?.url,
    reserved: hostedResources(config.properties, plan),
    onSpan: setup.onSpan,
    onFatal: failed.resolve,
    ...(http !== undefined && { http: { ...http, isLoopback: isLoopback(http.host) } }),
    ...(newClusterId !== undefined && { newClusterId }),
  })
  starting.defer(() => node.stop())
  await node.ready.catch((error: unknown) => {
    throw withHolder(error, config, http)
  })
  useNativeLibraries()

  const metricsUrl = buildMetricsUrl(config, node, http)
  if (config.isBroker) {
    const { configFile, kafkaPort, tunesV8 } = setup
    services = new NodeServices({
      config,
      configFile,
      kafkaPort,
      tunesV8,
      node,
      clock: world.clock,
      logging,
      registry,
      metricsUrl,
    })
    starting.defer(() => services?.stop())
  }
  const { urls = new Map(), notServed = new Map() } = (await services?.listen(plan)) ?? {}
  if (setup.hasDemo === true) services?.start('demo')

  const running = starting.move()
  let closed: Promise<void> | undefined
  return {
    clusterId: node.clusterId,
    listeners: config.brokerListeners.map(
      ({ listenerName, host, port }) => `${host}:${node.port(listenerName) ?? port}`,
    ),
    bootstrapServers: services && addressText(services.info.forClients),
    urls,
    notServed,
    metricsUrl,
    failed: failed.promise,
    close: () => (closed ??= running.disposeAsync()),
  }
}

/** Called after the start, because loading takes a few milliseconds. */
function useNativeLibraries(): void {
  const crc32c = loadIsalCrc32c()
  if (crc32c !== undefined) useCrc32c(crc32c)
  offerSystemCodecs(loadSystemCodec)
}

function buildMetricsUrl(
  config: BrokerConfig,
  { httpPort: port }: Node,
  http: HttpAddress | undefined,
): string | undefined {
  if (http === undefined || port === undefined) return undefined
  const scheme =
    httpSecurityListener(config)?.securityProtocol.endsWith('SSL') === true ? 'https' : 'http'
  return `${scheme}://${addressText({ host: isWildcard(http.host) ? '127.0.0.1' : http.host, port })}/metrics`
}

/** The shop has no user of its own, and must not write to a cluster with real users. */
function checkDemo(config: BrokerConfig, plan: readonly PlannedService[]): void {
  if (
    serviceListener(config).securityProtocol !== 'PLAINTEXT' ||
    config.brokerListeners.some((listener) => requiresAuthentication(config, listener))
  )
    throw new SetupError(
      '--demo needs a node without authentication, and a listener without TLS. Start it in an empty folder',
    )
  if (!plan.some(({ name }) => name === 'registry'))
    throw new SetupError('--demo needs the schema registry, which is left out')
}

/** Adds to the error for an address in use which port it is and which process uses it. */
function withHolder(error: unknown, config: BrokerConfig, http: HttpAddress | undefined): unknown {
  if (!isInUse(error)) return error
  const ports = [
    ...config.listeners.map((endpoint) => endpoint.port),
    ...(http === undefined ? [] : [http.port]),
  ]
  const taken = ports.find(
    (port) =>
      portHolder(port) !== undefined &&
      portHolder(port)?.includes(`process ${process.pid})`) !== true,
  )
  if (taken === undefined) return error
  return takenPort(
    taken,
    `change ${taken === http?.port ? 'http.listener' : 'listeners'} in the configuration or with --override`,
  )
}

/**
 * The address of `/metrics` and `/health` from `http.listener`. The default is loopback, and is not
 * served if its port is in use.
 */
function httpAddress(config: BrokerConfig, freePort = 9404): HttpAddress | undefined {
  const address = config.get('http.listener')
  if (address === undefined) return { host: '127.0.0.1', port: freePort, optional: true }
  return address ?? undefined
}
