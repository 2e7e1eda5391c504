// The JSON Schema that is registered for a validator. The converters of Zod and Valibot throw for
// what JSON Schema cannot express, or describe it too strictly. Other readers and the broker use
// this schema, so it must allow every record that the validator accepts.
import { findDifference, isLiteral, mapProperties } from '@samsa/values'
import type { StandardSchema } from '@samsa/values'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import type { ConversionConfig } from '@valibot/to-json-schema'
import { NATIVE_TYPE } from './schema-walk.ts'

type Node = Record<string, unknown>

const LIBRARY_OPTIONS = new Map([
  ['zod', zodOptions],
  ['valibot', valibotOptions],
])

/** Throws a TypeError if the validator has no JSON Schema. */
export function deriveJsonSchema(validator: StandardSchema): object {
  return dropComputedDefaults(convert(validator, []), convert(validator, [])) as object
}

function convert(validator: StandardSchema, enclosing: readonly unknown[]): Node {
  const { vendor, jsonSchema } = validator['~standard']
  const ofItems = (items: unknown): Node => {
    if (enclosing.includes(items)) return {}
    const { $schema: _draft, ...schema } = convert(items as StandardSchema, [...enclosing, items])
    // A pointer would start at another root.
    return JSON.stringify(schema).includes('"$ref"') ? {} : schema
  }
  const converter =
    vendor === 'valibot' && jsonSchema === undefined
      ? toStandardJsonSchema(validator as never)['~standard'].jsonSchema
      : jsonSchema
  if (converter === undefined)
    throw new TypeError(
      `This ${vendor} schema has no JSON Schema for the registry: use standard(validator, jsonSchema(…)), or avro(…) or protobuf(…)`,
    )
  const options = LIBRARY_OPTIONS.get(vendor)?.(ofItems)
  return converter.input({ target: 'draft-07', libraryOptions: { ...options } }) as Node
}

/** The JSON form of the types that JSON lacks. */
function describeNative(type: string, items: () => Node[]): Node | undefined {
  if (type === 'date') return { type: 'string', format: 'date-time', [NATIVE_TYPE]: 'Date' }
  if (type === 'bigint') return { type: 'string', pattern: '^-?\\d+$', [NATIVE_TYPE]: 'bigint' }
  if (type === 'set') return { type: 'array', items: items()[0], [NATIVE_TYPE]: 'Set' }
  if (type !== 'map') return undefined
  const entry = { type: 'array', items: items(), minItems: 2, maxItems: 2 }
  return { type: 'array', items: entry, [NATIVE_TYPE]: 'Map' }
}

/** A pattern of JSON Schema has no flags. */
const hasFlags = (pattern: unknown): boolean =>
  pattern instanceof RegExp && /[imsv]/.test(pattern.flags)

interface ZodNode {
  readonly _zod: {
    readonly def: {
      readonly type: string
      readonly pattern?: RegExp
      readonly checks?: readonly ZodNode[]
      readonly keyType?: unknown
      readonly valueType?: unknown
    }
  }
}

function zodOptions(ofItems: (items: unknown) => Node): object {
  return {
    unrepresentable: ({ zodSchema }: { zodSchema: ZodNode }) => {
      const { type, keyType, valueType } = zodSchema._zod.def
      const items = () => (keyType === undefined ? [valueType] : [keyType, valueType]).map(ofItems)
      return describeNative(type, items) ?? 'any'
    },
    override({ zodSchema, jsonSchema }: { zodSchema: ZodNode; jsonSchema: Node }) {
      const checks = [zodSchema, ...(zodSchema._zod.def.checks ?? [])]
      if (checks.some((check) => hasFlags(check._zod.def.pattern))) {
        delete jsonSchema['pattern']
        delete jsonSchema['allOf']
      }
      // Zod's pattern for addresses can be replaced by one that allows more than the format.
      if (
        jsonSchema['format'] === 'email' &&
        !String(jsonSchema['pattern']).includes('[A-Za-z]{2,}')
      )
        delete jsonSchema['format']
    },
  }
}

function valibotOptions(ofItems: (items: unknown) => Node): ConversionConfig {
  return {
    errorMode: 'ignore',
    overrideSchema({ valibotSchema }) {
      const { key, value } = valibotSchema as { key?: unknown; value?: unknown }
      const items = () => (key === undefined ? [value] : [key, value]).map(ofItems)
      return describeNative(valibotSchema.type, items)
    },
    overrideAction({ valibotAction, jsonSchema }) {
      const { type, requirement } = valibotAction as { type: string; requirement?: unknown }
      const { pattern, format, ...rest } = jsonSchema
      if (type === 'regex' && hasFlags(requirement)) return { ...rest, ...(format && { format }) }
      // These have no offset, which the formats require.
      if (/^iso_(date_)?time/.test(type) && type !== 'iso_timestamp')
        return { ...rest, ...(pattern && { pattern }) }
      // The limits of Dates, bigints and Sets do not apply to their JSON forms.
      if (!(NATIVE_TYPE in jsonSchema)) return undefined
      const isLimit = (keyword: string) => /^(exclusiveM|m)(in|ax)imum$/.test(keyword)
      return mapProperties(jsonSchema, (value, keyword) => (isLimit(keyword) ? undefined : value))
    },
  }
}

/**
 * A converter calls the function of a default and writes its result, so each start of the program
 * would register a new version. Such a default differs between two conversions, or is a time.
 */
function dropComputedDefaults(first: unknown, second: unknown, isSchema = true): unknown {
  const other = (name: string | number): unknown => (second as Node | undefined)?.[name]
  if (Array.isArray(first)) return first.map((item, at) => dropComputedDefaults(item, other(at)))
  if (!isLiteral(first)) return first
  return mapProperties(first, (member, name) => {
    if (!isSchema || name !== 'default')
      return dropComputedDefaults(member, other(name), !isSchema || name !== 'properties')
    const isTime = /\b1\d{9}|\d{4}-\d\d-\d\d/.test(JSON.stringify(member) ?? '')
    return isTime || findDifference(member, other(name)) !== undefined ? undefined : member
  })
}
