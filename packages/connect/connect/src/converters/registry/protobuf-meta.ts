// What a Connect schema has beside its type, as `params` of the option `(confluent.field_meta)`.
// Confluent's converter writes only `connect.type`, `precision` and `scale`, so a sink cannot tell
// a MicroTimestamp from any other int64.
import { logicalNames } from '../../data/schema.ts'
import type { Schema } from '../../data/schema.ts'
import { fromJsonText } from '../json/reader.ts'
import { toJsonText } from '../json/writer.ts'
import { PRECISION, withOptions } from './mapping.ts'
import type { Incoming } from './mapping.ts'

export type Params = ReadonlyMap<string, string>
/** A repeated field describes its items under the first prefix, and itself under the second. */
type Prefix = 'connect.' | 'connect.repeated.'

export function describe(schema: Schema, prefix: Prefix): [key: string, value: string][] {
  const { type, name, version, parameters = {}, defaultValue = null } = schema
  const { scale, [PRECISION]: precision, ...others } = parameters
  const isDecimal = name === logicalNames.decimal
  // A logical type of Connect has a message of its own.
  const isImplied = Object.values(logicalNames).some((logical) => logical === name)
  const params = {
    ...(isDecimal && { precision, scale }),
    ...((type === 'int8' || type === 'int16') && { 'connect.type': type }),
    ...(!isImplied && { [`${prefix}name`]: name, [`${prefix}version`]: version?.toString() }),
    ...(defaultValue !== null && { [`${prefix}default`]: toJsonText(schema, defaultValue) }),
    ...Object.fromEntries(
      Object.entries(isDecimal ? others : parameters).map(([key, value]) => [
        `${prefix}parameters.${key}`,
        value,
      ]),
    ),
  }
  return Object.entries(params).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value]],
  )
}

/** The reverse of `describe`, except for the type. */
export function described(incoming: Incoming, params: Params, prefix: Prefix): Incoming {
  const { schema } = incoming
  const start = `${prefix}parameters.`
  const added = [...params].flatMap(([key, value]) =>
    key.startsWith(start) ? [[key.slice(start.length), value]] : [],
  )
  const version = params.get(`${prefix}version`)
  const named = withOptions(incoming, {
    name: params.get(`${prefix}name`) ?? schema.name,
    version: version === undefined ? schema.version : Number(version),
    ...(added.length > 0 && { parameters: { ...schema.parameters, ...Object.fromEntries(added) } }),
  })
  const text = params.get(`${prefix}default`)
  // With `time.precision.mode=isostring`, a time has another type than its default.
  const isRetyped = schema.type === 'string' && text?.startsWith('"') === false
  if (text === undefined || isRetyped) return named
  return withOptions(named, { defaultValue: fromJsonText(text, named.schema) })
}

/** The text of the option, with a space before it. */
export function formatParams(params: readonly (readonly [string, string])[]): string {
  const entries = params.map(
    ([key, value]) => `{ key: ${JSON.stringify(key)}, value: ${JSON.stringify(value)} }`,
  )
  return ` [(confluent.field_meta) = { params: [${entries.join(', ')}] }]`
}
