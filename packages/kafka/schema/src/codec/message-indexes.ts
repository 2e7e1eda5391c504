// Confluent's wire format names a Protobuf message by its positions in the file: a count, then one
// index for each level, all as zigzag varints. The first message is the single byte 0.
// Apicurio's serializers write the message's name there instead, or before the indexes.
import { fail, InvalidValueError } from '@samsa/values/errors'
import { protoMessages } from '../protobuf/link.ts'
import type { ProtoMessage } from '../protobuf/types.ts'
import { InvalidSchemaError } from '../invalid-schema.ts'
import type { ProtobufSchema } from '../schema.ts'
import { ByteReader } from './byte-reader.ts'
import { written } from './byte-writer.ts'

export interface IndexedMessage {
  readonly message: ProtoMessage
  readonly indexes: readonly number[]
}

/**
 * The message with this name, with or without its package; by default the first. Throws an
 * InvalidSchemaError if there is none.
 */
export function findMessage(schema: ProtobufSchema, name: string | undefined): IndexedMessage {
  const all = withNested(protoMessages(schema), [])
  const [first] = all
  if (first === undefined) throw new InvalidSchemaError('The Protobuf schema has no message')
  if (name === undefined) return first
  const inPackage = first.message.name.replace(/[^.]*$/, '') + name
  const found = all.find(({ message }) => message.name === name || message.name === inPackage)
  if (found !== undefined) return found
  throw new InvalidSchemaError(
    `The Protobuf schema has no message ${name}, only ${all.map(({ message }) => message.name).join(', ')}`,
  )
}

function withNested(
  messages: readonly ProtoMessage[],
  parent: readonly number[],
): IndexedMessage[] {
  return messages.flatMap((message, index) => {
    const indexes = [...parent, index]
    return [{ message, indexes }, ...withNested(message.messages, indexes)]
  })
}

export function encodeIndexes(indexes: readonly number[]): Buffer {
  const numbers = indexes.length === 1 && indexes[0] === 0 ? [0] : [indexes.length, ...indexes]
  return written((writer) => numbers.forEach((number) => writer.zigzag32(number)), undefined)
}

/**
 * The full name of the message that the indexes at the start of `bytes` select. Throws an
 * InvalidValueError.
 */
export function indexedMessageName(schema: ProtobufSchema, bytes: Buffer): string {
  const topLevel = protoMessages(schema)
  return (readIndexedMessage(new ByteReader(bytes, 0, false), topLevel) ?? messageAt(topLevel, 0))
    .name
}

/** The field number 0 does not exist, so no message begins with a smaller byte. */
const FIRST_TAG = 8
const NAME_TAG = 0x0a

/**
 * Reads the indexes. Returns undefined if the message follows without them, as
 * @kafkajs/confluent-schema-registry 3.9 and @platformatic/kafka write it; a strict reader rejects
 * that.
 */
export function readIndexedMessage(
  reader: ByteReader,
  topLevel: readonly ProtoMessage[],
): ProtoMessage | undefined {
  const name = readApicurioName(reader)
  if (name === undefined) return readOptionalIndexes(reader, topLevel)
  const framing = `Apicurio's serializer has named the message ${name}`
  if (reader.isStrict)
    fail(
      `${framing}, which Confluent's deserializers cannot read; set its send-indexes to true and its send-type-ref to false`,
    )
  const isNamed = (message: ProtoMessage): boolean => `.${message.name}`.endsWith(`.${name}`)
  const found = readOptionalIndexes(reader, topLevel) ?? topLevel.find(isNamed)
  if (found !== undefined && isNamed(found)) return found
  const nested = withNested(topLevel, []).filter(({ message }) => isNamed(message))
  if (nested.length === 1) return nested[0]?.message
  return fail(`${framing}, but the schema has ${nested.length} messages of that name`)
}

/** The name is the only field, with the number 1, of a message that follows its size. */
function readApicurioName(reader: ByteReader): string | undefined {
  const { bytes, at, end } = reader
  const tagAt = at + ((bytes[at] ?? 0) < 0x80 ? 1 : 2)
  const hasTag = bytes[tagAt] === NAME_TAG && tagAt + 2 < end && bytes[tagAt - 1]! < 0x80
  if (!hasTag || bytes[tagAt + 2]! >= 0x80) return undefined
  const nameEnd = tagAt + reader.uint32()
  reader.at++
  const fits = reader.uint32() + reader.at === nameEnd && nameEnd <= end
  const name = fits ? bytes.toString('latin1', reader.at, nameEnd) : ''
  const isName = /^[A-Z_][\w.]*$/i.test(name)
  reader.at = isName ? nameEnd : at
  return isName ? name : undefined
}

function readOptionalIndexes(
  reader: ByteReader,
  topLevel: readonly ProtoMessage[],
): ProtoMessage | undefined {
  const { at } = reader
  const first = reader.bytes[at] ?? FIRST_TAG
  if (first < FIRST_TAG) return readIndexes(reader, topLevel)
  // The byte may also be the count for a message that is nested four or more levels deep.
  if (first % 2 === 0 && first / 2 <= depthOf(topLevel)) {
    try {
      return readIndexes(reader, topLevel)
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      reader.at = at
    }
  }
  if (!reader.isStrict) return undefined
  return fail(
    'the message indexes are missing, as in records of @kafkajs/confluent-schema-registry; write with a serializer that has them',
  )
}

function depthOf(messages: readonly ProtoMessage[]): number {
  return messages.reduce((depth, message) => Math.max(depth, 1 + depthOf(message.messages)), 0)
}

function readIndexes(reader: ByteReader, topLevel: readonly ProtoMessage[]): ProtoMessage {
  const count = reader.zigzag32()
  if (count < 0) fail(`the count of message indexes is ${count}`)
  let message = messageAt(topLevel, count === 0 ? 0 : reader.zigzag32())
  for (let level = 1; level < count; level++)
    message = messageAt(message.messages, reader.zigzag32())
  return message
}

/**
 * No payload is a map entry. Such an index comes from Confluent's JavaScript serializer, which does
 * not count them.
 */
function messageAt(messages: readonly ProtoMessage[], index: number): ProtoMessage {
  const counted =
    messages[index]?.isMapEntry === true
      ? messages.filter(({ isMapEntry }) => !isMapEntry)
      : messages
  return counted[index] ?? fail(`the schema has no message with the index ${index}`)
}
