import type { SchemaRegistryClient } from '@samsa/serde'
import type { Functions } from '../functions/definition.ts'
import type { Placement } from '../plan/plan.ts'
import type { Catalog, PersistentQuery } from './catalog.ts'
import { readSetting } from './settings.ts'
import type { SettingName } from './settings.ts'

export interface TopicDescription {
  readonly partitions: number
  readonly replicas: number
  readonly retentionMs?: number | undefined
}

/** What a statement is planned against. Planning only reads. */
export interface PlanningContext {
  readonly catalog: Catalog
  readonly functions: Functions
  /** The settings of the session, which take precedence over those of the catalog. */
  readonly properties: Readonly<Record<string, string>>
  /** Resolves to undefined if the topic does not exist. */
  readonly describeTopic: (name: string) => Promise<TopicDescription | undefined>
  /**
   * Finds the hash that has placed the keys of a topic. Without it, that is taken to be Java's. It is
   * `unknown` if `isRespelled` holds for a key.
   */
  readonly findPlacement?: (
    topic: string,
    isRespelled: (key: Buffer) => boolean,
  ) => Promise<Placement>
  /** Finds a recent record of a topic that has a value, and if possible also a key. */
  readonly sampleRecord?: (
    topic: string,
  ) => Promise<{ key: Buffer | null; value: Buffer | null } | undefined>
  /** Resolves to undefined if the topic does not exist. */
  readonly findTopicId?: (topic: string) => Promise<string | undefined>
  /** By topic: how many partitions the sources had when the state of a running query was created. */
  readonly findFirstPartitions?: (query: PersistentQuery) => Promise<ReadonlyMap<string, number>>
  /** Says which input a rebuild with this query could not read again, as a sentence. */
  readonly findLostInput?: (query: PersistentQuery) => Promise<string | undefined>
  /** Is awaited between long steps, so that a server can serve its other clients. */
  readonly pause?: () => Promise<void>
  readonly registry?: SchemaRegistryClient | undefined
}

export function allProperties({ catalog, properties }: PlanningContext): Record<string, string> {
  return { ...catalog.properties, ...properties }
}

export function setting(context: PlanningContext, name: SettingName): string | undefined {
  return readSetting(allProperties(context), name)
}
