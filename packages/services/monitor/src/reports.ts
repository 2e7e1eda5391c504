// What a monitor reports. Everything is plain JSON, so the reports are the same in the process and
// over HTTP. A lag counts records, not offsets. A name that ends in `AtMs` is a time since the epoch.

/** Burrow's names. */
export type PartitionStatus = 'OK' | 'WARN' | 'STOP' | 'STALL' | 'REWIND'
/** ERR if a partition has STOP, STALL or REWIND. */
export type GroupStatus = 'OK' | 'WARN' | 'ERR'

export interface LagFigures {
  readonly lag: number
  /** Over about the last minute. The lag grows by the difference of the two. */
  readonly producedPerSecond: number
  readonly consumedPerSecond: number
  /** The time until the lag is 0 at these rates; null if the lag does not shrink. */
  readonly catchUpMs: number | null
  /** The age of the oldest unread record; 0 without lag, null while it is not known. */
  readonly behindMs: number | null
  /** Null if no commit has been seen. */
  readonly committedAtMs: number | null
}

export interface PartitionLag extends LagFigures {
  readonly topic: string
  readonly partition: number
  readonly status: PartitionStatus
  /** -1 before the first commit. */
  readonly committedOffset: number
  /** Of the oldest unread record, which blocks a group that is stuck. */
  readonly nextOffset: number
  readonly endOffset: number
  /** That record begins an open transaction, so a `read_committed` consumer does not get it yet. */
  readonly waitsForTransaction: boolean
  /** The member that has the partition. */
  readonly owner: { readonly clientId: string; readonly host: string } | null
}

/** Lags and rates are sums over the partitions; `behindMs` is their maximum. */
export interface GroupSummary extends LagFigures {
  readonly groupId: string
  /** `Classic`, `Consumer`, `Share` or `Streams`. */
  readonly type: string
  /** `Stable`, `Empty`, … */
  readonly state: string
  readonly status: GroupStatus
  readonly members: number
  readonly topics: readonly string[]
}

export interface GroupLag extends GroupSummary {
  readonly partitions: readonly PartitionLag[]
}

export interface LagSample {
  readonly atMs: number
  readonly lag: number
  readonly behindMs: number | null
}

export interface RateSample {
  readonly atMs: number
  /** Over about the minute before. */
  readonly perSecond: number
}

export interface Alert {
  /** The same from the start of an incident to its recovery. */
  readonly id: string
  readonly groupId: string
  readonly severity: 'WARN' | 'ERR'
  /** A sentence that says what is wrong, and one with the lag. */
  readonly reason: string
  /** A sentence that says what to do. */
  readonly advice: string
  readonly startedAtMs: number
  /** Null while the alert is open. */
  readonly recoveredAtMs: number | null
  /** Set at the end, if records were deleted that the group had not read. */
  readonly hasLostRecords?: boolean
  /** Set at the end otherwise, if the group or its offsets in a topic are gone. */
  readonly hasLostOffsets?: boolean
  readonly isSilenced: boolean
}

export interface NewSilence {
  /** A group id, or a prefix followed by `*`. */
  readonly group: string
  readonly durationMs: number
  readonly comment?: string | undefined
  readonly createdBy?: string | undefined
}

export interface Silence {
  readonly id: string
  readonly group: string
  readonly endsAtMs: number
  readonly comment: string
  readonly createdBy: string
}

/** A client that a broker has seen at a topic. */
export interface TopicClient {
  readonly clientId: string
  /** `User:alice` */
  readonly principal: string
  readonly host: string
  readonly lastSeenAtMs: number
}

export interface TopicFlow {
  readonly topic: string
  readonly producedPerSecond: number
  /** Only Samsa's brokers report writers and readers. Null with other brokers. */
  readonly writers: readonly TopicClient[] | null
  /** Includes consumers without a group. */
  readonly readers: readonly TopicClient[] | null
  /** The groups with committed offsets, and their lag in this topic. */
  readonly groups: readonly { readonly groupId: string; readonly lag: number }[]
}

/** What a console needs of a monitor. It checks no permissions. */
export interface LagReports {
  /** Resolves after the first look at the cluster, whether it has succeeded or not. */
  readonly ready: Promise<void>
  /** Whether all groups have been read once. Until then a missing group may exist. */
  readonly isLoaded: boolean
  /** Why the reports are old or incomplete. */
  readonly problem: string | undefined
  /** Looks at the cluster now, for example after offsets were reset. Does not reject. */
  refresh(): Promise<void>
  groups(): GroupSummary[]
  group(groupId: string): GroupLag | undefined
  /** Oldest first, at most 360 samples. */
  history(groupId: string): LagSample[]
  /** The sum of the rates at which these topics were written, at the times of `history`. */
  producedHistory(topics: readonly string[]): RateSample[]
  consumedHistory(groupId: string): RateSample[]
  /** The open alerts and the last 100 recovered ones, newest first. */
  alerts(): Alert[]
  silences(): Silence[]
  /** Resolves when the silence is stored. Rejects with a RangeError if it is invalid. */
  silence(silence: NewSilence): Promise<Silence>
  /** Resolves to false if there is no such silence. */
  unsilence(id: string): Promise<boolean>
  /** The writers and readers of these topics, or of all. */
  flows(topics?: readonly string[]): Promise<TopicFlow[]>
}
