import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryLog, QuorumStateFile, RaftNode, SnapshotStore, usualTiming } from '@samsa/raft'
import type { RaftEffect } from '@samsa/raft'
import { MemoryDisk } from '@samsa/sim'
import { makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { encodeMetadataRecord } from '../records/record-serde.ts'
import { seededRandom, uuidOf } from '../testing/scripted-controller.ts'
import { CommittedMetadata } from './committed-metadata.ts'
import { MetadataLoader, RECORDS_PER_STEP } from './metadata-loader.ts'
import { QuorumObserver } from './quorum-observer.ts'

const VERSION = makeRecord('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel: 33 })
const BEGIN = makeRecord('BeginTransactionRecord', 0, { name: null })
const topic = (id: number): MetadataRecord =>
  makeRecord('TopicRecord', 0, { name: `t${id}`, topicId: uuidOf(id) })
const at = (steadyMs: number) => ({ steadyMs, wallMs: steadyMs })

/**
 * An observer of a quorum of one, to which the test appends. It starts at 100 ms, and a snapshot is
 * due each second.
 */
class Observed {
  readonly loader = new MetadataLoader()
  readonly wakes: number[] = []
  readonly raft: RaftNode
  readonly observer: QuorumObserver

  constructor(log = new MemoryLog(), disk = new MemoryDisk()) {
    disk.makeDirectory('/meta')
    this.raft = new RaftNode({
      nodeId: 1,
      directoryId: uuidOf(7),
      clusterId: 'cluster',
      log,
      snapshots: new SnapshotStore(disk, '/meta'),
      quorumState: new QuorumStateFile(disk, '/meta'),
      staticVoters: [
        {
          key: { id: 1, directoryId: undefined },
          endpoints: [],
          minKRaftVersion: 0,
          maxKRaftVersion: 0,
        },
      ],
      localEndpoints: [{ listener: 'CONTROLLER', host: 'replica-1', port: 9093 }],
      bootstrapServers: [],
      timing: usualTiming,
      random: seededRandom(1),
      snapshotPolicy: {
        maxBytesBetween: 1_000_000,
        maxIntervalMs: 1000,
        retentionBytes: 1,
        retentionMs: -1,
      },
    })
    this.observer = new QuorumObserver(this.raft, this.loader)
    this.run(100, this.observer.start(at(100)))
  }

  get topics(): string {
    return [...this.loader.image.topics.byName.keys()].sort().join()
  }

  run(nowMs: number, effects: readonly RaftEffect[]): void {
    for (const effect of effects) {
      if (effect.do === 'wake') this.wakes.push(effect.atMs)
      if (effect.do === 'flush') this.run(nowMs, this.observer.flushed(at(nowMs), effect.endOffset))
    }
  }

  commit(nowMs: number, ...records: MetadataRecord[]): void {
    this.run(nowMs, this.raft.append(at(nowMs), records.map(encodeMetadataRecord), true).effects)
  }
}

test('an observer writes snapshots by time, keeps the last one, and starts from it', () => {
  const [log, disk] = [new MemoryLog(), new MemoryDisk()]
  const node = new Observed(log, disk)
  const snapshots = (): number[] =>
    disk
      .list('/meta')
      .flatMap((name) => (name.endsWith('.checkpoint') ? Number.parseInt(name, 10) : []))
  node.commit(1099, VERSION, topic(1))
  assert.deepEqual([node.topics, snapshots()], ['t1', []])
  node.run(1100, node.observer.tick(at(1100)))
  assert.deepEqual([snapshots(), node.wakes], [[3], [1100]])
  node.commit(2100, topic(2))
  assert.deepEqual(snapshots(), [4])
  assert.equal(new Observed(log, disk).topics, 't1,t2')
})

test('the records of a transaction are published and saved when it ends, and never if it is aborted', () => {
  const node = new Observed()
  node.commit(2000, VERSION, BEGIN, topic(1))
  assert.deepEqual([node.topics, node.raft.snapshot()], ['', undefined])
  node.commit(2000, makeRecord('AbortTransactionRecord', 0, { reason: null }), BEGIN, topic(2))
  assert.deepEqual(
    node.observer.tick(at(2000)),
    [],
    'no wake-up for a snapshot that cannot be written',
  )
  node.commit(2000, makeRecord('EndTransactionRecord', 0, {}))
  assert.deepEqual([node.topics, node.raft.snapshot()?.id.offset], ['t2', 8])
})

test('a snapshot replaces the image of a node that fell behind', () => {
  const [ahead, behind] = [new Observed(), new Observed()]
  ahead.commit(2000, VERSION, topic(2))
  behind.commit(200, VERSION, topic(1))
  const deleted: string[] = []
  behind.loader.addPublisher({
    name: 'test',
    onMetadataUpdate: (delta) => deleted.push(...delta.deletedTopics.values()),
  })
  const { id, content } = ahead.raft.snapshot() ?? assert.fail()
  behind.loader.loadSnapshot(id, { ...content, kraftVersion: 1 })
  assert.deepEqual(
    [behind.topics, deleted, behind.loader.image.features.kraftVersion],
    ['t2', ['t1'], 1],
  )
})

test('thousands of records are loaded in steps, and published and saved together', () => {
  const node = new Observed()
  const count = 3.5 * RECORDS_PER_STEP
  const noOps = Array.from({ length: count }, () => makeRecord('NoOpRecord', 0, {}))
  node.commit(200, VERSION)
  node.commit(2000, topic(1), ...noOps, topic(2))
  node.commit(2000, topic(3))
  const seen = Array.from({ length: 3 }, () => {
    node.wakes.length = 0
    node.run(2000, node.observer.tick(at(2000)))
    return [node.topics, node.raft.snapshot()?.id.offset, node.wakes[0]]
  })
  assert.deepEqual(seen, [
    ['', undefined, 2000],
    ['t1,t2', count + 4, 2000],
    ['t1,t2,t3', count + 4, 3000],
  ])
})

test('a load that has paused does not replace the image of a newer snapshot', () => {
  const node = new Observed()
  const noOps = Array.from({ length: RECORDS_PER_STEP }, () => makeRecord('NoOpRecord', 0, {}))
  node.commit(200, VERSION, topic(1), ...noOps)
  const loader = new MetadataLoader()
  const behind = new CommittedMetadata(node.raft, loader)
  behind.load(node.raft.highWatermark)
  node.run(200, node.observer.tick(at(200)))
  node.commit(2000, topic(2))
  behind.loadSnapshot()
  behind.load()
  assert.deepEqual([...loader.image.topics.byName.keys()].sort(), ['t1', 't2'])
})
