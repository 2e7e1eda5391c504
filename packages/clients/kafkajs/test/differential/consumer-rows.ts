import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@samsa/waits'
import { AssignerProtocol, PartitionAssigners } from '../../src/index.ts'
import type { ConsumerRunConfig, PartitionAssigner } from '../../src/index.ts'
import { countFlights } from './flights.ts'
import type { Row, Trial } from './trial.ts'

/** The offsets above 0 that were committed. */
function commits(trial: Trial): number[] {
  return trial
    .sent('OffsetCommit')
    .flatMap(({ topics }) => topics[0].partitions)
    .map(({ committedOffset }) => committedOffset)
    .filter((offset) => offset > 0)
}

function commitRow(run: ConsumerRunConfig, expected: number[]): Row {
  return {
    title: `the commits of four messages with ${JSON.stringify(run)}`,
    options: { ConsumerRunConfig: ['eachMessage', ...Object.keys(run)].join(' ') },
    async observe(trial) {
      await trial.fill(4)
      let count = 0
      const consumer = await trial.consume(
        {},
        { ...run, eachMessage: () => sleep(20).then(() => void count++) },
      )
      await until(() => count === 4, 'all are handled')
      await consumer.disconnect()
      return commits(trial)
    },
    expected,
  }
}

async function joinAndFetch(trial: Trial) {
  return {
    ...(await trial.first('JoinGroup', 'groupId sessionTimeoutMs rebalanceTimeoutMs protocols')),
    ...(await trial.first('Fetch', 'maxWaitMs minBytes maxBytes isolationLevel rackId topics')),
  }
}

const DEFAULTS = { sessionTimeoutMs: 30_000, minBytes: 1, isolationLevel: 1, rackId: '' }

