/** Sends prepared requests from another thread, also while the event loop is blocked (ADR 0076). */
export interface Repeater {
  /** Replaces the plan, and starts its times. With undefined nothing is sent. */
  plan(plan: RepeatPlan | undefined): void
  /** Removes and returns the responses to the plans of the current key, without their lengths. */
  takeResponses(): Uint8Array[]
}

/**
 * Requests are whole frames of Kafka's protocol. They all have one correlation id, which no other
 * request of the connection has.
 */
export interface RepeatPlan {
  /** Responses and epochs are dropped when it changes. */
  readonly key: string
  readonly requests: readonly Uint8Array[]
  /** The time until the requests are first sent. */
  readonly delayMs: number
  readonly intervalMs: number
  /** After this time `lastRequest` is sent, and nothing more. */
  readonly durationMs: number
  readonly lastRequest: Uint8Array | undefined
  /**
   * Byte positions in the frames. A response whose error code (int16) is 0 passes its epoch (int32)
   * on to the next requests, if it is higher than theirs.
   */
  readonly epochAt:
    | { readonly request: number; readonly response: number; readonly errorCode: number }
    | undefined
}
