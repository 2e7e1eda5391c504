import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import * as protocol from '@samsa/protocol'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'

import {
  DIRECTORY_ID,
  received,
  records,
  Replica,
  TOPIC_NAME,
  buildVoter,
} from '../test/driven-replica.ts'
import { QuorumStateFile } from './quorum-state-file.ts'
import { BatchWriter } from './record-batches.ts'
import type { OffsetAndEpoch } from './replicated-log.ts'
import { SnapshotStore } from './snapshot-store.ts'
import { encodeSnapshot } from './snapshot.ts'
import { VoterSet } from './voter-set.ts'

test('a voter that knows no leader fetches only when its log is durable', () => {
  const replica = new Replica(1, 1)
  assert.equal(replica.hasAsked('Fetch', 2), false)
  replica.flushed(2)
  assert.equal(replica.hasAsked('Fetch', 2), true)
})

describe('a leader commits', () => {
  test('records that a majority has on disk, including its own disk', () => {
    const replica = new Replica()
    replica.win()
    assert.deepEqual(replica.flushes(), [1])
    replica.fetchFrom(2, 1, 1)
    assert.equal(replica.node.highWatermark, 0)
    replica.flushed(1)
    assert.equal(replica.node.highWatermark, 1)
  })

  test('records of earlier epochs only together with a record of its own epoch (Raft, 5.4.2)', () => {
    const replica = new Replica(1, 1)
    replica.flushed(2)
    replica.win()
    replica.flushed(3)
    replica.fetchFrom(2, 2, 1)
    replica.fetchFrom(3, 2, 1)
    assert.equal(replica.node.highWatermark, 0)
    replica.fetchFrom(3, 3, 2)
    assert.equal(replica.node.highWatermark, 3)
  })
})

describe('a vote', () => {
  test('is granted to one candidate per epoch, also after a restart', () => {
    const replica = new Replica()
    assert.equal(replica.votesFor(2, 5), true)
    assert.equal(replica.votesFor(2, 5), true, 'a repeated request gets the same response')
    assert.equal(replica.votesFor(3, 5), false)
    replica.restart()
    assert.equal(replica.votesFor(3, 5), false)
    assert.equal(replica.votesFor(2, 5), true)
    assert.equal(replica.votesFor(3, 6), true)
  })

  test('of a candidate goes to the candidate itself, also after a restart', () => {
    const replica = new Replica()
    replica.wait(5000)
    const partitions = [{ leaderEpoch: 0, leaderId: -1, voteGranted: true }]
    replica.respond(2, {
      api: 'Vote',
      body: received(protocol.VoteResponse, 2, { topics: [{ topicName: TOPIC_NAME, partitions }] }),
    })
    assert.equal(replica.node.role, 'candidate')
    const { epoch } = replica.node
    assert.equal(replica.votesFor(3, epoch), false)
    replica.restart()
    assert.equal(replica.node.epoch, epoch)
    assert.equal(replica.votesFor(3, epoch), false)
  })

  test('is requested without a pre-vote if a voter does not support pre-votes (KIP-996)', () => {
    const replica = new Replica()
    replica.wait(5000)
    assert.equal(replica.node.role, 'prospective')
    replica.respond(2, {
      api: 'Vote',
      body: received(protocol.VoteResponse, 2, {
        errorCode: protocol.errors.UNSUPPORTED_VERSION.code,
      }),
    })
    assert.equal(replica.node.role, 'candidate')
  })

  test('is rejected if the log of the candidate is behind', () => {
    const replica = new Replica(1, 1, 7)
    assert.equal(replica.votesFor(2, 7), false)
    assert.equal(replica.votesFor(2, 9), true)
  })
})

describe('an epoch has one leader', () => {
  const { INCONSISTENT_VOTER_SET } = protocol.errors

  test('and a replica rejects a second one', () => {
    const replica = new Replica()
    replica.follow(2, 4)
    assert.equal(replica.begins(3, 4), INCONSISTENT_VOTER_SET.code)
    assert.equal(replica.node.leaderId, 2)
    assert.equal(replica.begins(3, 5), 0)
  })

  test('and a replica does not believe another one that names it as the leader', () => {
    const replica = new Replica()
    assert.equal(replica.begins(1, 0), INCONSISTENT_VOTER_SET.code)
    replica.win()
    assert.equal(replica.begins(1, replica.node.epoch), 0)
    assert.equal(replica.node.isLeader, true)
    // This replica led epoch 9 and then lost its disk.
    assert.equal(replica.begins(1, 9), 0)
    assert.deepEqual([replica.node.epoch, replica.node.leaderId], [9, -1])
  })
})

