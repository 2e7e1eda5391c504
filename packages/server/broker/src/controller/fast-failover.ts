import type { BrokerRegistration } from '@samsa/metadata'
import type { Connection, Logger, Timer, World } from '@samsa/ports'
import type { BrokerRegistrationRequest, ExtendedHeartbeatRequest } from '@samsa/protocol'
import { addressText, isLoopback } from '@samsa/stdx'
import type { HostAndPort } from '../network/node-connections.ts'
import { probe } from '../network/probe.ts'
import type { ActiveController } from './active-controller.ts'
import { ownCaller } from './controller-caller.ts'

export interface FastFailoverOptions {
  readonly nodeId: number
  /** Its clock advances only while this process runs. */
  readonly world: Pick<World, 'network' | 'clock'>
  readonly logger: Logger
  readonly controller: ActiveController
  /** `inter.broker.listener.name` */
  readonly listenerName: string
  /** `fast.failover.delay.ms` */
  readonly delayMs: number
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number
}

/** The last heartbeat of an open connection. */
interface Heartbeat {
  readonly request: ExtendedHeartbeatRequest
  readonly atMs: number
  /** It came from this machine: from a broker there, or through a sidecar. */
  readonly isLocal: boolean
}

/** A broker that is silent, and that another one has reported. */
interface Report {
  readonly suspect: BrokerRegistration
  readonly witness: BrokerRegistration
  /** Why this is not enough to fence it; undefined if it is. */
  readonly doubt: string | undefined
}

/** How long a new controller waits for a broker that is reported as soon as it is elected. */
const FIRST_CONTACT_MS = 100
const REVIEW_INTERVAL_MS = 50
const CALLER = ownCaller(0)

/**
 * Fences a dead broker before its session expires (ADR 0061). A refused connection does not prove
 * that a broker is dead, since firewalls and proxies refuse too. So all of this must hold:
 *
 * - The broker's heartbeat connection is closed, and it has sent nothing for the delay.
 * - Another broker reports that its own connections were refused for as long (`FailureWitness`).
 * - A connection from this controller is refused too.
 * - All other brokers are connected, and no other one was just fenced this way.
 *
 * A broker is also dead if a new process with its directories and addresses asks to register.
 */
export class FastFailover {
  readonly #options: FastFailoverOptions
  readonly #heartbeats = new Map<Connection, Heartbeat>()
  /** When each broker last sent a request or closed its heartbeat connection. */
  readonly #heardAtMs = new Map<number, number>()
  /** The broker epoch that a registration on each connection has asked to replace. */
  readonly #registrations = new WeakMap<Connection, number>()
  #lastFenced: { readonly brokerId: number; readonly atMs: number } | undefined
  /** The last doubt that was logged about each broker since it was heard. */
  readonly #doubts = new Map<number, string>()
  #timer: Timer | undefined
  #isProbing = false
  #isStopped = false

  constructor(options: FastFailoverOptions) {
    this.#options = options
  }

  /** What an earlier term has seen is outdated. The witnesses have already waited for the delay. */
  leaderChanged(): void {
    const { controller, delayMs } = this.#options
    this.#heartbeats.clear()
    for (const id of controller.image.cluster.brokers.keys())
      this.#heardAtMs.set(id, this.#nowMs - Math.max(0, delayMs - FIRST_CONTACT_MS))
  }

