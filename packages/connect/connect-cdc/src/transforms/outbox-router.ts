import {
  ConnectError,
  DataError,
  defineTransform,
  fieldOf,
  firstReplacer,
  otherKeys,
  Schema,
  schemaToJson,
  setting,
  Struct,
  valid,
  validRegex,
  wholeMatch,
} from '@samsa/connect'
import type { ConfigOf, ConnectRecord, StepContext, Value } from '@samsa/connect'
import { LRUCache } from 'lru-cache'
import { blockOf, envelopeOf, unitsPerMs } from './envelope.ts'
import { expandPayload } from './json-payload.ts'

const placement = valid.that('column:place or column:place:name', (text) =>
  text.split(',').every((spec) => /^([^:]+:(header|envelope|partition)(:[^:]+)?)?$/.test(spec))
    ? undefined
    : 'The places are header, envelope and partition',
)

export const outboxSettings = {
  'table.field.event.id': setting.string({ default: 'id', doc: 'The column for the header `id`.' }),
  'table.field.event.key': setting.string({
    aliases: ['table.field.event.payload.id', 'table.field.payload.id'],
    default: 'aggregateid',
    doc: 'The column for the key.',
  }),
  'table.field.event.payload': setting.string({
    aliases: ['table.field.payload'],
    default: 'payload',
    doc: 'The column for the value.',
  }),
  'table.field.event.timestamp': setting.string({
    default: '',
    doc: 'The column for the timestamp. Empty means the time of the event.',
  }),
  'table.field.event.schema.version': setting.string({
    aliases: ['table.field.schema.version'],
    default: '',
    doc: 'The column for the version of the schema of an envelope.',
  }),
  'table.fields.additional.placement': setting.list({
    default: [],
    valid: placement,
    doc: 'More columns, such as `type:header:eventType`.',
  }),
  'table.field.additional.missing': setting.choice(['error', 'ignore'], {
    aliases: ['table.fields.additional.error.on.missing'],
    synonyms: { true: 'error', false: 'ignore' },
    default: 'error',
    doc: 'What happens if one of them is missing.',
  }),
  'table.op.invalid.behavior': setting.choice(['warn', 'error', 'fatal'], {
    aliases: ['debezium.op.invalid.behavior'],
    default: 'warn',
    doc: 'Whether an update is logged or fails.',
  }),
  'table.expand.json.payload': setting.boolean({
    default: false,
    doc: 'Whether a JSON object in the payload becomes a struct.',
  }),
  'table.json.payload.null.behavior': setting.choice(['ignore', 'optional_bytes'], {
    default: 'ignore',
    doc: 'The field for a null in it.',
  }),
  'table.json.payload.empty.array.behavior': setting.choice(['ignore', 'optional_string'], {
    default: 'ignore',
    doc: 'The field for `[]`.',
  }),
  'route.by.field': setting.string({
    default: 'aggregatetype',
    doc: 'The column that selects the topic.',
  }),
  'route.topic.regex': setting.string({
    default: '(?<routedByValue>.*)',
    valid: validRegex,
    doc: 'A pattern for the value of that column.',
  }),
  'route.topic.replacement': setting.string({
    default: 'outbox.event.${routedByValue}',
    doc: 'The topic, with the groups of the pattern.',
  }),
  'route.tombstone.on.empty.payload': setting.boolean({
    default: false,
    doc: 'Whether a null or blank payload becomes a tombstone.',
  }),
}

type Config = ConfigOf<typeof outboxSettings>

interface Typed {
  readonly schema: Schema
  readonly value: Value
}

const MAX_SCHEMAS = 1000

function readColumn(row: Struct, name: string): Typed {
  const field = fieldOf(row.schema, name)
  if (!field) throw new DataError(`The outbox row ${row.schema.name} has no column ${name}`)
  return { schema: field.schema, value: row.get(field) }
}

function readTimestamp(row: Struct, name: string): number | undefined {
  const { schema, value } = readColumn(row, name)
  if (value === null || value instanceof Date) return value?.getTime()
  if (typeof value === 'string' && schema.name?.endsWith('Timestamp')) return Date.parse(value)
  const units = unitsPerMs(schema)
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  if (units && isNumber) return Number(BigInt(value) / units)
  throw new DataError(`The column ${name} of the outbox is not a timestamp`)
}

/** The new row of an event. `intern` returns a known schema in place of an equal one. */
type RowReader = (envelope: Struct, intern: (schema: Schema) => Schema) => Struct | undefined

export class OutboxRouter {
  readonly #readRow: RowReader
  readonly #config: Config
  readonly #log: StepContext['log']
  readonly #topicOf: (route: string) => string
  readonly #schemas = new LRUCache<string, Schema>({ max: MAX_SCHEMAS })

  constructor(config: Config, { log }: StepContext, readRow: RowReader) {
    const { 'route.topic.regex': regex, 'route.topic.replacement': replacement } = config
    const [whole, rename] = [wholeMatch(regex), firstReplacer(regex, replacement)]
    this.#config = config
    this.#log = log
    this.#readRow = readRow
    this.#topicOf = (route) => (whole.test(route) ? rename(route) : route)
  }