describe('a follower', () => {
  test('never truncates committed records', () => {
    const replica = new Replica(1, 1, 1)
    replica.follow(2, 2)
    replica.flushed(3)
    replica.fetched(2, { highWatermark: 2 })
    assert.equal(replica.node.highWatermark, 2)
    replica.wait(100)
    replica.fetched(2, { divergingEpoch: { epoch: 1, endOffset: 1 } })
    assert.equal(replica.node.endOffset, 3)
  })

  test('continues to fetch only when its whole log is durable, also after a truncation', () => {
    const replica = new Replica(1, 1, 1)
    replica.follow(2, 2)
    assert.deepEqual(replica.flushes(), [3])
    assert.equal(replica.hasAsked('Fetch', 2), false)
    replica.flushed(3)
    replica.fetched(2, { divergingEpoch: { epoch: 1, endOffset: 2 } })
    assert.equal(replica.node.endOffset, 2)
    replica.fetched(2, { records: records(2, 2) })
    assert.deepEqual(replica.flushes(), [3])
    assert.equal(replica.hasAsked('Fetch', 2), false)
    replica.flushed(3)
    assert.equal(replica.hasAsked('Fetch', 2), true)
  })

  test('reverts the voters and kraft.version when their records are truncated (KIP-853)', () => {
    const replica = new Replica(1)
    replica.follow(2, 2)
    replica.flushed(1)
    const writer = new BatchWriter(1, 2)
    const voters = new VoterSet(
      [1, 2, 3, 4].map((id) => ({ ...buildVoter(id), key: { id, directoryId: DIRECTORY_ID } })),
    )
    writer.appendControl(
      [
        { type: 'KRAFT_VERSION', value: { version: 0, kRaftVersion: 1 } },
        { type: 'KRAFT_VOTERS', value: voters.toRecord() },
      ],
      0,
    )
    replica.fetched(2, { records: Buffer.concat(writer.drain()) })
    assert.deepEqual([replica.node.kraftVersion, replica.node.voters.ids()], [1, [1, 2, 3, 4]])
    replica.follow(3, 3)
    replica.flushed(3)
    replica.fetched(3, { divergingEpoch: { epoch: 1, endOffset: 1 } })
    assert.deepEqual([replica.node.kraftVersion, replica.node.voters.ids()], [0, [1, 2, 3]])
  })
})

describe('a snapshot', () => {
  test('contains only committed records', () => {
    const replica = new Replica(1, 1)
    assert.throws(
      () => replica.node.writeSnapshot({ wallMs: 0, steadyMs: 0 }, { offset: 2, epoch: 1 }, 0, []),
      /high watermark/,
    )
  })

  test('gets its name only when it is complete', () => {
    class FailingDisk extends MemoryDisk {
      override rename(): void {
        throw new DiskError('EIO', '/meta', 'the disk is gone')
      }
    }
    const disk = new FailingDisk()
    disk.makeDirectory('/meta')
    const store = new SnapshotStore(disk, '/meta')
    const id = { offset: 2, epoch: 1 }
    assert.throws(() => store.write(id, [new Uint8Array(10)]), DiskError)
    const incoming = store.begin(id)
    incoming.append(new Uint8Array(10))
    assert.throws(() => incoming.finish(), DiskError)
    assert.deepEqual(store.all(), [])
    assert.deepEqual(new SnapshotStore(disk, '/meta').all(), [])
  })
})

describe('a replica that asks for pre-votes', () => {
  test('gives its one vote of the epoch, and remembers it', () => {
    const replica = new Replica()
    replica.wait(5000)
    replica.voted(5, false)
    replica.wait(5000)
    assert.deepEqual([replica.node.role, replica.node.epoch], ['prospective', 5])
    assert.equal(replica.votesFor(2, 5), true)
    assert.equal(replica.votesFor(3, 5), false)
    replica.restart()
    assert.equal(replica.votesFor(3, 5), false)
  })
})

