import { KafkaClientError, offsetsFor, PartitionReader } from '@samsa/client'
import type { FetchedRecords } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { HttpError, rejectWith } from '@samsa/http'
import { Conditions, throttledLogger } from '@samsa/ports'
import type { Logger } from '@samsa/ports'
import { boundedRecords } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import type { Clients } from '../access/clients.ts'
import { awaitTopic } from '../topic-metadata.ts'
import type { Announcement, Command } from './command.ts'
import { SharedState } from './shared-state.ts'

const RETRY_MS = 1000
const CATCH_UP_MS = 15_000
const TOPIC_CONFIG = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'unclean.leader.election.enable': 'false',
}

/** It is not known whether the command is in the topic. */
export class UnknownOutcome extends HttpError {
  constructor(cause: unknown) {
    super(503, `The statement may or may not take effect: ${messageOf(cause)}`, { cause })
  }
}

/**
 * The command topic, which every server reads from its beginning. The first change creates it, so
 * a node can tell that SQL is not in use.
 */
export class CommandLog {
  readonly topic: string
  readonly state = new SharedState()
  skippedRecords = 0
  readonly #clients: Clients
  readonly #logger: Logger
  readonly #progress: Conditions
  #offset = 0
  /** The topic is known to have the offsets before this one. */
  #endOffset = 0
  #topicId: string | undefined

  constructor(topic: string, clients: Clients, logger: Logger) {
    const { clock } = clients.cluster.world
    this.topic = topic
    this.#clients = clients
    this.#logger = throttledLogger(logger, clock)
    this.#progress = new Conditions(clock)
  }

  /** Reads until `stop`. It calls `changed` whenever it has applied all records that there are. */
  async follow(changed: () => void): Promise<void> {
    const options = { checkCrcs: false, connection: 'commands', maxWaitMs: 2000 }
    const reader = new PartitionReader(this.#clients.cluster, options)
    while (!this.#progress.isClosed) {
      try {
        if ((await this.#readEnd()) === 0) {
          // Some brokers may not know the new topic yet.
          if (this.#endOffset > 0) await this.#progress.sleep(10)
          else await this.#progress.until(() => this.#endOffset > 0, RETRY_MS)
          continue
        }
        const offset = this.#offset === 0 ? 'earliest' : this.#offset
        await reader.assign([{ topic: this.topic, partition: 0, offset }])
        for (const fetched of await reader.poll()) {
          this.#apply(fetched)
          if (this.#offset >= fetched.highWatermark && !this.#progress.isClosed) changed()
        }
        this.#offset = reader.position(this.topic, 0) ?? this.#offset
        this.#progress.changed()
      } catch (error) {
        if (this.#progress.isClosed) return
        this.#logger.warn('Cannot read the command topic', { error: messageOf(error) })
        await this.#progress.sleep(RETRY_MS)
      }
    }
  }

  /** Resolves when the state has every change that any server has confirmed. */
  async catchUp(): Promise<void> {
    await this.#reach(await this.#readEnd())
  }

  /**
   * Resolves to whether the command has taken effect. It has not if another one has come first, so
   * that it must be planned again. Rejects with an UnknownOutcome, or if nothing was written.
   */
  async submit(command: Command): Promise<boolean> {
    await this.#create()
    try {
      await this.#append(command)
    } catch (error) {
      const isRejected =
        error instanceof KafkaClientError && /TOO_LARGE|AUTHORIZATION/.test(error.errorName)
      throw isRejected ? error : new UnknownOutcome(error)
    }
    return this.state.hasAccepted(command)
  }

  async announce(announcement: Announcement): Promise<void> {
    await this.#append(announcement)
  }

  stop(): void {
    this.#progress.close()
  }

  async #append(record: Command | Announcement): Promise<void> {
    const value = JSON.stringify(record)
    const { offset } = await this.#clients.producer.send({ topic: this.topic, partition: 0, value })
    await this.#reach(offset + 1)
  }

  async #reach(endOffset: number): Promise<void> {
    this.#endOffset = Math.max(this.#endOffset, endOffset)
    this.#progress.changed()
    if (!(await this.#progress.until(() => this.#offset >= endOffset, CATCH_UP_MS)))
      throw new HttpError(503, `The server has not read ${this.topic} to its end yet`, {
        code: 50_301,
      })
  }

  /** 0 while there is no topic. */
  async #readEnd(): Promise<number> {
    const { cluster } = this.#clients
    const offsetBefore = this.#offset
    const endOffset = await cluster.topic(this.topic).then(
      async () => (await offsetsFor(cluster, this.topic, [0], 'latest')).get(0) ?? 0,
      (error: unknown) => {
        if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return 0
        throw error
      },
    )
    const topicId = cluster.lastKnown(this.topic)?.topicId
    if (offsetBefore === 0) this.#topicId = topicId
    // Going on with an empty catalog would terminate every query and delete its state.
    if (endOffset < offsetBefore || (topicId ?? this.#topicId) !== (this.#topicId ??= topicId))
      rejectWith(503, `The topic ${this.topic} was deleted or truncated. Restart the SQL servers`)
    return endOffset
  }

  async #create(): Promise<void> {
    if (this.#offset > 0) return
    const { admin, cluster } = this.#clients
    const { nodes } = await admin.describeCluster()
    await toolkit.createMissingTopic(admin, {
      name: this.topic,
      partitions: 1,
      replicationFactor: Math.min(3, nodes.length),
      configs: { ...TOPIC_CONFIG, 'min.insync.replicas': nodes.length < 3 ? '1' : '2' },
    })
    await awaitTopic(cluster, this.topic, true)
  }

  #apply(fetched: FetchedRecords): void {
    for (const batch of fetched.batches()) {
      try {
        if (!batch.isCrcValid) throw new Error('Its checksum is wrong')
        for (const { offset, value } of boundedRecords([batch], this.#offset))
          this.#skipOnError(offset, () => this.state.apply(offset, value))
      } catch (error) {
        this.#skip(batch.baseOffset, error)
      }
    }
    this.#offset = fetched.nextOffset
  }

  #skipOnError(offset: number, apply: () => void): void {
    try {
      apply()
    } catch (error) {
      this.#skip(offset, error)
    }
  }

  #skip(offset: number, error: unknown): void {
    const reason = messageOf(error)
    this.skippedRecords++
    this.#logger.error('A record of the command topic is skipped', { offset, reason })
  }
}
