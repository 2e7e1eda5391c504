import type { Input, JoinGroupResponse, SyncGroupResponse } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type { Result } from '@samsa/coordinator'

/** An assignment strategy that a member offers, with the member's data for it. */
export interface ClassicProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export type JoinBody = Input<typeof JoinGroupResponse>
export type SyncBody = Input<typeof SyncGroupResponse>

export const NO_ASSIGNMENT = new Uint8Array(0)

/** A member of a classic group, with its waiting requests. */
export class ClassicMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  /** As Java prints an address: `/127.0.0.1`. */
  readonly clientHost: string
  readonly protocolType: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  /** The member has not received a generation yet. It can expire while its JoinGroup waits. */
  isNew = false
  awaitingJoin: Result<JoinBody> | undefined
  awaitingSync: Result<SyncBody> | undefined
  // Bytes are kept as strings. A view would keep its whole request or slice of the log in memory,
  // and a copy costs 200 bytes more and may lie outside the heap, where no limit applies.
  #protocols: readonly { readonly name: string; readonly metadata: string }[] = []
  #assignment = ''

  constructor(member: {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly protocolType: string
    readonly rebalanceTimeoutMs: number
    readonly sessionTimeoutMs: number
    readonly protocols: readonly ClassicProtocol[]
    readonly assignment?: Uint8Array
  }) {
    this.memberId = member.memberId
    this.groupInstanceId = member.groupInstanceId
    this.clientId = member.clientId
    this.clientHost = member.clientHost
    this.protocolType = member.protocolType
    this.rebalanceTimeoutMs = member.rebalanceTimeoutMs
    this.sessionTimeoutMs = member.sessionTimeoutMs
    this.protocols = member.protocols
    this.assignment = member.assignment ?? NO_ASSIGNMENT
  }

  /** In the member's order of preference. */
  get protocols(): readonly ClassicProtocol[] {
    return this.#protocols.map(({ name, metadata }) => ({ name, metadata: toBytes(metadata) }))
  }

  set protocols(protocols: readonly ClassicProtocol[]) {
    this.#protocols = protocols.map(({ name, metadata }) => ({ name, metadata: toText(metadata) }))
  }

  get protocolNames(): string[] {
    return this.#protocols.map(({ name }) => name)
  }

  get assignment(): Uint8Array {
    return toBytes(this.#assignment)
  }

  set assignment(bytes: Uint8Array) {
    this.#assignment = toText(bytes)
  }

  /** The same member under another id, with nothing parked. */
  renamed(memberId: string): ClassicMember {
    const {
      groupInstanceId,
      clientId,
      clientHost,
      protocolType,
      rebalanceTimeoutMs,
      sessionTimeoutMs,
      protocols,
      assignment,
    } = this
    return new ClassicMember({
      memberId,
      groupInstanceId,
      clientId,
      clientHost,
      protocolType,
      rebalanceTimeoutMs,
      sessionTimeoutMs,
      protocols,
      assignment,
    })
  }

  /** While its join or sync is parked a member need not send heartbeats. */
  get hasSatisfiedHeartbeat(): boolean {
    return !this.isNew && (this.awaitingJoin !== undefined || this.awaitingSync !== undefined)
  }

  metadata(protocolName: string | null): Uint8Array {
    const protocol = this.#protocols.find((candidate) => candidate.name === protocolName)
    assert(
      protocol !== undefined,
      `member ${this.memberId} does not support protocol ${protocolName}`,
    )
    return toBytes(protocol.metadata)
  }

  /** Whether it offers exactly these protocols, in this order, with this data. */
  matches(protocols: readonly ClassicProtocol[]): boolean {
    if (protocols.length !== this.#protocols.length) return false
    return protocols.every((protocol, index) => {
      const own = this.#protocols[index]
      return (
        own !== undefined &&
        own.name === protocol.name &&
        own.metadata === toText(protocol.metadata)
      )
    })
  }

  /** The first of its protocols that all members know. */
  vote(candidates: ReadonlySet<string>): string {
    const choice = this.#protocols.find((protocol) => candidates.has(protocol.name))
    assert(choice !== undefined, `member ${this.memberId} supports none of the candidate protocols`)
    return choice.name
  }
}

function toText(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

function toBytes(text: string): Uint8Array {
  return text === '' ? NO_ASSIGNMENT : Buffer.from(text, 'latin1')
}
