import { Conditions } from '@samsa/ports'
import type { StateEntry, StateTopic } from './state-topic.ts'

export class LeaseError extends Error {
  override readonly name = 'LeaseError'
}

export interface LeaseOptions {
  /** Describes the holder to those who wait. */
  readonly holder: string
  /** How long to wait for other holders; Infinity is allowed. */
  readonly waitMs: number
  /** How long the lease outlives a holder that was killed; 15 seconds. */
  readonly durationMs?: number | undefined
  /** Called when the wait begins, and when the holder changes. */
  readonly onWait?: ((holder: string) => void) | undefined
  readonly signal?: AbortSignal | undefined
}

interface Claim {
  readonly holder: string
  readonly durationMs: number
  /** The offset of the claim's first record, which has no ticket itself. */
  readonly ticket?: number | undefined
}

const PREFIX = 'lease/'
const POLL_MS = 200
const RENEWALS_PER_DURATION = 5
/** The holder stops before the others may begin. The rest is for its requests in flight. */
const USABLE_SHARE = 2 / 3

/**
 * A lock for a whole cluster (ADR 0044). Each contender writes a claim to a state topic and renews
 * it; the oldest claim that has not expired holds the lease. A claim has expired when the topic has
 * a record that is later by its duration, so all readers agree, and the clocks of the contenders do
 * not matter. If the topic is deleted, another process can take the lease at once, and the holder
 * loses it at its next renewal.
 */
export class Lease {
  readonly #topic: StateTopic
  readonly #conditions: Conditions
  #key = ''
  #claim: Claim
  #usableUntilMs = 0
  #renewing: Promise<void> | undefined

  private constructor(topic: StateTopic, claim: Claim) {
    this.#topic = topic
    this.#claim = claim
    this.#conditions = new Conditions(topic.cluster.world.clock)
  }

  /**
   * Afterwards the topic has all that earlier holders wrote. Throws a LeaseError after `waitMs`, or
   * when the signal is aborted.
   */
  static async acquire(topic: StateTopic, options: LeaseOptions): Promise<Lease> {
    await topic.create()
    const lease = new Lease(topic, {
      holder: options.holder,
      durationMs: options.durationMs ?? 15_000,
    })
    try {
      await lease.#awaitTurn(options)
      lease.#renewing = lease.#keep()
      for (const [key, entry] of topic.entries)
        if (key.startsWith(PREFIX) && !isLive(topic, entry)) await topic.write(key, undefined)
      return lease
    } catch (error) {
      await lease.release()
      throw error
    }
  }

  get isHeld(): boolean {
    return !this.#conditions.isClosed && this.#nowMs() < this.#usableUntilMs
  }

  /**
   * Whether another process has been waiting for a fifth of the duration. A holder with much work
   * should then release the lease.
   */
  get isAwaited(): boolean {
    return claimsIn(this.#topic).some(({ key, isRenewed }) => key !== this.#key && isRenewed)
  }

  /** Throws a LeaseError if another process may hold the lease. Call it before each change. */
  check(): void {
    if (!this.isHeld)
      throw new LeaseError(`The lease in ${this.#topic.name} could not be renewed in time`)
  }

  /** Never rejects: a claim that cannot be deleted expires. */
  async release(): Promise<void> {
    this.#conditions.close()
    await this.#renewing
    if (this.#topic.entries.has(this.#key))
      await this.#topic.write(this.#key, undefined).catch(() => undefined)
  }

  async #awaitTurn({ waitMs, onWait, signal }: LeaseOptions): Promise<void> {
    const endMs = this.#nowMs() + waitMs
    const { durationMs } = this.#claim
    let reported: string | undefined
    for (;;) {
      if (
        this.#usableUntilMs - this.#nowMs() >
        durationMs * (USABLE_SHARE - 1 / RENEWALS_PER_DURATION)
      )
        await this.#topic.read()
      else if (!(await this.#renew())) continue
      const [first] = claimsIn(this.#topic)
      if (first?.key === this.#key && this.isHeld) return
      const holder = first?.holder ?? 'another process'
      if (this.#nowMs() >= endMs || signal?.aborted === true)
        throw new LeaseError(`The lease in ${this.#topic.name} is held by ${holder}`)
      if (holder !== reported && first?.key !== this.#key) onWait?.(holder)
      reported = holder
      await this.#conditions.sleep(
        Math.max(POLL_MS, waitMs === Infinity ? durationMs / RENEWALS_PER_DURATION : 0),
      )
    }
  }

  /** Returns false if the claim had expired. The next renewal then begins a new one. */
  async #renew(): Promise<boolean> {
    const startMs = this.#nowMs()
    const { ticket, durationMs } = this.#claim
    // Each claim has a key of its own, so deleting an expired claim never deletes its successor.
    if (ticket === undefined)
      this.#key =
        PREFIX + Buffer.from(this.#topic.cluster.world.random.bytes(12)).toString('base64url')
    const before = this.#topic.entries.get(this.#key)
    const topicId = this.#topic.id
    await this.#topic.write(this.#key, this.#claim)
    // Only a read notices that the topic has been created again.
    await this.#topic.read()
    const now = this.#topic.entries.get(this.#key)
    const hasLasted =
      now !== undefined &&
      before !== undefined &&
      Math.max(now.timeMs, now.previousTimeMs) <= before.timeMs + durationMs
    const isSameTopic = topicId === undefined || topicId === this.#topic.id
    const isValid = now !== undefined && isSameTopic && (ticket === undefined || hasLasted)
    this.#claim = { ...this.#claim, ticket: isValid ? (ticket ?? now.offset) : undefined }
    this.#usableUntilMs = isValid ? startMs + durationMs * USABLE_SHARE : 0
    return isValid
  }

  async #keep(): Promise<void> {
    do await this.#conditions.sleep(this.#claim.durationMs / RENEWALS_PER_DURATION)
    while (!this.#conditions.isClosed && (await this.#renew().catch(() => false)))
    this.#conditions.close()
  }

  #nowMs(): number {
    return this.#topic.cluster.world.clock.monotonicMs()
  }
}

/** The claims that have not expired, the oldest first. */
function claimsIn(
  topic: StateTopic,
): { key: string; holder: string; ticket: number; isRenewed: boolean }[] {
  const claims = [...topic.entries].flatMap(([key, entry]) => {
    if (!key.startsWith(PREFIX) || !isLive(topic, entry)) return []
    const { holder, ticket } = entry.value as Claim
    return { key, holder, ticket: ticket ?? entry.offset, isRenewed: ticket !== undefined }
  })
  return claims.sort((a, b) => a.ticket - b.ticket)
}

function isLive(topic: StateTopic, { value, timeMs }: StateEntry): boolean {
  return topic.latestTimeMs <= timeMs + (value as Claim).durationMs
}
