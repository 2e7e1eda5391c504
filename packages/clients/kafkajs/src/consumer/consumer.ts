import { Consumer as NativeConsumer, KafkaClientError } from '@samsa/client'
import type { TopicPartition, TopicPartitionOffset } from '@samsa/client'
import type { ClientOverrides } from '@samsa/client/toolkit'
import type { Timer } from '@samsa/ports'
import { partitionName } from '@samsa/stdx'
import { AdminWire } from '../wire/admin-wire.ts'
import { nativeAssignor } from './assigners.ts'
import type { ClientEnvironment } from '../client-environment.ts'
import { checkSelection, offsetsToCommit, checkPartition, subscribedTopics } from './checks.ts'
import { ConsumerLoop } from './loop.ts'
import { consumerSettings, nativeConfig, nativeOverrides, runSettings } from './settings.ts'
import type { ConsumerSettings, RunSettings } from './settings.ts'
import { consumerEvents } from './types.ts'
import type {
  Consumer,
  ConsumerConfig,
  ConsumerRunConfig,
  ConsumerSubscribeTopic,
  ConsumerSubscribeTopics,
  GroupDescription,
  TopicPartitionOffsetAndMetadata,
  TopicPartitions,
} from './types.ts'
import { ConsumerWire } from '../wire/consumer-wire.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenOffset } from '../given-values.ts'
import { describeGroups } from '../admin/group-description.ts'
import { Instrumentation } from '../instrumentation.ts'
import type { RemoveInstrumentationEventListener } from '../instrumentation.ts'
import type { Logger } from '../logger.ts'
import { PausedPartitions } from './paused-partitions.ts'
import { plainClient } from '../plain-client.ts'
import { RetryLimit } from './retry-limit.ts'
import { DISCONNECT_MS, Session } from '../session.ts'
import { lookupRetry } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { afterRetries, translateKnown, translating } from '../errors/translation.ts'
import { clock } from '../world.ts'

const RESTART_MS = 300
/** The time to leave the group if handlers or commits have used up `DISCONNECT_MS`. */
const LEAVE_MS = 5000

interface ActiveRun {
  readonly native: NativeConsumer
  readonly loop: ConsumerLoop
  readonly over: Promise<void>
  /** Resolves with the first assignment, or when the run ends. */
  readonly joined: Promise<void>
}

const FUNCTIONS = [
  'connect',
  'disconnect',
  'subscribe',
  'stop',
  'run',
  'commitOffsets',
  'seek',
  'describeGroup',
  'pause',
  'paused',
  'resume',
  'on',
  'events',
  'logger',
] as const

export function createConsumer(
  environment: ClientEnvironment,
  config: Partial<ConsumerConfig>,
  retry: RetryOptions,
): Consumer {
  return plainClient<Consumer>(new KafkaJsConsumer(environment, config, retry), FUNCTIONS)
}

class KafkaJsConsumer implements Consumer {
  readonly events = consumerEvents
  readonly #environment: ClientEnvironment
  readonly #settings: ConsumerSettings
  readonly #logger: Logger
  readonly #instrumentation: Instrumentation
  readonly #wire: ConsumerWire
  readonly #adminWire: AdminWire
  /** For the calls outside of a run. Each run has connections of its own. */
  readonly #session: Session
  readonly #topics = new Map<string, { readonly fromBeginning: boolean }>()
  #paused = new PausedPartitions()
  #run: ActiveRun | undefined
  /** The loop of the current run, or of the last one. */
  #currentLoop: ConsumerLoop | undefined
  #isStarted = false
  #beginning: Promise<void> | undefined
  #stopping: Promise<void> | undefined
  /** Seeks between the call of `run` and the first assignment. */
  readonly #earlySeeks: { readonly place: TopicPartition; readonly offset: number }[] = []
  #restartTimer: Timer | undefined
  /**
   * The offsets from which the next run continues after a crash, for partitions without a committed
   * offset.
   */
  readonly #unread = new Map<string, TopicPartitionOffset>()

