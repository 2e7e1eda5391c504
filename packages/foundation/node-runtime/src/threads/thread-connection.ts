import type { Socket } from 'node:net'

import { NetworkError } from '@samsa/ports'
import type {
  Connection,
  ConnectionHandler,
  FileRange,
  OutgoingBytes,
  Released,
  TlsSession,
} from '@samsa/ports'
import { assert } from '@samsa/stdx'

import { keepTime } from '../clock.ts'
import { plainAddress } from '../connection.ts'
import { networkError } from '../network-error.ts'
import { nextTick } from '../real-timers.ts'
import type { ServerOptions } from '../tls/tls-context.ts'
import { MIN_READ_WINDOW_BYTES, WRITE_WINDOW_BYTES } from './events.ts'
import type { BytesEvent, Report } from './events.ts'
import type { NetworkThread } from './network-thread.ts'
import type { TlsLoad } from './tls-load.ts'

interface Origin {
  readonly listenerId: number
  readonly context: ServerOptions
  readonly allowsPlaintext: boolean
  readonly load: TlsLoad
  /** Called when the descriptor of the socket is closed. */
  readonly release: () => void
}

/**
 * An accepted TLS connection whose socket is in a network thread, as its handler on the event loop
 * sees it. `served-connection.ts` is its other side.
 */
export class ThreadConnection implements Connection {
  handler: ConnectionHandler = { data() {}, closed() {} }
  tls: TlsSession | undefined
  readonly sendsFiles = true
  readonly remoteHost: string
  readonly remotePort: number
  readonly localHost: string
  readonly localPort: number
  readonly #thread: NetworkThread
  readonly #origin: Origin
  /** Until `start` moves it. */
  #socket: Socket | undefined
  #id = 0
  /** `ending`: `end` or `destroy` was called. `gone`: the socket is closed, but bytes are held. */
  #state: 'handshake' | 'open' | 'ending' | 'gone' | 'closed' = 'handshake'
  #error: NetworkError | undefined
  #isPaused = false
  /** Only a handshake is paused by a command. Later the thread stops when its window is full. */
  #isPausedInThread = false
  /** Bytes that have arrived during a pause. */
  #held: Uint8Array<ArrayBuffer>[] = []
  /** Bytes that were consumed since the thread was last woken for that. */
  #consumedBytes = 0
  #writtenBytes = 0
  #sentBytes = 0
  readonly #unsent: { readonly endBytes: number; readonly released: Released }[] = []
  #awaitsDrain = false

  constructor(socket: Socket, thread: NetworkThread, origin: Origin) {
    this.#socket = socket
    this.#thread = thread
    this.#origin = origin
    this.remoteHost = plainAddress(socket.remoteAddress) ?? ''
    this.remotePort = socket.remotePort ?? 0
    this.localHost = plainAddress(socket.localAddress) ?? ''
    this.localPort = socket.localPort ?? 0
  }

  get pendingBytes(): number {
    return this.#writtenBytes - this.#sentBytes
  }

