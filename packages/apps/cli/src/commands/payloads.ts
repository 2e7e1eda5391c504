// Keys and values that are not text, for `samsa consume` and `samsa produce`.
import { offsetsFor, PartitionReader } from '@samsa/client'
import type { Cluster, DeserializerContext } from '@samsa/client'
import { endsWithin } from '@samsa/ports'
import { RECORD_LIMITS, readFraming } from '@samsa/protocol'
import type { Record } from '@samsa/protocol'
import type { SchemaDeserializer } from '@samsa/serde'
import { asError, messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { DecodeLimitError, parseJsonDigits, printJson } from '@samsa/values'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { DEFAULT_BOOTSTRAP } from '../options.ts'
import type { PayloadFormat } from '../options.ts'

const MAX_FAILURES = 10

export interface PayloadOptions extends ConnectionOptions {
  readonly keyFormat?: PayloadFormat
  readonly valueFormat?: PayloadFormat
  readonly keyMessage?: string
  readonly valueMessage?: string
  readonly registry?: string
  readonly ignoreRules?: boolean
}

export type Shown = Pick<Record, 'key' | 'value' | 'offset' | 'timestamp' | 'headers'>
type Part = 'key' | 'value'

/** How long `produce` may look at the records of a topic. */
const PEEK_MS = 2000

/** Big-endian, as Kafka's serializers write them. */
const NUMBERS = {
  int32: {
    length: 4,
    read: (bytes: Buffer) => bytes.readInt32BE(),
    write: (to: Buffer, text: string) => to.writeInt32BE(Number(whole(text))),
  },
  int64: {
    length: 8,
    read: (bytes: Buffer) => bytes.readBigInt64BE(),
    write: (to: Buffer, text: string) => to.writeBigInt64BE(whole(text)),
  },
  double: {
    length: 8,
    read: (bytes: Buffer) => bytes.readDoubleBE(),
    write: (to: Buffer, text: string) => to.writeDoubleBE(real(text)),
  },
}

/**
 * Turns keys and values into text. A part without a format is decoded if it has a schema id or is a
 * small int64, as Streams writes a count.
 */
export class PayloadReader {
  readonly #terminal: Terminal
  readonly #topic: string
  readonly #options: PayloadOptions
  #deserializer: Promise<SchemaDeserializer<unknown>> | undefined
  /** After one failure of the registry, no further guess waits for it. */
  readonly #guessesSchemas = { key: true, value: true }
  /** In a row. Binary values may only look as if they had a schema id. */
  readonly #failures = { key: 0, value: 0 }
  #hasReportedFraming = false

  constructor(terminal: Terminal, topic: string, options: PayloadOptions) {
    this.#terminal = terminal
    this.#topic = topic
    this.#options = options
  }

  async read(record: Shown, partition: number): Promise<Shown> {
    const { offset, timestamp, headers } = record
    return {
      offset,
      timestamp,
      headers,
      key: await this.#text(record, 'key', partition),
      value: await this.#text(record, 'value', partition),
    }
  }

  async #text(record: Shown, part: Part, partition: number): Promise<Buffer | null> {
    const bytes = record[part]
    const given = this.#options[`${part}Format`]
    const format = bytes === null ? 'bytes' : (given ?? guessedFormat(record, part))
    const isGuessedSchema = given === undefined && format === 'schema'
    if (isGuessedSchema && !this.#guessesSchemas[part]) return bytes
    if (bytes === null || format === 'bytes') return bytes
    const framing = format === 'schema' ? readFraming(bytes, part, record.headers) : undefined
    const isForeign = framing !== undefined && framing.id === undefined
    try {
      if (isForeign) throw new Error(framing.message)
      if (format === 'hex') return Buffer.from(bytes.toString('hex'))
      if (format === 'schema')
        return Buffer.from(
          printJson(
            await this.#decode(bytes, {
              topic: this.#topic,
              isKey: part === 'key',
              headers: record.headers,
            }),
          ),
        )
      const { length, read } = NUMBERS[format]
      if (bytes.length !== length)
        throw new Error(`it has ${bytes.length} bytes instead of ${length}`)
      return Buffer.from(String(read(bytes)))
    } catch (error) {
      const problem = `The ${part} at offset ${record.offset} of ${this.#topic}-${partition} cannot be read as ${format}: ${messageOf(error)}`
      if (DecodeLimitError.in(error) !== undefined) {
        this.#terminal.err(`${problem}. It is printed as it is.\n`)
        return bytes
      }
      if (given !== undefined) throw new CommandError(problem)
      // By their names, because the package is loaded on demand.
      const isOfRecord = /^(UnknownSchema|InvalidValue|Rule)Error$/.test(asError(error).name)
      if (isForeign || (isOfRecord && ++this.#failures[part] < MAX_FAILURES)) {
        if (!this.#hasReportedFraming) this.#terminal.err(`${problem}. It is printed as it is.\n`)
        this.#hasReportedFraming = true
        return bytes
      }
      this.#guessesSchemas[part] = false
      this.#terminal.err(
        `${problem}. The ${part}s are printed as they are; --${part}-format chooses a format.\n`,
      )
      return bytes
    }
  }

  async #decode(bytes: Buffer, context: DeserializerContext): Promise<unknown> {
    this.#deserializer ??= Promise.all([
      import('@samsa/serde'),
      import('@samsa/schema'),
      openRegistry(this.#options),
      clientProperties(this.#options),
    ]).then(
      ([{ parseRuleSettings, schemaDeserializer }, { compileDisplayDecoder }, registry, file]) =>
        schemaDeserializer(
          registry,
          undefined,
          {
            validate: false,
            bigints: true,
            unknownFields: 'drop',
            ignoreRules: this.#options.ignoreRules,
            rules: parseRuleSettings(file),
          },
          compileDisplayDecoder,
        ),
    )
    const value = await (await this.#deserializer).read(bytes, context)
    this.#failures[context.isKey ? 'key' : 'value'] = 0
    return value
  }
}

