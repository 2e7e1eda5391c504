// Protobuf's binary encoding (protobuf.dev, "Encoding"). Fields are written by ascending number, as
// Google's libraries do.
import { isBytes, nearestName } from '@samsa/stdx'
import { KEPT } from '@samsa/values'
import { fail, InvalidValueError, within } from '@samsa/values/errors'
import { fieldParameters } from '../protobuf/field-parameters.ts'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField, ProtoMessage, ProtoScalar } from '../protobuf/types.ts'
import { putBigint } from './byte-writer.ts'
import type { ByteWriter, Write } from './byte-writer.ts'
import { FAST_WRITE_VARIABLES, fastProtobufWrite } from './fast-writes.ts'
import {
  compileOnce,
  expectedKeys,
  generate,
  literal,
  numbered,
  propertyOfValue,
} from './generated-code.ts'
import { toUnscaled } from './decimal.ts'
import { withKeptFields } from './protobuf-kept.ts'
import { mapEntry, scalarOf, tagOf, wellKnownConversions, WireType } from './protobuf-scalars.ts'
import { asArray, asObject } from './value-checks.ts'

export function protobufEncoder(
  root: ProtoMessage,
  logicalTypes: boolean,
  dropsUnknown: boolean,
): Write {
  const messages = new Map<ProtoMessage, Write>()

  function message(type: ProtoMessage): Write {
    const write = compileOnce(messages, type, () =>
      messageWriter(type, type.fields.map(field), dropsUnknown),
    )
    const conversion = logicalTypes ? wellKnownConversions.get(type.name) : undefined
    return conversion === undefined
      ? write
      : (writer, value) => write(writer, conversion.toRaw(value))
  }

  function field(definition: ProtoField): Write {
    const { type, mapKey, cardinality } = definition
    if (mapKey !== undefined)
      return mapWriter(mapKey, sized(definition, message(mapEntry(definition, mapKey, 'required'))))
    if (isMessage(type)) {
      const isDecimal = logicalTypes && type.name === 'confluent.type.Decimal'
      const inner = isDecimal ? fittingDecimal(definition, message(type)) : message(type)
      if (cardinality === 'repeated' && !definition.delimited)
        return repeatedMessage(definition, inner)
      const write = (definition.delimited ? group : sized)(definition, inner)
      return cardinality === 'repeated' ? repeated(write) : write
    }
    const { wireType, zero, write } = scalarOf(type)
    const tag = tagOf(definition, wireType)
    const tagged: Write = (writer, value) => {
      writer.uint32(tag)
      write(writer, value)
    }
    if (cardinality === 'repeated')
      return definition.packed ? packed(definition, write) : repeated(tagged)
    if (cardinality !== 'implicit') return tagged
    // 64-bit integers and enums also accept numbers.
    const otherZero = zero === 0n || typeof type !== 'string' ? 0 : zero
    return (writer, value) => {
      const isZero =
        type === 'bytes'
          ? isBytes(value) && value.length === 0
          : value === zero || value === otherZero
      const isWritten = !isZero || (Object.is(value, -0) && (type === 'double' || type === 'float'))
      if (isWritten) tagged(writer, value)
    }
  }

  return message(root)
}

/** SQL and Connect give a column the precision and scale of `(confluent.field_meta)`. */
function fittingDecimal(field: ProtoField, write: Write): Write {
  const params = fieldParameters(field)
  const scale = Number(params.get('scale'))
  const precision = Number(params.get('precision')) || Infinity
  if (!Number.isInteger(scale)) return write
  return (writer, value) => write(writer, `${toUnscaled(value, precision, scale)}e${-scale}`)
}

