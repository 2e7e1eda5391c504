// Protobuf without a registry: the record is the bare message, and its schema is in a folder of
// .proto files.
import { readdir, readFile } from 'node:fs/promises'
import { join, sep } from 'node:path'
import {
  compileDecoder,
  compileEncoder,
  parseSchemaFiles,
  protoMessages,
  valueOfJson,
} from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { DISPLAY_LIMITS } from '@samsa/values'
import { fieldsOfSchema } from './field-types.ts'
import type { MessageNames, Plugin, TypedCodec } from './plugins.ts'

/** Rejects if a file is invalid, or if none has the message. */
export async function protoPlugin(folder: string, { key, value }: MessageNames): Promise<Plugin> {
  const texts = new Map<string, string>()
  for (const path of await readdir(folder, { recursive: true }))
    if (path.endsWith('.proto'))
      texts.set(path.replaceAll(sep, '/'), await readFile(join(folder, path), 'utf8'))
  const schemas = [...parseSchemaFiles(texts).values()]
  return {
    ...(key && { key: buildCodec(schemas, key) }),
    ...(value && { value: buildCodec(schemas, value) }),
  }
}

function buildCodec(schemas: readonly Schema[], message: string): TypedCodec {
  const schema = schemas.find(
    (candidate) =>
      candidate.type === 'PROTOBUF' &&
      protoMessages(candidate).some(({ name }) => `${message}.`.startsWith(`${name}.`)),
  )
  if (schema === undefined)
    throw new Error(`no file has the message ${message}. The name must include the package`)
  const { encode, indexes } = compileEncoder(schema, { message })
  const decode = compileDecoder(schema, { jsonForms: true, maxElements: DISPLAY_LIMITS.elements })
  return {
    fields: fieldsOfSchema(schema, message),
    decode: (bytes) => decode(bytes, 0, indexes),
    encode: (data) => encode(valueOfJson(schema, data, message)),
  }
}
