import { LONG_MAX } from './value/index.ts'
import type { ConfigType, Validator } from './value/index.ts'

export type Importance = 'HIGH' | 'MEDIUM' | 'LOW'

/** How a broker key can be changed while the node runs; absent: only with a restart. */
export type UpdateMode = 'per-broker' | 'cluster-wide'

/** Why a key is accepted and described but has no effect yet. */
export type Pending = 'Java plugins' | 'Java threads' | 'Kerberos library' | 'not built'

type Default = boolean | number | string | readonly string[] | null | undefined

/** The description of a key. */
export interface KeyDescription {
  readonly type: ConfigType
  readonly default: Default
  readonly importance: Importance
  readonly documentation: string
  readonly valid: Validator | undefined
  readonly update: UpdateMode | undefined
  readonly pending: Pending | undefined
  /** Kafka describes these keys only if they are set. */
  readonly internal: boolean
}

/** A key whose parsed value has type T. */
export interface Key<T> extends KeyDescription {
  /** The default as text in Kafka's form; null if there is none. */
  readonly defaultText: string | null
  /** Only carries the type. */
  readonly parsed?: T
}

export interface KeyOptions {
  readonly valid?: Validator
  readonly update?: UpdateMode
  readonly pending?: Pending
  readonly internal?: boolean
}

/** The default of a key that must be set. */
export const required = undefined

/** The default Long.MAX_VALUE. */
export const unlimited = LONG_MAX

/**
 * The value can be null only if the default is null, because Kafka's parser never returns null for
 * a string.
 */
type Nullable<D, T> = D extends null ? T | null : T

function text(initial: Default): string | null {
  if (initial === null || initial === undefined) return null
  return typeof initial === 'object' ? initial.join(',') : String(initial)
}

type Define<T, Given> = <D extends Given | null | undefined>(
  initial: D,
  importance: Importance,
  documentation: string,
  options?: KeyOptions,
) => Key<Nullable<D, T>>

function typed<T extends Default, Given extends Default = T>(type: ConfigType): Define<T, Given> {
  return (initial, importance, documentation, options = {}) => ({
    type,
    default: initial,
    importance,
    documentation,
    valid: options.valid,
    update: options.update,
    pending: options.pending,
    internal: options.internal ?? false,
    defaultText: text(initial),
  })
}

export const boolean = typed<boolean>('BOOLEAN')
export const int = typed<number>('INT')
export const short = typed<number>('SHORT')
export const string = typed<string>('STRING')
export const className = typed<string>('CLASS')
export const list = typed<readonly string[]>('LIST')
export const password = typed<string>('PASSWORD')

/** int64; `unlimited` as default is Long.MAX_VALUE. */
export const long = typed<number, number | typeof unlimited>('LONG')

/** The default must have Java's text form: `'0.5'`, `'1.7976931348623157E308'`. */
export const double = typed<number, string>('DOUBLE')

export type ValueOf<K> = K extends Key<infer T> ? T : never
