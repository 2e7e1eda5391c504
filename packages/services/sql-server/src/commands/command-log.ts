import { KafkaClientError } from '@samsa/client'
import type { FetchedRecords } from '@samsa/client'
import { linkKeys, mirroringLink } from '@samsa/config'
import { HttpError, rejectWith } from '@samsa/http'
import { sleep, throttledLogger } from '@samsa/ports'
import type { Logger } from '@samsa/ports'
import { boundedRecords } from '@samsa/protocol'
import type { BoundedRecord } from '@samsa/protocol'
import { SetupError } from '@samsa/service-kit'
import {
  ensureTopic,
  requireTopicConfigs,
  StalledError,
  TopicLog,
  TopicLostError,
} from '@samsa/service-kit/topics'
import { messageOf } from '@samsa/stdx'
import type { Clients } from '../access/clients.ts'
import { awaitTopic } from '../topic-metadata.ts'
import type { Announcement, Command } from './command.ts'
import { SharedState } from './shared-state.ts'

const CATCH_UP_MS = 15_000
const OWNER_POLL_MS = 1000
const ALL_BROKERS = { type: 'BROKER', name: '' } as const
const KEEP_ALL = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

/** It is not known whether the command is in the topic. */
export class UnknownOutcome extends HttpError {
  constructor(cause: unknown) {
    super(503, `The statement may or may not take effect: ${messageOf(cause)}`, { cause })
  }
}

export interface CommandListeners {
  /** Called whenever all records that there are have been applied, except on a standby. */
  readonly changed: () => void
  /**
   * Called once, when the topic becomes a mirror or stops being one. A link may have replaced its
   * records, so all that was derived from them must be made again.
   */
  readonly outdated: () => void
}

/**
 * The command topic, which every server reads from its beginning. The first change creates it, so
 * a node can tell that SQL is not in use.
 */
export class CommandLog {
  readonly topic: string
  readonly state = new SharedState()
  skippedRecords = 0
  /** False once the server is stopping, or the topic is lost. */
  isFollowed = true
  /** The link of which the topic is a mirror. Its source runs the queries until the cutover. */
  standbyOf: string | undefined
  readonly #clients: Clients
  readonly #logger: Logger
  readonly #log: TopicLog
  readonly #listeners: CommandListeners
  readonly #ending = new AbortController()
  #hasRecords = false
  /** Whether the topic is known to be no mirror. */
  #isOwn = false
  #checking: Promise<void> | undefined
  #isWatching = false
  /** False if the cluster does not say whether the topic is a mirror. */
  #mayAsk = true

  constructor(topic: string, clients: Clients, logger: Logger, listeners: CommandListeners) {
    this.topic = topic
    this.#clients = clients
    this.#listeners = listeners
    this.#logger = throttledLogger(logger, clients.cluster.world.clock)
    this.#log = new TopicLog(clients.cluster, {
      topic,
      stalledMs: CATCH_UP_MS,
      decode: (fetched, fromOffset) => this.#decode(fetched, fromOffset),
      apply: (record) => this.#apply(record),
      onEnd: () => {
        if (this.#isOwn) listeners.changed()
        void this.#watchOwner()
      },
      // Going on with an empty catalog would terminate every query and delete its state.
      onLost: () => (this.#hasRecords ? 'stop' : 'restart'),
    })
  }

  /** Reads until `stop`. */
  async follow(): Promise<void> {
    const warn = (error: unknown): void =>
      this.#logger.warn('Cannot read the command topic', { error: messageOf(error) })
    await this.#log.follow(warn).catch(warn)
    this.isFollowed = false
    if (this.standbyOf !== undefined) this.#outdate()
  }

