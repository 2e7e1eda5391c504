import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import * as fc from 'fast-check'

import type { ControllerContext } from '../controller/types.ts'
import { configRecord, makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { decodeMetadataRecord, encodeMetadataRecord } from '../records/record-serde.ts'
import { ScriptedController, uuidOf } from '../testing/scripted-controller.ts'
import { emptyImage } from './empty-image.ts'
import { imageRecords } from './image-records.ts'
import { MetadataDelta } from './metadata-delta.ts'
import type { MetadataImage } from './metadata-image.ts'

const provenance = emptyImage.provenance
const context: ControllerContext = { nowMs: 0, apiVersion: 7 }

function replay(records: readonly MetadataRecord[], base = emptyImage): MetadataImage {
  const delta = new MetadataDelta(base)
  for (const record of records) delta.replay(record)
  return delta.image(provenance)
}

/** The contents of an image in a form that does not depend on the order of its maps. */
function contents(image: MetadataImage): unknown {
  return {
    features: [image.features.metadataVersion, [...image.features.finalizedVersions].sort()],
    records: [...imageRecords(image)]
      .map((record) => Buffer.from(encodeMetadataRecord(record)).toString('hex'))
      .sort(),
  }
}

type Step = (scripted: ScriptedController) => void

const topicName = fc.constantFrom('a', 'b', 'c.d', 'e', 'f')
const steps: fc.Arbitrary<Step> = fc.oneof(
  fc
    .record({
      name: topicName,
      numPartitions: fc.integer({ min: 1, max: 4 }),
      replicationFactor: fc.integer({ min: 1, max: 3 }),
    })
    .map(
      (topic): Step =>
        (s) =>
          void s.apply(
            s.controller.createTopics(context, {
              topics: [
                {
                  ...topic,
                  assignments: [],
                  configs: [{ name: 'retention.ms', value: String(topic.numPartitions) }],
                },
              ],
              timeoutMs: 1,
              validateOnly: false,
            }),
          ),
    ),
  topicName.map(
    (name): Step =>
      (s) =>
        void s.apply(
          s.controller.deleteTopics(context, { topicNames: [name], topics: [], timeoutMs: 1 }),
        ),
  ),
  fc.record({ name: topicName, count: fc.integer({ min: 1, max: 6 }) }).map(
    ({ name, count }): Step =>
      (s) =>
        void s.apply(
          s.controller.createPartitions(context, {
            topics: [{ name, count, assignments: null }],
            timeoutMs: 1,
            validateOnly: false,
          }),
        ),
  ),
  fc
    .record({
      brokerId: fc.integer({ min: 1, max: 3 }),
      wantFence: fc.boolean(),
      wantShutDown: fc.boolean(),
    })
    .map((wish): Step => (s) => {
      const brokerEpoch = s.controller.image.cluster.brokers.get(wish.brokerId)?.epoch ?? 0
      const asked = {
        ...wish,
        brokerEpoch,
        currentMetadataOffset: 1e6,
        offlineLogDirs: [],
        cordonedLogDirs: [],
      }
      s.apply(s.controller.brokerHeartbeat(context, asked))
    }),
  fc
    .record({
      user: fc.constantFrom('x', 'y'),
      value: fc.integer({ min: 1, max: 9 }),
      remove: fc.boolean(),
    })
    .map(
      ({ user, value, remove }): Step =>
        (s) =>
          void s.apply(
            s.controller.alterClientQuotas(context, {
              entries: [
                {
                  entity: [{ entityType: 'user', entityName: user }],
                  ops: [{ key: 'producer_byte_rate', value, remove }],
                },
              ],
              validateOnly: false,
            }),
          ),
    ),
  fc.constant((s: ScriptedController) => {
    const [broker] = s.controller.image.cluster.brokers.values()
    if (broker !== undefined)
      s.apply(
        s.controller.allocateProducerIds(context, {
          brokerId: broker.id,
          brokerEpoch: broker.epoch,
        }),
      )
  }),
)

describe('an image', () => {
  test('is equal to the replay of its own records, and of the log that led to it', async () => {
    await fc.assert(
      fc.property(
        fc.array(steps, { maxLength: 25 }),
        fc.integer({ min: 0, max: 60 }),
        (run, cut) => {
          const scripted = new ScriptedController().begin().addBrokers([1, 2, 3])
          for (const step of run) step(scripted)
          const expected = contents(scripted.controller.image)
          // All records in one delta, in two deltas, after encoding, and as a snapshot that
          // replaces another image.
          assert.deepEqual(contents(replay(scripted.log)), expected)
          assert.deepEqual(
            contents(replay(scripted.log.slice(cut), replay(scripted.log.slice(0, cut)))),
            expected,
          )
          const written = [...imageRecords(scripted.controller.image)].map((record) =>
            decodeMetadataRecord(encodeMetadataRecord(record)),
          )
          assert.deepEqual(contents(replay(written)), expected)
          const over = new MetadataDelta(replay(scripted.log.slice(0, cut)))
          over.startSnapshot()
          for (const record of written) over.replay(record)
          over.finishSnapshot()
          assert.deepEqual(contents(over.image(provenance)), expected)
        },
      ),
      { numRuns: 150 },
    )
  })

  test('shares the topics that did not change with the previous image', () => {
    const scripted = new ScriptedController().begin().addBrokers([1])
    const create = (name: string): void =>
      void scripted.apply(
        scripted.controller.createTopics(context, {
          topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
          timeoutMs: 1,
          validateOnly: false,
        }),
      )
    create('a')
    const before = scripted.controller.image
    create('b')
    const after = scripted.controller.image
    assert.equal(after.topics.byName.get('a'), before.topics.byName.get('a'))
    assert.equal(after.cluster, before.cluster)
    assert.equal(after.configs, before.configs)
  })
})

test('the error for an unknown metadata.version states whether it is too new or too old', () => {
  const replayLevel = (featureLevel: number) => () =>
    new MetadataDelta(emptyImage).replay(
      makeRecord('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel }),
    )
  assert.throws(
    replayLevel(35),
    /at level 35, and this software knows levels up to 34 \(4\.5-IV0\)\. The data was written by newer software/,
  )
  assert.throws(replayLevel(6), /ensure the metadata version is set to 3\.3-IV3 \(or higher\)/)
})

test('a topic that is created again has none of the configs that the deleted one had', () => {
  const topicId = 'AAAAAAAAAAAAAAAAAAAAAg'
  const image = replay([
    makeRecord('TopicRecord', 0, { name: 'a', topicId }),
    configRecord({ type: 2, name: 'a' }, 'retention.ms', '5'),
    makeRecord('RemoveTopicRecord', 0, { topicId }),
  ])
  assert.equal(image.configs.size, 0)
})

test('a ClearElrRecord concerns the topic that it names, or all topics', () => {
  const names = ['a', 'b']
  const topics = names.flatMap((name, index): MetadataRecord[] => {
    const topicId = uuidOf(index + 1)
    const partition = {
      partitionId: 0,
      topicId,
      replicas: [1, 2, 3],
      isr: [1],
      removingReplicas: [],
      addingReplicas: [],
    }
    const leader = {
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: [uuidOf(7), uuidOf(8), uuidOf(9)],
    }
    return [
      makeRecord('TopicRecord', 0, { name, topicId }),
      makeRecord('PartitionRecord', 2, {
        ...partition,
        ...leader,
        eligibleLeaderReplicas: [2],
        lastKnownElr: [3],
      }),
    ]
  })
  const before = replay(topics)
  const elrAfter = (topicName: string): unknown => {
    const image = replay([makeRecord('ClearElrRecord', 0, { topicName })], before)
    return names.map((name) => {
      const partition = image.topics.byName.get(name)?.partitions[0]
      return [partition?.elr, partition?.lastKnownElr]
    })
  }
  const kept = [[2], [3]]
  const cleared = [[], []]
  assert.deepEqual(elrAfter('b'), [kept, cleared])
  assert.deepEqual(elrAfter(''), [cleared, cleared])
})

test('a topic that a snapshot does not have is deleted, and publishers see it', () => {
  const topicId = uuidOf(1)
  const delta = new MetadataDelta(replay([makeRecord('TopicRecord', 0, { name: 'a', topicId })]))
  delta.startSnapshot()
  delta.replay(makeRecord('TopicRecord', 0, { name: 'b', topicId: uuidOf(2) }))
  delta.finishSnapshot()
  assert.deepEqual([...delta.deletedTopics], [[topicId, 'a']])
})

test('a record that cannot be applied to the image is a failed assertion', () => {
  assert.throws(
    () => replay([makeRecord('RemoveTopicRecord', 0, { topicId: uuidOf(1) })]),
    /no topic/,
  )
})
