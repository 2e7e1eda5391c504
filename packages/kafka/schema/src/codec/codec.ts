// Converts between values and the payloads of records, in all three formats.
// docs/develop/schemas.md lists the value of each type.
import { DROP_HINT, fail } from '@samsa/values/errors'
import { isRoundedByDouble } from '@samsa/values'
import type { AvroType } from '../avro/types.ts'
import { InvalidSchemaError } from '../invalid-schema.ts'
import { protoMessages } from '../protobuf/link.ts'
import { withNested } from '../protobuf/types.ts'
import type { ProtoMessage } from '../protobuf/types.ts'
import { allReferences, hasSameText } from '../schema.ts'
import type { JsonSchema, ProtobufSchema, Schema } from '../schema.ts'
import { avroDecoder, holdsAllOf } from './avro-decoder.ts'
import { avroEncoder, findAvroOrigin } from './avro-encoder.ts'
import { attachAvroKept, Inexact } from './avro-kept.ts'
import { nameOfHolder } from './avro-union.ts'
import { ByteReader, paddedView } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import { written } from './byte-writer.ts'
import type { Write } from './byte-writer.ts'
import { jsonDecoder, jsonEncoder } from './json-codec.ts'
import { jsonValidator } from './json-validator.ts'
import {
  encodeIndexes,
  findMessage,
  indexedMessageName,
  readIndexedMessage,
} from './message-indexes.ts'
import { protobufDecoder } from './protobuf-decoder.ts'
import { protobufEncoder } from './protobuf-encoder.ts'
import { keepUnknownFields, losesPresence } from './protobuf-kept.ts'
import { createVersionCheck } from './protobuf-versions.ts'

export interface ValueOptions {
  /**
   * Avro and Protobuf: whether decimals, dates, timestamps, UUIDs and durations are converted; true
   * by default.
   */
  readonly logicalTypes?: boolean | undefined
  /** JSON: whether values are validated against the schema; true by default. */
  readonly validate?: boolean | undefined
  /**
   * JSON: by default an integer is read as a bigint if a number would change its digits. True does
   * so for all integers beyond 2^53. False rounds them, and writes no bigints.
   */
  readonly bigints?: boolean | undefined
  /**
   * Avro: whether bytes may follow the value; false by default. They usually show that the payload
   * has another schema than its id names.
   */
  readonly ignoreTrailingBytes?: boolean | undefined
  /**
   * Avro and Protobuf. `keep`, the default of serializers and deserializers: a value that is read
   * keeps what its schema does not show, and is written with it; content for which the written
   * schema has no place is an error. `drop`: all such content is dropped.
   */
  readonly unknownFields?: 'keep' | 'drop' | undefined
}

export interface EncoderOptions extends ValueOptions {
  /** Protobuf: the name of the message; by default the first of the file. */
  readonly message?: string | undefined
  /** The schema of the payloads, if it is not that of the values. */
  readonly target?: Schema | undefined
}

export interface DecoderOptions extends Omit<EncoderOptions, 'target'> {
  /**
   * With `unknownFields: 'keep'`, which is not the default here: what `findOrigin` returns for an
   * Avro value that only the writer's schema can hold.
   */
  readonly origin?: object | undefined
  /** With `keep`: rejects a payload that is no object, and so cannot keep what it does not show. */
  readonly passesThrough?: boolean | undefined
  /** With `keep`: a field that the reader lacks makes no other key while it has its default. */
  readonly isKey?: boolean | undefined
  /**
   * The schema of the values, if it is not the writer's. `message` names a message of this schema.
   */
  readonly reader?: Schema | undefined
  /**
   * Also rejects what other decoders tolerate: missing message indexes, malformed UTF-8, unknown
   * values of closed enums.
   */
  readonly strict?: boolean | undefined
  /** Avro and Protobuf: rejects malformed UTF-8, also without `strict`. */
  readonly strictText?: boolean | undefined
  /** Protobuf: well-known types such as Any have their JSON form, which `valueOfJson` takes. */
  readonly jsonForms?: boolean | undefined
  /**
   * Rejects a value with more fields and items, with a DecodeLimitError as the cause. By default
   * the limit grows with the payload.
   */
  readonly maxElements?: number | undefined
}

