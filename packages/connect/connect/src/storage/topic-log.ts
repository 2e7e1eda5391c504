import { partitionKey } from '@samsa/client'
import type {
  Admin,
  Consumer,
  ConsumerRecord,
  Kafka,
  Producer,
  TopicPartition,
} from '@samsa/client'
import { Conditions } from '@samsa/ports'
import type { Clock, Logger } from '@samsa/ports'
import { isPlainObject } from '@samsa/stdx'
import { parseJson, printJson } from '@samsa/values'
import type { Properties } from '../api/settings.ts'
import type { ClientKind } from '../config/worker-config.ts'
import { ConnectError, RetriableError } from '../data/errors.ts'
import type { Apply, Entry, StateLog } from './state-log.ts'
import { checkCompacted, createIfMissing, partitionCount } from './topics.ts'
import type { TopicSpec } from './topics.ts'

/**
 * A poll does not return for transaction markers alone, so this is how late a reader notices them.
 */
const WAITING_POLL_MS = 50
const IDLE_POLL_MS = 60_000
const RETRY_MS = 1000
/**
 * Longer than the default timeout of a transaction, since the open transaction of a crashed worker
 * hides later records.
 */
const STALLED_MS = 90_000

export interface TopicLogOptions {
  readonly kafka: Kafka
  readonly clock: Clock
  readonly log: Logger
  readonly topic: TopicSpec
  readonly mayCreate: boolean
  readonly clientProperties: (kind: ClientKind) => Properties
}

export function recordsOf(entries: readonly Entry[]): { key: string; value: string | null }[] {
  return entries.map(([key, value]) => ({ key, value: value && printJson(value) }))
}

/**
 * A compacted topic that the worker reads whole and keeps reading. It uses a consumer, because a
 * poll of PartitionReader waits for the leaders of all partitions, and the offset topic of a
 * connector is read with that connector's consumer settings.
 */
export class TopicLog implements StateLog {
  readonly topic: string
  readonly #options: TopicLogOptions
  readonly #apply: Apply
  readonly #admin: Admin
  readonly #consumer: Consumer
  readonly #producer: Producer
  readonly #conditions: Conditions
  /** The next offset to apply, by partition key. */
  readonly #positions = new Map<string, number>()
  #partitions: TopicPartition[] = []
  #applied = 0
  #waiting = 0
  /** Ends the long poll of an idle reader. */
  #wakeUp: AbortController | undefined

  private constructor(options: TopicLogOptions, apply: Apply) {
    const { kafka, clientProperties } = options
    this.topic = options.topic.name
    this.#options = options
    this.#apply = apply
    this.#conditions = new Conditions(options.clock)
    this.#admin = kafka.admin(clientProperties('admin'))
    this.#producer = kafka.producer({
      ...clientProperties('producer'),
      acks: 'all',
      allowAutoCreateTopics: false,
    })
    this.#consumer = kafka.consumer({
      ...clientProperties('consumer'),
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
      allowAutoCreateTopics: false,
    })
  }

  /** Creates the topic if it is missing, and resolves when all of it is applied. */
  static async open(options: TopicLogOptions, apply: Apply): Promise<TopicLog> {
    const log = new TopicLog(options, apply)
    try {
      await log.#start()
      return log
    } catch (error) {
      await log.close()
      throw error
    }
  }

  get partitionCount(): number {
    return this.#partitions.length
  }

  async append(entries: readonly Entry[]): Promise<void> {
    const runs = await this.#producer.sendBatch(this.topic, recordsOf(entries))
    await this.#reach(
      runs.map(({ topic, partition, baseOffset, count }) => [
        partitionKey(topic, partition),
        baseOffset + count,
      ]),
    )
  }

  /**
   * Reads up to the high watermarks. The last stable offsets could be before a transaction that is
   * already committed.
   */
  async catchUp(): Promise<void> {
    const ends = await this.#admin.listOffsets(
      this.#partitions.map((partition) => ({ ...partition, offset: 'latest' })),
    )
    await this.#reach(Array.from(ends.all(), ([key, { offset }]) => [key, offset]))
  }

  async close(): Promise<void> {
    this.#conditions.close()
    this.#wakeUp?.abort()
    await Promise.allSettled([
      this.#producer.close({ timeoutMs: RETRY_MS }),
      this.#consumer.close({ timeoutMs: 0 }),
      this.#admin.close(),
    ])
  }

  async #start(): Promise<void> {
    const { topic, mayCreate, clock } = this.#options
    if (mayCreate)
      await createIfMissing(this.#admin, {
        ...topic,
        configs: { ...topic.configs, 'cleanup.policy': 'compact' },
      })
    else if ((await partitionCount(this.#admin, topic.name)) === undefined)
      throw new ConnectError(
        `The topic ${topic.name} does not exist. Create it with connect-internal-topics`,
      )
    const length = await checkCompacted(this.#admin, clock, topic.name)
    this.#partitions = Array.from({ length }, (_, partition) => ({ topic: topic.name, partition }))
    this.#consumer.assign(this.#partitions)
    this.#consumer.seekToBeginning()
    void this.#read()
    await this.catchUp()
  }

  async #reach(ends: readonly (readonly [key: string, offset: number])[]): Promise<void> {
    const isReached = (): boolean =>
      ends.every(([key, offset]) => (this.#positions.get(key) ?? 0) >= offset)
    if (isReached()) return
    this.#waiting++
    this.#wakeUp?.abort()
    try {
      for (
        let before = this.#applied;
        !(await this.#conditions.until(isReached, STALLED_MS));
        before = this.#applied
      )
        if (before === this.#applied)
          throw new RetriableError(`Cannot read to the end of the topic ${this.topic}`)
    } finally {
      this.#waiting--
    }
  }

  async #read(): Promise<void> {
    while (!this.#conditions.isClosed) {
      const wakeUp = (this.#wakeUp = this.#waiting === 0 ? new AbortController() : undefined)
      try {
        const records = await this.#consumer.poll(
          wakeUp
            ? { timeoutMs: IDLE_POLL_MS, signal: wakeUp.signal }
            : { timeoutMs: WAITING_POLL_MS },
        )
        for (const record of records) this.#applyRecord(record)
        for (const partition of this.#partitions)
          this.#positions.set(
            partitionKey(partition.topic, partition.partition),
            await this.#consumer.position(partition),
          )
        this.#conditions.changed()
      } catch (error) {
        if (error === wakeUp?.signal.reason) continue
        if (!this.#conditions.isClosed)
          this.#options.log.warn('Cannot read an internal topic', {
            topic: this.topic,
            reason: String(error),
          })
        await this.#conditions.sleep(RETRY_MS)
      }
    }
  }

  #applyRecord({ key, value, partition, offset }: ConsumerRecord): void {
    this.#applied++
    try {
      const parsed = value && parseJson(String(value))
      if (parsed !== null && !isPlainObject(parsed))
        throw new TypeError('the value is not an object')
      this.#apply([String(key), parsed], offset)
    } catch (error) {
      // The message of a SyntaxError quotes the record, which may contain passwords.
      const reason = error instanceof SyntaxError ? 'not JSON' : String(error)
      this.#options.log.error('The worker skips an invalid record', {
        topic: this.topic,
        partition,
        offset,
        reason,
      })
    }
  }
}
