// `node bench/src/slow-disks.ts [--rounds N]`: how long clients wait on a node with one ailing disk,
// beside Apache Kafka (ADR 0095). It needs root, loop devices, mkfs.ext4 and a C compiler.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync, existsSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { mustRun, sleep } from '../../tests/harness/children.ts'
import { BrokerNode } from '../../tests/harness/nodes.ts'
import type { Target } from '../../tests/harness/nodes.ts'
import { batch } from '../../tests/harness/wire/batch.ts'
import { Speaker } from '../../tests/harness/wire/exchange.ts'
import type { Body } from '../../tests/harness/wire/exchange.ts'
import { median } from './table.ts'

const AILING_MS = 3000
const TIMEOUT_MS = 60_000
/** Enough rolls at a time to fill Node's thread pool. */
const PARTITIONS = 8

const batchOf = (bytes: number): Uint8Array =>
  batch({ baseTimestamp: Date.now(), records: [{ value: 'x'.repeat(bytes) }] })
/** Each large one begins a segment. */
const [SMALL, LARGE] = [batchOf(100), batchOf(600_000)]

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '4' } } })
await using cleanUp = new AsyncDisposableStack()
const folder = mkdtempSync(join(tmpdir(), 'samsa-slow-disks-'))
cleanUp.defer(() => rmSync(folder, { recursive: true }))
const library = join(folder, 'slow-flush.so')
const source = join(import.meta.dirname, '../c/slow-flush.c')
await mustRun('cc', ['-shared', '-fPIC', '-o', library, source])

async function mountVolume(path: string): Promise<string> {
  mkdirSync(path)
  await mustRun('mkfs.ext4', ['-q', `${path}.img`, '512M'])
  await mustRun('mount', ['-o', 'loop,noatime', `${path}.img`, path])
  cleanUp.defer(async () => void (await mustRun('umount', [path])))
  return path
}

/** A node with the topic `sound` on the machine's disk, and `sick` and its metadata on volumes. */
class Side {
  readonly node: BrokerNode
  readonly home: string

  private constructor(node: BrokerNode, home: string) {
    this.node = node
    this.home = home
  }

  static async start(target: Target): Promise<Side> {
    const home = join(folder, target)
    const [sick, metadata] = [await mountVolume(`${home}-sick`), await mountVolume(`${home}-meta`)]
    const node = await BrokerNode.start(target, {
      settings: {
        'log.dirs': `${home}-sound,${sick}/data`,
        'metadata.log.dir': `${metadata}/data`,
      },
      environment: {
        LD_PRELOAD: library,
        SLOW_FLUSH_PATH: sick,
        SLOW_FLUSH_SWITCH: `${home}-switch`,
        SLOW_FLUSH_MS: String(AILING_MS),
      },
    })
    cleanUp.defer(() => node.kill().then(() => node.remove()))
    const side = new Side(node, home)
    await side.#createTopic('sound', 1, `${home}-sound`)
    await side.#createTopic('sick', PARTITIONS, `${sick}/data`)
    return side
  }

  /** Sends a request on a connection of its own, and throws if the response has an error. */
  async ask(name: string, version: number, body: Body): Promise<void> {
    const speaker = new Speaker(this.node.port)
    const response = await speaker.ask(name, version, body, TIMEOUT_MS)
    speaker.end()
    const text = JSON.stringify(response, (_, value) => (typeof value === 'bigint' ? 0 : value))
    if (typeof response === 'string' || /"errorCode":[^0]/.test(text))
      throw new Error(`${name} on ${this.node.target}: ${text}`)
  }

  produce(name: string, partitions: number, records: Uint8Array): Promise<void> {
    const partitionData = Array.from({ length: partitions }, (_, index) => ({ index, records }))
    const topicData = [{ name, partitionData }]
    return this.ask('Produce', 9, { acks: -1, timeoutMs: TIMEOUT_MS, topicData })
  }

  async #createTopic(name: string, count: number, path: string): Promise<void> {
    const configs = [{ name: 'segment.bytes', value: '1048576' }]
    const topics = [{ name, numPartitions: count, replicationFactor: 1, configs }]
    await this.ask('CreateTopics', 7, { timeoutMs: TIMEOUT_MS, topics })
    await sleep(1500)
    const partitions = Array.from({ length: count }, (_, index) => index)
    await this.ask('AlterReplicaLogDirs', 2, { dirs: [{ path, topics: [{ name, partitions }] }] })
    const hasMoved = (): boolean => partitions.every((at) => existsSync(`${path}/${name}-${at}`))
    for (let attempt = 0; attempt < 300 && !hasMoved(); attempt++) await sleep(100)
    if (!hasMoved()) throw new Error(`${name} did not move to ${path}`)
  }
}

/** The longest of the requests that are sent one after another while the disk ails. */
async function longestWaitMs(request: () => Promise<void>): Promise<number> {
  const untilMs = performance.now() + AILING_MS - 200
  let longestMs = 0
  while (performance.now() < untilMs) {
    const startedMs = performance.now()
    await request()
    longestMs = Math.max(longestMs, performance.now() - startedMs)
    await sleep(20)
  }
  return longestMs
}

async function whileFrozen(volume: string, measure: () => Promise<number>): Promise<number> {
  await mustRun('fsfreeze', ['-f', volume])
  const thawed = sleep(AILING_MS).then(() => mustRun('fsfreeze', ['-u', volume]))
  try {
    return await measure()
  } finally {
    await thawed
  }
}

const roll = (side: Side): Promise<void> => side.produce('sick', PARTITIONS, LARGE)
const produceBeside = (side: Side): Promise<number> =>
  longestWaitMs(() => side.produce('sound', 1, SMALL))
let changes = 0

const rows: Record<string, (side: Side) => Promise<number>> = {
  'a log directory hangs in a roll: produce to the other': (side) =>
    whileFrozen(`${side.home}-sick`, async () => {
      const [waitMs] = await Promise.all([produceBeside(side), roll(side)])
      return waitMs
    }),
  'the metadata directory hangs: produce': (side) =>
    whileFrozen(`${side.home}-meta`, () => produceBeside(side)),
  async 'flushes of a log directory are slow: change a setting'(side) {
    writeFileSync(`${side.home}-switch`, '')
    const change = (): Promise<void> => {
      const configs = [{ name: 'retention.bytes', value: String(1e9 + changes++) }]
      const resources = [{ resourceType: 2, resourceName: 'sound', configs }]
      return side.ask('IncrementalAlterConfigs', 1, { resources })
    }
    const rolled = roll(side)
    const waitMs = await longestWaitMs(change).finally(() => rmSync(`${side.home}-switch`))
    await rolled
    return waitMs
  },
}

const sides = [await Side.start('kafka'), await Side.start('samsa')]
for (const side of sides) {
  // Warms up the JVM, and fills the first segments.
  for (let count = 0; count < 2000; count++) await side.produce('sound', 1, SMALL)
  for (let count = 0; count < 2; count++) await roll(side)
}
console.log('| longest wait, ms | Apache Kafka | Samsa | ratio |\n|---|---|---|---|')
for (const [name, measure] of Object.entries(rows)) {
  const waits = new Map(sides.map((side) => [side, [] as number[]]))
  for (let round = 0; round < Number(values.rounds); round++)
    for (const side of round % 2 === 0 ? sides : sides.toReversed())
      waits.get(side)?.push(await measure(side))
  const [theirs = NaN, ours = NaN] = Array.from(waits.values(), median)
  console.log(
    `| ${name} | ${theirs.toFixed(1)} | ${ours.toFixed(1)} | ${(ours / theirs).toFixed(2)} |`,
  )
}
