// One round on one broker or cluster: fresh directory, warm-up, then the rows in order.
import { globSync } from 'node:fs'
import { exited, mustRun, run, sleep, start } from '../../tests/harness/children.ts'
import { BrokerNode } from '../../tests/harness/nodes.ts'
import type { NodeOptions, Target } from '../../tests/harness/nodes.ts'
import { Speaker } from '../../tests/harness/wire/exchange.ts'
import type { Body } from '../../tests/harness/wire/exchange.ts'
import type { Generator } from './generator.ts'
import { readUsage } from './process-tree.ts'
import { touchMemory } from './touched-memory.ts'

/** What a row measured: names to numbers, such as `MB/s` and `CPU s/GB`. */
export type Measures = { [name: string]: number }

/** The time that an action took, and the CPU time of the nodes during it. */
export interface Cost {
  seconds: number
  cpuSeconds: number
}

interface LogEnd {
  errorCode: number
  offset: bigint | number
}

export const INITIAL_DELAY_MS = 100
export const OFFSETS_PARTITIONS = 3

export interface SessionOptions {
  quick: boolean
  pinned: boolean
}

export const segmentsOf = (node: BrokerNode, topic: string): string[] =>
  globSync(node.logDirs.map((dir) => `${dir}/${topic}-[0-9]*/*.log`))

export class Session {
  /** The first node. */
  readonly node: BrokerNode
  readonly nodes: readonly BrokerNode[]
  readonly generator: Generator
  readonly options: SessionOptions
  readonly speaker: Speaker

  protected constructor(
    nodes: readonly [BrokerNode, ...BrokerNode[]],
    generator: Generator,
    options: SessionOptions,
  ) {
    const [node] = nodes
    this.node = node
    this.nodes = nodes
    this.generator = generator
    this.options = options
    this.speaker = new Speaker(node.port)
  }

  static async open(
    target: Target,
    generator: Generator,
    options: SessionOptions,
    nodeOptions: NodeOptions = {},
  ): Promise<Session> {
    const node = await BrokerNode.start(target, {
      ...nodeOptions,
      heapMb: 1024,
      prefix: options.pinned ? ['taskset', '-c', '0'] : [],
      // Deleted data must give its pages back before the next row.
      settings: {
        'log.segment.delete.delay.ms': '500',
        // All members of a new group join within it, so that the groups of both brokers form once.
        'group.initial.rebalance.delay.ms': String(INITIAL_DELAY_MS),
        // Otherwise a consumer group waits between two assignments, on both alike.
        'group.consumer.assignment.interval.ms': '0',
        'offsets.topic.num.partitions': String(OFFSETS_PARTITIONS),
        ...nodeOptions.settings,
      },
    })
    return new Session([node], generator, options)
  }

