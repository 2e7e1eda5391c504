import * as protocol from '@samsa/protocol'
import { decodeMessage, encodeMessage, parseVersions } from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { MemoryLog } from '../src/memory-log.ts'
import type {
  Moment,
  OutgoingRequest,
  Peer,
  QuorumReply,
  QuorumRequest,
  QuorumResponse,
  RaftEffect,
} from '../src/messages.ts'
import { QuorumStateFile } from '../src/quorum-state-file.ts'
import { RaftNode } from '../src/raft-node.ts'
import { usualTiming } from '../src/replica.ts'
import { bootstrapSnapshotId, encodeSnapshot } from '../src/snapshot.ts'
import { SnapshotStore } from '../src/snapshot-store.ts'
import { VoterSet } from '../src/voter-set.ts'
import type { Endpoint, ReplicaKey, Voter } from '../src/voter-set.ts'

/** The duration of a message and of a flush. */
const STEP_MS = 1

interface Running {
  readonly node: RaftNode
  readonly log: MemoryLog
  readonly disk: MemoryDisk
  /** The number of starts. Messages to an earlier life of the replica are dropped. */
  readonly life: number
  /** The end of the log after a loss of power. */
  durableEnd: number
  readonly port: number
  /** The time of the next `tick`. */
  wakeAtMs: number
}

interface Event {
  readonly atMs: number
  readonly order: number
  readonly act: () => void
}

/**
 * Several replicas of the metadata log. The test advances the time, and can block messages between
 * replicas.
 */
export class RaftCluster {
  nowMs = 0
  /** A line for each event since the lines were last taken. */
  lines: string[] = []
  showsMessages = false
  readonly #replicas = new Map<number, Running>()
  readonly #stopped = new Map<number, Running>()
  readonly #cut = new Set<string>()
  /** Whether replicas that start now make themselves voters. */
  autoJoin = false
  readonly #voters: readonly Voter[]
  readonly #isDynamic: boolean
  /** How often the disk of a replica was replaced, and how often it moved to another port. */
  readonly #disks = new Map<number, number>()
  readonly #moves = new Map<number, number>()
  #events: Event[] = []
  #order = 0
  #lives = 0
  #replies = new Map<number, (reply: QuorumReply) => void>()
  /** Requests without a response. */
  readonly #open = new Set<{ readonly to: number; readonly closed: () => void }>()

