import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import * as protocol from '@samsa/protocol'
import { decodeMessage, encodeMessage } from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'

import { MemoryLog } from './memory-log.ts'
import type { OutgoingRequest, QuorumResponse, RaftEffect } from './messages.ts'
import { QuorumStateFile } from './quorum-state-file.ts'
import { RaftNode } from './raft-node.ts'
import { BatchWriter } from './record-batches.ts'
import { usualTiming } from './replica.ts'
import { SnapshotStore } from './snapshot-store.ts'
import { VoterSet } from './voter-set.ts'
import type { Voter } from './voter-set.ts'

const TOPIC_NAME = '__cluster_metadata'
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
const DIRECTORY_ID = 'sNvtmdjaT4i63g_BzTBQ8A'
const voterOf = (id: number): Voter => ({
  key: { id, directoryId: undefined },
  endpoints: [{ listener: 'CONTROLLER', host: `replica-${id}`, port: 9093 }],
  minKRaftVersion: 0,
  maxKRaftVersion: 1,
})

/** Encodes and decodes a message, so that absent fields get their defaults. */
function received<S extends MessageSchema>(schema: S, version: number, input: Input<S>): Message<S> {
  return decodeMessage(schema, version, Buffer.concat(encodeMessage(schema, version, input)))
}

/** One batch with one record for each of the leader epochs, starting at `offset`. */
function records(offset: number, ...epochs: number[]): Uint8Array {
  return Buffer.concat(
    epochs.flatMap((epoch, index) => {
      const writer = new BatchWriter(offset + index, epoch)
      writer.append([new TextEncoder().encode(`record ${offset + index}`)], 0, true)
      return writer.drain()
    }),
  )
}

/** Voter 1 of three. The test acts as the other two voters and as the disk. */
class Replica {
  readonly log = new MemoryLog()
  readonly disk = new MemoryDisk()
  node: RaftNode
  #nowMs = 0
  /** Effects that the test has not taken yet. */
  #effects: RaftEffect[] = []

  constructor(...epochs: number[]) {
    this.disk.makeDirectory('/meta')
    this.log.append(records(0, ...epochs))
    this.node = this.restart()
  }

  restart(): RaftNode {
    this.node = new RaftNode({
      nodeId: 1,
      directoryId: DIRECTORY_ID,
      clusterId: 'cluster',
      log: this.log,
      snapshots: new SnapshotStore(this.disk, '/meta'),
      quorumState: new QuorumStateFile(this.disk, '/meta'),
      staticVoters: [1, 2, 3].map(voterOf),
      localEndpoints: voterOf(1).endpoints,
      bootstrapServers: [],
      timing: usualTiming,
      random: { bytes: (length) => new Uint8Array(length), below: () => 0 },
      snapshotPolicy: { maxBytesBetween: 1, maxIntervalMs: 0, retentionBytes: 1, retentionMs: -1 },
    })
    this.#effects = [...this.node.start(this.#now)]
    return this.node
  }

  get #now(): { readonly wallMs: number; readonly steadyMs: number } {
    return { wallMs: this.#nowMs, steadyMs: this.#nowMs }
  }

  wait(ms: number): void {
    this.#nowMs += ms
    this.#effects.push(...this.node.tick(this.#now))
  }

  /** The end offsets of the flushes that were requested since the last call. */
  flushes(): number[] {
    const asked = this.#effects.flatMap((effect) => (effect.do === 'flush' ? [effect.endOffset] : []))
    this.#effects = this.#effects.filter((effect) => effect.do !== 'flush')
    return asked
  }

  flushed(endOffset: number): void {
    this.#effects.push(...this.node.flushed(this.#now, endOffset))
  }

  hasAsked(api: OutgoingRequest['api'], to: number): boolean {
    return this.#sent(api, to) !== undefined
  }

