import { startNode } from '@samsa/broker'
import { BrokerConfig } from '@samsa/config'
import type { Network, World } from '@samsa/ports'
import { nodeSettings, simLogging, Simulation } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { DelayScheduler } from '../src/index.ts'
import type { SchedulerOptions } from '../src/index.ts'

export const BOOTSTRAP = 'node1:9092,node2:9092,node3:9092'
const CONFIG = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'replica.fetch.wait.max.ms': '5000',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
}

/** Two schedulers, and either three brokers with a controller, or one node. */
export class SimulatedCluster {
  readonly simulation: Simulation
  readonly brokers: readonly SimNode[]
  /** They are not started yet. */
  readonly schedulers: readonly SimNode[]
  #trap: { requests: number; readonly spring: (node: SimNode) => void } | undefined

  constructor(
    seed: number,
    brokerCount: 1 | 3,
    options: Partial<SchedulerOptions>,
    print?: (line: string) => void,
  ) {
    const simulation = (this.simulation = new Simulation({ seed }))
    const loggingOf = (name: string): ReturnType<typeof simLogging> =>
      simLogging(print && ((line) => print(`${name} ${line}`)))
    const nodes = (brokerCount === 1 ? [1] : [1, 2, 3, 4]).map((id) => {
      const config = new BrokerConfig(
        new Map(Object.entries({ ...CONFIG, ...nodeSettings(id, brokerCount) })),
      )
      const parts = {
        config,
        logging: loggingOf(`node${id}`),
        newClusterId: 'c2ltdWxhdGVkLW5vZGVzMQ',
      }
      return simulation.node(`node${id}`, (world) => startNode({ world, ...parts }).ready)
    })
    for (const node of nodes) node.start()
    this.brokers = nodes.slice(0, brokerCount)
    this.schedulers = ['a', 'b'].map((name) =>
      simulation.node(name, (world, node) => {
        const cluster = {
          world: { ...world, network: this.#watched(world, node) },
          bootstrapServers: BOOTSTRAP,
        }
        void new DelayScheduler({ cluster, logger: loggingOf(name).logger('delays'), ...options })
      }),
    )
  }

  /**
   * Resolves to the scheduler that has just sent the last of so many requests. A fault at a random
   * time would rarely meet a delivery.
   */
  afterRequests(requests: number): Promise<SimNode> {
    return new Promise((spring) => (this.#trap = { requests, spring }))
  }

  async run(workload: (world: World) => Promise<void>): Promise<void> {
    let isDone = false
    this.simulation
      .node('client', (world) => workload(world).then(() => void (isDone = true)))
      .start()
    if (!(await this.simulation.until(() => isDone, 900_000)))
      throw new Error('The client did not finish')
  }

  #watched({ network }: World, node: SimNode): Network {
    const connect: Network['connect'] = (address, handler) => {
      const connection = network.connect(address, handler)
      const write = connection.write.bind(connection)
      connection.write = (...args) => {
        const trap = this.#trap
        if (trap !== undefined) trap.requests--
        if (trap?.requests === 0) this.simulation.after(0, () => trap.spring(node))
        return write(...args)
      }
      return connection
    }
    return {
      connect,
      listen: (...args) => network.listen(...args),
      tlsContext: (settings) => network.tlsContext(settings),
    }
  }
}
