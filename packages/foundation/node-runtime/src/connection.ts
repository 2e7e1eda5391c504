import { writeSync } from 'node:fs'
import type { Socket } from 'node:net'

import type {
  Connection,
  ConnectionHandler,
  NetworkError,
  OutgoingBytes,
  Released,
} from '@samsa/ports'
import { isBytes } from '@samsa/stdx'

import { keepTime } from './clock.ts'
import { FileSender } from './file-sender.ts'
import { networkError } from './network-error.ts'
import { descriptorOf, takenOfCurrentWrite } from './read-buffer.ts'
import { systemSendFile } from './system-sendfile.ts'
import { nextTick } from './real-timers.ts'

/**
 * Up to this size the writes of a turn are copied together, which is cheaper than a gathered write
 * of many small parts.
 */
const COALESCE_BYTES = 16 * 1024

/** With this many bytes, the writes of a turn are sent before its end. */
const FLUSH_BYTES = 1024 * 1024

/**
 * A buffer for copies. It is reused, except when the kernel has not taken all of it because the
 * peer is slow.
 */
let scratch = Buffer.allocUnsafeSlow(COALESCE_BYTES)

const IS_NODE = !('deno' in process.versions || 'bun' in process.versions)

const ignore: ConnectionHandler = { data() {}, closed() {} }

/**
 * A connection with a Node socket. All writes of a turn are sent together, which gives 2.5 to 14
 * times the throughput. `process.nextTick` runs directly after the current callback of the event
 * loop, so this causes no delay.
 */
export class NodeConnection implements Connection {
  handler: ConnectionHandler = ignore
  readonly #socket: Socket
  readonly #isEncrypted: boolean
  readonly #remoteHost: string
  readonly #remotePort: number
  #descriptor: number | undefined
  /** The writes of this turn. */
  #queue: Uint8Array[] = []
  /** Used instead of `#queue` if the writes contain a file range. */
  #mixedQueue: OutgoingBytes[] | undefined
  #queuedBytes = 0
  /** Created for the first file range. */
  #sender: FileSender | undefined
  #releases: Released[] = []
  #flushScheduled = false
  /** `write` returned false and `drained` has not been called since. */
  #awaitsDrain = false
  #connected: boolean
  #paused = false
  /** `end` was called: no more data is delivered or accepted. */
  #ending = false
  #closed = false
  #error: NetworkError | undefined

