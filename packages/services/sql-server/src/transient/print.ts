// PRINT shows the records of any topic, and guesses their formats.
import { isUtf8 } from 'node:buffer'
import { rejectWith } from '@samsa/http'
import { maskData } from '@samsa/masks'
import type { TopicMasks } from '@samsa/masks'
import { readFraming } from '@samsa/protocol'
import type { BoundedRecord } from '@samsa/protocol'
import { compileDisplayDecoder } from '@samsa/schema'
import { schemaDeserializer, WITHOUT_KEYS } from '@samsa/serde'
import type { SchemaDeserializer } from '@samsa/serde'
import { pushAll, unlessThrown } from '@samsa/stdx'
import { SqlError } from '@samsa/streaming-sql'
import type { StatementOf } from '@samsa/streaming-sql'
import { parseJson, printJson } from '@samsa/values'
import { connect } from '../access/clients.ts'
import type { Clients } from '../access/clients.ts'
import { toRead } from '../access/rights.ts'
import { masksFor } from '../access/user-masks.ts'
import type { Session } from '../session.ts'
import type { OpenQuery } from './open-queries.ts'
import { Turns } from '../turns.ts'
import { TopicReader } from './topic-reader.ts'
import type { Cursor } from './topic-reader.ts'

export interface PrintResult {
  readonly query: OpenQuery
  readonly lines: AsyncIterable<readonly string[]>
}

interface Guess {
  readonly format: string
  readonly text: string
  /** Undefined for bytes that nothing can decode. */
  readonly data: unknown
}

const FORMAT_OF_SCHEMA: Readonly<Record<string, string>> = { JSON: 'JSON_SR', PROTOBUF: 'PROTOBUF' }

export async function startPrint(
  session: Session,
  statement: StatementOf<'print'>,
): Promise<PrintResult> {
  const { context, user } = session
  const { topic, text: sql, fromBeginning, interval = 1 } = statement
  if (interval < 1) rejectWith(400, 'The INTERVAL of PRINT must be at least 1')
  const query = context.openQueries.open({ kind: 'PRINT', user, sql, rights: [toRead({ topic })] })
  const cluster = connect(user.clients.identity.connection)
  query.signal.addEventListener('abort', () => void cluster.close())
  const reader = new TopicReader(cluster, query.signal, context.memory.prefetch)
  query.signal.addEventListener('abort', () => reader[Symbol.dispose]())
  try {
    await requireTopic(user.clients, statement)
    const cursors = await reader.open(topic)
    if (!fromBeginning) for (const cursor of cursors) cursor.offset = cursor.range.end
    const turns = new Turns(context.world.clock, query.signal)
    return { query, lines: print(new Printer(session), reader, cursors, turns, statement) }
  } catch (error) {
    query.close()
    throw error
  }
}

async function requireTopic({ admin }: Clients, { topic, at }: StatementOf<'print'>) {
  if (!((await admin.describeTopics([topic])).get(topic) instanceof Error)) return
  throw new SqlError(`There is no topic ${topic}.`, {
    at,
    suggestion: 'Names of topics are case-sensitive. SHOW TOPICS lists them.',
  })
}

async function* print(
  printer: Printer,
  reader: TopicReader,
  cursors: Cursor[],
  turns: Turns,
  { topic, interval = 1, limit = Infinity }: StatementOf<'print'>,
): AsyncGenerator<string[]> {
  const lines: string[] = []
  for (let [seen, printed] = [0, 0]; printed < limit; yield lines.splice(0)) {
    pushAll(cursors, await reader.openAdded(topic, cursors))
    await reader.fetch(cursors)
    for (const cursor of cursors) {
      for (let record; printed < limit && (record = cursor.take()) !== undefined;) {
        if (seen++ % interval === 0) {
          lines.push(...(await printer.print(cursor, record)))
          printed++
        }
        if (!turns.isOver) continue
        yield lines.splice(0)
        await turns.next()
      }
    }
  }
}

class Printer {
  readonly #masks: TopicMasks
  readonly #registry: Clients['registry']
  readonly #schemas: SchemaDeserializer<unknown> | undefined
  readonly #formats = { key: '', value: '' }
  /** The format of each part and schema id. Undefined if the registry has not given it. */
  readonly #formatOfId = new Map<string, string | undefined>()

