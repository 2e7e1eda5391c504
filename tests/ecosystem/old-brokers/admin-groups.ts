import assert from 'node:assert/strict'
import type { ListGroupsOptions } from '@samsa/client'
import type { Feature, Trial } from './trial.ts'

async function isListed({ admin, id }: Trial, options: ListGroupsOptions = {}): Promise<boolean> {
  const { groups, errors } = await admin.listConsumerGroups(options)
  assert.ifError(errors[0])
  return groups.some(({ groupId }) => groupId === id)
}

export const groupFeatures: readonly Feature[] = [
  {
    name: 'a group is listed, described, emptied, moved and deleted',
    async run(trial) {
      const { admin, id } = trial
      const consumer = await trial.joined()
      assert.ok(await isListed(trial))
      const place = { topic: id, partition: 0 }
      assert.deepEqual((await admin.describeConsumerGroups([id])).one(id).members[0]?.assignment, [
        place,
      ])
      assert.equal((await admin.describeClassicGroups([id])).one(id).state, 'Stable')
      assert.equal(
        (await admin.removeMembersFromConsumerGroup(id, 'all', { reason: 'a test' })).all().size,
        1,
      )
      trial.expectWarningBefore('3.2')
      await consumer.close()
      ;(await admin.alterConsumerGroupOffsets(id, [{ ...place, offset: 1, leaderEpoch: 0 }])).all()
      assert.equal(await trial.committed(), 1)
      ;(await admin.deleteGroups([id])).all()
      assert.ok((await admin.listGroups()).groups.every(({ groupId }) => groupId !== id))
      // const admin const id
    },
  },
  {
    name: 'listGroups by state',
    since: '2.6',
    async run(trial) {
      await trial.joined()
      assert.ok(await isListed(trial, { states: ['Stable'] }))
      assert.ok(!(await isListed(trial, { states: ['Empty'] })))
    },
  },
  {
    name: 'listGroups by type',
    since: '3.8',
    async run(trial) {
      await trial.joined()
      assert.ok(!(await isListed(trial, { types: ['Consumer'] })))
    },
  },
  {
    name: 'includeAuthorizedOperations of groups',
    since: '2.3',
    async run(trial) {
      await trial.joined()
      const found = await trial.admin.describeConsumerGroups([trial.id], {
        includeAuthorizedOperations: true,
      })
      assert.ok(found.one(trial.id).authorizedOperations?.includes('READ'))
    },
  },
  {
    name: 'removing a static member',
    since: '2.4',
    async run(trial) {
      const member = { groupInstanceId: 'one' }
      await trial.joined(trial.isBefore('2.3') ? {} : member)
      ;(await trial.admin.removeMembersFromConsumerGroup(trial.id, [member])).one('one')
    },
  },
  {
    name: 'requireStable',
    since: '2.5',
    run: async ({ admin, id }) =>
      (await admin.listConsumerGroupOffsets({ [id]: null }, { requireStable: true })).all(),
  },
  {
    name: 'deleteConsumerGroupOffsets',
    since: '2.4',
    async run(trial) {
      const place = await trial.filled('a')
      ;(await trial.admin.alterConsumerGroupOffsets(trial.id, [{ ...place, offset: 1 }])).all()
      ;(await trial.admin.deleteConsumerGroupOffsets(trial.id, [place])).all()
      assert.equal(await trial.committed(), undefined)
    },
  },
  {
    name: 'describeShareGroups',
    since: '4.2',
    run: async ({ admin, id }) => (await admin.describeShareGroups([id])).all(),
  },
  {
    name: 'listShareGroupOffsets',
    since: '4.2',
    run: async ({ admin, id }) => (await admin.listShareGroupOffsets({ [id]: null })).all(),
  },
  {
    name: 'alterShareGroupOffsets',
    since: '4.2',
    run: async ({ admin, id }) =>
      (await admin.alterShareGroupOffsets(id, [{ topic: id, partition: 0, offset: 0 }])).all(),
  },
  {
    name: 'deleteShareGroupOffsets',
    since: '4.2',
    run: async ({ admin, id }) => (await admin.deleteShareGroupOffsets(id, [id])).all(),
  },
  {
    name: 'describeStreamsGroups',
    since: '4.2',
    run: async ({ admin, id }) => (await admin.describeStreamsGroups([id])).all(),
  },
]
