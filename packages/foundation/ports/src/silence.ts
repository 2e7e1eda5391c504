// Tells a silent server from a slow one. No timeout alone can: a healthy query may take hours.
import type { Clock, Timer } from './clock.ts'

/** A timeout has this many ticks. They are counted, so a stalled thread does not use it up. */
const TICKS = 8
const NUDGE_TICK = 2
const PROBE_TICK = 4

export interface Watched {
  /** A number that changes whenever bytes arrive. */
  received(): number
  /** Whether a response is due, and the socket is not paused. */
  isWaiting(): boolean
  /** Asks for a sign of life on the connection itself, if its protocol can. */
  nudge?(): void
  /** Asks on another connection whether the server still works for this one. */
  isBusy(signal: AbortSignal): Promise<boolean>
  onSilence(): void
}

/** Calls `onSilence` once, after `timeoutMs` of waiting without a sign of life. */
export function watchSilence(clock: Clock, timeoutMs: number, watched: Watched): Timer {
  let [quietTicks, received] = [0, watched.received()]
  let probe: AbortController | undefined
  const reset = (): void => {
    quietTicks = 0
    probe?.abort()
    probe = undefined
  }
  const tick = (): void => {
    const before = received
    received = watched.received()
    if (received !== before || !watched.isWaiting()) reset()
    else quietTicks++
    if (quietTicks === TICKS) {
      reset()
      return watched.onSilence()
    }
    timer = clock.after(timeoutMs / TICKS, tick)
    if (quietTicks === NUDGE_TICK) watched.nudge?.()
    if (quietTicks !== PROBE_TICK) return
    // A server that is not busy may just have sent its response, so the wait goes on.
    const { signal } = (probe = new AbortController())
    watched.isBusy(signal).then(
      (isBusy) => isBusy && !signal.aborted && reset(),
      () => {},
    )
  }
  let timer = clock.after(timeoutMs / TICKS, tick)
  return {
    cancel() {
      timer.cancel()
      reset()
    },
  }
}
