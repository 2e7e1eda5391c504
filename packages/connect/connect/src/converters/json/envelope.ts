import { isUtf8 } from 'node:buffer'
import { DataError } from '../../data/errors.ts'
import type { Schema } from '../../data/schema.ts'
import type { SchemaAndValue } from '../../data/value.ts'
import { JsonCursor, malformed, OBJECT_END } from './cursor.ts'
import { jsonReader } from './reader.ts'
import type { JsonReader, ReadOptions } from './reader.ts'
import { schemaFromJson } from './schema-text.ts'

const MAX_PREFIXES = 8

interface KnownSchema {
  readonly schema: Schema | null
  readonly read: JsonReader
}

export function cursorAt(bytes: Buffer, start = 0): JsonCursor {
  const text = bytes.toString(undefined, start)
  if (text.includes('\ufffd') && !isUtf8(bytes)) throw malformed('The JSON text is not UTF-8')
  const cursor = new JsonCursor(text)
  if (start === 0) cursor.accept('\ufeff')
  return cursor
}

/**
 * Reads `{"schema":…,"payload":…}`. The schema is most of a record and rarely changes, so its bytes
 * are compared instead of parsed.
 */
export class EnvelopeReader {
  readonly #cacheSize: number
  readonly #options: ReadOptions
  readonly #byText = new Map<string, KnownSchema>()
  /** What came before the payload in recent records, the latest first. */
  #prefixes: (KnownSchema & { readonly prefix: Buffer })[] = []

  constructor(cacheSize: number, options: ReadOptions) {
    this.#cacheSize = cacheSize
    this.#options = options
  }

  read(bytes: Buffer): SchemaAndValue {
    for (const { prefix, schema, read } of this.#prefixes) {
      if (bytes.length <= prefix.length || prefix.compare(bytes, 0, prefix.length) !== 0) continue
      const cursor = cursorAt(bytes, prefix.length)
      const value = read(cursor)
      if (cursor.peek() === OBJECT_END) return { schema, value }
    }
    return this.#readWhole(cursorAt(bytes))
  }

  #readWhole(cursor: JsonCursor): SchemaAndValue {
    const members = cursor.peek() < 0 ? new Map<string, string>() : cursor.members()
    const [schemaText, payload] = [members.get('schema'), members.get('payload')]
    if (schemaText === undefined || payload === undefined || members.size > 2)
      throw new DataError(
        'JsonConverter with schemas.enable requires "schema" and "payload" fields and may not contain additional fields. ' +
          'If you are trying to deserialize plain JSON data, set schemas.enable=false in your converter configuration.',
      )
    const known = this.#parseSchema(schemaText)
    const prefix = [
      `{"schema":${schemaText},"payload":`,
      `{"schema": ${schemaText}, "payload":`,
    ].find((form) => cursor.text.startsWith(form))
    if (prefix !== undefined)
      this.#prefixes = [{ ...known, prefix: Buffer.from(prefix) }, ...this.#prefixes].slice(
        0,
        MAX_PREFIXES,
      )
    return { schema: known.schema, value: known.read(new JsonCursor(payload)) }
  }

  #parseSchema(text: string): KnownSchema {
    let known = this.#byText.get(text)
    if (known === undefined) {
      // A slice would keep the text of its whole record in the cache.
      const copy = Buffer.from(text).toString()
      const schema = schemaFromJson(copy, this.#options)
      if (this.#byText.size >= this.#cacheSize) this.#byText.clear()
      this.#byText.set(copy, (known = { schema, read: jsonReader(schema, this.#options) }))
    }
    return known
  }
}
