import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import { MemoryDisk } from '@samsa/sim'

import { MemoryLog } from './memory-log.ts'
import type { RaftEffect } from './messages.ts'
import { QuorumStateFile } from './quorum-state-file.ts'
import { RaftNode } from './raft-node.ts'
import { usualTiming } from './replica.ts'
import type { RaftOptions } from './replica.ts'
import { encodeSnapshot } from './snapshot.ts'
import { SnapshotStore } from './snapshot-store.ts'
import { parseStaticVoters, VoterSet } from './voter-set.ts'
import type { Voter } from './voter-set.ts'

const DIRECTORY_ID = 'sNvtmdjaT4i63g_BzTBQ8A'
const endpoint = { listener: 'CONTROLLER', host: '127.0.0.1', port: 9093 }
const self: Voter = {
  key: { id: 1, directoryId: DIRECTORY_ID },
  endpoints: [endpoint],
  minKRaftVersion: 0,
  maxKRaftVersion: 1,
}
const staticVoters = parseStaticVoters('1@127.0.0.1:9093', 'CONTROLLER')
/** A single voter uses no random numbers. */
const random = { bytes: (length: number) => new Uint8Array(length), below: () => 0 }
const at = (ms: number) => ({ wallMs: ms, steadyMs: ms })
const value = (text: string): Uint8Array => new TextEncoder().encode(text)

interface Quorum {
  readonly node: RaftNode
  readonly log: MemoryLog
  readonly disk: MemoryDisk
}

function quorum(
  voters: readonly Voter[],
  log = new MemoryLog(),
  disk = new MemoryDisk(),
  changed: Partial<RaftOptions> = {},
): Quorum {
  disk.makeDirectory('/meta')
  const node = new RaftNode({
    nodeId: 1,
    directoryId: DIRECTORY_ID,
    clusterId: 'cluster',
    log,
    snapshots: new SnapshotStore(disk, '/meta'),
    quorumState: new QuorumStateFile(disk, '/meta'),
    staticVoters: voters,
    localEndpoints: [endpoint],
    bootstrapServers: [],
    timing: usualTiming,
    random,
    snapshotPolicy: {
      maxBytesBetween: 1000,
      maxIntervalMs: 0,
      retentionBytes: 10_000,
      retentionMs: -1,
    },
    ...changed,
  })
  return { node, log, disk }
}

/** Completes every flush immediately, and returns all other effects. */
function settle(node: RaftNode, effects: readonly RaftEffect[]): RaftEffect[] {
  return effects.flatMap((effect) =>
    effect.do === 'flush' ? settle(node, node.flushed(at(1), effect.endOffset)) : [effect],
  )
}

function withBootstrapCheckpoint(): MemoryDisk {
  const disk = new MemoryDisk()
  disk.makeDirectory('/meta')
  const id = { offset: 0, epoch: 0 }
  const header = { lastContainedLogTimestampMs: 5, kraftVersion: 1, voters: new VoterSet([self]) }
  new SnapshotStore(disk, '/meta').write(id, encodeSnapshot(id, header, [], 5))
  return disk
}

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