  constructor(session: Session) {
    this.#masks = masksFor(session)
    this.#registry = session.user.clients.registry
    const options = {
      validate: false,
      bigints: true,
      unknownFields: 'drop',
      rules: WITHOUT_KEYS,
    } as const
    this.#schemas =
      this.#registry &&
      schemaDeserializer(this.#registry, undefined, options, compileDisplayDecoder)
  }

  /** The line of a record, after those of the formats that have changed. */
  async print({ topic, partition }: Cursor, record: BoundedRecord): Promise<string[]> {
    const rules = await this.#masks.ofRecord(topic, record.headers)
    const lines: string[] = []
    const texts = { key: '<null>', value: record.overLimit ?? '<null>' }
    for (const part of ['key', 'value'] as const) {
      const bytes = record[part]
      const guess = bytes && ((await this.#decode(topic, part, record)) ?? guessFormat(bytes))
      const format = guess?.format ?? (this.#formats[part] || 'unknown, since it is null')
      if (format !== this.#formats[part])
        lines.push(`${part === 'key' ? 'Key' : 'Value'} format: ${(this.#formats[part] = format)}`)
      if (guess === null) continue
      const shown = rules.length === 0 ? guess.text : maskData(rules, guess.data, part)
      texts[part] = typeof shown === 'string' ? shown : printJson(shown)
    }
    const line = `rowtime: ${printTime(record.timestamp)}, key: ${texts.key}, value: ${texts.value}`
    return [...lines, `${line}, partition: ${partition}`]
  }

  async #decode(topic: string, part: 'key' | 'value', record: BoundedRecord) {
    const bytes = record[part]
    const framing = readFraming(bytes, part, record.headers)
    if (bytes === null || framing === undefined) return undefined
    if (framing.id === undefined)
      return framing.isPlainJson
        ? undefined
        : { ...rawBytes(bytes), format: `unknown. ${framing.message}` }
    if (this.#schemas === undefined) return undefined
    const { id } = framing
    const key = `${part} ${id}`
    if (!this.#formatOfId.has(key) && this.#formatOfId.size < 1000) {
      const registry = this.#registry
      // As for the deserializer, the subject can lead to another context.
      const request =
        typeof id === 'string'
          ? registry?.schemaByGuid(id)
          : registry?.schemaById(id, `${topic}-${part}`).catch(() => registry.schemaById(id))
      const schema = await request?.catch(() => undefined)
      this.#formatOfId.set(key, schema && (FORMAT_OF_SCHEMA[schema.schemaType ?? ''] ?? 'AVRO'))
    }
    const format = this.#formatOfId.get(key)
    if (format === undefined) return undefined
    const context = { topic, isKey: part === 'key', headers: record.headers }
    try {
      await this.#schemas.prepare(bytes, context)
      const data = this.#schemas(bytes, context)
      return { format, text: printJson(data), data }
    } catch {
      return undefined
    }
  }
}

function guessFormat(bytes: Buffer): Guess {
  const text = isUtf8(bytes) ? bytes.toString() : undefined
  if (text !== undefined && !/[^\P{Cc}\t\r\n]/u.test(text)) {
    const json = unlessThrown(() => parseJson(text))
    // A record takes one line.
    const line = text.replaceAll('\n', '\\n').replaceAll('\r', '\\r')
    const format = json === undefined ? 'KAFKA_STRING' : 'JSON or KAFKA_STRING'
    return { format, text: line, data: json ?? line }
  }
  const number = (format: string, data: number | bigint) => ({ format, text: String(data), data })
  if (bytes.length === 4) return number('KAFKA_INT', bytes.readInt32BE())
  if (bytes.length === 8) return number('KAFKA_BIGINT or KAFKA_DOUBLE', bytes.readBigInt64BE())
  return rawBytes(bytes)
}

function rawBytes(bytes: Buffer): Guess {
  const escape = (byte: string): string =>
    `\\x${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
  const escaped = bytes.toString('latin1').replaceAll(/[^ -~]/g, escape)
  return { format: 'unknown', text: escaped, data: undefined }
}

/** Such as `2022/03/18 15:53:22.989 Z`. */
function printTime(timestamp: number): string {
  const iso = timestamp < 0 ? undefined : unlessThrown(() => new Date(timestamp).toISOString())
  return iso?.replaceAll('-', '/').replace('T', ' ').replace('Z', ' Z') ?? 'N/A'
}
