// Clusters with their services in one simulation, and the real commands against them.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { reservedFor } from '@samsa/auth'
import { DelayScheduler } from '@samsa/delay'
import { networkWeb } from '@samsa/http'
import { startLinkService } from '@samsa/link'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { startRegistry } from '@samsa/registry'
import { serve, ServiceSettings } from '@samsa/service-kit'
import { simLogging } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { startSqlService } from '@samsa/sql-server'
import { messageOf } from '@samsa/stdx'
import { CONNECT_GROUP, sqlCommandTopic } from '@samsa/stdx/inventory'
import { program } from '../../../packages/apps/cli/src/program.ts'
import { loadBuiltIn } from '../../../packages/connect/connect/src/plugins/discovery.ts'
import { runWorker } from '../../../packages/connect/connect/src/worker/worker.ts'
import { simNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import type { SimNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import { nodeSettings } from '../../harness/ledger/access.ts'
import type { Access, Properties } from '../../harness/ledger/access.ts'
import type { Outcome, Site } from '../../harness/ledger/operator.ts'
import { replicatedConfig } from '../link/linked-clusters.ts'

export interface Setting {
  readonly nodes: SimNodes
  /** Of each site. */
  readonly size: 1 | 3
  /** On the real disk, where the file connectors work and the commands find their client files. */
  readonly folder: string
  readonly print: ((line: string) => void) | undefined
}

const MAX_SITES = 4
/** Each restart of a coordinator renews the sessions of dead members, so they must be short. */
const SESSION_MS = '12000'
const CONNECT = 'connect.'

/** Simulated time does not wait for the module loader. */
export async function loadModules(): Promise<void> {
  const verbs = ['link/verbs', 'link/both-sides', 'link/reverse', 'backup/backup']
  const files = [
    ...verbs.map((name) => `apps/cli/src/${name}`),
    ...['source', 'sink'].map((kind) => `connect/connect/src/task/${kind}-runner`),
    'services/link/src/schemas',
    'clients/streams/src/query/query-server',
  ]
  await Promise.all([
    loadBuiltIn(),
    import('@samsa/platform/setup'),
    import('@samsa/kafka-tools/client-properties'),
    ...files.map((file) => import(`../../../packages/${file}.ts`)),
  ])
}

export function withWeb(world: World): World {
  return { ...world, web: networkWeb(world) }
}

/** The nodes of all sites. None runs yet. */
export function createNodes(seed: number, { size, folder, print }: Omit<Setting, 'nodes'>) {
  const all = Array.from({ length: MAX_SITES }, (_, index) => idsOf(index, size)).flat()
  const ofBrokers = Object.entries(nodeSettings(folder)).filter(([key]) => !key.startsWith(CONNECT))
  const nodes: SimNodes = simNodes(
    seed,
    Object.fromEntries(all.map((id) => [id, 'broker,controller'])),
    {
      config: {
        ...replicatedConfig(size),
        ...Object.fromEntries(ofBrokers),
        'log.index.size.max.bytes': '4096',
        'group.share.min.session.timeout.ms': SESSION_MS,
        'group.share.session.timeout.ms': SESSION_MS,
        'group.share.min.heartbeat.interval.ms': '1000',
        'group.share.heartbeat.interval.ms': '1000',
      },
      configOf: (id) => ({
        'controller.quorum.voters': idsOf(Math.floor(id / 10) - 1, size)
          .map((n) => `${n}@node${n}:9093`)
          .join(),
      }),
      reservedOf: () => reservedFor('sql', { Topic: [sqlCommandTopic()] }),
      notStarted: all,
      logged: (error) => nodes.simulation.fail(error),
      ...(print && { print }),
    },
  )
  return nodes
}

function idsOf(index: number, size: number): number[] {
  return Array.from({ length: size }, (_, at) => 10 * (index + 1) + at + 1)
}

export class SimSite implements Site {
  readonly name: string
  readonly access: Access
  readonly clientFile: string
  /** Each node, with its service of links. */
  readonly brokers: readonly (readonly SimNode[])[]
  /** False from a kill until all nodes serve again. */
  isUp = false
  readonly #setting: Setting
  /** That of the operator. */
  readonly #world: World
  readonly #ids: readonly number[]
  readonly #servers: string
  readonly #services: SimNode
  #isFenced = false

  constructor(setting: Setting, index: number, world: World) {
    const { nodes, size, folder } = setting
    const name = (this.name = `site${index + 1}`)
    this.#setting = setting
    this.#world = world
    this.#ids = idsOf(index, size)
    this.#servers = this.#ids.map((id) => `node${id}:9092`).join()
    const properties = { 'bootstrap.servers': this.#servers }
    const [registry, connect, sql] = [8081, 8083, 8088].map((port) => `http://${name}:${port}`)
    this.access = { admin: properties, user: properties, registry, connect, sql } as Access
    this.clientFile = join(folder, `${name}.properties`)
    writeFileSync(this.clientFile, `bootstrap.servers=${this.#servers}\n`)
    this.brokers = this.#ids.map((id) => [nodes.machine(id), this.#linkMachine(id)])
    this.#services = nodes.simulation.node(name, (own) => this.#serve(withWeb(own)))
  }

  async start({ isFenced }: { readonly isFenced: boolean }): Promise<void> {
    this.#isFenced = isFenced
    for (const machine of this.brokers.flat()) machine.start()
    while (!this.isReady) await sleep(this.#world.clock, 200)
    this.#services.start()
    this.isUp = true
  }

  get isReady(): boolean {
    return this.#ids.every((id) => this.#setting.nodes.isReady(id))
  }

  async kill(): Promise<void> {
    this.isUp = false
    for (const machine of [...this.brokers.flat(), this.#services]) machine.kill()
  }

  async samsa(words: readonly string[]): Promise<Outcome> {
    const world = this.#world
    const outcome = { code: 0, stdout: '', stderr: '' }
    const terminal = {
      stdin: Readable.from([]),
      out: async (text: Uint8Array | string) => void (outcome.stdout += Buffer.from(text)),
      err: (text: string) => void (outcome.stderr += text),
      interactive: false,
      clock: world.clock,
      interrupted: new AbortController().signal,
    }
    await program(terminal, (code) => (outcome.code = code))
      .hook('preAction', (_root, command) => void command.setOptionValue('world', world))
      .parseAsync([...words, '--command-config', this.clientFile], { from: 'user' })
      .catch((error: unknown) => {
        terminal.err(`${messageOf(error)}\n`)
        outcome.code = 1
      })
    return outcome
  }

  #logging(host: string) {
    const { print } = this.#setting
    return simLogging(print && ((line) => print(`${host} ${line}`)))
  }

  #linkMachine(nodeId: number): SimNode {
    const { nodes } = this.#setting
    return nodes.simulation.node(`link${nodeId}`, (world) => {
      startLinkService({
        world: withWeb(world),
        cluster: { world, bootstrapServers: `node${nodeId}:9092` },
        nodeId,
        logger: this.#logging(`link${nodeId}`).logger('link'),
        readDefinitions: async () =>
          nodes.isReady(nodeId) ? nodes.node(nodeId).linkDefinitions() : undefined,
        report: (reports) => nodes.isReady(nodeId) && nodes.node(nodeId).reportLinks(reports),
      })
    })
  }

  /** Rejects when a service fails. */
  async #serve(world: World): Promise<void> {
    const [host, logging] = [this.name, this.#logging(this.name)]
    const cluster = { world, bootstrapServers: this.#servers }
    const at = (name: string, port: number) => ({
      cluster,
      network: world.network,
      address: { scheme: 'http', host, port },
      logger: logging.logger(name),
    })
    void new DelayScheduler({ cluster, logger: logging.logger('delays') })
    const properties = this.#workerProperties()
    await Promise.all([
      startRegistry(at('registry', 8081)).then(async ({ failed }) => Promise.reject(await failed)),
      runWorker({ mode: 'distributed', properties, world, logging, plugins: [] }).then(
        async ({ failed }) => Promise.reject(await failed),
      ),
      serve(startSqlService, {
        ...at('sql', 8088),
        settings: new ServiceSettings([['schema.registry.url', this.access.registry]]),
        stateDir: '/state',
        mustEncrypt: false,
      }),
    ])
  }

  #workerProperties(): Properties {
    const { folder, size } = this.#setting
    const own = Object.entries(nodeSettings(this.#isFenced ? `${folder}-elsewhere` : folder))
      .filter(([key]) => key.startsWith(CONNECT))
      .map(([key, value]) => [key.slice(CONNECT.length), value])
    const topics = Object.entries({ config: 'configs', offset: 'offsets', status: 'status' })
    const storage = topics.flatMap(([kind, suffix]) => [
      [`${kind}.storage.topic`, `${CONNECT_GROUP}-${suffix}`],
      [`${kind}.storage.partitions`, '1'],
      [`${kind}.storage.replication.factor`, String(size)],
    ])
    return {
      'bootstrap.servers': this.#servers,
      'group.id': CONNECT_GROUP,
      listeners: this.access.connect,
      'authentication.method': 'NONE',
      'task.isolation': 'none',
      'consumer.session.timeout.ms': SESSION_MS,
      'consumer.heartbeat.interval.ms': '1000',
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'scheduled.rebalance.max.delay.ms': '0',
      ...Object.fromEntries([...own, ...storage]),
    }
  }
}
