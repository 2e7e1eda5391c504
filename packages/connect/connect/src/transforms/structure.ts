import { ConfigException, invalidValue } from '@samsa/config/value'
import { setting } from '../api/settings.ts'
import { valid } from '../api/valid.ts'
import { checkedStruct, classOf } from '../data/checks.ts'
import { DataError, LossError } from '../data/errors.ts'
import { perSchema } from '../data/schema.ts'
import type { StructSchema } from '../data/schema.ts'
import { Struct, typeOf } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import { compileCaseWarning } from './name-case.ts'
import {
  compileNestingCheck,
  planCopy,
  identityOf,
  keyAndValue,
  nullSettings,
  readField,
  requireMap,
  requireStruct,
  requireStructSchema,
  reshape,
  schemaOf,
  splitPair,
} from './plugin.ts'
import type { FieldPlan } from './plugin.ts'

export const hoistField = keyAndValue(
  'HoistField',
  {
    field: setting.string({
      doc: 'The field of the new struct or map that holds the key or value.',
    }),
  },
  ({ field: name }) => {
    const wrapperOf = perSchema((schema) => schemaOf([{ name, schema }]))
    return (schema, value) => {
      if (schema === null) return { schema, value: new Map([[name, value]]) }
      const wrapper = wrapperOf(schema)
      return { schema: wrapper, value: checkedStruct(wrapper, [value]) }
    }
  },
)

const replaceSettings = {
  exclude: setting.list({
    aliases: ['blacklist'],
    default: [],
    doc: 'The fields to remove, even if `include` names them.',
    valid: valid.listOf({ empty: true }),
  }),
  include: setting.list({
    aliases: ['whitelist'],
    default: [],
    doc: 'The fields to keep. An empty list keeps all.',
    valid: valid.listOf({ empty: true }),
  }),
  renames: setting.list({
    default: [],
    doc: 'Pairs of an old and a new name.',
    valid: {
      text: 'old:new,…',
      check: (_name, { text }) => void parseRenames(text ? text.split(',') : []),
    },
  }),
  ...nullSettings,
}

function setOnce(map: Map<Value, Value>, name: Value, value: Value): void {
  if (map.has(name))
    throw new LossError(`Two fields would get the name ${String(name)}: rename or exclude one`)
  map.set(name, value)
}

function parseRenames(entries: readonly string[]): ReadonlyMap<Value, string> {
  const renames = new Map<Value, string>()
  for (const entry of entries) {
    const [from = '', to, extra] = splitPair(entry)
    if (to === undefined || extra !== undefined)
      throw invalidValue('renames', `[${entries.join(', ')}]`, `Invalid rename mapping: ${entry}`)
    renames.set(from, to)
  }
  return renames
}

export const replaceField = keyAndValue('ReplaceField', replaceSettings, (config, { log }) => {
  const purpose = 'field replacement'
  const [excluded, included] = [new Set<Value>(config.exclude), new Set<Value>(config.include)]
  const keeps = (name: Value): boolean =>
    !excluded.has(name) && (included.size === 0 || included.has(name))
  const renames = parseRenames(config.renames)
  const oldNames = new Map(Array.from(renames, ([from, to]) => [to, String(from)]))
  const planOf = perSchema((schema: StructSchema) => {
    const kept = schema.fields.filter(({ name }) => keeps(name))
    const fields = kept.map((field): FieldPlan => {
      const name = renames.get(field.name) ?? field.name
      // As in Apache Kafka, the target of a rename gets the renamed field's value even if that
      // field is filtered out.
      const source = oldNames.get(name) ?? field
      return {
        name,
        schema: field.schema,
        read: (struct) => readField(struct, source, config['replace.null.with.default']),
      }
    })
    return reshape(fields, identityOf(schema))
  })
  const names = [...config.exclude, ...config.include, ...oldNames.values()]
  const checkNesting = compileNestingCheck(names)
  const warnOfCase = compileCaseWarning('ReplaceField', names, log)
  return (schema, value) => {
    checkNesting(value)
    warnOfCase(value)
    if (value === null) return { schema, value }
    if (schema !== null) {
      const struct = requireStruct(value, purpose)
      return planOf(struct.schema)(struct)
    }
    const kept = new Map<Value, Value>()
    for (const [name, entry] of requireMap(value, purpose))
      if (keeps(name)) setOnce(kept, renames.get(name) ?? name, entry)
    return { schema, value: kept }
  }
})

