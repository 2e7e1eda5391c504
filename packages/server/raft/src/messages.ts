import type { Apis, Input, Message } from '@samsa/protocol'

/**
 * The time on two clocks. Records get the time of the wall clock. Deadlines use the monotonic
 * clock, because the wall clock may jump.
 */
export interface Moment {
  readonly wallMs: number
  readonly steadyMs: number
}

/**
 * Another replica and its address. Bootstrap servers, whose ids are not known, get the ids -2, -3
 * and so on.
 */
export interface Peer {
  readonly id: number
  readonly host: string
  readonly port: number
}

/** The APIs that a replica serves: requests of other replicas and of tools. */
type Served =
  | 'Vote'
  | 'BeginQuorumEpoch'
  | 'EndQuorumEpoch'
  | 'Fetch'
  | 'FetchSnapshot'
  | 'AddRaftVoter'
  | 'RemoveRaftVoter'
  | 'UpdateRaftVoter'
  | 'DescribeQuorum'

/** The APIs that a replica uses. */
type Used = Exclude<Served, 'DescribeQuorum'> | 'ApiVersions'

/** How a request arrived. */
export interface Arrival {
  readonly apiVersion: number
  /** The response holds the leader's endpoint of this listener. Absent: the first one. */
  readonly listener?: string
}

/** A request of another replica or of a tool. */
export type QuorumRequest = Arrival &
  {
    [Api in Served]: { readonly api: Api; readonly body: Message<Apis[Api]['request']> }
  }[Served]

/** A response of this replica. */
export type QuorumReply = {
  [Api in Served]: { readonly api: Api; readonly body: Input<Apis[Api]['response']> }
}[Served]

/** A request to another replica. */
export type OutgoingRequest = {
  [Api in Used]: { readonly api: Api; readonly body: Input<Apis[Api]['request']> }
}[Used]

/** A response from another replica. */
export type QuorumResponse = {
  [Api in Used]: { readonly api: Api; readonly body: Message<Apis[Api]['response']> }
}[Used]

/** What the host has to do, in order. */
export type RaftEffect =
  /** Call `ReplicatedLog.flush`, then `RaftNode.flushed` with this offset. */
  | { readonly do: 'flush'; readonly endOffset: number }
  /** Records below `highWatermark` are committed: read them with `RaftNode.read`. */
  | { readonly do: 'committed'; readonly highWatermark: number }
  /** The leader of the quorum changed (`leaderId` -1: none known). */
  | {
      readonly do: 'leader'
      readonly leaderId: number
      readonly epoch: number
      readonly isLocal: boolean
      /** Why, for the log. The replica that began the election knows the most. */
      readonly cause: string
    }
  /**
   * The log starts after a snapshot: load it (`RaftNode.snapshot`) before the records that follow
   * it.
   */
  | { readonly do: 'snapshot'; readonly offset: number; readonly epoch: number }
  /** Call `RaftNode.tick` at this time or earlier. */
  | { readonly do: 'wake'; readonly atMs: number }
  /**
   * Send a request to another replica, and call `RaftNode.onResponse` with `id` and the response, or
   * with undefined if there is none.
   */
  | {
      readonly do: 'send'
      readonly id: number
      readonly to: Peer
      readonly request: OutgoingRequest
    }
  /** Send the response to the request that `RaftNode.request` received with the token `to`. */
  | { readonly do: 'reply'; readonly to: number; readonly reply: QuorumReply }
