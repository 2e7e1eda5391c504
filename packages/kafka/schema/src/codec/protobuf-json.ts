// Google's well-known types as people read and type them (protobuf.dev, "ProtoJSON Format").
import { isPlainObject } from '@samsa/stdx'
import { DecodeLimitError } from '@samsa/values'
import { fail, InvalidValueError } from '@samsa/values/errors'
import { findPackedMessage } from '../protobuf/link.ts'
import type { ProtoMessage } from '../protobuf/types.ts'
import type { ProtobufSchema } from '../schema.ts'
import { ByteReader } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import { wellKnownConversions } from './protobuf-scalars.ts'

export const ANY = 'google.protobuf.Any'

/** Both directions convert one level: the members are in their JSON form. */
interface JsonForm {
  toJson(message: Record<string, unknown>): unknown
  fromJson(json: unknown): unknown
}

const WRAPPERS = [
  'Double',
  'Float',
  'Int64',
  'UInt64',
  'Int32',
  'UInt32',
  'Bool',
  'String',
  'Bytes',
]

const onlyField = (name: string): JsonForm => ({
  toJson: (message) => message[name],
  fromJson: (json) => (isPlainObject(json) ? json : { [name]: json }),
})

const duration: JsonForm = {
  toJson(message: { seconds: bigint; nanos: number }) {
    const total = message.seconds * 1_000_000_000n + BigInt(message.nanos)
    const digits = String(total < 0n ? -total : total).padStart(10, '0')
    const fraction = `.${digits.slice(-9)}`.replace(/\.?(000)+$/, '')
    return `${total < 0n ? '-' : ''}${digits.slice(0, -9)}${fraction}s`
  },
  fromJson(json) {
    if (typeof json !== 'string') return json
    const [, sign, seconds, fraction = ''] =
      /^(-?)(\d{1,19})(?:\.(\d{1,9}))?s$/.exec(json) ?? fail('a duration is written like "1.5s"')
    return { seconds: BigInt(`${sign}${seconds}`), nanos: Number(sign + fraction.padEnd(9, '0')) }
  },
}

const anyValue: JsonForm = {
  toJson: (message) => ('null_value' in message ? null : (Object.values(message)[0] ?? null)),
  fromJson(json) {
    if (json === null) return { null_value: 'NULL_VALUE' }
    if (typeof json === 'string') return { string_value: json }
    if (typeof json === 'boolean') return { bool_value: json }
    if (Array.isArray(json)) return { list_value: json }
    return isPlainObject(json) ? { struct_value: json } : { number_value: json }
  },
}

export const jsonForms: ReadonlyMap<string, JsonForm> = new Map([
  ...WRAPPERS.map((name) => [`google.protobuf.${name}Value`, onlyField('value')] as const),
  ['google.protobuf.Duration', duration],
  ['google.protobuf.Value', anyValue],
  ['google.protobuf.ListValue', onlyField('values')],
  ['google.protobuf.Struct', { ...onlyField('fields'), fromJson: (fields) => ({ fields }) }],
])

/** Whether an Any has this message under `value`, and not its fields beside `@type`. */
export function hasOwnForm({ name }: ProtoMessage): boolean {
  return name === ANY || jsonForms.has(name) || wellKnownConversions.has(name)
}

/** An Any stays packed if the schema lacks its message, or if its bytes do not fit that. */
export function withJsonForm(
  schema: ProtobufSchema,
  type: ProtoMessage,
  read: Read,
  compile: (type: ProtoMessage) => Read,
): Read {
  const form = jsonForms.get(type.name)
  if (form !== undefined) return (reader) => form.toJson(read(reader) as Record<string, unknown>)
  if (type.name !== ANY) return read
  return (reader) => {
    const packed = read(reader) as { type_url: string; value: Buffer }
    // Each level has its own copy of the bytes, and a name that is not found takes time.
    reader.countItems(0, 8 + (packed.value.length >> 8))
    const inner = findPackedMessage(schema, packed.type_url)
    if (inner === undefined) return packed
    const content = new ByteReader(packed.value, 0, false, undefined, reader)
    content.depth = reader.depth + 1
    try {
      const value = compile(inner)(content)
      return { '@type': packed.type_url, ...(hasOwnForm(inner) ? { value } : (value as object)) }
    } catch (error) {
      if (error instanceof InvalidValueError && !DecodeLimitError.in(error)) return packed
      throw error
    }
  }
}
