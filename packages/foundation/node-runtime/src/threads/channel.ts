import type { Socket } from 'node:net'

import { setImmediate, setTimeout } from '../real-timers.ts'
import type { BytesEvent, SpareEvent } from './events.ts'

/** Bytes are gathered in a buffer of this size. */
const PIECE_BYTES = 512 * 1024
/**
 * Buffers move between the threads without a copy, and come back to be used again: a new one costs
 * three times as much. Bytes travel in the smallest that holds them.
 */
const BUFFER_SIZES = [2, 8, 32, 128, 512].map((kib) => kib * 1024)
/** The limits for the spare buffers of each size. */
const MAX_SPARES = 32
const MAX_SPARE_BYTES = 4 * 1024 * 1024
/** The longest delay of an event for which nobody waits. */
const LATER_MS = 10

/** A worker or its parent port. Node's types do not list sockets as transferable yet. */
interface Port<Event> {
  postMessage(events: unknown, moved: unknown): void
  on(name: 'message', listener: (events: readonly Event[]) => void): unknown
}

/**
 * One end of the link between the event loop and a network thread. The events of a turn travel in
 * one message, in order, because waking a thread costs more than a small request.
 */
export class Channel<Sent extends readonly unknown[], Received extends readonly unknown[]> {
  readonly #port: Port<Received | BytesEvent | SpareEvent>
  readonly #receive: (event: Received | BytesEvent) => void
  readonly #spares = new Map(BUFFER_SIZES.map((size): [number, ArrayBuffer[]] => [size, []]))
  #events: (Sent | BytesEvent | SpareEvent)[] = []
  #moved: ArrayBuffer[] = []
  /** Holds the latest bytes, which are of one connection and not yet in `#events`. */
  #piece: Uint8Array<ArrayBuffer> | undefined
  #pieceId = 0
  #pieceBytes = 0
  #isUrgent = false
  #isScheduled = false
  #isScheduledLater = false
  #isReceiving = false
  /** Is told the size of each buffer with bytes that is sent. */
  onBytes: ((id: number, bufferBytes: number) => void) | undefined

  constructor(
    port: Port<Received | BytesEvent | SpareEvent>,
    receive: (event: Received | BytesEvent) => void,
  ) {
    this.#port = port
    this.#receive = receive
    port.on('message', (events) => this.#received(events))
  }

  /** Sends an event at the end of this turn. */
  send(event: Sent | SpareEvent): void {
    this.#seal()
    this.#events.push(event)
    this.#schedule()
  }

  /** Sends an event with the next message, but does not wake the other side for some time. */
  sendLater(event: Sent | SpareEvent): void {
    this.#seal()
    this.#events.push(event)
    if (this.#isScheduledLater) return
    this.#isScheduledLater = true
    setTimeout(() => {
      this.#isScheduledLater = false
      this.#flush()
    }, LATER_MS).unref()
  }

  /** Sends an event now, and moves the socket in it to the other side. Throws if that fails. */
  move(event: Sent, socket: Socket): void {
    this.#flush()
    this.#port.postMessage([event], [socket])
  }

  /** Sends a copy of the bytes, in one event with the connection's previous ones if it can. */
  sendBytes(id: number, bytes: Uint8Array): void {
    if (id !== this.#pieceId) this.#seal()
    for (let at = 0; at < bytes.length;) {
      const piece = (this.#piece ??= this.#take(PIECE_BYTES))
      const part = bytes.subarray(at, at + PIECE_BYTES - this.#pieceBytes)
      piece.set(part, this.#pieceBytes)
      at += part.length
      this.#pieceId = id
      this.#pieceBytes += part.length
      if (this.#pieceBytes === PIECE_BYTES) this.#flush()
    }
    this.#schedule()
  }

  /** Takes received bytes that are no longer needed. */
  recycle({ buffer }: Uint8Array<ArrayBuffer>): void {
    this.sendLater(['spare', buffer])
    this.#moved.push(buffer)
  }

  #received(events: readonly (Received | BytesEvent | SpareEvent)[]): void {
    this.#isReceiving = true
    try {
      for (const event of events) {
        if (isSpare(event)) this.#keep(event[1])
        else this.#receive(event)
      }
    } finally {
      this.#isReceiving = false
    }
    // The responses to a batch do not wait for the work on the next one.
    if (this.#isUrgent) this.#flush()
  }

  #keep(buffer: ArrayBuffer): void {
    const spares = this.#spares.get(buffer.byteLength) ?? []
    if (spares.length < Math.min(MAX_SPARES, MAX_SPARE_BYTES / buffer.byteLength))
      spares.push(buffer)
  }

  #take(size: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#spares.get(size)?.pop() ?? Buffer.allocUnsafeSlow(size).buffer)
  }

  /** Makes an event of the gathered bytes. */
  #seal(): void {
    const length = this.#pieceBytes
    if (this.#piece === undefined || length === 0) return
    const size = BUFFER_SIZES.find((candidate) => candidate >= length) ?? PIECE_BYTES
    const gathered = this.#piece.subarray(0, length)
    const bytes = size === PIECE_BYTES ? gathered : this.#take(size).subarray(0, length)
    if (bytes === gathered) this.#piece = undefined
    else bytes.set(gathered)
    this.#pieceBytes = 0
    this.#events.push(['bytes', this.#pieceId, bytes])
    this.#moved.push(bytes.buffer)
    this.onBytes?.(this.#pieceId, size)
  }

  #schedule(): void {
    this.#isUrgent = true
    if (this.#isScheduled || this.#isReceiving) return
    this.#isScheduled = true
    setImmediate(() => {
      this.#isScheduled = false
      if (this.#isUrgent) this.#flush()
    })
  }

  #flush(): void {
    this.#seal()
    this.#isUrgent = false
    if (this.#events.length === 0) return
    this.#port.postMessage(this.#events, this.#moved)
    this.#events = []
    this.#moved = []
  }
}

function isSpare(event: readonly unknown[]): event is SpareEvent {
  return event[0] === 'spare'
}
