import assert from 'node:assert/strict'
import { Kafka, KafkaClientError } from '@samsa/client'
import { becomes } from './trial.ts'
import type { Feature } from './trial.ts'

const DIRECTORY_ID = 'Zm9vYmFyYmF6cXV4MDEyMw'

/** For a request that one node cannot fulfil: the broker must understand it, and say why not. */
async function isRejected(request: Promise<unknown>, reason: RegExp): Promise<void> {
  const error = await request.then(
    () => new Error('it has succeeded'),
    (thrown: unknown) => thrown,
  )
  if (!(error instanceof KafkaClientError) || !reason.test(`${error.errorName} ${error.message}`))
    throw error
}

export const clusterFeatures: readonly Feature[] = [
  {
    name: 'the cluster and its features are described',
    async run({ admin }) {
      assert.equal((await admin.describeCluster({ includeMachines: true })).nodes.length, 1)
      await admin.describeFeatures({ nodeId: 1 })
    },
  },
  {
    name: 'includeAuthorizedOperations of the cluster',
    since: '2.3',
    async run({ admin }) {
      const cluster = await admin.describeCluster({ includeAuthorizedOperations: true })
      assert.ok(cluster.authorizedOperations?.includes('ALTER'))
    },
  },
  {
    name: 'includeFencedBrokers',
    since: '4.0',
    async run({ admin }) {
      const { nodes } = await admin.describeCluster({ includeFencedBrokers: true })
      assert.equal(nodes[0]?.isFenced, false)
    },
  },
  {
    name: 'updateFeatures',
    since: '2.7',
    async run({ admin }) {
      const outcomes = await admin.updateFeatures({
        none: { maxVersionLevel: 1, upgradeType: 'SAFE_DOWNGRADE' },
      })
      assert.throws(() => outcomes.all(), { errorName: /^INVALID_/ })
    },
  },
  {
    name: 'updateFeatures with validateOnly or UNSAFE_DOWNGRADE',
    operationSince: '2.7',
    since: '3.3',
    async run({ admin }) {
      const outcomes = await admin.updateFeatures(
        { none: { maxVersionLevel: 1, upgradeType: 'UNSAFE_DOWNGRADE' } },
        { validateOnly: true },
      )
      assert.throws(() => outcomes.all(), { errorName: /^INVALID_/ })
    },
  },
  {
    name: 'describeMetadataQuorum',
    since: '3.0',
    run: async ({ admin }) => assert.equal((await admin.describeMetadataQuorum()).leaderId, 1),
  },
  {
    name: 'unregisterBroker',
    since: '3.2',
    run: async ({ admin }) => await isRejected(admin.unregisterBroker(9), /NOT_REGISTERED/),
  },
  {
    name: 'unregisterController',
    since: '4.4',
    run: async ({ admin }) => await isRejected(admin.unregisterController(9), /NOT_REGISTERED/),
  },
  {
    name: 'addRaftVoter',
    since: '3.9',
    async run({ admin }) {
      const voter = { voterId: 9, voterDirectoryId: DIRECTORY_ID, endpoints: [] }
      await isRejected(admin.addRaftVoter(voter, { clusterId: 'other' }), /INCONSISTENT_CLUSTER_ID/)
    },
  },
  {
    name: 'removeRaftVoter',
    since: '3.9',
    run: async ({ admin }) =>
      await isRejected(
        admin.removeRaftVoter(9, DIRECTORY_ID, { clusterId: 'other' }),
        /INCONSISTENT_CLUSTER_ID/,
      ),
  },
  {
    name: 'clientInstanceId says that these brokers take no metrics',
    needsRealBroker: true,
    run: async ({ admin }) =>
      await assert.rejects(admin.clientInstanceId(), /take metrics, needs Apache Kafka 3.7/),
  },
  {
    name: 'alterClientQuotas',
    since: '2.6',
    run: async ({ admin, id }) =>
      (
        await admin.alterClientQuotas(
          [{ entity: { user: id }, ops: { producer_byte_rate: 1000 } }],
          { validateOnly: true },
        )
      ).all(),
  },
  {
    name: 'describeClientQuotas',
    since: '2.6',
    run: async ({ admin }) => assert.deepEqual(await admin.describeClientQuotas(), []),
  },
  {
    name: 'alterUserScramCredentials',
    since: '2.7',
    async run({ admin, id }) {
      ;(
        await admin.alterUserScramCredentials([
          { user: id, mechanism: 'SCRAM-SHA-512', password: 'secret' },
        ])
      ).all()
      await becomes(async () => (await admin.describeUserScramCredentials([id])).one(id).length, 1)
    },
  },
  {
    name: 'describeUserScramCredentials',
    since: '2.7',
    run: async ({ admin }) =>
      assert.equal(
        (await admin.describeUserScramCredentials()).one('app')[0]?.mechanism,
        'SCRAM-SHA-256',
      ),
  },
  {
    name: 'ACLs of the resource type USER',
    since: '3.3',
    run: async (trial) => await trial.allow('USER', 'CREATE_TOKENS'),
  },
  {
    name: 'a delegation token is created, described, renewed and expired',
    async run(trial) {
      await trial.grant()
      const admin = trial.use(new Kafka(trial.client)).admin()
      const { hmac, tokenId, requester } = await admin.createDelegationToken()
      assert.deepEqual(requester, { type: 'User', name: 'app' })
      await becomes(
        async () =>
          (await admin.describeDelegationToken()).some((token) => token.tokenId === tokenId),
        true,
      )
      assert.ok(
        (await admin.renewDelegationToken(hmac)) > (await admin.expireDelegationToken(hmac)),
      )
    },
  },
  {
    name: 'createDelegationToken with owner',
    since: '3.3',
    async run(trial) {
      await trial.grant()
      const admin = trial.use(new Kafka(trial.client)).admin()
      await isRejected(
        admin.createDelegationToken({ owner: { type: 'User', name: 'other' } }),
        /AUTHORIZATION_FAILED/,
      )
    },
  },
  {
    name: 'describeProducers',
    since: '2.8',
    run: async (trial) =>
      assert.equal(
        (await trial.admin.describeProducers([await trial.filled('a')])).one(`${trial.id}-0`)
          .length,
        1,
      ),
  },
  {
    name: 'abortTransaction of the admin',
    since: '2.8',
    run: async (trial) =>
      await trial.admin.abortTransaction({
        ...(await trial.filled()),
        producerId: 9,
        producerEpoch: 0,
        coordinatorEpoch: 0,
      }),
  },
  {
    name: 'describeTransactions',
    since: '3.0',
    async run({ admin, id }) {
      ;(await admin.fenceProducers([id])).all()
      assert.equal((await admin.describeTransactions([id])).one(id).state, 'Empty')
    },
  },
  {
    name: 'listTransactions',
    since: '3.0',
    async run({ admin, id }) {
      const { producerId } = (await admin.fenceProducers([id])).one(id)
      assert.equal(
        (await admin.listTransactions({ states: ['Empty'], producerIds: [producerId] })).length,
        1,
      )
    },
  },
  {
    name: 'listTransactions with durationMs',
    operationSince: '3.0',
    since: '3.8',
    run: async ({ admin }) =>
      assert.deepEqual(await admin.listTransactions({ states: ['Ongoing'], durationMs: 1e9 }), []),
  },
  {
    name: 'transactionalIdPattern',
    operationSince: '3.0',
    since: '4.1',
    run: async ({ admin, id }) =>
      assert.deepEqual(await admin.listTransactions({ transactionalIdPattern: id }), []),
  },
]