  /** The id of the last request of this API to the replica `to`. */
  #sent(api: OutgoingRequest['api'], to: number): number | undefined {
    const sent = this.#effects.findLast((effect) => effect.do === 'send' && effect.to.id === to && effect.request.api === api)
    return sent?.do === 'send' ? sent.id : undefined
  }

  answer(to: number, response: QuorumResponse): void {
    const id = this.#sent(response.api, to)
    assert(id !== undefined, `${to} was not sent a ${response.api} request`)
    this.#effects = this.#effects.filter((effect) => effect.do !== 'send')
    this.#effects.push(...this.node.answered(this.#now, id, response))
  }

  /** Voter 2 votes for this replica, first in the pre-vote and then in the election. */
  win(): void {
    this.wait(5000)
    for (let votes = 0; votes < 2; votes++) this.voted(this.node.epoch, true)
    assert.equal(this.node.role, 'leader')
  }

  /** Voter 2 answers the question for its vote. It knows no leader. */
  voted(leaderEpoch: number, voteGranted: boolean): void {
    const partitions = [{ leaderEpoch, leaderId: -1, voteGranted }]
    this.answer(2, { api: 'Vote', body: received(protocol.VoteResponse, 2, { topics: [{ topicName: TOPIC_NAME, partitions }] }) })
  }

  /** Requests a vote for `replicaId`, whose log ends at `lastOffset`, and returns whether it was granted. */
  votesFor(replicaId: number, replicaEpoch: number, lastOffset = 100): boolean {
    const partitions = [{ replicaId, replicaEpoch, lastOffset, lastOffsetEpoch: replicaEpoch - 1 }]
    const body = received(protocol.VoteRequest, 2, { clusterId: 'cluster', voterId: 1, topics: [{ topicName: TOPIC_NAME, partitions }] })
    for (const effect of this.node.request(this.#now, { api: 'Vote', apiVersion: 2, body }, 1)) {
      if (effect.do === 'reply' && effect.reply.api === 'Vote') return effect.reply.body.topics?.[0]?.partitions?.[0]?.voteGranted === true
    }
    throw new Error('no answer')
  }

  /** Another voter announces that it leads the epoch. */
  follow(leaderId: number, leaderEpoch: number): void {
    assert.equal(this.begins(leaderId, leaderEpoch), 0)
    assert.equal(this.node.leaderId, leaderId)
  }

  /** Sends BeginQuorumEpoch and returns the error code of the response. */
  begins(leaderId: number, leaderEpoch: number): number | undefined {
    const topics = [{ topicName: TOPIC_NAME, partitions: [{ leaderId, leaderEpoch }] }]
    // Requests of the previous epoch no longer count.
    this.#effects = this.#effects.filter((effect) => effect.do !== 'send')
    const body = received(protocol.BeginQuorumEpochRequest, 1, { clusterId: 'cluster', voterId: 1, topics })
    const effects = this.node.request(this.#now, { api: 'BeginQuorumEpoch', apiVersion: 1, body }, 1)
    this.#effects.push(...effects)
    const reply = effects.find((effect) => effect.do === 'reply')?.reply
    return reply?.api === 'BeginQuorumEpoch' ? reply.body.topics?.[0]?.partitions?.[0]?.errorCode : undefined
  }

  /** The leader responds to this replica's fetch. */
  fetched(leaderId: number, partition: object): void {
    const currentLeader = { leaderId, leaderEpoch: this.node.epoch }
    const responses = [{ topicId: TOPIC_ID, partitions: [{ currentLeader, highWatermark: 0, records: new Uint8Array(0), ...partition }] }]
    this.answer(leaderId, { api: 'Fetch', body: received(protocol.FetchResponse, 17, { responses }) })
  }

  /** Another voter asks for records; returns what it is answered at once. */
  fetchFrom(replicaId: number, fetchOffset: number, lastFetchedEpoch: number): Input<typeof protocol.FetchResponse> | undefined {
    const partitions = [{ currentLeaderEpoch: this.node.epoch, fetchOffset, lastFetchedEpoch, partitionMaxBytes: 1e6 }]
    const asked = { clusterId: 'cluster', replicaState: { replicaId }, maxBytes: 1e6, topics: [{ topicId: TOPIC_ID, partitions }] }
    const body = received(protocol.FetchRequest, 17, asked)
    const effects = this.node.request(this.#now, { api: 'Fetch', apiVersion: 17, body }, 1)
    this.#effects.push(...effects)
    const reply = effects.find((effect) => effect.do === 'reply')?.reply
    return reply?.api === 'Fetch' ? reply.body : undefined
  }
}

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
    replica.answer(2, { api: 'Vote', body: received(protocol.VoteResponse, 2, { topics: [{ topicName: TOPIC_NAME, partitions }] }) })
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
    replica.answer(2, { api: 'Vote', body: received(protocol.VoteResponse, 2, { errorCode: protocol.errors.UNSUPPORTED_VERSION.code }) })
    assert.equal(replica.node.role, 'candidate')
  })

  test('is refused if the log of the candidate is behind', () => {
    const replica = new Replica(1, 1, 7)
    assert.equal(replica.votesFor(2, 7), false)
    assert.equal(replica.votesFor(2, 9), true)
  })
})

describe('an epoch has one leader', () => {
  const { INCONSISTENT_VOTER_SET } = protocol.errors

  test('and a replica refuses a second one', () => {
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
    const voters = new VoterSet([1, 2, 3, 4].map((id) => ({ ...voterOf(id), key: { id, directoryId: DIRECTORY_ID } })))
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
    assert.throws(() => replica.node.writeSnapshot({ wallMs: 0, steadyMs: 0 }, { offset: 2, epoch: 1 }, 0, []), /high watermark/)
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
  const answer = replica.fetchFrom(3, 0, 0)
  const [partition] = answer?.responses?.[0]?.partitions ?? []
  assert.deepEqual(
    [partition?.errorCode, partition?.currentLeader],
    [protocol.errors.NOT_LEADER_OR_FOLLOWER.code, { leaderId: 2, leaderEpoch: 4 }],
  )
  assert.deepEqual(answer?.nodeEndpoints, [{ nodeId: 2, host: 'replica-2', port: 9093 }])
})
