// `node bench/src/small-services.ts [--against CHECKOUT] [--kafka] [--partitions 12,1200,6000]
// [--rate 300] [--warm-up 30] [--seconds 30] [--rounds 2] [--sources] [--profile FOLDER]`: three
// nodes serve 30 producers of single records and two groups of three, all of franz-go.
import { resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { franzServices } from '../../tests/harness/artifacts.ts'
import { exited, start } from '../../tests/harness/children.ts'
import { Cluster } from '../../tests/harness/cluster.ts'
import { profileOptions, toggleProfile } from './fleet/profile.ts'
import { compareSides, prepareSides, SIDE_OPTIONS } from './fleet/sides.ts'
import type { Figures, Side } from './fleet/sides.ts'
import { readUsage } from './process-tree.ts'

const TOPICS = ['a', 'b', 'c', 'd', 'e', 'f']

const { values } = parseArgs({
  options: {
    ...SIDE_OPTIONS,
    partitions: { type: 'string', default: '12,1200,6000' },
    rate: { type: 'string', default: '300' },
    'warm-up': { type: 'string', default: '30' },
    seconds: { type: 'string', default: '30' },
    profile: { type: 'string' },
  },
})
const sizes = values.partitions.split(',').map(Number)
const numbers = [values.rate, values['warm-up'], values.seconds, values.rounds].map(Number)
if (!numbers.every((value) => value >= 1) || sizes.some((size) => size % TOPICS.length !== 0)) {
  console.error(
    `The options take positive numbers, and --partitions multiples of ${TOPICS.length}.`,
  )
  process.exit(2)
}
const generator = await franzServices()

async function measure({ node }: Side, partitions: number): Promise<Figures> {
  const profile = node.target === 'samsa' ? values.profile : undefined
  await using cluster = await Cluster.start([node, node, node], {
    // The members of a group join together, so that it needs one rebalance.
    settings: { 'min.insync.replicas': '2', 'group.initial.rebalance.delay.ms': '300' },
    ...(profile !== undefined && profileOptions(resolve(profile))),
  })
  const perTopic = partitions / TOPICS.length
  await cluster.admin.createTopics(
    TOPICS.map((name) => ({ name, partitions: perTopic, replicationFactor: 3 })),
  )
  await cluster.inSync()
  const load = start(generator, [
    `-brokers=${cluster.bootstrap}`,
    `-topics=${TOPICS.join()}`,
    `-partitions=${perTopic}`,
    `-rate=${values.rate}`,
    `-warm-up=${values['warm-up']}s`,
    `-duration=${values.seconds}s`,
  ])
  load.stderr.pipe(process.stderr)
  const lines = createInterface(load.stdout)[Symbol.asyncIterator]()
  const nextLine = async (): Promise<string> => {
    const { done, value } = await lines.next()
    if (done === true) throw new Error(`the generator has ended with ${await exited(load)}`)
    return value
  }
  const pids = cluster.nodes.map(({ pid }) => pid)
  const sample = async () => {
    await nextLine()
    if (profile !== undefined) pids.forEach(toggleProfile)
    return readUsage(...pids)
  }
  const [before, after] = [await sample(), await sample()]
  const latencies: Figures = JSON.parse(await nextLine())
  if (profile !== undefined) await Promise.all(cluster.nodes.map((member) => member.stop(2000)))
  const cpuMs = 1000 * (after.cpuSeconds - before.cpuSeconds)
  return {
    'CPU, ms per record': cpuMs / (Number(values.rate) * Number(values.seconds)),
    'memory, MiB': after.residentMib,
    ...latencies,
  }
}

using cleanup = new DisposableStack()
await compareSides(await prepareSides(values, cleanup), Number(values.rounds), async (side) => {
  const all: Figures = {}
  for (const partitions of sizes) {
    const figures = await measure(side, partitions)
    console.error(side.name, partitions, JSON.stringify(figures))
    for (const [name, value] of Object.entries(figures))
      all[`${partitions} partitions: ${name}`] = value
  }
  return all
})
