import type { OutgoingBytes, PoolOutput } from '@samsa/ports'
import type { RequestHeader } from './request-header.ts'

/** A received request. `frame` is borrowed memory, which is valid until `receive` returns. */
export interface ServerRequest extends RequestHeader {
  readonly frame: Uint8Array
  /** The frame is too large for the pool, so it stays valid without a copy. */
  readonly ownsFrame?: boolean
  /** What the connection's `RequestPreparer` has found out about the frame. */
  readonly prepared?: PoolOutput | undefined
  readonly trace: RequestTrace
  /**
   * Receives the response instead of the connection. Used by code between the connection and the
   * handler.
   */
  readonly responses?: ResponseReceiver
}

/** The times of a request for metrics, from the monotonic clock. */
export interface RequestTrace {
  /**
   * When the request arrived, or when it was its turn if it had to wait for earlier requests of its
   * connection.
   */
  readonly receivedMs: number
  readonly servedMs: number
  /** When the handler returned, with a response or to wait for something. */
  handledMs: number
  respondedMs: number
  /** Whether the request is a fetch of a follower. The handler sets it. */
  isOfFollower: boolean
  /** The throttle time of the response, if a quota was exceeded. */
  throttleMs?: number
}

/** Receives the response to a request. */
export interface ResponseReceiver {
  respond(chunks: readonly OutgoingBytes[] | undefined, released?: () => void): void
}