describe('a quorum of one', () => {
  test('with static voters leads when it has started, and commits records when they are flushed', () => {
    assert(typeof staticVoters !== 'string')
    const { node, disk, log } = quorum(staticVoters)
    const effects = node.start(at(10))
    assert.deepEqual(effects, [
      { do: 'leader', leaderId: 1, epoch: 1, isLocal: true, cause: 'this node has started' },
      { do: 'flush', endOffset: 1 },
    ])
    assert.equal(node.highWatermark, 0, 'nothing is committed before it is durable')
    assert.deepEqual(settle(node, effects).slice(1), [{ do: 'committed', highWatermark: 1 }])
    assert.equal(log.highWatermark, 1)
    assert.equal(
      text(disk.readFile('/meta/quorum-state')),
      '{"clusterId":"","leaderId":1,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}',
    )
  })

  test('copies the voters of its checkpoint into the log, once', () => {
    const { node, log, disk } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(10)))
    const [batch] = node.read(0, node.endOffset)
    assert(batch?.kind === 'control')
    assert.deepEqual(
      batch.records.map(({ type }) => type),
      ['LEADER_CHANGE', 'KRAFT_VERSION', 'KRAFT_VOTERS'],
    )
    assert.equal(
      text(disk.readFile('/meta/quorum-state')),
      '{"leaderId":1,"leaderEpoch":1,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}',
    )
    const again = quorum([], log, disk)
    settle(again.node, again.node.start(at(20)))
    assert.equal(again.node.epoch, 2)
    const batches = [...again.node.read(0, again.node.endOffset)]
    assert.deepEqual(
      batches.map(({ baseOffset, lastOffset, epoch }) => [baseOffset, lastOffset, epoch]),
      [
        [0, 2, 1],
        [3, 3, 2],
      ],
    )
  })

  test('writes its voters again when its listener has changed', () => {
    const { node, log, disk } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(10)))
    const moved = quorum([], log, disk, { localEndpoints: [{ ...endpoint, port: 9099 }] }).node
    settle(moved, moved.start(at(20)))
    assert.equal(moved.voters.voters.get(1)?.endpoints[0]?.port, 9099)
    assert.equal(moved.endOffset, 6)
  })

  test('has one flush in progress at a time; records appended meanwhile share the next one', () => {
    const { node } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(1)))
    assert.deepEqual(node.append(at(2), [value('a'), value('b')], true), {
      lastOffset: 4,
      effects: [{ do: 'flush', endOffset: 5 }],
    })
    assert.deepEqual(node.append(at(2), [value('c')], false).effects, [])
    assert.deepEqual(node.append(at(2), [value('d')], false).effects, [])
    assert.deepEqual(node.flushed(at(2), 5), [
      { do: 'committed', highWatermark: 5 },
      { do: 'flush', endOffset: 7 },
    ])
    assert.deepEqual(node.flushed(at(2), 7), [{ do: 'committed', highWatermark: 7 }])
    const values = [...node.read(3, 7)].flatMap((batch) =>
      batch.kind === 'data' ? batch.values.map(text) : [],
    )
    assert.deepEqual(values, ['a', 'b', 'c', 'd'])
  })

  test('splits records into batches of 8 MiB unless they are atomic', () => {
    const { node } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(1)))
    const large = new Uint8Array(3 * 1024 * 1024)
    settle(node, node.append(at(2), [large, large, large, large, large], false).effects)
    assert.deepEqual(
      [...node.read(3, node.endOffset)].map(({ baseOffset, lastOffset }) => [
        baseOffset,
        lastOffset,
      ]),
      [
        [3, 4],
        [5, 6],
        [7, 7],
      ],
    )
  })
})

