import { isUtf8 } from 'node:buffer'
import { readFraming, readSchemaId, schemaIdBytes } from '@samsa/protocol/reading'
import type { SchemaId } from '@samsa/protocol'
import type { Decoder, Schema } from '@samsa/schema'
import { messageOf } from '@samsa/stdx'
import { InvalidValueError } from '@samsa/values/errors'
import {
  checkJsonSize,
  DecodeLimitError,
  findLongNumbers,
  MAX_PROCESSED_ELEMENTS,
  parseJson,
  parseJsonDigits,
} from '@samsa/values'
import { payloadReader } from '@samsa/values/json'
import type { PlainRecord, SchemaText } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { isStruct } from '../values/column-type.ts'
import type { ColumnType } from '../values/column-type.ts'
import { inferredType } from '../values/json.ts'
import { schemas } from '../values/schema-package.ts'
import { cellValueMapper, toColumnType } from '../values/schema-types.ts'
import { host, warn } from './host.ts'

/** Binary numbers look like schema ids, so a topic can seem to have millions of schemas. */
const MAX_UNKNOWN_IDS = 20
const MAX_ROUNDING_WARNINGS = 20
const LONG_BYTES = 8
/** Text has no control characters except white space. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\x08\x0e-\x1f]/

interface Format {
  /** Returns the value in the shape of the newest schema. */
  readonly decode: Decoder
  readonly decodeAsWritten: Decoder
  /** Its fields can be read without the schema. */
  readonly isPlainJson: boolean
  /** Undefined if the schema leaves it to the values. */
  readonly type: ColumnType | undefined
}

interface Writer {
  readonly schema: Schema
  /** By Protobuf's message name; otherwise there is one. */
  readonly formats: Map<string | undefined, Format>
}

/**
 * Reads the keys or the values of one topic: by their schema ids, as Connect's JSON with a schema,
 * as JSON (only values), as text, or else as bytes.
 */
