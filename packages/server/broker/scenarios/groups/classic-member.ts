import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  decodeMessage,
  encodeMessage,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from '@samsa/protocol'
import type { Message, MessageSchema } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'
import { RpcError } from '@samsa/wire'
import type { RpcClient } from '@samsa/wire'
import { commitOffset, committedOffset, ERROR, NOT_NOW, processRecords } from './session.ts'
import type { Committer, Place } from './session.ts'
import type { GroupWatch } from './group-watch.ts'

export interface MemberOptions {
  readonly name: string
  readonly groupId: string
  readonly instanceId: string | null
  readonly topic: string
  /** The number of partitions in the client's metadata, which may increase. */
  readonly partitionCount: () => number
  readonly prng: Prng
  readonly watch: GroupWatch
  /** Other members of the group may use the other protocol. */
  readonly isMixed?: boolean
  /** Whether the member must not stall, leave or crash any more. */
  readonly isCalm: () => boolean
  readonly isOver: () => boolean
  /** Whether the member pauses, for less than its session timeout. */
  readonly isPaused: () => boolean
  /** The time since the network has last cut this member off. */
  readonly reachableForMs: () => number
}

/**
 * The members have different timeouts: one that waits in JoinGroup for a member with a longer
 * session must not be expelled.
 */
const SESSION_TIMEOUTS_MS = [2500, 6000] as const
const REBALANCE_TIMEOUT_MS = 4000
const HEARTBEAT_MS = 700
const JOIN_WAIT_MS = 20_000
/**
 * For this time after a successful heartbeat, neither the session nor a rebalance timeout can have
 * expired when a JoinGroup arrives.
 */
const SURELY_ALIVE_MS = 2000
const PROTOCOL_VERSION = 1

/** The errors after which a member must join again. */
const EXPELLED: ReadonlySet<number> = new Set([
  ERROR.UNKNOWN_MEMBER_ID,
  ERROR.ILLEGAL_GENERATION,
  ERROR.FENCED_INSTANCE_ID,
  ERROR.REBALANCE_IN_PROGRESS,
])

/**
 * A member of a classic group, which sends raw requests: joins, reads and commits. Sometimes it
 * stalls, leaves, or returns with its old member id.
 */
export class ClassicMember {
  readonly #options: MemberOptions
  #memberId = ''
  /** Another process has the same instance id. The Java consumer stops in this case. */
  #isFenced = false
  readonly #sessionTimeoutMs: number
  /** When the last successful heartbeat of this connection was sent. */
  #aliveMs = -Infinity

  constructor(options: MemberOptions) {
    this.#options = options
    this.#sessionTimeoutMs = options.prng.pick(SESSION_TIMEOUTS_MS)
  }

