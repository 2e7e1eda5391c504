import { encodeSchemaId } from '@samsa/protocol'
import { compileEncoder, compileKeyOrder, valueOfJson } from '@samsa/schema'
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
  stored: SchemaInfo & { readonly id: number; readonly subject?: string | undefined },
  options: {
    readonly message?: string | undefined
    /** Keys get the order that serializers give them. By default the subject's name decides. */
    readonly isKey?: boolean
    readonly ignoreRules?: boolean | undefined
    readonly rulesWayOut?: string
  } = {},
): Promise<(json: unknown) => Buffer> {
  const {
    message,
    ignoreRules = false,
    rulesWayOut,
    isKey = stored.subject?.endsWith('-key'),
  } = options
  if (!ignoreRules) rejectRules(stored, 'WRITE', rulesWayOut)
  const schema = await parseStored(registry, stored)
  const { encode, indexes } = compileEncoder(schema, { message, bigints: true })
  const prefix = Buffer.concat([encodeSchemaId(stored.id), indexes])
  const order = isKey === true ? compileKeyOrder(schema) : (value: unknown) => value
  return (json) => encode(order(valueOfJson(schema, json, message)), prefix)
}
