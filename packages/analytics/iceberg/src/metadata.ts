// The metadata file of a table, and the changes to it. Their names are those of the specification
// and of the REST catalog's API.
import { reviveNumbers } from '@samsa/values'
import { IcebergError } from './errors.ts'
import { FIRST_PARTITION_ID } from './partitioning.ts'
import type { PartitionSpec } from './partitioning.ts'
import { highestId } from './types.ts'
import type { TableSchema } from './types.ts'

export type Properties = Readonly<Record<string, string>>

export interface Snapshot {
  readonly 'snapshot-id': bigint
  readonly 'parent-snapshot-id'?: bigint | undefined
  readonly 'sequence-number': number
  readonly 'timestamp-ms': number
  readonly 'manifest-list': string
  readonly summary?: Properties
  readonly 'schema-id'?: number
}

interface SnapshotRef {
  readonly 'snapshot-id': bigint
  readonly type: 'branch' | 'tag'
}

/** Other keys of the file are kept as they are. */
export interface TableMetadata {
  readonly 'format-version': number
  readonly 'table-uuid': string
  readonly location: string
  readonly 'last-sequence-number': number
  readonly 'last-updated-ms': number
  readonly 'last-column-id': number
  readonly schemas: readonly TableSchema[]
  readonly 'current-schema-id': number
  readonly 'partition-specs': readonly PartitionSpec[]
  readonly 'default-spec-id': number
  readonly 'last-partition-id': number
  readonly 'sort-orders': readonly object[]
  readonly 'default-sort-order-id': number
  readonly properties?: Properties
  readonly 'current-snapshot-id'?: bigint | null
  readonly snapshots?: readonly Snapshot[]
  readonly refs?: Readonly<Record<string, SnapshotRef>>
  readonly statistics?: readonly { readonly 'snapshot-id': bigint }[]
  readonly 'partition-statistics'?: readonly { readonly 'snapshot-id': bigint }[]
  readonly 'snapshot-log'?: readonly {
    readonly 'snapshot-id': bigint
    readonly 'timestamp-ms': number
  }[]
  readonly 'metadata-log'?: readonly {
    readonly 'metadata-file': string
    readonly 'timestamp-ms': number
  }[]
}

export type Update =
  | {
      readonly action: 'add-schema'
      readonly schema: TableSchema
      readonly 'last-column-id': number
    }
  /** -1 is the schema that was added last. */
  | { readonly action: 'set-current-schema'; readonly 'schema-id': number }
  | { readonly action: 'add-snapshot'; readonly snapshot: Snapshot }
  | ({ readonly action: 'set-snapshot-ref'; readonly 'ref-name': 'main' } & SnapshotRef)
  | { readonly action: 'remove-snapshots'; readonly 'snapshot-ids': readonly bigint[] }
  | { readonly action: 'set-properties'; readonly updates: Properties }

export interface NewTable {
  readonly schema: TableSchema
  readonly spec: PartitionSpec
  readonly properties: Properties
}

/** The ids of snapshots have 64 bits, and are read as bigints. */
export function parseJson(text: string): unknown {
  return reviveNumbers(text, (source, value, key) =>
    key.endsWith('snapshot-id') ? BigInt(source) : value,
  )
}

export function currentSchema(metadata: TableMetadata): TableSchema {
  return (
    metadata.schemas.find((schema) => schema['schema-id'] === metadata['current-schema-id']) ??
    damaged(metadata, 'current schema')
  )
}

export function currentSpec(metadata: TableMetadata): PartitionSpec {
  return specById(metadata, metadata['default-spec-id'])
}

export function specById(metadata: TableMetadata, id: number): PartitionSpec {
  return (
    metadata['partition-specs'].find((spec) => spec['spec-id'] === id) ??
    damaged(metadata, `partition spec ${id}`)
  )
}

function damaged({ location }: TableMetadata, part: string): never {
  throw new IcebergError(`The metadata of the table at ${location} has no ${part}`)
}

/**
 * A snapshot, by default the current one, and its ancestors that have not expired. The newest is
 * first.
 */
export function ancestry(
  metadata: TableMetadata,
  head = metadata['current-snapshot-id'],
): Snapshot[] {
  const byId = new Map<bigint | null | undefined, Snapshot>(
    metadata.snapshots?.map((snapshot) => [snapshot['snapshot-id'], snapshot]),
  )
  const line: Snapshot[] = []
  for (
    let next = byId.get(head);
    next !== undefined && line.length < byId.size;
    next = byId.get(next['parent-snapshot-id'])
  )
    line.push(next)
  return line
}

export function firstMetadata(
  { schema, spec, properties }: NewTable,
  location: string,
  uuid: string,
  nowMs: number,
): TableMetadata {
  return {
    'format-version': 2,
    'table-uuid': uuid,
    location,
    'last-sequence-number': 0,
    'last-updated-ms': nowMs,
    'last-column-id': highestId(schema),
    schemas: [schema],
    'current-schema-id': schema['schema-id'],
    'partition-specs': [spec],
    'default-spec-id': spec['spec-id'],
    'last-partition-id': FIRST_PARTITION_ID + spec.fields.length - 1,
    'sort-orders': [{ 'order-id': 0, fields: [] }],
    'default-sort-order-id': 0,
    properties,
    'current-snapshot-id': -1n,
    snapshots: [],
    refs: {},
  }
}

export function applyUpdate(metadata: TableMetadata, update: Update): TableMetadata {
  const { schemas, snapshots = [], 'snapshot-log': log = [] } = metadata
  switch (update.action) {
    case 'add-schema':
      return {
        ...metadata,
        schemas: [...schemas, update.schema],
        'last-column-id': update['last-column-id'],
      }
    case 'set-current-schema': {
      const id = update['schema-id'] === -1 ? schemas.at(-1)?.['schema-id'] : update['schema-id']
      return { ...metadata, 'current-schema-id': id ?? 0 }
    }
    case 'add-snapshot': {
      const { 'sequence-number': sequence, 'timestamp-ms': timeMs } = update.snapshot
      return {
        ...metadata,
        snapshots: [...snapshots, update.snapshot],
        'last-sequence-number': sequence,
        'last-updated-ms': timeMs,
      }
    }
    case 'set-snapshot-ref': {
      const { action: _action, 'ref-name': _name, ...main } = update
      const entry = {
        'snapshot-id': main['snapshot-id'],
        'timestamp-ms': metadata['last-updated-ms'],
      }
      return {
        ...metadata,
        'current-snapshot-id': main['snapshot-id'],
        refs: { ...metadata.refs, main },
        'snapshot-log': [...log, entry],
      }
    }
    case 'remove-snapshots': {
      const removed = new Set(update['snapshot-ids'])
      const stays = (entry: { readonly 'snapshot-id': bigint }): boolean =>
        !removed.has(entry['snapshot-id'])
      return {
        ...metadata,
        snapshots: snapshots.filter(stays),
        statistics: metadata.statistics?.filter(stays) ?? [],
        'partition-statistics': metadata['partition-statistics']?.filter(stays) ?? [],
        // With a gap in the log, a query for an earlier time would get the wrong snapshot.
        'snapshot-log': log.slice(log.findLastIndex((entry) => !stays(entry)) + 1),
      }
    }
    case 'set-properties':
      return { ...metadata, properties: { ...metadata.properties, ...update.updates } }
  }
}

/** Reads a boolean property as Apache Iceberg does: only `true`, in any letter case, is true. */
export function isEnabled(value: string | undefined, byDefault: boolean): boolean {
  return value === undefined ? byDefault : value.toLowerCase() === 'true'
}