/** No schema has the id 0, so five zero bytes begin a number. */
export function guessedFormat(record: Shown, part: Part): PayloadFormat {
  const bytes = record[part]
  if (bytes === null) return 'bytes'
  if (bytes.length === 8 && bytes.readUIntBE(0, 5) === 0) return 'int64'
  const framing = readFraming(bytes, part, record.headers)
  const isPlain = framing === undefined || (framing.id === undefined && framing.isPlainJson)
  return isPlain ? 'bytes' : 'schema'
}

/**
 * Returns a function from text to the bytes of the part's format. `schema` takes JSON, and writes
 * it with the latest version of the topic's subject. It is the default if there is such a subject.
 */
export async function payloadWriter(
  cluster: Cluster,
  topic: string,
  part: Part,
  options: PayloadOptions,
): Promise<(text: Uint8Array) => Uint8Array> {
  const given = options[`${part}Format`]
  const format = given ?? ((await hasSchema(cluster, topic, part, options)) ? 'schema' : 'bytes')
  const subject = `${topic}-${part}`
  const { encode, messages = [] } =
    format === 'schema'
      ? await schemaWriter(subject, options[`${part}Message`], options)
      : { encode: format === 'bytes' ? undefined : plainWriter(format) }
  if (options[`${part}Message`] !== undefined && messages.length === 0)
    throw new CommandError(
      `--${part}-message needs a Protobuf schema in ${subject}, and the format schema`,
    )
  if (encode === undefined) return (bytes) => bytes
  const choice =
    messages.length > 1 ? `. --${part}-message chooses one of ${messages.join(', ')}` : ''
  const advice =
    given === undefined ? `. It must be JSON that fits ${subject}. ${wayOut(part)}` : ''
  return (bytes) => {
    const text = Buffer.from(bytes).toString()
    try {
      return encode(text.trim())
    } catch (error) {
      throw new CommandError(
        `The ${part} '${text.slice(0, 80)}' cannot be written as ${format}: ${messageOf(error)}${choice}${advice}`,
      )
    }
  }
}

function wayOut(part: Part): string {
  return `--${part}-format bytes writes the ${part}s as they are`
}

/**
 * Many clusters have no registry. So it is an error that none responds only if `--registry` names
 * one, or if the topic's records have schema ids.
 */
