import type { ApiName } from '@samsa/testing'
import type { Admin } from '../../src/index.ts'
import { outcome } from './trial.ts'
import type { Row, Trial } from './trial.ts'

type Call = (admin: Admin, name: string, trial: Trial) => Promise<unknown>

/** A row that observes the result of calls. */
function result(options: Row['options'], call: Call, expected: unknown): Row {
  const observe = async (trial: Trial) => await call(await trial.admin(), trial.name, trial)
  return { title: Object.entries(options).flat().join(' '), options, observe, expected }
}

/** A row that observes the request of a call, whatever the broker responds. */
function request(api: ApiName, options: Row['options'], call: Call, expected: object): Row {
  const observe: Call = async (admin, name, trial) => {
    await outcome(call(admin, name, trial))
    return trial.sent(api)[0]
  }
  return result(options, observe, expected)
}

const ACL = {
  resourceType: 2,
  resourceName: 'a',
  resourcePatternType: 4,
  principal: 'User:b',
  host: '*',
  operation: 3,
  permissionType: 2,
} as const
const FILTER = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'a',
  patternTypeFilter: 4,
  principalFilter: 'User:b',
  hostFilter: '*',
  operation: 3,
  permissionType: 2,
}
const configEntries = [{ name: 'retention.ms', value: '123456' }]
const byPartition = <T extends { partition: number }>(list: T[]) =>
  list.sort((a, b) => a.partition - b.partition)