  /** `isDynamic`: the voters are in the log (kraft.version 1), not in the configuration. */
  constructor(voterIds: readonly number[], isDynamic = false) {
    this.#isDynamic = isDynamic
    const configured = { minKRaftVersion: 0, maxKRaftVersion: 0 }
    this.#voters = voterIds.map((id) =>
      isDynamic
        ? this.voterOf(id)
        : { ...this.voterOf(id), key: { id, directoryId: undefined }, ...configured },
    )
  }

  /** A replica with the directory and the address that it has now. */
  voterOf(id: number): Voter {
    return {
      key: this.keyOf(id),
      endpoints: [this.#endpointOf(id)],
      minKRaftVersion: 0,
      maxKRaftVersion: 1,
    }
  }

  keyOf(id: number): ReplicaKey {
    return { id, directoryId: `replica-${id}-disk-${this.#disks.get(id) ?? 1}`.padEnd(22, 'A') }
  }

  #endpointOf(id: number): Endpoint {
    return {
      listener: 'CONTROLLER',
      host: `replica-${id}`,
      port: 9093 + (this.#moves.get(id) ?? 0),
    }
  }

  node(id: number): RaftNode {
    const running = this.#replicas.get(id)
    if (running === undefined) throw new Error(`replica ${id} does not run`)
    return running.node
  }

  ids(): readonly number[] {
    return [...this.#replicas.keys()].sort((a, b) => a - b)
  }

  /** Starts a replica, with the files of its earlier life if it has run before. */
  start(id: number): void {
    const before = this.#stopped.get(id)
    const [log, disk] = [before?.log ?? new MemoryLog(), before?.disk ?? new MemoryDisk()]
    disk.makeDirectory('/meta')
    const snapshots = new SnapshotStore(disk, '/meta')
    if (this.#isDynamic && before === undefined && (this.#disks.get(id) ?? 1) === 1)
      this.#format(id, snapshots)
    const prng = new Prng(id)
    const node = new RaftNode({
      nodeId: id,
      directoryId: this.keyOf(id).directoryId ?? '',
      clusterId: 'cluster',
      log,
      snapshots,
      quorumState: new QuorumStateFile(disk, '/meta'),
      staticVoters: this.#isDynamic ? [] : this.#voters,
      bootstrapServers: this.#isDynamic
        ? [1, 2, 3, 4, 5].map((nodeId) => this.#endpointOf(nodeId))
        : [],
      localEndpoints: [this.#endpointOf(id)],
      autoJoin: this.autoJoin,
      timing: { ...usualTiming, fetchSnapshotMaxBytes: 100 },
      random: { bytes: (length) => new Uint8Array(length), below: (bound) => prng.below(bound) },
      snapshotPolicy: { maxBytesBetween: 1, maxIntervalMs: 0, retentionBytes: 1, retentionMs: -1 },
    })
    this.#replicas.set(id, {
      node,
      log,
      disk,
      life: ++this.#lives,
      port: this.#endpointOf(id).port,
      durableEnd: log.endOffset(),
      wakeAtMs: Infinity,
    })
    this.#stopped.delete(id)
    this.#run(id, node.start(this.#moment))
  }

  /** As `kafka-storage format --initial-controllers` leaves the disk of a first voter. */
  #format(id: number, snapshots: SnapshotStore): void {
    if (!this.#voters.some(({ key }) => key.id === id)) return
    const header = {
      lastContainedLogTimestampMs: 0,
      kraftVersion: 1,
      voters: new VoterSet(this.#voters),
    }
    snapshots.write(bootstrapSnapshotId, encodeSnapshot(bootstrapSnapshotId, header, [], 0))
  }

  /** A replica that does not run gets a new, empty disk. */
  replaceDisk(id: number): void {
    this.#stopped.delete(id)
    this.#disks.set(id, (this.#disks.get(id) ?? 1) + 1)
  }

  /** A replica that does not run listens on another port when it starts. */
  move(id: number): void {
    this.#moves.set(id, (this.#moves.get(id) ?? 0) + 1)
  }

  addVoter(id: number, ackWhenCommitted = true): void {
    const key = this.keyOf(id)
    const listeners = [this.#endpointOf(id)].map(({ listener, host, port }) => ({
      name: listener,
      host,
      port,
    }))
    const voter = { voterId: id, voterDirectoryId: key.directoryId ?? '', listeners }
    this.#administer({
      api: 'AddRaftVoter',
      body: { clusterId: 'cluster', timeoutMs: 1000, ...voter, ackWhenCommitted },
    })
  }

  removeVoter({ id, directoryId }: ReplicaKey): void {
    this.#administer({
      api: 'RemoveRaftVoter',
      body: { clusterId: 'cluster', voterId: id, voterDirectoryId: directoryId ?? '' },
    })
  }

  /** A tool sends a request to the leader. */
  #administer(
    request: Extract<OutgoingRequest, { api: 'AddRaftVoter' | 'RemoveRaftVoter' }>,
  ): void {
    const leader = this.leader()
    this.#ask(leader, received(request), (reply) => {
      const { errorCode, errorMessage } = reply.body as {
        readonly errorCode: number
        readonly errorMessage: string | null
      }
      this.#tell(
        leader,
        `responds to ${reply.api}: ${protocol.errorByCode(errorCode).name} ${errorMessage ?? ''}`.trimEnd(),
      )
    })
  }

  /** How far the leader sees the other replicas. */
  describe(): DescribedQuorum {
    let described: DescribedQuorum = {}
    const { body } = transported(protocol.DescribeQuorumRequest, {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    })
    this.#ask(this.leader(), { api: 'DescribeQuorum', apiVersion: 2, body }, (reply) => {
      if (reply.api === 'DescribeQuorum')
        described = transported(protocol.DescribeQuorumResponse, reply.body).body
    })
    return described
  }

  #ask(id: number, request: QuorumRequest, replied: (reply: QuorumReply) => void): void {
    const token = ++this.#order
    this.#replies.set(token, replied)
    this.#run(id, this.node(id).request(this.#moment, request, token))
  }

  /** Stops a replica without a resignation. Records that were not flushed are lost. */
  kill(id: number): void {
    const running = this.#replicas.get(id)
    if (running === undefined) throw new Error(`replica ${id} does not run`)
    running.log.truncateTo(Math.max(running.log.startOffset(), running.durableEnd))
    this.#replicas.delete(id)
    this.#stopped.set(id, running)
  }

  /** Kills the process of a replica, so that the kernel closes its connections. */
  end(id: number): void {
    this.kill(id)
    for (const request of this.#open) {
      if (request.to !== id) continue
      this.#open.delete(request)
      request.closed()
    }
  }

  /** Blocks all messages between the two replicas. */
  cut(a: number, b: number): void {
    this.#cut.add(`${a}-${b}`).add(`${b}-${a}`)
  }

  heal(): void {
    this.#cut.clear()
  }

  get #moment(): Moment {
    return { wallMs: this.nowMs, steadyMs: this.nowMs }
  }

  /** The leader of the highest epoch. */
  leader(): number {
    const leaders = this.ids().filter((id) => this.node(id).isLeader)
    return leaders.reduce(
      (last, id) => (this.node(id).epoch > this.node(last).epoch ? id : last),
      leaders[0] ?? 0,
    )
  }

  append(id: number, values: readonly string[]): void {
    const node = this.node(id)
    const bytes = values.map((value) => new TextEncoder().encode(value))
    this.#run(id, node.append(this.#moment, bytes, true).effects)
  }

  /** To voters in the log, as kafka-features asks for it. */
  upgrade(kraftVersion: number): void {
    const id = this.leader()
    const rejection = this.node(id).rejectKRaftVersion(kraftVersion)
    if (rejection === undefined)
      this.#run(id, this.node(id).upgradeKRaftVersion(this.#moment, kraftVersion))
    else this.#tell(id, `rejects: ${rejection}`)
  }

  resign(id: number): void {
    this.#run(id, this.node(id).resign(this.#moment))
  }

  /** Writes a snapshot of all committed records, and deletes the log before its end. */
  snapshot(id: number): void {
    const { node } = this.#replicas.get(id) ?? {}
    if (node === undefined) return
    const values = this.committed(id).map((value) => new TextEncoder().encode(value))
    const last = [...node.read(node.startOffset, node.highWatermark)].at(-1)
    // No record was committed after the last snapshot.
    if (last === undefined) return
    node.writeSnapshot(
      this.#moment,
      { offset: node.highWatermark, epoch: last.epoch },
      this.nowMs,
      values,
    )
    node.cleanSnapshots(this.#moment)
  }

  /** The committed values, as far as the replica knows. */
  committed(id: number): readonly string[] {
    const node = this.node(id)
    const snapshot = node.snapshot()
    const batches = [
      ...(snapshot?.content.batches ?? []),
      ...node.read(Math.max(node.startOffset, snapshot?.id.offset ?? 0), node.highWatermark),
    ]
    return batches.flatMap((batch) =>
      batch.kind === 'data' ? batch.values.map((value) => new TextDecoder().decode(value)) : [],
    )
  }

  advance(ms: number): void {
    const untilMs = this.nowMs + ms
    for (;;) {
      this.#events.sort((a, b) => a.atMs - b.atMs || a.order - b.order)
      const next = this.#events[0]
      if (next === undefined || next.atMs > untilMs) break
      this.#events.shift()
      this.nowMs = Math.max(this.nowMs, next.atMs)
      next.act()
    }
    this.nowMs = untilMs
  }

  #after(ms: number, act: () => void): void {
    this.#events.push({ atMs: this.nowMs + ms, order: ++this.#order, act })
  }

  /** Runs `step` after a delay, unless the replica was stopped meanwhile. */
  #later(id: number, ms: number, step: (running: Running) => readonly RaftEffect[]): void {
    const life = this.#replicas.get(id)?.life
    this.#after(ms, () => {
      const running = this.#replicas.get(id)
      if (running !== undefined && running.life === life) this.#run(id, step(running))
    })
  }

  #run(id: number, effects: readonly RaftEffect[]): void {
    for (const effect of effects) {
      if (effect.do === 'flush') {
        this.#later(id, STEP_MS, (running) => {
          running.durableEnd = Math.min(effect.endOffset, running.log.endOffset())
          return running.node.flushed(this.#moment, effect.endOffset)
        })
      } else if (effect.do === 'wake') this.#wake(id, effect.atMs)
      else if (effect.do === 'send') this.#send(id, effect.id, effect.to, effect.request)
      else if (effect.do === 'reply') {
        this.#replies.get(effect.to)?.(effect.reply)
        this.#replies.delete(effect.to)
      } else if (effect.do === 'leader') {
        const { leaderId, epoch } = effect
        this.#tell(
          id,
          leaderId < 0
            ? `knows no leader of epoch ${epoch}`
            : leaderId === id
              ? `leads epoch ${epoch}`
              : `follows ${leaderId} in epoch ${epoch}`,
        )
      } else if (effect.do === 'snapshot')
        this.#tell(id, `starts from a snapshot at ${effect.offset}`)
    }
  }

  #wake(id: number, atMs: number): void {
    const sleeping = this.#replicas.get(id)
    if (sleeping === undefined || atMs >= sleeping.wakeAtMs) return
    sleeping.wakeAtMs = atMs
    this.#later(id, Math.max(0, atMs - this.nowMs), (running) => {
      if (running.wakeAtMs !== atMs) return []
      running.wakeAtMs = Infinity
      return running.node.tick(this.#moment)
    })
  }

  #send(from: number, requestId: number, { id, host, port }: Peer, request: OutgoingRequest): void {
    const to = Number(host.slice('replica-'.length))
    if (this.showsMessages && request.api !== 'Fetch')
      this.#tell(from, `asks ${to}: ${describe(request)}`)
    const responded = (response: QuorumResponse | undefined, isRejected = false): void =>
      this.#later(from, STEP_MS, ({ node }) =>
        node.onResponse(this.#moment, requestId, response, isRejected),
      )
    this.#after(STEP_MS, () => {
      const running = this.#replicas.get(to)
      // A stopped process rejects the connection; over a blocked link nothing arrives.
      if (this.#cut.has(`${from}-${to}`)) return
      // The configured bootstrap servers are kept up to date.
      if (running === undefined || (port !== running.port && id >= 0))
        return responded(undefined, true)
      if (request.api === 'ApiVersions') return responded({ api: 'ApiVersions', body: versions })
      const open = { to, closed: () => responded(undefined) }
      this.#open.add(open)
      this.#ask(to, received(request), (reply) => {
        this.#open.delete(open)
        if (!this.#cut.has(`${to}-${from}`)) responded(result(reply))
      })
    })
  }

  #tell(id: number, what: string): void {
    this.lines.push(`${String(this.nowMs).padStart(6)} ms  ${id} ${what}`)
  }
}

