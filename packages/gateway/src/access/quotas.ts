import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import type { Logger } from '@samsa/ports'
import { CLIENT_ID } from './clients.ts'

type Rate = 'consumer_byte_rate' | 'producer_byte_rate'

/** A user that has been idle may use the bytes of this time at once. */
const BURST_MS = 1000

/**
 * Applies the cluster's byte rates to the clients of the gateway (KIP-13, KIP-55). The brokers cannot do that alone: they see one fetch
 * for many streams, and only the gateway behind a client with a certificate.
 */
export class Quotas {
  readonly #cluster: Cluster
  readonly #log: Logger
  /** By `entityKey`. */
  #limits = new Map<string, ReadonlyMap<string, number>>()
  /** By rate and user: when the bytes so far are paid for. */
  readonly #paidAtMs = new Map<string, number>()
  #hasWarned = false

  constructor(cluster: Cluster, log: Logger) {
    this.#cluster = cluster
    this.#log = log
  }

  /** Does not reject. If the cluster does not answer, the last quotas apply. */
  async refresh(): Promise<void> {
    const nowMs = this.#cluster.world.clock.monotonicMs()
    for (const [key, paidAtMs] of this.#paidAtMs) if (paidAtMs < nowMs - BURST_MS) this.#paidAtMs.delete(key)
    try {
      const all = await new Admin(this.#cluster).describeClientQuotas()
      this.#limits = new Map(all.map(({ entity, quotas }) => [entityKey(entity.user, entity['client-id']), quotas]))
      this.#hasWarned = false
    } catch (error) {
      if (!this.#hasWarned && !this.#cluster.isClosed)
        this.#log.warn('The gateway cannot read the quotas, which needs DescribeConfigs on the cluster', {
          reason: (error as Error).message,
        })
      this.#hasWarned = true
    }
  }

  /** Counts the bytes, and returns how long they must wait. */
  throttleMs(user: string, rate: Rate, bytes: number): number {
    const bytesPerSecond = this.#limits.size === 0 ? undefined : this.#limitOf(user, rate)
    if (bytesPerSecond === undefined) return 0
    const nowMs = this.#cluster.world.clock.monotonicMs()
    const startMs = Math.max(this.#paidAtMs.get(rate + user) ?? -Infinity, nowMs - BURST_MS)
    this.#paidAtMs.set(rate + user, startMs + (1000 * bytes) / bytesPerSecond)
    return Math.max(0, startMs - nowMs)
  }

  /** In Kafka's order of precedence. Null is the default entity. */
  #limitOf(user: string, rate: Rate): number | undefined {
    for (const userEntity of [user, null, undefined]) {
      for (const clientEntity of [CLIENT_ID, null, undefined]) {
        const limit = this.#limits.get(entityKey(userEntity, clientEntity))?.get(rate)
        if (limit !== undefined) return limit
      }
    }
    return undefined
  }
}

function entityKey(user: string | null | undefined, clientId: string | null | undefined): string {
  return JSON.stringify({ user, clientId })
}