  /**
   * Runs the member until it is killed. The next run may use the same member id, like a process
   * that was only suspended.
   */
  async run(world: World, connect: () => RpcClient): Promise<void> {
    if (this.#options.prng.chance(0.5)) this.#memberId = ''
    this.#isFenced = false
    while (!this.#options.isOver()) {
      if (this.#options.isPaused()) {
        await sleep(world.clock, 50)
        continue
      }
      const rpc = connect()
      this.#aliveMs = -Infinity
      try {
        while (!this.#options.isOver() && !this.#isFenced) await this.#membership(world, rpc)
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
      }
      rpc.close()
      await sleep(world.clock, 50)
    }
  }

  #expelled(errorCode: number): void {
    if (errorCode === ERROR.UNKNOWN_MEMBER_ID || errorCode === ERROR.FENCED_INSTANCE_ID)
      this.#memberId = ''
    if (errorCode === ERROR.FENCED_INSTANCE_ID) this.#isFenced = true
  }

  async #membership(world: World, rpc: RpcClient): Promise<void> {
    const joined = await this.#join(world, rpc)
    if (joined === undefined) {
      await sleep(world.clock, 100)
      return
    }
    const askedMs = world.clock.monotonicMs()
    // Read before the assignment, which does not contain partitions that are added later.
    const known = this.#options.partitionCount()
    const partitions = await this.#sync(rpc, joined)
    if (partitions === undefined) return
    if (!this.#options.isCalm() && this.#options.prng.chance(0.2))
      await this.#syncLate(rpc, joined.generationId - 1)
    const { name, groupId, instanceId, topic, watch } = this.#options
    const owner = instanceId ?? this.#memberId
    const inOrder = this.#options.isMixed !== true
    if (inOrder) watch.assigned(groupId, joined.generationId, owner, partitions)
    const committer: Committer = {
      groupId,
      memberId: this.#memberId,
      instanceId,
      epoch: joined.generationId,
      name,
      owner,
    }
    for (const partition of partitions)
      watch.own(groupId, partition, owner, joined.generationId, askedMs, inOrder)
    try {
      await this.#work({ world, rpc, topic, watch }, committer, partitions, known)
    } finally {
      for (const partition of partitions) watch.release(groupId, partition, owner)
    }
  }

  async #join(
    world: World,
    rpc: RpcClient,
  ): Promise<Message<typeof JoinGroupResponse> | undefined> {
    const { groupId, instanceId, topic, prng } = this.#options
    const sentMs = world.clock.monotonicMs()
    const isAlive = sentMs - this.#aliveMs < SURELY_ALIVE_MS
    // The subscription contains the number of partitions, so that a member that sees more
    // partitions causes a rebalance. Otherwise only the group's leader would, and a static leader
    // that was replaced meanwhile never does, also in Kafka (KIP-814).
    const userData = new Uint8Array([this.#options.partitionCount()])
    const subscription = encode(ConsumerProtocolSubscription, { topics: [topic], userData })
    const response = await rpc.request(
      { request: JoinGroupRequest, response: JoinGroupResponse },
      prng.between(5, 9),
      {
        groupId,
        sessionTimeoutMs: this.#sessionTimeoutMs,
        rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
        memberId: this.#memberId,
        groupInstanceId: instanceId,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: subscription }],
      },
      JOIN_WAIT_MS,
    )
    const { errorCode } = response
    const mayHaveComeLate = this.#options.reachableForMs() < world.clock.monotonicMs() - sentMs
    // Another process may have replaced a static member.
    const mayBeExpelled =
      !isAlive || mayHaveComeLate || instanceId !== null || this.#options.isMixed === true
    assert(
      errorCode !== ERROR.UNKNOWN_MEMBER_ID || mayBeExpelled,
      () => `${this.#memberId} of ${groupId} was expelled while it waited in JoinGroup`,
    )
    if (errorCode === 0 || errorCode === ERROR.MEMBER_ID_REQUIRED)
      this.#memberId = response.memberId
    else if (EXPELLED.has(errorCode)) {
      this.#memberId = ''
      this.#expelled(errorCode)
    } else
      assert(NOT_NOW.has(errorCode), () => `${this.#options.name} cannot join: error ${errorCode}`)
    return errorCode === 0 ? response : undefined
  }