export const adminRows: Row[] = [
  request(
    'CreateTopics',
    {
      createTopics: 'topics validateOnly timeout',
      ITopicConfig: 'topic numPartitions replicationFactor replicaAssignment configEntries',
      ReplicaAssignment: 'partition replicas',
    },
    (admin) =>
      admin.createTopics({
        validateOnly: true,
        waitForLeaders: false,
        timeout: 4321,
        topics: [
          { topic: 'a', numPartitions: 3, replicationFactor: 1, configEntries },
          { topic: 'b', replicaAssignment: [{ partition: 0, replicas: [1] }] },
        ],
      }),
    {
      validateOnly: true,
      timeoutMs: 4321,
      topics: [
        { name: 'a', numPartitions: 3, replicationFactor: 1, configs: configEntries },
        {
          name: 'b',
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [1] }],
        },
      ],
    },
  ),
  result(
    { createTopics: 'waitForLeaders' },
    async (admin, name, trial) => {
      const lookups = []
      for (const waitForLeaders of [false, true]) {
        const topic = `${name}-${waitForLeaders}`
        await outcome(admin.createTopics({ topics: [{ topic }], waitForLeaders }))
        lookups.push(
          JSON.stringify([trial.sent('Metadata'), trial.sent('DescribeTopicPartitions')]).includes(
            topic,
          ),
        )
      }
      return [...lookups, trial.sent('CreateTopics')[0]]
    },
    [false, true, { timeoutMs: 5000, validateOnly: false }],
  ),
  result(
    { deleteTopics: 'topics timeout' },
    async (admin, name, trial) => {
      await admin.deleteTopics({ topics: [name], timeout: 43_210 })
      const [sent] = trial.sent('DeleteTopics')
      return [sent, JSON.stringify(sent).includes(name)]
    },
    [{ timeoutMs: 43_210 }, true],
  ),
  request(
    'CreatePartitions',
    {
      createPartitions: 'topicPartitions validateOnly timeout',
      ITopicPartitionConfig: 'topic count assignments',
    },
    (admin, topic) =>
      admin.createPartitions({
        validateOnly: true,
        timeout: 0,
        topicPartitions: [{ topic, count: 3, assignments: [[1]] }],
      }),
    {
      validateOnly: true,
      timeoutMs: 0,
      topics: [{ name: 'NAME', count: 3, assignments: [{ brokerIds: [1] }] }],
    },
  ),
  result(
    { fetchTopicMetadata: 'topics' },
    (admin, name) => admin.fetchTopicMetadata({ topics: [name] }),
    { topics: [{ name: 'NAME', partitions: [{ leader: 1 }, { leader: 1 }] }] },
  ),
  result(
    {
      setOffsets: 'groupId topic partitions',
      resetOffsets: 'groupId topic earliest',
      fetchOffsets: 'groupId topics resolveOffsets',
      PartitionOffset: 'partition offset',
    },
    async (admin, topic, trial) => {
      await trial.fill(3)
      const groupId = topic
      const read = async (resolveOffsets: boolean) => {
        const [found] = await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets })
        return byPartition(found?.partitions ?? [])[0]?.offset
      }
      await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '2' }] })
      const offsets = [await read(false)]
      await admin.resetOffsets({ groupId, topic, earliest: true })
      return [...offsets, await read(false), await read(true)]
    },
    ['2', '-2', '0'],
  ),
  result(
    { fetchTopicOffsets: 'topic', fetchTopicOffsetsByTimestamp: 'topic timestamp' },
    async (admin, name, trial) => {
      await trial.fill(3)
      const transaction = await (await trial.producer({ transactionalId: name })).transaction()
      await transaction.send(trial.record)
      const lists = [
        await admin.fetchTopicOffsets(name),
        await admin.fetchTopicOffsetsByTimestamp(name, 1),
        await admin.fetchTopicOffsetsByTimestamp(name, 2 ** 50),
      ]
      return lists.map((list) => byPartition(list)[0])
    },
    [{ low: '0', high: '3' }, { offset: '0' }, { offset: '3' }],
  ),
  request(
    'DescribeConfigs',
    { describeConfigs: 'resources includeSynonyms', ResourceConfigQuery: 'type name configNames' },
    (admin, name) =>
      admin.describeConfigs({
        includeSynonyms: true,
        resources: [{ type: 2, name, configNames: ['retention.ms'] }],
      }),
    {
      includeSynonyms: true,
      resources: [{ resourceType: 2, resourceName: 'NAME', configurationKeys: ['retention.ms'] }],
    },
  ),
  result(
    {
      alterConfigs: 'resources validateOnly',
      IResourceConfig: 'type name configEntries',
      IResourceConfigEntry: 'name value',
    },
    async (admin, name, trial) => {
      await admin.alterConfigs({
        validateOnly: true,
        resources: [{ type: 2, name, configEntries }],
      })
      return [...trial.sent('AlterConfigs'), ...trial.sent('IncrementalAlterConfigs')]
    },
    [
      {
        validateOnly: true,
        resources: [{ resourceType: 2, resourceName: 'NAME', configs: configEntries }],
      },
    ],
  ),
  request(
    'DeleteGroups',
    { deleteGroups: 'groupIds' },
    (admin, name) => admin.deleteGroups([name]),
    { groupsNames: ['NAME'] },
  ),
  request(
    'DescribeGroups',
    { describeGroups: 'groupIds' },
    (admin, name) => admin.describeGroups([name]),
    { groups: ['NAME'] },
  ),
  request(
    'CreateAcls',
    {
      createAcls: 'acl',
      Acl: 'principal host operation permissionType',
      AclResource: 'resourceType resourceName resourcePatternType',
    },
    (admin) => admin.createAcls({ acl: [ACL] }),
    { creations: [ACL] },
  ),
  request(
    'DescribeAcls',
    { describeAcls: 'options', AclFilter: Object.keys(ACL).join(' ') },
    (admin) => admin.describeAcls(ACL),
    FILTER,
  ),
  request(
    'DeleteAcls',
    { deleteAcls: 'filters' },
    (admin) => admin.deleteAcls({ filters: [ACL] }),
    { filters: [FILTER] },
  ),
  request(
    'DeleteRecords',
    { deleteTopicRecords: 'topic partitions' },
    async (admin, topic) => {
      // kafkajs only deletes from a topic that it has looked up.
      await admin.fetchTopicOffsets(topic)
      await admin.deleteTopicRecords({ topic, partitions: [{ partition: 1, offset: '-1' }] })
    },
    { topics: [{ name: 'NAME', partitions: [{ partitionIndex: 1, offset: -1 }] }] },
  ),
  request(
    'AlterPartitionReassignments',
    {
      alterPartitionReassignments: 'topics timeout',
      PartitionReassignment: 'topic partitionAssignment',
    },
    (admin, topic) =>
      admin.alterPartitionReassignments({
        timeout: 4321,
        topics: [{ topic, partitionAssignment: [{ partition: 1, replicas: [1] }] }],
      }),
    {
      timeoutMs: 4321,
      topics: [{ name: 'NAME', partitions: [{ partitionIndex: 1, replicas: [1] }] }],
    },
  ),
  request(
    'ListPartitionReassignments',
    { listPartitionReassignments: 'topics timeout', TopicPartitions: 'topic partitions' },
    (admin, topic) =>
      admin.listPartitionReassignments({ timeout: 4321, topics: [{ topic, partitions: [1] }] }),
    { timeoutMs: 4321, topics: [{ name: 'NAME', partitionIndexes: [1] }] },
  ),
]