  readonly apply = <R extends ConnectRecord>(record: R): R | null => {
    const config = this.#config
    const envelope = envelopeOf(record)
    if (!envelope) return record.value === null ? null : record
    if (envelope.get('op') === 'u') return this.#rejectUpdate(record.topic)
    const row = this.#readRow(envelope, this.#intern)
    if (!row) return null
    const route = readColumn(row, config['route.by.field']).value
    if (typeof route !== 'string')
      throw new DataError(`The column ${config['route.by.field']} of the outbox must have a string`)
    const key = readColumn(row, config['table.field.event.key'])
    const value = this.#buildValue(row, route)
    const partition = this.#placed(row, 'partition').at(-1)?.value ?? null
    const time = config['table.field.event.timestamp']
    return {
      ...record,
      topic: this.#topicOf(route),
      partition: partition === null ? undefined : Number(partition),
      timestamp:
        (time === '' ? undefined : readTimestamp(row, time)) ?? Number(envelope.get('ts_ms')),
      keySchema: key.schema,
      key: key.value,
      valueSchema: value?.schema ?? null,
      value: value?.value ?? null,
      headers: [
        ...(record.headers ?? []),
        { key: 'id', ...readColumn(row, config['table.field.event.id']) },
        ...this.#placed(row, 'header'),
      ],
    }
  }

  #rejectUpdate(topic: string): null {
    const behavior = this.#config['table.op.invalid.behavior']
    if (behavior === 'fatal')
      throw new ConnectError(
        `A row of the outbox ${topic} was updated, and table.op.invalid.behavior is fatal`,
      )
    this.#log[behavior]('Ignored an update of an outbox row', { topic })
    return null
  }

  #placed(row: Struct, wanted: string): (Typed & { key: string })[] {
    return this.#config['table.fields.additional.placement'].flatMap((rule) => {
      const [name = '', place, key = name] = rule.split(':')
      const isIgnored =
        this.#config['table.field.additional.missing'] === 'ignore' && !fieldOf(row.schema, name)
      return place !== wanted || isIgnored ? [] : [{ key, ...readColumn(row, name) }]
    })
  }

  /** Returns undefined for a tombstone. */
  #buildValue(row: Struct, route: string): Typed | undefined {
    const config = this.#config
    const column = readColumn(row, config['table.field.event.payload'])
    const isEmpty =
      column.value === null || (typeof column.value === 'string' && column.value.trim() === '')
    if (isEmpty && config['route.tombstone.on.empty.payload']) return undefined
    const payload = config['table.expand.json.payload'] ? this.#expand(column) : column
    const fields = [{ key: 'payload', ...payload }, ...this.#placed(row, 'envelope')]
    if (fields.length === 1) return payload
    const versionColumn = config['table.field.event.schema.version']
    const name = (row.schema.name ?? '').split('.').toSpliced(-1, 0, route).join('.')
    const options = {
      name,
      version: versionColumn === '' ? undefined : Number(readColumn(row, versionColumn).value),
    }
    const derived = Schema.struct(
      fields.map(({ key, schema }) => [key, schema] as const),
      options,
    )
    const schema = this.#intern(derived)
    return {
      schema,
      value: new Struct(
        schema.type === 'struct' ? schema : derived,
        fields.map(({ value }) => value),
      ),
    }
  }

  #expand(column: Typed): Typed {
    if (typeof column.value !== 'string') return column
    const keepsNulls = this.#config['table.json.payload.null.behavior'] !== 'ignore'
    const keepsEmptyArrays = this.#config['table.json.payload.empty.array.behavior'] !== 'ignore'
    try {
      return expandPayload(
        column.value,
        this.#config['table.field.event.payload'],
        { keepsNulls, keepsEmptyArrays },
        this.#intern,
      )
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      this.#log.warn('The payload of an outbox row remains text', { reason: error.message })
      return column
    }
  }

  /** Converters cache their work by the identity of a schema. */
  readonly #intern = (schema: Schema): Schema => {
    const text = schemaToJson(schema)
    if (!this.#schemas.has(text)) this.#schemas.set(text, schema)
    return this.#schemas.get(text) ?? schema
  }
}

export const tracingKeys = otherKeys.unsupported(
  'No spans are created. Pass the context on as an additional field.',
  [
    'tracing.operation.name=debezium-read',
    'tracing.span.context.field=tracingspancontext',
    'tracing.with.context.field.only=false',
  ],
)

/**
 * Turns each new row of an outbox table into a message for the topic that the row names. It drops
 * deletes and their tombstones.
 */
export const outboxRouter = defineTransform({
  className: 'io.debezium.transforms.outbox.EventRouter',
  otherKeys: {
    ...otherKeys.unused('use `table.fields.additional.placement`, such as `type:header`.', [
      'table.field.event.type',
    ]),
    ...tracingKeys,
  },
  settings: outboxSettings,
  create: (config, context) =>
    new OutboxRouter(config, context, (envelope) => blockOf(envelope, 'after')).apply,
})