async function hasSchema(
  cluster: Cluster,
  topic: string,
  part: Part,
  options: PayloadOptions,
): Promise<boolean> {
  try {
    return await hasSubject(`${topic}-${part}`, options)
  } catch (error) {
    if (options.registry === undefined) {
      // A producer need not have the right to read.
      const hasId = endsWithSchemaId(cluster, topic, part).catch(() => false)
      if (!(await endsWithin(cluster.world.clock, PEEK_MS, hasId)) || !(await hasId)) return false
    }
    throw new CommandError(
      `The subject ${topic}-${part} cannot be looked up. ${messageOf(error)}. ${wayOut(part)}`,
    )
  }
}

async function hasSubject(subject: string, options: PayloadOptions): Promise<boolean> {
  const registry = await openRegistry(options, options.registry === undefined ? 0 : undefined)
  const { unlessMissing } = await import('@samsa/serde')
  return (await unlessMissing(registry.versions(subject))) !== undefined
}

/** A typed consumer rejects a record without a key if keys have a schema. Others accept it. */
export async function warnOfKeySchema(
  terminal: Terminal,
  topic: string,
  options: PayloadOptions,
): Promise<void> {
  if (await hasSubject(`${topic}-key`, options).catch(() => false))
    terminal.err(`There is a schema ${topic}-key, but without --key-separator all keys are null.\n`)
}

/** Looks at the end of the longest partition. Its last offset may be a transaction's marker. */
async function endsWithSchemaId(cluster: Cluster, topic: string, part: Part): Promise<boolean> {
  const partitions = (await cluster.topic(topic)).partitions.map(({ partition }) => partition)
  const ends = await offsetsFor(cluster, topic, partitions, 'latest', 0)
  const [partition, end] = [...ends].reduce((one, other) => (other[1] > one[1] ? other : one))
  if (end === 0) return false
  const reader = new PartitionReader(cluster)
  await reader.assign([{ topic, partition, offset: Math.max(0, end - 2) }])
  for (const batch of await reader.poll())
    for (const record of batch.boundedRecords(RECORD_LIMITS.batchBytes))
      if (guessedFormat(record, part) === 'schema') return true
  return false
}

function plainWriter(format: 'hex' | keyof typeof NUMBERS): (text: string) => Buffer {
  return (text) => {
    if (format === 'hex')
      return Buffer.from(matching(text, /^([\da-f]{2})*$/i, 'pairs of hexadecimal digits'), 'hex')
    const bytes = Buffer.alloc(NUMBERS[format].length)
    NUMBERS[format].write(bytes, text)
    return bytes
  }
}

async function schemaWriter(
  subject: string,
  message: string | undefined,
  options: PayloadOptions,
): Promise<{ encode: (text: string) => Buffer; messages: string[] }> {
  const { jsonWriter, latestInSubject, parseRuleSettings, parseStored } =
    await import('@samsa/serde')
  const { protoMessages } = await import('@samsa/schema')
  const registry = await openRegistry(options)
  const stored = await latestInSubject(registry, subject)
  const write = await jsonWriter(registry, stored, {
    message,
    ignoreRules: options.ignoreRules,
    rules: parseRuleSettings(await clientProperties(options)),
  })
  const schema = await parseStored(registry, stored)
  const messages = schema.type === 'PROTOBUF' ? protoMessages(schema).map(({ name }) => name) : []
  return { encode: (text) => write(parseJsonDigits(text)), messages }
}

/**
 * The default registry belongs to the default cluster. For another cluster its ids would name the
 * wrong schemas.
 */
async function openRegistry(options: PayloadOptions, maxRetries?: number) {
  const { 'bootstrap.servers': servers = '', 'schema.registry.url': inFile } =
    await clientProperties(options)
  if (
    (options.registry ?? inFile) === undefined &&
    !servers.replaceAll('localhost', '127.0.0.1').split(',').includes(DEFAULT_BOOTSTRAP)
  )
    throw new CommandError(
      `The schema registry of ${servers} is not known: name it with --registry`,
    )
  return await (
    await import('../schemas/registry-connection.ts')
  ).registryClient(options, maxRetries)
}

function whole(text: string): bigint {
  return BigInt(matching(text, /^-?\d+$/, 'a whole number'))
}

function real(text: string): number {
  return Number(matching(text, /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i, 'a number'))
}

function matching(text: string, pattern: RegExp, expected: string): string {
  if (!pattern.test(text)) throw new Error(`expected ${expected}`)
  return text
}