describe('snapshots', () => {
  test('contain version and voters, and the next start reads only the log after them', () => {
    const { node, log, disk } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(1)))
    settle(node, node.append(at(2), [value('a'), value('b')], false).effects)
    node.writeSnapshot(at(3), { offset: 5, epoch: 1 }, 2, [value('image')])
    assert.deepEqual(disk.list('/meta'), [
      '00000000000000000000-0000000000.checkpoint',
      '00000000000000000005-0000000001.checkpoint',
      'quorum-state',
    ])
    const again = quorum([], log, disk).node
    const effects = settle(again, again.start(at(9)))
    assert.deepEqual(effects[0], { do: 'snapshot', offset: 5, epoch: 1 })
    assert.equal(again.kraftVersion, 1)
    const snapshot = again.snapshot()
    assert.deepEqual(
      [...(snapshot?.content.batches ?? [])].flatMap(({ values }) => values.map(text)),
      ['image'],
    )
    assert.equal(snapshot?.content.lastContainedLogTimestampMs, 2)
  })

  test('beyond the retention size are deleted, with the log before them', () => {
    const { node, log, disk } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
    settle(node, node.start(at(1)))
    for (let round = 0; round < 6; round++) {
      settle(node, node.append(at(2), [new Uint8Array(3000)], false).effects)
      node.writeSnapshot(at(3), { offset: node.highWatermark, epoch: 1 }, 2, [value('image')])
      node.cleanSnapshots(at(4))
    }
    assert.equal(log.startOffset(), 7)
    assert.deepEqual(
      new SnapshotStore(disk, '/meta').all().map(({ offset }) => offset),
      [7, 8, 9],
    )
    assert(log.sizeBytes() <= 10_000)
  })

  test('older than the retention time are deleted, except the last one', () => {
    const snapshotPolicy = {
      maxBytesBetween: 1000,
      maxIntervalMs: 0,
      retentionBytes: -1,
      retentionMs: 100,
    }
    const { node, disk } = quorum([], new MemoryLog(), withBootstrapCheckpoint(), {
      snapshotPolicy,
    })
    const offsets = (): number[] =>
      new SnapshotStore(disk, '/meta').all().map(({ offset }) => offset)
    settle(node, node.start(at(1)))
    for (const writtenMs of [10, 20]) {
      settle(node, node.append(at(writtenMs), [value('a')], false).effects)
      node.writeSnapshot(at(writtenMs), { offset: node.highWatermark, epoch: 1 }, writtenMs, [
        value('image'),
      ])
    }
    node.cleanSnapshots(at(110))
    assert.deepEqual(offsets(), [4, 5])
    disk.volume.fault = (action) => (action === 'open' ? 'EMFILE' : undefined)
    node.cleanSnapshots(at(111))
    assert.deepEqual(offsets(), [4, 5], 'a lack of descriptors only postpones it')
    disk.volume.fault = (action) => (action === 'open' ? 'EIO' : undefined)
    assert.throws(() => node.cleanSnapshots(at(111)), { code: 'EIO' })
    disk.volume.fault = undefined
    node.cleanSnapshots(at(111))
    assert.deepEqual(offsets(), [5])
    node.cleanSnapshots(at(1000))
    assert.deepEqual(offsets(), [5])
  })

  test('that are incomplete are removed at the start', () => {
    const disk = new MemoryDisk()
    disk.makeDirectory('/meta')
    disk.writeFile('/meta/00000000000000000007-0000000001.checkpoint.part', value('x'))
    disk.writeFile('/meta/00000000000000000003-0000000001.checkpoint.deleted', value('x'))
    assert.deepEqual(new SnapshotStore(disk, '/meta').all(), [])
    assert.deepEqual(disk.list('/meta'), [])
  })
})

test('a snapshot is read whole, however large its batches are', () => {
  const { node } = quorum([], new MemoryLog(), withBootstrapCheckpoint())
  settle(node, node.start(at(1)))
  settle(node, node.append(at(2), [value('a')], false).effects)
  const sizes = [3, 1, 2].map((mebibytes) => mebibytes * 1024 * 1024)
  node.writeSnapshot(
    at(3),
    { offset: 4, epoch: 1 },
    2,
    sizes.map((size) => new Uint8Array(size)),
  )
  const read = [...(node.snapshot()?.content.batches ?? [])].flatMap(({ values }) =>
    values.map(({ length }) => length),
  )
  assert.deepEqual(read, sizes)
  assert.ok(node.snapshotBytes() > sizes.reduce((sum, size) => sum + size))
})

test('a broker reaches a leader with several listeners at the one that it is configured for', () => {
  const voter = { ...self, endpoints: [endpoint, { ...endpoint, listener: 'SECURE', port: 9193 }] }
  const { node, disk } = quorum([voter], undefined, undefined, {
    nodeId: 2,
    localEndpoints: [],
    listenerName: 'SECURE',
  })
  new QuorumStateFile(disk, '/meta').write(
    { epoch: 1, leaderId: 1, votedId: -1, votedDirectoryId: undefined },
    0,
    [1],
  )
  node.start(at(1))
  assert.equal(node.leaderPeer?.port, 9193)
})

test('a broker does not lead or begin an epoch, even if it was the only voter', () => {
  const { node, disk } = quorum([self], undefined, undefined, {
    localEndpoints: [],
    listenerName: endpoint.listener,
  })
  new QuorumStateFile(disk, '/meta').write(
    { epoch: 1, leaderId: 1, votedId: -1, votedDirectoryId: undefined },
    0,
    [1],
  )
  node.start(at(1))
  node.tick(at(60_000))
  assert.deepEqual([node.role, node.epoch, node.isVoter], ['unattached', 1, false])
  assert.equal(node.snapshotBytes(), 0)
})
