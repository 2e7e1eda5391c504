import type { Socket } from 'node:net'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import {
  AddPartitionsToTxnRequest,
  buildBatch,
  ConsumerGroupHeartbeatRequest,
  CreateTopicsRequest,
  DeleteGroupsRequest,
  DeleteRecordsRequest,
  DeleteTopicsRequest,
  DescribeConfigsRequest,
  DescribeGroupsRequest,
  FetchRequest,
  FindCoordinatorRequest,
  IncrementalAlterConfigsRequest,
  ListOffsetsRequest,
  MetadataRequest,
  OffsetCommitRequest,
  OffsetFetchRequest,
  ProduceRequest,
  WriteTxnMarkersRequest,
} from '@samsa/protocol'
import { assertNoDelay, isTooLong } from './processor-time.ts'
import { connected, encodeFrame, QuietClient, RunningNode } from './running-node.ts'

/** `npm run nightly` asks for 20,000. */
const ALL_PARTITIONS = Number(process.env['LOAD_PARTITIONS'] ?? 2000)
/**
 * These topics share the partitions, because one request may create at most 10,000 metadata
 * records.
 */
const LARGE = ['a', 'b', 'c', 'd']
const PARTITIONS = ALL_PARTITIONS / LARGE.length
/** A resource of DescribeConfigs. */
const TOPIC = 2

const options = {
  skip: process.platform !== 'linux' && 'processor time is read from /proc',
  timeout: 600_000,
}
const partitions = Array.from({ length: PARTITIONS }, (_, index) => index)
const records = buildBatch({}, [{ timestamp: Date.now(), value: Buffer.from('x') }])

let node: RunningNode
let quiet: QuietClient
let client: Socket

/** They run in this order on one node. Each resolves to the longest wait of the other client. */
const loads = new Map<string, () => Promise<number>>()

/** Runs all loads on a new node, and returns the waits that were too long, by load. */
async function measureLoads(): Promise<Map<string, number>> {
  await using stack = new AsyncDisposableStack()
  node = stack.use(await RunningNode.start())
  quiet = stack.adopt(await QuietClient.connect(node), () => quiet.close())
  client = stack.adopt(await connected(node.port), () => void client.destroy())
  const topics = [
    { name: 'small', numPartitions: 1, replicationFactor: 1 },
    {
      name: 'compacted',
      numPartitions: 1,
      replicationFactor: 1,
      configs: [{ name: 'cleanup.policy', value: 'compact' }],
    },
  ]
  await responseTo(encodeFrame(CreateTopicsRequest, 7, { topics, timeoutMs: 60_000 }))
  await responseTo(encodeFrame(FindCoordinatorRequest, 4, { keyType: 0, coordinatorKeys: ['g'] }))
  // The first member of a node compiles the coordinator's code, whatever it subscribes to.
  await node.settled()
  await responseTo(subscription('first', ['small']))
  const tooLong = new Map<string, number>()
  for (const [name, load] of loads) {
    const waitMs = await load()
    if (isTooLong(waitMs)) tooLong.set(name, waitMs)
  }
  return tooLong
}

function subscription(groupId: string, subscribedTopicNames: readonly string[]): Buffer {
  return encodeFrame(ConsumerGroupHeartbeatRequest, 1, {
    groupId,
    memberId: 'm',
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames,
    topicPartitions: [],
  })
}

/** Sends a frame and waits for the whole response. */
async function responseTo(frame: Buffer): Promise<void> {
  let missing = -1
  let start = Buffer.alloc(0)
  const done = Promise.withResolvers<void>()
  const take = (chunk: Buffer): void => {
    if (missing >= 0) missing -= chunk.byteLength
    else {
      start = Buffer.concat([start, chunk])
      if (start.byteLength >= 4) missing = 4 + start.readInt32BE(0) - start.byteLength
    }
    if (missing === 0) done.resolve()
  }
  client.on('data', take)
  client.write(frame)
  await done.promise
  client.off('data', take)
}

/** The other client sends requests directly after `begin`, and until `begin` has ended. */
async function longestWaitMs(begin: () => Promise<void>): Promise<number> {
  await node.settled()
  let isDone = false
  const done = begin().finally(() => (isDone = true))
  let longestMs = 0
  while (!isDone) {
    longestMs = Math.max(longestMs, await quiet.ask())
    // Without a pause the node would never be idle.
    await delay(3)
  }
  await done
  return longestMs
}

loads.set('thousands of small pipelined requests', async () => {
  const body = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: 'small', partitionData: [{ index: 0, records }] }],
  }
  const frames = Buffer.concat(
    Array.from({ length: 1000 }, () => encodeFrame(ProduceRequest, 9, body)),
  )
  const greedy = await Promise.all(Array.from({ length: 3 }, () => connected(node.port)))
  try {
    for (const socket of greedy) {
      const more = (): void => {
        while (socket.write(frames));
      }
      socket.on('drain', more).resume()
      more()
    }
    const waits: number[] = []
    while (waits.length < 10) waits.push(await quiet.ask())
    return Math.max(...waits)
  } finally {
    for (const socket of greedy) socket.destroy()
  }
})

