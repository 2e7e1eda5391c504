import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { buildBatch, CreateTopicsRequest, FetchRequest, ProduceRequest } from '@samsa/protocol'
import { connected, encodeFrame, RunningNode } from './running-node.ts'

const READERS = 120
/** Records of this size are copied for each reader. Larger ones are sent from their file. */
const RECORD_BYTES = 60_000
const PARTITIONS = 14

test(
  'memory for stalled readers is freed when they disconnect',
  { skip: process.platform !== 'linux' },
  async () => {
    await using node = await RunningNode.start()
    const writer = await connected(node.port)
    const ask = async (frame: Buffer): Promise<void> => {
      writer.write(frame)
      await new Promise((resolve) => writer.once('data', resolve))
    }
    await ask(
      encodeFrame(CreateTopicsRequest, 7, {
        topics: [{ name: 't', numPartitions: PARTITIONS, replicationFactor: 1 }],
        timeoutMs: 60_000,
      }),
    )
    const records = buildBatch({}, [{ timestamp: Date.now(), value: Buffer.alloc(RECORD_BYTES) }])
    const partitionData = Array.from({ length: PARTITIONS }, (_, index) => ({ index, records }))
    const topicData = [{ name: 't', partitionData }]
    // The first response fills the socket buffers, so that the second one stays in the node.
    await ask(
      encodeFrame(ProduceRequest, 9, {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        topicData,
      }),
    )
    const partitions = partitionData.map(({ index }) => ({
      partition: index,
      fetchOffset: 0,
      partitionMaxBytes: 1 << 20,
    }))
    const fetch = encodeFrame(FetchRequest, 12, {
      maxWaitMs: 100,
      minBytes: 1,
      maxBytes: 50 << 20,
      topics: [{ topic: 't', partitions }],
    })
    const fetches = Buffer.concat(Array.from({ length: 10 }, () => fetch))
    const beforeMiB = node.residentMiB()
    const readers = []
    for (let count = 0; count < READERS; count++) {
      const reader = await connected(node.port)
      reader.pause().write(fetches)
      readers.push(reader)
    }
    let heldMiB = 0
    // On a busy machine the event loop can be idle while other threads still read the records.
    for (let looks = 0; looks < 100 && heldMiB <= 60; looks++) {
      await node.settled()
      heldMiB = node.residentMiB() - beforeMiB
    }
    for (const reader of readers) reader.destroy()
    let keptMiB = Infinity
    for (let looks = 0; looks < 50 && keptMiB > heldMiB / 2; looks++) {
      await sleep(200)
      keptMiB = node.residentMiB() - beforeMiB
    }
    assert.ok(heldMiB > 60, `only ${heldMiB} MiB were held: the readers were not slow`)
    assert.ok(keptMiB <= heldMiB / 2, `${keptMiB} of ${heldMiB} MiB are kept`)
    writer.destroy()
  },
)
