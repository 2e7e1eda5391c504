// Reads a small payload whose fields come in the order of their numbers, as all libraries write
// them. One pass needs no dispatch on tags, no limits on depth or items, and no paths for errors:
// whatever is unusual or wrong is left to the general decoder, which reads the payload again.
import { InvalidValueError } from '@samsa/values/errors'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField, ProtoMessage } from '../protobuf/types.ts'
import { viewOfCopy, WINDOW_BYTES } from './byte-reader.ts'
import type { ByteReader, Read } from './byte-reader.ts'
import { fastProtobufRead } from './fast-reads.ts'
import { compileOnce, generate, numbered, setOwn } from './generated-code.ts'
import { construction } from './protobuf-decoder.ts'
import type { ProtobufDecoder } from './protobuf-decoder.ts'
import { scalarOf, tagOf, wellKnownConversions, WireType } from './protobuf-scalars.ts'

/** `head` returns all of such a payload, and it cannot reach the limits of a ByteReader. */
const MAX_BYTES = WINDOW_BYTES
const MAX_FIELDS = 64
/** Tags of one or two bytes. */
const MAX_NUMBER = 2047
/** After a payload that the single pass could not take, this many do not try it. */
const SKIPS_AFTER_MISS = 16

/**
 * Reads the message in `[at, end)`. Returns undefined if it cannot. `text` has all bytes of the
 * payload.
 */
type Get = (reader: ByteReader, at: number, end: number, text: string) => unknown

/**
 * Has the results and errors of `general.read`. The reader must be new, and have the view of
 * `paddedView`.
 */
export function withSmallPayloads(
  root: ProtoMessage,
  logicalTypes: boolean,
  general: ProtobufDecoder,
): Read {
  if (!general.isPlain) return general.read
  const messages = new Map<ProtoMessage, Get>()

  function message(type: ProtoMessage): Get {
    const get = compileOnce(messages, type, () => messageGet(type.fields, message, general))
    const conversion = logicalTypes ? wellKnownConversions.get(type.name) : undefined
    if (conversion === undefined) return get
    return (reader, at, end, text) => {
      const raw = get(reader, at, end, text)
      return raw && conversion.fromRaw(raw)
    }
  }

  const [get, { read }] = [message(root), general]
  const hasStrings = messages
    .keys()
    .some(({ fields }) => fields.some(({ type }) => type === 'string'))
  let skips = 0
  return (reader) => {
    const { at, end } = reader
    if (end > MAX_BYTES) return read(reader)
    try {
      const value = skips === 0 ? get(reader, at, end, hasStrings ? reader.head() : '') : undefined
      if (value !== undefined) return value
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
    }
    skips = skips === 0 ? SKIPS_AFTER_MISS : skips - 1
    reader.at = at
    reader.end = end
    reader.depth = 0
    return read(reader)
  }
}

const isNested = (field: ProtoField): field is ProtoField & { readonly type: ProtoMessage } =>
  isMessage(field.type) && field.mapKey === undefined
const isCollection = ({ cardinality, mapKey }: ProtoField): boolean =>
  cardinality === 'repeated' || mapKey !== undefined

function messageGet(
  fields: readonly ProtoField[],
  message: (type: ProtoMessage) => Get,
  general: ProtobufDecoder,
): Get {
  const needsGeneralCodec =
    fields.length > MAX_FIELDS ||
    fields.some(({ number, delimited }) => number > MAX_NUMBER || delimited)
  if (needsGeneralCodec) return () => undefined
  const oneofs = [...new Set(fields.flatMap(({ oneof }) => oneof ?? []))].map((name) =>
    fields.flatMap(({ oneof }, index) =>
      oneof === name ? `(state${index} === undefined ? 0 : 1)` : [],
    ),
  )
  const missing = fields.flatMap(({ cardinality }, index) =>
    cardinality === 'required' ? `state${index} === undefined` : [],
  )
  const properties = fields.map(({ name, cardinality }, index) => ({
    name,
    value: `state${index}`,
    ...(cardinality === 'optional' && { isSet: `state${index} !== undefined` }),
  }))
  const reads = fields.map((field) =>
    isNested(field) ? message(field.type) : general.fieldReader(field).add,
  )
  const zeros = fields.map(({ type }) => (isMessage(type) ? undefined : scalarOf(type).zero))
  return generate(
    { view: viewOfCopy, setOwn, ...numbered('read', reads), ...numbered('zero', zeros) },
    `(reader, at, end, text) => {
      ${fields.map(fieldGet).join('\n')}
      if (${['at !== end', ...missing, ...oneofs.map((members) => `${members.join(' + ')} > 1`)].join(' || ')}) return
      ${construction(
        properties.filter(({ isSet }) => isSet === undefined),
        properties.filter(({ isSet }) => isSet !== undefined),
      )}
      return value
    }`,
  ) as Get
}

/**
 * Statements that declare `state0`, `state1`, … with the value of a field, and advance `at` if the
 * field is there.
 */
function fieldGet(field: ProtoField, index: number): string {
  const { type, mapKey, cardinality, packed } = field
  const [state, read] = [`state${index}`, `read${index}`]
  const tag = tagOf(
    field,
    isMessage(type) || mapKey !== undefined || packed ? WireType.LEN : scalarOf(type).wireType,
  )
  const tagBytes = tag < 0x80 ? 1 : 2
  const hasTag = (at: string): string =>
    tag < 0x80
      ? `${at} < end && view.getUint8(${at}) === ${tag}`
      : `${at} + 1 < end && view.getUint16(${at}, true) === ${(tag & 0x7f) | 0x80 | ((tag >> 7) << 8)}`
  const nested = `at += ${tagBytes}
    ${sized('at')}
    if (at + size > end) return
    const member = ${read}(reader, at, at + size, text)
    if (member === undefined) return
    at += size`
  if (isNested(field) && cardinality !== 'repeated')
    return `let ${state}; if (${hasTag('at')}) { ${nested}; ${state} = member }`
  // The items are counted first, because `push` would allocate 17 slots.
  if (isNested(field))
    return `let count${index} = 0
      for (let next = at; ${hasTag('next')}; count${index}++) { next += ${tagBytes}; ${sized('next')}; next += size }
      const ${state} = new Array(count${index})
      for (let item = 0; item < count${index}; item++) { ${nested}; ${state}[item] = member }`
  if (isCollection(field))
    return `const ${state} = ${mapKey === undefined ? '[]' : '{}'}
      while (${hasTag('at')}) { reader.at = at + ${tagBytes}; reader.end = end; ${read}(reader, ${state}, ${tag}); at = reader.at }`
  return `let ${state}${cardinality === 'implicit' ? ` = zero${index}` : ''}
    if (${hasTag('at')}) {
      at += ${tagBytes}
      let member
      ${fastProtobufRead(field, `(reader.end = end, ${read}(reader))`, 'text.substring')}
      if (member === undefined) return
      ${state} = member
    }`
}

/** Reads a varint of one or two bytes as `size`. */
function sized(at: string): string {
  return `let size = view.getUint8(${at}++)
    if (size >= 0x80) size += (view.getUint8(${at}++) - 1) << 7
    if (size > ${MAX_BYTES}) return`
}
