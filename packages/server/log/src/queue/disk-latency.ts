import type { Clock } from '@samsa/ports'

export type CallKind = 'write' | 'flush' | 'read'

export interface DiskLatencyOptions {
  /** It should not advance while the process stands still, which is no fault of the disk. */
  readonly clock: Pick<Clock, 'monotonicMs'>
  /** `log.dir.slow.ms` */
  readonly slowMs: () => number
  readonly onCall?: (kind: CallKind, durationMs: number) => void
}

/** A call that is under way. */
export interface TimedCall {
  readonly kind: CallKind
  readonly startedMs: number
}

/** A disk counts as healthy again after this time without a slow call. */
const RECOVERY_MS = 30_000
/** Changes that take this long hold up the event loop noticeably. */
const NOTICEABLE_MS = 25
/** They may take a quarter of the time, and this much more. */
const BEARABLE_MS = 250
/** `holdsUp` lasts twice as long each time that it returns soon, up to this time. */
const MAX_HOLD_MS = 32 * RECOVERY_MS

/** How long the calls on one directory take, and what follows from that. */
export class DiskLatency {
  readonly #options: DiskLatencyOptions
  /** Those that a healthy disk completes quickly, the oldest first. */
  readonly #running = new Set<TimedCall>()
  /** The slow calls since the disk was last healthy. */
  #slow = { totalMs: 0, longestMs: 0, endedMs: -Infinity }
  #excess = { ms: 0, atMs: 0 }
  #holdsUpUntilMs = -Infinity
  #holdMs = RECOVERY_MS

  constructor(options: DiskLatencyOptions) {
    this.#options = options
  }

  /** For how long the oldest call has been under way. */
  get waitingMs(): number {
    for (const { startedMs } of this.#running) return this.#nowMs() - startedMs
    return 0
  }

  /** The longest of the recent slow calls, also of one that is under way; 0 if there is none. */
  get slowestMs(): number {
    return Math.max(this.#recent().longestMs, this.#slowWaitMs())
  }

  get isSlow(): boolean {
    return this.slowestMs > 0
  }

  /** Slow for long enough to move leaders. One call just above the limit is not. */
  get isAiling(): boolean {
    return this.#totalWith(this.#slowWaitMs()) >= 2 * this.#options.slowMs()
  }

  /** Whether changes that are made directly would hold up the event loop. */
  get holdsUp(): boolean {
    return this.#nowMs() < this.#holdsUpUntilMs || this.#slowWaitMs() > 0
  }

  /** A large call, such as the flush of a whole segment, says nothing about the disk's health. */
  begin(kind: CallKind, isLarge: boolean): TimedCall {
    const call = { kind, startedMs: this.#nowMs() }
    if (!isLarge) this.#running.add(call)
    return call
  }

  end(call: TimedCall): void {
    const durationMs = this.#nowMs() - call.startedMs
    if (this.#running.delete(call)) this.took(call.kind, durationMs)
    else this.#options.onCall?.(call.kind, durationMs)
  }

  /** Counts a call that has just ended. */
  took(kind: CallKind, durationMs: number): void {
    this.#options.onCall?.(kind, durationMs)
    if (durationMs < NOTICEABLE_MS) return
    const nowMs = this.#nowMs()
    if (kind === 'write') {
      const leftMs = Math.max(0, this.#excess.ms - (nowMs - this.#excess.atMs) / 4)
      this.#excess = { ms: Math.min(BEARABLE_MS, leftMs + durationMs), atMs: nowMs }
      if (this.#excess.ms === BEARABLE_MS) this.#hold(nowMs)
    }
    if (durationMs < this.#options.slowMs()) return
    const { longestMs } = this.#recent()
    this.#hold(nowMs)
    this.#slow = {
      totalMs: this.#totalWith(Math.max(durationMs, this.#slowWaitMs())),
      longestMs: Math.max(longestMs, durationMs),
      endedMs: nowMs,
    }
  }

  /** The time in slow calls, with one that has lasted until now. Calls side by side count once. */
  #totalWith(durationMs: number): number {
    const { totalMs, endedMs } = this.#recent()
    return totalMs + Math.min(durationMs, this.#nowMs() - endedMs)
  }

  /** A disk that is slow only under direct writes must not change the mode back and forth. */
  #hold(nowMs: number): void {
    const directMs = nowMs - this.#holdsUpUntilMs
    if (directMs >= MAX_HOLD_MS) this.#holdMs = RECOVERY_MS
    else if (directMs >= 0) this.#holdMs = Math.min(MAX_HOLD_MS, 2 * this.#holdMs)
    this.#holdsUpUntilMs = nowMs + this.#holdMs
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs()
  }

  #slowWaitMs(): number {
    const { waitingMs } = this
    return waitingMs > 0 && waitingMs >= this.#options.slowMs() ? waitingMs : 0
  }

  #recent(): { totalMs: number; longestMs: number; endedMs: number } {
    const quietMs = this.#nowMs() - this.#slowWaitMs() - this.#slow.endedMs
    return quietMs < RECOVERY_MS ? this.#slow : { totalMs: 0, longestMs: 0, endedMs: -Infinity }
  }
}
