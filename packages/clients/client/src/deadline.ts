import type { Clock } from '@samsa/ports'
import { asError } from '@samsa/stdx'
import { KafkaTimeoutError } from './kafka-client-error.ts'

/** What ends a wait. Without either it has no end of its own. */
export interface Limits {
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** The longest delay that a timer of Node.js supports. Longer timeouts do not need a timer. */
const LONGEST_TIMER_MS = 2 ** 31 - 1

export function timedOut(what: string, timeoutMs: number, cause?: unknown): KafkaTimeoutError {
  const detail = cause === undefined ? '' : `: ${asError(cause).message}`
  return new KafkaTimeoutError(`Timed out after ${timeoutMs} ms: ${what}${detail}`, { cause })
}

/**
 * Settles like `work`, unless the timeout passes or the signal is aborted first. The work itself
 * continues. `late` names it in the KafkaTimeoutError, or creates that error.
 */
export async function within<T>(
  clock: Clock,
  { timeoutMs = Infinity, signal }: Limits,
  late: string | ((timeoutMs: number) => Error),
  work: Promise<T>,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  work.then(resolve, reject)
  if (signal?.aborted === true) reject(signal.reason)
  const expire = (): void =>
    reject(typeof late === 'string' ? timedOut(late, timeoutMs) : late(timeoutMs))
  const timer = timeoutMs < LONGEST_TIMER_MS ? clock.after(timeoutMs, expire, 'timeout') : undefined
  const stopListening = signal && onAbort(signal, reject)
  try {
    return await promise
  } finally {
    timer?.cancel()
    stopListening?.()
  }
}

/** The limits of a call with several steps. Its time counts from the creation. */
export class Deadline {
  readonly signal: AbortSignal | undefined
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #atMs: number

  constructor(clock: Clock, { timeoutMs = Infinity, signal }: Limits) {
    this.signal = signal
    this.#clock = clock
    this.#timeoutMs = timeoutMs
    this.#atMs = clock.monotonicMs() + timeoutMs
  }

  /** The options for the next step. */
  get rest(): { readonly timeoutMs: number; readonly signal?: AbortSignal } {
    const timeoutMs = Math.max(0, Math.ceil(this.#atMs - this.#clock.monotonicMs()))
    return this.signal === undefined ? { timeoutMs } : { timeoutMs, signal: this.signal }
  }

  get isOver(): boolean {
    return this.signal?.aborted === true || this.#clock.monotonicMs() >= this.#atMs
  }

  /** Waits for `work` until the deadline, and ignores its outcome. For steps of a shutdown. */
  async allow(work: Promise<unknown> | undefined): Promise<void> {
    if (work !== undefined) await this.race('shutdown', work).catch(() => undefined)
  }

  /** Like {@link within}. `cause` returns the last failure, for the error of a timeout. */
  race<T>(what: string, work: Promise<T>, cause?: () => unknown): Promise<T> {
    return within(this.#clock, this.rest, () => timedOut(what, this.#timeoutMs, cause?.()), work)
  }
}

const listeners = new WeakMap<AbortSignal, Set<(reason: unknown) => void>>()

/**
 * Returns a function that removes the listener. All calls share one listener of the signal, because
 * the time to add another grows with their number.
 */
function onAbort(signal: AbortSignal, listener: (reason: unknown) => void): () => void {
  const all = listeners.get(signal) ?? new Set()
  if (all.size === 0) signal.addEventListener('abort', notifyListeners)
  listeners.set(signal, all.add(listener))
  return () => {
    all.delete(listener)
    if (all.size === 0) signal.removeEventListener('abort', notifyListeners)
  }
}

function notifyListeners(this: AbortSignal): void {
  for (const listener of listeners.get(this) ?? []) listener(this.reason)
}
