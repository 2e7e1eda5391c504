import type { ReservedResource } from '@samsa/auth'
import { BrokerConfig } from '@samsa/config'
import { formatDurably } from '@samsa/metadata'
import { MetricRegistry } from '@samsa/metrics'
import type { Heap, World } from '@samsa/ports'
import { simLogging, Simulation } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { digests, RpcClient } from '@samsa/wire'
import { createMetricsServer } from '../src/http/metrics-server.ts'
import { startNode } from '../src/index.ts'
import type { Node, NodeHooks } from '../src/index.ts'

/** `process.roles`. */
export type Roles = 'broker' | 'controller' | 'broker,controller'

export interface SimNodesOptions {
  /** Configuration of all nodes. */
  readonly config?: Readonly<Record<string, string>>
  /** … and of single ones, by node id. */
  readonly configOf?: (nodeId: number) => Readonly<Record<string, string>>
  /** The resources of the services that a node hosts. */
  readonly reservedOf?: (nodeId: number) => readonly ReservedResource[]
  /** The name of a node's machine, in place of `node1` and so on. */
  readonly hostOf?: (nodeId: number) => string
  /** The port of `/metrics` and `/health`; absent: they are not served. */
  readonly httpPort?: number
  /** Called when a node loads its HTTP server, which fails if this throws. */
  readonly loadingHttp?: () => void
  /** The simulator has no heap of its own. */
  readonly heapOf?: (nodeId: number) => Heap
  /** Returns the text of a file that the configuration names. */
  readonly readFile?: (path: string) => string | undefined
  readonly hooksOf?: (nodeId: number) => NodeHooks
  /**
   * These controllers are the first voters of a dynamic quorum (`--initial-controllers`); other
   * controllers are formatted without any.
   */
  readonly initialControllers?: readonly number[]
  /** Nodes that the test starts itself: `machine(nodeId).start()`. */
  readonly notStarted?: readonly number[]
  /**
   * Called when a node cannot start or has a fatal error. Without it a failed start ends the
   * simulation.
   */
  readonly failed?: (nodeId: number, error: unknown) => void
  /** Called with each exception that a node catches and logs, such as that of a handler. */
  readonly logged?: (error: Error) => void
  readonly print?: (line: string) => void
}

/**
 * A cluster of several nodes in one simulation. Node 2 is the machine `node2`: brokers listen on
 * 9092, controllers on 9093.
 */
export interface SimNodes {
  readonly simulation: Simulation
  readonly ids: readonly number[]
  /**
   * To be killed, cut off (`simulation.network.partition(['node1'], ['node2'])`) and started again.
   */
  machine(nodeId: number): SimNode
  /** The node of the machine's present life. */
  node(nodeId: number): Node
  isReady(nodeId: number): boolean
  /** The value of a metric of the node, by its name for Prometheus. */
  metric(nodeId: number, name: string): number | undefined
  /** Lets time pass until these nodes serve, by default all. */
  ready(...nodeIds: readonly number[]): Promise<void>
  /**
   * Runs a client's scenario to its end, in virtual time. `connect` opens a connection to a broker, or
   * to port 9093 of a controller.
   */
  client<Result>(
    run: (connect: (nodeId: number, port?: number) => RpcClient, world: World) => Promise<Result>,
  ): Promise<Result>
}

export const CLUSTER_ID = 'c2ltdWxhdGVkLW5vZGVzMQ'
const READY_MS = 60_000
const WORKLOAD_MS = 600_000

