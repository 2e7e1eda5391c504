// node bench/src/share-groups.ts [--smoke]: share groups on Apache Kafka and on Samsa, in
// alternating rounds, with our client as the generator.
import { Kafka } from '@samsa/client'
import type { ShareConsumer, ShareConsumerConfig } from '@samsa/client'
import { mustRun, sleep } from '../../tests/harness/children.ts'
import { BrokerNode } from '../../tests/harness/nodes.ts'
import { readUsage } from './process-tree.ts'

const isSmoke = process.argv.includes('--smoke')
const BACKLOG = isSmoke ? 60_000 : 3_000_000
const ROUND_MS = isSmoke ? 300 : 2000
const ROUNDS = isSmoke ? 1 : 3
/** The JVM needs these to warm up. */
const WARM_UP_ROUNDS = { kafka: 12, samsa: isSmoke ? 0 : 2 }
const PARTITIONS = 6
const MEMBERS = 8
const settings = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '6',
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.assignment.interval.ms': '0',
}

type Figures = Record<string, number>

class Side {
  readonly node: BrokerNode
  readonly kafka: Kafka
  readonly rounds: Figures[] = []
  #groups = 0

  constructor(node: BrokerNode) {
    this.node = node
    this.kafka = new Kafka({ bootstrapServers: node.bootstrap })
  }

  async fill(): Promise<void> {
    ;(
      await this.kafka
        .admin()
        .createTopics(['backlog', 'live'].map((name) => ({ name, partitions: PARTITIONS })))
    ).all()
    await using producer = this.kafka.producer({ batchSize: 16_384 })
    const value = Buffer.alloc(100, 'x')
    for (let sent = 0; sent < BACKLOG; sent += 6000) {
      await producer.sendBatch(
        'backlog',
        Array.from({ length: 6000 }, (_, at) => ({ partition: at % PARTITIONS, value })),
      )
    }
  }

  async round(): Promise<Figures> {
    const [large, small, live] = await Promise.all([
      this.#join('backlog'),
      this.#join('backlog', { maxPollRecords: 10, shareAcquireMode: 'record_limit' }),
      this.#join('live'),
    ])
    const figures = {
      ...(await this.#drain('500 a fetch', large)),
      ...(await this.#drain('10 a fetch', small)),
      ...(await this.#tail(live)),
    }
    await Promise.all([...large, ...small, ...live].map((member) => member.close()))
    return figures
  }

  async #join(topic: string, config: ShareConsumerConfig = {}): Promise<ShareConsumer[]> {
    const groupId = `group${this.#groups++}`
    await using admin = this.kafka.admin()
    const configs = [
      {
        name: 'share.auto.offset.reset',
        operation: 'SET',
        value: topic === 'live' ? 'latest' : 'earliest',
      },
    ] as const
    ;(await admin.incrementalAlterConfigs([{ type: 'GROUP', name: groupId, configs }])).all()
    const members = Array.from({ length: MEMBERS }, () =>
      this.kafka.shareConsumer({ ...config, groupId, checkCrcs: false }).subscribe(topic),
    )
    await sleep(this.#groups <= 3 ? 2000 : 600)
    return members
  }

  /** Each poll accepts the records of the one before. It ends before any partition runs empty. */
  async #drain(name: string, members: readonly ShareConsumer[]): Promise<Figures> {
    const { cpuSeconds } = readUsage(this.node.pid)
    const startMs = performance.now()
    let count = 0
    const consume = async (member: ShareConsumer): Promise<void> => {
      while (count < 0.7 * BACKLOG && performance.now() - startMs < ROUND_MS) {
        const { length } = await member.poll({ timeoutMs: 100 })
        count += length
      }
    }
    await Promise.all(members.map(consume))
    const seconds = (performance.now() - startMs) / 1000
    await Promise.all(members.map((member) => member.commit()))
    return {
      [`${name}, records/s`]: count / seconds,
      [`${name}, broker CPU s per million`]:
        ((readUsage(this.node.pid).cpuSeconds - cpuSeconds) * 1e6) / count,
    }
  }

  /**
   * One record each millisecond: the times from sending it to its delivery, and to the confirmation
   * of its acknowledgement.
   */
  async #tail(members: readonly ShareConsumer[]): Promise<Figures> {
    await using producer = this.kafka.producer({ lingerMs: 0 })
    const delivered: number[] = []
    const confirmed: number[] = []
    const startMs = performance.now() + 300
    const consume = async (member: ShareConsumer): Promise<void> => {
      while (performance.now() < startMs + ROUND_MS + 100) {
        const sentMs = (await member.poll({ timeoutMs: 100 }))
          .map(({ value }) => Number(String(value)))
          .filter((timeMs) => timeMs > startMs)
        for (const timeMs of sentMs) delivered.push(performance.now() - timeMs)
        await member.commit()
        for (const timeMs of sentMs) confirmed.push(performance.now() - timeMs)
      }
    }
    const work: Promise<unknown>[] = members.map(consume)
    while (performance.now() < startMs + ROUND_MS) {
      work.push(
        producer.send({
          topic: 'live',
          partition: work.length % PARTITIONS,
          value: `${performance.now()}`,
        }),
      )
      await sleep(1)
    }
    await Promise.all(work)
    return {
      'delivery, p50 ms': quantile(delivered, 0.5),
      'delivery, p99 ms': quantile(delivered, 0.99),
      'confirmation, p99 ms': quantile(confirmed, 0.99),
    }
  }
}

function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? NaN
}

const sides: Side[] = []
try {
  for (const target of isSmoke ? (['samsa'] as const) : (['kafka', 'samsa'] as const)) {
    const side = new Side(await BrokerNode.start(target, { settings, heapMb: 1024 }))
    sides.push(side)
    await side.fill()
    for (let round = 0; round < WARM_UP_ROUNDS[target]; round++) await side.round()
    await mustRun('taskset', ['-apc', '0', `${side.node.pid}`])
  }
  await mustRun('taskset', ['-apc', '1', `${process.pid}`])
  for (let round = 0; round < ROUNDS; round++)
    for (const side of sides) side.rounds.push(await side.round())
  console.log(`| | ${sides.map(({ node }) => node.target).join(' | ')} | ratio of medians |`)
  for (const name of Object.keys(sides[0]?.rounds[0] ?? {})) {
    const values = sides.map(({ rounds }) =>
      rounds.map((figures) => Number(figures[name]?.toPrecision(3))),
    )
    const [reference = NaN, ours = NaN] = values.map((value) => quantile(value, 0.5))
    console.log(
      `| ${name} | ${values.map((value) => value.join(', ')).join(' | ')} | ${(ours / reference).toFixed(2)} |`,
    )
  }
} finally {
  for (const { kafka, node } of sides) {
    await kafka.close()
    await node.kill()
    node.remove()
  }
}
