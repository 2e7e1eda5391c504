import { isDeepStrictEqual } from 'node:util'
import { readBatches } from '@samsa/protocol'
import type { SimBucket } from '@samsa/sim'
import { assert, present } from '@samsa/stdx'
import type { Partition } from '../../../packages/server/broker/src/replicas/partitions/partition.ts'
import { valueOf } from './clients.ts'
import type { Clients, Workload } from './clients.ts'
import { poll } from './consumers.ts'
import { PARTITIONS } from './topics.ts'
import type { PartitionState, WatchedCluster } from './watched-cluster.ts'

const CHECK_INTERVAL_MS = 100
const SETTLE_MS = 15_000
/** No retention applies to them, and they have no unclean elections. */
const KEPT: ReadonlySet<string> = new Set(['ledger', 'transfers', 'copies', 'dlq.ledger'])

/**
 * Jumps to old records of `ledger`, by offset or by time, and reads a few. They must be what the
 * topic has in the end.
 */
export const coldReader: Workload = {
  topics: ['ledger'],
  start(clients) {
    const reads: { partition: number; offset: number; value: string }[] = []
    clients.start('cold-reader', async ({ kafka, prng, pause, tolerate }) => {
      const consumer = kafka.consumer({
        autoOffsetReset: 'none',
        clientRack: prng.chance(0.5) ? `rack${prng.pick(clients.cluster.plan.brokers)}` : '',
      })
      const admin = kafka.admin()
      const jump = async (partition: number): Promise<void> => {
        const offset = prng.below(clients.cluster.committedOffset('ledger', partition) + 1)
        consumer.assign([{ topic: 'ledger', partition, offset }])
        consumer.seek({ topic: 'ledger', partition }, offset)
        const records = [...(await poll(consumer))]
        for (const [at, record] of records.entries()) {
          assert(
            record.offset === offset + at,
            () =>
              `wrong read: offset ${record.offset} of ledger-${partition} in place of ${offset + at}`,
          )
          reads.push({ partition, offset: record.offset, value: valueOf(record) })
        }
        const [first] = records
        if (first === undefined) return
        for (const found of (
          await admin.listOffsets(
            [{ topic: 'ledger', partition, offset: { atOrAfterMs: first.timestamp } }],
            { timeoutMs: 1000 },
          )
        ).values()) {
          if (found instanceof Error) continue
          // A new leader may not have committed the record yet.
          const isRight =
            found.offset < 0 || (found.offset <= offset && found.timestampMs >= first.timestamp)
          assert(
            isRight,
            () =>
              `wrong search: the time of offset ${offset} of ledger-${partition} leads to ${found.offset}`,
          )
        }
      }
      while (!clients.isCalm) {
        await jump(prng.below(PARTITIONS)).catch(tolerate)
        await pause()
      }
    })
    return (contentsOf) => {
      for (const { partition, offset, value } of reads) {
        const final = contentsOf('ledger')[partition]?.get(offset)
        assert(
          final === value,
          () => `wrong read: offset ${offset} of ledger-${partition} was ${value}, and is ${final}`,
        )
      }
    }
  },
}

/** Compares the replicas with the objects in the store. */
export class TierWatch {
  /** By key. */
  readonly #segments = new Map<string, StoredSegment>()
  /** The results of `#storedEnd`, until the objects of the partition change. */
  readonly #storedEnds = new Map<string, number>()

  constructor(bucket: SimBucket) {
    bucket.changed = (key) => {
      if (!key.endsWith('.log')) return
      const bytes = bucket.objects.get(key)
      const segment = parseSegment(key, bytes ?? new Uint8Array())
      if (bytes === undefined) this.#segments.delete(key)
      else this.#segments.set(key, segment)
      this.#storedEnds.delete(segment.name)
    }
  }

  readonly workload: Workload = {
    topics: [],
    start: ({ cluster }) => {
      const check = (): void => {
        this.#checkNothingIsLost(cluster)
        cluster.simulation.after(CHECK_INTERVAL_MS, check)
      }
      check()
      return () => {}
    },
  }

  /**
   * After the faults the disks and the store must become tidy, and all replicas must serve the same
   * log.
   */
  async finish({ cluster }: Clients): Promise<void> {
    const { simulation } = cluster
    const deadlineMs = simulation.nowMs + SETTLE_MS
    for (
      let problem = this.#untidy(cluster);
      problem !== undefined;
      problem = this.#untidy(cluster)
    ) {
      assert(simulation.nowMs < deadlineMs, () => `no recovery: ${problem}`)
      await simulation.run(300)
    }
    for (const state of tieredPartitions(cluster)) {
      const replicas = state.replicas.map((id) =>
        present(cluster.replicaOf(id, state), 'a replica'),
      )
      const from = Math.max(...replicas.map(({ log }) => log?.logStartOffset ?? 0))
      const views: unknown[] = []
      for (const replica of replicas)
        views.push([
          await readBothTiers(cluster, replica, from),
          KEPT.has(state.topic) && producersOf(replica),
        ])
      assert(
        views.every((view) => isDeepStrictEqual(view, views[0])),
        () =>
          `logs differ: the replicas of ${state.topic}-${state.partition} have\n${views.map((view) => JSON.stringify(view)).join('\n')}`,
      )
    }
  }

