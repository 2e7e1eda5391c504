import { ConfigException } from '@samsa/config/value'
import { inJavaOrder, javaBucketCount, javaHashCode } from '@samsa/stdx'
import { setting } from '../api/settings.ts'
import { defineTransform } from '../api/transform.ts'
import { valid } from '../api/valid.ts'
import { DataError } from '../data/errors.ts'
import { fieldOf, perSchema } from '../data/schema.ts'
import type { Field, Schema } from '../data/schema.ts'
import type { Value } from '../data/value.ts'
import { compileCaseWarning } from './name-case.ts'
import {
  keyAndValue,
  nullSettings,
  PACKAGE,
  readField,
  requireMap,
  requireStruct,
  requireStructSchema,
  reshape,
} from './plugin.ts'
import type { FieldPlan } from './plugin.ts'

const NESTED = 'nested field access'

const pathSettings = {
  ...nullSettings,
  'field.syntax.version': setting.choice(['V1', 'V2'], {
    default: 'V1',
    recommended: [],
    valid: valid.oneOfIgnoringCase('V1', 'V2'),
    importance: 'HIGH',
    doc: 'With V2, dots lead into nested fields, and backticks enclose a name that has dots (KIP-821).',
  }),
}

export const extractField = keyAndValue(
  'ExtractField',
  { field: setting.string({ doc: 'The field that replaces the key or value.' }), ...pathSettings },
  (config, { log }) => {
    const purpose = 'field extraction'
    const path = parsePath(config.field, config['field.syntax.version'])
    const useDefaults = config['replace.null.with.default']
    const planOf = perSchema((schema) => fieldAt(schema, path, useDefaults))
    const optionalOf = perSchema((schema): Schema => ({ ...schema, optional: true }))
    const warnOfCase = compileCaseWarning('ExtractField', path.names.slice(0, 1), log)
    return (schema, value) => {
      if (schema === null) {
        const entry = value === null ? null : entryAt(requireMap(value, purpose), path)
        if (entry === null) warnOfCase(value)
        return { schema, value: entry }
      }
      const struct = value === null ? null : requireStruct(value, purpose)
      const field = planOf(schema)
      const extracted = struct && field.read(struct)
      // A converter would write the default for a required field of a struct that is null.
      const hasFallback = !field.schema.optional && field.schema.defaultValue !== undefined
      const keepsNull = extracted === null && hasFallback && !useDefaults
      return { schema: keepsNull ? optionalOf(field.schema) : field.schema, value: extracted }
    }
  },
)

export const valueToKey = defineTransform({
  className: `${PACKAGE}.ValueToKey`,
  settings: {
    fields: setting.list({
      doc: 'The fields of the value that form the new key.',
      importance: 'HIGH',
      valid: valid.listOf({ empty: false }),
    }),
    ...pathSettings,
  },
  create(config, { log }) {
    const purpose = 'copying fields from value to key'
    const paths = config.fields.map((name) => parsePath(name, config['field.syntax.version']))
    const planOf = perSchema((schema) =>
      reshape(paths.map((path) => fieldAt(schema, path, config['replace.null.with.default']))),
    )
    // The order of Java's HashMap gives a key the same bytes, and so the same partition, as in
    // Apache Kafka.
    const ordered = inJavaOrder(
      paths,
      ({ text }) => javaHashCode(text),
      javaBucketCount(paths.length, paths.length),
    )
    const firstNames = paths.flatMap(({ names }) => names.slice(0, 1))
    const warnOfCase = compileCaseWarning('ValueToKey', firstNames, log)
    return (record) => {
      if (record.valueSchema) {
        const struct = requireStruct(record.value, purpose)
        const { schema, value } = planOf(struct.schema)(struct)
        return { ...record, keySchema: schema, key: value }
      }
      const map = requireMap(record.value, purpose)
      warnOfCase(map)
      return {
        ...record,
        keySchema: null,
        key: new Map(ordered.map((path) => [path.text, entryAt(map, path)])),
      }
    }
  },
})

interface Path {
  readonly text: string
  readonly names: readonly string[]
}

function parsePath(text: string, syntax: 'V1' | 'V2'): Path {
  if (syntax === 'V1') return { text, names: [text] }
  if (text === '') throw new ConfigException('The path of a field must not be empty')
  // A backtick only closes a name at the end of a step, and not after a backslash.
  const steps = [...`${text}.`.matchAll(/(?:`(.*?)(?<!\\)`|(?!`)([^.]*))\./gsy)]
  if (steps.map(([step]) => step).join('') !== `${text}.`)
    throw new ConfigException(`Incomplete backtick pair in path: [${text}]`)
  return {
    text,
    names: steps.map(([, enclosed, plain = '']) => enclosed?.replaceAll('\\`.', '`.') ?? plain),
  }
}

function entryAt(map: Value, { names }: Path): Value {
  return names.reduce(
    (value, name) => (value === null ? null : (requireMap(value, NESTED).get(name) ?? null)),
    map,
  )
}

function fieldAt(root: Schema, { text, names }: Path, useDefaults: boolean): FieldPlan {
  let schema = root
  const fields = names.map((name) => {
    const field = fieldOf(requireStructSchema(schema), name)
    if (field === undefined) throw new DataError(`Field does not exist: ${text}`)
    schema = field.schema
    return field
  })
  const step = (value: Value, field: Field): Value =>
    value === null ? null : readField(requireStruct(value, NESTED), field, useDefaults)
  return { name: text, schema, read: (struct) => fields.reduce(step, struct) }
}