test('a candidate that gets no vote does not put off the election of another replica', () => {
  const replica = new Replica(1, 4)
  replica.wait(900)
  assert.equal(replica.votesFor(2, 5, 0), false)
  replica.wait(100)
  assert.equal(replica.node.role, 'prospective')
})

test('a follower names the leader, and where it listens, to a replica that asks it for records', () => {
  const replica = new Replica()
  replica.follow(2, 4)
  const response = replica.fetchFrom(3, 0, 0)
  const [partition] = response?.responses?.[0]?.partitions ?? []
  assert.deepEqual(
    [partition?.errorCode, partition?.currentLeader],
    [protocol.errors.NOT_LEADER_OR_FOLLOWER.code, { leaderId: 2, leaderEpoch: 4 }],
  )
  assert.deepEqual(response?.nodeEndpoints, [{ nodeId: 2, host: 'replica-2', port: 9093 }])
})

test('a new epoch is stored, and so is a vote for replica 0', () => {
  const replica = new Replica(1, 4)
  const stored = () => new QuorumStateFile(replica.disk, '/meta').read()?.epoch
  assert.equal(stored(), 4)
  assert.deepEqual([replica.votesFor(2, 5, 0), stored()], [false, 5])
  assert.equal(replica.votesFor(0, 5), true)
  replica.restart()
  assert.equal(replica.votesFor(2, 5), false)
})

test('a vote belongs to the directory of the candidate', () => {
  const replica = new Replica()
  const votes = [DIRECTORY_ID, 'anotherDirectoryId000A', DIRECTORY_ID].map((directoryId) =>
    replica.votesFor(2, 5, 100, directoryId),
  )
  assert.deepEqual(votes, [true, false, true])
})

test('a leader follows the leader of a later epoch', () => {
  const replica = new Replica()
  replica.win()
  replica.follow(2, 9)
})

test('a rejected pre-vote names the leader of the epoch', () => {
  const replica = new Replica()
  replica.wait(5000)
  const topics = [{ topicName: TOPIC_NAME, partitions: [{ leaderEpoch: 0, leaderId: 0 }] }]
  const nodeEndpoints = [{ nodeId: 0, host: 'replica-0', port: 9093 }]
  replica.respond(2, {
    api: 'Vote',
    body: received(protocol.VoteResponse, 2, { topics, nodeEndpoints }),
  })
  assert.deepEqual([replica.node.role, replica.node.leaderId], ['follower', 0])
})

test('a follower truncates its whole log if it shares no epoch with the leader', () => {
  const replica = new Replica(1)
  replica.follow(2, 2)
  replica.flushed(1)
  replica.fetched(2, { divergingEpoch: { epoch: 0, endOffset: 0 } })
  assert.equal(replica.node.endOffset, 0)
})

describe('a static voter that has described itself', () => {
  const responded = (
    response: protocol.Input<typeof protocol.UpdateRaftVoterResponse>,
  ): Replica => {
    const replica = new Replica()
    replica.follow(2, 2)
    for (let fetches = 0; fetches < 2; fetches++) {
      replica.wait(1000)
      replica.fetched(2, {})
    }
    replica.wait(1500)
    replica.respond(2, {
      api: 'UpdateRaftVoter',
      body: received(protocol.UpdateRaftVoterResponse, 0, response),
    })
    return replica
  }

  test('does not repeat it for the same leader', () => {
    const replica = responded({ currentLeader: { leaderId: 2, leaderEpoch: 2 } })
    replica.wait(1500)
    replica.fetched(2, {})
    assert.deepEqual(
      [replica.node.role, replica.hasAsked('UpdateRaftVoter', 2)],
      ['follower', false],
    )
  })

  test('follows the leader that a rejection names', () => {
    const currentLeader = { leaderId: 7, leaderEpoch: 3, host: 'replica-7', port: 9093 }
    assert.equal(
      responded({ errorCode: protocol.errorCodes.FENCED_LEADER_EPOCH, currentLeader }).hasAsked(
        'Fetch',
        7,
      ),
      true,
    )
  })
})

