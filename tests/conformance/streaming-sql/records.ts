// Turns the JSON of a case into the bytes of a record, and bytes into what is compared with it.
// Records with a schema follow the schema in the registry, not the columns of the source.
import { parseSchema } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { parseStored, schemaIdOf } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'
import { Serdes } from '@samsa/streams'
import type { Serde } from '@samsa/streams'
import { Decimal } from '@samsa/values/decimal'
import type { Source } from '../../../packages/analytics/streaming-sql/src/catalog/source.ts'
import type { RecordPart } from '../../../packages/analytics/streaming-sql/src/formats/format.ts'
import { schemaSqlType } from '../../../packages/analytics/streaming-sql/src/formats/registry/column-types.ts'
import { ownSchema } from '../../../packages/analytics/streaming-sql/src/formats/registry/own-schema.ts'
import {
  payloadReader,
  payloadWriter,
} from '../../../packages/analytics/streaming-sql/src/formats/registry/payloads.ts'
import { payloadColumns } from '../../../packages/analytics/streaming-sql/src/plan/source-columns.ts'
import type { SqlType } from '../../../packages/analytics/streaming-sql/src/types/sql-type.ts'
import { toLong } from '../../../packages/analytics/streaming-sql/src/types/value.ts'
import type { Row, Value } from '../../../packages/analytics/streaming-sql/src/types/value.ts'
import { Digits, printSpec } from './cases.ts'
import type { Spec } from './cases.ts'

/** A DOUBLE is a number. Every other number has its digits. */
export type Actual =
  | null
  | boolean
  | string
  | number
  | Digits
  | Buffer
  | Actual[]
  | Map<string, Actual>

const CONTEXT = { topic: '', isKey: false, headers: [] }
const KAFKA_SERDES = new Map<string | undefined, Serde<unknown>>([
  ['INTEGER', Serdes.integer],
  ['BIGINT', Serdes.bigint],
  ['DOUBLE', Serdes.double],
  ['BYTES', Serdes.bytes],
])

const textOf = (spec: Spec): string => (typeof spec === 'string' ? spec : printSpec(spec))

/** The keys or the values of one topic. */
export class PartCodec {
  readonly #source: Source
  readonly #part: RecordPart
  readonly #registry: SchemaRegistryClient
  readonly #reads = new Map<number, (bytes: Buffer) => Actual>()
  #write: ((spec: Spec) => Buffer) | undefined

  constructor(source: Source, part: RecordPart, registry: SchemaRegistryClient) {
    this.#source = source
    this.#part = part
    this.#registry = registry
  }

