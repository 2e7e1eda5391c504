import { KafkaClientError } from '@samsa/client'
import type { Cluster, TopicPartition } from '@samsa/client'
import { DELAY_HEADERS, rejectedTopicOf } from '@samsa/config'
import { buildBatch, InitProducerIdRequest, InitProducerIdResponse } from '@samsa/protocol'
import type { QueuedRecord } from './queued-record.ts'
import { RemoteLog, sequenceAfter } from './remote-log.ts'
import { NEW_PRODUCER } from './state-log.ts'
import type { QueueState, StateLog } from './state-log.ts'
import { createRejectedTopic } from './topics.ts'

export interface OutboxDependencies extends TopicPartition {
  readonly cluster: Cluster
  readonly states: StateLog
  readonly key: string
  readonly connection: string
  /**
   * Repeats the work until it succeeds, another scheduler has taken over, or the delivery is
   * stopped.
   */
  readonly persist: <T>(work: () => Promise<T>) => Promise<T>
  readonly written: (records: readonly QueuedRecord[], rejection: string | undefined) => void
}

type Batch = NonNullable<QueueState['batch']>
type Outcome = 'written' | 'out-of-order' | { readonly rejection: string }

const INIT_PRODUCER_ID = { request: InitProducerIdRequest, response: InitProducerIdResponse }
const REJECTIONS = ['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE', 'INVALID_RECORD'] as const
/**
 * After this time the broker may have forgotten the producer, so the log is searched before a batch
 * is sent again.
 */
const TRUSTED_MS = 30_000

/**
 * Writes due records to their topic exactly once, without transactions. Each batch is stored in the
 * state, with its producer id and sequence number, before it is sent. A scheduler that finds it
 * there sends the same batch, and the broker drops the duplicate.
 */
export class Outbox {
  /** The stored state, and the progress since. */
  state: QueueState
  /** The state as it is stored. */
  stored: QueueState
  readonly #dependencies: OutboxDependencies

  constructor(dependencies: OutboxDependencies, state: QueueState) {
    this.#dependencies = dependencies
    this.state = this.stored = state
  }

  async store(changes: Partial<QueueState>): Promise<void> {
    const { states, key, persist } = this.#dependencies
    const next = { ...this.state, ...changes, version: this.state.version + 1 }
    await persist(() => states.write(key, next))
    this.state = this.stored = next
  }

  /** Resolves when the records are written. `progress` describes the queue without them. */
  async deliver(
    records: readonly QueuedRecord[],
    progress: Pick<QueueState, 'marks' | 'startOffset'>,
  ): Promise<void> {
    await this.#plan(records, records.length, undefined, progress)
    await this.#empty(records, false)
  }

  /** Continues with the stored outbox. `records` are those of it that the queue still has. */
  async resume(records: readonly QueuedRecord[]): Promise<void> {
    const { outbox, batch } = this.state
    if (batch === undefined) return
    if (records.length === outbox.length) return await this.#empty(records, true)
    // Records were deleted from the queue, so the same batch cannot be built again.
    const sent = (await this.#dependencies.persist(() => this.#isInLog(batch)))
      ? outbox.slice(0, batch.count)
      : []
    const rest = records.filter(({ offset }) => !sent.includes(offset))
    this.state = { ...this.state, ...NEW_PRODUCER }
    await this.#plan(rest, rest.length)
    await this.#empty(rest, false)
  }

  async #empty(records: readonly QueuedRecord[], isInherited: boolean): Promise<void> {
    let rest = records
    for (let mayBeWritten = isInherited; this.state.batch !== undefined; mayBeWritten = false) {
      const { batch } = this.state
      const { count, refusal: rejection } = batch
      const outcome = await this.#write(batch, rest.slice(0, count), mayBeWritten)
      if (outcome === 'written') {
        this.#dependencies.written(rest.slice(0, count), rejection)
        rest = rest.slice(count)
        const counter = rejection === undefined ? 'delivered' : 'refused'
        const sequences = {
          ...this.state.sequences,
          [counter]: sequenceAfter(this.state.sequences[counter], count),
        }
        this.state = { ...this.state, sequences, outbox: [], batch: undefined }
        if (rest.length > 0) await this.#plan(rest, 2 * count)
      } else if (outcome === 'out-of-order') {
        // The topic has lost records, or another scheduler is ahead. In the second case the plan
        // cannot be stored.
        this.state = { ...this.state, ...NEW_PRODUCER }
        await this.#plan(rest, count, rejection)
      } else
        await this.#plan(rest, Math.ceil(count / 2), count === 1 ? outcome.rejection : undefined)
    }
  }

