// The fields of a payload that the reader's message does not show. They hang on the decoded object
// under the symbol KEPT, and the encoder writes them again, as Google's libraries do. So do the
// names of absent fields that show their default, which the encoder leaves out again.
import { isBytes } from '@samsa/stdx'
import { KEPT } from '@samsa/values'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField, ProtoMessage } from '../protobuf/types.ts'
import { ByteReader } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import { written } from './byte-writer.ts'
import type { Write } from './byte-writer.ts'
import { ownMember, setOwn } from './generated-code.ts'
import { declaredDefault } from './protobuf-defaults.ts'
import { scalarOf, tagOf, WireType } from './protobuf-scalars.ts'
import { listFields } from './protobuf-spans.ts'
import type { WireField } from './protobuf-spans.ts'
import { isObject } from './value-checks.ts'

interface KeptField {
  readonly number: number
  /** With the tag. */
  readonly bytes: Buffer
  /** If the program sets one of these fields, it replaces this one: its own, or its oneof's. */
  readonly replacedBy: readonly number[]
}

interface ProtobufKept {
  readonly format: 'PROTOBUF'
  /** In another message the numbers would mean other fields. */
  readonly message: string
  readonly fields: readonly KeptField[]
  /** The fields that the payload lacked, with the defaults that the value shows for them. */
  readonly absent?: readonly Default[] | undefined
}

type Default = readonly [name: string, value: unknown]

function listDefaults({ fields }: ProtoMessage): Default[] {
  return fields
    .map((field): Default => [field.name, declaredDefault(field)])
    .filter(([, value]) => value !== undefined)
}

function keptIn(value: unknown): ProtobufKept | undefined {
  const kept = (value as { [KEPT]?: ProtobufKept } | null | undefined)?.[KEPT]
  return kept?.format === 'PROTOBUF' ? kept : undefined
}

function shows(message: object, [name, value]: Default): boolean {
  const member = ownMember(message, name)
  return isBytes(member) && isBytes(value)
    ? Buffer.compare(member, value) === 0
    : Object.is(member, value)
}

/**
 * Whether a field of a Protobuf message is set, like `hasField` in Google's libraries. False if it
 * is absent, or if it was absent in the payload and still shows its declared default.
 */
export function hasField<Message extends object>(
  message: Message,
  name: keyof Message & string,
): boolean {
  if (ownMember(message, name) === undefined) return false
  return !keptIn(message)?.absent?.some((field) => field[0] === name && shows(message, field))
}

/** Gives absent fields their declared defaults. */
export function withDefaults(type: ProtoMessage, read: Read): Read {
  const defaults = listDefaults(type)
  if (defaults.length === 0) return read
  return (reader) => {
    const message = read(reader) as Record<string, unknown> & { [KEPT]?: ProtobufKept }
    const absent = defaults.filter(([name]) => !Object.hasOwn(message, name))
    for (const [name, value] of absent) {
      // A long default in many empty messages must not escape the limits.
      if (isBytes(value)) reader.countItems(0, value.length >> 3)
      setOwn(message, name, isBytes(value) ? Buffer.from(value) : value)
    }
    if (absent.length > 0)
      message[KEPT] = { format: 'PROTOBUF', message: type.name, fields: [], absent }
    return message
  }
}

/** Whether a zero that the writer has set would be omitted when the reader writes it. */
export function losesPresence(
  writer: ProtoMessage,
  reader: ProtoMessage,
  seen = new Set<ProtoMessage>(),
): boolean {
  if (writer === reader || seen.has(reader)) return false
  seen.add(reader)
  return reader.fields.some(({ number, type, cardinality }) => {
    const source = findField(writer, number)
    if (source === undefined) return false
    if (isMessage(source.type) && isMessage(type)) return losesPresence(source.type, type, seen)
    return cardinality === 'implicit' && source.cardinality === 'optional'
  })
}