  constructor(
    environment: ClientEnvironment,
    config: Partial<ConsumerConfig>,
    retry: RetryOptions,
  ) {
    this.#environment = environment
    this.#settings = consumerSettings(config, retry)
    this.#logger = environment.logger.namespace('Consumer')
    this.#instrumentation = new Instrumentation('consumer', consumerEvents, this.#logger)
    const network = {
      ...environment,
      instrumentation: this.#instrumentation,
      names: consumerEvents,
    }
    this.#wire = new ConsumerWire(network, () => this.#currentLoop)
    this.#adminWire = new AdminWire(network)
    this.#session = new Session(environment, {
      listener: this.#adminWire,
      retry: lookupRetry(environment.retry, retry),
      overrides: nativeOverrides(this.#settings),
    })
  }

  async connect(): Promise<void> {
    await this.#session.connect()
    this.#instrumentation.emit(consumerEvents.CONNECT)
  }

  async disconnect(): Promise<void> {
    await this.stop()
    this.#instrumentation.emit(consumerEvents.DISCONNECT)
  }

  /** If `stop` is already running, further calls wait for it. */
  async stop(): Promise<void> {
    this.#stopping ??= this.#stop().finally(() => {
      this.#stopping = undefined
    })
    await this.#stopping
    await this.#session.disconnect()
  }

  async #stop(): Promise<void> {
    this.#restartTimer?.cancel()
    this.#isStarted = false
    await this.#beginning
    const run = this.#run
    if (run === undefined) return
    const deadlineMs = clock.monotonicMs() + DISCONNECT_MS
    run.loop.stop()
    // The last handlers may still commit, seek and pause.
    await run.over
    if (this.#run === run) this.#run = undefined
    await run.native
      .close({ timeoutMs: Math.max(LEAVE_MS, Math.ceil(deadlineMs - clock.monotonicMs())) })
      .catch((error: unknown) =>
        this.#logger.warn('The consumer could not leave its group', { error: String(error) }),
      )
    this.#instrumentation.emit(consumerEvents.STOP)
    this.#logger.info('Stopped', { groupId: this.#settings.groupId })
  }

  async subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void> {
    if (this.#isStarted)
      throw new KafkaJSNonRetriableError('Cannot subscribe to topic while consumer is running')
    const { fromBeginning = false } = subscription
    const wanted = subscribedTopics(subscription)
    const all = wanted.some((topic) => topic instanceof RegExp)
      ? await this.#session.ask(async (admin) => (await admin.listTopics()).map(({ name }) => name))
      : []
    for (const topic of wanted) {
      if (typeof topic === 'string') this.#topics.set(topic, { fromBeginning })
      else if (topic instanceof RegExp) {
        for (const name of all)
          if (new RegExp(topic).test(name)) this.#topics.set(name, { fromBeginning })
      }
    }
    // As in kafkajs, the subscription remains if this fails: programs then create the topic.
    await this.#checkTopics(wanted.filter((topic) => typeof topic === 'string'))
  }

  /** Rejects for a topic that is invalid, forbidden, or missing and not created by the consumer. */
  async #checkTopics(topics: string[]): Promise<void> {
    if (topics.length === 0) return
    const autoCreate = this.#settings.allowAutoTopicCreation
    await this.#session.ask(async ({ cluster }) => {
      const refresh = () => cluster.refresh([...new Set(topics)], { autoCreate })
      for (const { errorCode } of (await cluster.retrying('metadata', refresh)).topics) {
        if (errorCode === 0) continue
        const error = new KafkaClientError(errorCode)
        const staysMissing = error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION' && !autoCreate
        if (staysMissing || !error.retriable) throw error
      }
    })
  }

  /** Resolves when the consumer has joined its group. */
  async run(config?: ConsumerRunConfig): Promise<void> {
    const settings = runSettings(config ?? {})
    if (this.#isStarted || (this.#stopping !== undefined && this.#run !== undefined)) {
      this.#logger.warn('consumer#run was called, but the consumer is already running', {
        groupId: this.#settings.groupId,
      })
      return
    }
    this.#isStarted = true
    // As in kafkajs, pauses and seeks do not outlive `stop`.
    this.#paused = new PausedPartitions()
    this.#earlySeeks.length = 0
    this.#run = undefined
    await this.#begin(settings)
  }

  async commitOffsets(
    topicPartitions: readonly TopicPartitionOffsetAndMetadata[] = [],
  ): Promise<void> {
    const list = offsetsToCommit(topicPartitions)
    this.#requireRun()
    await this.#beginning
    const { loop } = this.#run ?? {}
    try {
      await translating(async () => await loop?.commitOffsets(list), this.#settings.requestRetry)
    } catch (error) {
      throw error instanceof Error ? afterRetries(error, this.#settings.retry) : error
    }
  }

  seek({
    topic,
    partition,
    offset,
  }: {
    readonly topic: string
    readonly partition: number
    readonly offset: string
  }): void {
    const place = checkPartition(topic, partition)
    const value = givenOffset(offset)
    // -1 stands for the end, -2 for the beginning.
    if (value < -2) throw new KafkaJSNonRetriableError('Offset must not be a negative number')
    const { loop } = this.#requireRun() ?? {}
    if (loop === undefined) this.#earlySeeks.push({ place, offset: value })
    else loop.seek(place, value)
  }

  async describeGroup(): Promise<GroupDescription> {
    const { groupId } = this.#settings
    const [found] = await this.#session.ask(
      async (admin) => await describeGroups(admin, this.#adminWire, [groupId]),
    )
    if (found === undefined)
      throw new KafkaJSNonRetriableError(`Group ${groupId} was not described`)
    return found
  }

  pause(topics: readonly { readonly topic: string; readonly partitions?: number[] }[] = []): void {
    checkSelection(topics, 'pause')
    const { native } = this.#requireRun() ?? {}
    this.#paused.pause(topics)
    native?.pause(this.#paused.of(native.assignment()))
  }

  resume(topics: readonly { readonly topic: string; readonly partitions?: number[] }[] = []): void {
    checkSelection(topics, 'resume')
    const { native, loop } = this.#requireRun() ?? {}
    const before = this.#paused.of(native?.assignment() ?? [])
    this.#paused.resume(topics)
    native?.resume(
      before.filter(
        (place) => !this.#paused.has(place.topic, place.partition) && loop?.isBusy(place) !== true,
      ),
    )
  }

  paused(): TopicPartitions[] {
    const { native } = this.#run ?? {}
    if (native === undefined) return []
    const byTopic = Map.groupBy(this.#paused.of(native.assignment()), ({ topic }) => topic)
    return [...byTopic].map(([topic, partitions]) => ({
      topic,
      partitions: partitions.map(({ partition }) => partition),
    }))
  }

  on(eventName: string, listener: (event: never) => void): RemoveInstrumentationEventListener {
    return this.#instrumentation.on(eventName, listener)
  }

  logger(): Logger {
    return this.#logger
  }

  /** Starts a run. Resolves when it has joined the group, or has crashed. */
  async #begin(config: RunSettings): Promise<void> {
    const beginning = this.#start(config)
    this.#beginning = beginning.then(
      () => undefined,
      () => undefined,
    )
    await beginning.then(
      async ({ joined }) => await joined,
      async (error: unknown) => {
        // The function for the brokers may work again later, but an invalid option will not.
        if (isRetriableCause(error)) return await this.#crashed(translateKnown(error), config)
        this.#isStarted = false
        throw error
      },
    )
  }

  async #start(config: RunSettings): Promise<ActiveRun> {
    const { groupId } = this.#settings
    this.#logger.info('Starting', { groupId })
    const joined = Promise.withResolvers<void>()
    let isConnected = false
    // kafkajs emits this event for every run, and monitoring code waits for it after a crash.
    const connected = (): void => {
      if (!isConnected) this.#instrumentation.emit(consumerEvents.CONNECT)
      isConnected = true
    }
    const limit = new RetryLimit(this.#environment.retry, this.#settings.requestRetry)
    const native = await this.#native((step, failures, thrown) => {
      const error = limit.check(step, failures, thrown)
      if (error !== undefined) loop.crash(error)
    })
    const loop = this.#loop(native, config)
    const startedMs = clock.nowMs()
    this.#currentLoop = loop
    const forget = this.#environment.marks.listen((group, offsets) => {
      if (group === groupId) loop.offsets.committed(offsets)
    })
    for (const { place, offset } of this.#earlySeeks.splice(0)) loop.seek(place, offset)
    // Without a topic the consumer does not join a group. In kafkajs it joins and does nothing.
    if (this.#topics.size === 0) {
      connected()
      joined.resolve()
    } else {
      native.subscribe([...this.#topics.keys()], {
        assigned: async (partitions) => {
          await this.#setPositions(native, partitions)
          limit.hasJoined = true
          loop.assigned(partitions)
          native.pause(this.#paused.of(partitions))
          connected()
          this.#reportJoin(native, clock.nowMs() - startedMs)
          joined.resolve()
        },
        revoked: async (partitions) => {
          const { memberId } = native.groupMetadata()
          if (loop.isRunning)
            this.#instrumentation.emit(consumerEvents.REBALANCING, { groupId, memberId })
          await loop.revoked(partitions)
        },
        lost: (partitions) => loop.lost(partitions),
      })
    }
    const over = loop.run().then(
      () => {
        forget()
        joined.resolve()
      },
      async (error: unknown) => {
        forget()
        joined.resolve()
        loop.stop()
        await this.#crashed(translateKnown(error), config, { native, loop })
      },
    )
    this.#run = { native, loop, over, joined: joined.promise }
    return this.#run
  }

  #loop(native: NativeConsumer, config: RunSettings): ConsumerLoop {
    const { groupId, retry, heartbeatIntervalMs, maxWaitMs } = this.#settings
    return new ConsumerLoop({
      native,
      config,
      groupId,
      retry,
      heartbeatIntervalMs,
      maxWaitMs,
      instrumentation: this.#instrumentation,
      logger: this.#logger.namespace('Runner'),
      isPaused: (topic, partition) => this.#paused.has(topic, partition),
      pause: (topic, partition) => {
        this.pause([{ topic, partitions: [partition] }])
        // A timer may call it after the consumer has stopped.
        return () => {
          if (this.#isStarted) this.resume([{ topic, partitions: [partition] }])
        }
      },
    })
  }

  async #native(failed: NonNullable<ClientOverrides['failed']>): Promise<NativeConsumer> {
    const { groupId, assigners, fallbackAssignors, requestRetry, metadataMaxAgeMs } = this.#settings
    const cluster = await this.#environment.createCluster({
      listener: this.#wire,
      retry: requestRetry,
      metadataMaxAgeMs,
      overrides: { ...nativeOverrides(this.#settings), failed },
    })
    const topics = (): string[] => [...this.#topics.keys()]
    const known = (topic: string) => this.#wire.partitionsOf(topic)
    const config = {
      ...nativeConfig(this.#settings),
      defaultApiTimeoutMs: cluster.apiTimeoutMs,
      autoOffsetReset: topics().some((topic) => this.#topics.get(topic)?.fromBeginning === true)
        ? 'earliest'
        : 'latest',
      partitionAssignmentStrategy: [
        ...assigners.map((create) =>
          nativeAssignor(create, { groupId, logger: this.#logger, topics, known }),
        ),
        ...fallbackAssignors,
      ],
    } as const
    const logger = { warn: (message: string) => this.#logger.warn(message, { groupId }) }
    return new NativeConsumer(cluster, config, { ownsCluster: true, logger })
  }

  /**
   * Sets the positions of partitions without a committed offset. After a crash, reading continues
   * at the earlier position, so that the first message is not lost if its handler failed. If topics
   * have different values of `fromBeginning`, those without it start at the end.
   */
  async #setPositions(
    native: NativeConsumer,
    partitions: readonly TopicPartition[],
  ): Promise<void> {
    const kinds = new Set([...this.#topics.values()].map(({ fromBeginning }) => fromBeginning))
    const isAtEnd = ({ topic }: TopicPartition): boolean =>
      kinds.size > 1 && this.#topics.get(topic)?.fromBeginning === false
    const unsure = partitions.filter(
      (place) => isAtEnd(place) || this.#unread.has(partitionName(place)),
    )
    if (unsure.length === 0) return
    const committed = await native.committed(unsure)
    for (const place of unsure.filter((partition) => !committed.has(partitionName(partition)))) {
      const unread = this.#unread.get(partitionName(place))
      if (unread !== undefined) native.seek(place, unread.offset)
      else native.seekToEnd([place])
    }
    for (const place of partitions) this.#unread.delete(partitionName(place))
  }

  #reportJoin(native: NativeConsumer, duration: number): void {
    const { memberId } = native.groupMetadata()
    const groups = Map.groupBy(native.assignment(), ({ topic }) => topic)
    const inOrder = [...this.#topics.keys()].filter((topic) => groups.has(topic))
    const memberAssignment = Object.fromEntries(
      inOrder.map((topic) => [topic, (groups.get(topic) ?? []).map(({ partition }) => partition)]),
    )
    const { groupId } = this.#settings
    const { leaderId, groupProtocol, generationId } = this.#wire.joined
    const isLeader = leaderId === memberId
    const details = {
      groupId,
      memberId,
      leaderId,
      isLeader,
      memberAssignment,
      groupProtocol,
      duration,
    }
    this.#instrumentation.emit(consumerEvents.GROUP_JOIN, details)
    const topicsSubscribed = [...this.#topics.keys()]
    const { assignedTopics } = this.#wire
    const topicsNotSubscribed = assignedTopics.filter((topic) => !this.#topics.has(topic))
    if (topicsNotSubscribed.length > 0) {
      const payload = {
        groupId,
        generationId,
        memberId,
        assignedTopics,
        topicsSubscribed,
        topicsNotSubscribed,
      }
      this.#instrumentation.emit(consumerEvents.RECEIVED_UNSUBSCRIBED_TOPICS, payload)
      this.#logger.warn('Consumer group received unsubscribed topics', payload)
    }
    this.#logger.info('Consumer has joined the group', { groupId, memberId, memberAssignment })
  }

  /** Handles a permanent error of a handler or of the group: the consumer stops or restarts. */
  async #crashed(
    error: Error,
    config: RunSettings,
    run?: Pick<ActiveRun, 'native' | 'loop'>,
  ): Promise<void> {
    const { groupId, retry } = this.#settings
    this.#logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, stack: error.stack })
    for (const place of (await run?.loop.unread()) ?? [])
      this.#unread.set(partitionName(place), place)
    await run?.native.close().catch(() => undefined)
    await this.#session.disconnect()
    this.#run = undefined
    this.#instrumentation.emit(consumerEvents.STOP)
    this.#instrumentation.emit(consumerEvents.DISCONNECT)
    const isRetriable = error.name === 'KafkaJSNumberOfRetriesExceeded' || isRetriableCause(error)
    const restart =
      isRetriable &&
      (retry.restartOnFailure === undefined ||
        (await Promise.resolve(error)
          .then(retry.restartOnFailure)
          .catch((failure: unknown) => {
            this.#logger.error('restartOnFailure has thrown; restarting the consumer', {
              error: String(failure),
              groupId,
            })
            return true
          })))
    // A listener may call `subscribe` and `run`.
    if (!restart) this.#isStarted = false
    this.#instrumentation.emit(consumerEvents.CRASH, { error, groupId, restart })
    if (!restart || !this.#isStarted) return
    const retryTime =
      'retryTime' in error && typeof error.retryTime === 'number'
        ? error.retryTime
        : (retry.initialRetryTime ?? RESTART_MS)
    this.#logger.error(`Restarting the consumer in ${retryTime}ms`, { retryTime, groupId })
    this.#restartTimer = clock.after(retryTime, () => {
      this.#begin(config).catch((failure: unknown) => {
        this.#logger.error('Could not restart the consumer', { error: String(failure), groupId })
      })
    })
  }

  /**
   * The current run, if it has started. Throws before `run` is called and after `stop` has
   * finished.
   */
  #requireRun(): ActiveRun | undefined {
    if (!this.#isStarted && this.#stopping === undefined)
      throw new KafkaJSNonRetriableError(
        'Consumer group was not initialized, consumer#run must be called first',
      )
    return this.#run
  }
}

function isRetriableCause(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return error.cause === undefined
    ? 'retriable' in error && error.retriable === true
    : isRetriableCause(error.cause)
}
