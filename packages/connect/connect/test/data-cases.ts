// Runs one case of a built-in transform, predicate or converter.
// tests/harness/programs/java/DataCases.java does the same with Apache Kafka's classes. A schema
// has JsonConverter's form. A value other than a string, boolean or null stands under its type:
// {"int8":1}, {"map":[[key,value]]}.
import {
  asMap,
  converters,
  dateAt,
  Decimal,
  displayText,
  epochMs,
  isList,
  isNumberType,
  parseSettings,
  predicates,
  requireField,
  schemaFromJson,
  schemaToJson,
  sized,
  SizedNumber,
  Struct,
  transforms,
  typeOf,
} from '../src/index.ts'
import type {
  ConnectRecord,
  Converted,
  NumberType,
  Properties,
  Schema,
  SchemaAndValue,
  Value,
} from '../src/index.ts'
import { LossError } from '../src/data/errors.ts'
import { surroundings } from './context.ts'

export interface DataCase {
  readonly kind: keyof typeof pluginKinds
  readonly class: string
  readonly config: Properties
  readonly in: unknown
  readonly out?: unknown
  readonly error?: unknown
}

type Tagged =
  | null
  | string
  | boolean
  | (Partial<Record<NumberType | 'bytes' | 'decimal' | 'date', unknown>> & {
      array?: Tagged[]
      map?: [Tagged, Tagged][]
      struct?: Record<string, Tagged>
    })

interface TaggedPart {
  readonly schema?: unknown
  readonly value?: Tagged | undefined
}

interface TaggedRecord extends TaggedPart {
  readonly topic?: string
  readonly partition?: number
  readonly offset?: number
  readonly timestamp?: number | null
  readonly keySchema?: unknown
  readonly key?: Tagged
  readonly headers?: readonly (TaggedPart & { readonly key: string })[]
}

const pluginKinds = {
  transform: 'transformation',
  predicate: 'predicate',
  write: 'converter',
  read: 'converter',
  'header-write': 'header_converter',
  'header-read': 'header_converter',
} as const

/** Numbers that a double would change keep their text. */
export function parseExactly(text: string): unknown {
  return JSON.parse(text, (_key, value: unknown, { source = '' }) =>
    typeof value === 'number' && String(value) !== source ? JSON.rawJSON(source) : value,
  )
}

/** Allows what Apache Kafka does by default. Its Flatten always replaces null. */
function apacheDefaults({ class: name, config }: DataCase): Properties {
  const replaces = { 'replace.null.with.default': 'true' }
  const losses = { 'rounding.enabled': 'true', 'json.fail.unknown.properties': 'false' }
  return { ...losses, ...replaces, ...config, ...(name.includes('Flatten') && replaces) }
}

export async function runCase(given: DataCase): Promise<Pick<DataCase, 'out' | 'error'>> {
  const plugin = [...transforms, ...predicates, ...converters].find(
    ({ kind, className }) =>
      kind === pluginKinds[given.kind] && `.${className}`.endsWith(`.${given.class}`),
  )
  if (plugin === undefined) throw new Error(`No plugin ${given.class} for ${given.kind}`)
  try {
    const properties = {
      'converter.type': plugin.kind === 'converter' ? 'value' : 'header',
      ...apacheDefaults(given),
    }
    const setup = [
      parseSettings(plugin.settings, properties),
      { ...surroundings, properties },
    ] as const
    if (plugin.kind === 'predicate')
      return { out: plugin.create(...setup)(buildRecord(given.in as TaggedRecord)) }
    if (plugin.kind === 'transformation')
      return {
        out: tagRecord(await plugin.create(...setup)(buildRecord(given.in as TaggedRecord))),
      }
    const converter = await plugin.create(...setup)
    if (given.kind.endsWith('write')) {
      const { schema, value } = buildPart(given.in as TaggedPart)
      return { out: tagBytes(await converter.write(schema, value, 't')) }
    }
    const text = given.in as string | { base64: string } | null
    const bytes =
      typeof text === 'string' ? Buffer.from(text) : text && Buffer.from(text.base64, 'base64')
    // The second time a converter uses its caches.
    await converter.read(bytes, 't', { headers: [] })
    return { out: tagPart(await converter.read(bytes, 't', { headers: [] })) }
  } catch (error) {
    const { name, message } = error as Error
    return { error: { type: name, message, ...(error instanceof LossError && { isLoss: true }) } }
  }
}

