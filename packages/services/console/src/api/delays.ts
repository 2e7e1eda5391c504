export interface DelaysApi {
  /** The topics with delayed delivery. It reads their queues. */
  delays(): DelayedTopic[]
  /** Switching it off keeps the waiting records. */
  setDelays(input: { topic: string; isEnabled: boolean }): void
}

export interface DelayedTopic {
  topic: string
  queue: string
  /** Why the queue cannot be read. */
  error: string | null
  waiting: number | null
  overdue: number | null
  lastDueMs: number | null
  /** The first 20 records that will be delivered, by their places in the queue. */
  next: { partition: number; offset: number; dueMs: number }[]
}
