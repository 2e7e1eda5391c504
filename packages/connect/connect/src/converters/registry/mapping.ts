// What the three formats share. A "plain" value is one that the codecs of @samsa/schema take and
// give with `logicalTypes: false`.
import { ownValue } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { rawJson } from '@samsa/values'
import { decimalBytes, fits, misfit } from '../../data/checks.ts'
import { dateToNumber } from '../../data/dates.ts'
import { DataError, inField } from '../../data/errors.ts'
import { Schema } from '../../data/schema.ts'
import type { MapSchema, SchemaOptions } from '../../data/schema.ts'
import { asMap, Struct } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'

export const PRECISION = 'connect.decimal.precision'
/**
 * Types that use each other twice grow exponentially when they are written out, as Connect's
 * schemas are.
 */
const MAX_TYPES = 50_000

export type Plain = Readonly<Record<string, unknown>>
export type ToPlain = (value: Value) => unknown

/** A Connect schema in a format of the registry. */
export interface Outgoing {
  readonly text: string
  /** Throws DataError for a value that does not fit the schema. */
  readonly toPlain: ToPlain
}

/** A type of the registry as a Connect schema. `read` does not receive null. */
export interface Incoming {
  readonly schema: Schema
  readonly read: (plain: never) => Value
}

interface PlainRules {
  /** Whether a default replaces null in an optional field. */
  readonly useDefaults: boolean
  readonly scrub?: boolean
  /** Replaces the usual form of a schema's values. Neither function receives null. */
  readonly adapt: (schema: Schema, usual: ToPlain) => ToPlain
}

export function validName(name: string, scrub = false): string {
  const valid = name.replace(/\W/g, '_').replace(/^(?![a-zA-Z_])/, 'x')
  if (scrub || valid === name) return valid
  throw new DataError(
    `The name "${name}" is not allowed in this format: rename it, or set scrub.invalid.names=true`,
  )
}

/** Other maps are written as arrays of `{ key, value }`. */
export function hasTextKeys({ keys }: MapSchema): boolean {
  return keys.type === 'string' && !keys.optional
}

/** The default for the text of a schema, in which NaN and the infinities have no form. */
export function jsonDefaultOf({ defaultValue = null }: Schema): Value {
  return typeof defaultValue === 'number' && !Number.isFinite(defaultValue) ? null : defaultValue
}

export function plainWriter(schema: Schema, rules: PlainRules): ToPlain {
  const write = rules.adapt(schema, usualWriter(schema, rules))
  const fallback = rules.useDefaults || !schema.optional ? schema.defaultValue : null
  return (given) => {
    const value = given ?? fallback ?? null
    if (value === null ? !schema.optional : !fits(schema, value)) throw misfit(schema, value)
    return value === null ? null : write(value)
  }
}

function usualWriter(schema: Schema, rules: PlainRules): ToPlain {
  if (schema.type === 'array') {
    const writeItem = plainWriter(schema.items, rules)
    return (value) => (value as Value[]).map(writeItem)
  }
  if (schema.type === 'map') {
    const [writeKey, writeValue] = [
      plainWriter(schema.keys, rules),
      plainWriter(schema.values, rules),
    ]
    return (map) => {
      const pairs = Array.from(asMap(map) ?? [], ([key, value]) => [
        writeKey(key),
        writeValue(value),
      ])
      return hasTextKeys(schema)
        ? Object.fromEntries(pairs)
        : pairs.map(([key, value]) => ({ key, value }))
    }
  }
  if (schema.type !== 'struct')
    return (value) =>
      value instanceof Date
        ? dateToNumber(schema, value)
        : value instanceof Decimal
          ? decimalBytes(schema, value)
          : value
  const names = schema.fields.map(({ name }) =>
    rules.scrub === true ? validName(name, true) : name,
  )
  const writers = schema.fields.map((field) => plainWriter(field.schema, rules))
  // A copy of this template has every name as its own property, even `__proto__`.
  const template = Object.fromEntries(names.map((name): [string, unknown] => [name, null]))
  return (struct) => {
    const plain = { ...template }
    let index = 0
    try {
      for (; index < names.length; index++)
        plain[names[index]!] = writers[index]!((struct as Struct).values[index] ?? null)
    } catch (error) {
      throw inField(error, names[index])
    }
    return plain
  }
}

export function readPlain({ read }: Incoming, plain: unknown): Value {
  return plain === null || plain === undefined ? null : read(plain as never)
}

export function unchanged(schema: Schema): Incoming {
  return { schema, read: (plain: Value) => plain }
}

export function withOptions({ schema, read }: Incoming, options: SchemaOptions): Incoming {
  const changed = { ...schema, ...options, optional: options.optional ?? schema.optional }
  if (changed.type !== 'struct') return { schema: changed, read }
  return {
    schema: changed,
    read(plain) {
      const struct = read(plain)
      return struct instanceof Struct ? new Struct(changed, struct.values) : struct
    },
  }
}

/** `pick` finds the plain value of a field. */
export function incomingStruct(
  fields: readonly (readonly [string, Incoming])[],
  options: SchemaOptions,
  pick = ownValue<unknown>,
): Incoming {
  const schema = Schema.struct(
    fields.map(([name, field]) => [name, field.schema] as const),
    options,
  )
  const valuesOf = (plain: Plain): Value[] =>
    fields.map(([name, field]) => {
      try {
        return readPlain(field, pick(plain, name))
      } catch (error) {
        throw inField(error, name)
      }
    })
  return { schema, read: (plain: Plain) => new Struct(schema, valuesOf(plain)) }
}

export function incomingArray(items: Incoming, options?: SchemaOptions): Incoming {
  return {
    schema: Schema.array(items.schema, options),
    read: (list: unknown[]) => list.map((item) => readPlain(items, item)),
  }
}

/** Reads an object, or an array of `{ key, value }`. */
export function incomingMap(keys: Incoming, values: Incoming, options?: SchemaOptions): Incoming {
  return {
    schema: Schema.map(keys.schema, values.schema, options),
    read(plain: Plain | Plain[]) {
      const pairs = Array.isArray(plain)
        ? plain.map(({ key, value }) => [key, value])
        : Object.entries(plain)
      return new Map(pairs.map(([key, value]) => [readPlain(keys, key), readPlain(values, value)]))
    },
  }
}

/** Guards a walk over the types of one schema. */
export class TypeWalk {
  readonly #open = new Set<unknown>()
  #count = 0

  enter<T>(type: unknown, name: string, visit: () => T): T {
    if (this.#open.has(type))
      throw new DataError(`The type ${name} contains itself, which a Connect schema cannot express`)
    if (++this.#count > MAX_TYPES)
      throw new DataError(`The schema has more than ${MAX_TYPES} nested types`)
    this.#open.add(type)
    const result = visit()
    this.#open.delete(type)
    return result
  }
}

/** A number that `JSON.stringify` writes with all its digits. */
export function exactNumber(number: bigint | Decimal | '-0.0'): unknown {
  return rawJson(number instanceof Decimal ? number.toJavaString() : String(number))
}

/** The text of a schema whose defaults are plain values. Avro writes bytes as Latin-1. */
export function documentText(document: unknown): string {
  return JSON.stringify(document, function (this: Plain, key, value: unknown) {
    const original = this[key]
    return original instanceof Uint8Array
      ? Buffer.from(original).toString('latin1')
      : typeof value === 'bigint'
        ? exactNumber(value)
        : value
  })
}
