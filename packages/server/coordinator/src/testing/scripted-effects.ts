import type { AppendEffect, CoordinatorEffect } from '../decision.ts'

type Effects<Record, Outside> = readonly CoordinatorEffect<Record, Outside>[]

/**
 * Carries out the effects of a coordinator like a broker. The test advances the clock and can delay
 * commits. A subclass provides the coordinator and the log.
 */
export abstract class ScriptedEffects<Record, Outside = never> {
  nowMs = 1_000_000
  /** Whether written records stay uncommitted until `release` is called. */
  isHolding = false
  /**
   * An error code that the log returns instead of writing, after `appendsBeforeRejection` further
   * appends.
   */
  rejection = 0
  appendsBeforeRejection = 0
  onAppend: (records: readonly Record[]) => void = () => {}
  readonly #timers = new Map<string, number>()
  readonly #waiting: ((errorCode: number) => void)[] = []

  /** Called when a timer fires. */
  protected abstract wake(key: string): Effects<Record, Outside>
  /** Writes records to the log. */
  protected abstract write(effect: AppendEffect<Record, Outside>): void
  protected abstract outside(request: Outside): void

  /** When each running timer fires, by key. */
  get timers(): ReadonlyMap<string, number> {
    return this.#timers
  }

  perform(effects: Effects<Record, Outside>): void {
    for (const effect of effects) {
      if (effect.do === 'reply')
        this.#whenCommitted((errorCode) =>
          errorCode === 0 ? effect.send() : effect.reject(errorCode),
        )
      else if (effect.do === 'append') this.#append(effect)
      else if (effect.do === 'outside') this.outside(effect.request)
      else if (effect.afterMs === undefined) this.#timers.delete(effect.key)
      else this.#timers.set(effect.key, this.nowMs + effect.afterMs)
    }
  }

  /** Advances the clock, and fires the timers in order. */
  advance(ms: number): void {
    const end = this.nowMs + ms
    for (;;) {
      let next: readonly [string, number] | undefined
      for (const timer of this.#timers) {
        const isEarliest = next === undefined || timer[1] < next[1]
        if (timer[1] <= end && isEarliest) next = timer
      }
      if (next === undefined) break
      this.#timers.delete(next[0])
      this.nowMs = Math.max(this.nowMs, next[1])
      this.perform(this.wake(next[0]))
    }
    this.nowMs = end
  }

  /** Commits the delayed records, or fails them with an error code. */
  release(errorCode = 0): void {
    this.isHolding = false
    for (const run of this.#waiting.splice(0)) run(errorCode)
  }

  /**
   * Unloads the coordinator: replies that wait for a commit fail with this error, the effects
   * `unloaded` are carried out, and all timers are cancelled.
   */
  protected unload(unloaded: Effects<Record, Outside>, errorCode: number): void {
    this.release(errorCode)
    for (const effect of unloaded) if (effect.do === 'reply') effect.send()
    this.#timers.clear()
  }

  #append(effect: AppendEffect<Record, Outside>): void {
    this.onAppend(effect.records)
    if (this.rejection !== 0) this.appendsBeforeRejection--
    if (this.rejection !== 0 && this.appendsBeforeRejection < 0) {
      this.perform(effect.done(this.nowMs, this.rejection))
      return
    }
    this.write(effect)
    this.#whenCommitted((errorCode) => this.perform(effect.done(this.nowMs, errorCode)))
  }

  #whenCommitted(run: (errorCode: number) => void): void {
    if (this.isHolding) this.#waiting.push(run)
    else run(0)
  }
}
