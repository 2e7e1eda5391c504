import assert from 'node:assert/strict'
import { becomes } from './trial.ts'
import type { Feature, Trial } from './trial.ts'

/** Brokers before 2.8 return the id of zeros. */
async function newTopicId(trial: Trial): Promise<string> {
  const topic = await trial.topic()
  return (await trial.admin.describeTopics([topic])).one(topic).topicId
}

const OFFSETS = [
  ['maxTimestamp', '3.0', 0],
  ['earliestLocal', '3.5', 0],
  ['latestTiered', '3.9', -1],
  ['earliestPendingUpload', '4.2', -1],
] as const

export const offsetFeatures = OFFSETS.map(([offset, since, expected]): Feature => ({
  name: `the offset ${offset}`,
  since,
  async run(trial) {
    const found = await trial.admin.listOffsets([{ ...(await trial.filled('a')), offset }])
    assert.equal(found.one(`${trial.id}-0`).offset, expected)
  },
}))

const CONFIG_TYPES = [
  ['BROKER_LOGGER', '2.4'],
  ['CLIENT_METRICS', '3.7'],
  ['GROUP', '4.0'],
] as const

export const configTypeFeatures = CONFIG_TYPES.map(([type, since]): Feature => ({
  name: `configs of type ${type}`,
  since,
  run: async ({ admin }) => (await admin.describeConfigs([{ type, name: '1' }])).all(),
}))

export const topicFeatures: readonly Feature[] = [
  {
    name: 'a topic is created with the defaults, grows, is listed and deleted',
    async run(trial) {
      const { admin, id } = trial
      ;(await admin.createTopics([{ name: id }], { validateOnly: true })).all()
      ;(await admin.createTopics([{ name: id }])).all()
      await becomes(() => trial.partitionCount(id), 2)
      ;(await admin.createPartitions({ [id]: { total: 5 } }, { validateOnly: true })).all()
      ;(await admin.createPartitions({ [id]: { total: 3, assignments: [[1]] } })).all()
      await becomes(() => trial.partitionCount(id), 3)
      const isListed = async () => (await admin.listTopics()).some(({ name }) => name === id)
      assert.ok(await isListed())
      ;(await admin.deleteTopics([id])).all()
      await becomes(isListed, false)
      // const admin const id
    },
  },
  {
    name: 'a topic is created with assignments and configs',
    async run(trial) {
      const configs = { 'retention.ms': '100000' }
      const name = await trial.topic('', { assignments: new Map([[0, [1]]]), configs })
      const options = { includeSynonyms: true, configNames: ['retention.ms'] }
      const found = await trial.admin.describeConfigs([{ type: 'TOPIC', name }], options)
      assert.deepEqual(
        found.one(`TOPIC ${name}`).map(({ synonyms }) => synonyms[0]?.value),
        ['100000'],
      )
    },
  },
  {
    name: 'deleteTopics by id',
    since: '2.8',
    run: async (trial) =>
      (await trial.admin.deleteTopics({ topicIds: [await newTopicId(trial)] })).all(),
  },
  {
    name: 'describeTopics by id',
    since: '3.1',
    async run(trial) {
      const topicId = await newTopicId(trial)
      assert.equal(
        (await trial.admin.describeTopics({ topicIds: [topicId] })).one(topicId).name,
        trial.id,
      )
    },
  },
  {
    name: 'includeAuthorizedOperations of topics',
    since: '2.3',
    async run(trial) {
      const found = await trial.admin.describeTopics([await trial.topic()], {
        includeAuthorizedOperations: true,
      })
      assert.ok(found.one(trial.id).authorizedOperations?.includes('READ'))
    },
  },
  {
    name: 'records are deleted, and offsets are listed',
    async run(trial) {
      const place = await trial.filled('a', 'b')
      ;(await trial.admin.deleteRecords([{ ...place, beforeOffset: 1 }])).all()
      for (const [offset, expected] of [
        ['earliest', 1],
        ['latest', 2],
        [{ atOrAfterMs: 1 }, 1],
      ] as const) {
        const found = await trial.admin.listOffsets([{ ...place, offset }], {
          isolationLevel: 'read_committed',
        })
        assert.equal(found.one(`${trial.id}-0`).offset, expected)
      }
    },
  },
  {
    name: 'includeDocumentation',
    since: '2.6',
    async run({ admin }) {
      const found = await admin.describeConfigs([{ type: 'BROKER', name: '1' }], {
        includeDocumentation: true,
      })
      assert.ok(found.one('BROKER 1').some(({ documentation }) => documentation))
    },
  },
  {
    name: 'incrementalAlterConfigs',
    since: '2.3',
    async run(trial) {
      const name = await trial.topic()
      const configs = [{ name: 'retention.ms', operation: 'SET', value: '100000' }] as const
      ;(await trial.admin.incrementalAlterConfigs([{ type: 'TOPIC', name, configs }])).all()
      await becomes(() => trial.configs(name), { 'retention.ms': '100000' })
    },
  },
  {
    name: 'listConfigResources of client metrics',
    since: '3.7',
    run: async ({ admin }) =>
      assert.deepEqual(await admin.listConfigResources(['CLIENT_METRICS']), []),
  },
  {
    name: 'listConfigResources of other types',
    since: '4.1',
    run: async ({ admin }) => assert.notDeepEqual(await admin.listConfigResources(), []),
  },
  {
    name: 'log directories are described and chosen',
    async run(trial) {
      const replica = { ...(await trial.filled('a')), brokerId: 1 }
      const [directory] = (await trial.admin.describeLogDirs([1], {}, [replica])).one(1)
      assert.ok(directory)
      assert.equal((await trial.admin.describeReplicaLogDirs([replica])).all().size, 1)
      ;(await trial.admin.alterReplicaLogDirs([{ ...replica, path: directory.path }])).all()
    },
  },
  {
    name: 'electLeaders',
    since: '2.2',
    async run(trial) {
      const outcomes = await trial.admin.electLeaders('PREFERRED', [await trial.filled()])
      assert.throws(() => outcomes.all(), { errorName: 'ELECTION_NOT_NEEDED' })
    },
  },
  {
    name: 'unclean elections',
    operationSince: '2.2',
    since: '2.4',
    async run(trial) {
      const outcomes = await trial.admin.electLeaders('UNCLEAN', [await trial.filled()])
      assert.throws(() => outcomes.all(), { errorName: 'ELECTION_NOT_NEEDED' })
    },
  },
  {
    name: 'alterPartitionReassignments',
    since: '2.4',
    run: async (trial) =>
      (
        await trial.admin.alterPartitionReassignments([
          { ...(await trial.filled()), replicas: [1] },
        ])
      ).all(),
  },
  {
    name: 'allowReplicationFactorChange',
    operationSince: '2.4',
    since: '4.1',
    async run(trial) {
      const changes = [{ ...(await trial.filled()), replicas: [1] }]
      ;(
        await trial.admin.alterPartitionReassignments(changes, {
          allowReplicationFactorChange: false,
        })
      ).all()
    },
  },
  {
    name: 'listPartitionReassignments',
    since: '2.4',
    run: async (trial) =>
      assert.deepEqual(await trial.admin.listPartitionReassignments([await trial.filled()]), []),
  },
]
