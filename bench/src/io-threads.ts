// `node bench/src/io-threads.ts CHECKOUT|kafka [--pairs N] [--rows name,…] [--connections N]
// [--directories N] [--pinned]`: produce on all cores, beside another checkout of Samsa
// in which `npm ci` has run, or Apache Kafka.
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { buildGenerator } from './generator.ts'
import { compareInPairs } from './pairs.ts'
import { replayProduce } from './replay.ts'
import { Session } from './session.ts'
import { touchMemory } from './touched-memory.ts'

const PARTITIONS = 6

/** A turn takes about a second. 127 records of 1 KiB are a batch of 128 KiB. */
const rows = {
  gzip: { codec: 'gzip', size: 1024, perBatch: 127, times: 4200 },
  zstd: { codec: 'zstd', size: 1024, perBatch: 127, times: 4800 },
  'zstd-16k': { codec: 'zstd', size: 1024, perBatch: 15, times: 18_000 },
  'zstd-1m': { codec: 'zstd', size: 1024, perBatch: 1000, times: 600 },
  'gzip-single': { codec: 'gzip', size: 100, perBatch: 1, times: 30_000 },
  plain: { size: 1024, perBatch: 127, times: 3600 },
  'plain-16k': { size: 1024, perBatch: 15, times: 18_000 },
  single: { size: 100, perBatch: 1, times: 30_000 },
} as const

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    pairs: { type: 'string', default: '8' },
    rows: { type: 'string', default: Object.keys(rows).join() },
    connections: { type: 'string', default: '1' },
    directories: { type: 'string', default: '1' },
    pinned: { type: 'boolean', default: false },
  },
})
const [peer = 'kafka'] = positionals
const connections = Number(values.connections)
const wanted = values.rows.split(',')
if (!(Number(values.pairs) >= 1) || !wanted.every((name) => name in rows)) {
  console.error(`--pairs is a number, and --rows has some of ${Object.keys(rows).join()}`)
  process.exit(2)
}

const mainThreadSeconds = ({ node: { pid } }: Session): number =>
  Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8')) / 1e9

const generator = await buildGenerator()
const options = { quick: true, pinned: values.pinned }
const settings = { 'log.segment.delete.delay.ms': '0' }
const node = { settings, logDirs: Number(values.directories) }
await using other =
  peer === 'kafka'
    ? await Session.open('kafka', generator, options, node)
    : await Session.open('samsa', generator, options, { ...node, checkout: resolve(peer) })
await using ours = await Session.open('samsa', generator, options, node)
let turns = 0
console.log('| measure | this build to the other | 95 % interval |\n|---|---|---|')
for (const [name, row] of Object.entries(rows)) {
  if (!wanted.includes(name)) continue
  const ratios = await compareInPairs([other, ours], Number(values.pairs), async (session) => {
    const topic = `t-${turns++}`
    const replay = { ...row, topic, partitions: PARTITIONS, connections }
    await session.createTopic(topic, PARTITIONS)
    await touchMemory(600)
    const before = mainThreadSeconds(session)
    const { seconds, cpuSeconds } = await replayProduce(session, replay)
    const mainSeconds = mainThreadSeconds(session) - before
    await session.mustHold(topic, PARTITIONS, row.times * row.perBatch)
    await session.deleteTopic(topic, 50)
    return {
      [`${name}, throughput`]: 1 / seconds,
      [`${name}, CPU`]: cpuSeconds,
      ...(peer !== 'kafka' && { [`${name}, CPU of the main thread`]: mainSeconds }),
    }
  })
  for (const [measure, { median, low, high }] of ratios)
    console.log(`| ${measure} | ${median.toFixed(2)} | ${low.toFixed(2)}-${high.toFixed(2)} |`)
}