function messageWriter(type: ProtoMessage, writes: readonly Write[], dropsUnknown: boolean): Write {
  const { name: messageName, fields } = type
  const names = fields.map(({ name }) => name)
  const oneofs = [...new Set(fields.flatMap(({ oneof }) => oneof ?? []))]
  // All fields are optional, so a misspelled one would otherwise be lost without an error.
  const failUnknown = (key: string): never => {
    const nearest = nearestName(key, names)
    throw new InvalidValueError(
      `${messageName} has no such field${nearest === undefined ? '' : `; did you mean ${nearest}?`}`,
      [key],
    )
  }
  const failOneof = (first: number): never =>
    fail(`${names[first]} is set too, and the oneof ${fields[first]?.oneof} allows only one field`)
  const statements = fields.map((field, index) => {
    const { name, oneof, cardinality } = field
    const chosen = oneof === undefined ? undefined : `oneof${oneofs.indexOf(oneof)}`
    return `field = ${index}
      member = ${propertyOfValue(name)}
      if (${cardinality === 'required' ? 'true' : 'member !== undefined && member !== null'}) {
        ${chosen === undefined ? '' : `${chosen} = ${chosen} === undefined ? ${index} : failOneof(${chosen})`}
        ${fastProtobufWrite(field, `write${index}(writer, member)`)}
      }`
  })
  const writeKept = withKeptFields(
    type,
    (writer, value) => write(writer, value, true),
    dropsUnknown,
  )
  const write = generate(
    {
      KEPT,
      writeKept,
      asObject,
      within,
      putBigint,
      names,
      failUnknown,
      failOneof,
      ...numbered('write', writes),
    },
    `(writer, value, isBare) => {
      if (value?.constructor !== Object) asObject(value)
      if (value[KEPT] !== undefined && isBare !== true) return writeKept(writer, value)
      let position = 0
      for (const key in value) {
        switch (position++) { ${expectedKeys(names)} }
        if (${[...names.map((name) => `key !== ${literal(name)}`), `value[key] !== undefined && ${!dropsUnknown}`].join(' && ')}) failUnknown(key)
      }
      writer.enter()
      ${FAST_WRITE_VARIABLES}
      let ${['field', ...oneofs.map((_name, index) => `oneof${index}`)].join(', ')}
      try {
        ${statements.join('\n')}
      } catch (error) {
        throw within(error, names[field])
      }
      writer.at = at
      writer.depth--
    }`,
  ) as (writer: ByteWriter, value: unknown, isBare?: boolean) => void
  return write
}

function sized(field: ProtoField, write: Write): Write {
  const tag = tagOf(field, WireType.LEN)
  return (writer, value) => {
    const mark = writer.beginField(tag)
    write(writer, value)
    writer.endField(mark)
  }
}

function group(field: ProtoField, write: Write): Write {
  return (writer, value) => {
    writer.uint32(tagOf(field, WireType.START_GROUP))
    write(writer, value)
    writer.uint32(tagOf(field, WireType.END_GROUP))
  }
}

function repeated(write: Write): Write {
  return (writer, value) => {
    const items = asArray(value)
    let index = 0
    try {
      for (; index < items.length; index++) write(writer, items[index])
    } catch (error) {
      throw within(error, index)
    }
  }
}

/**
 * Equals `repeated(sized(field, write))`. It is generated, so that V8 knows which function it
 * calls.
 */
function repeatedMessage(field: ProtoField, write: Write): Write {
  return generate(
    { asArray, within, write },
    `(writer, value) => {
      const items = asArray(value)
      let index = 0
      try {
        for (; index < items.length; index++) {
          const mark = writer.beginField(${tagOf(field, WireType.LEN)})
          write(writer, items[index])
          writer.endField(mark)
        }
      } catch (error) {
        throw within(error, index)
      }
    }`,
  ) as Write
}

function packed(field: ProtoField, writeItem: Write): Write {
  const write = sized(field, repeated(writeItem))
  return (writer, value) => {
    if (asArray(value).length > 0) write(writer, value)
  }
}

function mapWriter(keyType: ProtoScalar, writeEntry: Write): Write {
  return (writer, map) => {
    for (const [key, value] of Object.entries(asObject(map))) {
      try {
        writeEntry(writer, { key: typedKey(keyType, key), value })
      } catch (error) {
        throw within(error, key)
      }
    }
  }
}

/** A key that cannot be converted stays a string, and its writer rejects it. So does 01, beside 1. */
function typedKey(type: ProtoScalar, key: string): unknown {
  const isBoolean = key === 'true' || key === 'false'
  if (type === 'bool' && isBoolean) return key === 'true'
  if (type === 'string' || !/^(0|-?[1-9]\d*)$/.test(key)) return key
  return type.endsWith('64') ? BigInt(key) : Number(key)
}
