import type { Cluster, QuotaEntity, ScramMechanism } from '@samsa/client'
import type { ConnectClient } from '@samsa/connect-client'
import type { RoleAcl } from '@samsa/operations'
import type { Schema } from '@samsa/schema'
import type { CompatibilityLevel, SchemaRegistryClient } from '@samsa/serde'

/** All that one owner wants to exist. What it wanted earlier and is missing here is removed. */
export interface Resources {
  /** A team, a repository or a Kubernetes object. A resource has one owner. */
  readonly owner: string
  readonly topics?: readonly TopicResource[]
  /** Each schema comes after those that it imports. */
  readonly schemas?: readonly SchemaResource[]
  readonly configs?: readonly ConfigKeyResource[]
  readonly users?: readonly UserResource[]
  readonly acls?: readonly AclResource[]
  readonly quotas?: readonly QuotaResource[]
  readonly connectors?: readonly ConnectorResource[]
}

export interface Declared {
  /** Where it is declared, such as `samsa.yaml:12`. Problems repeat it. */
  readonly source?: string | undefined
}

export interface TopicResource extends Declared {
  readonly name: string
  /** Undefined: the broker's default for a new topic, and any number for one that exists. */
  readonly partitions?: number | undefined
  readonly replicationFactor?: number | undefined
  /** `null`: the key must not be set. Keys that others have set are kept. */
  readonly configs?: Readonly<Record<string, string | null>>
}

export interface SchemaResource extends Declared {
  readonly subject: string
  /** Each schema of its `references` must be that of another resource. */
  readonly schema: Schema
  readonly compatibility?: CompatibilityLevel | undefined
}

/** One dynamic key of the brokers, a group or a subscription to client metrics. */
export interface ConfigKeyResource extends Declared {
  readonly type: 'BROKER' | 'GROUP' | 'CLIENT_METRICS'
  /** The id or name; '' for all brokers. */
  readonly entity: string
  readonly key: string
  readonly value: string
  /** Hides the value in plans, whatever the name of the key. */
  readonly isSecret?: boolean
}

/** One SCRAM credential (KIP-554). */
export interface UserResource extends Declared {
  readonly name: string
  readonly mechanism: ScramMechanism
  /** Undefined keeps the password of a user that exists. */
  readonly password?: string | undefined
  /** 4096 for a new credential. */
  readonly iterations?: number | undefined
}

/** `aclsOf` in `@samsa/operations` returns the ACLs of a role. */
export type AclResource = RoleAcl & Declared

export interface QuotaResource extends Declared {
  readonly entity: QuotaEntity
  /** For example `producer_byte_rate`. */
  readonly key: string
  readonly value: number
}

export type ConnectorState = 'RUNNING' | 'PAUSED' | 'STOPPED'

export interface ConnectorResource extends Declared {
  readonly name: string
  /** The whole configuration: other keys are removed. */
  readonly config: Readonly<Record<string, string | null>>
  /** Undefined: any state. */
  readonly state?: ConnectorState | undefined
  /** The state of a new connector, if `state` is undefined. */
  readonly initialState?: ConnectorState | undefined
  /**
   * Hidden in plans, besides the keys that look like secrets or that the plugin declares as
   * passwords.
   */
  readonly secretKeys?: readonly string[]
}

/**
 * Where the resources are. The registry and Connect are only called if the owner has or had schemas
 * or connectors.
 */
export interface Target {
  readonly cluster: Cluster
  readonly registry?: SchemaRegistryClient | undefined
  readonly connect?: ConnectClient | undefined
  /**
   * The topic of the ownership marks; `_samsa_resources`. Owners that use different topics do not
   * see each other's marks.
   */
  readonly marksTopic?: string | undefined
}

/** The resources cannot be applied, or only some of them were. */
export class ResourceError extends Error {
  override readonly name = 'ResourceError'
}
