import type {
  AddRaftVoterRequest,
  AddRaftVoterResponse,
  ApiVersionsRequest,
  ApiVersionsResponse,
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  DescribeQuorumRequest,
  DescribeQuorumResponse,
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  Input,
  Message,
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
  VoteRequest,
  VoteResponse,
} from '@samsa/protocol'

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
interface Served {
  readonly Vote: { readonly request: typeof VoteRequest; readonly response: typeof VoteResponse }
  readonly BeginQuorumEpoch: {
    readonly request: typeof BeginQuorumEpochRequest
    readonly response: typeof BeginQuorumEpochResponse
  }
  readonly EndQuorumEpoch: {
    readonly request: typeof EndQuorumEpochRequest
    readonly response: typeof EndQuorumEpochResponse
  }
  readonly Fetch: { readonly request: typeof FetchRequest; readonly response: typeof FetchResponse }
  readonly FetchSnapshot: {
    readonly request: typeof FetchSnapshotRequest
    readonly response: typeof FetchSnapshotResponse
  }
  readonly AddRaftVoter: {
    readonly request: typeof AddRaftVoterRequest
    readonly response: typeof AddRaftVoterResponse
  }
  readonly RemoveRaftVoter: {
    readonly request: typeof RemoveRaftVoterRequest
    readonly response: typeof RemoveRaftVoterResponse
  }
  readonly UpdateRaftVoter: {
    readonly request: typeof UpdateRaftVoterRequest
    readonly response: typeof UpdateRaftVoterResponse
  }
  readonly DescribeQuorum: {
    readonly request: typeof DescribeQuorumRequest
    readonly response: typeof DescribeQuorumResponse
  }
}

/** The APIs that a replica uses. */
interface Used extends Omit<Served, 'DescribeQuorum'> {
  readonly ApiVersions: {
    readonly request: typeof ApiVersionsRequest
    readonly response: typeof ApiVersionsResponse
  }
}

/** How a request arrived. */
export interface Arrival {
  readonly apiVersion: number
  /** The response holds the leader's endpoint of this listener. Absent: the first one. */
  readonly listener?: string
}

/** A request of another replica or of a tool. */
export type QuorumRequest = Arrival &
  {
    [Api in keyof Served]: { readonly api: Api; readonly body: Message<Served[Api]['request']> }
  }[keyof Served]

/** A response of this replica. */
export type QuorumReply = {
  [Api in keyof Served]: { readonly api: Api; readonly body: Input<Served[Api]['response']> }
}[keyof Served]

/** A request to another replica. */
export type OutgoingRequest = {
  [Api in keyof Used]: { readonly api: Api; readonly body: Input<Used[Api]['request']> }
}[keyof Used]

/** A response from another replica. */
export type QuorumResponse = {
  [Api in keyof Used]: { readonly api: Api; readonly body: Message<Used[Api]['response']> }
}[keyof Used]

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
