import { Producer } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { ensureTopic, requireTopicConfigs, TopicLog } from '@samsa/service-kit/topics'
import { unlessThrown } from '@samsa/stdx'

export interface StateEntry {
  /** Parsed JSON. */
  readonly value: unknown
  readonly offset: number
  /** When the broker appended it, by the broker's clock. */
  readonly timeMs: number
  /** The latest time of any record before it. */
  readonly previousTimeMs: number
}

const REQUIRED_CONFIGS = { 'cleanup.policy': 'compact', 'message.timestamp.type': 'LogAppendTime' }
const TIMEOUT_MS = 30_000
const text = new TextDecoder()

/**
 * A map of JSON values in a compacted topic with one partition. It needs Read on the topic, and
 * Write and Create for changes.
 */
export class StateTopic {
  readonly cluster: Cluster
  readonly name: string
  readonly #configs: Readonly<Record<string, string>>
  readonly #entries = new Map<string, StateEntry>()
  readonly #log: TopicLog
  #latestTimeMs = 0
  #producer: Producer | undefined

  /** `configs` are added to those of a new topic. */
  constructor(cluster: Cluster, name: string, configs: Readonly<Record<string, string>> = {}) {
    this.#configs = { ...REQUIRED_CONFIGS, 'segment.bytes': `${4 * 1024 * 1024}`, ...configs }
    this.cluster = cluster
    this.name = name
    this.#log = new TopicLog(cluster, {
      topic: name,
      stalledMs: TIMEOUT_MS,
      apply: ({ key, value: json, offset, timestamp: timeMs }) => {
        const id = text.decode(key ?? undefined)
        // A record of another program counts as a deletion.
        const value: unknown = json && unlessThrown(() => JSON.parse(text.decode(json)))
        if (value === undefined || value === null) this.#entries.delete(id)
        else this.#entries.set(id, { value, offset, timeMs, previousTimeMs: this.#latestTimeMs })
        this.#latestTimeMs = Math.max(this.#latestTimeMs, timeMs)
      },
      onLost: () => {
        this.#entries.clear()
        this.#latestTimeMs = 0
        return 'restart'
      },
    })
  }

  /** The entries as of the last `read` or `write`. */
  get entries(): ReadonlyMap<string, StateEntry> {
    return this.#entries
  }

  /** The topic id as of the last `read`. It changes if the topic is deleted and created again. */
  get id(): string | undefined {
    return this.#log.topicId
  }

  /** The latest time of any record that was read, by the broker's clock. */
  get latestTimeMs(): number {
    return this.#latestTimeMs
  }

  /**
   * Creates the topic unless it exists, with up to three replicas. Throws if a topic of this name
   * has other settings.
   */
  async create(): Promise<void> {
    const { cluster, name } = this
    await ensureTopic(cluster, name, () => ({
      partitions: 1,
      replicationFactor: Math.min(3, cluster.brokers.size),
      configs: this.#configs,
    }))
    await requireTopicConfigs(cluster, name, REQUIRED_CONFIGS, { ifReadable: true })
  }

  /** Reads to the end. If the topic does not exist, the entries stay as they are. */
  async read(): Promise<void> {
    await this.#log.catchUp()
  }

  /**
   * Resolves when the value is replicated, and everything up to it is read. `undefined` deletes the
   * key.
   */
  async write(key: string, value: unknown): Promise<void> {
    const timeouts = {
      maxBlockMs: TIMEOUT_MS,
      deliveryTimeoutMs: TIMEOUT_MS,
      requestTimeoutMs: TIMEOUT_MS / 3,
    }
    this.#producer ??= new Producer(this.cluster, {
      allowAutoCreateTopics: false,
      lingerMs: 0,
      ...timeouts,
    })
    const json = value === undefined ? null : JSON.stringify(value)
    const producer = this.#producer
    await this.#log.write(async () => [
      await producer.send({ topic: this.name, partition: 0, key, value: json }),
    ])
  }

  /** Leaves the cluster open. */
  async close(): Promise<void> {
    await this.#producer?.close({ timeoutMs: 0 }).catch(() => undefined)
    this.#producer = undefined
  }
}
