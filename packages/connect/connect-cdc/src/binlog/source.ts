import { Schema, Struct } from '@samsa/connect'
import type { StructSchema } from '@samsa/connect'
import type { Position } from '../capture/database.ts'
import {
  FORMAT_VERSION,
  optionalInt64,
  optionalString,
  buildSourceSchema,
} from '../events/source.ts'
import type { Instant, SnapshotMarker } from '../events/source.ts'
import type { BinlogConfig, Flavor } from './settings.ts'

const fields = {
  table: optionalString,
  server_id: Schema.int64(),
  gtid: optionalString,
  file: Schema.string(),
  pos: Schema.int64(),
  row: Schema.int32(),
  thread: optionalInt64,
  query: optionalString,
}

export const sourceSchemas: Readonly<Record<Flavor, StructSchema>> = {
  mariadb: buildSourceSchema('mariadb', fields),
  mysql: buildSourceSchema('mysql', fields),
}

/** Where an event is in the binlog, and what the events before it have stated. */
export interface Origin {
  time: Instant
  serverId: number
  file: string
  pos: number
  gtid: string | null
  thread: number | null
  query: string | null
}

export function originAt({ file, pos }: Position, time: Instant): Origin {
  return {
    time,
    serverId: 0,
    file: String(file),
    pos: Number(pos),
    gtid: null,
    thread: null,
    query: null,
  }
}

export function buildSource(
  config: BinlogConfig,
  table: { readonly namespace: string; readonly name: string | null },
  { time, serverId, gtid, file, pos, thread, query }: Origin,
  marker: SnapshotMarker,
  row = 0,
): Struct {
  const { flavor, 'topic.prefix': prefix } = config
  const values = [
    FORMAT_VERSION,
    flavor,
    prefix,
    time.ms,
    marker,
    table.namespace,
    null,
    time.us,
    time.ns,
    table.name,
    serverId,
    gtid,
    file,
    pos,
    row,
    thread,
    query,
  ]
  return new Struct(sourceSchemas[flavor], values)
}
