import type { LogDirectoryState } from '@samsa/log'
import { metadataVersionSupports } from '@samsa/metadata'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import { errorByCode } from '@samsa/protocol'
import type {
  EXTENDED_HEARTBEAT,
  BrokerRegistrationRequest,
  ExtendedHeartbeatRequest,
  Input,
} from '@samsa/protocol'
import type { Clock, Logger, Timer } from '@samsa/ports'
import {
  brokerHeartbeatApi,
  brokerRegistrationApi,
} from '../controller/apis/controller-decisions.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { code } from '../base/error-codes.ts'
import { ownCaller } from '../controller/controller-caller.ts'
import type { HeapGuard } from '../base/heap-guard.ts'

export type BrokerState =
  | 'NOT_RUNNING'
  | 'STARTING'
  | 'RECOVERY'
  | 'RUNNING'
  | 'PENDING_CONTROLLED_SHUTDOWN'
  | 'SHUTTING_DOWN'

/** The values of the metric `kafka.server:type=KafkaServer,name=BrokerState`. */
export const BROKER_STATE_VALUES: Readonly<Record<BrokerState, number>> = {
  NOT_RUNNING: 0,
  STARTING: 1,
  RECOVERY: 2,
  RUNNING: 3,
  PENDING_CONTROLLED_SHUTDOWN: 6,
  SHUTTING_DOWN: 7,
}

export interface BrokerLifecycleOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly controller: ControllerChannel
  readonly heap: HeapGuard
  /** The registration request. The response contains the broker epoch. */
  readonly registration: BrokerRegistrationRequest
  readonly heartbeatIntervalMs: number
  readonly retryBackoffMs: number
  /** `log.dir.failure.timeout.ms` */
  readonly directoryFailureTimeoutMs: number
  /** Returns the offset up to which this broker has read the metadata. */
  readonly metadataOffset: () => number
  readonly offlineLogDirs: () => readonly string[]
  /**
   * Returns the ids of the cordoned directories; null if the metadata.version does not support
   * them. Called after the broker has caught up with the metadata.
   */
  readonly cordonedLogDirs: () => readonly string[] | null
  /** Returns the directories from which leaders should move away. */
  readonly ailingLogDirs: () => Pick<ExtendedHeartbeatRequest, 'slowLogDirs' | 'hungLogDirs'>
  /** Returns the other brokers that seem to be dead. */
  readonly refusingBrokers: () => ExtendedHeartbeatRequest['refusingBrokers']
  /** Called with a message if this broker must stop. */
  readonly fatal: (message: string) => void
}

/**
 * The registration of a broker with the controller (KIP-631, Kafka's BrokerLifecycleManager). Sends
 * heartbeats, requests to be unfenced when the broker is ready, and requests a controlled shutdown,
 * which moves its leaderships to other brokers.
 */
