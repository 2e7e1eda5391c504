import type { Metric, TopicPartition } from '@samsa/client'

import type { HostPartitions } from '../assignment/user-data.ts'
import type { LocalTask } from '../query/partition-query.ts'
import type { QueryResponse, QueryRequest } from '../query/query-messages.ts'
import type { TaskId } from '../task/task-id.ts'
import type { InputWait } from '../task/task-input.ts'
import type { OutputProgress } from '../watermarks/progress.ts'

/**
 * The progress of one partition of a store: Kafka's StateRestoreListener and StandbyUpdateListener.
 */
export interface RestoreEvent extends TopicPartition {
  /**
   * `suspended`: the task has moved, has changed its role, or the instance closes. A standby has no
   * `end`.
   */
  readonly type: 'start' | 'batch' | 'end' | 'suspended'
  readonly role: 'active' | 'standby' | 'global'
  readonly store: string
  readonly taskId: TaskId
  readonly startOffset: number
  /** The next offset to restore. */
  readonly offset: number
  readonly endOffset: number
  /** The number of records since `start`. */
  readonly restored: number
}

export type StreamThreadState =
  | 'STARTING'
  | 'PARTITIONS_REVOKED'
  | 'PARTITIONS_ASSIGNED'
  | 'RUNNING'
  | 'PENDING_SHUTDOWN'
  | 'DEAD'

/** What to do after a stream thread has failed (KIP-671). */
export type UncaughtExceptionResponse =
  | 'replace-thread'
  | 'shutdown-client'
  | 'shutdown-application'

export interface TaskMetadata {
  readonly taskId: TaskId
  readonly state: 'RESTORING' | 'RUNNING'
  /** Offsets are undefined for a standby, and until they are known. */
  readonly partitions: readonly (TopicPartition & {
    readonly committedOffset: number | undefined
    readonly endOffset: number | undefined
  })[]
  /** How far each store has been restored, and the last known end of its changelog. */
  readonly stores: readonly {
    readonly store: string
    readonly offset: number
    readonly endOffset: number
  }[]
  /** The partition that holds the next record of the task back, if one does. */
  readonly waitsFor?: InputWait | undefined
}

export interface ThreadMetadata {
  readonly name: string
  readonly state: StreamThreadState
  readonly activeTasks: readonly TaskMetadata[]
  readonly standbyTasks: readonly TaskMetadata[]
}

/** How a stream thread reports to its instance. */
export interface ThreadListener {
  stateChanged(): void
  restored(event: RestoreEvent): void
  failed(error: Error): Promise<UncaughtExceptionResponse>
}

export type LeaveOperation = 'default' | 'leave_group' | 'remain_in_group'

/** A stream thread, as its instance sees it: on the same event loop, or in a worker. */
export interface ThreadHandle {
  readonly name: string
  readonly state: StreamThreadState
  readonly hosts: readonly HostPartitions[]
  /** Resolves when the thread has released everything. Never rejects. */
  run(): Promise<void>
  configure(settings: { readonly isPaused: boolean; readonly cacheMaxBytes: number }): void
  /** Makes the thread commit and end. */
  stop(operation: LeaveOperation): void
  /** Makes a stopping thread end without waiting for the cluster or for asynchronous steps. */
  abandon(): void
  metadata(): ThreadMetadata
  metrics(): Metric[]
  query(request: QueryRequest): QueryResponse[] | Promise<QueryResponse[]>
  /** Missing for a thread in a worker. */
  localTasks?(): LocalTask[]
  /** Missing for a thread in a worker. */
  outputProgress?(): Promise<OutputProgress>
}