  heartbeat(connection: Connection, request: ExtendedHeartbeatRequest): void {
    if (!this.#options.controller.isActive) return
    const { remoteHost, localHost } = connection
    const isLocal = isLoopback(remoteHost) || remoteHost === localHost
    this.#heartbeats.set(connection, { request, atMs: this.#nowMs, isLocal })
    this.heard(request.brokerId)
    if (request.refusingBrokers.length > 0) this.#review()
  }

  /**
   * Called with each fetch of the metadata. Brokers repeat it at once after an error, also those of
   * Apache Kafka, while their next heartbeat may take seconds.
   */
  heard(brokerId: number): void {
    if (!this.#options.controller.image.cluster.brokers.has(brokerId)) return
    this.#heardAtMs.set(brokerId, this.#nowMs)
    this.#doubts.delete(brokerId)
  }

  closed(connection: Connection): void {
    const heartbeat = this.#heartbeats.get(connection)
    this.#heartbeats.delete(connection)
    if (heartbeat !== undefined) this.heard(heartbeat.request.brokerId)
  }

  /**
   * Called before a registration is decided. Only a repeated request counts, because a single one
   * may be the delayed request of a process that the registered one has replaced.
   */
  registration(connection: Connection, request: BrokerRegistrationRequest): void {
    const broker = this.#options.controller.image.cluster.brokers.get(request.brokerId)
    if (broker === undefined || !isSuccessor(request, broker)) return
    const isRepeated = this.#registrations.get(connection) === broker.epoch
    this.#registrations.set(connection, broker.epoch)
    if (isRepeated && !this.#isConnected(broker))
      this.#fence(broker, `a new process has the log directories and ports of broker ${broker.id}`)
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  get #nowMs(): number {
    return this.#options.world.clock.monotonicMs()
  }

  #review(): void {
    if (this.#isProbing || this.#isStopped) return
    this.#timer?.cancel()
    const reports = [...this.#reports()]
    const due = reports.filter(({ suspect }) => this.#isSilent(suspect))
    const certain = due.find(({ doubt }) => doubt === undefined)
    if (certain !== undefined) return this.#confirm(certain)
    const bySuspect = new Map(due.map((report) => [report.suspect, report]))
    for (const report of bySuspect.values()) this.#logDoubt(report)
    if (reports.length > 0) this.#reviewLater()
  }

  #reviewLater(): void {
    this.#timer = this.#options.world.clock.after(REVIEW_INTERVAL_MS, () => this.#review())
  }

  #confirm(report: Report): void {
    const { suspect, witness } = report
    const address = this.#addressOf(suspect)
    if (address === undefined) return
    this.#isProbing = true
    probe(this.#options.world, address, (isRefused) => {
      this.#isProbing = false
      if (this.#isStopped) return
      const stillHolds = [...this.#reports()].some(
        (now) => now.suspect.epoch === suspect.epoch && now.doubt === undefined,
      )
      const at = addressText(address)
      if (!isRefused) this.#logDoubt({ ...report, doubt: `${at} does not refuse the controller` })
      else if (stillHolds && this.#isSilent(suspect)) {
        this.#lastFenced = { brokerId: suspect.id, atMs: this.#nowMs }
        const evidence = `${at} refuses connections from broker ${witness.id} and the controller`
        return this.#fence(suspect, `broker ${suspect.id} is silent, and ${evidence}`)
      }
      this.#reviewLater()
    })
  }

  /** The reports about brokers that have not been heard since. */
  *#reports(): Generator<Report> {
    const { brokers } = this.#options.controller.image.cluster
    for (const { request, atMs, isLocal } of this.#heartbeats.values()) {
      const witness = brokers.get(request.brokerId)
      if (witness?.epoch !== request.brokerEpoch || witness.fenced) continue
      for (const { brokerId, brokerEpoch } of request.refusingBrokers) {
        const suspect = brokers.get(brokerId)
        if (suspect?.epoch !== brokerEpoch || suspect.fenced) continue
        if (this.#isConnected(suspect) || atMs <= (this.#heardAtMs.get(brokerId) ?? atMs)) continue
        yield { suspect, witness, doubt: this.#doubt(suspect, witness, isLocal) }
      }
    }
  }

  #doubt(
    suspect: BrokerRegistration,
    witness: BrokerRegistration,
    isWitnessLocal: boolean,
  ): string | undefined {
    const { controller, sessionTimeoutMs } = this.#options
    const { brokers } = controller.image.cluster
    const host = this.#addressOf(suspect)?.host ?? ''
    const isSuspectLocal = isLoopback(host) || host === this.#addressOf(witness)?.host
    if (isWitnessLocal && !isSuspectLocal)
      return 'the report comes from the machine of the controller, or through a proxy there'
    for (const other of brokers.values()) {
      const isMissing = !other.fenced && !this.#isConnected(other)
      if (isMissing && other.id !== suspect.id) return `broker ${other.id} is not connected either`
    }
    const last = this.#lastFenced
    if (last === undefined || this.#nowMs - last.atMs >= sessionTimeoutMs) return undefined
    return brokers.get(last.brokerId)?.fenced === true
      ? `broker ${last.brokerId} has just been fenced`
      : undefined
  }

  #isConnected({ id, epoch }: BrokerRegistration): boolean {
    if (id === this.#options.nodeId) return true
    for (const { request } of this.#heartbeats.values())
      if (request.brokerId === id && request.brokerEpoch === epoch) return true
    return false
  }

  #isSilent({ id }: BrokerRegistration): boolean {
    return this.#nowMs - (this.#heardAtMs.get(id) ?? Infinity) >= this.#options.delayMs
  }

  #addressOf({ listeners }: BrokerRegistration): HostAndPort | undefined {
    return listeners.find(({ name }) => name === this.#options.listenerName) ?? listeners[0]
  }

  #logDoubt({ suspect, witness, doubt }: Report): void {
    if (doubt === undefined || this.#doubts.get(suspect.id) === doubt) return
    this.#doubts.set(suspect.id, doubt)
    this.#options.logger.info('a reported broker keeps its session until it expires', {
      brokerId: suspect.id,
      reportedBy: witness.id,
      reason: doubt,
    })
  }

  #fence({ id, epoch }: BrokerRegistration, cause: string): void {
    this.#options.controller.decide(
      CALLER,
      (operations, context) => operations.fenceDeadBroker(context, id, epoch, cause),
      () => {},
    )
  }
}

/** Two processes cannot lock the same directories and bind the same addresses. */
function isSuccessor(request: BrokerRegistrationRequest, broker: BrokerRegistration): boolean {
  if (request.incarnationId === broker.incarnationId) return false
  const addresses = new Set(request.listeners.map(addressText))
  return (
    broker.directories.some((directory) => request.logDirs.includes(directory)) &&
    broker.listeners.every((listener) => addresses.has(addressText(listener)))
  )
}