/** A snapshot with the voters 1 to 4. */
function snapshotAt(id: OffsetAndEpoch): Uint8Array {
  const voters = new VoterSet(
    [1, 2, 3, 4].map((voter) => ({
      ...buildVoter(voter),
      key: { id: voter, directoryId: DIRECTORY_ID },
    })),
  )
  return Buffer.concat(
    encodeSnapshot(id, { lastContainedLogTimestampMs: 0, kraftVersion: 1, voters }, [], 0),
  )
}

function startedWith(id: OffsetAndEpoch, replica = new Replica(1, 1, 2)): Replica {
  new SnapshotStore(replica.disk, '/meta').write(id, [snapshotAt(id)])
  replica.restart()
  return replica
}

describe('after a restart', () => {
  const rangeOf = ({ node }: Replica) => [node.startOffset, node.highWatermark, node.endOffset]

  test('the log is kept only if it continues the snapshot', () => {
    assert.deepEqual(rangeOf(startedWith({ offset: 2, epoch: 1 })), [0, 2, 3])
    assert.deepEqual(rangeOf(startedWith({ offset: 3, epoch: 1 })), [3, 3, 3])
    assert.deepEqual(rangeOf(startedWith({ offset: 2, epoch: 3 })), [2, 2, 2])
  })

  test('an empty log has the epoch of its snapshot', () => {
    const replica = new Replica()
    replica.log.truncateFullyAndStartAt({ offset: 5, epoch: 0 })
    assert.equal(startedWith({ offset: 5, epoch: 4 }, replica).log.lastFetchedEpoch(), 4)
  })
})

describe('a snapshot that is being fetched', () => {
  const snapshotId = { endOffset: 9, epoch: 2 }
  const bytes = snapshotAt({ offset: 9, epoch: 2 })
  const files = ({ disk }: Replica) =>
    disk.list('/meta').filter((name) => name.includes('checkpoint'))
  const piece = (replica: Replica, fields: object): void => {
    const partitions = [
      { snapshotId, size: bytes.length, currentLeader: { leaderId: 2, leaderEpoch: 2 }, ...fields },
    ]
    replica.wait(1500)
    replica.respond(2, {
      api: 'FetchSnapshot',
      body: received(protocol.FetchSnapshotResponse, 1, { topics: [{ partitions }] }),
    })
  }
  const halfFetched = (): Replica => {
    const replica = new Replica(1)
    // A second name of the leader.
    replica.bootstrapServers = [{ host: 'quorum', port: 9093 }]
    replica.restart()
    replica.follow(2, 2)
    replica.flushed(1)
    replica.fetched(2, { highWatermark: 1 })
    replica.node.writeSnapshot({ wallMs: 0, steadyMs: 0 }, { offset: 1, epoch: 1 }, 0, [])
    replica.fetched(2, { snapshotId })
    piece(replica, { unalignedRecords: bytes.subarray(0, 50) })
    assert.equal(files(replica).length, 2)
    return replica
  }

  test('replaces the log, the voters and older snapshots', () => {
    const replica = halfFetched()
    piece(replica, { position: 50, unalignedRecords: bytes.subarray(50) })
    assert.deepEqual([replica.node.highWatermark, replica.node.voters.ids()], [9, [1, 2, 3, 4]])
    assert.deepEqual(files(replica), ['00000000000000000009-0000000002.checkpoint'])
  })

  test('is removed if the leader has deleted it, and the next request follows at once', () => {
    const replica = halfFetched()
    piece(replica, {
      errorCode: protocol.errorCodes.SNAPSHOT_NOT_FOUND,
      unalignedRecords: new Uint8Array(0),
    })
    assert.deepEqual([files(replica).length, replica.hasAsked('UpdateRaftVoter', 2)], [1, true])
  })

  test('is removed if the leader names a newer one', () => {
    const replica = halfFetched()
    piece(replica, {
      errorCode: protocol.errorCodes.UNKNOWN_LEADER_EPOCH,
      unalignedRecords: new Uint8Array(0),
    })
    replica.fetched(2, { snapshotId: { endOffset: 20, epoch: 2 } }, -2)
    assert.deepEqual(files(replica).slice(1), ['00000000000000000020-0000000002.checkpoint.part'])
  })

  test('is removed when the leader changes', () => {
    const replica = halfFetched()
    replica.follow(3, 3)
    assert.equal(files(replica).length, 1)
  })
})
