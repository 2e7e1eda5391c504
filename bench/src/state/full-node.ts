// A node with millions of producers and offsets: its memory, its latency beside an empty node's,
// and its restart.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { heapMibFor } from '@samsa/platform/heap-limit'
import { sleep } from '../../../tests/harness/children.ts'
import { BrokerNode } from '../../../tests/harness/nodes.ts'
import type { NodeOptions } from '../../../tests/harness/nodes.ts'
import { readUsage } from '../process-tree.ts'
import { figure } from '../table.ts'
import { liveBytes, PROBE_OPTION } from './live-bytes.ts'
import { repeat, retry, StateClient } from './state-client.ts'
import type { Topic } from './state-client.ts'

const PARTITIONS = 500
/** What a node takes by default in a container of 2 GiB. */
const HEAP_MIB = heapMibFor(2 * 2 ** 30)
/** The checks for expired state run every ten minutes by default. Here each turn has one. */
const TURN_MS = 5000
/** In a single round, the p99 only tells whether a full collection has fallen into it. */
const ROUNDS = 3
const PACE_MS = 2

const ORDERS: Topic = {
  name: 'orders',
  partitions: Array.from({ length: PARTITIONS }, (_, index) => index),
}
const FIRST_PARTITION: Topic = { ...ORDERS, partitions: [0] }

/** Each partition has `batches` from each of `count` producers, and offsets of as many groups. */
interface Side {
  readonly node: BrokerNode
  readonly count: number
  readonly batches: number
}

export async function showFullNode(
  millions: number,
  batches: number,
  options: NodeOptions,
): Promise<void> {
  const full = await prepare((millions * 1e6) / PARTITIONS, batches, options)
  await fill(full)
  await restart(full)
  const empty = await prepare(1, batches, options)
  await fill(empty)
  await empty.node.start()
  await compareLatency(empty, full)
  for (const { node } of [empty, full]) node.remove()
}

async function prepare(count: number, batches: number, options: NodeOptions): Promise<Side> {
  const node = await BrokerNode.prepare('samsa', {
    ...options,
    environment: { NODE_OPTIONS: `${PROBE_OPTION} --max-old-space-size=${HEAP_MIB}` },
    settings: {
      'offsets.topic.num.partitions': '50',
      'offsets.retention.check.interval.ms': `${TURN_MS}`,
      'producer.id.expiration.check.interval.ms': `${TURN_MS}`,
    },
  })
  await node.format()
  return { node, count, batches }
}

/** Starts the node, creates its state, and stops it. */
async function fill({ node, count, batches }: Side): Promise<void> {
  const print = count > 1 ? console.log : () => {}
  await node.start()
  using client = new StateClient(node)
  await client.awaitCoordinators()
  await client.createTopic(ORDERS.name, PARTITIONS)
  const add = async (what: string, work: (n: number) => Promise<unknown>): Promise<void> => {
    const before = readUsage(node.pid).cpuSeconds
    let attempts = 0
    // A node sheds a burst of new state while its heap is nearly full of garbage.
    await repeat(count, 4, (n) =>
      retry(() => {
        attempts++
        return work(n)
      }),
    )
    const seconds = figure(readUsage(node.pid).cpuSeconds - before)
    print(`${count * PARTITIONS} ${what}: ${seconds} s of CPU, ${attempts - count} retries`)
  }
  await add('producer entries', async (n) => {
    for (let sequence = 0; sequence < batches; sequence++) await client.produce(ORDERS, n, sequence)
  })
  await add('offsets', (n) => client.commit(`app-${n}`, ORDERS, n))
  print(`filled: ${await describeMemory(node)}`)
  const stoppedMs = performance.now()
  assert.equal(await node.stop(120_000), 0)
  print(`stops in ${figure((performance.now() - stoppedMs) / 1000)} s`)
}

