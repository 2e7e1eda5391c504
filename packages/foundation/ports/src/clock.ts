/** A pending timer. Cancelling one that has fired, or twice, does nothing. */
export interface Timer {
  cancel(): void
}

/** Time and timers. Cores receive `nowMs` values; only shells hold a Clock. */
export interface Clock {
  /** Wall-clock milliseconds since the Unix epoch, an integer. May jump in either direction. */
  nowMs(): number
  /** Milliseconds since an arbitrary start, fractional, never going back. For durations. */
  monotonicMs(): number
  /**
   * Calls `fire` once, after at least `delayMs`. A delay of 0 fires in a later turn, never in this
   * one. A `timeout` is the limit of a wait for a peer. If it becomes due while the event loop is
   * blocked, it fires up to a second after the block, since the peer's bytes may be in the socket.
   */
  after(delayMs: number, fire: () => void, kind?: 'timeout'): Timer
}
