// Writes the Avro values that have no members. `own` is the type that the program has declared,
// `target` the type of the payload. A value that the target cannot hold exactly is an error.
import { expected, fail } from '@samsa/values/errors'
import { branchName } from '../avro/types.ts'
import type { AvroEnum, AvroFixed, AvroPrimitive, AvroType } from '../avro/types.ts'
import { createConversion, findTimeUnits, logicalSignature } from './avro-logical.ts'
import type { Write } from './byte-writer.ts'
import {
  asBoolean,
  asBytes,
  asFloat,
  asInt32,
  asInt64,
  asNumber,
  asString,
  isUtf8,
} from './value-checks.ts'

export type AvroScalar = AvroPrimitive | AvroEnum | AvroFixed
type Convert = (raw: unknown) => unknown
type Numeric = keyof typeof numberChecks

const primitives: Readonly<Record<AvroPrimitive['kind'], Write>> = {
  null(_writer, value) {
    if (value !== null && value !== undefined) expected('null', value)
  },
  boolean: (writer, value) => writer.uint32(asBoolean(value) ? 1 : 0),
  int: (writer, value) => writer.zigzag32(asInt32(value)),
  long: (writer, value) => writer.zigzag64(asInt64(value)),
  float: (writer, value) => writer.float(asFloat(value)),
  double: (writer, value) => writer.double(asNumber(value)),
  string: (writer, value) => writer.string(asString(value), 1),
  bytes(writer, value) {
    const bytes = asBytes(value)
    writer.zigzag32(bytes.length)
    writer.raw(bytes)
  },
}

const numberChecks = {
  int: asInt32,
  long: asInt64,
  float: (value: unknown) => Math.fround(asFloat(value)),
  double: asNumber,
}

export const isNumeric = (kind: string): kind is Numeric => kind in numberChecks

export function isScalarType(type: AvroType): type is AvroScalar {
  return !['record', 'array', 'map', 'union'].includes(type.kind)
}

/** `write` replaces the writer of the target's underlying type. */
export function scalarWriter(
  own: AvroScalar,
  target: AvroScalar,
  logicalTypes: boolean,
  write = underlyingWriter(target),
): Write {
  const logical = logicalTypes ? createConversion(own) : undefined
  const convert = own === target ? undefined : createCast(own, target)
  if (convert !== undefined)
    return (writer, value) => write(writer, convert(logical ? logical.toRaw(value) : value))
  return logical === undefined ? write : (writer, value) => write(writer, logical.toRaw(value))
}

export function failMismatch(own: AvroType, target: AvroType): never {
  const names = target.kind === 'union' ? target.branches.map(describe) : [describe(target)]
  return fail(
    `${describe(own)} cannot be written as ${names.join(' or ')}; write with a version that has this type${'name' in own ? ', or give the schema an alias' : ''}`,
  )
}

function describe(type: AvroType): string {
  const logical = type.kind === 'union' ? undefined : type.properties.get('logicalType')
  return typeof logical === 'string' ? logical : branchName(type)
}

function underlyingWriter(type: AvroScalar): Write {
  if (type.kind === 'enum') return enumWriter(type)
  if (type.kind !== 'fixed') return primitives[type.kind]
  return (writer, value) => {
    const bytes = asBytes(value)
    writer.raw(bytes.length === type.size ? bytes : expected(`${type.size} bytes`, value))
  }
}

function enumWriter({ symbols }: AvroEnum): Write {
  const indexes = new Map<unknown, number>(symbols.map((symbol, index) => [symbol, index]))
  return (writer, value) =>
    writer.zigzag32(indexes.get(value) ?? expected(`one of ${symbols.join(', ')}`, value))
}

/** Converts between the underlying values. Undefined if they are the same. */
export function createCast(own: AvroScalar, target: AvroScalar): Convert | undefined {
  if (own.kind === 'enum' && target.kind === 'enum')
    return (symbol) =>
      own.symbols.includes(symbol as string)
        ? symbol
        : expected(`one of ${own.symbols.join(', ')}`, symbol)
  if (own.kind === target.kind && logicalSignature(own) === logicalSignature(target))
    return undefined
  if (isNumeric(own.kind) && isNumeric(target.kind)) return numberCast(own, target)
  const [toText, fromText] = [textConversion(own)?.fromRaw, textConversion(target)?.toRaw]
  if (toText !== undefined && fromText !== undefined)
    return (raw) => fromText(toText(isBinary(own) ? Buffer.from(asBytes(raw)) : asString(raw)))
  if (own.kind === 'string' && target.kind === 'bytes') return (raw) => Buffer.from(asString(raw))
  // Bytes without their logical type would lose a decimal's scale.
  const isPlainBinary = isBinary(own) && createConversion(own) === undefined
  if (isPlainBinary && isBinary(target)) return undefined
  if (!isPlainBinary || target.kind !== 'string') return () => failMismatch(own, target)
  return (raw) =>
    isUtf8(asBytes(raw)) ? Buffer.from(asBytes(raw)).toString() : expected('UTF-8', raw)
}

const isBinary = ({ kind }: AvroType): boolean => kind === 'bytes' || kind === 'fixed'

/** For the types whose values are strings. */
function textConversion(type: AvroScalar): { toRaw: Convert; fromRaw: Convert } | undefined {
  const conversion = createConversion(type)
  if (conversion?.valueType === 'string') return conversion
  const isText = type.kind === 'string' || type.kind === 'enum'
  return isText ? { toRaw: (text) => text, fromRaw: (text) => text } : undefined
}

function numberCast(own: AvroScalar, target: AvroScalar): Convert {
  const units = findTimeUnits(own, target)
  if (units === 'unrelated') return () => failMismatch(own, target)
  const check = numberChecks[own.kind as Numeric]
  const failInexact = (number: bigint | number): never =>
    fail(
      `the ${describe(own)} ${number} would change as ${describe(target)}; round it, or write with a version that holds it`,
    )
  return (raw) => {
    const given = check(raw)
    if (units === undefined) return exactly(target.kind, given) ?? failInexact(given)
    const nanos = BigInt(given) * units.from
    const time = nanos % units.to === 0n ? exactly(target.kind, nanos / units.to) : undefined
    return time ?? failInexact(given)
  }
}

/** The same number as a value of this kind, if there is one. */
function exactly(kind: string, given: bigint | number): bigint | number | undefined {
  if (kind === 'long') {
    const whole = typeof given === 'bigint' || Number.isInteger(given) ? BigInt(given) : undefined
    return whole !== undefined && BigInt.asIntN(64, whole) === whole ? whole : undefined
  }
  const number = Number(given)
  const cast = kind === 'int' ? number | 0 : kind === 'float' ? Math.fround(number) : number
  const isSame = typeof given === 'bigint' ? BigInt(cast) === given : cast === given
  return isSame || Object.is(cast, given) ? cast : undefined
}
