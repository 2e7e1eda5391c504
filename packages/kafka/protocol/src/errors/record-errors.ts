import { defineErrors } from './kafka-error.ts'

/** Errors of writing and reading records. */
export const recordErrors = defineErrors({
  OFFSET_OUT_OF_RANGE: {
    code: 1,
    exception: 'OffsetOutOfRangeException',
    message: 'The requested offset is not within the range of offsets maintained by the server.',
  },
  CORRUPT_MESSAGE: {
    code: 2,
    exception: 'CorruptRecordException',
    retriable: true,
    message:
      'This message has failed its CRC checksum, exceeds the valid size, has a null key for a compacted topic, or is otherwise corrupt.',
  },
  INVALID_FETCH_SIZE: {
    code: 4,
    exception: 'InvalidFetchSizeException',
    message: 'The requested fetch size is invalid.',
  },
  MESSAGE_TOO_LARGE: {
    code: 10,
    exception: 'RecordTooLargeException',
    message:
      'The request included a message larger than the max message size the server will accept.',
  },
  RECORD_LIST_TOO_LARGE: {
    code: 18,
    exception: 'RecordBatchTooLargeException',
    message:
      'The request included message batch larger than the configured segment size on the server.',
  },
  NOT_ENOUGH_REPLICAS: {
    code: 19,
    exception: 'NotEnoughReplicasException',
    retriable: true,
    message: 'Messages are rejected since there are fewer in-sync replicas than required.',
  },
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: {
    code: 20,
    exception: 'NotEnoughReplicasAfterAppendException',
    retriable: true,
    message: 'Messages are written to the log, but to fewer in-sync replicas than required.',
  },
  INVALID_REQUIRED_ACKS: {
    code: 21,
    exception: 'InvalidRequiredAcksException',
    message: 'Produce request specified an invalid value for required acks.',
  },
  INVALID_TIMESTAMP: {
    code: 32,
    exception: 'InvalidTimestampException',
    message: 'The timestamp of the message is out of acceptable range.',
  },
  UNSUPPORTED_FOR_MESSAGE_FORMAT: {
    code: 43,
    exception: 'UnsupportedForMessageFormatException',
    message: 'The message format version on the broker does not support the request.',
  },
  KAFKA_STORAGE_ERROR: {
    code: 56,
    exception: 'KafkaStorageException',
    retriable: true,
    refreshMetadata: true,
    message: 'Disk error when trying to access log file on the disk.',
  },
  LOG_DIR_NOT_FOUND: {
    code: 57,
    exception: 'LogDirNotFoundException',
    message: 'The user-specified log directory is not found in the broker config.',
  },
  FETCH_SESSION_ID_NOT_FOUND: {
    code: 70,
    exception: 'FetchSessionIdNotFoundException',
    retriable: true,
    message: 'The fetch session ID was not found.',
  },
  INVALID_FETCH_SESSION_EPOCH: {
    code: 71,
    exception: 'InvalidFetchSessionEpochException',
    retriable: true,
    message: 'The fetch session epoch is invalid.',
  },
  UNSUPPORTED_COMPRESSION_TYPE: {
    code: 76,
    exception: 'UnsupportedCompressionTypeException',
    message: 'The requesting client does not support the compression type of given partition.',
  },
  OFFSET_NOT_AVAILABLE: {
    code: 78,
    exception: 'OffsetNotAvailableException',
    retriable: true,
    message:
      'The leader high watermark has not caught up from a recent leader election so the offsets cannot be guaranteed to be monotonically increasing.',
  },
  INVALID_RECORD: {
    code: 87,
    exception: 'InvalidRecordException',
    message: 'This record has failed the validation on broker and hence will be rejected.',
  },
  FETCH_SESSION_TOPIC_ID_ERROR: {
    code: 106,
    exception: 'FetchSessionTopicIdException',
    retriable: true,
    message: 'The fetch session encountered inconsistent topic ID usage.',
  },
  OFFSET_MOVED_TO_TIERED_STORAGE: {
    code: 109,
    exception: 'OffsetMovedToTieredStorageException',
    message: 'The requested offset is moved to tiered storage.',
  },
})