  async #plan(
    records: readonly QueuedRecord[],
    most: number,
    rejection?: string,
    progress: Partial<QueueState> = {},
  ): Promise<void> {
    const { cluster, persist } = this.#dependencies
    const producerId =
      this.state.producerId < 0
        ? await persist(() => newProducerId(cluster))
        : this.state.producerId
    // A record that is rejected from the start has a batch of its own.
    const rejectedAt = records.findIndex((record) => record.rejection !== undefined)
    const count = Math.min(most, rejectedAt < 0 ? records.length : Math.max(1, rejectedAt))
    const batch =
      count === 0
        ? undefined
        : {
            count,
            plannedAtMs: cluster.world.clock.nowMs(),
            refusal: records[0]?.rejection ?? rejection,
          }
    await this.store({
      ...progress,
      producerId,
      outbox: records.map(({ offset }) => offset),
      batch,
    })
  }

  #write(batch: Batch, records: readonly QueuedRecord[], isInherited: boolean): Promise<Outcome> {
    const { cluster, topic, persist } = this.#dependencies
    let attempts = isInherited ? 1 : 0
    return persist(async () => {
      const isRepeated = attempts++ > 0
      if (batch.refusal !== undefined) await createRejectedTopic(cluster, topic)
      if (
        cluster.world.clock.nowMs() - batch.plannedAtMs > TRUSTED_MS &&
        (await this.#isInLog(batch))
      )
        return 'written'
      try {
        await this.#openLog(batch).append(this.#encode(batch, records))
        return 'written'
      } catch (error) {
        if (KafkaClientError.is(error, 'OUT_OF_ORDER_SEQUENCE_NUMBER'))
          return (await this.#isInLog(batch)) ? 'written' : 'out-of-order'
        if (
          batch.refusal !== undefined ||
          !REJECTIONS.some((name) => KafkaClientError.is(error, name))
        )
          throw error
        // A broker validates a batch before it looks for duplicates, and its rules may have changed
        // since the first attempt.
        return isRepeated && (await this.#isInLog(batch))
          ? 'written'
          : { rejection: (error as Error).message }
      }
    })
  }

  #encode(batch: Batch, records: readonly QueuedRecord[]): Uint8Array {
    const timestamp = Math.max(batch.plannedAtMs, this.#dependencies.cluster.world.clock.nowMs())
    const added =
      batch.refusal === undefined ? [] : [{ key: DELAY_HEADERS.error, value: batch.refusal }]
    const compression =
      records.find((record) => record.compression !== undefined)?.compression ?? 'none'
    return buildBatch(
      {
        producerId: this.state.producerId,
        producerEpoch: 0,
        baseSequence: this.#sequenceOf(batch),
        compression,
      },
      records.map(({ key, value, headers }) => ({
        timestamp,
        key,
        value,
        headers: [...headers, ...added],
      })),
    )
  }

  async #isInLog(batch: Batch): Promise<boolean> {
    const log = this.#openLog(batch)
    const startOffset = await log.offsetAt({ atOrAfterMs: batch.plannedAtMs })
    if (startOffset < 0) return false
    for await (const fetched of log.range(startOffset, await log.offsetAt('latest'))) {
      for (const { producerId, baseSequence } of fetched.batches())
        if (producerId === this.state.producerId && baseSequence === this.#sequenceOf(batch))
          return true
    }
    return false
  }

  #sequenceOf({ refusal: rejection }: Batch): number {
    return this.state.sequences[rejection === undefined ? 'delivered' : 'refused']
  }

  #openLog({ refusal: rejection }: Batch): RemoteLog {
    const { cluster, topic, partition, connection } = this.#dependencies
    const place =
      rejection === undefined
        ? { topic, partition }
        : { topic: rejectedTopicOf(topic), partition: 0 }
    return new RemoteLog(cluster, { ...place, connection })
  }
}

async function newProducerId(cluster: Cluster): Promise<number> {
  const request = { transactionalId: null, transactionTimeoutMs: 2 ** 31 - 1 }
  const { errorCode, producerId } = await cluster.askAnyNode((node) =>
    node.call(INIT_PRODUCER_ID, request),
  )
  if (errorCode !== 0) throw new KafkaClientError(errorCode)
  return producerId
}
