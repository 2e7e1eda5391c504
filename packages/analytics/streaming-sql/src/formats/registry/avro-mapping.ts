// The SQL type of an Avro schema. It is the one that ksqlDB gets through Kafka Connect's types.
import { plainJson } from '@samsa/schema'
import type { AvroField, AvroRecord, AvroType, AvroUnion } from '@samsa/schema'
import { fail } from '@samsa/schema/values'
import type { Decimal } from '@samsa/values/decimal'
import { twosComplement } from '@samsa/values/decimal'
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
import type { SqlType } from '../../types/sql-type.ts'
import { toLong } from '../../types/value.ts'
import type { Row } from '../../types/value.ts'
import { decimalFromBytes, wholeNumberCheck } from '../scalars.ts'
import {
  arrayMapping,
  DEFAULT_PRECISION,
  entriesMapping,
  objectMapping,
  structMapping,
  TypeWalk,
  unchanged,
  writePlain,
} from './mapping.ts'
import type { Mapping } from './mapping.ts'

/** `wire` has the bytes of the schema's type, and is what the codecs are compiled for. */
type AvroMapping = Mapping & { readonly wire: AvroType }
type Single = Exclude<AvroType, AvroUnion>

const PLAIN_TYPES = {
  boolean: BOOLEAN,
  int: INTEGER,
  float: DOUBLE,
  double: DOUBLE,
  string: STRING,
  enum: STRING,
  bytes: BYTES,
  fixed: BYTES,
}

const TIME_TYPES = new Map([
  ['int date', DATE],
  ['int org.apache.kafka.connect.data.Date', DATE],
  ['int time-millis', TIME],
  ['int org.apache.kafka.connect.data.Time', TIME],
  ['long timestamp-millis', TIMESTAMP],
  ['long org.apache.kafka.connect.data.Timestamp', TIMESTAMP],
])

/** The mapping is for codecs without `logicalTypes`. Undefined if SQL has no such type. */
export function avroMapping(type: AvroType, walk = new TypeWalk()): AvroMapping | undefined {
  return walk.enter(type, () => {
    if (type.kind === 'union') return unionMapping(type, walk)
    if (type.kind === 'record') return recordMapping(type, walk)
    if (type.kind === 'array') return listMapping(type, walk)
    if (type.kind === 'map') {
      const item = avroMapping(type.values, walk)
      return item && { ...objectMapping(item), wire: { ...type, values: item.wire } }
    }
    const scalar = scalarMapping(type)
    return scalar && { ...scalar, wire: type }
  })
}

function attribute({ properties }: Single, name: string): unknown {
  return plainJson(properties.get(name) ?? null) ?? undefined
}

function scalarMapping(type: Single): Mapping | undefined {
  const logical = String(attribute(type, 'logicalType') ?? attribute(type, 'connect.name'))
  const time = TIME_TYPES.get(`${type.kind} ${logical}`)
  if (time !== undefined) {
    const check = wholeNumberCheck(time)
    return { ...unchanged(time), read: (plain: number | bigint) => check(Number(plain)) }
  }
  if (type.kind === 'long') return { ...unchanged(BIGINT), read: toLong }
  const sqlType = (PLAIN_TYPES as Partial<Record<string, SqlType>>)[type.kind]
  if (sqlType !== BYTES) return sqlType && unchanged(sqlType)
  const isDecimal = logical === 'decimal' || logical === 'org.apache.kafka.connect.data.Decimal'
  if (isDecimal) return decimalMapping(type)
  return { ...unchanged(BYTES), read: (bytes: Uint8Array) => Buffer.from(bytes) }
}

function decimalMapping(type: Single): Mapping {
  const parameters = (attribute(type, 'connect.parameters') ?? {}) as Record<string, string>
  const scale = Number(attribute(type, 'scale') ?? parameters['scale'] ?? 0)
  const precision = Number(
    attribute(type, 'precision') ?? parameters['connect.decimal.precision'] ?? DEFAULT_PRECISION,
  )
  const size = type.kind === 'fixed' ? type.size : undefined
  return {
    type: { kind: 'DECIMAL', precision, scale },
    read: (bytes: Uint8Array) => decimalFromBytes(bytes, scale),
    write: ({ unscaled }: Decimal) =>
      twosComplement(unscaled, size) ?? fail(`the decimal does not fit ${size} bytes`),
  }
}

