import { fieldOf, Struct } from '@samsa/connect'
import type { ConnectRecord, Field, Schema, StructSchema, Value } from '@samsa/connect'
import { timeTypeOf, UNIT_NANOS } from '@samsa/values/types'

/** The value of a change event. Heartbeats, schema changes and other records give undefined. */
export function envelopeOf({ value }: ConnectRecord): Struct | undefined {
  return value instanceof Struct && value.schema.name?.endsWith('.Envelope') ? value : undefined
}

/** A block of an envelope, such as `after`, unless it is missing or null. */
export function blockOf(envelope: Struct, name: string): Struct | undefined {
  const block = fieldOf(envelope.schema, name) && envelope.get(name)
  return block instanceof Struct ? block : undefined
}

/** A copy of a struct in which `change` gives the value of each field. */
export function mapFields(
  struct: Struct,
  change: (value: Value, field: Field) => Value,
  schema = struct.schema,
): Struct {
  const values = schema.fields.map((field) => change(struct.values[field.index] ?? null, field))
  return new Struct(schema, values)
}

/** The fields of a schema, in a form that `Schema.struct` accepts. */
export const indexFields = ({ fields }: StructSchema): Map<string, Schema> =>
  new Map(fields.map(({ name, schema }) => [name, schema]))

/** The units in a millisecond, for the schema of a timestamp that is a number. */
export function unitsPerMs(schema: Schema): bigint | undefined {
  const time = timeTypeOf(schema)
  return time?.kind === 'timestamp' ? UNIT_NANOS.millis / UNIT_NANOS[time.unit] : undefined
}
