// The state of a share partition with a tagged field of Samsa's own, which counts the records that
// were given up without a dead letter. It is sent and stored only if there are any, and Apache Kafka
// and other clients skip it (KIP-482).
import { ShareSnapshotValue, ShareUpdateValue } from '../coordinator/share-state.ts'
import { ReadShareGroupStateResponse } from '../messages/084-read-share-group-state.ts'
import { WriteShareGroupStateRequest } from '../messages/085-write-share-group-state.ts'
import { ReadShareGroupStateSummaryResponse } from '../messages/087-read-share-group-state-summary.ts'
import { DescribeShareGroupOffsetsResponse } from '../messages/090-describe-share-group-offsets.ts'

/** The records of a partition that a share group has given up without a dead letter. */
export interface DroppedRecords {
  /** Since the group's offset in the partition was last reset. */
  readonly count: number
  /** The offset of the latest one. */
  readonly lastOffset: number
  /** When it was dropped, in milliseconds since 1970. */
  readonly lastAtMs: number
}

const DROPPED = {
  type: 'DroppedRecords',
  versions: '0+',
  nullableVersions: '0+',
  default: null,
  tag: 10_000,
  taggedVersions: '0+',
  fields: {
    count: { type: 'int64', versions: '0+' },
    lastOffset: { type: 'int64', versions: '0+' },
    lastAtMs: { type: 'int64', versions: '0+' },
  },
} as const

interface Struct {
  readonly fields: object
}

/** A schema with the field in the structure at the end of a path of fields. */
type Extended<Schema, Path> = Schema extends Struct
  ? Omit<Schema, 'fields'> & {
      readonly fields: Path extends [infer Name extends keyof Schema['fields'], ...infer Rest]
        ? Omit<Schema['fields'], Name> & Record<Name, Extended<Schema['fields'][Name], Rest>>
        : Schema['fields'] & { readonly dropped: typeof DROPPED }
    }
  : never

function extend<Schema extends Struct, Path extends string[]>(
  schema: Schema,
  ...path: Path
): Extended<Schema, Path>
function extend(schema: Struct, ...[name, ...rest]: string[]): Struct {
  const added =
    name === undefined
      ? { dropped: DROPPED }
      : { [name]: extend<Struct, string[]>(Reflect.get(schema.fields, name), ...rest) }
  return { ...schema, fields: { ...schema.fields, ...added } }
}

/** The leader counts, the share coordinator stores, and the group coordinator reports. */
export const WITH_DROPPED_RECORDS = {
  writeRequest: extend(WriteShareGroupStateRequest, 'topics', 'partitions'),
  snapshot: extend(ShareSnapshotValue),
  update: extend(ShareUpdateValue),
  readResponse: extend(ReadShareGroupStateResponse, 'results', 'partitions'),
  summaryResponse: extend(ReadShareGroupStateSummaryResponse, 'results', 'partitions'),
  offsetsResponse: extend(DescribeShareGroupOffsetsResponse, 'groups', 'topics', 'partitions'),
}
