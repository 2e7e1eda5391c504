import { hash } from 'node:crypto'
import { KafkaClientError } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import type { QueueProgress } from '@samsa/config'
import { buildBatch } from '@samsa/protocol'
import { Sequence } from '@samsa/stdx'
import { RemoteLog, sequenceAfter } from './remote-log.ts'
import { STATE_TOPIC } from './topics.ts'

/** What the schedulers store for one partition of a queue. */
export interface QueueState extends QueueProgress {
  /** Each change adds 1. */
  readonly version: number
  /**
   * The next batch: the first records of the outbox. It may have been written. With `refusal` it
   * is for the topic of rejected records.
   */
  readonly batch?:
    | {
        readonly count: number
        readonly plannedAtMs: number
        readonly refusal?: string | undefined
      }
    | undefined
  /** The idempotent producer that writes the batches; -1 if a new one is needed. */
  readonly producerId: number
  /** That of the `Handover` from which it has continued. */
  readonly handoverAtMs?: number | undefined
  /** The sequence numbers of its next batches. */
  readonly sequences: { readonly delivered: number; readonly refused: number }
}

export const NEW_PRODUCER = { producerId: -1, sequences: { delivered: 0, refused: 0 } }
const FIRST_STATE: QueueState = {
  version: 0,
  startOffset: 0,
  marks: [],
  outbox: [],
  ...NEW_PRODUCER,
}

/** Far less than `producer.id.expiration.ms`, after which a broker would accept any version. */
const MAX_AGE_MS = 30_000

/** Another scheduler has changed the state. */
export class StateConflict extends Error {
  constructor() {
    super('Another scheduler has continued the delivery')
  }
}

/**
 * The states of all queues, in a compacted topic. A change is a compare-and-set: each key has a
 * fixed producer id, and the version is the sequence number, so the broker appends only one record
 * for each version.
 */
export class StateLog {
  readonly #cluster: Cluster
  readonly #log: RemoteLog
  readonly #values = new Map<string, string>()
  #position = 0
  readonly #reads = new Sequence()
  #readAtMs = -Infinity

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#log = new RemoteLog(cluster, { topic: STATE_TOPIC, partition: 0, connection: ' state' })
  }

  async read(key: string): Promise<QueueState> {
    await this.#readUpTo(await this.#log.offsetAt('latest'))
    return this.#known(key)
  }

  /**
   * Stores the successor of the stored state. Rejects with a StateConflict if there is another.
   * After other errors it can be repeated.
   */
  async write(key: string, state: QueueState): Promise<void> {
    const nowMs = this.#cluster.world.clock.nowMs()
    const value = JSON.stringify(state)
    if (nowMs - this.#readAtMs > MAX_AGE_MS) await this.read(key)
    if (this.#known(key).version < state.version) {
      const producer = {
        producerId: parseProducerId(key),
        producerEpoch: 0,
        baseSequence: sequenceAfter(state.version, -1),
      }
      const batch = buildBatch(producer, [
        { timestamp: nowMs, key: Buffer.from(key), value: Buffer.from(value) },
      ])
      try {
        // The broker also acknowledges another record with the same version, as a duplicate. Only
        // the log shows which one it has.
        await this.#readUpTo((await this.#log.append(batch)) + 1)
      } catch (error) {
        if (!KafkaClientError.is(error, 'OUT_OF_ORDER_SEQUENCE_NUMBER')) throw error
        await this.read(key)
      }
    }
    if (this.#values.get(key) === value) return
    // Without a newer version, the topic has lost records that were read before.
    if (this.#known(key).version < state.version) await this.#reads.run(() => this.#forget())
    throw new StateConflict()
  }

  #known(key: string): QueueState {
    const value = this.#values.get(key)
    return value === undefined ? FIRST_STATE : JSON.parse(value)
  }

  #readUpTo(endOffset: number): Promise<void> {
    const askedAtMs = this.#cluster.world.clock.nowMs()
    return this.#reads.run(async () => {
      try {
        if (this.#position === 0) this.#position = await this.#log.offsetAt('earliest')
        for await (const fetched of this.#log.range(this.#position, endOffset)) {
          for (const { key, value } of fetched.records()) {
            if (value === null) this.#values.delete(String(key))
            else this.#values.set(String(key), value.toString())
          }
          this.#position = fetched.nextOffset
        }
        this.#readAtMs = askedAtMs
      } catch (error) {
        if (KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE')) this.#forget()
        throw error
      }
    })
  }

  #forget(): void {
    this.#values.clear()
    this.#position = 0
    this.#readAtMs = -Infinity
  }
}

export function stateKey(queueId: string, partition: number): string {
  return `${queueId}/${partition}`
}

/** From 2^52 on. A cluster gives out its ids from 0 upwards. */
function parseProducerId(key: string): number {
  return 2 ** 52 + parseInt(hash('sha256', key).slice(0, 12), 16)
}
