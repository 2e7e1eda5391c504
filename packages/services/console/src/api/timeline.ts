export interface TimelineEvent {
  id: string
  timeMs: number
  kind: string
  severity: 'note' | 'warning' | 'critical'
  summary: string
  cause: string | null
  /** `partitions` is empty if it concerns the whole topic. */
  topics: readonly { name: string; partitions: readonly number[] }[]
  group: string | null
}

export interface TimelineApi {
  /** The newest first; by default 200. `gaps` says which events are missing, and why. */
  timeline(input: {
    fromMs?: number
    /** Not included. */
    toMs?: number
    kinds?: string[]
    topic?: string
    group?: string
    broker?: number
    limit?: number
  }): { events: TimelineEvent[]; hasMore: boolean; gaps: readonly string[] }
}
