// Reads Protobuf messages as plain objects. Unknown fields and extensions are skipped here;
// protobuf-kept.ts collects them.
import { fail, InvalidValueError, within } from '@samsa/values/errors'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField, ProtoMessage } from '../protobuf/types.ts'
import type { ProtobufSchema } from '../schema.ts'
import { slotsOf } from './byte-reader.ts'
import type { ByteReader, Read } from './byte-reader.ts'
import { FAST_READ_VARIABLES, fastProtobufRead } from './fast-reads.ts'
import { compileOnce, generate, literal, numbered, propertyKey, setOwn } from './generated-code.ts'
import { withJsonForm } from './protobuf-json.ts'
import { withDefaults } from './protobuf-kept.ts'
import { mapEntry, scalarOf, tagOf, wellKnownConversions, WireType } from './protobuf-scalars.ts'
import type { Scalar } from './protobuf-scalars.ts'
import { EMPTY_SPAN, readSized, readSpan, skipField, spanAfter } from './protobuf-spans.ts'
import type { Span } from './protobuf-spans.ts'

/**
 * A field can occur any number of times. `add` folds each occurrence into a state, which starts as
 * undefined; `finish` returns the value.
 */
interface FieldReader {
  readonly wireTypes: readonly number[]
  readonly add: (reader: ByteReader, state: never, tag: number) => unknown
  readonly finish: (reader: ByteReader, state: never) => unknown
  /** The state is the value, so `finish` is called only for an absent field. */
  readonly isScalar?: true
}

/** A property of a decoded message. `value` and `isSet` are expressions. */
interface Property {
  readonly name: string
  readonly value: string
  readonly isSet?: string
}

const OPTIONALS_IN_LITERALS = 2
/** Packed items are counted after this many bytes, which is cheaper than one by one. */
const COUNTED_BYTES = 4096

export function protobufDecoder(
  root: ProtoMessage,
  logicalTypes: boolean,
  jsonIn?: ProtobufSchema,
): Read {
  const messages = new Map<ProtoMessage, Read>()

  function message(type: ProtoMessage): Read {
    const read = compileOnce(messages, type, () => {
      const bare = messageReader(type.fields, type.fields.map(field))
      const filled = withDefaults(type, bare)
      return jsonIn === undefined ? filled : withJsonForm(jsonIn, type, filled, message)
    })
    const conversion = logicalTypes ? wellKnownConversions.get(type.name) : undefined
    return conversion === undefined ? read : (reader) => conversion.fromRaw(read(reader))
  }

  function field(definition: ProtoField): FieldReader {
    const { type, mapKey } = definition
    const isRepeated = definition.cardinality === 'repeated'
    if (mapKey !== undefined) return mapField(message(mapEntry(definition, mapKey, 'implicit')))
    if (!isMessage(type)) return (isRepeated ? repeatedScalar : singleScalar)(scalarOf(type))
    return (isRepeated ? repeatedMessage : singleMessage)(
      definition.delimited ? WireType.START_GROUP : WireType.LEN,
      message(type),
    )
  }

  return message(root)
}

