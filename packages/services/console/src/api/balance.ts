export interface BalanceApi {
  /** Measures the traffic, and returns what the balancer would do. Changes nothing. */
  planBalance(input: BalanceChoice): BalancePlan
  /**
   * Plans again, and moves replicas in throttled batches. If the request is aborted, it cancels the
   * moves that are under way.
   */
  runBalancer(
    input: BalanceChoice & { throttleBytesPerSecond?: number },
  ): AsyncIterable<{ type: 'progress' | 'done'; text: string }>
}

export interface BalanceChoice {
  /** Only a hard goal moves them. */
  excludedTopics?: string[]
  /** At most 30,000; by default 5,000. With 0, traffic is left out. */
  measureMs?: number
}

export interface BalancePlan {
  brokers: readonly { id: number; rack: string | null; before: BrokerLoad; after: BrokerLoad }[]
  moves: readonly {
    topic: string
    partition: number
    from: readonly number[]
    replicas: readonly number[]
    bytesToCopy: number
    reasons: readonly { goal: string; text: string }[]
  }[]
  unmet: readonly { goal: string; text: string; isHard: boolean }[]
  /** Partitions with three times the traffic of the others of their topic. */
  hot: readonly { topic: string; partition: number; trafficIn: number; share: number }[]
  /** Why nothing would move now. */
  obstacle: string | null
}

/** Traffic is in bytes per second, and includes replication. */
export interface BrokerLoad {
  replicas: number
  leaders: number
  diskBytes: number
  networkIn: number
  networkOut: number
}