  constructor(socket: Socket, remote: { host: string; port: number; connected: boolean }) {
    this.#socket = socket
    this.#isEncrypted = 'encrypted' in socket
    this.#remoteHost = remote.host
    this.#remotePort = remote.port
    this.#connected = remote.connected
    socket.on('error', (cause) => {
      this.#error ??= networkError(cause, socket)
      // A TLS socket stays open after an alert.
      socket.destroy()
    })
    socket.on('close', () => this.#ended())
    if (!remote.connected) {
      // Node emits 'close' some turns later. A follower must know of its leader's death before that
      // leader's clients ask it for metadata.
      for (const event of ['end', 'error']) socket.on(event, () => this.#lost())
      socket.on(this.#isEncrypted ? 'secureConnect' : 'connect', () => {
        this.#connected = true
        this.handler.opened?.()
        this.#flush()
      })
    }
  }

  get remoteHost(): string {
    return plainAddress(this.#socket.remoteAddress) ?? this.#remoteHost
  }

  get remotePort(): number {
    return this.#socket.remotePort ?? this.#remotePort
  }

  get localHost(): string {
    return plainAddress(this.#socket.localAddress) ?? ''
  }

  get localPort(): number {
    return this.#socket.localPort ?? 0
  }

  get pendingBytes(): number {
    const { writableLength } = this.#socket
    const inStream = writableLength === 0 ? 0 : writableLength - takenOfCurrentWrite(this.#socket)
    return this.#queuedBytes + inStream + (this.#sender?.pendingBytes ?? 0)
  }

  get sendsFiles(): boolean {
    return this.#isEncrypted || systemSendFile() !== undefined
  }

  #keepsUp(): boolean {
    return this.#connected && this.#socket.writableLength === 0 && this.#sender?.busy !== true
  }

  /** Passes received bytes to the handler. */
  deliver(chunk: Uint8Array): void {
    keepTime()
    if (!this.#ending) this.handler.data(chunk)
  }

  write(chunks: readonly OutgoingBytes[], released?: Released, isLast = false): boolean {
    if (this.#ending || this.#closed) {
      released?.(true)
      return true
    }
    const [only] = chunks
    const isAlone = isLast && chunks.length === 1 && this.#queuedBytes === 0
    if (isAlone && isBytes(only) && this.#keepsUp()) this.#writeNow(only, released)
    else this.#enqueue(chunks, released)
    const keepsUp = this.#keepsUp()
    if (!keepsUp) this.#awaitsDrain = true
    return keepsUp
  }

  #writeNow(bytes: Uint8Array, released: Released | undefined): void {
    const socket = this.#socket
    const taken = this.#writeDirectly(bytes)
    if (taken === bytes.length) return released?.(false)
    socket.write(bytes.subarray(taken), (error) => {
      released?.(Boolean(error) || socket.destroyed)
      this.#maybeDrained()
    })
  }

  /**
   * Returns how many bytes the kernel has taken. For a small response, Node's streams would add a
   * third to the cost of the system call.
   */
  #writeDirectly(bytes: Uint8Array): number {
    // The descriptor of a destroyed socket may already belong to another one.
    if (!IS_NODE || !this.#socket.writable) return 0
    this.#descriptor ??= descriptorOf(this.#socket)
    try {
      return this.#descriptor < 0 ? 0 : writeSync(this.#descriptor, bytes, 0, bytes.length)
    } catch {
      // The socket is full or broken. Its stream waits for room, or reports the error.
      return 0
    }
  }

  #enqueue(chunks: readonly OutgoingBytes[], released: Released | undefined): void {
    for (const chunk of chunks) {
      if (chunk.byteLength === 0) continue
      if ('file' in chunk) (this.#mixedQueue ??= [...this.#queue]).push(chunk)
      else (this.#mixedQueue ?? this.#queue).push(chunk)
      this.#queuedBytes += chunk.byteLength
    }
    if (released !== undefined) this.#releases.push(released)
    if (this.#queuedBytes >= FLUSH_BYTES) this.#flush()
    else if (!this.#flushScheduled) {
      this.#flushScheduled = true
      nextTick(flushLater, this)
    }
  }

  /** Sends all collected writes at the end of the turn. */
  flushNow(): void {
    this.#flushScheduled = false
    this.#flush()
  }

  /**
   * Starts reading, unless the handler has paused it. This is also needed to notice that the peer
   * has closed the connection.
   */
  start(): void {
    if (!this.#paused && !this.#closed) this.#socket.resume()
  }

  pause(): void {
    this.#paused = true
    this.#socket.pause()
  }

  resume(): void {
    this.#paused = false
    if (!this.#closed) this.#socket.resume()
  }

  end(): void {
    if (this.#ending || this.#closed) return
    this.#ending = true
    if (this.#connected) {
      this.#flush()
      this.#endIfSent()
    } else this.#socket.destroy()
  }

  destroy(): void {
    this.#ending = true
    this.#socket.destroy()
  }

  #endIfSent(): void {
    if (this.#ending && this.#sender?.busy !== true) this.#socket.destroySoon()
  }

  #flush(): void {
    // Writes after a file range wait until the range is sent.
    if (!this.#connected || this.#closed || this.#sender?.busy === true) return
    const chunks = this.#queue
    const mixed = this.#mixedQueue
    const releases = this.#releases
    if (chunks.length === 0 && mixed === undefined && releases.length === 0) return
    const bytes = this.#queuedBytes
    this.#queue = []
    this.#releases = []
    this.#queuedBytes = 0
    this.#mixedQueue = undefined
    const taken = (error?: Error | null): void => {
      // Node reports no error for a write that `destroy` has cancelled.
      const isDropped = Boolean(error) || this.#socket.destroyed
      for (const release of releases) release(isDropped)
      this.#maybeDrained()
    }
    if (mixed === undefined) return this.#writeBytes(chunks, bytes, taken)
    this.#sender ??= new FileSender(this.#socket)
    this.#sender.send(mixed, () => {
      taken()
      this.#flush()
      this.#endIfSent()
    })
  }

  #writeBytes(chunks: readonly Uint8Array[], bytes: number, taken: () => void): void {
    const socket = this.#socket
    const [only] = chunks
    if (only === undefined) return taken()
    if (chunks.length === 1) {
      socket.write(only, taken)
    } else if (bytes <= COALESCE_BYTES && !this.#isEncrypted) {
      let at = 0
      for (const chunk of chunks) {
        scratch.set(chunk, at)
        at += chunk.length
      }
      socket.write(scratch.subarray(0, at), taken)
      // The kernel did not take all bytes, so the buffer is still in use.
      if (socket.writableLength > 0) scratch = Buffer.allocUnsafeSlow(COALESCE_BYTES)
    } else {
      socket.cork()
      const last = chunks.length - 1
      for (let index = 0; index < last; index += 1) socket.write(chunks[index] ?? only)
      socket.write(chunks[last] ?? only, taken)
      socket.uncork()
    }
  }

  #maybeDrained(): void {
    if (!this.#awaitsDrain || this.#closed || this.#ending) return
    if (this.#queuedBytes > 0 || !this.#keepsUp()) return
    this.#awaitsDrain = false
    this.handler.drained?.()
  }

  #lost(): void {
    if (this.pendingBytes > 0) return
    this.#socket.destroy()
    this.#ended()
  }

  #ended(): void {
    if (this.#closed) return
    this.#closed = true
    this.#ending = true
    this.#sender?.stop()
    const releases = this.#releases
    this.#queue = []
    this.#mixedQueue = undefined
    this.#releases = []
    this.#queuedBytes = 0
    for (const release of releases) release(true)
    this.handler.closed(this.#error)
  }
}

function flushLater(connection: NodeConnection): void {
  connection.flushNow()
}

/** Removes the IPv6 prefix of an IPv4 address, which sockets for both versions add. */
export function plainAddress(address: string | undefined): string | undefined {
  return address?.startsWith('::ffff:') === true && address.includes('.')
    ? address.slice(7)
    : address
}
