import type { Socket } from 'node:net'

import { DiskError } from '@samsa/ports'
import type { FileRange, OutgoingBytes } from '@samsa/ports'

import { nodeMemory } from './memory.ts'
import { descriptorOf } from './read-buffer.ts'
import { systemSendFile } from './system-sendfile.ts'
import { nextTick, performance, setImmediate } from './real-timers.ts'

/**
 * The size of a piece that is written normally when the socket is full. Its completion shows that
 * `sendfile` can continue. A stalled peer needs only this memory.
 */
const PIECE_BYTES = 32 * 1024
/**
 * With TLS a whole range is sent in pieces. They stay in the processor's cache, and each is
 * encrypted in a turn of its own.
 */
const TLS_PIECE_BYTES = 256 * 1024
/** The maximum number of bytes that are sent in one turn. */
const TURN_BYTES = 8 * 1024 * 1024
/**
 * After this time the pages may no longer be in the page cache. The rest is read in the thread
 * pool, so that the disk does not block the event loop.
 */
const SLOW_PEER_MS = 1000

const HEAD_BYTES = 8 * 1024

const MAX_SPARE_PIECES = 16
/** By their size. */
const sparePieces: Record<number, Uint8Array<ArrayBuffer>[]> = {}

function putAway(piece: Uint8Array<ArrayBuffer>): void {
  const { byteLength } = piece
  const spare = (sparePieces[byteLength] ??= [])
  if (spare.length < MAX_SPARE_PIECES) spare.push(piece)
  else {
    // Freed immediately, because the garbage collector may not run for a long time in an idle
    // process.
    piece.buffer.transfer(0)
    nodeMemory.freed(byteLength)
  }
}

/**
 * Sends bytes and file ranges in order on one socket. `sendfile` sends as much as fits into the
 * buffer of the socket. Node has no event for free space in that buffer, so the next piece is read
 * and written to the stream. When this write is complete, `sendfile` continues.
 */
export class FileSender {
  readonly #socket: Socket
  #parts: readonly OutgoingBytes[] = []
  #index = 0
  /** The number of sent bytes of the current part. */
  #sent = 0
  #startedMs = 0
  #pendingBytes = 0
  #piece: Uint8Array<ArrayBuffer> | undefined
  #isReading = false
  #awaitsStream = false
  #done: (() => void) | undefined

  constructor(socket: Socket) {
    this.#socket = socket
  }

  get busy(): boolean {
    return this.#done !== undefined
  }

  /** The number of bytes that are neither with the kernel nor in the stream. */
  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /**
   * Sends the parts. Calls `done` in a later turn, when the kernel has taken all bytes or the
   * socket was closed.
   */
  send(parts: readonly OutgoingBytes[], done: () => void): void {
    this.#parts = parts
    this.#index = 0
    this.#sent = 0
    this.#pendingBytes = parts.reduce((sum, part) => sum + part.byteLength, 0)
    this.#startedMs = performance.now()
    this.#done = done
    this.#continue()
  }

  /** Ends sending, because all bytes are sent or the socket was closed. */
  stop(): void {
    const done = this.#done
    if (done === undefined) return
    this.#done = undefined
    this.#parts = []
    this.#pendingBytes = 0
    // A current read still uses the piece.
    if (this.#piece !== undefined && !this.#isReading) putAway(this.#piece)
    this.#piece = undefined
    nextTick(done)
  }

  readonly #continue = (): void => {
    let turnBytes = 0
    while (this.#done !== undefined) {
      const part = this.#parts[this.#index]
      if (part === undefined) return this.stop()
      if (!this.#socket.writable) {
        // The peer has ended the connection.
        this.#socket.destroy()
        return
      }
      if (!('file' in part)) {
        const taken = this.#sendHead(part)
        this.#advance(part, part.byteLength)
        if (taken < part.byteLength && !this.#write(part.subarray(taken))) return
        continue
      }
      const left = part.byteLength - this.#sent
      const taken = this.#sendFile(part, Math.min(left, TURN_BYTES - turnBytes))
      this.#advance(part, taken)
      turnBytes += taken
      if (taken === left) continue
      if (turnBytes === TURN_BYTES) {
        setImmediate(this.#continue)
        return
      }
      if (!this.#copyPiece(part)) return
    }
  }

  /**
   * Sends small bytes before a file range together with it. Returns the number of bytes that the
   * kernel took.
   */
  #sendHead(part: Uint8Array): number {
    const next = this.#parts[this.#index + 1]
    const socket = descriptorOf(this.#socket)
    const needsStreamWrite =
      next === undefined ||
      !('file' in next) ||
      part.byteLength > HEAD_BYTES ||
      socket < 0 ||
      this.#socket.writableLength > 0
    if (needsStreamWrite) return 0
    return Math.max(0, systemSendFile()?.head(socket, part) ?? 0)
  }

  /**
   * Sends a file range. Returns the number of bytes that the kernel took; 0 if it took none or does
   * not support it.
   */
  #sendFile(part: FileRange, length: number): number {
    const sendFile = systemSendFile()
    const socket = descriptorOf(this.#socket)
    const file = part.file.descriptor
    const startedMs = performance.now()
    if (sendFile === undefined || socket < 0 || file === undefined) return 0
    // The bytes in the stream must be sent first.
    if (this.#socket.writableLength > 0 || startedMs - this.#startedMs > SLOW_PEER_MS) return 0
    const taken = sendFile.file(socket, file, part.position + this.#sent, length)
    part.took?.(performance.now() - startedMs)
    return Math.max(0, taken)
  }

  /** Writes the next piece to the stream. Returns false if the rest must wait. */
  #copyPiece(part: FileRange): boolean {
    const pieceBytes = 'encrypted' in this.#socket ? TLS_PIECE_BYTES : PIECE_BYTES
    const piece = (this.#piece ??=
      sparePieces[pieceBytes]?.pop() ?? Buffer.allocUnsafeSlow(pieceBytes))
    const length = Math.min(pieceBytes, part.byteLength - this.#sent)
    const position = part.position + this.#sent
    if (performance.now() - this.#startedMs > SLOW_PEER_MS) {
      this.#isReading = true
      part.file.readCold(piece, 0, length, position, (error, count) => {
        this.#isReading = false
        if (this.#done === undefined) return
        const readBytes = error === undefined ? count : 0
        if (this.#writePiece(part, piece, length, readBytes)) this.#continue()
      })
      return false
    }
    try {
      return this.#writePiece(part, piece, length, part.file.read(piece, 0, length, position))
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      return this.#writePiece(part, piece, length, 0)
    }
  }

  #writePiece(part: FileRange, piece: Uint8Array, length: number, count: number): boolean {
    if (count < length) {
      // The file was truncated or cannot be read, so the response cannot be completed.
      this.#socket.destroy()
      return false
    }
    this.#advance(part, length)
    return this.#write(piece.subarray(0, length))
  }

  #advance(part: OutgoingBytes, bytes: number): void {
    this.#sent += bytes
    this.#pendingBytes -= bytes
    if (this.#sent < part.byteLength) return
    this.#index += 1
    this.#sent = 0
  }

  /**
   * Writes bytes. Returns true if the kernel took them immediately. Otherwise sending continues
   * when it has.
   */
  #write(bytes: Uint8Array): boolean {
    this.#socket.write(bytes, this.#taken)
    this.#awaitsStream = this.#socket.writableLength > 0
    return !this.#awaitsStream
  }

  readonly #taken = (): void => {
    if (!this.#awaitsStream || this.#socket.writableLength > 0) return
    this.#awaitsStream = false
    this.#continue()
  }
}
