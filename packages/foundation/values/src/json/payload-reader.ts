import { unlessThrown } from '@samsa/stdx'
import { connectJsonType } from '../types/connect-json.ts'
import type { DataType } from '../types/data-type.ts'
import { EnvelopeReader } from './envelope-reader.ts'
import { parseJsonDigits } from './lossless-json.ts'

const MAX_SCHEMAS = 100
const START = /^\s*\{\s*"(schema|payload)"/

/**
 * Returns a reader of Connect's JSON with a schema, for callers that want the parsed payload.
 * `compile` runs once for each schema. The reader returns undefined for all other bytes.
 */
export function payloadReader<T>(
  compile: (type: DataType) => T,
): (bytes: Buffer) => { readonly compiled: T; readonly payload: unknown } | undefined {
  const envelopes = new EnvelopeReader({
    dialect: {},
    cacheSize: MAX_SCHEMAS,
    compile(schema) {
      const compiled = compile(connectJsonType(JSON.parse(schema)))
      return (json) => {
        const { at } = json
        json.skip()
        return { compiled, payload: parseJsonDigits(json.bytes.toString('utf8', at, json.at)) }
      }
    },
  })
  return (bytes) =>
    START.test(bytes.toString('latin1', 0, 32))
      ? unlessThrown(() => envelopes.read(bytes, 0, bytes.length))
      : undefined
}
