// The values of Protobuf that are not objects: scalars, enums, and two well-known messages.
import { twosComplement } from '@samsa/values/decimal'
import { expected, fail } from '@samsa/values/errors'
import type { ProtoEnum, ProtoField, ProtoMessage, ProtoScalar } from '../protobuf/types.ts'
import type { Conversion } from './avro-logical.ts'
import type { Read } from './byte-reader.ts'
import type { Write } from './byte-writer.ts'
import { formatDecimal, parseDecimal } from './decimal.ts'
import {
  asBoolean,
  asBytes,
  asFloat,
  asInt32,
  asInt64,
  asNumber,
  asString,
  asUint32,
  asUint64,
  hiddenNanos,
  toDate,
  withNanos,
  epochMsOf,
} from './value-checks.ts'

export const WireType = { VARINT: 0, I64: 1, LEN: 2, START_GROUP: 3, END_GROUP: 4, I32: 5 } as const
const { VARINT, I64, LEN, I32 } = WireType

export function tagOf(field: ProtoField, wireType: number): number {
  return field.number * 8 + wireType
}

export interface Scalar {
  readonly wireType: number
  /** The value of an absent field without presence. */
  readonly zero: unknown
  /** Returns undefined for a number that a closed enum does not have. */
  readonly read: Read
  readonly write: Write
}

const scalars: Readonly<Record<ProtoScalar, Scalar>> = {
  double: {
    wireType: I64,
    zero: 0,
    read: (from) => from.double(),
    write: (to, value) => to.double(asNumber(value)),
  },
  float: {
    wireType: I32,
    zero: 0,
    read: (from) => from.float(),
    write: (to, value) => to.float(asFloat(value)),
  },
  int32: {
    wireType: VARINT,
    zero: 0,
    read: (from) => from.varint32(),
    write: (to, value) => to.varint64(asInt32(value)),
  },
  uint32: {
    wireType: VARINT,
    zero: 0,
    read: (from) => from.varint32() >>> 0,
    write: (to, value) => to.uint32(asUint32(value)),
  },
  sint32: {
    wireType: VARINT,
    zero: 0,
    read: (from) => unzigzag(from.varint32()),
    write: (to, value) => to.zigzag32(asInt32(value)),
  },
  int64: {
    wireType: VARINT,
    zero: 0n,
    read: (from) => from.varint64(),
    write: (to, value) => to.varint64(asInt64(value)),
  },
  uint64: {
    wireType: VARINT,
    zero: 0n,
    read: (from) => unsigned(from.varint64()),
    write: (to, value) => to.varint64(asUint64(value)),
  },
  sint64: {
    wireType: VARINT,
    zero: 0n,
    read: (from) => from.zigzag64(),
    write: (to, value) => to.zigzag64(asInt64(value)),
  },
  fixed32: {
    wireType: I32,
    zero: 0,
    read: (from) => from.fixed32() >>> 0,
    write: (to, value) => to.fixed32(asUint32(value)),
  },
  sfixed32: {
    wireType: I32,
    zero: 0,
    read: (from) => from.fixed32(),
    write: (to, value) => to.fixed32(asInt32(value)),
  },
  fixed64: {
    wireType: I64,
    zero: 0n,
    read: (from) => unsigned(from.fixed64()),
    write: (to, value) => to.fixed64(asUint64(value)),
  },
  sfixed64: {
    wireType: I64,
    zero: 0n,
    read: (from) => from.fixed64(),
    write: (to, value) => to.fixed64(asInt64(value)),
  },
  bool: {
    wireType: VARINT,
    zero: false,
    read: (from) => from.varint64() !== 0n,
    write: (to, value) => to.uint32(Number(asBoolean(value))),
  },
  string: {
    wireType: LEN,
    zero: '',
    read: (from) => from.string(from.uint32()),
    write: (to, value) => to.string(asString(value), 0),
  },
  bytes: {
    wireType: LEN,
    zero: Buffer.alloc(0),
    read: (from) => from.raw(from.uint32()),
    write(to, value) {
      const bytes = asBytes(value)
      to.uint32(bytes.length)
      to.raw(bytes)
    },
  },
}

const unzigzag = (raw: number): number => (raw >>> 1) ^ -(raw & 1)
const unsigned = (value: bigint): bigint => BigInt.asUintN(64, value)

export function scalarOf(type: ProtoScalar | ProtoEnum): Scalar {
  return typeof type === 'string' ? scalars[type] : enumScalar(type)
}

/** A value is its name. An open enum keeps an unknown number. */
function enumScalar({ name: enumName, values, closed }: ProtoEnum): Scalar {
  const names = new Map(values.toReversed().map(({ name, number }) => [number, name]))
  const numbers = new Map<unknown, number>(values.map(({ name, number }) => [name, number]))
  return {
    wireType: VARINT,
    zero: values[0]?.name,
    read(reader) {
      const number = reader.varint32()
      const name = names.get(number)
      if (name !== undefined || !closed) return name ?? number
      reader.noteLoss()
      return reader.isStrict ? fail(`the enum ${enumName} has no value ${number}`) : undefined
    },
    write(writer, value) {
      const isAllowedNumber = typeof value === 'number' && (!closed || names.has(value))
      const number = isAllowedNumber ? asInt32(value) : numbers.get(value)
      writer.varint64(
        number ?? expected(`one of ${values.map(({ name }) => name).join(', ')}`, value),
      )
    },
  }
}

/** On the wire a map is a repeated message with a key and a value. */
export function mapEntry(
  field: ProtoField,
  key: ProtoScalar,
  cardinality: 'required' | 'implicit',
): ProtoMessage {
  const member = { ...field, cardinality, mapKey: undefined, delimited: false }
  const fields = [
    { ...member, name: 'key', number: 1, type: key },
    { ...member, name: 'value', number: 2 },
  ]
  return {
    kind: 'message',
    name: field.name,
    localName: field.name,
    isMapEntry: true,
    fields,
    messages: [],
  }
}

const timestamp: Conversion = {
  valueType: 'Date',
  toRaw(value) {
    const ms = epochMsOf(value)
    const seconds = Math.floor(ms / 1000)
    return { seconds, nanos: (ms - seconds * 1000) * 1e6 + hiddenNanos(value) }
  },
  fromRaw: ({ seconds, nanos }: { seconds: bigint; nanos: number }) =>
    withNanos(
      toDate(Number(seconds) * 1000 + Math.floor(nanos / 1e6)),
      nanos - Math.floor(nanos / 1e6) * 1e6,
    ),
}

const decimal: Conversion = {
  valueType: 'string',
  toRaw(value) {
    const { unscaled, precision, scale } = parseDecimal(value)
    return { value: twosComplement(unscaled), precision, scale }
  },
  fromRaw: ({ value, scale }: { value: Buffer; scale: number }) => formatDecimal(value, scale),
}

export const wellKnownConversions: ReadonlyMap<string, Conversion> = new Map([
  ['google.protobuf.Timestamp', timestamp],
  ['confluent.type.Decimal', decimal],
])
