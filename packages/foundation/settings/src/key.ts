/**
 * Kafka's ConfigException: a configuration value is not valid. The message names the key and the
 * allowed values.
 */
export class ConfigError extends Error {
  readonly key: string
  constructor(name: string, message: string) {
    super(message)
    this.name = 'ConfigError'
    this.key = name
  }
}

/** What only some keys state. */
export interface KeyOptions {
  /** The default as the documentation shows it, if the value itself would not be clear. */
  readonly initialText?: string
  /** Why the key is accepted but has no effect. */
  readonly noEffect?: string
  /** Errors and descriptions do not show its value. */
  readonly isSecret?: boolean
  /** It can be changed while a node runs. */
  readonly isDynamic?: boolean
  /** Kafka's own clients do not have this key. */
  readonly isOwn?: boolean
  /** The unit of a number, if the name of the key does not end with it. */
  readonly unit?: 'bytes' | 'ms'
}

/** A configuration key: its documentation, its default, and how its value is parsed. */
export interface Key<T, In = string> extends KeyOptions {
  readonly type: string
  readonly initial: T
  /** Completes "expected ...". */
  readonly allowed: string
  readonly documentation: string
  /**
   * Parses a value that was given as a string or as its own type. Returns undefined if the value is
   * not allowed.
   */
  read(value: In | string): T | undefined
}

/** A table of keys by their names. */
export type Definition = Readonly<Record<string, Key<unknown, never>>>

/** `linger.ms` in camelCase: `lingerMs`. */
type Camel<S extends string> = S extends `${infer Head}.${infer Tail}`
  ? `${Head}${Capitalize<Camel<Tail>>}`
  : S

/**
 * The configuration that a caller passes: each key in camelCase or with Kafka's name, as its own
 * type or as a string.
 */
export type InputOf<D extends Definition> = {
  readonly [K in keyof D & string as Camel<K>]?:
    | (D[K] extends Key<unknown, infer In> ? In : never)
    | undefined
} & {
  readonly [K in keyof D & string as K extends Camel<K> ? never : K]?:
    | (D[K] extends Key<unknown, infer In> ? In | string : never)
    | undefined
}

/** The parsed configuration: every key in camelCase, with its value or its default. */
export type ValuesOf<D extends Definition> = {
  readonly [K in keyof D & string as Camel<K>]: D[K] extends Key<infer T, never> ? T : never
}

/** A key with its own parser. */
export function custom<T, In = T>(
  type: string,
  initial: T,
  allowed: string,
  documentation: string,
  read: (value: In | string) => T | undefined,
  options?: KeyOptions,
): Key<T, In> {
  return { type, initial, allowed, documentation, read, ...options }
}

/** Both are inclusive. */
interface Bounds {
  readonly min?: number
  readonly max?: number
}

function rangeText({ min, max = Infinity }: Bounds): string {
  if (min === undefined) return ''
  return max === Infinity ? `, ${min} or more` : ` from ${min} to ${max}`
}

export function int<D extends number | undefined>(
  initial: D,
  bounds: Bounds,
  documentation: string,
  options?: KeyOptions,
): Key<number | NoInfer<D>, number> {
  const { min = -Infinity, max = Infinity } = bounds
  const read = (value: number | string): number | undefined => {
    const parsed =
      typeof value === 'number'
        ? value
        : /^\s*[+-]?\d+\s*$/.test(value)
          ? Number(value)
          : Number.NaN
    return Number.isSafeInteger(parsed) && parsed >= min && parsed <= max ? parsed : undefined
  }
  return custom<number | D, number>(
    'int',
    initial,
    `an integer${rangeText(bounds)}`,
    documentation,
    read,
    options,
  )
}

/** An integer in a range, or one value outside of it. */
export function intOr(
  initial: number,
  other: number,
  bounds: { readonly min: number; readonly max: number },
  documentation: string,
): Key<number, number> {
  const inside = int(initial, bounds, documentation)
  return {
    ...inside,
    allowed: `${inside.allowed}, or ${other}`,
    read: (value) => (Number(value) === other ? other : inside.read(value)),
  }
}

/** A number, whole or not. It can be `Infinity` only if `max` says so. */
export function number<D extends number | undefined>(
  initial: D,
  bounds: Bounds,
  documentation: string,
  options?: KeyOptions,
): Key<number | NoInfer<D>, number> {
  const { min = -Number.MAX_VALUE, max = Number.MAX_VALUE } = bounds
  const read = (value: number | string): number | undefined => {
    const parsed =
      typeof value === 'number' ? value : value.trim() === '' ? Number.NaN : Number(value)
    return parsed >= min && parsed <= max ? parsed : undefined
  }
  return custom<number | D, number>(
    'double',
    initial,
    `a number${rangeText(bounds)}`,
    documentation,
    read,
    options,
  )
}

export function boolean<D extends boolean | undefined>(
  initial: D,
  documentation: string,
  options?: KeyOptions,
): Key<boolean | NoInfer<D>, boolean> {
  const read = (value: boolean | string): boolean | undefined => {
    if (typeof value === 'boolean') return value
    const text = value.trim().toLowerCase()
    return text === 'true' ? true : text === 'false' ? false : undefined
  }
  return custom<boolean | D, boolean>(
    'boolean',
    initial,
    'true or false',
    documentation,
    read,
    options,
  )
}

export function string<D extends string | undefined>(
  initial: D,
  documentation: string,
  options?: KeyOptions,
): Key<string | D> {
  return custom<string | D, string>(
    'string',
    initial,
    'text',
    documentation,
    (value) => (typeof value === 'string' ? value : undefined),
    options,
  )
}

export function nonEmpty(documentation: string, options?: KeyOptions): Key<string | undefined> {
  return custom<string | undefined, string>(
    'string',
    undefined,
    'text that is not empty',
    documentation,
    (value) => (value === '' ? undefined : value),
    options,
  )
}

export function secret(documentation: string, options?: KeyOptions): Key<string | undefined> {
  return custom<string | undefined, string>(
    'password',
    undefined,
    'text',
    documentation,
    (given) => (typeof given === 'string' ? given : undefined),
    { ...options, isSecret: true },
  )
}

/** One of several names. Upper and lower case are the same. */
export function oneOf<const Names extends readonly string[], D extends Names[number] | undefined>(
  initial: D,
  names: Names,
  documentation: string,
  options?: KeyOptions,
): Key<Names[number] | NoInfer<D>, Names[number]> {
  const read = (value: string): Names[number] | undefined =>
    typeof value === 'string'
      ? names.find((name) => name.toLowerCase() === value.trim().toLowerCase())
      : undefined
  return custom<Names[number] | D, Names[number]>(
    'string',
    initial,
    names.join(', '),
    documentation,
    read,
    options,
  )
}

/** A list; as a string, its elements are separated by commas. */
export function list(
  initial: readonly string[],
  documentation: string,
  options?: KeyOptions,
): Key<readonly string[], readonly string[] | string> {
  const read = (value: readonly string[] | string): readonly string[] | undefined => {
    if (typeof value === 'string')
      return value
        .split(',')
        .map((item) => item.trim())
        .filter((item) => item !== '')
    return Array.isArray(value) ? value : undefined
  }
  return custom(
    'list',
    initial,
    'a list, or text separated by commas',
    documentation,
    read,
    options,
  )
}
