import { KafkaClientError, KafkaTimeoutError, Producer } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { HttpError } from '@samsa/http'
import { Sequence } from '@samsa/stdx'
import { errors } from '../errors.ts'
import { TIMEOUT_MS } from '../options.ts'
import type { RegistrySettings } from '../options.ts'
import { encodeRecord, NOOP } from '../state/records.ts'
import type { Change, EncodedRecord } from '../state/records.ts'
import type { Election } from './election.ts'
import type { LogReader } from './log-reader.ts'

const CLOSE_MS = 1000
/**
 * Brokers forget an unused transactional id, and weeks may pass between two schemas. After this
 * time a write has a new producer.
 */
const MAX_IDLE_MS = 60_000
/** An automatically created topic would not be compacted. */
const PRODUCER = { allowAutoCreateTopics: false }

/**
 * Runs the leader's writes one after another, each in a transaction. All nodes use the same
 * transactional id, so a node that begins to write fences the previous writer (KIP-98). It then
 * reads to the end of the topic: a decision on older state can never be committed.
 */
export class LogWriter {
  readonly #cluster: Cluster
  readonly #reader: LogReader
  readonly #election: Election
  readonly #settings: RegistrySettings
  #committedAtMs = 0
  readonly #writes = new Sequence()
  /**
   * `term` is set when the producer has fenced the others and the catalog has all their records.
   */
  #current: { readonly producer: Producer; readonly term?: number } | undefined

  constructor(cluster: Cluster, reader: LogReader, election: Election, settings: RegistrySettings) {
    this.#cluster = cluster
    this.#reader = reader
    this.#election = election
    this.#settings = settings
  }

  /**
   * Whether this node is the writer as far as it knows, so that the catalog has every acknowledged
   * write.
   */
  get isCurrent(): boolean {
    return this.#election.leader !== undefined && this.#current?.term === this.#election.term
  }

  /**
   * Resolves to the result when the records are committed and applied. After an error with status
   * 500 they may be committed or not.
   */
  write(decide: () => Change): Promise<unknown> {
    const { clock } = this.#cluster.world
    const deadlineMs = clock.monotonicMs() + TIMEOUT_MS
    return this.#writes.run(async () => {
      if (clock.monotonicMs() > deadlineMs) throw errors.timeout('earlier writes took too long')
      const producer = await this.#guarded(this.#producer())
      const { records, result } = decide()
      if (records.length > 0) await this.#guarded(this.#commit(producer, records.map(encodeRecord)))
      return result
    })
  }

  /**
   * Ends the topic with a record outside a transaction, because Karapace does not become ready on a
   * topic that ends with a marker.
   */
  async close(): Promise<void> {
    if (this.#current === undefined) return
    await this.#release()
    const producer = new Producer(this.#cluster, {
      ...PRODUCER,
      enableIdempotence: false,
      maxBlockMs: CLOSE_MS,
    })
    producer.send({ topic: this.#settings.topic, ...NOOP }).catch(() => undefined)
    await producer.close({ timeoutMs: CLOSE_MS }).catch(() => undefined)
  }

  /** Closes the producer. The next write starts a new one. */
  async #release(): Promise<void> {
    const producer = this.#current?.producer
    this.#current = undefined
    await producer?.close({ timeoutMs: 0 }).catch(() => undefined)
  }

  async #producer(): Promise<Producer> {
    if (!this.#election.isSelf(await this.#election.awaitLeader())) throw errors.unknownLeader()
    const { term } = this.#election
    const isRecent = this.#cluster.world.clock.monotonicMs() - this.#committedAtMs < MAX_IDLE_MS
    if (this.#current?.term === term && isRecent) return this.#current.producer
    await this.#release()
    const producer = new Producer(this.#cluster, {
      ...PRODUCER,
      transactionalId: this.#settings.groupId,
      maxBlockMs: TIMEOUT_MS,
    })
    this.#current = { producer }
    await producer.initTransactions()
    await this.#commit(producer, [NOOP])
    this.#current = { producer, term }
    return producer
  }

  async #commit(producer: Producer, records: readonly EncodedRecord[]): Promise<void> {
    const { topic } = this.#settings
    const outgoing = records.flatMap(({ key: own, value }) =>
      this.#reader.spellingsOf(own).map((key) => ({ topic, key, value })),
    )
    await this.#reader.write(async () => {
      const written = await producer.transaction(() => producer.sendAll(outgoing))
      this.#committedAtMs = this.#cluster.world.clock.monotonicMs()
      return written
    })
  }

  /**
   * After a failure the outcome of the transaction is unknown. A new producer ends it before the
   * next decision.
   */
  async #guarded<T>(work: Promise<T>): Promise<T> {
    try {
      return await work
    } catch (error) {
      await this.#release()
      if (error instanceof HttpError) throw error
      if (KafkaClientError.is(error, 'MESSAGE_TOO_LARGE')) throw errors.tooLarge()
      throw error instanceof KafkaTimeoutError ? errors.timeout(error.message) : errors.store(error)
    }
  }
}
