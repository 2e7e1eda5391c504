export { apiKeys } from './api-keys.ts'
export { apiByKey, apis } from './apis.ts'
export type { Api, ApiKey, ApiName } from './apis.ts'
export { decodeInSteps, decodeMessage, decodeMessageAt, encodeMessage } from './codec/codec.ts'
export type { Decoded } from './codec/codec.ts'
export {
  decodeRequestHeader,
  decodeResponseHeader,
  encodeRequestFrame,
  encodeResponseFrame,
  encodeResponseInSteps,
} from './codec/frame.ts'
export type { RequestHead, ResponseHead } from './codec/frame.ts'
export {
  readInt16,
  readInt32,
  readInt64,
  readUint32,
  writeInt16,
  writeInt32,
  writeInt64,
} from './codec/big-endian.ts'
export { readString } from './codec/text.ts'
export { ProtocolError } from './codec/protocol-error.ts'
export { errorByCode, errorCodes, errors } from './errors/errors.ts'
export { Rejection } from './errors/rejection.ts'
export type { ErrorCode, ErrorName } from './errors/errors.ts'
export type { KafkaError } from './errors/kafka-error.ts'
export type {
  EntityType,
  FieldSchema,
  FieldSchemas,
  Input,
  ListenerKind,
  Message,
  MessageSchema,
  StructSchema,
} from './schema/message.ts'
export { INT64_MAX, ZERO_UUID } from './schema/plan.ts'
export { unknownTaggedFields, unknownTags } from './schema/unknown-tagged-fields.ts'
export type { RawTaggedField } from './schema/unknown-tagged-fields.ts'
export { hasVersion, inVersions, parseVersions, listVersions } from './schema/versions.ts'
export type { VersionRange } from './schema/versions.ts'

