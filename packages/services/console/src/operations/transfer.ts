import * as v from 'valibot'
import type { TransferApi } from '../api/api.ts'
import { exportRecords, importRecords, replay } from '../messages/transfer.ts'
import { selection } from './messages.ts'
import { fields, int32, int64, name, optional } from './operation.ts'
import type { Operations } from './operation.ts'

const placement = {
  keepsPartitions: optional(v.boolean()),
  keepsTimestamps: optional(v.boolean()),
  keepsBytes: optional(v.boolean()),
}
/** Node's decoder skips what is not base64. */
const bytes = v.nullable(
  v.pipe(
    v.string(),
    v.check((text) => Buffer.from(text, 'base64').toString('base64') === text, 'It is not base64'),
  ),
)
const record = fields({
  partition: optional(int32),
  offset: optional(int64),
  timestampMs: optional(v.pipe(v.number(), v.safeInteger())),
  keyBase64: bytes,
  valueBase64: bytes,
  headers: optional(v.array(fields({ key: v.string(), valueBase64: bytes }))),
})

export const transferOperations: Operations<keyof TransferApi> = {
  exportRecords: {
    summary: 'Streams the bytes of the records that match a search',
    kind: 'records',
    input: fields(selection),
    run: exportRecords,
  },
  importRecords: {
    summary: 'Produces exported records',
    kind: 'change',
    input: fields({
      ...placement,
      topic: name,
      records: v.pipe(v.array(record), v.maxLength(5000)),
    }),
    audited: ({ records, ...input }) => ({ ...input, records: records.length }),
    run: importRecords,
  },
  replay: {
    summary: 'Produces the records that match a search again',
    kind: 'change',
    input: fields({ ...selection, ...placement, to: name }),
    run: replay,
  },
}
