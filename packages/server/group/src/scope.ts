import type { RegexSearches } from './consumer/regexes.ts'
import type { Decision } from './effect.ts'
import type { GroupCounters } from './group-counters.ts'
import type { GroupSettings } from './group-settings.ts'
import type { GroupTable } from './group-table.ts'
import type { GroupTopics } from './metadata/group-topics.ts'
import type { TopicHashes } from './metadata/metadata-hash.ts'
import type { Rebalance } from './rebalance-reports.ts'
import type { GroupTimers } from './timers.ts'

/** The context of a decision about a group. */
export interface Scope {
  readonly decision: Decision
  readonly settings: GroupSettings
  readonly counters: GroupCounters
  readonly onRebalance: (rebalance: Rebalance) => void
  readonly timers: GroupTimers
  readonly groups: GroupTable
  readonly topics: GroupTopics
  /** When topics were last created: regular expressions may match more since. */
  readonly newTopicsVersion: number
  readonly hashes: TopicHashes
  readonly searches: RegexSearches
}