export * from './messages/000-produce.ts'
export * from './messages/001-fetch.ts'
export * from './messages/002-list-offsets.ts'
export * from './messages/003-metadata.ts'
export * from './messages/008-offset-commit.ts'
export * from './messages/009-offset-fetch.ts'
export * from './messages/010-find-coordinator.ts'
export * from './messages/011-join-group.ts'
export * from './messages/012-heartbeat.ts'
export * from './messages/013-leave-group.ts'
export * from './messages/014-sync-group.ts'
export * from './messages/015-describe-groups.ts'
export * from './messages/016-list-groups.ts'
export * from './messages/017-sasl-handshake.ts'
export * from './messages/018-api-versions.ts'
export * from './messages/019-create-topics.ts'
export * from './messages/020-delete-topics.ts'
export * from './messages/021-delete-records.ts'
export * from './messages/022-init-producer-id.ts'
export * from './messages/023-offset-for-leader-epoch.ts'
export * from './messages/024-add-partitions-to-txn.ts'
export * from './messages/025-add-offsets-to-txn.ts'
export * from './messages/026-end-txn.ts'
export * from './messages/027-write-txn-markers.ts'
export * from './messages/028-txn-offset-commit.ts'
export * from './messages/029-describe-acls.ts'
export * from './messages/030-create-acls.ts'
export * from './messages/031-delete-acls.ts'
export * from './messages/032-describe-configs.ts'
export * from './messages/033-alter-configs.ts'
export * from './messages/034-alter-replica-log-dirs.ts'
export * from './messages/035-describe-log-dirs.ts'
export * from './messages/036-sasl-authenticate.ts'
export * from './messages/037-create-partitions.ts'
export * from './messages/038-create-delegation-token.ts'
export * from './messages/039-renew-delegation-token.ts'
export * from './messages/040-expire-delegation-token.ts'
export * from './messages/041-describe-delegation-token.ts'
export * from './messages/042-delete-groups.ts'
export * from './messages/043-elect-leaders.ts'
export * from './messages/044-incremental-alter-configs.ts'
export * from './messages/045-alter-partition-reassignments.ts'
export * from './messages/046-list-partition-reassignments.ts'
export * from './messages/047-offset-delete.ts'
export * from './messages/048-describe-client-quotas.ts'
export * from './messages/049-alter-client-quotas.ts'
export * from './messages/050-describe-user-scram-credentials.ts'
export * from './messages/051-alter-user-scram-credentials.ts'
export * from './messages/052-vote.ts'
export * from './messages/053-begin-quorum-epoch.ts'
export * from './messages/054-end-quorum-epoch.ts'
export * from './messages/055-describe-quorum.ts'
export * from './messages/056-alter-partition.ts'
export * from './messages/057-update-features.ts'
export * from './messages/058-envelope.ts'
export * from './messages/059-fetch-snapshot.ts'
export * from './messages/060-describe-cluster.ts'
export * from './messages/061-describe-producers.ts'
export * from './messages/062-broker-registration.ts'
export * from './messages/063-broker-heartbeat.ts'
export * from './messages/064-unregister-broker.ts'
export * from './messages/065-describe-transactions.ts'
export * from './messages/066-list-transactions.ts'
export * from './messages/067-allocate-producer-ids.ts'
export * from './messages/068-consumer-group-heartbeat.ts'
export * from './messages/069-consumer-group-describe.ts'
export * from './messages/070-controller-registration.ts'
export * from './messages/071-get-telemetry-subscriptions.ts'
export * from './messages/072-push-telemetry.ts'
export * from './messages/073-assign-replicas-to-dirs.ts'
export * from './messages/074-list-config-resources.ts'
export * from './messages/075-describe-topic-partitions.ts'
export * from './messages/076-share-group-heartbeat.ts'
export * from './messages/077-share-group-describe.ts'
export * from './messages/078-share-fetch.ts'
export * from './messages/079-share-acknowledge.ts'
export * from './messages/080-add-raft-voter.ts'
export * from './messages/081-remove-raft-voter.ts'
export * from './messages/082-update-raft-voter.ts'
export * from './messages/083-initialize-share-group-state.ts'
export * from './messages/084-read-share-group-state.ts'
export * from './messages/085-write-share-group-state.ts'
export * from './messages/086-delete-share-group-state.ts'
export * from './messages/087-read-share-group-state-summary.ts'
export * from './messages/088-streams-group-heartbeat.ts'
export * from './messages/089-streams-group-describe.ts'
export * from './messages/090-describe-share-group-offsets.ts'
export * from './messages/091-alter-share-group-offsets.ts'
export * from './messages/092-delete-share-group-offsets.ts'
export * from './messages/093-streams-group-topology-description-update.ts'
export * from './messages/094-unregister-controller.ts'
export * from './messages/headers.ts'
export { metadataRecordTypes } from './metadata/record-types.ts'
export {
  groupRecordTypes,
  shareStateRecordTypes,
  transactionRecordTypes,
} from './coordinator/record-types.ts'
export type { CoordinatorRecordType } from './coordinator/record-types.ts'
export * from './metadata/brokers.ts'
export * from './metadata/controllers.ts'
export * from './metadata/topics.ts'
export * from './metadata/settings.ts'
export * from './metadata/security.ts'
export * from './metadata/transactions.ts'
export * from './metadata/remote-log.ts'
export * from './coordinator/offsets.ts'
export * from './coordinator/classic-group.ts'
export * from './coordinator/consumer-group.ts'
export * from './coordinator/share-group.ts'
export * from './coordinator/streams-group.ts'
export * from './coordinator/transaction-log.ts'
export * from './coordinator/share-state.ts'
export * from './data/consumer-protocol.ts'
export * from './data/control-records.ts'
export * from './data/quorum-state.ts'
export * from './data/producer-snapshot.ts'
export * from './data/aborted-transaction.ts'
export * from './data/principal.ts'
export * from './data/streams-subscription.ts'

