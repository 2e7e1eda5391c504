import type { TopicMasks } from '@samsa/masks'
import type { Clock } from '@samsa/ports'
import type { Counts } from './access/counts.ts'
import type { Quotas } from './access/quotas.ts'
import type { Settings } from './settings.ts'
import type { Backlog } from './streams/backlog.ts'
import type { SharedWrites } from './streams/shared-writes.ts'

/** The parts that all connections of a gateway share. */
export interface Context {
  readonly clock: Clock
  readonly settings: Settings
  readonly quotas: Quotas
  readonly streams: Counts
  readonly backlog: Backlog
  readonly writes: SharedWrites
  /** Undefined without rules. Each fetch calls it, so that it sees the current groups. */
  readonly newMasks: (() => TopicMasks) | undefined
  /** Since the start. */
  readonly totals: { sent: number; produced: number; stalled: number; rejectedConnections: number }
}
