// Three workers run a source and a sink while they and the broker are killed, paused and cut off, and the source is reconfigured.
import assert from 'node:assert/strict'
import { startNode } from '@samsa/broker'
import { BrokerConfig } from '@samsa/config'
import { exchange } from '@samsa/http'
import { Conditions } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import type { Scenario, SimNode } from '@samsa/sim'
import type { ConnectorStatus, Properties, SinkRecord } from '../src/index.ts'
import { loadBuiltIn } from '../src/plugins/discovery.ts'
import { runWorker } from '../src/worker/worker.ts'
import { counter, sinkOf } from '../test/plugins.ts'

const HOSTS = ['a', 'b', 'c']
const LANES = ['x', 'y', 'z']
const LAST = 40
const FAULTS = 5
/** Twice the session timeout. */
const LONGEST_FAULT_MS = 20_000

const WORKER: Properties = {
  'bootstrap.servers': 'broker:9092',
  'group.id': 'connect',
  'authentication.method': 'NONE',
  'key.converter': 'StringConverter',
  'value.converter': 'StringConverter',
  'offset.flush.interval.ms': '3000',
  'scheduled.rebalance.max.delay.ms': '5000',
  'inter.worker.key.ttl.ms': '30000',
  'consumer.isolation.level': 'read_committed',
  'consumer.session.timeout.ms': '10000',
  ...Object.fromEntries(
    ['config', 'offset', 'status'].flatMap((kind) => [
      [`${kind}.storage.topic`, kind],
      [`${kind}.storage.partitions`, '1'],
      [`${kind}.storage.replication.factor`, '1'],
    ]),
  ),
}

export const scenario: Scenario = {
  name: 'connect-failover',
  async run(seed, print) {
    // Simulated time does not wait for the module loader.
    await Promise.all([loadBuiltIn(), import('../src/task/source-runner.ts'), import('../src/task/sink-runner.ts')])
    const simulation = new Simulation({ seed })
    const isExactlyOnce = seed % 3 !== 0
    /** What the sink has flushed, by offset. */
    const copy = new Map<number, unknown>()
    const sink = sinkOf(() => {
      const buffer: SinkRecord[] = []
      return {
        put: (records) => void buffer.push(...records),
        flush: () => buffer.splice(0).forEach(({ offset, value }) => copy.set(offset, value)),
      }
    })
    const modes = {
      'exactly.once.source.support': isExactlyOnce ? 'enabled' : 'disabled',
      'connect.protocol': seed % 5 === 0 ? 'eager' : 'sessioned',
    }
    const config = new BrokerConfig(new Map(Object.entries(SINGLE_NODE)))
    const nodes = [
      simulation.node('broker', async (world) => await startNode({ world, config, logging: simLogging(print) }).ready),
      ...HOSTS.map((host) =>
        simulation.node(host, async (world) => {
          const logging = simLogging(print && ((line) => print(`${host} ${Math.round(world.clock.monotonicMs())} ${line}`)))
          const properties = { ...WORKER, ...modes, listeners: `http://${host}:8083` }
          const worker = await runWorker({ mode: 'distributed', properties, world, logging, plugins: [counter, sink] })
          throw await worker.failed
        }),
      ),
    ]
    let isDone = false
    const operator = simulation.node('operator', async (world) => {
      await operate(world, simulation, nodes, () => new Set(copy.values()).size === LANES.length * LAST)
      isDone = true
    })
    for (const node of [...nodes, operator]) node.start()
    assert.ok(
      await simulation.until(() => isDone, 600_000),
      `the workers have not recovered; ${new Set(copy.values()).size} values are copied`,
    )
    if (isExactlyOnce) assert.equal(copy.size, LANES.length * LAST, 'values were written twice')
  },
}

async function operate(
  { network, clock, random }: World,
  simulation: Simulation,
  nodes: readonly SimNode[],
  isCopied: () => boolean,
): Promise<void> {
  const sleep = (ms: number): Promise<void> => new Conditions(clock).sleep(ms)
  /** Asks random workers until one succeeds. */
  const send = async (method: string, path: string, body?: object): Promise<string> => {
    for (; ; await sleep(1000)) {
      const address = { host: HOSTS[random.below(HOSTS.length)] ?? '', port: 8083 }
      const reply = await exchange(network, clock, address, {
        method,
        path: `/connectors/${path}`,
        body: JSON.stringify(body) ?? '',
      }).catch(() => undefined)
      if (reply !== undefined && reply.status < 300) return reply.body
    }
  }
  const configure = (tasks: number): Promise<string> => {
    const boundary = random.below(2) === 0 ? 'poll' : 'interval'
    const source = { 'connector.class': 'Counter', topic: 'numbers', lanes: LANES.join(), last: LAST, 'pause.ms': 1500 }
    return send('PUT', 'in/config', { ...source, 'tasks.max': tasks, 'transaction.boundary': boundary })
  }
  const states = async (name: string): Promise<string> => {
    const { connector, tasks }: ConnectorStatus = JSON.parse(await send('GET', `${name}/status`))
    return [connector, ...tasks].map(({ state }) => state).join()
  }
  await configure(3)
  await send('PUT', 'out/config', { 'connector.class': 'Sink', topics: 'numbers' })
  let tasks = 3
  for (let round = 0; round < FAULTS; round++) {
    await sleep(2000 + random.below(8000))
    // The fault often comes in the middle of the change.
    const changed = random.below(2) === 0 ? configure((tasks = 1 + random.below(3))) : undefined
    await sleep(random.below(100))
    const node = nodes[random.below(nodes.length)]
    const [own, others] = [[node?.name ?? ''], nodes.filter((each) => each !== node).map(({ name }) => name)]
    const fault = [
      { begin: () => node?.kill(), end: () => node?.start() },
      { begin: () => node?.pause(), end: () => node?.resume() },
      { begin: () => simulation.network.partition(own, others), end: () => simulation.network.heal() },
    ][random.below(3)]
    fault?.begin()
    await sleep(random.below(LONGEST_FAULT_MS))
    fault?.end()
    await changed
  }
  while (
    !isCopied() ||
    `${await states('in')},${await states('out')}` !==
      Array(tasks + 3)
        .fill('RUNNING')
        .join()
  )
    await sleep(2000)
}
