// Reads Avro's scalars with their logical types, and notices where the value does not show all of
// the payload. `from` is the writer's type, `to` the reader's.
import { fail, InvalidValueError } from '@samsa/values/errors'
import { branchName } from '../avro/types.ts'
import type { AvroField, AvroType, AvroUnion } from '../avro/types.ts'
import { defaultBytes } from './avro-default.ts'
import { Inexact } from './avro-kept.ts'
import type { Original } from './avro-kept.ts'
import { createConversion, findTimeUnits } from './avro-logical.ts'
import type { Conversion } from './avro-logical.ts'
import { createCast } from './avro-scalars.ts'
import type { AvroScalar } from './avro-scalars.ts'
import { BranchChooser } from './avro-union.ts'
import type { ByteReader, Read } from './byte-reader.ts'
import { written } from './byte-writer.ts'
import type { Write } from './byte-writer.ts'
import { toDate } from './value-checks.ts'

/** Adds the logical types to `read`. Also a raw value has the reader's unit or scale. */
export function convertingReader(
  from: AvroScalar,
  to: AvroScalar,
  logicalTypes: boolean,
  read: Read,
): Read {
  const units = findTimeUnits(from, to)
  if (units === 'unrelated')
    return () => fail('a time of day and a timestamp cannot be read as each other')
  // Avro lets strings and bytes be read as each other, but a decimal's bytes are not its digits.
  if (logicalTypes && isDecimal(from) && to.kind === 'string') {
    const decimal = createConversion(from)!
    return logicalReader(decimal, from, (reader) => reader.raw(reader.zigzag32()))
  }
  if (logicalTypes && from.kind === 'string' && isDecimal(to)) {
    const decimal = createConversion(to)!
    const readRaw: Read = (reader) => decimal.toRaw(String(read(reader)))
    return logicalReader(decimal, to, readRaw)
  }
  const conversion = logicalTypes ? createConversion(to) : undefined
  if (units !== undefined)
    return (reader) => {
      const nanos = reader.zigzag64() * units.from
      const time = nanos / units.to - (nanos % units.to < 0n ? 1n : 0n)
      if (BigInt.asIntN(64, time) !== time) fail("the time is too large for the reader's unit")
      return conversion?.valueType === 'Date' ? toDate(Number(time)) : time
    }
  const ofWriter = isDecimal(to) && isDecimal(from) ? createConversion(from) : undefined
  // The writer's scale determines the amount of a decimal.
  if (conversion !== undefined) return logicalReader(ofWriter ?? conversion, to, read)
  const cast = ofWriter && createCast(from, to)
  return cast === undefined ? read : (reader) => cast(read(reader))
}

function isDecimal(type: AvroScalar): boolean {
  const name = type.properties.get('logicalType')
  return (name === 'decimal' || name === 'big-decimal') && createConversion(type) !== undefined
}

function logicalReader(conversion: Conversion, to: AvroScalar, read: Read): Read {
  if (conversion.valueType === 'Date' && to.kind === 'long')
    return (reader) => toDate(reader.zigzagNumber())
  const convert: Read = (reader) => conversion.fromRaw(read(reader))
  if (conversion.valueType !== 'string' || to.kind === 'string') return convert
  // With its scale, a decimal of one byte can have a thousand digits.
  return (reader) => {
    const text = String(convert(reader))
    reader.countItems(0, text.length >> 6)
    return text
  }
}

/** Whether the reader's type lacks values of the writer's. */
export function mayRound(from: AvroScalar, to: AvroScalar): boolean {
  if (from.kind === 'enum' && to.kind === 'enum')
    return !new Set(from.symbols).isSubsetOf(new Set(to.symbols))
  const units = findTimeUnits(from, to)
  if (typeof units === 'object') return units.from < units.to
  return ['int float', 'long float', 'long double'].includes(`${from.kind} ${to.kind}`)
}

/** Skips a field with `read`, and returns its bytes. */
export function unknownFieldReader(read: Read, field: AvroField): Read {
  const fallback = defaultBytes(field)
  return (reader) => {
    const { at } = reader
    read(reader)
    const original = takeOriginal(reader, at, field.type)
    if (!reader.ignoresDefaults || fallback?.equals(original.bytes) !== true) reader.noteLoss()
    return original
  }
}

function takeOriginal(reader: ByteReader, start: number, type: AvroType): Original {
  return { type, bytes: Buffer.from(reader.bytes.subarray(start, reader.at)) }
}

/** Returns an Inexact if `writeBack`, which writes the writer's type, gives other bytes. */
export function keepingOriginal(read: Read, from: AvroType, writeBack: Write): Read {
  return (reader) => {
    const { at } = reader
    const value = read(reader)
    try {
      if (written(writeBack, value).compare(reader.bytes, at, reader.at) === 0) return value
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
    }
    reader.noteLoss()
    return new Inexact(value, undefined, takeOriginal(reader, at, from))
  }
}

/** Returns an Inexact if an encoder would choose another branch for the value. */
export function keepingBranch(
  read: Read,
  union: AvroUnion,
  branch: AvroType,
  logicalTypes: boolean,
): Read {
  const chooser = new BranchChooser(union, logicalTypes)
  const index = union.branches.indexOf(branch)
  return (reader) => {
    const value = read(reader)
    if (value instanceof Inexact)
      return new Inexact(value.shown, branchName(branch), value.original)
    const candidates = chooser.candidates(value)
    if (candidates.length === 1 && candidates[0] === index) return value
    return new Inexact(value, branchName(branch), undefined)
  }
}
