// The edge values, and the type of their field in each format. A record has one of them, in its key
// and in its value. The other fields are null in the value, and have their first value in the key.
import { Type } from 'typebox'
import type { TSchema } from 'typebox'

export type Kind =
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | 'decimal'
  | 'string'
  | 'bytes'
  | 'date'
  | 'time'
  | 'millis'
  | 'micros'
  | 'list'
  | 'map'

export interface Field {
  readonly name: string
  readonly kind: Kind
  /** Bytes are in hex, and lists and maps in JSON. */
  readonly values: readonly string[]
  /** Values that the type cannot hold. The writers of Avro and Protobuf get them too. */
  readonly misfits?: readonly string[]
  readonly scale?: number
  /** A format without a type here does not have the field. */
  readonly avro?: unknown
  readonly protobuf?: string
  readonly protobufOptions?: string
  readonly jsonSchema?: TSchema
  readonly connect: object
  readonly sql: string
  readonly postgresql: string
}

const CONNECT = 'org.apache.kafka.connect.data'

function decimal(precision: number, scale: number): Omit<Field, 'name' | 'values'> {
  const params = `{ key: "precision", value: "${precision}" }, { key: "scale", value: "${scale}" }`
  return {
    kind: 'decimal',
    scale,
    avro: { type: 'bytes', logicalType: 'decimal', precision, scale },
    protobuf: 'confluent.type.Decimal',
    protobufOptions: `[(confluent.field_meta) = { params: [${params}] }]`,
    jsonSchema: Type.Number(),
    connect: {
      type: 'bytes',
      name: `${CONNECT}.Decimal`,
      parameters: { scale: `${scale}`, 'connect.decimal.precision': `${precision}` },
    },
    sql: `DECIMAL(${precision}, ${scale})`,
    postgresql: `numeric(${precision}, ${scale})`,
  }
}

const INT = {
  kind: 'int',
  avro: 'int',
  protobuf: 'optional int32',
  jsonSchema: Type.Integer(),
  connect: { type: 'int32' },
  sql: 'INT',
  postgresql: 'integer',
} as const