export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions
  #epoch = -1
  #state: BrokerState = 'NOT_RUNNING'
  #isReady = false
  #wasUnfenced = false
  #wantsShutdown = false
  #timer: Timer | undefined
  #registrationRetry: Timer | undefined
  /** Ends a controlled shutdown if no controller responds. */
  #silence: Timer | undefined
  #heartbeatInFlight = false
  /**
   * Failed directories that the controller has not acknowledged, with the timers that stop the
   * broker.
   */
  readonly #unreported = new Map<string, Timer>()
  #hasAmendedRegistration = false
  /** The error of the last registration or heartbeat. */
  #lastRejection: string | undefined
  #soon = false
  #registered: (() => void) | undefined
  #unfenced: (() => void) | undefined
  #mayStop: (() => void) | undefined

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options
    options.heap.onChange(() => this.heartbeatNow())
  }

  get brokerEpoch(): number {
    return this.#epoch
  }

  get state(): BrokerState {
    return this.#state
  }

  /** Registers the broker. Resolves when the controller has accepted it. */
  start(): Promise<void> {
    this.#state = 'STARTING'
    return new Promise((resolve) => {
      this.#registered = resolve
      this.#register()
    })
  }

  /** Call it when the logs are loaded. Resolves when the controller has unfenced the broker. */
  becomeReady(): Promise<void> {
    this.#state = 'RECOVERY'
    this.#isReady = true
    return new Promise((resolve) => {
      this.#unfenced = resolve
      this.heartbeatNow()
    })
  }

  /**
   * Resolves when the controller allows the shutdown, has not responded for five seconds, or has
   * rejected it for five minutes.
   */
  controlledShutdown(): Promise<void> {
    if (this.#epoch < 0 || this.#wantsShutdown) return Promise.resolve()
    this.#state = 'PENDING_CONTROLLED_SHUTDOWN'
    this.#wantsShutdown = true
    return new Promise((resolve) => {
      const limit = this.#options.clock.after(SHUTDOWN_LIMIT_MS, () =>
        this.#giveUpShutdown('the controller did not allow it in time'),
      )
      this.#mayStop = () => {
        limit.cancel()
        this.#silence?.cancel()
        resolve()
      }
      this.#expectResponse()
      this.heartbeatNow()
    })
  }

  stop(): void {
    this.#state = 'SHUTTING_DOWN'
    this.#timer?.cancel()
    this.#timer = undefined
    this.#registrationRetry?.cancel()
    for (const timer of this.#unreported.values()) timer.cancel()
  }

  /**
   * Reports a failed directory. Its partitions get new leaders only through the controller, so the
   * broker stops if that does not respond (KIP-858).
   */
  directoryFailed({ directoryId, path }: LogDirectoryState): void {
    if (this.#state === 'SHUTTING_DOWN') return
    const { clock, directoryFailureTimeoutMs, fatal } = this.#options
    const message = `The controller did not acknowledge the failure of the log directory ${path} in time (log.dir.failure.timeout.ms)`
    const limit = clock.after(directoryFailureTimeoutMs, () => fatal(message))
    this.#unreported.set(directoryId, limit)
    this.heartbeatNow()
  }

  metadataApplied({ changedBrokers }: MetadataDelta, { cluster, features }: MetadataImage): void {
    if (this.#state !== 'RUNNING') return
    // A broker may stop only when all others have reported that they know the new leaders.
    for (const id of changedBrokers)
      if (cluster.brokers.get(id)?.inControlledShutdown === true) this.heartbeatNow()
    // A registration from before the upgrade to metadata.version 3.7-IV2 has no directories.
    const lacksDirectories =
      cluster.brokers.get(this.#options.registration.brokerId)?.directories.length === 0
    if (
      lacksDirectories &&
      !this.#hasAmendedRegistration &&
      metadataVersionSupports.directoryAssignment(features.metadataVersion ?? 0)
    ) {
      this.#hasAmendedRegistration = true
      this.#register()
    }
  }

  /** Sends a heartbeat immediately, because the state of the broker has changed. */
  heartbeatNow(): void {
    if (this.#epoch < 0 || this.#state === 'SHUTTING_DOWN') return
    if (this.#heartbeatInFlight) {
      this.#soon = true
      return
    }
    this.#heartbeat()
  }

  #register(): void {
    this.#options.controller.send(
      brokerRegistrationApi,
      ownCaller(4),
      this.#options.registration,
      (response) => {
        if (this.#state === 'SHUTTING_DOWN') return
        const errorCode = response?.errorCode ?? code.UNKNOWN_SERVER_ERROR
        if (response !== undefined && errorCode === 0) {
          this.#epoch = response.brokerEpoch ?? -1
          this.#options.logger.info('registered with the controller', { brokerEpoch: this.#epoch })
          this.#registered?.()
          this.#schedule(this.#options.heartbeatIntervalMs)
          return
        }
        const { name, retriable } = errorByCode(errorCode)
        // After a crash the controller rejects the broker until the session of the last process
        // expires, with many attempts in between.
        if (name !== this.#lastRejection)
          this.#options.logger.warn('the controller did not register this broker yet', {
            error: name,
          })
        this.#lastRejection = name
        // A controller denies requests until it has loaded its ACLs.
        const mayChange =
          errorCode === code.DUPLICATE_BROKER_REGISTRATION ||
          errorCode === code.CLUSTER_AUTHORIZATION_FAILED
        const waits = response === undefined || retriable || mayChange
        if (waits)
          this.#registrationRetry = this.#options.clock.after(this.#options.retryBackoffMs, () =>
            this.#register(),
          )
        else this.#options.fatal(`the controller rejected the registration of this broker: ${name}`)
      },
    )
  }

  #heartbeat(): void {
    this.#timer?.cancel()
    this.#heartbeatInFlight = true
    const offlineLogDirs = [...this.#options.offlineLogDirs()]
    const cordoned = this.#isReady ? this.#options.cordonedLogDirs() : null
    const roomBytes = this.#options.heap.roomBytes()
    const body = {
      brokerId: this.#options.registration.brokerId,
      brokerEpoch: this.#epoch,
      currentMetadataOffset: this.#options.metadataOffset(),
      wantFence: !this.#isReady,
      wantShutDown: this.#wantsShutdown,
      offlineLogDirs,
      cordonedLogDirs: cordoned === null ? null : [...cordoned],
      heapRoomBytes: Number.isFinite(roomBytes) ? roomBytes : -1,
      refusingBrokers: this.#options.refusingBrokers(),
      ...this.#options.ailingLogDirs(),
    }
    this.#options.controller.send(brokerHeartbeatApi, ownCaller(2), body, (response) => {
      this.#heartbeatInFlight = false
      if (response !== undefined && (response.errorCode ?? 0) === 0)
        for (const id of offlineLogDirs) this.#unreported.get(id)?.cancel()
      this.#onResponse(response)
    })
  }

  #onResponse(response: Input<typeof EXTENDED_HEARTBEAT.response> | undefined): void {
    if (this.#state === 'SHUTTING_DOWN') return
    const { logger, heartbeatIntervalMs, retryBackoffMs } = this.#options
    if (response === undefined || (response.errorCode ?? 0) !== 0) {
      const { name } = errorByCode(response?.errorCode ?? -1)
      if (name !== this.#lastRejection)
        logger.warn('a heartbeat to the controller failed', { error: name })
      this.#lastRejection = name
      // Until the first heartbeat opens a session, a delayed request of the previous process can
      // replace the registration.
      if (
        response?.errorCode === code.STALE_BROKER_EPOCH &&
        !this.#wasUnfenced &&
        !this.#wantsShutdown
      ) {
        this.#registrationRetry?.cancel()
        this.#registrationRetry = this.#options.clock.after(retryBackoffMs, () => this.#register())
      } else this.#schedule(retryBackoffMs)
      return
    }
    this.#lastRejection = undefined
    this.#options.heap.fullBrokerIds = response.fullBrokerIds ?? []
    if (this.#wantsShutdown) {
      this.#expectResponse()
      if (response.shouldShutDown === true) this.#mayStop?.()
      else this.#schedule(Math.min(heartbeatIntervalMs, SHUTDOWN_HEARTBEAT_MS))
      return
    }
    if (response.isFenced === true && this.#state === 'RUNNING') {
      logger.warn('this broker was fenced by the controller')
      this.#state = 'RECOVERY'
    }
    if (this.#isReady && response.isFenced === false && this.#state !== 'RUNNING') {
      this.#state = 'RUNNING'
      this.#wasUnfenced = true
      logger.info('this broker was unfenced')
      this.#unfenced?.()
    }
    const soon = this.#soon || (this.#isReady && this.#state !== 'RUNNING')
    this.#soon = false
    this.#schedule(soon ? UNFENCE_RETRY_MS : heartbeatIntervalMs)
  }

  #expectResponse(): void {
    this.#silence?.cancel()
    this.#silence = this.#options.clock.after(SHUTDOWN_SILENCE_MS, () =>
      this.#giveUpShutdown('no active controller responds'),
    )
  }

  #giveUpShutdown(reason: string): void {
    this.#options.logger.warn('stopping without a controlled shutdown', { reason })
    this.#mayStop?.()
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel()
    this.#timer = this.#options.clock.after(delayMs, () => this.#heartbeat())
  }
}

const SHUTDOWN_LIMIT_MS = 300_000
/** Longer than an election. The last node of a cluster that is being stopped waits this long. */
const SHUTDOWN_SILENCE_MS = 5000
const SHUTDOWN_HEARTBEAT_MS = 50
const UNFENCE_RETRY_MS = 10