  /** Moves the socket to the thread, unless the listener has rejected the connection. */
  start(): void {
    const socket = this.#socket
    assert(socket !== undefined, 'a connection starts once')
    this.#socket = undefined
    const { listenerId, allowsPlaintext, context } = this.#origin
    const isPaused = (this.#isPausedInThread = this.#isPaused)
    let error: NetworkError | undefined
    try {
      if (this.#state === 'handshake') {
        const accepted = { socket, listenerId, allowsPlaintext, isPaused }
        this.#id = this.#thread.adopt(this, accepted, context)
        return
      }
    } catch (cause) {
      // Moving a socket needs a free descriptor.
      error = networkError(cause)
    }
    socket.destroy()
    nextTick(() => this.#gone(error))
  }

  write(chunks: readonly OutgoingBytes[], released?: Released): boolean {
    assert(this.#state !== 'handshake', 'a TLS listener writes only after the handshake')
    if (this.#state !== 'open') {
      released?.(true)
      return true
    }
    for (const chunk of chunks) {
      if (chunk.byteLength === 0) continue
      if ('file' in chunk) this.#writeFile(chunk)
      else this.#thread.channel.sendBytes(this.#id, chunk)
      this.#writtenBytes += chunk.byteLength
      this.#origin.load.countBytes(chunk.byteLength)
    }
    if (this.pendingBytes === 0) released?.(false)
    else if (released !== undefined) this.#unsent.push({ endBytes: this.#writtenBytes, released })
    this.#awaitsDrain ||= this.pendingBytes >= WRITE_WINDOW_BYTES
    return !this.#awaitsDrain
  }

  pause(): void {
    this.#isPaused = true
    if (this.#state !== 'handshake') return
    this.#isPausedInThread = true
    this.#command('pause')
  }

  resume(): void {
    this.#isPaused = false
    if (this.#isPausedInThread) this.#command('resume')
    this.#isPausedInThread = false
    // Like a socket, it does not call the handler from within this call.
    if (this.#held.length > 0) nextTick(() => this.#deliver())
  }

  end(): void {
    this.#finish('end')
  }

  destroy(): void {
    this.#finish('destroy')
  }

  receive(event: Report | BytesEvent): void {
    switch (event[0]) {
      case 'bytes':
        if (this.#state !== 'open') return this.#thread.channel.recycle(event[2])
        this.#held.push(event[2])
        return this.#deliver()
      case 'sent':
        return this.#sent(event[2])
      case 'opened':
        if (this.#state !== 'handshake') return
        this.#state = 'open'
        this.tls = event[2]
        return this.handler.opened?.()
      case 'closed':
        return this.#gone(event[2] && new NetworkError(event[2].code, event[2].message))
    }
  }

  /** The thread has ended. */
  lose(error: NetworkError): void {
    this.#held = []
    this.#gone(error)
  }

  #writeFile({ file, position, byteLength }: FileRange): void {
    const { channel } = this.#thread
    const { path, descriptor } = file
    if (descriptor !== undefined)
      return channel.send(['file', this.#id, { path, descriptor, position, byteLength }])
    // The thread cannot reach a file in memory.
    const bytes = Buffer.allocUnsafe(byteLength)
    if (file.read(bytes, 0, byteLength, position) === byteLength) channel.sendBytes(this.#id, bytes)
    else this.destroy()
  }

  #command(kind: 'pause' | 'resume' | 'end' | 'destroy'): void {
    if (this.#socket === undefined) this.#thread.channel.send([kind, this.#id])
  }

  #finish(kind: 'end' | 'destroy'): void {
    if (this.#state === 'closed') return
    this.#held = []
    if (this.#state === 'gone') return nextTick(() => this.#deliver())
    this.#state = 'ending'
    this.#command(kind)
  }

  /** Passes on what has arrived: the bytes, and after them the end of the connection. */
  #deliver(): void {
    while (this.#held.length > 0) {
      // A timer may pause or close the connection.
      keepTime()
      const bytes = this.#isPaused ? undefined : this.#held.shift()
      if (bytes === undefined) return
      this.#origin.load.countBytes(bytes.length)
      this.handler.data(Buffer.from(bytes.buffer, 0, bytes.length))
      this.#consumed(bytes)
    }
    if (this.#state !== 'gone') return
    this.#state = 'closed'
    this.handler.closed(this.#error)
  }

  #consumed(bytes: Uint8Array<ArrayBuffer>): void {
    const { channel } = this.#thread
    const event = ['consumed', this.#id, bytes.buffer.byteLength] as const
    channel.recycle(bytes)
    this.#consumedBytes += event[2]
    if (this.#consumedBytes < MIN_READ_WINDOW_BYTES / 2) return channel.sendLater(event)
    this.#consumedBytes = 0
    channel.send(event)
  }

  #sent(totalBytes: number): void {
    this.#sentBytes = totalBytes
    while ((this.#unsent[0]?.endBytes ?? Infinity) <= totalBytes)
      this.#unsent.shift()?.released(false)
    const isDrained = this.#awaitsDrain && this.pendingBytes < WRITE_WINDOW_BYTES / 2
    if (!isDrained || this.#state !== 'open') return
    this.#awaitsDrain = false
    this.handler.drained?.()
  }

  /** The socket is closed, so the thread needs the memory and the files of no write any more. */
  #gone(error: NetworkError | undefined): void {
    this.#state = 'gone'
    this.#error = error
    this.#origin.release()
    // A handler that waits for `drained` might never resume to take them.
    if (this.#awaitsDrain) this.#held = []
    this.#sentBytes = this.#writtenBytes
    for (const { released } of this.#unsent.splice(0)) released(true)
    this.#deliver()
  }
}
