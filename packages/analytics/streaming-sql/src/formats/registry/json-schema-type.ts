// The SQL type of a JSON Schema. It is the one that ksqlDB gets through Kafka Connect's types.
import { buildShape, plainJson } from '@samsa/schema'
import type { JsonSchema, Shape } from '@samsa/schema'
import {
  BIGINT,
  BOOLEAN,
  BYTES,
  DATE,
  DOUBLE,
  INTEGER,
  STRING,
  TIME,
  TIMESTAMP,
} from '../../types/sql-type.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { DEFAULT_PRECISION, TypeWalk } from './mapping.ts'

const TIME_TYPES = new Map<unknown, SqlType>([
  ['org.apache.kafka.connect.data.Date', DATE],
  ['org.apache.kafka.connect.data.Time', TIME],
  ['org.apache.kafka.connect.data.Timestamp', TIMESTAMP],
])

/** What can be of several types is a STRING, which holds any JSON. */
export function jsonSchemaType(schema: JsonSchema): SqlType {
  return typeOf(buildShape(schema), new TypeWalk())
}

function annotation({ node }: Shape, name: string): unknown {
  return (node instanceof Map ? plainJson(node.get(name) ?? null) : null) ?? undefined
}

function typeOf(shape: Shape | undefined, walk: TypeWalk): SqlType {
  return (shape && walk.enter(shape, () => ownType(shape, walk))) ?? STRING
}

function ownType(shape: Shape, walk: TypeWalk): SqlType {
  switch (shape.kind) {
    case 'ref':
      return typeOf(shape.target(), walk)
    case 'boolean':
      return BOOLEAN
    case 'string':
    case 'number':
      return scalarType(shape)
    case 'array':
      return { kind: 'ARRAY', item: typeOf(shape.items, walk) }
    case 'object':
      if (shape.properties.size > 0) return { kind: 'STRUCT', fields: fieldsOf(shape, walk) }
      return { kind: 'MAP', key: STRING, value: typeOf(shape.additional, walk) }
    case 'allOf':
      return mergedType(shape.members.map((member) => typeOf(member, walk)))
    case 'anyOf':
    case 'oneOf': {
      const choices = shape.members.filter(({ kind }) => kind !== 'null')
      return choices.length === 1 ? typeOf(choices[0], walk) : STRING
    }
    default:
      return STRING
  }
}

function scalarType(shape: Shape & { kind: 'string' | 'number' }): SqlType {
  const connectType = annotation(shape, 'connect.type')
  if (shape.kind === 'string') return connectType === 'bytes' ? BYTES : STRING
  const title = annotation(shape, 'title')
  if (title === 'org.apache.kafka.connect.data.Decimal') {
    const parameters = (annotation(shape, 'connect.parameters') ?? {}) as Record<string, string>
    const precision = Number(parameters['connect.decimal.precision'] ?? DEFAULT_PRECISION)
    return { kind: 'DECIMAL', precision, scale: Number(parameters['scale'] ?? 0) }
  }
  if (!shape.integer) return DOUBLE
  const isNarrow = ['int8', 'int16', 'int32'].includes(String(connectType))
  return TIME_TYPES.get(title) ?? (isNarrow ? INTEGER : BIGINT)
}

function fieldsOf(shape: Shape & { kind: 'object' }, walk: TypeWalk): Field[] {
  const position = (property: Shape): number => Number(annotation(property, 'connect.index') ?? 0)
  return [...shape.properties]
    .sort(([, left], [, right]) => position(left) - position(right))
    .map(([name, property]) => ({ name, type: typeOf(property, walk) }))
}

/** Objects add up their fields. Otherwise the first member with a type decides. */
function mergedType(types: readonly SqlType[]): SqlType {
  const fields = types.flatMap((type) => (type.kind === 'STRUCT' ? type.fields : []))
  if (fields.length === 0) return types.find((type) => type !== STRING) ?? STRING
  return { kind: 'STRUCT', fields: [...new Map(fields.map((one) => [one.name, one])).values()] }
}
