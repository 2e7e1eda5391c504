import { CLOSE_BRACE, JsonScanner, OPEN_BRACE } from './scanner.ts'
import type { JsonDialect } from './scanner.ts'

const MAX_PREFIXES = 8
/** Of the texts of all cached schemas. */
const MAX_CACHED_LENGTH = 16 * 1024 * 1024

type ReadPayload<T> = (json: JsonScanner) => T

interface EnvelopeOptions<T> {
  readonly dialect: JsonDialect
  /** How many compiled schemas are kept. */
  readonly cacheSize: number
  /** Gets the JSON of the member `schema`. Returns undefined if that is no schema. */
  readonly compile: (schema: string) => ReadPayload<T> | undefined
  /** May throw an error of its own for text after the envelope. */
  readonly checkEnd?: (json: JsonScanner) => void
}

/**
 * Reads `{"schema":…,"payload":…}`, as Connect's JsonConverter writes it. The schema is most of a
 * record and rarely changes, so its bytes are compared instead of parsed.
 */
export class EnvelopeReader<T> {
  readonly #options: EnvelopeOptions<T>
  readonly #bySchema = new Map<string, ReadPayload<T> | undefined>()
  #cachedLength = 0
  /** What came before the payload in recent records, the latest first. */
  #prefixes: { readonly prefix: Buffer; readonly read: ReadPayload<T> }[] = []

  constructor(options: EnvelopeOptions<T>) {
    this.#options = options
  }

  /** Returns undefined unless `bytes[start, end)` is an object of only a schema and a payload. */
  read(bytes: Buffer, start: number, end: number): T | undefined {
    const json = new JsonScanner(bytes, this.#options.dialect, start, end)
    for (const { prefix, read } of this.#prefixes) {
      json.at = start + prefix.length
      if (json.at >= end || prefix.compare(bytes, start, json.at) !== 0) continue
      try {
        const value = read(json)
        if (json.next(CLOSE_BRACE)) break
        json.finish()
        return value
      } catch {
        // The error counts only if the rest of the record makes it an envelope.
        break
      }
    }
    json.at = start
    return this.#readWhole(json)
  }

  #readWhole(json: JsonScanner): T | undefined {
    const { bytes, at: start } = json
    if (json.peek() !== OPEN_BRACE) return undefined
    let schema: string | undefined
    let payloadAt = -1
    let name = ''
    for (let more = json.open(CLOSE_BRACE); more; more = json.next(CLOSE_BRACE)) {
      name = json.name()
      const { at } = json
      json.skip()
      if (name === 'schema') schema = bytes.utf8Slice(at, json.at)
      else if (name === 'payload') payloadAt = at
      else return undefined
    }
    if (schema === undefined || payloadAt < 0) return undefined
    this.#options.checkEnd?.(json)
    json.finish()
    const read = this.#compile(schema)
    if (read === undefined) return undefined
    json.at = payloadAt
    const value = read(json)
    if (name === 'payload') {
      const prefix = Buffer.from(bytes.subarray(start, payloadAt))
      this.#prefixes = [{ prefix, read }, ...this.#prefixes].slice(0, MAX_PREFIXES)
    }
    return value
  }

  #compile(schema: string): ReadPayload<T> | undefined {
    if (this.#bySchema.has(schema)) return this.#bySchema.get(schema)
    const read = this.#options.compile(schema)
    if (this.#bySchema.size >= this.#options.cacheSize || this.#cachedLength > MAX_CACHED_LENGTH) {
      this.#bySchema.clear()
      this.#cachedLength = 0
    }
    this.#bySchema.set(schema, read)
    this.#cachedLength += schema.length
    return read
  }
}
