import type { Input, Message, MessageSchema } from '../schema/message.ts'
import { buildPlan } from '../schema/plan.ts'
import { hasVersion } from '../schema/versions.ts'
import { compileDecoder, compileDecodingSteps, cursor } from './compiler-decode.ts'
import type { CompiledDecoder, DecodingSteps } from './compiler-decode.ts'
import { compileEncoder, compileEncodingSteps } from './compiler-encode.ts'
import type { CompiledEncoder, EncodingSteps } from './compiler-encode.ts'
import { interpretDecode } from './interpreter-decode.ts'
import { interpretEncode } from './interpreter-encode.ts'
import { ELEMENTS_A_STEP, MAX_ELEMENTS_IN_STEPS } from './limits.ts'
import { ProtocolError } from './protocol-error.ts'
import { writer } from './writer.ts'
import type { Writer } from './writer.ts'

/** A decoded message and the position after its last byte. */
export interface Decoded<T> {
  readonly message: T
  readonly end: number
}

/**
 * Decodes the message that starts at `offset`. Trailing bytes are ignored, as in Kafka. Bytes and
 * records are views of `bytes`. Throws a ProtocolError if the bytes are malformed or the message
 * has no such version.
 */
export function decodeMessage<S extends MessageSchema>(
  schema: S,
  version: number,
  bytes: Uint8Array,
  offset = 0,
): Message<S> {
  return decode(schema, version, bytes, offset)
}

/** Like `decodeMessage`, but also returns the end position. */
export function decodeMessageAt<S extends MessageSchema>(
  schema: S,
  version: number,
  bytes: Uint8Array,
  offset = 0,
): Decoded<Message<S>> {
  const message = decode(schema, version, bytes, offset)
  return { message, end: cursor.position - bytes.byteOffset }
}

/**
 * Like `decodeMessage`, for messages with long lists. Each step takes well under a millisecond; a
 * short message needs one step. `bytes` must not change until the last step. More than
 * `MAX_ELEMENTS_IN_STEPS` elements are an error.
 */
export function* decodeInSteps<S extends MessageSchema>(
  schema: S,
  version: number,
  bytes: Uint8Array,
  offset = 0,
): Generator<void, Message<S>> {
  const decoder = stepDecoders.get(schema)?.[version] ?? addStepDecoder(schema, version)
  const { whole, view } = memoryOf(bytes.buffer)
  const steps = decoder(whole, view, bytes.byteOffset + offset, bytes.byteOffset + bytes.length)
  for (let elements = 0; elements <= MAX_ELEMENTS_IN_STEPS; elements += ELEMENTS_A_STEP) {
    let step: IteratorResult<void, unknown>
    try {
      step = steps.next()
    } catch (error) {
      // The interpreter finds the path, but has to begin at the start.
      if (elements === 0) interpretDecode(schema, version, bytes, offset)
      if (elements === 0) throw error
      throw new ProtocolError(schema.name, version, '', `malformed after ${elements} elements`)
    }
    if (step.done === true) {
      const message: unknown = step.value
      return message as Message<S>
    }
    yield
  }
  throw new ProtocolError(
    schema.name,
    version,
    '',
    `more than ${MAX_ELEMENTS_IN_STEPS} elements in all lists together`,
  )
}

/** Leaves the end in the cursor, as a position in the whole ArrayBuffer. */
function decode<S extends MessageSchema>(
  schema: S,
  version: number,
  bytes: Uint8Array,
  offset: number,
): Message<S> {
  const decoder = decoders.get(schema)?.[version] ?? addDecoder(schema, version)
  const { buffer, byteOffset } = bytes
  if (buffer !== memory.buffer) openMemory(buffer)
  try {
    const message: unknown = decoder(
      memory.whole,
      memory.view,
      byteOffset + offset,
      byteOffset + bytes.length,
    )
    // The decoder and Message<S> are derived from the same schema.
    return message as Message<S>
  } catch (error) {
    // The compiled code does not track the field's path. The interpreter fails on the same input
    // and reports it.
    interpretDecode(schema, version, bytes, offset)
    throw error
  }
}