export function simNodes(
  seed: number,
  roles: Readonly<Record<number, Roles>>,
  options: SimNodesOptions = {},
): SimNodes {
  const simulation = new Simulation({ seed })
  const ids = Object.keys(roles).map(Number)
  const { hostOf = (id) => `node${id}`, httpPort } = options
  const voters = ids
    .filter((id) => roles[id]?.includes('controller'))
    .map((id) => `${id}@${hostOf(id)}:9093`)
  const quorum: Readonly<Record<string, string>> =
    options.initialControllers === undefined
      ? { 'controller.quorum.voters': voters.join(',') }
      : {
          'controller.quorum.bootstrap.servers': voters
            .map((voter) => voter.replace(/^\d+@/, ''))
            .join(','),
        }
  const machines = new Map<number, SimNode>()
  const nodes = new Map<
    number,
    { readonly node: Node; readonly life: number; readonly registry: MetricRegistry }
  >()
  for (const id of ids) {
    const config = new BrokerConfig(
      new Map(
        Object.entries({
          ...buildConfig(id, hostOf(id), roles[id] ?? 'broker'),
          ...quorum,
          ...options.config,
          ...options.configOf?.(id),
        }),
      ),
    )
    const print =
      options.print &&
      ((line: string): void => options.print?.(ids.length > 1 ? `node${id} ${line}` : line))
    const failed = options.failed?.bind(undefined, id)
    const machine = simulation.node(hostOf(id), async (world, { starts }) => {
      // A replaced disk must not get the identity of the first one.
      if (options.initialControllers !== undefined && starts === 1)
        formatDynamic(world, config, options.initialControllers, hostOf)
      const registry = new MetricRegistry(world.clock.monotonicMs())
      const node = startNode({
        world: options.heapOf === undefined ? world : { ...world, heap: options.heapOf(id) },
        registry,
        reserved: options.reservedOf?.(id) ?? [],
        config,
        providers: { readFile: (path) => options.readFile?.(path) },
        logging: simLogging(print, options.logged),
        newClusterId: CLUSTER_ID,
        hostName: hostOf(id),
        ...(httpPort !== undefined && {
          http: {
            host: hostOf(id),
            port: httpPort,
            createServer: (given) => {
              options.loadingHttp?.()
              return createMetricsServer(given)
            },
          },
        }),
        hooks: options.hooksOf?.(id) ?? {},
        ...(failed && { onFatal: failed }),
      })
      nodes.set(id, { node, life: starts, registry })
      await node.ready.catch(failed)
    })
    machines.set(id, machine)
    if (options.notStarted?.includes(id) !== true) machine.start()
  }
  const machine = (nodeId: number): SimNode => known(machines, nodeId)
  const isReady = (nodeId: number): boolean => {
    const last = nodes.get(nodeId)
    const { isRunning, starts } = machine(nodeId)
    return isRunning && last?.life === starts && last.node.isReady
  }
  let clients = 0
  return {
    simulation,
    ids,
    machine,
    node: (nodeId) => known(nodes, nodeId).node,
    isReady,
    metric(nodeId, name) {
      const line = known(nodes, nodeId)
        .registry.expose()
        .split('\n')
        .find((candidate) => candidate.startsWith(`${name} `))
      return line === undefined ? undefined : Number(line.slice(name.length))
    },
    async ready(...nodeIds) {
      const awaited = nodeIds.length === 0 ? ids : nodeIds
      if (await simulation.until(() => awaited.every(isReady), READY_MS)) return
      throw new Error(
        `nodes ${awaited.filter((id) => !isReady(id)).join(', ')} did not become ready`,
      )
    },
    async client<Result>(run: Parameters<SimNodes['client']>[0]) {
      let result: { readonly value: Result } | undefined
      const client = simulation.node(`client${clients++}`, async (world) => {
        result = {
          value: (await run(
            (nodeId, port = 9092) => connectTo(world, hostOf(nodeId), port),
            world,
          )) as Result,
        }
      })
      client.start()
      await simulation.until(() => result !== undefined, WORKLOAD_MS)
      if (result === undefined) throw new Error('the client did not come to an end')
      return result.value
    },
  }
}

/** `kafka-storage format --initial-controllers`, at the first start. */
function formatDynamic(
  world: World,
  config: BrokerConfig,
  initialControllers: readonly number[],
  hostOf: (nodeId: number) => string,
): void {
  const { nodeId, metadataLogDir, isController } = config
  if (world.disk.stat(`${metadataLogDir}/meta.properties`) !== undefined) return
  const initialVoters = initialControllers.map((id) => ({
    key: { id, directoryId: directoryIdOf(id) },
    endpoints: [{ listener: 'CONTROLLER', host: hostOf(id), port: 9093 }],
    minKRaftVersion: 0,
    maxKRaftVersion: 1,
  }))
  formatDurably(
    {
      nodeId,
      clusterId: CLUSTER_ID,
      directories: config.logDirs,
      metadataLogDirectory: metadataLogDir,
      isController,
      ignoreFormatted: false,
      unstableFeatureVersionsEnabled: false,
      hasDynamicQuorum: true,
      ...(initialControllers.includes(nodeId) ? { initialVoters } : {}),
    },
    {
      disk: world.disk,
      random: world.random,
      digests,
      nowMs: world.clock.nowMs(),
      print: () => {},
    },
  )
}

function directoryIdOf(id: number): string {
  return Buffer.alloc(16, id).toString('base64url')
}

function buildConfig(id: number, host: string, roles: Roles): Readonly<Record<string, string>> {
  const listeners = [
    ...(roles.includes('broker') ? [`PLAINTEXT://${host}:9092`] : []),
    ...(roles.includes('controller') ? [`CONTROLLER://${host}:9093`] : []),
  ]
  return {
    'process.roles': roles,
    'node.id': String(id),
    'controller.listener.names': 'CONTROLLER',
    listeners: listeners.join(','),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': '/data/a',
  }
}

function known<Value>(values: ReadonlyMap<number, Value>, nodeId: number): Value {
  const value = values.get(nodeId)
  if (value === undefined) throw new Error(`there is no node ${nodeId}`)
  return value
}

export function connectTo(
  { network, clock }: World,
  host: string,
  port: number,
  requestTimeoutMs = 30_000,
): RpcClient {
  const limits = { requestTimeoutMs, connectTimeoutMs: 10_000 }
  return new RpcClient({ network, clock, host, port, clientId: 'test', ...limits })
}
