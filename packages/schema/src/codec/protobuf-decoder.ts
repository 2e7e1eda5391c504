// Reads Protobuf messages as plain objects. Unknown fields and extensions are skipped.
import type { ProtoField, ProtoMessage } from '../protobuf/types.ts'
import type { ByteReader, Read } from './byte-reader.ts'
import { compileOnce, generate, literal, numbered, propertyKey, setOwn } from './generated-code.ts'
import { isMessage, mapEntry, scalarOf, tagOf, wellKnownConversions, WireType } from './protobuf-scalars.ts'
import type { Scalar } from './protobuf-scalars.ts'
import { EMPTY_SPAN, readSpan, skipField, spanAfter } from './protobuf-spans.ts'
import type { Span } from './protobuf-spans.ts'
import { fail, InvalidValueError, within } from './value-error.ts'

/** A field can occur any number of times. `add` folds each occurrence into a state, which starts as undefined; `finish` returns the value. */
interface FieldReader {
  readonly wireTypes: readonly number[]
  readonly add: (reader: ByteReader, state: never, tag: number) => unknown
  readonly finish: (reader: ByteReader, state: never) => unknown
  /** The state is the value, so `finish` is called only for an absent field. */
  readonly isScalar?: true
}

export function protobufDecoder(root: ProtoMessage, logicalTypes: boolean): Read {
  const messages = new Map<ProtoMessage, Read>()

  function message(type: ProtoMessage): Read {
    const read = compileOnce(messages, type, () => messageReader(type.fields, type.fields.map(field)))
    const conversion = logicalTypes ? wellKnownConversions.get(type.name) : undefined
    return conversion === undefined ? read : (reader) => conversion.fromRaw(read(reader))
  }

  function field(each: ProtoField): FieldReader {
    const { type, mapKey } = each
    const isRepeated = each.cardinality === 'repeated'
    if (mapKey !== undefined) return mapField(message(mapEntry(each, mapKey, 'implicit')))
    if (!isMessage(type)) return (isRepeated ? repeatedScalar : singleScalar)(scalarOf(type))
    return (isRepeated ? repeatedMessage : singleMessage)(each.delimited ? WireType.START_GROUP : WireType.LEN, message(type))
  }

  return message(root)
}

function messageReader(fields: readonly ProtoField[], readers: readonly FieldReader[]): Read {
  const oneofs = [...new Set(fields.flatMap(({ oneof }) => oneof ?? []))]
  const variables = ['field', ...oneofs.map((_name, index) => `oneof${index}`), ...fields.map((_field, index) => `state${index}`)]
  const cases: string[] = []
  const always: string[] = []
  const optional: string[] = []
  for (const [index, field] of fields.entries()) {
    const state = `state${index}`
    // The last member of a oneof replaces the others.
    const chosen = field.oneof === undefined ? undefined : `oneof${oneofs.indexOf(field.oneof)}`
    cases.push(`${readers[index]?.wireTypes.map((wireType) => `case ${tagOf(field, wireType)}:`).join(' ')}
      field = ${index}
      ${chosen === undefined ? '' : `if (${chosen} !== ${index}) { ${chosen} = ${index}; ${state} = undefined }`}
      ${state} = add${index}(reader, ${state}, tag) ?? ${state}
      break`)
    const finished = `(field = ${index}, finish${index}(reader, ${state}${field.cardinality === 'required' ? ' ?? failMissing()' : ''}))`
    const value = readers[index]?.isScalar === true ? `${state} ?? ${finished}` : finished
    const name = literal(field.name)
    const assignment = field.name === '__proto__' ? `setOwn(value, ${name}, ${value})` : `value[${name}] = ${value}`
    if (field.cardinality !== 'optional') always.push(`${propertyKey(field.name)}: ${value}`)
    else optional.push(`if (${state} !== undefined${chosen === undefined ? '' : ` && ${chosen} === ${index}`}) ${assignment}`)
  }
  const adds = readers.map(({ add }) => add)
  const finishes = readers.map(({ finish }) => finish)
  return generate(
    { fields, within, setOwn, skipUnknown, failMissing, ...numbered('add', adds), ...numbered('finish', finishes) },
    `(reader) => {
      reader.enter(${fields.length})
      let ${variables.join(', ')}
      try {
        while (reader.at < reader.end) {
          field = -1
          let tag = reader.bytes[reader.at]
          if (tag < 0x80) reader.at++
          else tag = reader.uint32()
          switch (tag) {
            ${cases.join('\n')}
            default: skipUnknown(reader, tag, fields)
          }
        }
        const value = { ${always.join(', ')} }
        ${optional.join('\n')}
        reader.depth--
        return value
      } catch (error) {
        throw within(error, fields[field]?.name)
      }
    }`,
  ) as Read
}

function failMissing(): never {
  return fail('the required field is missing')
}

/** Protobuf treats a known field with another wire type as unknown. A strict reader refuses it. */
function skipUnknown(reader: ByteReader, tag: number, fields: readonly ProtoField[]): void {
  const known = reader.isStrict ? fields.find(({ number }) => number === tag >>> 3) : undefined
  if (known !== undefined) throw new InvalidValueError(`the wire type ${tag & 7} does not match the field's type`, [known.name])
  skipField(reader, tag)
}

function singleScalar({ wireType, zero, read }: Scalar): FieldReader {
  return {
    wireTypes: [wireType],
    add: read,
    finish: () => zero,
    isScalar: true,
  }
}

/** Accepts both the packed and the expanded form, whatever the schema declares. */
function repeatedScalar({ wireType, read }: Scalar): FieldReader {
  const addItem = (reader: ByteReader, items: unknown[]): void => {
    const item = read(reader)
    if (item !== undefined) items.push(item)
  }
  return {
    wireTypes: [...new Set([wireType, WireType.LEN])],
    add(reader, items: unknown[] = [], tag) {
      if ((tag & 7) === wireType) addItem(reader, items)
      else {
        readSpan(reader, spanAfter(reader, tag), () => {
          while (reader.at < reader.end) addItem(reader, items)
        })
      }
      return items
    },
    finish: (_reader, items?: unknown[]) => items ?? [],
  }
}

function singleMessage(wireType: number, read: Read): FieldReader {
  return {
    wireTypes: [wireType],
    add: (reader, previous: Span | undefined, tag) => spanAfter(reader, tag, previous),
    finish: (reader, span?: Span) => readSpan(reader, span ?? EMPTY_SPAN, read),
  }
}

function repeatedMessage(wireType: number, read: Read): FieldReader {
  return {
    wireTypes: [wireType],
    add(reader, items: unknown[] = [], tag) {
      try {
        items.push(readSpan(reader, spanAfter(reader, tag), read))
      } catch (error) {
        throw within(error, items.length)
      }
      return items
    },
    finish: (_reader, items?: unknown[]) => items ?? [],
  }
}

function mapField(readEntry: Read): FieldReader {
  return {
    wireTypes: [WireType.LEN],
    add(reader, map: Record<string, unknown> = {}, tag) {
      const { key, value } = readSpan(reader, spanAfter(reader, tag), readEntry) as { key: unknown; value: unknown }
      setOwn(map, String(key), value)
      return map
    },
    finish: (_reader, map?: Record<string, unknown>) => map ?? {},
  }
}
