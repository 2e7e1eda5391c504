/**
 * With several Connect clusters, the name of a connector is `CLUSTER:NAME`. `connect` names a
 * cluster, by default the first.
 */
export interface ConnectApi {
  /** Without `connect`, those of all clusters that respond. */
  connectors(input: { connect?: string }): ConnectorSummary[]
  connector(input: { name: string }): Connector
  /** Null from a worker of Apache Kafka. The oldest line is first. */
  connectorLogs(input: {
    name: string
  }): { warnings: string[]; lines: { atMs: number; level: string; text: string }[] } | null
  connectorPlugins(input: { connect?: string }): { class: string; type: string; version: string }[]
  /**
   * The fields of the form, with the errors of this configuration. It needs at least
   * `connector.class`.
   */
  validateConnector(input: { connect?: string; config: Record<string, string> }): ConnectorField[]
  saveConnector(input: { name: string; config: Record<string, string>; isNew: boolean }): void
  /**
   * `restart` includes the tasks, or restarts only `task`. `reset-offsets` needs a stopped
   * connector.
   */
  operateConnector(input: { name: string; action: ConnectorAction; task?: number }): void
}

export type ConnectorAction =
  | 'pause'
  | 'resume'
  | 'stop'
  | 'restart'
  | 'restart-failed'
  | 'reset-offsets'
  | 'delete'

export interface WorkState {
  state: string
  workerId: string
  trace: string | null
}

export interface ConnectorSummary extends WorkState {
  name: string
  connect: string
  type: string
  class: string | null
  tasks: (WorkState & { id: number })[]
}

export interface Connector extends ConnectorSummary {
  /**
   * Secrets are `********`. If this text is sent back, the stored value stays, unless another
   * change could send it elsewhere.
   */
  config: Record<string, string>
  topics: string[]
  /** As JSON texts, because the page would round large integers. */
  offsets: { partition: string; offset: string }[]
}

export interface ConnectorField {
  name: string
  label: string
  group: string
  /** BOOLEAN, STRING, INT, LIST, PASSWORD, … */
  type: string
  importance: string
  isRequired: boolean
  isVisible: boolean
  defaultValue: string | null
  documentation: string
  choices: string[]
  errors: string[]
}
