export interface TrafficApi {
  /**
   * From the monitor: how fast a topic was written, or a group has read. With neither, how fast all
   * topics that the user may see were written, except internal ones. The oldest first.
   */
  throughput(input: { topic?: string; group?: string }): { atMs: number; perSecond: number }[]
  /** Takes a sample of the brokers' metrics, and returns it after those of the last hour. */
  brokerTraffic(): { samples: TrafficSample[]; problems: string[] }
}

/** Rates are sums over the brokers, and times are those of the slowest broker. */
export interface TrafficSample {
  atMs: number
  /** Null without a sample shortly before. */
  bytesInPerSecond: number | null
  bytesOutPerSecond: number | null
  /** From the arrival of a request to its response. */
  produceMedianMs: number | null
  produceP99Ms: number | null
  /** Without the time in which a consumer's fetch waits for records. */
  fetchMedianMs: number | null
  fetchP99Ms: number | null
}
