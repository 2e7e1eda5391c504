import { Admin, Producer } from '@samsa/client'
import type { Cluster, TopicPartition } from '@samsa/client'
import { createMissingTopic } from '@samsa/service-kit/topics'
import { TopicTail } from '../collect/topic-tail.ts'
import type { TopicWatch } from '../collect/topic-watch.ts'
import type { Silence } from '../reports.ts'
import type { Incident } from './incidents.ts'

export type ChannelName = 'webhook' | 'mail'

/** Where the lag of a group begins in a partition without a commit. */
export interface AssumedOffset extends TopicPartition {
  readonly group: string
  readonly offset: number
}

/** The values by table. A channel's table has the open incidents that it has sent. */
type Tables = {
  silence: Silence
  assumed: AssumedOffset
  alert: { readonly incident: Incident }
} & Record<ChannelName, { readonly incident: Incident; readonly sentAtMs: number }>

/**
 * Silences and alerts, which outlive a monitor in a compacted topic. A key is `TABLE/ID`, and
 * a value is JSON.
 */
export class AlertStore {
  readonly tables: { readonly [Name in keyof Tables]: Map<string, Tables[Name]> } = {
    silence: new Map(),
    assumed: new Map(),
    alert: new Map(),
    webhook: new Map(),
    mail: new Map(),
  }
  readonly #cluster: Cluster
  readonly #topics: TopicWatch
  readonly #name: string
  readonly #tail: TopicTail
  /**
   * The offsets of own writes that have not been read back, by key. Earlier records must not
   * replace them.
   */
  readonly #written = new Map<string, number>()

  constructor(cluster: Cluster, topics: TopicWatch, name: string) {
    this.#cluster = cluster
    this.#topics = topics
    this.#name = name
    this.#tail = new TopicTail(cluster)
  }

  /** Reads the records of earlier and other monitors. */
  async catchUp(): Promise<void> {
    await this.#tail.read(this.#topics.partitionsOf(this.#name), (record) => {
      const key = Buffer.from(record.key ?? []).toString()
      if (record.offset < (this.#written.get(key) ?? 0)) return
      this.#written.delete(key)
      this.#apply(key, Buffer.from(record.value ?? []).toString())
    })
  }

  /** Stores values by id, then updates the table. Null deletes. */
  async write<Name extends keyof Tables>(
    table: Name,
    changes: readonly (readonly [string, Tables[Name] | null])[],
  ): Promise<void> {
    if (changes.length === 0) return
    if (this.#topics.partitionsOf(this.#name).length === 0) await this.#create()
    await using producer = new Producer(this.#cluster, {
      maxBlockMs: 10_000,
      requestTimeoutMs: 10_000,
      deliveryTimeoutMs: 15_000,
    })
    const sends = changes.map(async ([id, change]) => {
      const [key, value] = [`${table}/${id}`, change && JSON.stringify(change)]
      const { offset } = await producer.send({ topic: this.#name, partition: 0, key, value })
      this.#written.set(key, offset)
      this.#apply(key, value ?? '')
    })
    await Promise.all(sends)
  }

  /** A tombstone and a value that is not ours both delete. */
  #apply(key: string, text: string): void {
    const [, table, id = ''] = /^(\w+)\/(.*)$/s.exec(key) ?? []
    if (!this.#isTable(table)) return
    this.tables[table].delete(id)
    try {
      const value = JSON.parse(text)
      const group =
        table === 'silence' || table === 'assumed' ? value.group : value.incident.groupId
      if (typeof group === 'string') this.tables[table].set(id, value)
    } catch {
      // Already deleted.
    }
  }

  #isTable(name = ''): name is keyof Tables {
    return Object.hasOwn(this.tables, name)
  }

  async #create(): Promise<void> {
    const replicationFactor = Math.min(3, this.#cluster.brokers.size) || -1
    const topic = {
      name: this.#name,
      partitions: 1,
      replicationFactor,
      configs: { 'cleanup.policy': 'compact' },
    }
    await createMissingTopic(new Admin(this.#cluster), topic)
  }
}
