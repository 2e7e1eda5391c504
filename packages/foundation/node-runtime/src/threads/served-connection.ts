import type { ConnectionHandler, NetworkError, OutgoingBytes } from '@samsa/ports'

import { NodeFile } from '../disk/file.ts'
import { clearTimeout, nextTick, setTimeout } from '../real-timers.ts'
import type { AcceptedTlsConnection } from '../tls/accepted-tls-connection.ts'
import type { Channel } from './channel.ts'
import { MIN_READ_WINDOW_BYTES, WRITE_WINDOW_BYTES } from './events.ts'
import type { Command, DescriptorRange, Report } from './events.ts'

/** A connection reads ahead of its handler by this much, so that both threads can work at once. */
const READ_WINDOW_BYTES = 2 * 1024 * 1024
/** When all connections of a thread are ahead by this much, each gets the smallest window. */
const THREAD_WINDOW_BYTES = 16 * 1024 * 1024
/** The interval of reports about a long write. The broker may close a peer without progress. */
const PROGRESS_MS = 200

let threadAheadBytes = 0

/** A connection in a network thread. Its other side is a `ThreadConnection` on the event loop. */
export class ServedConnection implements ConnectionHandler {
  readonly #id: number
  readonly #connection: AcceptedTlsConnection
  readonly #channel: Channel<Report, Command>
  readonly #onClosed: () => void
  /** The size of the buffers that were sent to the event loop, and not consumed yet. */
  #aheadBytes = 0
  /** Bytes that the channel is still gathering. */
  #gatheredBytes = 0
  #isWindowFull = false
  #isPausedByHandler = false
  #writtenBytes = 0
  #reportedBytes = 0
  /** The number of sent bytes when the event loop was last woken for them. */
  #urgentBytes = 0
  #progressTimer: NodeJS.Timeout | undefined
  #hasDropped = false

  constructor(
    id: number,
    connection: AcceptedTlsConnection,
    channel: Channel<Report, Command>,
    onClosed: () => void,
  ) {
    this.#id = id
    this.#connection = connection
    this.#channel = channel
    this.#onClosed = onClosed
    connection.handler = this
  }

  opened(): void {
    this.#channel.send(['opened', this.#id, this.#connection.tls])
  }

  data(chunk: Uint8Array): void {
    this.#gatheredBytes += chunk.length
    this.#channel.sendBytes(this.#id, chunk)
    this.#checkWindow()
  }

  closed(error?: NetworkError): void {
    this.#channel.send(['closed', this.#id, error && { code: error.code, message: error.message }])
    this.#hasDropped = true
    clearTimeout(this.#progressTimer)
    threadAheadBytes -= this.#aheadBytes
    this.#onClosed()
  }

  /** The gathered bytes go to the event loop, in a buffer of this size. */
  passed(bufferBytes: number): void {
    this.#gatheredBytes = 0
    this.#countAhead(bufferBytes)
  }

  consumed(bufferBytes: number): void {
    this.#countAhead(-bufferBytes)
  }

  setPaused(isPaused: boolean): void {
    this.#isPausedByHandler = isPaused
    this.#updateReading()
  }

  writeBytes(bytes: Uint8Array<ArrayBuffer>): void {
    this.#write(bytes, () => this.#channel.recycle(bytes))
  }

  /** The event loop keeps the file open until it learns that the range is sent or dropped. */
  writeFile({ path, descriptor, position, byteLength }: DescriptorRange): void {
    this.#write({ file: new NodeFile(path, descriptor), position, byteLength })
  }

  end(): void {
    this.#connection.end()
  }

  /** Writes from earlier turns of the event loop may be in the same message. They leave first. */
  destroy(): void {
    nextTick(() => this.#connection.destroy())
  }

  #countAhead(bufferBytes: number): void {
    this.#aheadBytes += bufferBytes
    threadAheadBytes += bufferBytes
    this.#checkWindow()
  }

  #checkWindow(): void {
    const isCrowded = threadAheadBytes >= THREAD_WINDOW_BYTES
    const windowBytes = isCrowded ? MIN_READ_WINDOW_BYTES : READ_WINDOW_BYTES
    const isFull = this.#aheadBytes + this.#gatheredBytes >= windowBytes
    if (isFull === this.#isWindowFull) return
    this.#isWindowFull = isFull
    this.#updateReading()
  }

  #updateReading(): void {
    if (this.#isWindowFull || this.#isPausedByHandler) this.#connection.pause()
    else this.#connection.resume()
  }

  #write(part: OutgoingBytes, sent?: () => void): void {
    this.#writtenBytes += part.byteLength
    const endBytes = this.#writtenBytes
    this.#connection.write([part], (isDropped) => {
      // The stream may still refer to bytes that were dropped.
      if (isDropped === true) this.#hasDropped = true
      else sent?.()
      // Not by `pendingBytes`: the next writes may have failed and left it, and not have said so yet.
      this.#reportProgress(endBytes)
    })
    this.#watchProgress()
  }

  #watchProgress(): void {
    this.#progressTimer ??= setTimeout(() => {
      this.#progressTimer = undefined
      this.#reportProgress(this.#writtenBytes - this.#connection.pendingBytes)
      if (!this.#hasDropped && this.#reportedBytes < this.#writtenBytes) this.#watchProgress()
    }, PROGRESS_MS)
  }

  #reportProgress(sentBytes: number): void {
    if (this.#hasDropped || sentBytes <= this.#reportedBytes) return
    this.#reportedBytes = sentBytes
    const event = ['sent', this.#id, sentBytes] as const
    if (this.#writtenBytes - this.#urgentBytes < WRITE_WINDOW_BYTES / 2)
      return this.#channel.sendLater(event)
    if (sentBytes === this.#writtenBytes) this.#urgentBytes = sentBytes
    this.#channel.send(event)
  }
}