export interface Encoder {
  /** Protobuf's message indexes, which follow the schema id. Empty for the other formats. */
  readonly indexes: Buffer
  /** Returns `prefix` and the payload. Throws an InvalidValueError. */
  readonly encode: (value: unknown, prefix?: Uint8Array) => Buffer
}

/**
 * Decodes `bytes` from `start` on. Protobuf's message indexes are expected at `start`, unless they
 * are given because they came in a header. Throws an InvalidValueError.
 */
export type Decoder = (bytes: Buffer, start: number, indexes?: Buffer) => unknown

/**
 * Compiling takes about a millisecond, for JSON Schema more: keep the result. Throws an
 * InvalidSchemaError.
 */
export function compileEncoder(schema: Schema, options: EncoderOptions = {}): Encoder {
  const { logicalTypes = true, target = schema } = options
  const dropsUnknown = options.unknownFields === 'drop'
  const encoder = (write: Write, indexes: Buffer = Buffer.alloc(0)): Encoder => ({
    indexes,
    encode: (value, prefix) => written(write, value, prefix),
  })
  if (schema.type === 'AVRO' && target.type === 'AVRO')
    return encoder(avroEncoder(schema.root, target.root, { logicalTypes, dropsUnknown }))
  if (schema.type === 'JSON' && target.type === 'JSON')
    return encoder(resolvingJsonEncoder(schema, target, options))
  if (schema.type !== 'PROTOBUF' || target.type !== 'PROTOBUF')
    throw new InvalidSchemaError(`A value of ${schema.type} cannot be written as ${target.type}`)
  const own = findMessage(schema, options.message).message
  const { message, indexes } = findMessage(target, own.name)
  const write = protobufEncoder(own, logicalTypes, dropsUnknown)
  const check =
    own === message ? undefined : createVersionCheck(own, message, dropsUnknown ? 'drop' : 'write')
  const writeChecked: Write = (writer, value) => {
    const { length } = writer
    write(writer, value)
    check?.(writer.since(length))
  }
  return encoder(check === undefined ? write : writeChecked, encodeIndexes(indexes))
}

/**
 * A value must match both schemas. It gets the defaults of its own, because readers would add those
 * of the target.
 */
function resolvingJsonEncoder(own: JsonSchema, target: JsonSchema, options: ValueOptions): Write {
  const { validate = true, bigints = true } = options
  const schemas = hasSameText(own, target) ? [target] : [own, target]
  const validators = validate ? schemas.map((schema) => jsonValidator(schema, false)) : []
  const write = jsonEncoder(validators, bigints)
  const parts = [own, ...allReferences(own.references).values()]
  if (schemas.length === 1 || !parts.some(({ text }) => text.includes('"default"'))) return write
  const attempts = [jsonValidator(own, true), () => undefined]
  const [writeBare, addDefaults] = [jsonEncoder([], bigints), jsonDecoder(attempts, undefined)]
  return (writer, value) =>
    write(writer, addDefaults(new ByteReader(written(writeBare, value), 0, false)))
}

/**
 * The decoder's `origin` of a value that hides Avro content, if `schema` has the type that the
 * value was read as. It needs a `target` with a place for that content.
 */
export function findOrigin(schema: Schema, value: unknown): object | undefined {
  return schema.type === 'AVRO' ? findAvroOrigin(schema.root, value) : undefined
}

/** Whether Avro values of `writer` can be written as `schema` without a loss. */
export function holdsAll(schema: Schema, writer: Schema): boolean {
  return schema.type === 'AVRO' && writer.type === 'AVRO' && holdsAllOf(writer.root, schema.root)
}