/** Walks a message and its decoded `value` together, and attaches what the value does not show. */
export function keepUnknownFields(
  bytes: Buffer,
  value: unknown,
  reader: ProtoMessage,
  writer: ProtoMessage | undefined,
): void {
  if (!isObject(value)) return
  const fields: KeptField[] = []
  for (const [number, occurrences] of Map.groupBy(listFields(bytes), (field) => field.number)) {
    const [field, source] = [findField(reader, number), findField(writer, number)]
    const hidden = occurrences.flatMap((occurrence) => hiddenBytes(occurrence, field, source))
    if (hidden.length > 0)
      fields.push({
        number,
        bytes: Buffer.concat(hidden),
        replacedBy: field?.cardinality === 'repeated' ? [] : listRivals(number, writer, reader),
      })
    if (field === undefined || !isMessage(field.type)) continue
    const nested = source !== undefined && isMessage(source.type) ? source.type : undefined
    for (const [content, member] of pairMembers(field, occurrences, ownMember(value, field.name)))
      keepUnknownFields(content, member, field.type, nested)
  }
  const kept: ProtobufKept = { ...keptIn(value), format: 'PROTOBUF', message: reader.name, fields }
  if (fields.length > 0) Object.assign(value, { [KEPT]: kept })
}

/**
 * Adds the kept fields of a value to those that `write` has written. All are in the order of their
 * numbers, so an unchanged value gets its payload back.
 */
export function withKeptFields(type: ProtoMessage, write: Write, dropsUnknown: boolean): Write {
  const defaults = listDefaults(type)
  return (writer, value) => {
    const kept = keptIn(value)
    if (kept?.message !== type.name) return write(writer, value)
    const { length } = writer
    const message = (kept.absent ? { ...(value as object) } : value) as Record<string, unknown>
    for (const field of kept.absent ? defaults : [])
      if (shows(message, field) && !hasField(message, field[0])) message[field[0]] = undefined
    write(writer, message)
    if (dropsUnknown || kept.fields.length === 0) return
    const own = listFields(Buffer.from(writer.since(length)))
    const isSet = (number: number): boolean => own.some((field) => field.number === number)
    const added = kept.fields.filter(({ replacedBy }) => !replacedBy.some(isSet))
    writer.length = length
    for (const { bytes } of [...own, ...added].sort((left, right) => left.number - right.number))
      writer.raw(bytes)
  }
}

function findField(message: ProtoMessage | undefined, number: number): ProtoField | undefined {
  return message?.fields.find((field) => field.number === number)
}

function listRivals(number: number, ...versions: (ProtoMessage | undefined)[]): number[] {
  const members = versions.flatMap((message) => {
    const oneof = findField(message, number)?.oneof
    return oneof === undefined
      ? []
      : (message?.fields.filter((field) => field.oneof === oneof) ?? [])
  })
  return [number, ...members.map((field) => field.number)]
}

function isZero({ wireType, content }: WireField): boolean {
  return wireType === WireType.LEN ? content.length === 0 : content.every((byte) => byte === 0)
}

function hiddenBytes(
  occurrence: WireField,
  field: ProtoField | undefined,
  source: ProtoField | undefined,
): Buffer[] {
  if (field === undefined) return [occurrence.bytes]
  const { type, mapKey, cardinality } = field
  const losesZero = cardinality === 'implicit' && source?.cardinality === 'optional'
  if (losesZero && isZero(occurrence)) return [occurrence.bytes]
  const isClosedEnum = typeof type !== 'string' && type.kind === 'enum' && type.closed
  if (!isClosedEnum || mapKey !== undefined) return []
  const reader = new ByteReader(occurrence.content, 0, false)
  const hidden: Buffer[] = []
  while (reader.at < reader.end) {
    const number = reader.varint32()
    if (type.values.some((known) => known.number === number)) continue
    const bytes = written((writer) => {
      writer.uint32(tagOf(field, WireType.VARINT))
      writer.varint64(number)
    }, undefined)
    hidden.push(bytes)
  }
  return hidden
}

/** The bytes of each message in a field, with its decoded value. */
function pairMembers(
  { mapKey, cardinality }: ProtoField,
  occurrences: readonly WireField[],
  member: unknown,
): [Buffer, unknown][] {
  const contents = occurrences.map(({ content }) => content)
  if (cardinality === 'repeated')
    return contents.map((content, index) => [content, (member as unknown[])[index]])
  if (mapKey === undefined) return [[Buffer.concat(contents), member]]
  const { read, zero } = scalarOf(mapKey)
  return contents.map((content) => {
    const parts = listFields(content)
    const key = parts.findLast(({ number }) => number === 1)
    const name = key ? read(new ByteReader(key.bytes, 1, false)) : zero
    const values = parts.filter(({ number, wireType }) => number === 2 && wireType === WireType.LEN)
    return [
      Buffer.concat(values.map((part) => part.content)),
      ownMember(member as object, String(name)),
    ]
  })
}
