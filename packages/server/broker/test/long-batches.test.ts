import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  buildBatch,
  ListOffsetsRequest,
  ListOffsetsResponse,
  ProduceRequest,
  ProduceResponse,
} from '@samsa/protocol'
import type { CompressionType } from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { createTopic, simCluster } from './sim-cluster.ts'

const MIB = 1024 * 1024

/**
 * A small batch with megabytes of compressed data, which the node does not check in its event loop.
 */
function longBatch(timestamp: number, compression: CompressionType = 'zstd'): Uint8Array {
  const value = Buffer.alloc(2 * MIB)
  return buildBatch(
    { compression },
    [0, 1, 2].map((index) => ({ timestamp: timestamp + index, key: Buffer.from('k'), value })),
  )
}

async function fetchOffsets(
  rpc: RpcClient,
  topic: string,
  batches: readonly (readonly [number, Uint8Array])[],
): Promise<string[]> {
  const response = await rpc.request({ request: ProduceRequest, response: ProduceResponse }, 9, {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [
      { name: topic, partitionData: batches.map(([index, records]) => ({ index, records })) },
    ],
  })
  return (response.responses[0]?.partitionResponses ?? []).map(
    ({ index, errorCode, baseOffset }) => `${index}:${errorCode}:${baseOffset}`,
  )
}

test('batches that a worker checks are appended in the order of their requests, and are found by timestamp', async () => {
  const cluster = simCluster(11)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'wide', 3)
    const nowMs = world.clock.nowMs()
    const short = buildBatch({}, [{ timestamp: nowMs, value: Buffer.from('x') }])
    const long = longBatch(nowMs)
    // The requests are pipelined.
    const responses = await Promise.all([
      fetchOffsets(rpc, 'wide', [
        [0, short],
        [1, long],
        [2, short],
      ]),
      fetchOffsets(rpc, 'wide', [
        [1, short],
        [0, long],
      ]),
      fetchOffsets(rpc, 'wide', [[0, short]]),
    ])
    assert.deepEqual(responses, [['0:0:0', '1:0:0', '2:0:0'], ['1:0:3', '0:0:1'], ['0:0:4']])
    const asked = (timestamp: number) => ({ partitionIndex: 1, timestamp, currentLeaderEpoch: -1 })
    for (const [timestamp, offset] of [
      [nowMs + 1, 1],
      [-3, 2],
      [nowMs + 3, -1],
    ] as const) {
      const found = await rpc.request(
        { request: ListOffsetsRequest, response: ListOffsetsResponse },
        7,
        {
          replicaId: -1,
          topics: [{ name: 'wide', partitions: [asked(timestamp)] }],
        },
      )
      assert.equal(found.topics[0]?.partitions[0]?.offset, offset, `at ${timestamp - nowMs}`)
    }
    rpc.close()
  })
})

test('a compressed record larger than max.decompressed.message.bytes is rejected, also by a worker; an uncompressed one is not', async () => {
  const cluster = simCluster(13)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'bounded', 1, { 'max.decompressed.message.bytes': '1000' })
    const timestamp = world.clock.nowMs()
    const batch = (compression: CompressionType, bytes: number) =>
      buildBatch({ compression }, [{ timestamp, value: Buffer.alloc(bytes) }])
    assert.deepEqual(await fetchOffsets(rpc, 'bounded', [[0, batch('gzip', 2000)]]), ['0:87:-1'])
    assert.deepEqual(await fetchOffsets(rpc, 'bounded', [[0, longBatch(timestamp)]]), ['0:87:-1'])
    assert.deepEqual(await fetchOffsets(rpc, 'bounded', [[0, batch('gzip', 500)]]), ['0:0:0'])
    assert.deepEqual(await fetchOffsets(rpc, 'bounded', [[0, batch('none', 2000)]]), ['0:0:1'])
    rpc.close()
  })
})

test('batches that a worker rejects or recompresses get the normal response', async () => {
  const cluster = simCluster(12)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'gzipped', 1, { 'compression.type': 'gzip' })
    const nowMs = world.clock.nowMs()
    const damaged = longBatch(nowMs)
    damaged[damaged.length - 1]! ^= 1
    assert.deepEqual(await fetchOffsets(rpc, 'gzipped', [[0, damaged]]), ['0:2:-1'])
    assert.deepEqual(
      await fetchOffsets(rpc, 'gzipped', [[0, longBatch(nowMs + 24 * 3600 * 1000)]]),
      ['0:32:-1'],
    )
    assert.deepEqual(await fetchOffsets(rpc, 'gzipped', [[0, longBatch(nowMs)]]), ['0:0:0'])
    rpc.close()
  })
})

test('a response lists 10,000 invalid records, and then the first of each batch', async () => {
  const cluster = simCluster(13)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 'keyed', 3, { 'cleanup.policy': 'compact' })
    const keyless = { timestamp: world.clock.nowMs(), value: Buffer.from('x') }
    const records = buildBatch(
      {},
      Array.from({ length: 6000 }, () => keyless),
    )
    const partitionData = [0, 1, 2].map((index) => ({ index, records }))
    const { responses } = await rpc.request(
      { request: ProduceRequest, response: ProduceResponse },
      9,
      { acks: -1, timeoutMs: 10_000, topicData: [{ name: 'keyed', partitionData }] },
    )
    assert.deepEqual(
      responses[0]?.partitionResponses.map(({ recordErrors }) => recordErrors.length),
      [6000, 4000, 1],
    )
  })
})