async function describeMemory(node: BrokerNode): Promise<string> {
  const status = readFileSync(`/proc/${node.pid}/status`, 'utf8')
  const mib = (name: string): string =>
    figure(Number(new RegExp(`${name}:\\s*(\\d+)`).exec(status)?.[1]) / 1024)
  const live = figure((await liveBytes(node)) / 2 ** 20)
  return `${mib('VmRSS')} MiB resident, at most ${mib('VmHWM')}; ${live} MiB live`
}

async function compareLatency(empty: Side, full: Side): Promise<void> {
  const ofEmpty: number[] = []
  const ofFull: number[] = []
  const [emptyTurn, fullTurn] = [turnsOf(empty), turnsOf(full)]
  await Promise.all([emptyTurn([]), fullTurn([])])
  for (let round = 0; round < ROUNDS; round++) {
    for (const side of [empty, full, full, empty])
      await (side === full ? fullTurn(ofFull) : emptyTurn(ofEmpty))
  }
  for (const fraction of [0.5, 0.99, 0.999, 1]) {
    const [a, b] = [percentile(ofEmpty, fraction), percentile(ofFull, fraction)]
    const name = fraction === 1 ? 'longest' : `p${fraction * 100}`
    console.log(`${name}: empty ${figure(a)} ms, full ${figure(b)} ms, ratio ${figure(b / a)}`)
  }
  console.log(`at the end: ${await describeMemory(full.node)}`)
}

function percentile(values: readonly number[], fraction: number): number {
  return values.toSorted((a, b) => a - b)[Math.ceil(values.length * fraction) - 1] ?? Number.NaN
}

/**
 * Produces and commits in turn, as producers and groups from all over the state. Requests leave at
 * a fixed pace without waiting for responses, so that a pause counts for all that it delays.
 */
function turnsOf({ node, count, batches }: Side): (latencies: number[]) => Promise<void> {
  const sequences = new Map<number, number>()
  return async (latencies) => {
    using client = new StateClient(node)
    await client.awaitCoordinators()
    const produce = (n: number): Promise<number> => {
      const sequence = sequences.get(n) ?? batches
      sequences.set(n, sequence + 1)
      return client.produce(FIRST_PARTITION, n, sequence)
    }
    const requests: Promise<unknown>[] = []
    for (const endMs = performance.now() + TURN_MS; performance.now() < endMs;) {
      const n = (requests.length * 7919) % count
      const sentMs = performance.now()
      const request: Promise<unknown> =
        requests.length % 2 === 0 ? produce(n) : client.commit(`app-${n}`, FIRST_PARTITION, n)
      requests.push(request.then(() => latencies.push(performance.now() - sentMs)))
      await sleep(PACE_MS)
    }
    await Promise.all(requests)
  }
}

async function restart({ node, count, batches }: Side): Promise<void> {
  const startedMs = performance.now()
  const since = (): string => figure((performance.now() - startedMs) / 1000)
  await node.start()
  using client = new StateClient(node)
  using other = new StateClient(node)
  const offset = await retry(() => other.produce(FIRST_PARTITION, count - 1, batches - 1))
  assert.ok(offset <= count * batches, 'a repeated batch is recognized')
  console.log(`accepts records ${since()} s after the next start`)

  const loading = { isDone: false }
  const loaded = client.awaitCoordinators().finally(() => (loading.isDone = true))
  const latencies: number[] = []
  do {
    const sentMs = performance.now()
    await other.produce(FIRST_PARTITION, -1, -1)
    latencies.push(performance.now() - sentMs)
    await sleep(PACE_MS)
  } while (!loading.isDone)
  await loaded
  const [median, p99] = [0.5, 0.99].map((fraction) => figure(percentile(latencies, fraction)))
  console.log(`has all offsets after ${since()} s; produce meanwhile: p50 ${median}, p99 ${p99} ms`)
  for (let n = count - 1; n >= 0; n -= 97)
    assert.deepEqual(await client.offsets(`app-${n}`), Array.from(ORDERS.partitions).fill(n))
  console.log(`restarted: ${await describeMemory(node)}`)
}
