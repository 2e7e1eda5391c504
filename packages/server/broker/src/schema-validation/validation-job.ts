// Validates a batch in a worker. Only workers import this module, so the event loop never loads,
// parses or compiles a schema.
import { RecordBatch } from '@samsa/protocol'
import type { SchemaId } from '@samsa/protocol'
import {
  compileDecoder,
  InvalidSchemaError,
  InvalidValueError,
  parseSchema,
  recordNameOfPayload,
} from '@samsa/schema'
import type { Decoder, Schema } from '@samsa/schema'
import { present, setNewest } from '@samsa/stdx'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { checkBatch } from './batch-check.ts'
import type { BatchRules, DeepCheck, RegistrySchema, SchemaText, Verdict } from './batch-check.ts'

export interface ValidationInput extends BatchRules {
  readonly records: Uint8Array
  readonly schemas: ReadonlyMap<SchemaId, RegistrySchema>
}

interface Compiled {
  readonly schema: Schema
  decode?: Decoder
}

const MAX_COMPILED = 1000
const MAX_DECOMPRESSED_BYTES = 64 * 1024 * 1024
/** A decoded value can take dozens of times the memory of its bytes. */
const MAX_PAYLOAD_BYTES = 8 * 1024 * 1024

const compiled = new Map<string, Compiled>()

export default function validateBatch(input: ValidationInput): Verdict {
  const { records, schemas } = input
  const batch = new RecordBatch(records, 0)
  const cursor = batch.cursor({ maxDecompressedBytes: MAX_DECOMPRESSED_BYTES })
  return checkBatch(cursor, input, (id) => schemas.get(id), deepCheck())
}

function deepCheck(): DeepCheck {
  // Avoids comparing the long texts for each record.
  const used = new Map<RegistrySchema, Compiled>()
  return (stored, { level, strategy }, { bytes, start, indexes }) => {
    try {
      let entry = used.get(stored)
      if (entry === undefined) used.set(stored, (entry = compileSchemas(stored.texts)))
      if (level === 'payload') {
        if (bytes.length > MAX_PAYLOAD_BYTES)
          return { problem: `the broker validates at most ${MAX_PAYLOAD_BYTES} bytes` }
        entry.decode ??= compileDecoder(entry.schema, {
          strict: true,
          logicalTypes: false,
          maxElements: MAX_PROCESSED_ELEMENTS,
        })
        entry.decode(bytes, start, indexes)
      }
      if (strategy === 'topic') return {}
      const recordName = recordNameOfPayload(entry.schema, indexes ?? bytes.subarray(start))
      return recordName === undefined
        ? { problem: 'the schema has no record name' }
        : { recordName }
    } catch (error) {
      // A RangeError is a JSON value that is too deep for the stack.
      if (
        error instanceof InvalidValueError ||
        error instanceof InvalidSchemaError ||
        error instanceof RangeError
      )
        return { problem: error.message }
      throw error
    }
  }
}

function compileSchemas(texts: string): Compiled {
  const entry = compiled.get(texts) ?? { schema: parse(JSON.parse(texts)) }
  if (!compiled.has(texts)) setNewest(compiled, texts, entry, MAX_COMPILED)
  return entry
}

function parse(texts: readonly SchemaText[]): Schema {
  const schemas: Schema[] = []
  for (const { type, text, references } of texts) {
    const resolved = references.map(({ name, index }) => ({
      name,
      schema: present(schemas[index], 'a reference comes before its user'),
    }))
    schemas.push(parseSchema({ type, text, references: resolved }, { validate: false }))
  }
  return present(schemas.at(-1), 'a registered schema has a definition')
}
