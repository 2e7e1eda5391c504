import { compileDecoder } from '@samsa/schema'
import type { AvroSchema, AvroType } from '@samsa/schema'
import { avroNames, dataTypeOf, withNamedBranches } from '@samsa/schema/types'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { DEFAULT_PRECISION, PRECISION } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import { logicalNames, Schema } from '../../data/schema.ts'
import type { NumberType } from '../../data/schema.ts'
import { sized } from '../../data/value.ts'
import type { SchemaAndValue, Value } from '../../data/value.ts'
import { incomingScalar, readPlain, toIncoming } from './incoming.ts'
import type { Incoming } from './incoming.ts'
import type { Plain } from './mapping.ts'

const RAW = { logicalTypes: false, maxElements: MAX_PROCESSED_ELEMENTS, strictText: true }

const writerTypes = new WeakMap<Schema, AvroType>()

/** The type from which `avroReader` has made this schema. */
export function avroTypeOf(schema: Schema): AvroType | undefined {
  return writerTypes.get(schema)
}

/** Compiles the reader of payloads with this schema. Throws DataError if it is recursive. */
export function avroReader(writer: AvroSchema): (bytes: Buffer, start: number) => SchemaAndValue {
  if (writer.name === avroNames.anything) {
    const decode = compileDecoder(writer, RAW)
    return (bytes, start) => ({
      schema: null,
      value: fromAnything(decode(bytes, start) as Anything),
    })
  }
  const incoming = toIncoming(dataTypeOf(writer), { convert, readDefault })
  writerTypes.set(incoming.schema, writer.root)
  const decode = compileDecoder(withNamedBranches(writer), RAW)
  return (bytes, start) => ({
    schema: incoming.schema,
    value: readPlain(incoming, decode(bytes, start)),
  })
}

/** Connect has four of Avro's logical types. The others keep their stored values. */
function convert({ logical, optional, doc, parameters }: DataType): Incoming | undefined {
  const options = { optional, doc, parameters }
  if (logical?.kind === 'decimal' && logical.scale !== undefined) {
    options.parameters ??= { [PRECISION]: String(logical.precision ?? DEFAULT_PRECISION) }
    return incomingScalar(Schema.decimal(logical.scale, options))
  }
  if (logical?.kind === 'date') return incomingScalar(Schema.date(options))
  if (logical === undefined || !('unit' in logical) || logical.unit !== 'millis') return undefined
  if (logical.kind === 'time') return incomingScalar(Schema.time(options))
  return logical.isZoned === true ? incomingScalar(Schema.timestamp(options)) : undefined
}

/** The default of a primitive field is kept, because a sink needs it to add a required column. */
function readDefault(text: string, incoming: Incoming): Value {
  const { type, name } = incoming.schema
  const given: unknown = JSON.parse(text)
  // Many schemas give a decimal the default "", which is no number.
  const isEmptyDecimal = given === '' && name === logicalNames.decimal
  if (typeof given === 'object' || type === 'struct' || isEmptyDecimal) return null
  const bare = typeof given === 'string' ? given : text
  if (type === 'bytes') return readPlain(incoming, Buffer.from(bare, 'latin1'))
  if (type === 'string' || type === 'boolean') return type === 'string' ? bare : bare === 'true'
  return readPlain(incoming, type === 'int64' ? BigInt(bare) : Number(bare))
}

interface Anything extends Plain {
  readonly array: readonly Anything[] | null
  readonly map: readonly Record<'key' | 'value', Anything>[] | null
}

const NUMBERS = new Map<unknown, NumberType>([
  ['int', 'int32'],
  ['long', 'int64'],
  ['float', 'float32'],
  ['double', 'float64'],
])

function fromAnything(plain: Anything): Value {
  if (plain.array) return plain.array.map(fromAnything)
  if (plain.map)
    return new Map(plain.map.map(({ key, value }) => [fromAnything(key), fromAnything(value)]))
  const [kind, value = null] = Object.entries(plain).find(([, member]) => member !== null) ?? []
  const size = NUMBERS.get(kind)
  return size === undefined ? (value as Value) : sized(size, value as Value)
}