type DescribedQuorum = Partial<protocol.DescribeQuorumResponse>

const versions = transported(protocol.ApiVersionsResponse, {
  supportedFeatures: [{ name: 'kraft.version', minVersion: 0, maxVersion: 1 }],
}).body

/** Encodes and decodes a message with its highest version. */
export function transported<S extends MessageSchema>(
  schema: S,
  body: Input<S>,
): { readonly apiVersion: number; readonly body: Message<S> } {
  const apiVersion = parseVersions(schema.validVersions).highest
  return {
    apiVersion,
    body: decodeMessage(schema, apiVersion, Buffer.concat(encodeMessage(schema, apiVersion, body))),
  }
}

export function received(request: Exclude<OutgoingRequest, { api: 'ApiVersions' }>): QuorumRequest {
  switch (request.api) {
    case 'Vote':
      return { api: request.api, ...transported(protocol.VoteRequest, request.body) }
    case 'BeginQuorumEpoch':
      return { api: request.api, ...transported(protocol.BeginQuorumEpochRequest, request.body) }
    case 'EndQuorumEpoch':
      return { api: request.api, ...transported(protocol.EndQuorumEpochRequest, request.body) }
    case 'Fetch':
      return { api: request.api, ...transported(protocol.FetchRequest, request.body) }
    case 'FetchSnapshot':
      return { api: request.api, ...transported(protocol.FetchSnapshotRequest, request.body) }
    case 'AddRaftVoter':
      return { api: request.api, ...transported(protocol.AddRaftVoterRequest, request.body) }
    case 'RemoveRaftVoter':
      return { api: request.api, ...transported(protocol.RemoveRaftVoterRequest, request.body) }
    case 'UpdateRaftVoter':
      return { api: request.api, ...transported(protocol.UpdateRaftVoterRequest, request.body) }
  }
}