function recordMapping(record: AvroRecord, walk: TypeWalk): AvroMapping {
  const mappings = record.fields.map(({ type }) => avroMapping(type, walk))
  const members = record.fields.flatMap(({ name }, index) => {
    const mapping = mappings[index]
    return mapping === undefined ? [] : [[name, mapping] as const]
  })
  const required = record.fields.filter(({ type }) => !allowsNull(type))
  const struct = structMapping(members)
  function write(row: Row): unknown {
    const plain = struct.write(row as never) as Record<string, unknown>
    // A field that is left out gets its default, or is an error.
    for (const { name } of required) plain[name] ??= undefined
    return plain
  }
  const fields = record.fields.map((field, index) => ({
    ...field,
    type: mappings[index]?.wire ?? field.type,
  }))
  return { ...struct, write, wire: { ...record, fields } }
}

function allowsNull(type: AvroType): boolean {
  return type.kind === 'union' ? type.branches.some(allowsNull) : type.kind === 'null'
}

/** Kafka Connect writes a map as a list of entries if its keys may be null or are no strings. */
function listMapping(list: AvroType & { kind: 'array' }, walk: TypeWalk): AvroMapping | undefined {
  const { items } = list
  const isEntry =
    items.kind === 'record' &&
    items.fields.map(({ name }) => name).join() === 'key,value' &&
    (items.name === 'io.confluent.connect.avro.MapEntry' ||
      attribute(items, 'connect.internal.type') === 'MapEntry')
  if (!isEntry) {
    const item = avroMapping(items, walk)
    return item && { ...arrayMapping(item), wire: { ...list, items: item.wire } }
  }
  const parts = items.fields.map(({ type }) => avroMapping(type, walk))
  const [key, value] = parts
  if (key === undefined || value === undefined) return undefined
  const fields = items.fields.map((field, index) => ({ ...field, type: parts[index]!.wire }))
  return { ...entriesMapping(key, value), wire: { ...list, items: { ...items, fields } } }
}

/**
 * A union of several types is a STRUCT with a field for each. A decoded value does not show its
 * branch, so on the wire each is a record of one field, which has the same bytes.
 */
function unionMapping(union: AvroUnion, walk: TypeWalk): AvroMapping | undefined {
  const mappings = union.branches.map((branch) => avroMapping(branch, walk))
  const choices = union.branches.flatMap((branch, index) => {
    const mapping = mappings[index]
    return mapping === undefined ? [] : [[branchName(branch, union), mapping] as const]
  })
  const [first] = choices
  const present = union.branches.filter(({ kind }) => kind !== 'null')
  if (first === undefined || choices.length < present.length) return undefined
  const wire = (wrap: (branch: AvroType, name: string) => AvroType): AvroUnion => ({
    kind: 'union',
    branches: union.branches.map((branch, index) =>
      branch.kind === 'null' ? branch : wrap(mappings[index]!.wire, branchName(branch, union)),
    ),
  })
  if (choices.length === 1) return { ...first[1], wire: wire((branch) => branch) }
  return {
    ...structMapping(choices),
    write(row: Row) {
      const chosen = choices.flatMap(([name, mapping], index) =>
        (row[index] ?? null) === null
          ? []
          : { $type: name, [name]: writePlain(mapping, row[index]) },
      )
      return chosen.length > 1
        ? fail('a union can only have one of its fields')
        : (chosen[0] ?? null)
    },
    wire: wire(branchRecord),
  }
}

/** The simple name of the type, unless another branch has that too. */
function branchName(branch: AvroType, { branches }: AvroUnion): string {
  const simple = (type: AvroType): string =>
    'name' in type ? type.name.slice(type.name.lastIndexOf('.') + 1) : type.kind
  const isShared = branches.some((other) => other !== branch && simple(other) === simple(branch))
  return isShared && 'name' in branch ? branch.name.replaceAll('.', '_') : simple(branch)
}

function branchRecord(type: AvroType, name: string): AvroRecord {
  const named = { name, aliases: [], doc: undefined, properties: new Map() }
  const field: AvroField = { ...named, type, default: undefined, order: 'ignore' }
  return { ...named, kind: 'record', isError: false, fields: [field] }
}
