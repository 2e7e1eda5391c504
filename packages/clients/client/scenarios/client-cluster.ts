import { startNode } from '@samsa/broker'
import type { Node } from '@samsa/broker'
import { BrokerConfig } from '@samsa/config'
import type { LoggerLevels, World } from '@samsa/ports'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { present } from '@samsa/stdx'
import { Kafka } from '../src/index.ts'
import type { KafkaConfig } from '../src/index.ts'

/** A simulation with a broker on one machine and clients on others. */
export class ClientCluster {
  readonly simulation: Simulation
  readonly broker: SimNode
  #node: Node | undefined
  #life = 0
  #clients = 0
  /** The logger for the warnings of clients. */
  readonly logging: LoggerLevels

  constructor(
    seed: number,
    print?: (line: string) => void,
    settings: Readonly<Record<string, string>> = {},
  ) {
    this.simulation = new Simulation({ seed })
    this.logging = simLogging(print)
    const config = new BrokerConfig(
      new Map(
        Object.entries({
          ...SINGLE_NODE,
          'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
          'log.dirs': '/data/a',
          'log.segment.bytes': '1048576',
          'offsets.topic.num.partitions': '2',
          'transaction.state.log.num.partitions': '2',
          'share.coordinator.state.topic.replication.factor': '1',
          'share.coordinator.state.topic.num.partitions': '2',
          'group.initial.rebalance.delay.ms': '0',
          ...settings,
        }),
      ),
    )
    this.broker = this.simulation.node('broker', async (world, machine) => {
      this.#life = machine.starts
      this.#node = startNode({
        world,
        config,
        logging: simLogging(print),
        http: { host: 'broker', port: 8080 },
      })
      await this.#node.ready
    })
    this.broker.start()
  }

  /** Starts a further broker, which is no controller, and advances the time until it is ready. */
  async addBroker(id: number): Promise<SimNode> {
    const settings = {
      ...SINGLE_NODE,
      'process.roles': 'broker',
      'node.id': `${id}`,
      listeners: `PLAINTEXT://broker${id}:9092`,
    }
    const config = new BrokerConfig(new Map(Object.entries(settings)))
    const newClusterId = present(this.#node?.clusterId, 'the first broker is ready')
    let isReady = false
    const machine = this.simulation.node(`broker${id}`, async (world) => {
      await startNode({ world, config, logging: this.logging, newClusterId }).ready
      isReady = true
    })
    machine.start()
    if (!(await this.simulation.until(() => isReady, 60_000)))
      throw new Error(`broker ${id} did not become ready`)
    return machine
  }

  /** Advances the time until the broker is ready. */
  async ready(): Promise<void> {
    const isReady = await this.simulation.until(
      () =>
        this.broker.isRunning && this.#life === this.broker.starts && this.#node?.isReady === true,
      60_000,
    )
    if (!isReady) throw new Error('the broker did not become ready')
  }

  /**
   * Starts the program of a client on a new machine. The returned function states whether it has
   * finished.
   */
  start(
    workload: (kafka: (config?: Partial<KafkaConfig>) => Kafka, world: World) => Promise<void>,
  ): () => boolean {
    let isDone = false
    const machine = this.simulation.node(`client${this.#clients++}`, async (world) => {
      await workload(
        (config = {}) =>
          new Kafka({
            bootstrapServers: 'broker:9092',
            requestTimeoutMs: 2000,
            logger: this.logging.logger('client'),
            ...config,
            world,
          }),
        world,
      )
      isDone = true
    })
    machine.start()
    return () => isDone
  }

  /** Runs the program of a client to its end, in simulated time. */
  async client(
    workload: (kafka: (config?: Partial<KafkaConfig>) => Kafka, world: World) => Promise<void>,
  ): Promise<void> {
    const isDone = this.start(workload)
    if (!(await this.simulation.until(isDone, 600_000)))
      throw new Error('the client did not come to an end')
  }
}
