// The responses of Connect's REST API.
import type { LogFields, LogLevel } from '@samsa/ports'

export interface ConnectorInfo {
  readonly name: string
  readonly type: string
  readonly config: Readonly<Record<string, string>>
  readonly tasks: readonly { readonly task: number }[]
}

export type PluginInfo = Readonly<Record<'class' | 'type' | 'version', string>>

export interface ConfigDefinition extends Readonly<
  Record<'display_name' | 'group' | 'default_value' | 'documentation', string | null>
> {
  readonly name: string
  readonly type: string
  readonly importance: string
  readonly required: boolean
}

export interface ConfigValidation {
  readonly configs: readonly {
    readonly definition: ConfigDefinition | null
    readonly value: {
      readonly name: string
      readonly visible: boolean
      readonly recommended_values: string[]
      readonly errors: string[]
    } | null
  }[]
}

export interface StateInfo {
  readonly state: 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED' | 'RESTARTING' | 'STOPPED'
  readonly worker_id: string
  /**
   * Why it has failed; the last line says what happens next. In other states it has a line
   * `Warning: …` for each warning.
   */
  readonly trace?: string
  readonly version: string | null
}

/** The response of `GET /connectors/NAME/status`. */
export interface ConnectorStatus {
  readonly name: string
  readonly connector: StateInfo
  readonly tasks: readonly (StateInfo & { readonly id: number })[]
  readonly type: string
}

/**
 * What one worker knows of a connector. `GET /connectors/NAME/diagnostics` returns one for each
 * worker that is involved.
 */
export interface Diagnostics {
  readonly worker_id: string
  /** Why the worker has not responded. */
  readonly error?: string
  /** Those of the connector itself have the task -1. */
  readonly warnings: readonly { readonly task: number; readonly message: string }[]
  readonly metrics: readonly {
    readonly group: string
    readonly name: string
    readonly labels: Readonly<Record<string, string>>
    readonly value: number
  }[]
  readonly logs: readonly ConnectorLogLine[]
}

export interface ConnectorLogLine {
  /** Counts the lines of one worker. */
  readonly sequence: number
  readonly atMs: number
  readonly level: LogLevel
  readonly message: string
  readonly fields: LogFields
}

/** What would go wrong for a connector if its database failed over now. */
export interface FailoverRisk {
  /** A sentence. */
  readonly problem: string
  /** What to do, in sentences. */
  readonly advice: string
  /** True if it can be intended, or if the connector cannot tell whether it applies. */
  readonly isMinor?: boolean
}

/** Whether a connector would survive a failover of its database. It would if it has no risks. */
export interface FailoverOutlook {
  /** Whether the database has a server to fail over to. */
  readonly hasReplica: boolean
  readonly risks: readonly FailoverRisk[]
}

/** An item of `GET /failover`. It has an error if the database was not examined. */
export type FailoverReport = { readonly connector: string } & (
  | FailoverOutlook
  | { readonly error: string }
)

/** An item of `GET /replication-slots`. */
export interface ReplicationSlot {
  /** Such as `orders@db:5432`. */
  readonly id: string
  /**
   * `active` has a reader. `idle` belongs to a connector that does not read it now. `abandoned` was
   * that of a connector which is deleted or has another slot. `foreign` has neither a reader nor a
   * connector. The server of an `unknown` one has not responded.
   */
  readonly state: 'active' | 'idle' | 'abandoned' | 'foreign' | 'unknown'
  /** The connector that has it, or that had it. */
  readonly connector: string | null
  /** The size of the log that the database keeps for it. */
  readonly retainedBytes: number | null
  /** Why the server did not report on it now. */
  readonly error?: string
  /** The time of `retainedBytes`, if that is from the deletion of the connector. */
  readonly measuredAtMs?: number
}
