import type { ConnectRecord } from '../data/record.ts'
import type { Awaitable, PluginDescription } from './connector.ts'
import type { StepContext } from './converter.ts'
import type { ConfigOf, Settings } from './settings.ts'

/**
 * Returns the record, a changed copy (`{ ...record, topic }`), or null to drop it. Later records
 * wait for a promise.
 */
export type Transform = <R extends ConnectRecord>(record: R) => Awaitable<R | null>

/** Decides whether a transform applies to a record (KIP-585). */
export type Predicate = (record: ConnectRecord) => boolean

export interface TransformPlugin<S extends Settings = Settings> extends PluginDescription<S> {
  readonly kind: 'transformation'
  /**
   * Its configuration can make it slow, so `task.isolation=auto` gives its task a thread in which
   * it holds up no other.
   */
  readonly needsOwnThread?: boolean
  /** Runs once for each task. Throws ConfigException for keys that do not fit together. */
  create(config: ConfigOf<S>, context: StepContext): Transform
}

export interface PredicatePlugin<S extends Settings = Settings> extends PluginDescription<S> {
  readonly kind: 'predicate'
  /** Creates the predicate of one task from the keys below `predicates.NAME.`. */
  create(config: ConfigOf<S>, context: StepContext): Predicate
}

/** Defines a plugin for `transforms.NAME.type`. */
export function defineTransform<S extends Settings>(
  plugin: Omit<TransformPlugin<S>, 'kind'>,
): TransformPlugin<S> {
  return { ...plugin, kind: 'transformation' }
}

/** Defines a plugin for `predicates.NAME.type`. */
export function definePredicate<S extends Settings>(
  plugin: Omit<PredicatePlugin<S>, 'kind'>,
): PredicatePlugin<S> {
  return { ...plugin, kind: 'predicate' }
}