  #checkNothingIsLost(cluster: WatchedCluster): void {
    for (const state of cluster.partitions().filter(({ topic }) => KEPT.has(topic))) {
      const storedEnd = this.#storedEnd(`${state.topic}-${state.partition}`)
      for (const id of state.replicas) {
        const { logStartOffset = 0, localLogStartOffset = 0 } = cluster.logOf(id, state) ?? {}
        assert(
          logStartOffset === 0 && localLogStartOffset <= storedEnd,
          () =>
            `record in no tier: ${state.topic}-${state.partition} begins at ${logStartOffset} on node ${id}, locally at ${localLogStartOffset}; the store ends at ${storedEnd}`,
        )
      }
    }
  }

  #untidy(cluster: WatchedCluster): string | undefined {
    const starts = new Map<string, number>()
    for (const state of tieredPartitions(cluster)) {
      const name = `${state.topic}-${state.partition}`
      const topicId = cluster.replicaOf(state.leader, state)?.topicId
      const start = cluster.logOf(state.leader, state)?.logStartOffset ?? 0
      starts.set(`${name}-${topicId}`, start)
      for (const id of state.replicas) {
        const log = cluster.logOf(id, state)
        if (log === undefined || log.logStartOffset < start)
          return `${name} on node ${id} begins before its leader`
        // The segments of a follower may end elsewhere than those of its leader.
        const limitBytes = log.config.localRetentionBytes + 3 * log.config.segmentBytes
        if (log.sizeInBytes > limitBytes)
          return `node ${id} keeps ${log.sizeInBytes} bytes of ${name}`
      }
    }
    const garbage = this.#segments
      .values()
      .find(({ folder, nextOffset }) => nextOffset <= (starts.get(folder) ?? Infinity))
    return garbage && `the store keeps ${garbage.key}`
  }

  /** The offset up to which the store has the partition without a gap. */
  #storedEnd(name: string): number {
    let end = this.#storedEnds.get(name)
    if (end !== undefined) return end
    end = 0
    const segments = [...this.#segments.values()]
      .filter((segment) => segment.name === name)
      .sort((a, b) => a.startOffset - b.startOffset)
    for (const { startOffset, nextOffset } of segments)
      if (startOffset <= end) end = Math.max(end, nextOffset)
    this.#storedEnds.set(name, end)
    return end
  }
}

interface StoredSegment {
  readonly key: string
  readonly folder: string
  readonly name: string
  readonly startOffset: number
  readonly nextOffset: number
}

function parseSegment(key: string, bytes: Uint8Array): StoredSegment {
  const [, folder = '', name = '', start] = present(
    /^((.*)-.{22})\/(\d+)-/.exec(key) ?? undefined,
    'the key of a segment',
  )
  const batches = [...readBatches(bytes)]
  return {
    key,
    folder,
    name,
    startOffset: Number(start),
    nextOffset: batches.at(-1)?.nextOffset ?? 0,
  }
}

function tieredPartitions(cluster: WatchedCluster): PartitionState[] {
  return cluster
    .partitions()
    .filter((state) => cluster.logOf(state.leader, state)?.config.remoteStorageEnable ?? true)
}

/**
 * Each batch with the aborted transactions that overlap it. The batches must have no gaps, and the
 * epochs of the replica's own history.
 */
async function readBothTiers(
  { simulation }: WatchedCluster,
  replica: Partition,
  from: number,
): Promise<string[]> {
  const log = present(replica.log, 'the log')
  const batches: string[] = []
  for (let offset = from, attempts = 0; offset < log.lastStableOffset;) {
    const read = replica.read(log, offset, 1, { isolation: 'lastStable', minOneMessage: true })
    if (read instanceof Promise || !('records' in read)) {
      assert(
        ++attempts < 400,
        () => `wrong read: offset ${offset} of ${replica.name} returns ${JSON.stringify(read)}`,
      )
      await simulation.run(25)
      continue
    }
    attempts = 0
    const [batch] = readBatches(read.records.bytes())
    assert(
      batch !== undefined && batch.baseOffset <= offset && batch.isCrcValid,
      () => `wrong read: ${replica.name} lacks offset ${offset}`,
    )
    const epoch = log.tier.epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch
    assert(
      batch.partitionLeaderEpoch === epoch,
      () => `wrong read: offset ${offset} of ${replica.name} is not of epoch ${epoch}`,
    )
    const aborted = read.abortedTransactions
      ?.filter(({ firstOffset }) => firstOffset <= batch.lastOffset)
      .map(({ firstOffset }) => firstOffset)
    batches.push(
      `${batch.baseOffset}:${epoch}:${batch.crc}:${aborted?.sort((a, b) => a - b).join()}`,
    )
    ;[offset, attempts] = [batch.nextOffset, 0]
  }
  return batches
}

function producersOf({ log }: Partition): string[] {
  return (log?.activeProducers().toArray() ?? [])
    .map(
      ({ producerId, producerEpoch, lastSequence }) =>
        `${producerId}/${producerEpoch}/${lastSequence}`,
    )
    .sort()
}
