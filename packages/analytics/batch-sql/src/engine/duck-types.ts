import * as api from '@duckdb/node-api'
import { freeName } from '../values/column-type.ts'
import type { ColumnType, Scalar } from '../values/column-type.ts'

const JSON_TYPE = api.DuckDBVarCharType.create('JSON')

const SCALAR_TYPES: Readonly<Record<Scalar, api.DuckDBType>> = {
  unknown: api.VARCHAR,
  boolean: api.BOOLEAN,
  int: api.INTEGER,
  long: api.BIGINT,
  float: api.FLOAT,
  double: api.DOUBLE,
  string: api.VARCHAR,
  bytes: api.BLOB,
  uuid: api.UUID,
  date: api.DATE,
  time: api.TIME,
  timestamp: api.TIMESTAMP,
  timestamptz: api.TIMESTAMPTZ,
  timestamp_ns: api.TIMESTAMP_NS,
  json: JSON_TYPE,
}

export function toDuckType(type: ColumnType): api.DuckDBType {
  if (typeof type === 'string') return SCALAR_TYPES[type]
  if (type.kind === 'decimal') return api.DECIMAL(type.precision, type.scale)
  if (type.kind === 'list') return api.LIST(toDuckType(type.items))
  if (type.kind === 'map') return api.MAP(api.VARCHAR, toDuckType(type.values))
  if (type.fields.size === 0) return JSON_TYPE
  const taken = new Set<string>()
  return new api.DuckDBStructType(
    Array.from(type.fields.keys(), (name) => freeName(name, taken)),
    Array.from(type.fields.values(), toDuckType),
  )
}