const requests = {
  metadata: encodeFrame(MetadataRequest, 12, { topics: null }),
  produce: encodeFrame(ProduceRequest, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData: LARGE.map((name) => ({
      name,
      partitionData: partitions.map((index) => ({ index, records })),
    })),
  }),
  fetch: encodeFrame(FetchRequest, 12, {
    maxWaitMs: 100,
    minBytes: 1,
    maxBytes: 50 << 20,
    topics: LARGE.map((topic) => ({
      topic,
      partitions: partitions.map((partition) => ({
        partition,
        fetchOffset: 0,
        partitionMaxBytes: 1 << 20,
      })),
    })),
  }),
  'offsets by time': encodeFrame(ListOffsetsRequest, 7, {
    replicaId: -1,
    topics: LARGE.map((name) => ({
      name,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, timestamp: 1 })),
    })),
  }),
  'offset commit': encodeFrame(OffsetCommitRequest, 8, {
    groupId: 'g',
    topics: LARGE.map((name) => ({
      name,
      partitions: partitions.map((partitionIndex) => ({
        partitionIndex,
        committedOffset: 0,
        committedMetadata: '',
      })),
    })),
  }),
  'creation of topics': encodeFrame(CreateTopicsRequest, 7, {
    topics: partitions
      .slice(0, 300)
      .map((index) => ({ name: `topic-${index}`, numPartitions: 1, replicationFactor: 1 })),
    timeoutMs: 60_000,
  }),
  configurations: encodeFrame(DescribeConfigsRequest, 4, {
    resources: partitions
      .slice(0, 1000)
      .map(() => ({ resourceType: TOPIC, resourceName: 'small', configurationKeys: null })),
  }),
  'transaction markers': encodeFrame(WriteTxnMarkersRequest, 1, {
    markers: LARGE.map((name, producerId) => ({
      producerId,
      topics: [{ name, partitionIndexes: partitions }],
    })),
  }),
  'delete records': encodeFrame(DeleteRecordsRequest, 2, {
    timeoutMs: 30_000,
    topics: LARGE.map((name) => ({
      name,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, offset: -1 })),
    })),
  }),
}
const names = Array.from({ length: 20_000 }, (_, index) => `name-${index}`)
const lists = {
  'unknown topics': encodeFrame(MetadataRequest, 12, {
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: true,
  }),
  coordinators: encodeFrame(FindCoordinatorRequest, 4, { keyType: 0, coordinatorKeys: names }),
  'topics to configure': encodeFrame(IncrementalAlterConfigsRequest, 1, {
    resources: names.map((resourceName) => ({
      resourceType: TOPIC,
      resourceName,
      configs: [{ name: 'unknown', value: '1' }],
    })),
  }),
  'topics of a transaction': encodeFrame(AddPartitionsToTxnRequest, 3, {
    v3AndBelowTransactionalId: 't',
    v3AndBelowTopics: names.slice(0, ALL_PARTITIONS).map((name) => ({ name, partitions: [0] })),
  }),
  // One decision of the coordinator takes all names, so 20,000 exceed the limit (docs/status.md).
  'subscribed topics': subscription('h', names.slice(0, PARTITIONS)),
  'groups to describe': encodeFrame(DescribeGroupsRequest, 5, { groups: names }),
  'groups to delete': encodeFrame(DeleteGroupsRequest, 2, { groupsNames: names }),
  'offsets of groups': encodeFrame(OffsetFetchRequest, 8, {
    groups: names.map((groupId) => ({ groupId, topics: null })),
  }),
}
for (const [name, frame] of Object.entries(lists)) {
  loads.set(`tens of thousands of names in one request: ${name}`, async () => {
    return await longestWaitMs(async () => await responseTo(frame))
  })
}

loads.set('a large batch whose records are all rejected', async () => {
  const keyless = buildBatch(
    {},
    Array.from({ length: 100_000 }, () => ({ timestamp: 0 })),
  )
  const topicData = [{ name: 'compacted', partitionData: [{ index: 0, records: keyless }] }]
  const frame = encodeFrame(ProduceRequest, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  })
  return await longestWaitMs(async () => await responseTo(frame))
})

loads.set('more elements than any request needs', async () => {
  const partitionIndexes = Array.from({ length: 1_000_000 }, () => 0)
  const frame = encodeFrame(OffsetFetchRequest, 7, {
    groupId: 'g',
    topics: ['a', 'b', 'c', 'd'].map((name) => ({ name, partitionIndexes })),
  })
  return await longestWaitMs(async () => {
    const sender = await connected(node.port)
    sender.resume().write(frame)
    await new Promise((resolve) => sender.once('close', resolve))
  })
})

loads.set('the creation of topics with thousands of partitions', async () => {
  const waits: number[] = []
  for (const name of LARGE) {
    const topics = [{ name, numPartitions: PARTITIONS, replicationFactor: 1 }]
    const frame = encodeFrame(CreateTopicsRequest, 7, { topics, timeoutMs: 60_000 })
    waits.push(await longestWaitMs(async () => await responseTo(frame)))
  }
  return Math.max(...waits)
})

for (const [name, frame] of Object.entries(requests)) {
  loads.set(`thousands of partitions in one request: ${name}`, async () => {
    return await longestWaitMs(async () => await responseTo(frame))
  })
}

loads.set('a scrape of thousands of partitions, and pipelined scrapes', async () => {
  return await longestWaitMs(async () => {
    const scraper = await connected(node.httpPort)
    scraper
      .resume()
      .write('GET /metrics HTTP/1.1\r\n\r\nGET /metrics HTTP/1.1\r\nConnection: close\r\n\r\n')
    await new Promise((resolve) => scraper.once('close', resolve))
  })
})

loads.set('the deletion of topics with thousands of partitions', async () => {
  return await longestWaitMs(async () => {
    await responseTo(encodeFrame(DeleteTopicsRequest, 5, { topicNames: LARGE, timeoutMs: 60_000 }))
    await node.settled()
  })
})

const measurements: Promise<Map<string, number>>[] = []
for (const name of loads.keys()) {
  test(name, options, async () => {
    await assertNoDelay(async (index) => (await (measurements[index] ??= measureLoads())).get(name))
  })
}
