import type { StoreBuilder } from './store-builder.ts'

const DAY_MS = 86_400_000

/** Whether the brokers delete the changelog of such a store by the timestamps of its records. */
export function hasExpiringChangelog(kind: StoreBuilder['kind']): boolean {
  return kind === 'window' || kind === 'session'
}

/**
 * The settings of a new changelog topic. `defaults` are the application's `topic.` keys. The
 * store's own settings win over everything.
 */
export function changelogConfig(
  { kind, logging, retentionMs = 0 }: StoreBuilder,
  additionalRetentionMs = DAY_MS,
  defaults: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const expires = hasExpiringChangelog(kind)
  return {
    'message.timestamp.type': 'CreateTime',
    'cleanup.policy': expires ? 'compact,delete' : 'compact',
    ...defaults,
    ...(expires && { 'retention.ms': int64Text(retentionMs + additionalRetentionMs) }),
    ...(kind === 'versioned' && { 'min.compaction.lag.ms': int64Text(retentionMs + DAY_MS) }),
    ...logging,
  }
}

function int64Text(value: number): string {
  return value >= Number.MAX_SAFE_INTEGER ? '9223372036854775807' : String(value)
}