function buildRecord(given: TaggedRecord): ConnectRecord & { offset: number } {
  const { topic = 't', partition = 0, offset = 0 } = given
  const { schema: keySchema, value: key } = buildPart({ schema: given.keySchema, value: given.key })
  const { schema: valueSchema, value } = buildPart(given)
  const headers = given.headers?.map((header) => ({ key: header.key, ...buildPart(header) }))
  return {
    topic,
    partition,
    offset,
    timestamp: given.timestamp ?? undefined,
    keySchema,
    key,
    valueSchema,
    value,
    headers,
  }
}

function buildPart(given: TaggedPart): SchemaAndValue {
  const schema = schemaFromJson(JSON.stringify(given.schema ?? null))
  return { schema, value: decodeValue(schema, given.value ?? null) }
}

function innerSchemas(schema: Schema | null): readonly [keys: Schema | null, items: Schema | null] {
  return schema?.type === 'map'
    ? [schema.keys, schema.values]
    : [null, schema?.type === 'array' ? schema.items : null]
}

function decodeValue(schema: Schema | null, tagged: Tagged): Value {
  if (tagged === null || typeof tagged !== 'object') return tagged
  const [type, content] = Object.entries(tagged)[0] as [keyof typeof tagged, unknown]
  const [keys, items] = innerSchemas(schema)
  if (tagged.struct && schema?.type === 'struct') {
    const fields = Object.entries(tagged.struct).map(([name, field]) => [
      name,
      decodeValue(requireField(schema, name).schema, field),
    ])
    return Struct.of(schema, Object.fromEntries(fields))
  }
  if (tagged.array && (schema === null || items !== null))
    return tagged.array.map((item) => decodeValue(items, item))
  if (tagged.map && (schema === null || keys !== null))
    return new Map(
      tagged.map.map(([key, item]) => [decodeValue(keys, key), decodeValue(items, item)]),
    )
  const text = typeof content === 'string' ? content : JSON.stringify(content)
  if (type === 'bytes') return Buffer.from(text, 'base64')
  if (type === 'decimal') return Decimal.parse(text)
  if (type === 'date') return dateAt(BigInt(text))
  if (type === 'int64') return BigInt(text)
  if (!isNumberType(type))
    throw new Error(`The case has a value of type ${type} under a schema of type ${schema?.type}`)
  const number = type === 'float32' ? Math.fround(Number(text)) : Number(text)
  return schema === null
    ? sized(type, number)
    : schema.type === type
      ? number
      : new SizedNumber(type, number)
}

function tagRecord(record: ConnectRecord | null): unknown {
  if (record === null) return null
  const {
    topic,
    partition,
    timestamp,
    keySchema = null,
    key = null,
    valueSchema = null,
    value,
    headers = [],
  } = record
  return {
    topic,
    partition,
    keySchema: parseExactly(schemaToJson(keySchema)),
    key: tag(keySchema, key),
    ...tagPart({ schema: valueSchema, value }),
    ...(timestamp !== undefined && { timestamp }),
    ...(headers.length > 0 && {
      headers: headers.map((header) => ({ key: header.key, ...tagPart(header) })),
    }),
  }
}

function tagPart({ schema, value }: SchemaAndValue): TaggedPart {
  return { schema: parseExactly(schemaToJson(schema)), value: tag(schema, value) }
}

function tag(schema: Schema | null, value: Value): Tagged {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (value instanceof Date) return { date: String(epochMs(value)) }
  if (value instanceof Decimal) return { decimal: value.toPlainString() }
  if (value instanceof Struct)
    return {
      struct: Object.fromEntries(
        value.schema.fields.map((field) => [
          field.name,
          tag(field.schema, value.get(field, false)),
        ]),
      ),
    }
  const [keys, items] = innerSchemas(schema)
  if (isList(value)) return { array: value.map((item) => tag(items, item)) }
  const map = asMap(value)
  if (map !== undefined) {
    const pairs = Array.from(map, ([key, item]): [Tagged, Tagged] => [
      tag(keys, key),
      tag(items, item),
    ])
    return {
      map: pairs.sort((left, right) => (JSON.stringify(left) < JSON.stringify(right) ? -1 : 1)),
    }
  }
  const [type, text] = [typeOf(sized(schema?.type, value))!, displayText(value, schema)]
  return { [type]: /^int(8|16|32)$/.test(type) ? Number(text) : text }
}

function tagBytes(converted: Converted): unknown {
  if (converted === null) return null
  const bytes = Buffer.from(converted)
  const isText = Buffer.from(bytes.toString()).equals(bytes) && bytes.every((byte) => byte >= 0x20)
  return isText ? bytes.toString() : { base64: bytes.toString('base64') }
}
