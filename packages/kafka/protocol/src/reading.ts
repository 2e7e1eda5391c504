// What reads record batches, for a short process that needs none of the messages.
export { boundedRecordAt, oversizedBatch, RECORD_LIMITS } from './records/bounded-records.ts'
export { RecordBatch } from './records/record-batch.ts'
export { RecordCursor } from './records/record-cursor.ts'
export { readFraming, readSchemaId, SCHEMA_ID_HEADERS, schemaIdBytes } from './records/schema-id.ts'