function messageReader(fields: readonly ProtoField[], readers: readonly FieldReader[]): Read {
  const oneofs = [...new Set(fields.flatMap(({ oneof }) => oneof ?? []))]
  const variables = ['field', ...oneofs.map((_name, index) => `oneof${index}`)]
  const cases: string[] = []
  const always: Property[] = []
  const optional: Property[] = []
  for (const [index, field] of fields.entries()) {
    const state = `state${index}`
    const isFloat = field.type === 'double' || field.type === 'float'
    // V8 keeps a number unboxed if its variable is never undefined.
    variables.push(field.cardinality === 'implicit' && isFloat ? `${state} = 0` : state)
    // The last member of a oneof replaces the others.
    const chosen = field.oneof === undefined ? undefined : `oneof${oneofs.indexOf(field.oneof)}`
    cases.push(`case ${field.number}:
      if (${readers[index]?.wireTypes.map((wireType) => `tag !== ${tagOf(field, wireType)}`).join(' && ')}) break
      field = ${index}
      ${chosen === undefined ? '' : `if (${chosen} !== ${index}) { ${chosen} = ${index}; ${state} = undefined }`}
      ${fastProtobufRead(field, `add${index}(reader, ${state}, tag) ?? ${state}`)}
      ${state} = member
      ${continuation(fields[index + 1], readers[index + 1])}`)
    const finished = `(field = ${index}, finish${index}(reader, ${state}${field.cardinality === 'required' ? ' ?? failMissing()' : ''}))`
    const value = readers[index]?.isScalar === true ? `${state} ?? ${finished}` : finished
    const { name } = field
    if (field.cardinality !== 'optional') always.push({ name, value })
    else
      optional.push({
        name,
        value,
        isSet: `${state} !== undefined${chosen === undefined ? '' : ` && ${chosen} === ${index}`}`,
      })
  }
  const adds = readers.map(({ add }) => add)
  const finishes = readers.map(({ finish }) => finish)
  return generate(
    {
      fields,
      within,
      setOwn,
      skipUnknown,
      failMissing,
      ...numbered('add', adds),
      ...numbered('finish', finishes),
    },
    `(reader) => {
      reader.enter(${Math.max(1, slotsOf(fields))})
      ${FAST_READ_VARIABLES}
      let ${variables.join(', ')}
      try {
        while (at < end) {
          field = -1
          let tag = view.getUint8(at)
          if (tag < 0x80) at++
          else { reader.at = at; tag = reader.uint32(); at = reader.at }
          switch (tag >>> 3) {
            ${cases.join('\n')}
          }
          reader.at = at; skipUnknown(reader, tag, fields); at = reader.at
        }
        reader.at = at
        ${construction(always, optional)}
        reader.depth--
        return value
      } catch (error) {
        throw within(error, fields[field]?.name)
      }
    }`,
  ) as Read
}

/**
 * Fields usually come in their order, so a case falls through to the next one if its tag follows.
 */
function continuation(next: ProtoField | undefined, reader: FieldReader | undefined): string {
  const tag = next === undefined ? Infinity : tagOf(next, reader?.wireTypes.at(-1) ?? 0)
  return tag < 0x80
    ? `if (at === end || view.getUint8(at) !== ${tag}) continue; at++; tag = ${tag}`
    : 'continue'
}

/**
 * Statements that build the variable `value`. A literal has no room for more properties, so the
 * first optional ones get literals of their own.
 */
function construction(always: readonly Property[], optional: readonly Property[]): string {
  const literals = (chosen: readonly Property[], [next, ...rest]: readonly Property[]): string =>
    next === undefined
      ? `{ ${chosen.map(({ name, value }) => `${propertyKey(name)}: ${value}`).join(', ')} }`
      : `${next.isSet} ? ${literals([...chosen, next], rest)} : ${literals(chosen, rest)}`
  const assignments = optional
    .slice(OPTIONALS_IN_LITERALS)
    .map(
      ({ name, value, isSet }) =>
        `if (${isSet}) ${name === '__proto__' ? `setOwn(value, ${literal(name)}, ${value})` : `value[${literal(name)}] = ${value}`}`,
    )
  return [
    `const value = ${literals(always, optional.slice(0, OPTIONALS_IN_LITERALS))}`,
    ...assignments,
  ].join('\n')
}

function failMissing(): never {
  return fail('the required field is missing')
}

/** Google's libraries skip a known field with another wire type too, so its value becomes zero. */
function skipUnknown(reader: ByteReader, tag: number, fields: readonly ProtoField[]): void {
  const known = fields.find(({ number }) => number === tag >>> 3)
  if (known !== undefined)
    throw new InvalidValueError(
      `the wire type ${tag & 7} does not match the field's type; use the schema that the payload was written with`,
      [known.name],
    )
  reader.noteLoss()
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
  const addPacked = (reader: ByteReader, items: unknown[]): void => {
    while (reader.at < reader.end) {
      const before = items.length
      for (const end = Math.min(reader.end, reader.at + COUNTED_BYTES); reader.at < end;)
        addItem(reader, items)
      reader.countItems(0, items.length - before)
    }
  }
  return {
    wireTypes: [...new Set([wireType, WireType.LEN])],
    add(reader, items: unknown[] = [], tag) {
      if ((tag & 7) === wireType) {
        reader.countItems(0, 1)
        addItem(reader, items)
      } else readSized(reader, () => addPacked(reader, items))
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
        items.push(
          wireType === WireType.LEN
            ? readSized(reader, read)
            : readSpan(reader, spanAfter(reader, tag), read),
        )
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
    add(reader, map: Record<string, unknown> = {}) {
      const { key, value } = readSized(reader, readEntry) as { key: unknown; value: unknown }
      setOwn(map, String(key), value)
      return map
    },
    finish: (_reader, map?: Record<string, unknown>) => map ?? {},
  }
}
