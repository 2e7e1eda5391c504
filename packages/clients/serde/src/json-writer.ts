import { encodeSchemaId } from '@samsa/protocol'
import { compileEncoder, valueOfJson } from '@samsa/schema'
import type { SchemaRegistryClient } from './registry-client.ts'
import type { SchemaInfo } from './registry-entities.ts'
import { rejectRules } from './rules.ts'
import { parseStored } from './stored-schemas.ts'

/**
 * For tools whose input is JSON. Resolves to a function that writes a parsed JSON value with a
 * registry's schema, after its id, or throws an InvalidValueError. Bytes are given as base64, and
 * times in ISO 8601. A schema with rules is rejected, in an error that ends with `rulesWayOut`.
 */
export async function jsonWriter(
  registry: SchemaRegistryClient,
  stored: SchemaInfo & { readonly id: number },
  options: {
    readonly message?: string | undefined
    readonly ignoreRules?: boolean | undefined
    readonly rulesWayOut?: string
  } = {},
): Promise<(json: unknown) => Buffer> {
  const { message, ignoreRules = false, rulesWayOut } = options
  if (!ignoreRules) rejectRules(stored, 'WRITE', rulesWayOut)
  const schema = await parseStored(registry, stored)
  const { encode, indexes } = compileEncoder(schema, { message, bigints: true })
  const prefix = Buffer.concat([encodeSchemaId(stored.id), indexes])
  return (json) => encode(valueOfJson(schema, json, message), prefix)
}