/**
 * Compiles a decoder for payloads that were written with `writer`. Throws an InvalidSchemaError.
 */
export function compileDecoder(writer: Schema, options: DecoderOptions = {}): Decoder {
  const {
    reader = writer,
    logicalTypes = true,
    validate = true,
    bigints,
    strict = false,
    ignoreTrailingBytes = false,
  } = options
  const keeps = options.unknownFields === 'keep'
  const decoder = (unlimited: Read): Decoder => {
    const read = limited(unlimited, options)
    return (bytes, start) => {
      const input = new ByteReader(bytes, start, strict, paddedView(bytes))
      input.isLossless = keeps
      const value = read(input)
      if (input.at === input.end || ignoreTrailingBytes) return value
      return fail(
        `${input.end - input.at} bytes follow the value, so the payload may have another schema than its id names. If its writer pads it, set ignoreTrailingBytes`,
      )
    }
  }
  if (writer.type === 'AVRO' && reader.type === 'AVRO') {
    const read = avroDecoder(writer.root, reader.root, logicalTypes, keeps)
    return decoder(keeps ? keepingRoot(read, reader.root, options) : read)
  }
  if (writer.type === 'JSON' && reader.type === 'JSON') {
    // A default does not have to match its own schema, and must not make a valid record unreadable.
    const attempts = hasSameText(reader, writer) ? [false] : [true, false]
    const validators = validate
      ? attempts.map((useDefaults) => jsonValidator(reader, useDefaults))
      : []
    const read = jsonDecoder(validators, bigints)
    return decoder(keeps && options.passesThrough === true ? rejectingRoundedRoot(read) : read)
  }
  if (writer.type === 'PROTOBUF' && reader.type === 'PROTOBUF')
    return messageDecoder(
      writer,
      options.reader && findMessage(reader, options.message).message,
      options,
    )
  return () => fail(`the payload is ${writer.type}, but the reader's schema is ${reader.type}`)
}

function failWithoutHolder(): never {
  return fail(
    `the value would not be written as it was read, and has no record to keep the difference; put it into a record, or ${DROP_HINT}`,
  )
}

function rejectingRoundedRoot(read: Read): Read {
  return (reader) => {
    const { at } = reader
    const value = read(reader)
    if (typeof value !== 'number') return value
    return isRoundedByDouble(reader.bytes.toString('utf8', at).trim()) ? failWithoutHolder() : value
  }
}

/** Marks an Avro value that hides content with its origin. */
function keepingRoot(read: Read, type: AvroType, options: DecoderOptions): Read {
  const { origin, passesThrough = false, isKey = false } = options
  return (reader) => {
    reader.ignoresDefaults = isKey
    const value = read(reader)
    if (value instanceof Inexact) {
      if (!passesThrough) return value.shown
      failWithoutHolder()
    }
    if (reader.hasLoss && origin !== undefined)
      attachAvroKept(value as object, nameOfHolder(type, value)).origin = origin
    return value
  }
}

function limited(read: Read, { maxElements, strictText = false }: DecoderOptions): Read {
  if (maxElements === undefined && !strictText) return read
  return (reader) => {
    reader.maxElements = maxElements ?? 0
    reader.hasStrictText = strictText
    return read(reader)
  }
}