  /** Resolves when the state has every change that any server has confirmed. */
  async catchUp(): Promise<void> {
    const hadRecords = this.#hasRecords
    const exists = await this.#log.catchUp().catch(rethrow)
    if (hadRecords && !exists) rethrow(new TopicLostError(this.topic, 'deleted'))
    if (this.#hasRecords && !this.#isOwn) await this.checkOwner()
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
    this.#own()
    return this.state.hasAccepted(command)
  }

  async announce(announcement: Announcement): Promise<void> {
    await this.#append(announcement)
  }

  /** Asks whether the topic is a mirror now. */
  async checkOwner(): Promise<void> {
    this.#checking ??= this.#askForOwner().finally(() => (this.#checking = undefined))
    await this.#checking
  }

  stop(): void {
    this.isFollowed = false
    this.#ending.abort()
    this.#log.close()
  }

  async #watchOwner(): Promise<void> {
    if (this.#isWatching) return
    this.#isWatching = true
    const { signal } = this.#ending
    while (!signal.aborted && this.#mayAsk) {
      await this.checkOwner().catch((error: unknown) => {
        if (!signal.aborted)
          this.#logger.warn('Cannot tell whether this is a standby', { error: messageOf(error) })
      })
      await sleep(this.#clients.cluster.world.clock, OWNER_POLL_MS, signal).catch(() => {})
    }
  }

  async #askForOwner(): Promise<void> {
    const { link, isRefused } = await findLink(this.#clients, this.topic)
    this.#mayAsk = !isRefused
    const hasChanged = link === undefined ? this.standbyOf !== undefined : this.#isOwn
    this.standbyOf = link ?? this.standbyOf
    if (hasChanged) this.#outdate()
    else if (link === undefined) this.#own()
  }

  #own(): void {
    if (this.#isOwn) return
    this.#isOwn = true
    this.#listeners.changed()
  }

  #outdate(): void {
    if (this.#ending.signal.aborted) return
    this.#ending.abort()
    this.#listeners.outdated()
  }

  async #append(record: Command | Announcement): Promise<void> {
    const value = JSON.stringify(record)
    const { producer } = this.#clients
    await this.#log
      .write(async () => [await producer.send({ topic: this.topic, partition: 0, value })])
      .catch(rethrow)
  }

  async #create(): Promise<void> {
    if (this.#hasRecords) return
    const { cluster } = this.#clients
    await ensureTopic(cluster, this.topic, () => ({
      partitions: 1,
      replicationFactor: Math.min(3, cluster.brokers.size),
      configs: {
        ...KEEP_ALL,
        'unclean.leader.election.enable': 'false',
        'min.insync.replicas': cluster.brokers.size < 3 ? '1' : '2',
      },
    }))
    await awaitTopic(cluster, this.topic, true)
    await requireTopicConfigs(cluster, this.topic, KEEP_ALL, { ifReadable: true }).catch(rethrow)
  }

  *#decode(fetched: FetchedRecords, fromOffset: number): Generator<BoundedRecord> {
    for (const batch of fetched.batches()) {
      try {
        if (!batch.isCrcValid) throw new Error('Its checksum is wrong')
        yield* boundedRecords([batch], fromOffset)
      } catch (error) {
        this.#skip(batch.baseOffset, error)
      }
    }
  }

  #apply({ offset, value }: BoundedRecord): void {
    this.#hasRecords = true
    try {
      this.state.apply(offset, value)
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

/** The link that fills a topic. Apache Kafka has none. */
async function findLink(
  { admin }: Clients,
  topic: string,
): Promise<{ link?: string | undefined; isRefused?: true }> {
  const options = { configNames: [linkKeys.mirror(topic)] }
  const [entries = []] = (await admin.describeConfigs([ALL_BROKERS], options)).values()
  // A standalone server need not have DescribeConfigs on the cluster, and hosted services refuse it.
  const refusals = ['CLUSTER_AUTHORIZATION_FAILED', 'INVALID_REQUEST', 'POLICY_VIOLATION'] as const
  if (refusals.some((name) => KafkaClientError.is(entries, name))) return { isRefused: true }
  if (entries instanceof Error) throw entries
  const settings = new Map(entries.map(({ name, value }) => [name, value ?? '']))
  return { link: mirroringLink(settings, topic) }
}

function rethrow(error: unknown): never {
  if (error instanceof TopicLostError) rejectWith(503, `${error.message}. Restart the SQL servers`)
  if (error instanceof SetupError) rejectWith(503, error.message)
  throw error instanceof StalledError ? new HttpError(503, error.message, { code: 50_301 }) : error
}
