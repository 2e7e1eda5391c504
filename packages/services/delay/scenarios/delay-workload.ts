// Producers send delayed records, also in transactions. Each must be delivered once, not early, and
// in order.
import assert from 'node:assert/strict'
import { Admin, Cluster, Producer } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { Record } from '@samsa/protocol'
import { enableDelays, listWaiting } from '../src/index.ts'
import { RemoteLog } from '../src/remote-log.ts'

const PARTITIONS = [0, 1]
const DELAYS_MS = [0, 50, 2000, 6000, 12_000]
const FAR_MS = 86_400_000
const MAX_BYTES = 3000
/** So small that records are evicted, and chunks are read again. */
export const LIMITS = { memoryBytes: 8000, batchBytes: 2000, chunkBytes: 1000, soonMs: 4000 }

interface Sent {
  readonly delayMs: number
  readonly isLarge: boolean
  outcome: 'acknowledged' | 'aborted' | 'unknown'
  offset?: number
}

/**
 * The clocks of the brokers. If they are wrong, timestamps show neither whether a record came early
 * nor in which order records were due.
 */
type Clocks = 'exact' | 'wrong'

/** `suffer` resolves when the faults are over. The caller runs the schedulers. */
export async function playDelays(
  options: ClusterOptions,
  clocks: Clocks,
  suffer: () => Promise<void>,
): Promise<void> {
  const cluster = new Cluster(options)
  await createTopic(cluster)
  const sent = new Map<string, Sent>()
  const load = new AbortController()
  const writers = [
    write(options, sent, load.signal, undefined),
    write(options, sent, load.signal, 'writer'),
  ]
  await suffer()
  load.abort()
  await Promise.all(writers)
  await sleep(options.world.clock, clocks === 'exact' ? 25_000 : 45_000)
  await check(cluster, sent, clocks)
}

/** The topic rejects large records that its queue accepts. Its timestamps are the brokers'. */
async function createTopic(cluster: Cluster): Promise<void> {
  const admin = new Admin(cluster)
  await admin.createTopics([
    {
      name: 'jobs',
      partitions: PARTITIONS.length,
      configs: { 'message.timestamp.type': 'LogAppendTime' },
    },
  ])
  await cluster.retrying('the topic', () => enableDelays(cluster, 'jobs'))
  const configs = [
    { name: 'max.message.bytes', operation: 'SET', value: String(MAX_BYTES) },
  ] as const
  await admin.incrementalAlterConfigs([{ type: 'TOPIC', name: 'jobs', configs }])
}

async function write(
  options: ClusterOptions,
  sent: Map<string, Sent>,
  signal: AbortSignal,
  transactionalId: string | undefined,
): Promise<void> {
  const { random, clock } = options.world
  const open = async (): Promise<Producer> => {
    const producer = new Producer(
      new Cluster(options),
      transactionalId === undefined ? {} : { transactionalId, transactionTimeoutMs: 10_000 },
    )
    if (transactionalId !== undefined) await producer.initTransactions()
    return producer
  }
  for (
    let producer: Producer | undefined;
    !signal.aborted;
    await sleep(clock, random.below(3000))
  ) {
    const round: Sent[] = []
    const send = async (using: Producer): Promise<void> => {
      const delayMs =
        random.below(40) === 0 ? FAR_MS : (DELAYS_MS[random.below(DELAYS_MS.length)] ?? 0)
      const sentRecord: Sent = { delayMs, isLarge: random.below(30) === 0, outcome: 'unknown' }
      const key = String(sent.size)
      sent.set(key, sentRecord)
      round.push(sentRecord)
      const headers = [{ key: 'delay-ms', value: String(delayMs) }]
      sentRecord.offset = (
        await using.send({
          topic: 'jobs.delayed',
          key,
          value: 'x'.repeat(sentRecord.isLarge ? MAX_BYTES : 10),
          headers,
        })
      ).offset
    }
    try {
      const using = (producer ??= await open())
      const isAborted = transactionalId !== undefined && random.below(3) === 0
      if (transactionalId !== undefined) using.beginTransaction()
      await Promise.all(Array.from({ length: 1 + random.below(12) }, () => send(using)))
      if (transactionalId !== undefined)
        await (isAborted ? using.abortTransaction() : using.commitTransaction())
      for (const sentRecord of round) sentRecord.outcome = isAborted ? 'aborted' : 'acknowledged'
    } catch {
      producer = undefined
    }
  }
}

async function readRecords(cluster: Cluster, topic: string, partition: number): Promise<Record[]> {
  const log = new RemoteLog(cluster, { topic, partition, connection: '' })
  const records: Record[] = []
  for await (const fetched of log.range(0, await log.offsetAt('latest')))
    records.push(...fetched.records())
  return records
}

/** It reads with read_uncommitted, which would show the duplicates of aborted transactions. */
async function check(
  cluster: Cluster,
  sent: ReadonlyMap<string, Sent>,
  clocks: Clocks,
): Promise<void> {
  // First, because a scheduler may still catch up. In the other order a record that it delivers
  // meanwhile would be in neither list.
  const waiting = new Set(
    (await listWaiting(cluster, 'jobs', sent.size)).flatMap(({ first }) =>
      first.map(({ key }) => key ?? ''),
    ),
  )
  const seen = new Set<string>()
  const see = (record: Record, isRejected: boolean): Sent => {
    const key = String(record.key)
    const origin = sent.get(key) ?? assert.fail(`record ${key} was not sent`)
    assert.ok(!seen.has(key), `record ${key} was delivered twice`)
    assert.notEqual(origin.outcome, 'aborted', `record ${key} was aborted`)
    assert.equal(origin.isLarge, isRejected, `record ${key} is in the wrong topic`)
    const mayBeDue =
      isRejected || clocks === 'wrong' || record.timestamp >= Number(record.headers[0]?.value)
    assert.ok(mayBeDue && origin.delayMs < FAR_MS, `record ${key} came early`)
    seen.add(key)
    return origin
  }
  for (const partition of PARTITIONS) {
    const lastOffsets = new Map<number, number>()
    for (const [index, record] of (await readRecords(cluster, 'jobs', partition)).entries()) {
      const { delayMs, offset = lastOffsets.get(delayMs) ?? -1 } = see(record, false)
      assert.equal(record.offset, index, 'the offsets of the topic have a gap')
      assert.ok(
        clocks === 'wrong' || offset >= (lastOffsets.get(delayMs) ?? -1),
        `record ${String(record.key)} was overtaken by one with the same delay`,
      )
      lastOffsets.set(delayMs, offset)
    }
  }
  if ((await new Admin(cluster).listTopics()).some(({ name }) => name === 'jobs.delayed.refused'))
    for (const record of await readRecords(cluster, 'jobs.delayed.refused', 0)) see(record, true)
  for (const key of waiting)
    assert.ok(seen.has(key) || sent.get(key)?.delayMs === FAR_MS, `record ${key} still waits`)
  for (const [key, { outcome }] of sent)
    assert.ok(
      outcome !== 'acknowledged' || seen.has(key) || waiting.has(key),
      `record ${key} is lost`,
    )
  assert.ok(seen.size > 10, `only ${seen.size} records were delivered`)
}
