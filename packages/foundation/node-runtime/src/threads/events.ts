// What the event loop and a network thread tell each other. Tuples are the cheapest to clone. The
// number after the kind identifies a connection, unless it is named otherwise.
import type { Socket } from 'node:net'

import type { TlsSession } from '@samsa/ports'

import type { ServerOptions } from '../tls/tls-context.ts'

/** The next bytes of a connection. The receiver owns their buffer. */
export type BytesEvent = readonly ['bytes', id: number, bytes: Uint8Array<ArrayBuffer>]

/** Returns a buffer that the other side has filled, so that it can use it again. */
export type SpareEvent = readonly ['spare', buffer: ArrayBuffer]

export interface AcceptedSocket {
  readonly socket: Socket
  readonly listenerId: number
  readonly allowsPlaintext: boolean
  readonly isPaused: boolean
}

export interface DescriptorRange {
  readonly path: string
  readonly descriptor: number
  readonly position: number
  readonly byteLength: number
}

/** From the event loop to a thread. */
export type Command =
  | readonly ['context', listenerId: number, options: ServerOptions]
  | readonly ['accept', id: number, accepted: AcceptedSocket]
  | readonly ['file', id: number, range: DescriptorRange]
  /** The handler has taken bytes from buffers of this size. */
  | readonly ['consumed', id: number, bufferBytes: number]
  | readonly ['pause' | 'resume' | 'end' | 'destroy', id: number]

/** From a thread to the event loop. */
export type Report =
  | readonly ['opened', id: number, session: TlsSession | undefined]
  /** The number of bytes that the kernel has taken since the connection began. */
  | readonly ['sent', id: number, totalBytes: number]
  | readonly ['closed', id: number, error: { code: string; message: string } | undefined]

/**
 * `write` returns false from this number of pending bytes on. `drained` follows below half of it,
 * so a thread can report fewer bytes than that with its next message.
 */
export const WRITE_WINDOW_BYTES = 64 * 1024

/** A connection may always read ahead of its handler by this number of bytes. */
export const MIN_READ_WINDOW_BYTES = 64 * 1024
