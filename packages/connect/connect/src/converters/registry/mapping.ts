// What the three formats share. A "plain" value is one that the codecs of @samsa/schema take and
// give with `logicalTypes: false`.
import { hasTextKeys } from '@samsa/schema/types/writing'
import { rawJson } from '@samsa/values'
import { Decimal } from '@samsa/values/decimal'
import type { DataType } from '@samsa/values/types'
import { decimalBytes, fits, misfit } from '../../data/checks.ts'
import { dateToNumber } from '../../data/dates.ts'
import { DataError, inField } from '../../data/errors.ts'
import type { Schema } from '../../data/schema.ts'
import { asMap } from '../../data/value.ts'
import type { Struct, Value } from '../../data/value.ts'

export type Plain = Readonly<Record<string, unknown>>
export type ToPlain = (value: Value) => unknown

/** A Connect schema in a format of the registry. */
export interface Outgoing {
  readonly text: string
  /** Throws DataError for a value that does not fit the schema. */
  readonly toPlain: ToPlain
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

/** Returns the defaults for the text of a schema, in which NaN and the infinities have no form. */
export function plainDefaults(writerOf: (schema: Schema) => ToPlain): (type: DataType) => unknown {
  return (type) => {
    const { defaultValue = null } = type as Schema
    const hasNoForm = typeof defaultValue === 'number' && !Number.isFinite(defaultValue)
    return defaultValue === null || hasNoForm ? undefined : writerOf(type as Schema)(defaultValue)
  }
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
    const writeKey = plainWriter(schema.keys, rules)
    const writeValue = plainWriter(schema.values, rules)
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

/** A number that `JSON.stringify` writes with all its digits. */
export function exactNumber(number: bigint | Decimal | '-0.0'): unknown {
  return rawJson(number instanceof Decimal ? number.toJavaString() : String(number))
}
