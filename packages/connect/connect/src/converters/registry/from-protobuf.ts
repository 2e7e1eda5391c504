import { compileDecoder, recordNameOfPayload } from '@samsa/schema'
import type { ProtobufSchema } from '@samsa/schema'
import { dataTypeOf, unwrap } from '@samsa/schema/types'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { Decimal } from '@samsa/values/decimal'
import { decimalReader, PRECISION, printNanos, readNanos, readTime } from '@samsa/values/types'
import type { DataType, ScalarType } from '@samsa/values/types'
import { dateAt } from '../../data/dates.ts'
import { LossError } from '../../data/errors.ts'
import { Schema } from '../../data/schema.ts'
import type { SchemaAndValue, Value } from '../../data/value.ts'
import { fromJsonText } from '../json/reader.ts'
import { readPlain, scalarSchema, toIncoming } from './incoming.ts'
import type { Incoming } from './incoming.ts'
import type { Plain } from './mapping.ts'
import type { ProtobufOptions } from './to-protobuf.ts'

/**
 * Compiles the reader of payloads with this schema. It throws DataError for a recursive message.
 */
export function protobufReader(
  writer: ProtobufSchema,
  options: ProtobufOptions,
): (bytes: Buffer, start: number, indexes?: Buffer) => SchemaAndValue {
  const decode = compileDecoder(writer, {
    logicalTypes: false,
    maxElements: MAX_PROCESSED_ELEMENTS,
    strictText: true,
  })
  const known = new Map<string | undefined, Incoming>()
  return (bytes, start, indexes) => {
    const name = recordNameOfPayload(writer, indexes ?? bytes.subarray(start))
    const incoming = known.get(name) ?? convertMessage(dataTypeOf(writer, name), options)
    known.set(name, incoming)
    return { schema: incoming.schema, value: readPlain(incoming, decode(bytes, start, indexes)) }
  }
}

function convertMessage(root: DataType, options: ProtobufOptions): Incoming {
  return toIncoming(root, {
    makesFieldsOptional: !options.readsRequired,
    convert(type, inner) {
      const wrapped = type === root || options.nullables === 'wrapper' ? unwrap(type) : undefined
      if (wrapped !== undefined) {
        const scalar = inner(wrapped)
        return { schema: scalar.schema, read: ({ value }: Plain) => readPlain(scalar, value) }
      }
      if (type === root || type.type === 'array' || type.type === 'map') return undefined
      return type.type === 'struct'
        ? convertLogical(type, options)
        : convertScalar(type as ScalarType, options)
    },
    readDefault(text, { schema }) {
      // With `time.precision.mode=isostring`, a time has another type than its default.
      const isRetyped = schema.type === 'string' && !text.startsWith('"')
      return isRetyped ? null : fromJsonText(text, schema)
    },
  })
}

/** The reader throws LossError for digits that the mode would drop. */
function convertLogical(type: DataType, { timeMode }: ProtobufOptions): Incoming | undefined {
  const { logical, optional, parameters } = type
  if (logical?.kind === 'decimal') {
    const { precision, scale } = logical
    const schema = Schema.decimal(scale ?? 0, {
      optional,
      logical: scale === undefined ? logical : undefined,
      parameters: {
        ...(precision !== undefined && { [PRECISION]: `${precision}` }),
        ...parameters,
      },
    })
    return { schema, read: decimalReader(type) }
  }
  if (logical === undefined || !('unit' in logical) || logical.kind === 'duration') return undefined
  if (timeMode === 'isostring' && logical.kind !== 'date') {
    const name = `io.debezium.time.${logical.kind === 'time' ? 'IsoTime' : 'ZonedTimestamp'}`
    const read = (plain: unknown) =>
      printNanos(logical, readNanos(logical, plain)).replace(/\.?0*Z?$/, 'Z')
    return { schema: Schema.string({ optional, name, parameters }), read }
  }
  return {
    schema: Schema[logical.kind]({ optional, parameters }),
    read(plain: { nanos?: number }) {
      if (timeMode === 'truncate' || (plain.nanos ?? 0) % 1e6 === 0)
        return dateAt(readTime(logical, plain, 'millis'))
      throw new LossError(
        "The time has digits below a millisecond: set the converter's time.precision.mode to isostring or truncate",
      )
    },
  }
}

function convertScalar(type: ScalarType, { unsignedMode }: ProtobufOptions): Incoming {
  if (type.type === 'uint64' && unsignedMode === 'precise')
    return {
      schema: Schema.decimal(0, { optional: type.optional, parameters: { [PRECISION]: '20' } }),
      read: (plain: bigint | string) => new Decimal(BigInt(plain), 0),
    }
  const schema = scalarSchema(type)
  return { schema, read: READERS[schema.type] ?? Number }
}

/** The keys of a decoded map are text, and an open enum can be a number. */
const READERS: Readonly<Record<string, Incoming['read']>> = {
  string: String,
  bytes: (plain: Value) => plain,
  boolean: (plain: unknown) => plain === true || plain === 'true',
  int64: toInt64,
}

/** Java makes a negative number of an unsigned one from 2^63. */
function toInt64(plain: bigint | number | string): bigint {
  const integer = BigInt(plain)
  if (integer === BigInt.asIntN(64, integer)) return integer
  throw new LossError(
    `${integer} does not fit an int64: set the converter's uint64.handling.mode=precise`,
  )
}
