import { DescribeConfigsRequest, DescribeConfigsResponse } from '@samsa/protocol'
import type { Cluster } from '../cluster.ts'

const DESCRIBE_CONFIGS = { request: DescribeConfigsRequest, response: DescribeConfigsResponse }
const GROUP_RESOURCE = 32
const DELIVERIES = 'share.delivery.count.limit'
const RECORD_LOCKS = 'share.partition.max.record.locks'
const MAX_AGE_MS = 60_000
const TIMEOUT_MS = 5000

/**
 * The limits of a share group, which a fetch does not report. They are Kafka's defaults until they
 * are loaded, and if the consumer may not describe the group's configuration.
 */
export class GroupLimits {
  /** `share.delivery.count.limit` */
  deliveries = 5
  /** `share.partition.max.record.locks` */
  recordLocks = 2000
  readonly #cluster: Cluster
  readonly #groupId: string
  #expiryMs = -Infinity
  /** Whether a broker has reported `deliveries`. */
  isKnown = false

  constructor(cluster: Cluster, groupId: string) {
    this.#cluster = cluster
    this.#groupId = groupId
  }

  get isStale(): boolean {
    return this.#cluster.world.clock.monotonicMs() >= this.#expiryMs
  }

  /** Keeps the former values after an error. */
  async load(): Promise<void> {
    const cluster = this.#cluster
    const configurationKeys = [DELIVERIES, RECORD_LOCKS]
    const resources = [
      { resourceType: GROUP_RESOURCE, resourceName: this.#groupId, configurationKeys },
    ]
    const ask = () => cluster.askAnyNode((node) => node.call(DESCRIBE_CONFIGS, { resources }))
    const response = await cluster
      .retrying('describeConfigs', ask, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined)
    for (const { name, value } of response?.results[0]?.configs ?? []) {
      if (value === null) continue
      if (name === RECORD_LOCKS) this.recordLocks = Number(value)
      if (name !== DELIVERIES) continue
      this.deliveries = Number(value)
      this.isKnown = true
    }
    this.#expiryMs = cluster.world.clock.monotonicMs() + MAX_AGE_MS
  }
}