function result(reply: QuorumReply): QuorumResponse | undefined {
  switch (reply.api) {
    case 'Vote':
      return { api: reply.api, body: transported(protocol.VoteResponse, reply.body).body }
    case 'BeginQuorumEpoch':
      return {
        api: reply.api,
        body: transported(protocol.BeginQuorumEpochResponse, reply.body).body,
      }
    case 'EndQuorumEpoch':
      return { api: reply.api, body: transported(protocol.EndQuorumEpochResponse, reply.body).body }
    case 'Fetch':
      return { api: reply.api, body: transported(protocol.FetchResponse, reply.body).body }
    case 'FetchSnapshot':
      return { api: reply.api, body: transported(protocol.FetchSnapshotResponse, reply.body).body }
    case 'AddRaftVoter':
      return { api: reply.api, body: transported(protocol.AddRaftVoterResponse, reply.body).body }
    case 'RemoveRaftVoter':
      return {
        api: reply.api,
        body: transported(protocol.RemoveRaftVoterResponse, reply.body).body,
      }
    case 'UpdateRaftVoter':
      return {
        api: reply.api,
        body: transported(protocol.UpdateRaftVoterResponse, reply.body).body,
      }
    case 'DescribeQuorum':
      return undefined
  }
}

function describe(request: OutgoingRequest): string {
  if (request.api === 'Vote') {
    const [partition] = request.body.topics?.[0]?.partitions ?? []
    return `${partition?.preVote === true ? 'would you vote' : 'vote'} for me in epoch ${partition?.replicaEpoch}`
  }
  return request.api
}