export const FIELDS: readonly Field[] = [
  { name: 'id', values: [], ...INT },
  {
    name: 'flag',
    kind: 'boolean',
    values: ['false', 'true'],
    avro: 'boolean',
    protobuf: 'optional bool',
    jsonSchema: Type.Boolean(),
    connect: { type: 'boolean' },
    sql: 'BOOLEAN',
    postgresql: 'boolean',
  },
  {
    name: 'small',
    values: ['0', '-2147483648', '2147483647'],
    misfits: ['2147483648', '1.5'],
    ...INT,
  },
  {
    name: 'big',
    kind: 'long',
    values: ['7', '9007199254740993', '-9223372036854775808', '9223372036854775807'],
    misfits: ['9223372036854775808'],
    avro: 'long',
    protobuf: 'optional int64',
    jsonSchema: Type.Integer(),
    connect: { type: 'int64' },
    sql: 'BIGINT',
    postgresql: 'bigint',
  },
  {
    name: 'single',
    kind: 'float',
    values: ['0.1', '3.4028235e+38'],
    avro: 'float',
    protobuf: 'optional float',
    jsonSchema: Type.Number(),
    connect: { type: 'float' },
    sql: 'DOUBLE',
    postgresql: 'real',
  },
  {
    name: 'ratio',
    kind: 'double',
    values: [
      '0.30000000000000004',
      '5e-324',
      '1.7976931348623157e+308',
      '100000000000000000000',
      'NaN',
      '-Infinity',
    ],
    avro: 'double',
    protobuf: 'optional double',
    jsonSchema: Type.Number(),
    connect: { type: 'double' },
    sql: 'DOUBLE',
    postgresql: 'double precision',
  },
  {
    name: 'price',
    values: ['0.99', '0', '-1.28', '9999999.99'],
    misfits: ['0.105', '10000000'],
    ...decimal(9, 2),
  },
  {
    name: 'wide',
    values: ['0.000000000000000001', '-12345678901234567890.123456789012345678'],
    ...decimal(38, 18),
  },
  {
    name: 'unscaled',
    kind: 'decimal',
    values: ['19.99', '-5'],
    connect: {
      type: 'struct',
      name: 'io.debezium.data.VariableScaleDecimal',
      fields: [
        { field: 'scale', type: 'int32' },
        { field: 'value', type: 'bytes' },
      ],
    },
    sql: 'DECIMAL(9, 2)',
    postgresql: 'numeric',
  },
  {
    name: 'note',
    kind: 'string',
    values: ['007', '', 'null', ' "it\'s"\\\t\n\u2028é🪲 ', 'a\0b', '2026-01-02T03:04:05+01:00'],
    avro: 'string',
    protobuf: 'optional string',
    jsonSchema: Type.String(),
    connect: { type: 'string' },
    sql: 'STRING',
    postgresql: 'text',
  },
  {
    name: 'token',
    kind: 'string',
    values: ['f81d4fae-7dec-11d0-a765-00a0c91e6bf6'],
    avro: { type: 'string', logicalType: 'uuid' },
    protobuf: 'optional string',
    jsonSchema: Type.String({ format: 'uuid' }),
    connect: { type: 'string', name: 'io.debezium.data.Uuid' },
    sql: 'STRING',
    postgresql: 'uuid',
  },
  {
    name: 'octets',
    kind: 'bytes',
    values: ['00fbff80', ''],
    avro: 'bytes',
    protobuf: 'optional bytes',
    jsonSchema: Type.String({ contentEncoding: 'base64' }),
    connect: { type: 'bytes' },
    sql: 'BYTES',
    postgresql: 'bytea',
  },
  {
    name: 'born',
    kind: 'date',
    values: ['1969-12-31', '0001-01-01', '1582-10-10', '9999-12-31'],
    misfits: ['2026-02-30'],
    avro: { type: 'int', logicalType: 'date' },
    protobuf: 'google.type.Date',
    jsonSchema: Type.String({ format: 'date' }),
    connect: { type: 'int32', name: `${CONNECT}.Date` },
    sql: 'DATE',
    postgresql: 'date',
  },
  {
    name: 'opens',
    kind: 'time',
    values: ['00:00:00', '23:59:59.999'],
    avro: { type: 'int', logicalType: 'time-millis' },
    protobuf: 'google.type.TimeOfDay',
    jsonSchema: Type.String(),
    connect: { type: 'int32', name: `${CONNECT}.Time` },
    sql: 'TIME',
    postgresql: 'time(3)',
  },
  {
    name: 'paid',
    kind: 'millis',
    values: [
      '1970-01-01T00:00:00Z',
      '1969-12-31T23:59:59.999Z',
      '0001-01-01T00:00:00Z',
      '9999-12-31T23:59:59.999Z',
    ],
    misfits: ['2026-02-30T00:00:00Z'],
    avro: { type: 'long', logicalType: 'timestamp-millis' },
    protobuf: 'google.protobuf.Timestamp',
    jsonSchema: Type.String({ format: 'date-time' }),
    connect: { type: 'int64', name: `${CONNECT}.Timestamp` },
    sql: 'TIMESTAMP',
    postgresql: 'timestamptz(3)',
  },
  {
    name: 'placed',
    kind: 'micros',
    values: ['2026-01-02T03:04:05Z', '1969-12-31T23:59:59.999999Z', '9999-12-31T23:59:59.000001Z'],
    avro: { type: 'long', logicalType: 'timestamp-micros' },
    protobuf: 'google.protobuf.Timestamp',
    jsonSchema: Type.String({ format: 'date-time' }),
    connect: { type: 'int64', name: 'io.debezium.time.MicroTimestamp' },
    sql: 'TIMESTAMP',
    postgresql: 'timestamp(6)',
  },
  {
    name: 'counts',
    kind: 'list',
    values: ['[0,7]', '[-9007199254740993]', '[]'],
    avro: { type: 'array', items: 'long' },
    protobuf: 'repeated int64',
    jsonSchema: Type.Array(Type.Integer()),
    connect: { type: 'array', items: { type: 'int64' } },
    sql: 'ARRAY<BIGINT>',
    postgresql: 'bigint[]',
  },
  {
    name: 'labels',
    kind: 'map',
    values: ['{"__proto__":"a","b.C":""}'],
    avro: { type: 'map', values: 'string' },
    protobuf: 'map<string, string>',
    jsonSchema: Type.Record(Type.String(), Type.String()),
    connect: { type: 'map', keys: { type: 'string' }, values: { type: 'string' } },
    sql: 'MAP<STRING, STRING>',
    postgresql: 'jsonb',
  },
]
