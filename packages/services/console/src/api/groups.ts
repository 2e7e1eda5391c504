export interface GroupsApi {
  groups(): GroupSummary[]
  group(input: { group: string }): Group
  /** The oldest first. Empty without a monitor. */
  lagHistory(input: { group: string }): { atMs: number; lag: number; timeBehindMs: number | null }[]
  /** Changes nothing. By default for all partitions in which the group has an offset. */
  previewReset(input: {
    group: string
    topic?: string
    partitions?: number[]
    to: ResetTarget
  }): ResetPreview
  /** Takes the `offsets` of a preview. */
  resetOffsets(input: {
    group: string
    offsets: { topic: string; partition: number; offset: number }[]
  }): void
  deleteOffsets(input: { group: string; topic: string }): void
  deleteGroup(input: { group: string }): void
  /**
   * Of a Streams application. It is empty if neither the instances nor the coordinator describe it.
   * `group` has the lag.
   */
  topology(input: { group: string }): Topology
  alerts(): { alerts: Alert[]; silences: Silence[] }
  silence(input: { group: string; durationMs: number; comment?: string }): void
  endSilence(input: { id: string }): void
}

/** Burrow's. */
export type LagStatus = 'NOTFOUND' | 'OK' | 'WARN' | 'ERR' | 'STOP' | 'STALL' | 'REWIND'

/** The status, the rates and `catchUpMs` need a monitor. */
export interface Lag {
  /** Unread records, without transaction markers, aborted records and deleted ones. */
  lag: number | null
  /** There are too many to count, and `lag` includes offsets without a record. */
  isUpperBound: boolean
  status: LagStatus | null
  timeBehindMs: number | null
  /** Null if the lag does not fall. */
  catchUpMs: number | null
  readPerSecond: number | null
  writtenPerSecond: number | null
}

export interface GroupSummary extends Lag {
  group: string
  type: 'classic' | 'consumer' | 'share' | 'streams'
  /** `connect` for the workers of Connect. */
  protocolType: string
  /** A Streams application. With the classic protocol this is only known while it runs. */
  isStreams: boolean
  state: string
  coordinatorId: number | null
  memberCount: number
  topics: string[]
}

export interface Group extends GroupSummary {
  members: Member[]
  partitions: GroupPartition[]
}

export interface Member {
  memberId: string
  clientId: string
  host: string
  assignment: readonly { topic: string; partition: number }[]
}

export interface GroupPartition extends Lag {
  topic: string
  partition: number
  committedOffset: number | null
  /** Of the oldest unread record, which blocks a group that is stuck. Null without lag. */
  nextOffset: number | null
  /** That record begins an open transaction. */
  waitsForTransaction: boolean
  endOffset: number | null
  memberId: string | null
  /** Present if a share group has given up records without a dead letter. */
  dropped?: { count: number; lastOffset: number; lastAtMs: number } | undefined
}

export type ResetTarget =
  | { kind: 'earliest' }
  | { kind: 'latest' }
  | { kind: 'time'; timeMs: number }
  | { kind: 'offset'; offset: number }
  | { kind: 'shift'; by: number }
  | { kind: 'group'; group: string }

export interface ResetPreview {
  offsets: {
    topic: string
    partition: number
    currentOffset: number | null
    offset: number
    lagAfter: number
  }[]
  /** Records that the group will never read, and those that it will read again. */
  skipped: number
  repeated: number
  /** Why the reset would fail now. */
  obstacle: string | null
}

export interface Topology {
  subtopologies: Subtopology[]
}

export interface Subtopology {
  id: string
  isGlobal: boolean
  /** If the cluster has no description of the processors, one processor stands for all of them. */
  nodes: {
    name: string
    kind: 'source' | 'processor' | 'sink'
    topics: readonly string[]
    stores: readonly string[]
    successors: readonly string[]
    /** Only from `@samsa/streams`. */
    recordsPerSecond?: number
  }[]
  tasks: {
    partition: number
    role: 'active' | 'standby' | 'warmup'
    memberId: string
    clientId: string
  }[]
}

export interface Alert {
  id: string
  group: string
  text: string
  sinceMs: number
  recoveredAtMs: number | null
  hasLostRecords: boolean
  hasLostOffsets: boolean
  isSilenced: boolean
}

export interface Silence {
  id: string
  group: string
  untilMs: number
  comment: string
}