  #pinnedCommand(command: string, args: readonly string[]): [string, string[]] {
    return this.options.pinned ? ['taskset', ['-c', '1', command, ...args]] : [command, [...args]]
  }

  /** Runs a generator program to its end and gives its standard output. */
  async generate(
    program: keyof Generator,
    args: readonly string[],
    timeoutMs = 300_000,
  ): Promise<string> {
    const outcome = await mustRun(...this.#pinnedCommand(this.generator[program], args), {
      timeoutMs,
    })
    return outcome.stdout
  }

  launch(program: keyof Generator, args: readonly string[]) {
    return start(...this.#pinnedCommand(this.generator[program], args))
  }

  /** Measures an action: CPU of the broker's processes and the time it took. */
  async measured<T>(action: () => Promise<T>): Promise<Cost & { result: T }> {
    const before = this.usage().cpuSeconds
    const began = performance.now()
    const result = await action()
    const seconds = (performance.now() - began) / 1000
    return { result, seconds, cpuSeconds: this.usage().cpuSeconds - before }
  }

  /** Creates a topic with a replica on each node, and waits for its leaders. */
  async createTopic(name: string, partitions: number): Promise<void> {
    await this.requestTopic({
      name,
      numPartitions: partitions,
      replicationFactor: this.nodes.length,
    })
    await this.#leaders(name, partitions)
  }

  /** Sends CreateTopics; throws unless it succeeds. */
  async requestTopic(wanted: Body & { name: string }): Promise<void> {
    const response = await this.speaker.ask(
      'CreateTopics',
      7,
      { timeoutMs: 60_000, topics: [wanted] },
      60_000,
    )
    if (typeof response === 'string') throw new Error(`CreateTopics: ${response}`)
    const [topic] = response['topics'] as { errorCode: number; errorMessage: string | null }[]
    if (topic?.errorCode !== 0)
      throw new Error(`CreateTopics ${wanted.name}: ${topic?.errorCode} ${topic?.errorMessage}`)
  }

  async #leaders(name: string, partitions: number): Promise<void> {
    for (let attempt = 0; attempt < 3000; attempt++) {
      const response = await this.speaker.ask(
        'Metadata',
        9,
        { topics: [{ name }], allowAutoTopicCreation: false },
        60_000,
      )
      if (typeof response !== 'string') {
        const [topic] = response['topics'] as {
          partitions: { leaderId: number; errorCode: number }[]
        }[]
        const hasAllLeaders =
          topic?.partitions.length === partitions &&
          topic.partitions.every(
            (partition) => partition.leaderId >= 0 && partition.errorCode === 0,
          )
        if (hasAllLeaders) return
      }
      await sleep(5)
    }
    throw new Error(`${name} got no leaders`)
  }

  /** Throws unless the partitions have so many records together. */
  async mustHold(topic: string, partitions: number, count: number): Promise<void> {
    const held = await this.recordsIn(topic, partitions)
    if (held !== count) throw new Error(`${topic} has ${held} records instead of ${count}`)
  }

  /**
   * Waits until the one node serves each partition. Apache Kafka names a leader before that has
   * opened its log, and prepared requests are not sent again.
   */
  async awaitLogs(topic: string, partitions: number): Promise<void> {
    for (let attempt = 0; attempt < 3000; attempt++) {
      const ends = await this.#listEnds(topic, partitions)
      if (ends.filter(({ errorCode }) => errorCode === 0).length === partitions) return
      await sleep(5)
    }
    throw new Error(`${topic} has partitions that are not served`)
  }

  async recordsIn(topic: string, partitions: number): Promise<number> {
    const ends = await this.#listEnds(topic, partitions)
    return ends.reduce((sum, { offset }) => sum + Number(offset), 0)
  }

  async #listEnds(topic: string, partitions: number): Promise<LogEnd[]> {
    const asked = Array.from({ length: partitions }, (_, partitionIndex) => ({
      partitionIndex,
      timestamp: -1,
    }))
    const response = await this.speaker.ask('ListOffsets', 7, {
      replicaId: -1,
      topics: [{ name: topic, partitions: asked }],
    })
    if (typeof response === 'string') throw new Error(`ListOffsets: ${response}`)
    const [found] = response['topics'] as { partitions: LogEnd[] }[]
    return found?.partitions ?? []
  }

  async deleteTopic(name: string, settleMs = 1500): Promise<void> {
    await this.speaker.ask('DeleteTopics', 6, { timeoutMs: 30_000, topics: [{ name }] }, 60_000)
    await sleep(settleMs)
  }

  /** `rdkafka_performance -P`; throws unless every record was acknowledged. */
  async produce(
    topic: string,
    size: number,
    count: number,
    codec: string,
    extra: readonly string[] = [],
  ): Promise<void> {
    const settings = [
      `bootstrap.servers=${this.node.bootstrap}`,
      'linger.ms=5',
      'queue.buffering.max.messages=1000000',
      'queue.buffering.max.kbytes=1048576',
      ...extra,
    ].flatMap((setting) => ['-X', setting])
    const command = this.#pinnedCommand(this.generator.performance, [
      '-P',
      '-t',
      topic,
      '-s',
      String(size),
      '-c',
      String(count),
      '-a',
      '-1',
      '-z',
      codec,
      '-u',
      ...settings,
    ])
    const outcome = await run(...command, { timeoutMs: 300_000 })
    // Its exit code does not serve: it takes an event that is left in its queue for a record that
    // is not delivered.
    const columns =
      outcome.stdout
        .trim()
        .split('\n')
        .findLast((line) => line.startsWith('|')) ?? ''
    const [, , , , , acknowledged, , , failed] = columns.split('|').map(Number)
    if (acknowledged === count && failed === 0) return
    throw new Error(
      `${count} records were to be written:\n${outcome.stdout.slice(-2000)}\n${outcome.stderr.slice(-2000)}`,
    )
  }

  async consume(
    topic: string,
    partitions: number,
    count: number,
    extra: readonly string[] = [],
  ): Promise<{ bytes: number; seconds: number }> {
    const output = await this.generate('probe', [
      'consume',
      this.node.bootstrap,
      topic,
      String(partitions),
      String(count),
      ...extra.flatMap((setting) => setting.split('=')),
    ])
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the probe's own format
    return JSON.parse(output) as { bytes: number; seconds: number }
  }

  /** Waits for a launched program and gives what it printed. */
  static async output(child: ReturnType<typeof start>): Promise<string> {
    const chunks: Buffer[] = []
    child.stdout.on('data', (chunk: Buffer) => chunks.push(chunk))
    await exited(child)
    await sleep(50)
    return Buffer.concat(chunks).toString()
  }

  /** So that the row does not measure the hypervisor handing out fresh pages. */
  async touchMemory(): Promise<void> {
    await touchMemory(this.options.quick ? 2048 : 5120)
  }

  /**
   * Reads the segments of a topic, so that a reader finds them in the page cache. Some virtual
   * machines evict pages after seconds.
   */
  async cacheTopic(topic: string): Promise<void> {
    const segments = this.nodes.flatMap((node) => segmentsOf(node, topic))
    await mustRun('sh', ['-c', 'cat "$@" "$@" > /dev/null', 'sh', ...segments], {
      timeoutMs: 300_000,
    })
  }

  usage() {
    return readUsage(...this.nodes.map(({ pid }) => pid))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.speaker.end()
    await this.node.stop()
    this.node.remove()
  }
}
