// The types of the registry as Connect's schemas, which are those of Confluent's converters.
import { entriesReader, groupFields } from '@samsa/schema/types'
import { decimalReader, TypeWalk } from '@samsa/values/types'
import type { DataType, ScalarType, StructType, UnionType } from '@samsa/values/types'
import { isTemporal, numberToDate } from '../../data/dates.ts'
import { DataError, inField } from '../../data/errors.ts'
import { logicalNames, Schema } from '../../data/schema.ts'
import { Struct } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'
import type { Plain } from './mapping.ts'

/** `read` does not receive null. */
export interface Incoming {
  readonly schema: Schema
  readonly read: (plain: never) => Value
}

/** What one converter does in its own way. */
interface IncomingRules {
  /** Returns undefined for the usual mapping. */
  readonly convert: (type: DataType, inner: (type: DataType) => Incoming) => Incoming | undefined
  /** Adds checks to the usual mapping of an array, a map or a struct. */
  readonly check?: (type: DataType, usual: Incoming) => Incoming
  /** Returns null to drop the default. */
  readonly readDefault: (text: string, incoming: Incoming) => Value
  readonly makesFieldsOptional?: boolean
}

/** Throws DataError for a type that contains itself. */
export function toIncoming(root: DataType, rules: IncomingRules): Incoming {
  const walk = new TypeWalk()
  const asField = (type: DataType, isOptional = false): Incoming =>
    convert(isOptional || rules.makesFieldsOptional === true ? { ...type, optional: true } : type)

  function convert(type: DataType): Incoming {
    const { defaultText, formatName, name = 'without a name' } = type
    const incoming = walk.enter(type, () => rules.convert(type, convert) ?? convertUsually(type))
    if (incoming === undefined)
      throw new DataError(
        `The type ${formatName ?? name} contains itself, which a Connect schema cannot express`,
      )
    const defaultValue = defaultText === undefined ? null : rules.readDefault(defaultText, incoming)
    return defaultValue === null ? incoming : withDefault(incoming, defaultValue)
  }

  function convertUsually(type: DataType): Incoming {
    const check = (usual: Incoming): Incoming => rules.check?.(type, usual) ?? usual
    switch (type.type) {
      case 'struct':
      case 'union':
        return check(incomingStruct(type, (field) => asField(field, type.type === 'union')))
      case 'array': {
        const items = convert(type.items)
        const read = (list: unknown[]) => list.map((item) => readPlain(items, item))
        return check({ schema: Schema.array(items.schema, type), read })
      }
      case 'map': {
        const keys = convert(type.keys)
        const values = type.entry === undefined ? convert(type.values) : asField(type.values)
        const entriesOf = entriesReader(type)
        const read = (plain: never) =>
          new Map(
            entriesOf(plain).map(([key, value]) => [
              readPlain(keys, key),
              readPlain(values, value),
            ]),
          )
        return check({ schema: Schema.map(keys.schema, values.schema, type), read })
      }
      case 'any':
      case 'null':
        return incomingScalar(Schema.string(type))
      default:
        return incomingScalar(scalarSchema(type))
    }
  }

  return convert(root)
}

/** Connect has no unsigned numbers. */
export function scalarSchema(scalar: ScalarType) {
  const { type } = scalar
  return Schema[type === 'uint32' || type === 'uint64' ? 'int64' : type](scalar)
}

/** For values in the stored form of their schema. */
export function incomingScalar(schema: Schema): Incoming {
  if (schema.name === logicalNames.decimal) return { schema, read: decimalReader(schema) }
  if (!isTemporal(schema)) return { schema, read: (plain: Value) => plain }
  return { schema, read: (stored: number | bigint) => numberToDate(schema, stored) }
}

function incomingStruct(
  type: StructType | UnionType,
  convert: (type: DataType) => Incoming,
): Incoming {
  const members = groupFields(type).map(({ name, pick, schema }) => ({
    name,
    pick,
    ...convert(schema),
  }))
  const schema = Schema.struct(
    members.map((member) => [member.name, member.schema] as const),
    type,
  )
  const valuesOf = (plain: Plain): Value[] =>
    members.map((member) => {
      try {
        return readPlain(member, member.pick(plain))
      } catch (error) {
        throw inField(error, member.name)
      }
    })
  return { schema, read: (plain: Plain) => new Struct(schema, valuesOf(plain)) }
}

export function readPlain({ read }: Incoming, plain: unknown): Value {
  return plain === null || plain === undefined ? null : read(plain as never)
}

function withDefault({ schema, read }: Incoming, defaultValue: Value): Incoming {
  const changed = { ...schema, defaultValue }
  if (changed.type !== 'struct') return { schema: changed, read }
  return {
    schema: changed,
    read(plain) {
      const struct = read(plain)
      return struct instanceof Struct ? new Struct(changed, struct.values) : struct
    },
  }
}