  get #format() {
    return this.#source[`${this.#part}Format`]
  }

  get #columns() {
    return this.#part === 'key' ? this.#source.keys : payloadColumns(this.#source)
  }

  async encode(spec: Spec): Promise<Buffer | null> {
    if (spec === null) return null
    const { name } = this.#format
    if (name === 'JSON') return Buffer.from(printSpec(spec))
    const type = name === 'KAFKA' ? this.#columns[0]?.type : undefined
    const serde = KAFKA_SERDES.get(type?.kind)
    if (type !== undefined && serde !== undefined)
      return serde.serialize(
        type.kind === 'BIGINT' ? BigInt(textOf(spec)) : toValue(spec, type),
        CONTEXT,
      )
    if (['KAFKA', 'DELIMITED', 'NONE'].includes(name)) return Buffer.from(textOf(spec))
    this.#write ??= await this.#loadWriter()
    return this.#write(spec)
  }

  async decode(bytes: Buffer | null): Promise<Actual> {
    if (bytes === null) return null
    const { name } = this.#format
    if (name === 'JSON') return parseJson(bytes.toString())
    const type = name === 'KAFKA' ? this.#columns[0]?.type : undefined
    const serde = KAFKA_SERDES.get(type?.kind)
    if (type !== undefined && serde !== undefined)
      return toActual(serde.deserialize(bytes, CONTEXT) as Value, type)
    if (['KAFKA', 'DELIMITED', 'NONE'].includes(name)) return bytes.toString()
    const id = name === 'PROTOBUF_NOSR' ? -1 : Number(schemaIdOf(bytes, CONTEXT))
    if (!this.#reads.has(id)) this.#reads.set(id, await this.#loadReader(id))
    const actual = this.#reads.get(id)!(bytes)
    // ksqlDB's runner takes a column without bytes as NULL.
    if (actual instanceof Map)
      for (const [column, value] of actual)
        if (Buffer.isBuffer(value) && value.length === 0) actual.set(column, null)
    return actual
  }

  #bareSchema(): Schema {
    const text = ownSchema(this.#format, { kind: 'STRUCT', fields: this.#columns })
    return parseSchema({ type: 'PROTOBUF', text })
  }

  #messageOf(schema: Schema): string | undefined {
    const { schemaFullName } = this.#format
    const simpleName = schemaFullName?.split('.').at(-1)
    return schema.text.includes(`message ${simpleName} `) ? schemaFullName : undefined
  }

  async #loadWriter(): Promise<(spec: Spec) => Buffer> {
    const isBare = this.#format.name === 'PROTOBUF_NOSR'
    const subject = `${this.#source.topic}-${this.#part}`
    const stored = isBare ? undefined : await this.#registry.version(subject)
    const schema = stored ? await parseStored(this.#registry, stored) : this.#bareSchema()
    const prefix = Buffer.alloc(5)
    prefix.writeInt32BE(stored?.id ?? 0, 1)
    const message = this.#messageOf(schema)
    const type = schemaSqlType(schema, message)
    const write = payloadWriter(type, { schema, message, isOwn: true, ...(stored && { prefix }) })
    return (spec) => write(toValue(spec, type))
  }

  async #loadReader(id: number): Promise<(bytes: Buffer) => Actual> {
    const stored = id < 0 ? undefined : await this.#registry.schemaById(id)
    const schema = stored ? await parseStored(this.#registry, stored) : this.#bareSchema()
    const type = schemaSqlType(schema, this.#messageOf(schema))
    const read = payloadReader(schema, type)
    return (bytes) =>
      toActual((stored ? read(bytes, 5) : read(bytes, 0, Buffer.of(0))) as Value, type)
  }
}

function parseJson(text: string): Actual {
  return JSON.parse(text, (_name, value: unknown, { source = '' } = {}) => {
    if (typeof value === 'number') return new Digits(source)
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
    return isObject ? new Map(Object.entries(value)) : value
  })
}

/** Names match in any case, and a member without a field is left out. */
function toValue(spec: Spec | undefined, type: SqlType): Value {
  if (spec === null || spec === undefined) return null
  switch (type.kind) {
    case 'ARRAY':
      return (spec as Spec[]).map((item) => toValue(item, type.item))
    case 'MAP':
      return new Map(
        Object.entries(spec).map(([key, item]) => [
          toValue(key, type.key),
          toValue(item, type.value),
        ]),
      )
    case 'STRUCT': {
      const members = new Map(
        Object.entries(spec).map(([name, item]) => [name.toUpperCase(), item]),
      )
      return type.fields.map((field) => toValue(members.get(field.name.toUpperCase()), field.type))
    }
    case 'STRING':
      return textOf(spec)
    case 'BOOLEAN':
      return textOf(spec).toLowerCase() === 'true'
    case 'BYTES':
      return Buffer.from(textOf(spec), 'base64')
    case 'DOUBLE':
      return Number(textOf(spec))
    case 'DECIMAL':
      return Decimal.parse(textOf(spec)).fit(type, typeof spec === 'string' ? 'half-up' : 'exact')
    default:
      return toLong(BigInt(textOf(spec)))
  }
}

function toActual(value: Value, type: SqlType): Actual {
  if (value === null) return null
  switch (type.kind) {
    case 'ARRAY':
      return (value as Row).map((item) => toActual(item, type.item))
    case 'MAP':
      return new Map(
        Array.from(value as Map<string | number, Value>, ([key, item]) => [
          String(key),
          toActual(item, type.value),
        ]),
      )
    case 'STRUCT':
      return new Map(
        type.fields.map((field, index) => [
          field.name,
          toActual((value as Row)[index]!, field.type),
        ]),
      )
    case 'BYTES':
    case 'STRING':
    case 'BOOLEAN':
    case 'DOUBLE':
      return value as Actual
    default:
      return new Digits((value as Decimal | number | bigint).toString())
  }
}