export class PartDecoder {
  /** The type that the schema of the last decoded part declares. */
  declaredType: ColumnType | undefined
  /** Whether a part that is text but no JSON has been decoded. */
  hasSeenText = false
  /** In a topic of text, a part such as `1.10` or `null` only looks like JSON. */
  parsesJson = true
  readonly #part: 'key' | 'value'
  readonly #subject: string
  readonly #needsRegistry: boolean
  readonly #writers = new Map<SchemaId, Writer | undefined>()
  readonly #readEnvelope = payloadReader((type) => ({
    type: toColumnType(type),
    map: cellValueMapper(type, true),
  }))
  readonly #roundedFields = new Set<string>()
  readonly #sample = { hasOtherSize: false, hasMisfit: false }
  #latest: { readonly schema: Schema | undefined } | undefined
  #unknownIds = 0
  #hasLongs = false
  #hasWarnedOfFraming = false

  constructor(topic: string, part: 'key' | 'value', isLenient = false) {
    this.#needsRegistry = part === 'value' && !isLenient
    this.#part = part
    this.#subject = `${topic}-${part}`
  }

  /** For a topic without records. It needs no registry, so errors are ignored. */
  registeredType(): ColumnType | undefined {
    try {
      const schema = this.#latestSchema()
      return schema && toColumnType(schemas().dataTypeOf(schema))
    } catch {
      this.#latest = undefined
      return undefined
    }
  }

  /**
   * From 2^24 on, a `Long` of Java begins like a schema id, and some even fit that schema.
   * Returns true if the sample shows such numbers, which are bytes from then on: all parts have
   * their size, not all have a schema that fits, and the topic has no subject.
   */
  detectLongs(): boolean {
    const { hasOtherSize, hasMisfit } = this.#sample
    if (hasOtherSize || !hasMisfit || !this.#writers.values().some(Boolean)) return false
    return (this.#hasLongs = this.#latestSchema() === undefined)
  }

  /** `decode` for a record of the sample. */
  decodeSampled(record: PlainRecord): unknown {
    const sample = this.#sample
    sample.hasOtherSize ||= (record[this.#part]?.length ?? LONG_BYTES) !== LONG_BYTES
    try {
      const value = this.decode(record)
      sample.hasMisfit ||= value !== null && value === record[this.#part]
      return value
    } catch (error) {
      sample.hasMisfit = true
      throw error
    }
  }

  /** The type of what `decode` has just returned. */
  typeOf(value: unknown): ColumnType {
    return (
      this.declaredType ??
      (this.#part === 'key' && typeof value === 'string' ? 'string' : inferredType(value))
    )
  }

  /** Throws an InvalidValueError if the bytes do not match their schema. */
  decode(record: PlainRecord, isAsWritten = false): unknown {
    const bytes = record[this.#part]
    this.declaredType = undefined
    if (bytes === null) return null
    if (this.#hasLongs && bytes.length === LONG_BYTES) return bytes
    const framing = readFraming(bytes, this.#part, record.headers)
    if (framing === undefined) return this.#plain(bytes, isAsWritten)
    if (framing.id === undefined)
      return framing.isPlainJson ? this.#plain(bytes) : this.#foreign(bytes, framing.message)
    const { id, start, indexes } = framing
    const writer = this.#resolveWriter(id)
    if (writer === undefined) return this.#plain(bytes)
    const prefixed = indexes ?? bytes
    const message =
      writer.schema.type === 'PROTOBUF' && prefixed[start] !== 0
        ? schemas().indexedMessageName(writer.schema, prefixed.subarray(start))
        : undefined
    const format = writer.formats.get(message) ?? this.#compile(writer, message)
    const decode = isAsWritten ? format.decodeAsWritten : format.decode
    this.declaredType = format.type
    const value = decode(bytes, start, indexes)
    if (writer.schema.type === 'JSON' && !isAsWritten)
      this.warnOfRounding(bytes.toString('utf8', start), '', format.type)
    return value
  }

  /** Names each field once whose numbers a DOUBLE rounds. `json` is the part, or its `field`. */
  warnOfRounding(json: string, field = '', type?: ColumnType): void {
    for (const found of findLongNumbers(json)) this.warnOfField(found || field, type)
  }

  /** Does nothing if the field has been named before, or has a `type` that keeps its digits. */
  warnOfField(name: string, type?: ColumnType): void {
    const warned = this.#roundedFields
    if (warned.has(name) || warned.size >= MAX_ROUNDING_WARNINGS) return
    warned.add(name)
    if (type === undefined || !hasDecimal(type, name))
      warn(
        `The field "${name}" of ${this.#subject} has numbers that a DOUBLE rounds. Write them as strings${this.#part === 'value' ? ', or read them from _value' : ''}.`,
      )
  }

  /** The size of the schema id before a value, if JSON is known to follow it; otherwise 0. */
  jsonPrefixBytes(bytes: Buffer, at: number, length: number): number {
    const id = readSchemaId(bytes, at, length)
    if (id === undefined) return 0
    const isJson = this.#writers.get(id)?.formats.get(undefined)?.isPlainJson === true
    return isJson ? schemaIdBytes(id) : 0
  }

  #foreign(bytes: Buffer, message: string): Buffer {
    if (this.#needsRegistry)
      throw new QueryError(`${message}. --lenient reads such values as bytes.`)
    if (!this.#hasWarnedOfFraming) warn(`Some ${this.#part}s are read as bytes. ${message}`)
    this.#hasWarnedOfFraming = true
    return bytes
  }

  #plain(bytes: Buffer, isAsWritten = false): unknown {
    const text = bytes.toString()
    if (text.includes('\uFFFD') && !isUtf8(bytes)) return bytes
    if (this.parsesJson && /^\s*([[{"]|(-?\d[\d.eE+-]*|true|false|null)\s*$)/.test(text)) {
      try {
        if (text.length > MAX_PROCESSED_ELEMENTS) checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
        if (isAsWritten) return parseJsonDigits(text)
        const envelope = this.#readEnvelope(bytes)
        if (envelope !== undefined) {
          const {
            compiled: { type, map },
            payload,
          } = envelope
          this.declaredType = type === 'unknown' ? undefined : type
          return map?.(payload) ?? payload
        }
        if (this.#part === 'value') {
          const value = parseJson(text)
          this.warnOfRounding(text)
          return value
        }
      } catch (error) {
        if (error instanceof DecodeLimitError)
          throw Object.assign(new InvalidValueError(error.message), { cause: error })
        // It is text.
      }
    }
    if (CONTROL.test(text)) return bytes
    this.hasSeenText ||= text !== ''
    return text
  }

  #resolveWriter(id: SchemaId): Writer | undefined {
    const known = this.#writers.get(id)
    if (known !== undefined || this.#writers.has(id) || this.#unknownIds >= MAX_UNKNOWN_IDS)
      return known
    let text: SchemaText | undefined
    try {
      text = host('schemaById', id, this.#subject)
      if (text === undefined && this.#part === 'value' && this.#unknownIds === 0)
        warn(
          `A record for ${this.#subject} begins like one with the schema ${id}, but the registry does not have that`,
        )
    } catch (error) {
      if (this.#needsRegistry)
        throw new QueryError(
          `${messageOf(error)}. If these values have no schema, --lenient reads them as bytes.`,
        )
      warn(`The ${this.#part}s are read as bytes. ${messageOf(error)}`)
      this.#unknownIds = MAX_UNKNOWN_IDS
    }
    if (text === undefined) this.#unknownIds++
    const writer = text && { schema: parsed(text), formats: new Map() }
    this.#writers.set(id, writer)
    return writer
  }

  #latestSchema(): Schema | undefined {
    if (this.#latest === undefined) {
      const text = host('latestSchema', this.#subject)
      this.#latest = { schema: text && parsed(text) }
    }
    return this.#latest.schema
  }

  #compile({ schema, formats }: Writer, given: string | undefined): Format {
    const message =
      schema.type === 'PROTOBUF' ? schemas().findMessage(schema, given).message.name : undefined
    const latest = this.#latestSchema()
    const reader = latest !== undefined && isVersionOf(latest, schema, message) ? latest : schema
    // A Date would drop the microseconds of Protobuf's timestamps.
    const options = {
      validate: false,
      bigints: true,
      logicalTypes: schema.type !== 'PROTOBUF',
      maxElements: MAX_PROCESSED_ELEMENTS,
    }
    const own = schemas().compileDecoder(schema, options)
    const resolved = schemas().hasSameText(reader, schema)
      ? own
      : schemas().compileDecoder(schema, { ...options, reader, message })
    const type = toColumnType(schemas().dataTypeOf(reader, message))
    const isJson = schema.type === 'JSON'
    // The writer's schema knows the units. The reader's knows those of its defaults.
    const mappers = (resolved === own || isJson ? [schema] : [schema, reader]).flatMap(
      (version) => cellValueMapper(schemas().dataTypeOf(version, message), isJson) ?? [],
    )
    const isFreeFormJson = isJson && isStruct(type) && type.fields.size === 0
    const format: Format = {
      decode: mappers.reduce(withMapper, resolved === own ? own : withFallback(resolved, own)),
      isPlainJson: isJson && mappers.length === 0,
      decodeAsWritten: options.logicalTypes
        ? own
        : schemas().compileDecoder(schema, { maxElements: MAX_PROCESSED_ELEMENTS }),
      type: type === 'unknown' || isFreeFormJson ? undefined : type,
    }
    formats.set(given, format)
    return format
  }
}

/** Whether a field of that name, at any depth, keeps its digits. */
function hasDecimal(type: ColumnType, wanted: string, name = ''): boolean {
  if (typeof type === 'string') return type === 'string' && name === wanted
  if (type.kind === 'decimal') return name === wanted
  if (type.kind === 'list') return hasDecimal(type.items, wanted, name)
  if (type.kind === 'map') return hasDecimal(type.values, wanted, wanted)
  return type.fields.entries().some(([field, inner]) => hasDecimal(inner, wanted, field))
}

function parsed({ type, text, references }: SchemaText): Schema {
  return schemas().parseSchema(
    {
      type,
      text,
      references: references.map(({ name, schema }) => ({ name, schema: parsed(schema) })),
    },
    { validate: false },
  )
}

/** Avro resolves records by their names without the namespace. Other kinds have other fields. */
function hasMoved(latest: Schema, writer: Schema): boolean {
  if (latest.type !== 'AVRO' || writer.type !== 'AVRO') return false
  if (latest.root.kind !== 'record' || writer.root.kind !== 'record') return false
  const names = new Set(latest.root.fields.flatMap(({ name, aliases }) => [name, ...aliases]))
  const [one, other] = [latest, writer].map(({ name }) => name?.split('.').at(-1))
  return one === other && writer.root.fields.every(({ name }) => names.has(name))
}

/** A topic can have records of several kinds, of which the subject describes one. */
function isVersionOf(latest: Schema, writer: Schema, message: string | undefined): boolean {
  if (latest.type !== writer.type) return false
  if (latest.type === 'JSON') return true
  if (latest.type === 'AVRO')
    return (
      latest.name === writer.name ||
      hasMoved(latest, writer) ||
      ('aliases' in latest.root && latest.root.aliases.includes(writer.name ?? ''))
    )
  try {
    schemas().findMessage(latest, message)
    return true
  } catch (error) {
    if (error instanceof schemas().InvalidSchemaError) return false
    throw error
  }
}

/** If the newest schema is not compatible with a record, the fields are matched by their names. */
function withFallback(resolved: Decoder, own: Decoder): Decoder {
  return (bytes, start, indexes) => {
    try {
      return resolved(bytes, start, indexes)
    } catch (error) {
      if (!(error instanceof InvalidValueError)) throw error
      return own(bytes, start, indexes)
    }
  }
}

function withMapper(decode: Decoder, map: (value: unknown) => unknown): Decoder {
  return (bytes, start, indexes) => map(decode(bytes, start, indexes))
}
