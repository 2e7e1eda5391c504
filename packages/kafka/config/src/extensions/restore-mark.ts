/**
 * A topic with this configuration is being restored with its offsets (docs/internals/adr/0092). The
 * key is Kafka's, because Apache Kafka's controller rejects unknown keys of topics. The value is
 * practically unlimited, and no operator would choose it.
 */
export const RESTORE_MARK = {
  key: 'message.timestamp.before.max.ms',
  valueMs: 9_000_000_000_000_002,
} as const
