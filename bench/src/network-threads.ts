// `node bench/src/network-threads.ts [CHECKOUT] [--mode always] [--pairs N] [--rows name,…]`: TLS
// on a node of this build, beside one of another checkout or one without network threads
// (ADR 0066). The nodes and the generator share all cores.
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { createSecureContext } from 'node:tls'
import { parseArgs } from 'node:util'
import { batch } from '../../tests/harness/wire/batch.ts'
import { requestFrame } from '../../tests/harness/wire/exchange.ts'
import { buildGenerator } from './generator.ts'
import { compareInPairs } from './pairs.ts'
import { SecuredSession } from './security/secured-session.ts'
import { TlsPeer } from './security/tls-peer.ts'
import type { Measures } from './session.ts'
import { median } from './table.ts'
import { touchMemory } from './touched-memory.ts'

const PARTITIONS = 4
const RECORD_BYTES = 1000
const TURN_BYTES = 120e6
const FETCH_BYTES = 1024 * 1024

/** One turn of a row. `run` is measured, and resolves to the work that it has done, in units. */
interface Turn {
  run(): Promise<number>
  check?(): Promise<void>
}

interface Row {
  readonly unit: string
  prepare(side: Side, topic: string): Promise<Turn>
}

class Side {
  readonly session: SecuredSession
  /** A connection from the time before any load. */
  early: TlsPeer | undefined
  readonly #secureContext
  readonly #peers: TlsPeer[] = []

  constructor(session: SecuredSession) {
    this.session = session
    this.#secureContext = createSecureContext({
      ca: readFileSync(join(session.node.dir, 'ca.pem')),
    })
  }

  connect(): Promise<TlsPeer> {
    return TlsPeer.open(this.session.ports.tls, this.#secureContext)
  }

  /** Opens connections for one turn. */
  async peers(count: number): Promise<TlsPeer[]> {
    const peers = await Promise.all(Array.from({ length: count }, () => this.connect()))
    this.#peers.push(...peers)
    return peers
  }

  endTurn(): void {
    for (const peer of this.#peers.splice(0)) peer.close()
  }

  get mainThreadSeconds(): number {
    const { pid } = this.session.node
    return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8')) / 1e9
  }
}

function produceFrames(name: string, perBatch: number, bytes = RECORD_BYTES): Uint8Array[] {
  const records = batch({
    baseTimestamp: Date.now(),
    records: Array.from({ length: perBatch }, () => ({ value: 'x'.repeat(bytes) })),
  })
  return Array.from({ length: PARTITIONS }, (_, index) =>
    requestFrame('Produce', 9, {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name, partitionData: [{ index, records }] }],
    }),
  )
}

const produce = (perBatch: number, isEarly = false): Row => ({
  unit: 'GB',
  async prepare(side, topic) {
    const peers = isEarly && side.early ? [side.early] : await side.peers(2)
    const frames = produceFrames(topic, perBatch)
    const times = Math.round(TURN_BYTES / RECORD_BYTES / perBatch / peers.length)
    const records = times * perBatch * peers.length
    await touchMemory(200)
    return {
      async run() {
        await Promise.all(peers.map((peer) => peer.replay(frames, times, 5)))
        return (records * RECORD_BYTES) / 1e9
      },
      check: () => side.session.mustHold(topic, PARTITIONS, records),
    }
  },
})

const consume: Row = {
  unit: 'GB',
  async prepare(side, topic) {
    const peers = await side.peers(2)
    await peers[0]?.replay(produceFrames(topic, 100), 12 * PARTITIONS, 5)
    const frames = Array.from({ length: PARTITIONS }, (_, partition) =>
      requestFrame('Fetch', 12, {
        replicaId: -1,
        minBytes: 1,
        maxBytes: FETCH_BYTES,
        sessionEpoch: -1,
        topics: [{ topic, partitions: [{ partition, partitionMaxBytes: FETCH_BYTES }] }],
      }),
    )
    const times = Math.round(TURN_BYTES / FETCH_BYTES)
    return {
      async run() {
        const sizes = await Promise.all(peers.map((peer) => peer.replay(frames, times, 1)))
        const bytes = sizes.reduce((sum, size) => sum + size)
        if (bytes < 0.9 * FETCH_BYTES * times * peers.length) throw new Error('records are missing')
        return bytes / 1e9
      },
    }
  },
}