function messageDecoder(
  writer: ProtobufSchema,
  wanted: ProtoMessage | undefined,
  options: DecoderOptions,
): Decoder {
  const { logicalTypes = true, strict = false } = options
  const jsonIn = options.jsonForms === true ? writer : undefined
  const keeps = options.unknownFields === 'keep' && jsonIn === undefined
  const topLevel = protoMessages(writer)
  const reads = new Map<ProtoMessage, Read>()
  function getReader(message: ProtoMessage): Read {
    const known = reads.get(message)
    if (known !== undefined) return known
    if (wanted !== undefined && wanted.name !== message.name)
      fail(`the payload is a ${message.name}, not a ${wanted.name}`)
    const type = wanted ?? message
    const bare = protobufDecoder(type, logicalTypes, jsonIn)
    const read = limited(resolvingMessage(bare, message, type, keeps), options)
    reads.set(message, read)
    return read
  }
  /** Most records have the file's first message, whose indexes are the byte 0. */
  let readFirst: Read | undefined
  /** A payload without indexes has the reader's message, or else the file's first. */
  let unindexed: ProtoMessage | undefined
  function findUnindexed(): ProtoMessage {
    const all = topLevel.flatMap(withNested)
    const found = all.find(({ name }) => name === wanted?.name) ?? all[0]
    return found ?? fail('the schema has no message')
  }
  return (bytes, start, indexes) => {
    if (indexes === undefined && readFirst !== undefined && bytes[start] === 0)
      return readFirst(new ByteReader(bytes, start + 1, strict, paddedView(bytes)))
    const named =
      indexes &&
      readIndexedMessage(new ByteReader(indexes, 0, strict, paddedView(indexes)), topLevel)
    const input = new ByteReader(bytes, start, strict, paddedView(bytes))
    const message =
      (indexes === undefined ? readIndexedMessage(input, topLevel) : named) ??
      (unindexed ??= findUnindexed())
    const read = getReader(message)
    if (message === topLevel[0]) readFirst = read
    return read(input)
  }
}

/** Rejects the values that the reader's message would change, and keeps its unknown fields. */
function resolvingMessage(
  read: Read,
  writer: ProtoMessage,
  own: ProtoMessage,
  keeps: boolean,
): Read {
  const check = writer === own ? undefined : createVersionCheck(writer, own, 'read')
  if (check === undefined && !keeps) return read
  const isAlwaysLossy = losesPresence(writer, own)
  return (reader) => {
    const { bytes, at } = reader
    reader.isLossless = keeps
    const value = read(reader)
    check?.(bytes.subarray(at))
    const hasLoss = reader.hasLoss || isAlwaysLossy
    if (keeps && hasLoss) keepUnknownFields(bytes.subarray(at), value, own, writer)
    return value
  }
}

/** The name for the record name strategies. */
export function recordName(schema: Schema, message: string | undefined): string | undefined {
  return schema.type === 'PROTOBUF' ? findMessage(schema, message).message.name : schema.name
}

/**
 * The same for a record that was written. `afterId` are the bytes that follow its schema id. Throws
 * an InvalidValueError.
 */
export function recordNameOfPayload(schema: Schema, afterId: Buffer): string | undefined {
  return schema.type === 'PROTOBUF' ? indexedMessageName(schema, afterId) : schema.name
}

/** The full names of the messages that a record may have. Undefined unless the schema is Protobuf. */
export function protoMessageNames(schema: Schema): string[] | undefined {
  if (schema.type !== 'PROTOBUF') return undefined
  const messages = protoMessages(schema).flatMap(withNested)
  return messages.filter(({ isMapEntry }) => !isMapEntry).map(({ name }) => name)
}

/**
 * Takes the arguments of a {@link Decoder}. Returns the payload without Protobuf's message indexes,
 * and the name of the message that they select. Throws an InvalidValueError.
 */
export function splitPayload(
  schema: Schema,
  bytes: Buffer,
  start: number,
  indexes?: Buffer,
): { readonly message: string | undefined; readonly payload: Buffer } {
  if (schema.type !== 'PROTOBUF') return { message: undefined, payload: bytes.subarray(start) }
  if (indexes !== undefined)
    return { message: indexedMessageName(schema, indexes), payload: bytes.subarray(start) }
  const input = new ByteReader(bytes, start, false)
  const message = readIndexedMessage(input, protoMessages(schema))?.name ?? schema.name
  return { message, payload: bytes.subarray(input.at) }
}
