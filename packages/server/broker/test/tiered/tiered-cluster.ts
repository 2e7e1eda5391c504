import assert from 'node:assert/strict'
import { Kafka } from '@samsa/client'
import type { Admin, OffsetSpec } from '@samsa/client'
import type { PartitionLog } from '@samsa/log'
import { FetchRequest, FetchResponse } from '@samsa/protocol'
import { SimBucket } from '@samsa/sim'
import { present } from '@samsa/stdx'
import { openTieredStorage } from '../../src/storage/tiered/tiered-storage.ts'
import { OperatedCluster } from '../operated-cluster.ts'
import { encodeBatch, produce, decodeValues } from '../sim-cluster.ts'

type Settings = Readonly<Record<string, string>>
type FetchOptions = Partial<
  Readonly<Record<'brokerId' | 'maxWaitMs' | 'maxBytes' | 'isolationLevel', number>>
>

interface Fetched {
  readonly errorCode: number
  readonly values: string[]
}

const CONFIG = {
  'remote.log.storage.system.enable': 'true',
  'rsm.config.url': 'file:/unused',
  'rsm.config.chunk.bytes': '256',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'remote.log.manager.task.interval.ms': '500',
  'remote.log.manager.task.retry.backoff.max.ms': '1000',
  'offsets.topic.replication.factor': '2',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'log.segment.delete.delay.ms': '100',
}

/**
 * `OperatedCluster` with tiered storage, and operations on the topic `t`. The store is a simulated
 * bucket, unless `rsm.config.url` is set. The topic's segments have five batches of `append`.
 */
export class TieredCluster extends OperatedCluster {
  readonly bucket: SimBucket

  private constructor(config: Settings, bucket: SimBucket) {
    const usesBucket = config['rsm.config.url'] === undefined
    super(
      { ...CONFIG, ...config },
      {
        tieredStorage: (context) =>
          openTieredStorage(context, usesBucket ? bucket.open(context.world) : undefined),
      },
    )
    this.bucket = bucket
  }

  static async with(
    brokerIds: readonly number[],
    topicConfig: Settings = {},
    config: Settings = {},
  ): Promise<TieredCluster> {
    const cluster = new TieredCluster(config, new SimBucket())
    cluster.nodes.machine(9).start()
    await cluster.nodes.ready()
    const tiered = {
      'remote.storage.enable': 'true',
      'internal.segment.bytes': '900',
      'index.interval.bytes': '200',
      'local.retention.bytes': '1',
    }
    await cluster.create('t', brokerIds, { ...tiered, 'retention.ms': '-1', ...topicConfig })
    return cluster
  }

  log(brokerId = 1): PartitionLog {
    return present(this.replica(brokerId, 't').log, 'the log')
  }

  /** The start offsets of the segments in the store. */
  stored(): number[] {
    return [...this.bucket.objects.keys()]
      .flatMap((key) => /(\d{20})-.*\.log$/.exec(key)?.[1] ?? [])
      .map(Number)
      .sort((a, b) => a - b)
  }

  /** Writes batches of 170 bytes. A value begins with its `mark`. */
  async append(
    count: number,
    { brokerId = 1, mark = 'a', timeOf = undefined as ((at: number) => number) | undefined } = {},
  ): Promise<void> {
    await this.nodes.client(async (connect, { clock }) => {
      const rpc = connect(brokerId)
      for (let at = 0; at < count; at++)
        assert.equal(
          (
            await produce(
              rpc,
              't',
              0,
              encodeBatch([mark.padEnd(100)], timeOf?.(at) ?? clock.nowMs()),
            )
          ).errorCode,
          0,
        )
    })
  }

  /** One Fetch. `values` are in the form `offset:mark`. */
  async fetch(fetchOffset: number, options: FetchOptions = {}): Promise<Fetched> {
    return present((await this.fetchAll([fetchOffset], options))[0], 'the response')
  }

  /** One Fetch for each offset, all at once. */
  fetchAll(offsets: readonly number[], options: FetchOptions): Promise<Fetched[]> {
    const { brokerId = 1, maxWaitMs = 0, maxBytes = 10_000, isolationLevel = 0 } = options
    return this.nodes.client((connect) => {
      const fetch = async (fetchOffset: number): Promise<Fetched> => {
        const topics = [
          { topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }] },
        ]
        const request = { maxWaitMs, minBytes: 1, isolationLevel, topics }
        const { responses } = await connect(brokerId).request(
          { request: FetchRequest, response: FetchResponse },
          12,
          request,
        )
        const { errorCode, records } = present(responses[0]?.partitions[0], 'the partition')
        return { errorCode, values: decodeValues(records).map((value) => value.trim()) }
      }
      return Promise.all(offsets.map(fetch))
    })
  }

  /** The marks of all records from the start of the log. */
  async marks(brokerId = 1): Promise<string> {
    const { logStartOffset, highWatermark } = this.log(brokerId)
    const values: string[] = []
    while (logStartOffset + values.length < highWatermark) {
      const read = await this.fetch(logStartOffset + values.length, { brokerId, maxWaitMs: 100 })
      assert.equal(read.errorCode, 0)
      values.push(...read.values)
    }
    return values.map((value, at) => value.replace(`${logStartOffset + at}:`, '')).join('')
  }

  use<Result>(run: (kafka: Kafka) => Promise<Result>): Promise<Result> {
    return this.nodes.client(async (_connect, world) => {
      await using kafka = new Kafka({ world, bootstrapServers: 'node1:9092,node2:9092' })
      return await run(kafka)
    })
  }

  admin<Result>(run: (admin: Admin) => Promise<Result>): Promise<Result> {
    return this.use((kafka) => run(kafka.admin()))
  }

  async offsets(...specs: readonly OffsetSpec[]): Promise<number[]> {
    return this.admin(async (admin) => {
      const found: number[] = []
      for (const offset of specs)
        for (const info of (await admin.listOffsets([{ topic: 't', partition: 0, offset }]))
          .all()
          .values())
          found.push(info.offset)
      return found
    })
  }

  topicMetric(name: string, brokerId = 1): number | undefined {
    return this.nodes.metric(brokerId, `kafka_server_brokertopicmetrics_${name}{topic="t"}`)
  }
}