const small = (connections: number): Row => ({
  unit: 'million',
  async prepare(side, topic) {
    const peers = await side.peers(connections)
    const frames = produceFrames(topic, 1, 100)
    const requests = 3200
    return {
      async run() {
        await Promise.all(peers.map((peer) => peer.replay(frames, requests / connections, 1)))
        return requests / 1e6
      },
      check: () => side.session.mustHold(topic, PARTITIONS, requests),
    }
  },
})

const handshakes: Row = {
  unit: 'thousand',
  async prepare(side) {
    const frames = [requestFrame('ApiVersions', 0, {})]
    const [clients, times] = [30, 10]
    const reconnect = async (): Promise<void> => {
      for (let index = 0; index < times; index++) {
        const peer = await side.connect()
        await peer.replay(frames, 1, 1)
        peer.close()
      }
    }
    return {
      async run() {
        await Promise.all(Array.from({ length: clients }, reconnect))
        return (clients * times) / 1e3
      },
    }
  },
}

// Small requests come first, while the node has seen no load. The warm-up of a later row is the
// load under which the connections of its turns are accepted.
const rows = new Map([
  ['small-1', small(1)],
  ['small-32', small(32)],
  ['produce-16k', produce(16)],
  ['produce-128k', produce(128)],
  ['produce-1m', produce(1000)],
  ['produce-early', produce(128, true)],
  ['consume', consume],
  ['handshakes', handshakes],
])

let turns = 0

async function measure(side: Side, row: Row): Promise<Measures> {
  const topic = `t-${turns++}`
  await side.session.createTopic(topic, PARTITIONS)
  const turn = await row.prepare(side, topic)
  const { result, cpuSeconds } = await side.session.measured(async () => {
    const [mainSeconds, startMs] = [side.mainThreadSeconds, performance.now()]
    const units = await turn.run()
    const seconds = (performance.now() - startMs) / 1000
    return { units, seconds, mainSeconds: side.mainThreadSeconds - mainSeconds }
  })
  await turn.check?.()
  side.endTurn()
  await side.session.deleteTopic(topic, 30)
  return {
    [`main thread, CPU s/${row.unit}`]: result.mainSeconds / result.units,
    [`all threads, CPU s/${row.unit}`]: cpuSeconds / result.units,
    [`${row.unit}/s`]: result.units / result.seconds,
  }
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    mode: { type: 'string', default: 'under-load' },
    pairs: { type: 'string', default: '4' },
    rows: { type: 'string', default: [...rows.keys()].join() },
  },
})
const [checkout] = positionals
const pairs = Number(values.pairs)
const wanted = values.rows.split(',')
if (!(pairs >= 1) || !wanted.every((name) => rows.has(name))) {
  console.error(
    `usage: node bench/src/network-threads.ts [CHECKOUT] [--mode always] [--pairs 4] [--rows ${[...rows.keys()].join()}]`,
  )
  process.exit(2)
}

const generator = await buildGenerator()
const open = (mode: string | undefined, folder?: string): Promise<SecuredSession> =>
  SecuredSession.open(
    'samsa',
    generator,
    { quick: true, pinned: false },
    {
      ...(folder !== undefined && { checkout: resolve(folder) }),
      settings: {
        'log.segment.delete.delay.ms': '0',
        ...(mode !== undefined && { 'network.threads.mode': mode }),
      },
    },
  )
await using before = await open(checkout === undefined ? 'never' : undefined, checkout)
await using now = await open(values.mode)
const sides = [new Side(before), new Side(now)] as const
for (const side of sides) side.early = await side.connect()

console.log('| row | measure | other | this build | ratio | 95 % interval |')
console.log('|---|---|---|---|---|---|')
for (const [name, row] of rows) {
  if (!wanted.includes(name)) continue
  const results = new Map(sides.map((side): [Side, Measures[]] => [side, []]))
  const ratios = await compareInPairs(sides, pairs, async (side) => {
    const measures = await measure(side, row)
    results.get(side)?.push(measures)
    return measures
  })
  for (const [what, { median: ratio, low, high }] of ratios) {
    const medians = [...results.values()].map((all) =>
      median(all.slice(-pairs).map((measures) => measures[what] ?? Number.NaN)).toPrecision(3),
    )
    const interval = `${low.toFixed(2)}-${high.toFixed(2)}`
    console.log(`| ${[name, what, ...medians, ratio.toFixed(2), interval].join(' | ')} |`)
  }
}
for (const side of sides) side.early?.close()