export const flatten = keyAndValue(
  'Flatten',
  {
    delimiter: setting.string({ default: '.', doc: 'Joins the names of nested fields.' }),
    ...nullSettings,
  },
  ({ delimiter, 'replace.null.with.default': useDefaults }) => {
    const purpose = 'flattening'
    const join = (prefix: string, name: string): string =>
      prefix === '' ? name : prefix + delimiter + name

    function flattenMap(map: Value, prefix: string, flat: Map<Value, Value>): Value {
      for (const [key, value] of requireMap(map, purpose)) {
        if (typeof key !== 'string')
          throw new DataError(`Flatten transformation needs string keys, found: ${classOf(key)}`)
        const [name, type] = [join(prefix, key), typeOf(value)]
        if (type === 'map') flattenMap(value, name, flat)
        else if (value === null || !(value instanceof Date || value instanceof Struct))
          setOnce(flat, name, value)
        else
          throw new DataError(
            `Flatten transformation does not support class ${classOf(value)} for record without schemas (for field ${name}).`,
          )
      }
      return flat
    }

    /**
     * A leaf is optional if any struct above it is, and inherits its part of that struct's default.
     */
    function planLeaves(parent: FieldPlan): FieldPlan[] {
      const { name, schema } = parent
      if (schema.type === 'map')
        throw new DataError(
          `Flatten transformation does not support MAP for record with schemas (for field ${name}).`,
        )
      if (schema.type !== 'struct') return [parent]
      return schema.fields.flatMap((field) => {
        const from = (value?: Value): Value =>
          value instanceof Struct
            ? readField(value, field, useDefaults && field.schema.type !== 'struct')
            : null
        const defaultValue = field.schema.defaultValue ?? from(schema.defaultValue) ?? undefined
        return planLeaves({
          name: join(name, field.name),
          schema: {
            ...field.schema,
            optional: schema.optional || field.schema.optional,
            defaultValue,
          },
          read: (root) => from(parent.read(root)),
        })
      })
    }

    const planOf = perSchema((schema) =>
      reshape(planLeaves({ name: '', schema, read: (root) => root }), identityOf(schema)),
    )
    return (schema, value) => {
      if (value === null) return { schema, value }
      if (schema === null) return { schema, value: flattenMap(value, '', new Map()) }
      const struct = requireStruct(value, purpose)
      return planOf(schema)(struct)
    }
  },
)

const metadataSettings = {
  'schema.name': setting.string({
    default: null,
    doc: 'The new name of the schema.',
    importance: 'HIGH',
  }),
  'schema.version': setting.int({
    default: null,
    doc: 'The new version of the schema.',
    importance: 'HIGH',
  }),
  ...nullSettings,
}

export const setSchemaMetadata = keyAndValue('SetSchemaMetadata', metadataSettings, (config) => {
  const { 'schema.name': name, 'schema.version': version } = config
  if (name === null && version === null)
    throw new ConfigException('Neither schema name nor version configured')
  const planOf = perSchema((schema) => {
    const fields = requireStructSchema(schema).fields.map((field) =>
      planCopy(field, config['replace.null.with.default']),
    )
    return reshape(fields, {
      ...schema,
      name: name ?? schema.name,
      version: version ?? schema.version,
    })
  })
  return (schema, value) => {
    if (schema !== null)
      return planOf(schema)(
        value === null ? null : requireStruct(value, 'updating schema metadata'),
      )
    if (value !== null) throw new DataError('Schema required for [updating schema metadata]')
    return { schema, value }
  }
})