  async #sync(
    rpc: RpcClient,
    joined: Message<typeof JoinGroupResponse>,
  ): Promise<number[] | undefined> {
    const { groupId, instanceId } = this.#options
    const isLeader = joined.leader === this.#memberId && !joined.skipAssignment
    const response = await rpc.request(
      { request: SyncGroupRequest, response: SyncGroupResponse },
      5,
      {
        groupId,
        generationId: joined.generationId,
        memberId: this.#memberId,
        groupInstanceId: instanceId,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: isLeader ? this.#assign(joined.members.map(({ memberId }) => memberId)) : [],
      },
    )
    if (response.errorCode === 0) {
      const { assignedPartitions } = decodeMessage(
        ConsumerProtocolAssignment,
        PROTOCOL_VERSION,
        response.assignment,
        2,
      )
      return assignedPartitions.flatMap(({ partitions }) => partitions)
    }
    if (
      response.errorCode === ERROR.UNKNOWN_MEMBER_ID ||
      response.errorCode === ERROR.FENCED_INSTANCE_ID
    )
      this.#memberId = ''
    else
      assert(
        NOT_NOW.has(response.errorCode) || EXPELLED.has(response.errorCode),
        () => `${this.#options.name}: sync error ${response.errorCode}`,
      )
    return undefined
  }

  /**
   * Sends a SyncGroup of the previous generation, like a delayed request. It must not return an
   * assignment.
   */
  async #syncLate(rpc: RpcClient, generationId: number): Promise<void> {
    const { groupId, instanceId } = this.#options
    const { errorCode } = await rpc.request(
      { request: SyncGroupRequest, response: SyncGroupResponse },
      5,
      {
        groupId,
        generationId,
        memberId: this.#memberId,
        groupInstanceId: instanceId,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: [],
      },
    )
    assert(
      errorCode !== 0,
      () =>
        `${this.#memberId} of ${groupId} was given an assignment for generation ${generationId}, which is over`,
    )
  }

  /** Assigns the partitions in turn, starting with a random member, so that they move. */
  #assign(members: readonly string[]): { memberId: string; assignment: Uint8Array }[] {
    const { topic, prng } = this.#options
    const partitionCount = this.#options.partitionCount()
    const first = prng.below(members.length)
    const shares = members.map((): number[] => [])
    for (let partition = 0; partition < partitionCount; partition++)
      shares[(first + partition) % members.length]?.push(partition)
    return members.map((memberId, i) => ({
      memberId,
      assignment: encode(ConsumerProtocolAssignment, {
        assignedPartitions: [{ topic, partitions: shares[i] ?? [] }],
      }),
    }))
  }

  /** Reads and commits until the member leaves, is expelled, or sees more partitions. */
  async #work(
    place: Place,
    committer: Committer,
    partitions: readonly number[],
    known: number,
  ): Promise<void> {
    const { prng, isOver, isCalm, partitionCount } = this.#options
    const { world } = place
    const positions = new Map<number, number>()
    /** The partitions with positions that may not be committed. */
    const dirty = new Set<number>()
    for (let beatMs = world.clock.monotonicMs(); !isOver();) {
      if (this.#options.isPaused()) {
        await sleep(world.clock, 50)
        continue
      }
      // There are more partitions, so the group must rebalance.
      if (partitionCount() !== known) return
      const whim = isCalm() ? 1 : prng.float()
      if (whim < 0.02) {
        // The process stalls, and may continue after its session has expired.
        await sleep(world.clock, prng.between(100, this.#sessionTimeoutMs * 2))
      } else if (whim < 0.04) {
        await this.#leave(place.rpc)
        return
      }
      for (const partition of partitions) {
        const position =
          positions.get(partition) ?? (await committedOffset(place, committer, partition))
        if (position < 0) {
          const errorCode = -position - 1
          this.#expelled(errorCode)
          // The member is only checked if the group uses the other protocol.
          if (EXPELLED.has(errorCode) || errorCode === ERROR.STALE_MEMBER_EPOCH) return
          assert(
            NOT_NOW.has(errorCode) || errorCode === ERROR.UNSTABLE_OFFSET_COMMIT,
            () => `${committer.name}: offset fetch error ${errorCode}`,
          )
          await sleep(world.clock, 50)
          continue
        }
        const next = await processRecords(place, committer.groupId, partition, position)
        positions.set(partition, next)
        if (next > position) dirty.add(partition)
        const commits = dirty.has(partition) || (!isCalm() && prng.chance(0.1))
        if (!commits) continue
        const errorCode = await commitOffset(place, committer, partition, next)
        if (errorCode === 0) dirty.delete(partition)
        this.#expelled(errorCode)
        if (EXPELLED.has(errorCode)) return
        assert(
          errorCode === 0 || NOT_NOW.has(errorCode),
          () => `${committer.name}: commit error ${errorCode}`,
        )
      }
      if (world.clock.monotonicMs() - beatMs >= HEARTBEAT_MS) {
        if (!(await this.#heartbeat(world, place.rpc, committer.epoch))) return
        beatMs = world.clock.monotonicMs()
      }
      await sleep(world.clock, 20 + prng.float() * 100)
    }
  }

  async #heartbeat(world: World, rpc: RpcClient, generationId: number): Promise<boolean> {
    const { groupId, instanceId, name } = this.#options
    const sentMs = world.clock.monotonicMs()
    const { errorCode } = await rpc.request(
      { request: HeartbeatRequest, response: HeartbeatResponse },
      4,
      {
        groupId,
        generationId,
        memberId: this.#memberId,
        groupInstanceId: instanceId,
      },
    )
    this.#expelled(errorCode)
    if (EXPELLED.has(errorCode)) return false
    assert(errorCode === 0 || NOT_NOW.has(errorCode), () => `${name}: heartbeat error ${errorCode}`)
    if (errorCode === 0) this.#aliveMs = sentMs
    return true
  }

  async #leave(rpc: RpcClient): Promise<void> {
    const { groupId, instanceId } = this.#options
    const members = [{ memberId: this.#memberId, groupInstanceId: instanceId }]
    this.#aliveMs = -Infinity
    // Some members use their old id after they have left.
    if (this.#options.prng.chance(0.7)) this.#memberId = ''
    await rpc.request({ request: LeaveGroupRequest, response: LeaveGroupResponse }, 5, {
      groupId,
      members,
    })
  }
}

/** Consumer protocol messages begin with their version. */
function encode(schema: MessageSchema, body: Readonly<Record<string, unknown>>): Uint8Array {
  return Buffer.concat([
    new Uint8Array([0, PROTOCOL_VERSION]),
    ...encodeMessage(schema, PROTOCOL_VERSION, body),
  ])
}
