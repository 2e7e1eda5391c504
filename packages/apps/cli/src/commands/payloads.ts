// Keys and values that are not text, for `samsa consume` and `samsa produce`.
import type { DeserializerContext } from '@samsa/client'
import { encodeSchemaId, readSchemaId, SCHEMA_ID_HEADERS } from '@samsa/protocol'
import type { Record } from '@samsa/protocol'
import type { SchemaDeserializer } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { DecodeLimitError, parseJson, printJson } from '@samsa/values'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { DEFAULT_BOOTSTRAP } from '../options.ts'
import type { PayloadFormat } from '../options.ts'

export interface PayloadOptions extends ConnectionOptions {
  readonly keyFormat?: PayloadFormat
  readonly valueFormat?: PayloadFormat
  readonly registry?: string
  readonly ignoreRules?: boolean
}

export type Shown = Pick<Record, 'key' | 'value' | 'offset' | 'timestamp' | 'headers'>
type Part = 'key' | 'value'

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
  /** After one failure no further guess waits for the registry. */
  readonly #guessesSchemas = { key: true, value: true }

  constructor(terminal: Terminal, topic: string, options: PayloadOptions) {
    this.#terminal = terminal
    this.#topic = topic
    this.#options = options
  }

  async read(record: Shown): Promise<Shown> {
    const { offset, timestamp, headers } = record
    return {
      offset,
      timestamp,
      headers,
      key: await this.#text(record, 'key'),
      value: await this.#text(record, 'value'),
    }
  }

  async #text(record: Shown, part: Part): Promise<Buffer | null> {
    const bytes = record[part]
    const given = this.#options[`${part}Format`]
    const format = bytes === null ? 'bytes' : (given ?? guessedFormat(record, part))
    const isGuessedSchema = given === undefined && format === 'schema'
    if (isGuessedSchema && !this.#guessesSchemas[part]) return bytes
    if (bytes === null || format === 'bytes') return bytes
    try {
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
      const reason = messageOf(error).replace('ignoreRules', '--ignore-rules')
      const problem = `The ${part} at offset ${record.offset} cannot be read as ${format}: ${reason}`
      if (DecodeLimitError.in(error) !== undefined) {
        this.#terminal.err(`${problem}. It is printed as it is.\n`)
        return bytes
      }
      if (given !== undefined) throw new CommandError(problem)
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
    ]).then(([{ schemaDeserializer }, { compileDisplayDecoder }, registry]) =>
      schemaDeserializer(
        registry,
        undefined,
        {
          validate: false,
          bigints: true,
          unknownFields: 'drop',
          ignoreRules: this.#options.ignoreRules,
        },
        compileDisplayDecoder,
      ),
    )
    return await (await this.#deserializer).read(bytes, context)
  }
}

/** No schema has the id 0, so five zero bytes begin a number. */
export function guessedFormat(record: Shown, part: Part): PayloadFormat {
  const bytes = record[part]
  if (bytes === null) return 'bytes'
  if (bytes.length === 8 && bytes.readUIntBE(0, 5) === 0) return 'int64'
  const header = record.headers.findLast(({ key }) => key === SCHEMA_ID_HEADERS[part])?.value
  return readSchemaId(header ?? bytes) ? 'schema' : 'bytes'
}

/**
 * Returns a function from text to the bytes of the part's format. `schema` takes JSON, and writes
 * it with the latest version of the topic's subject.
 */
export async function payloadWriter(
  topic: string,
  part: Part,
  options: PayloadOptions,
): Promise<(text: Uint8Array) => Uint8Array> {
  const format = options[`${part}Format`] ?? 'bytes'
  if (format === 'bytes') return (bytes) => bytes
  const encode =
    format === 'schema' ? await schemaWriter(`${topic}-${part}`, options) : plainWriter(format)
  return (bytes) => {
    const text = Buffer.from(bytes).toString()
    try {
      return encode(text.trim())
    } catch (error) {
      throw new CommandError(
        `The ${part} '${text.slice(0, 80)}' cannot be written as ${format}: ${messageOf(error)}`,
      )
    }
  }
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
  options: PayloadOptions,
): Promise<(text: string) => Buffer> {
  const [{ parseStored, rejectRules }, { compileEncoder, valueOfJson }] = await Promise.all([
    import('@samsa/serde'),
    import('@samsa/schema'),
  ])
  const registry = await openRegistry(options)
  const stored = await registry.version(subject)
  if (options.ignoreRules !== true)
    rejectRules(stored, 'WRITE', '--ignore-rules writes without them')
  const schema = await parseStored(registry, stored)
  const { encode, indexes } = compileEncoder(schema, { bigints: true })
  const prefix = Buffer.concat([encodeSchemaId(stored.id), indexes])
  return (text) => encode(valueOfJson(schema, parseJson(text)), prefix)
}

/**
 * The default registry belongs to the default cluster. For another cluster its ids would name the
 * wrong schemas.
 */
async function openRegistry(options: PayloadOptions) {
  const { 'bootstrap.servers': servers = '', 'schema.registry.url': inFile } =
    await clientProperties(options)
  if (
    (options.registry ?? inFile) === undefined &&
    !servers.replaceAll('localhost', '127.0.0.1').split(',').includes(DEFAULT_BOOTSTRAP)
  )
    throw new CommandError(
      `The schema registry of ${servers} is not known: name it with --registry`,
    )
  return await (await import('../schemas/registry-connection.ts')).registryClient(options)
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