export { MAX_TAGGED_FIELDS } from './codec/limits.ts'
export { CompressionError } from './compression/compression-error.ts'
export type { CompressionFault } from './compression/compression-error.ts'
export { compressionTypeOf, compressionTypes } from './compression/compression-type.ts'
export type { CompressionType } from './compression/compression-type.ts'
export { compress, decompress } from './compression/codec.ts'
export type { DecompressOptions } from './compression/codec.ts'
export { offerSystemCodecs } from './compression/system-codecs.ts'
export type { SystemCodec, SystemCodecName } from './compression/system-codecs.ts'
export { DecompressionBuffer } from './compression/decompression-buffer.ts'
export { crc32c, useCrc32c } from './crc32c/crc32c.ts'
export type { Crc32cFunction } from './crc32c/crc32c.ts'
export { BatchBuilder, batchSizeUpperBound, buildBatch } from './records/batch-builder.ts'
export type { BatchOptions, HeaderInput, RecordInput } from './records/batch-builder.ts'
export { batchHeader } from './records/batch-header.ts'
export {
  HEADER_UP_TO_MAGIC,
  MAGIC_AT,
  MIN_LENGTH,
  LOG_OVERHEAD,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE,
  NO_TIMESTAMP,
  RECORD_BATCH_OVERHEAD,
} from './records/batch-layout.ts'
export type { TimestampType } from './records/batch-layout.ts'
export { BatchReader, batchSizeAt, readBatches } from './records/batch-reader.ts'
export {
  buildControlBatch,
  buildEndTxnMarker,
  readControlRecordType,
  decodeControlRecord,
} from './records/control-record.ts'
export type {
  ControlRecord,
  ControlRecordInput,
  ControlRecordType,
  EndTxnMarkerOptions,
} from './records/control-record.ts'
export { summarizeBatch } from './records/batch-summary.ts'
export type { BatchSummary } from './records/batch-summary.ts'
export { validateBriefly, validateProducedBatch } from './records/produce-validation.ts'
export type {
  InvalidProduce,
  ProduceOrigin,
  ProduceRecordError,
  ProduceValidation,
  ProduceValidationOptions,
  RejectionCode,
  ValidProduce,
} from './records/produce-outcome.ts'
export { CorruptBatchError } from './records/corrupt-batch-error.ts'
export { sizeOfVarint, writeVarint } from './records/varint.ts'
export {
  boundedRecordAt,
  boundedRecords,
  oversizedBatch,
  RECORD_LIMITS,
} from './records/bounded-records.ts'
export type { BoundedRecord } from './records/bounded-records.ts'
export { RecordBatch } from './records/record-batch.ts'
export type { ReadRecordsOptions } from './records/record-batch.ts'
export { RecordCursor } from './records/record-cursor.ts'
export type { RecordIterator } from './records/record-iterator.ts'
export { RecordStream, recordsInPieces } from './records/record-stream.ts'
export type { RecordStreamOptions } from './records/record-stream.ts'
export { readRecordHeaders, Record } from './records/record.ts'
export type { RecordHeader } from './records/record.ts'
export {
  encodeSchemaId,
  FRAMING_HEADERS,
  isFramingHeader,
  readFraming,
  readFramingAt,
  readSchemaId,
  SCHEMA_ID_HEADERS,
  schemaIdBytes,
  startsWithSchemaId,
} from './records/schema-id.ts'
export type { SchemaId } from './records/schema-id.ts'
export { decrementSequence } from './records/sequence.ts'
export { readLegacyMessages } from './records/legacy-message.ts'
export type { LegacyMessage } from './records/legacy-message.ts'
export * from './extensions/topic-clients.ts'
export { decodeMetricPoints, encodeMetricPoints } from './telemetry/otlp-metrics.ts'
export type { MetricPoint } from './telemetry/otlp-metrics.ts'
export * from './extensions/damaged-ranges.ts'
export * from './extensions/dropped-records.ts'
export * from './extensions/broker-heartbeat.ts'
export * from './extensions/node-report.ts'
export * from './extensions/cluster-details.ts'
