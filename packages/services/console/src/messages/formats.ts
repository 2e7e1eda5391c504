// The formats that need no registry.
import { isUtf8 } from 'node:buffer'
import * as msgpack from '@msgpack/msgpack'
import { rejectWith } from '@samsa/http'
import { decodeMessage, groupRecordTypes } from '@samsa/protocol'
import type { CoordinatorRecordType } from '@samsa/protocol'
import { messageOf, parseBase64, uuidText } from '@samsa/stdx'
import {
  checkJsonSize,
  checkPayloadSize,
  checkPrintedSize,
  DecodeLimitError,
  parseJson,
  printJson,
  reviveNumbers,
} from '@samsa/values'
import type { DetectedFormat, Format, Payload } from '../api/api.ts'
import type { FieldMapper } from './field-types.ts'
import { decodeMessagePack } from './message-pack.ts'
import { protobufFields } from './raw-protobuf.ts'

/**
 * A decoded key or value. A search for text needs no parsing and a filter no printing, so both
 * happen on demand.
 */
export class Content {
  details:
    | Pick<
        Payload,
        'schemaId' | 'schemaType' | 'messageName' | 'isMasked' | 'isOverLimit' | 'error'
      >
    | undefined
  /** Set if the data has a schema. */
  fields: FieldMapper | undefined
  #format: Payload['format'] | undefined
  #text: string | undefined
  #data: unknown

  /** Needs `text` or `data`. Without a format, the text is JSON or a string. */
  constructor(format: Payload['format'] | undefined, text: string | undefined, data?: unknown) {
    this.#format = format
    this.#text = text
    this.#data = data
  }

  get format(): Payload['format'] {
    return (this.#format ??= this.#parse())
  }

  get isJson(): boolean {
    return this.format !== 'string' && this.#data !== undefined
  }

  get text(): string {
    try {
      return (this.#text ??= printJson(this.#data))
    } catch (error) {
      // One record must not end the search.
      return JSON.stringify(`The value cannot be shown: ${messageOf(error)}`)
    }
  }

  get data(): unknown {
    return this.isJson ? this.#data : this.text
  }

  with(details: Content['details']): this {
    this.details = details
    return this
  }

  withFields(fields: FieldMapper | undefined): this {
    this.fields = fields
    return this
  }

  #parse(): 'json' | 'string' {
    try {
      if (/^\s*[[{]/.test(this.text)) this.#data = parseWithinLimits(this.text)
    } catch (error) {
      // After another error, it only begins like JSON.
      if (error instanceof DecodeLimitError) this.details = overLimitDetails(error)
    }
    return this.#data === undefined ? 'string' : 'json'
  }
}

export function overLimitDetails({ message }: DecodeLimitError): Content['details'] {
  return { isOverLimit: true, error: `The content is ${message}` }
}

function parseWithinLimits(text: string): unknown {
  checkJsonSize(text)
  return parseJson(text)
}

/** Their decoder does not count elements. */
const MAX_COORDINATOR_BYTES = 1024 * 1024
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\b\x0e-\x1a]/

export function guess(bytes: Buffer): Content {
  const text = bytes.toString()
  const isText = !CONTROL.test(text) && (!text.includes('\ufffd') || isUtf8(bytes))
  return isText ? new Content(undefined, text) : new Content('hex', bytes.toString('hex'))
}

/** `key` is the key of the record. Throws if the bytes do not have the format. */
export function decode(
  format: Exclude<Payload['format'], 'schema' | DetectedFormat>,
  bytes: Buffer,
  key: Buffer | null,
): Content {
  const sized = (length: number): Buffer =>
    bytes.length === length
      ? bytes
      : rejectWith(400, `${format} has ${length} bytes, not ${bytes.length}`)
  const data = (value: unknown): Content => {
    checkPrintedSize(value)
    return new Content(format, undefined, value)
  }
  switch (format) {
    case 'string':
      return new Content(format, bytes.toString())
    case 'hex':
    case 'base64':
      return new Content(format, bytes.toString(format))
    case 'uuid':
      return new Content(format, uuidText(sized(16).toString('hex')))
    case 'json':
      return new Content(format, bytes.toString(), parseWithinLimits(bytes.toString()))
    case 'int32':
      return data(sized(4).readInt32BE())
    case 'uint32':
      return data(sized(4).readUInt32BE())
    case 'int64':
      return data(sized(8).readBigInt64BE())
    case 'uint64':
      return data(sized(8).readBigUInt64BE())
    case 'double':
      return data(sized(8).readDoubleBE())
    case 'msgpack':
      return data(decodeMessagePack(bytes))
    case 'protobuf':
      return data(protobufFields(bytes) ?? rejectWith(400, 'The bytes are not a Protobuf message'))
    case 'consumer-offsets':
      return data(coordinatorRecord(groupRecordTypes, bytes, key))
  }
}

/** A key begins with the type of the record, a value with its version. */
export function coordinatorRecord(
  types: Readonly<Record<number, CoordinatorRecordType>>,
  bytes: Buffer,
  key: Buffer | null,
): unknown {
  checkPayloadSize(bytes, MAX_COORDINATOR_BYTES)
  const type =
    types[key?.readInt16BE() ?? -1] ?? rejectWith(400, 'The type of the record is unknown')
  return bytes === key
    ? decodeMessage(type.key, 0, bytes, 2)
    : decodeMessage(type.value, bytes.readInt16BE(), bytes, 2)
}

/** Throws if the text does not have the format. */
export function encode(format: Exclude<Format, 'schema'>, text: string): Buffer {
  const matching = (pattern: RegExp, given = text.trim()): string =>
    pattern.test(given) ? given : rejectWith(400, `The text is not valid ${format}`)
  const integer = (): bigint => BigInt(matching(/^-?\d{1,20}$/))
  const bytes = Buffer.alloc(8)
  switch (format) {
    case 'string':
      return Buffer.from(text)
    case 'json':
      JSON.parse(text)
      return Buffer.from(text)
    case 'hex':
      return Buffer.from(matching(/^(?:[\da-f][\da-f])*$/i, text.replace(/\s/g, '')), format)
    case 'base64':
      return parseBase64(text.trim()) ?? rejectWith(400, 'The text is not valid base64')
    case 'uuid':
      return Buffer.from(matching(UUID).replaceAll('-', ''), 'hex')
    case 'int32':
      return bytes.subarray(0, bytes.writeInt32BE(Number(integer())))
    case 'uint32':
      return bytes.subarray(0, bytes.writeUInt32BE(Number(integer())))
    case 'int64':
      return bytes.subarray(0, bytes.writeBigInt64BE(integer()))
    case 'uint64':
      return bytes.subarray(0, bytes.writeBigUInt64BE(integer()))
    case 'double':
      return bytes.subarray(
        0,
        bytes.writeDoubleBE(Number(matching(/^-?\d+(\.\d+)?(e[+-]?\d+)?$/i))),
      )
    case 'msgpack':
      return Buffer.from(msgpack.encode(reviveNumbers(text, packable), { useBigInt64: true }))
  }
}

/** The encoder writes a number beyond 32 bits as a float, and cuts a bigint to 64 bits. */
function packable(source: string, value: number): number | bigint {
  const needsBigint = /^-?\d+$/.test(source) && (value < -(2 ** 31) || value >= 2 ** 32)
  if (!needsBigint) return value
  const fits = source.length <= 20 && BigInt(source) >= -(2n ** 63n) && BigInt(source) < 2n ** 64n
  return fits ? BigInt(source) : rejectWith(400, 'An integer of MessagePack has at most 64 bits')
}
