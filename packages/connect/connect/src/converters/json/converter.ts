import { messageOf } from '@samsa/stdx'
import { checkJsonSize, MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import type { HeaderConverter } from '../../api/converter.ts'
import { setting } from '../../api/settings.ts'
import { valid } from '../../api/valid.ts'
import { DataError, LossError } from '../../data/errors.ts'
import { perSchema } from '../../data/schema.ts'
import type { Schema } from '../../data/schema.ts'
import type { SchemaAndValue } from '../../data/value.ts'
import { NOTHING, universalConverter } from '../plugin.ts'
import { cursorAt, EnvelopeReader } from './envelope.ts'
import { lossSettings, parseLosses } from './loss-settings.ts'
import { JsonOutput } from './output.ts'
import { jsonReader } from './reader.ts'
import type { ReadOptions } from './reader.ts'
import { schemaFromJson, schemaToJson } from './schema-text.ts'
import { writeJson } from './writer.ts'
import type { JsonOptions } from './writer.ts'

const PREFIX_WITHOUT_SCHEMA = Buffer.from('{"schema":null,"payload":')

const schemas = { group: 'Schemas', importance: 'HIGH', width: 'MEDIUM' } as const
const serialization = { group: 'Serialization', importance: 'LOW', width: 'MEDIUM' } as const

const settings = {
  'schemas.enable': setting.boolean({
    default: true,
    doc: 'Whether each record is an envelope of `schema` and `payload`.',
    ...schemas,
    order: 0,
    displayName: 'Enable Schemas',
  }),
  'schemas.cache.size': setting.int({
    default: 1000,
    doc: 'How many parsed schemas are kept.',
    ...schemas,
    order: 1,
    displayName: 'Schema Cache Size',
  }),
  'schema.content': setting.string({
    default: null,
    doc: 'The schema with which a sink reads records that have no envelope (KIP-1054). It needs `schemas.enable=true`.',
    ...schemas,
    order: 2,
    displayName: 'Schema Content',
  }),
  'decimal.format': setting.choice(['BASE64', 'NUMERIC'], {
    default: 'BASE64',
    valid: valid.oneOfIgnoringCase('NUMERIC', 'BASE64'),
    recommended: [],
    doc: 'How decimals are written. Both forms are read.',
    ...serialization,
    order: 0,
    displayName: 'Decimal Format',
  }),
  'replace.null.with.default': setting.boolean({
    default: false,
    doc: 'Whether null in an optional field becomes its default.',
    ...serialization,
    order: 1,
    displayName: 'Replace null with default',
  }),
  ...lossSettings,
}

export const jsonConverter = universalConverter('json.JsonConverter', settings, (config) => {
  const {
    'schemas.enable': enveloped,
    'schema.content': content,
    'replace.null.with.default': useDefaults,
  } = config
  const options = { decimalFormat: config['decimal.format'], useDefaults, ...parseLosses(config) }
  const fixedSchema = content ? schemaFromJson(content, options) : null
  const envelopes =
    enveloped && fixedSchema === null
      ? new EnvelopeReader(config['schemas.cache.size'], options)
      : undefined
  const readBare = bareReader(enveloped ? fixedSchema : null, options)
  return {
    read(bytes) {
      if (bytes === null) return NOTHING
      if (bytes.length > MAX_PROCESSED_ELEMENTS) checkSize(bytes)
      return envelopes?.read(bytes) ?? readBare(bytes)
    },
    write: documentWriter(enveloped, options),
  }
})

function checkSize(bytes: Buffer): void {
  try {
    checkJsonSize(bytes.toString('latin1'), MAX_PROCESSED_ELEMENTS)
  } catch (cause) {
    throw new DataError(`The JSON is ${messageOf(cause)}`, { cause })
  }
}

function documentWriter(enveloped: boolean, options: JsonOptions): HeaderConverter['write'] {
  const prefixOf = perSchema((schema) =>
    Buffer.from(`{"schema":${schemaToJson(schema, options)},"payload":`),
  )
  const out = new JsonOutput()
  return (schema, value) => {
    if (schema === null && value === null) return null
    out.clear()
    if (enveloped) out.encoded(schema === null ? PREFIX_WITHOUT_SCHEMA : prefixOf(schema))
    writeJson(out, schema, value, options)
    if (enveloped) out.ascii('}')
    return out.view()
  }
}

function bareReader(
  schema: Schema | null,
  options: ReadOptions,
): (bytes: Buffer) => SchemaAndValue {
  const read = jsonReader(schema, options)
  return (bytes) => {
    const cursor = cursorAt(bytes)
    if (schema === null && cursor.peek() < 0) return NOTHING
    const value = read(cursor)
    if (cursor.peek() < 0) return { schema, value }
    throw new LossError(
      'The record has more than one JSON value: send one in each record, or use StringConverter',
    )
  }
}