export const consumerRows: Row[] = [
  {
    title: 'the options of joins and fetches',
    options: {
      ConsumerConfig:
        'groupId sessionTimeout rebalanceTimeout maxBytesPerPartition minBytes maxBytes maxWaitTimeInMs readUncommitted rackId',
    },
    async observe(trial) {
      await trial.consume({
        sessionTimeout: 23_456,
        rebalanceTimeout: 12_345,
        maxBytesPerPartition: 3000,
        minBytes: 7,
        maxBytes: 5000,
        maxWaitTimeInMs: 900,
        readUncommitted: true,
        rackId: 'r',
      })
      return await joinAndFetch(trial)
    },
    expected: {
      groupId: 'NAME',
      sessionTimeoutMs: 23_456,
      rebalanceTimeoutMs: 12_345,
      maxWaitMs: 900,
      minBytes: 7,
      maxBytes: 5000,
      isolationLevel: 0,
      rackId: 'r',
      topics: [{ partitions: [{ partitionMaxBytes: 3000 }, { partitionMaxBytes: 3000 }] }],
    },
  },
  {
    title: 'the defaults of joins and fetches',
    options: {},
    async observe(trial) {
      await trial.consume({ maxWaitTimeInMs: undefined as never })
      return await joinAndFetch(trial)
    },
    expected: {
      ...DEFAULTS,
      rebalanceTimeoutMs: 60_000,
      maxWaitMs: 5000,
      protocols: [{ name: 'RoundRobinAssigner' }],
    },
    ours: {
      ...DEFAULTS,
      rebalanceTimeoutMs: 300_000,
      maxWaitMs: 500,
      protocols: ['RoundRobinAssigner', 'roundrobin', 'range', 'cooperative-sticky'].map(
        (name) => ({ name }),
      ),
    },
  },
  {
    title: 'a fetch may wait longer than a request',
    options: { ConsumerConfig: 'maxWaitTimeInMs' },
    async observe(trial) {
      const consumer = await trial.consume({ maxWaitTimeInMs: 2500 }, undefined, {
        requestTimeout: 2000,
      })
      await until(() => trial.sent('Fetch').length >= 2, 'it has fetched twice')
      await consumer.stop()
      return [await trial.first('Fetch', 'maxWaitMs'), (trial.gapsMs('Fetch')[0] ?? 0) > 2400]
    },
    expected: [{ maxWaitMs: 2500 }, true],
  },
  {
    title: 'the intervals of heartbeats and metadata',
    options: { ConsumerConfig: 'heartbeatInterval metadataMaxAge' },
    async observe(trial) {
      await trial.consume({ heartbeatInterval: 200, metadataMaxAge: 200 })
      await until(
        () => trial.sent('Heartbeat').length > 4 && trial.sent('Metadata').length > 8,
        'both are repeated',
      )
      const medianMs = trial.gapsMs('Heartbeat').sort((a, b) => a - b)[2] ?? 0
      return medianMs > 150 && medianMs < 2500
    },
    expected: true,
  },
  {
    title: 'a consumer with one request in flight',
    options: { ConsumerConfig: 'maxInFlightRequests', TopicPartitionOffsetAndMetadata: 'metadata' },
    async observe(trial) {
      const flights = countFlights()
      const consumer = await trial.consume(
        { maxInFlightRequests: 1, heartbeatInterval: 50 },
        undefined,
        flights.config,
      )
      trial.broker.faults.delay('OffsetCommit', { clientId: trial.name, ms: 400 })
      await consumer.commitOffsets([
        { topic: trial.name, partition: 1, offset: '0', metadata: 'm' },
      ])
      return [flights.most(), trial.sent('OffsetCommit').at(-1)]
    },
    expected: [1, { topics: [{ partitions: [{ partitionIndex: 1, committedMetadata: 'm' }] }] }],
  },
  {
    title: 'an assigner of the program',
    options: { ConsumerConfig: 'partitionAssigners' },
    async observe(trial) {
      const { MemberAssignment } = AssignerProtocol
      const memberAssignment = MemberAssignment.encode({
        version: 0,
        assignment: { [trial.name]: [1] },
        userData: Buffer.from('u'),
      })
      const own: PartitionAssigner = (config) => ({
        ...PartitionAssigners.roundRobin(config),
        name: 'Own',
        assign: async ({ members }) =>
          members.map(({ memberId }) => ({ memberId, memberAssignment })),
      })
      await trial.consume({ partitionAssigners: [own] })
      const { assignments } = await trial.first('SyncGroup', 'assignments')
      const decoded = MemberAssignment.decode(Buffer.from(assignments[0].assignment))
      return [
        await trial.first('JoinGroup', 'protocols'),
        decoded?.assignment,
        String(decoded?.userData),
      ]
    },
    expected: [{ protocols: [{ name: 'Own' }] }, { NAME: [1] }, 'u'],
  },
  ...[true, false].flatMap((fromBeginning) =>
    ['topic', 'topics'].map((field): Row => ({
      title: `subscribe with ${field} and fromBeginning: ${fromBeginning}`,
      options: {
        [field === 'topic' ? 'ConsumerSubscribeTopic' : 'ConsumerSubscribeTopics']:
          `${field} fromBeginning`,
      },
      async observe(trial) {
        await Promise.all([trial.fill(2, 0), trial.fill(2, 1)])
        const consumer = await trial.consumer()
        const topics =
          field === 'topic' ? { topic: trial.name } : { topics: [new RegExp(`^${trial.name}$`)] }
        await consumer.subscribe({ ...topics, fromBeginning })
        await consumer.run({ eachMessage: async () => {} })
        return (await trial.first('Fetch', 'topics'))['topics'][0].partitions[0].fetchOffset
      },
      expected: fromBeginning ? 0 : 2,
    })),
  ),
  commitRow({}, [4]),
  commitRow({ autoCommit: false }, []),
  commitRow({ autoCommitThreshold: 2 }, [2, 4]),
  commitRow({ autoCommitInterval: 5 }, [1, 2, 3, 4]),
  ...[true, false].map((eachBatchAutoResolve): Row => ({
    title: `a batch that resolves one message, with eachBatchAutoResolve: ${eachBatchAutoResolve}`,
    options: { ConsumerRunConfig: 'eachBatch eachBatchAutoResolve' },
    async observe(trial) {
      await trial.fill(3)
      await trial.consume(
        {},
        {
          eachBatchAutoResolve,
          eachBatch: async (payload) =>
            payload.resolveOffset(payload.batch.messages[0]?.offset ?? ''),
        },
      )
      await until(() => commits(trial).includes(3), 'all are committed')
      return commits(trial)
    },
    expected: eachBatchAutoResolve ? [3] : [1, 2, 3],
  })),
  ...[1, 2].map((partitionsConsumedConcurrently): Row => ({
    title: `${partitionsConsumedConcurrently} partitions at a time`,
    options: { ConsumerRunConfig: 'partitionsConsumedConcurrently' },
    async observe(trial) {
      await Promise.all([trial.fill(1, 0), trial.fill(1, 1)])
      let [started, ended, most] = [0, 0, 0]
      const eachMessage = async () => {
        most = Math.max(most, ++started - ended)
        await sleep(500)
        ended++
      }
      await trial.consume({}, { partitionsConsumedConcurrently, eachMessage })
      await until(() => ended === 2, 'both are handled')
      return most
    },
    expected: partitionsConsumedConcurrently,
  })),
]