/**
 * The ArrayBuffer of the last decode with its views: requests come one after another in the same
 * slab.
 */
let memory = memoryOf(new ArrayBuffer(0))
/** The one before, unless it is large. A follower alternates between requests and responses. */
let formerMemory = memory
const MAX_FORMER_BYTES = 512 * 1024

function memoryOf(buffer: ArrayBufferLike): {
  readonly buffer: ArrayBufferLike
  readonly whole: Buffer
  readonly view: DataView
} {
  return { buffer, whole: Buffer.from(buffer), view: new DataView(buffer) }
}

function openMemory(buffer: ArrayBufferLike): void {
  const opened = formerMemory.buffer === buffer ? formerMemory : memoryOf(buffer)
  if (memory.whole.length <= MAX_FORMER_BYTES) formerMemory = memory
  memory = opened
}

/**
 * Encodes a message. Absent fields take their defaults; a value that the version cannot carry
 * throws a ProtocolError unless the field is ignorable. Bytes and records of 1 KiB or more are not
 * copied: they come out as chunks of their own.
 */
export function encodeMessage<S extends MessageSchema>(
  schema: S,
  version: number,
  input: Input<S>,
): Uint8Array[] {
  try {
    encodeInto(schema, version, input)
  } catch (error) {
    writer.abandon()
    throw error
  }
  return writer.finish()
}

/**
 * Appends a message to the writer. After an error the writer holds a partial message, which the
 * caller must abandon.
 */
export function encodeInto<S extends MessageSchema>(
  schema: S,
  version: number,
  input: Input<S>,
): void {
  const encoder = encoders.get(schema)?.[version] ?? addEncoder(schema, version)
  const { chunkCount, unfinished } = writer
  try {
    encoder(writer, input)
  } catch {
    // The interpreter reports the path of an invalid value, and writes unknown tagged fields.
    writer.rollback(chunkCount, unfinished)
    interpretEncode(schema, version, input)
  }
}

/**
 * As `encodeInto` with a writer of its own, for messages with lists of any length. A value that
 * does not fit raises an error without its path.
 */
export function* encodeInSteps<S extends MessageSchema>(
  own: Writer,
  schema: S,
  version: number,
  input: Input<S>,
): Generator<void, void> {
  const encoder = stepEncoders.get(schema)?.[version] ?? addStepEncoder(schema, version)
  yield* encoder(own, input)
}

const decoders = new Map<MessageSchema, CompiledDecoder[]>()
const stepDecoders = new Map<MessageSchema, DecodingSteps[]>()
const encoders = new Map<MessageSchema, CompiledEncoder[]>()
const stepEncoders = new Map<MessageSchema, EncodingSteps[]>()

function addDecoder(schema: MessageSchema, version: number): CompiledDecoder {
  const decoder = compileDecoder(checkedPlan(schema, version))
  slot(decoders, schema)[version] = decoder
  return decoder
}

function addStepDecoder(schema: MessageSchema, version: number): DecodingSteps {
  const decoder = compileDecodingSteps(checkedPlan(schema, version))
  slot(stepDecoders, schema)[version] = decoder
  return decoder
}

function addEncoder(schema: MessageSchema, version: number): CompiledEncoder {
  const encoder = compileEncoder(checkedPlan(schema, version))
  slot(encoders, schema)[version] = encoder
  return encoder
}

function addStepEncoder(schema: MessageSchema, version: number): EncodingSteps {
  const encoder = compileEncodingSteps(checkedPlan(schema, version))
  slot(stepEncoders, schema)[version] = encoder
  return encoder
}

function slot<T>(codecs: Map<MessageSchema, T[]>, schema: MessageSchema): T[] {
  const known = codecs.get(schema)
  if (known !== undefined) return known
  const fresh: T[] = []
  codecs.set(schema, fresh)
  return fresh
}

function checkedPlan(schema: MessageSchema, version: number): ReturnType<typeof buildPlan> {
  if (!hasVersion(schema, version))
    throw new ProtocolError(
      schema.name,
      version,
      '',
      `there is no such version, only ${schema.validVersions}`,
    )
  return buildPlan(schema, version)
}
