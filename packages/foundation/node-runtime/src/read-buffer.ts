import { Socket } from 'node:net'
import type { OnReadOpts, SocketConstructorOpts } from 'node:net'

/**
 * The buffer for the reads of all connections (ADR 0002). This works because the callback runs
 * before the next read. Idle connections need no memory, and a connection must copy the bytes that
 * it keeps.
 */
const readBuffer: Uint8Array = Buffer.allocUnsafeSlow(512 * 1024)

type ReadTarget = () => Uint8Array | undefined

/** Gives `deliver` the bytes of each read as a view of the shared buffer. */
export function sharedRead(deliver: (chunk: Uint8Array) => void): OnReadOpts {
  return {
    buffer: readBuffer,
    callback(length) {
      deliver(readBuffer.subarray(0, length))
      // False would stop reading.
      return true
    },
  }
}

/**
 * As `sharedRead`, but a read goes to the memory that `target` returns after the previous one, if
 * any.
 */
function targetedRead(deliver: (chunk: Uint8Array) => void, target: ReadTarget): OnReadOpts {
  let hasRead = false
  return {
    buffer: () => (hasRead ? target() : undefined) ?? readBuffer,
    callback(length, buffer) {
      hasRead = true
      deliver(buffer.subarray(0, length))
      return true
    },
  }
}

/**
 * Makes an accepted socket read into the shared buffer, if this version of Node allows it. `onread`
 * is a public option only for outgoing sockets. For an accepted one its handle is moved to a new
 * socket with two undocumented names, `_handle` and the option `handle`. If they do not exist,
 * returns the socket itself, with `'data'` events. The socket must not have started to read
 * (`pauseOnConnect`).
 */
export function withSharedRead(
  accepted: Socket,
  deliver: (chunk: Uint8Array) => void,
  target: ReadTarget,
): Socket {
  const handle: unknown = Reflect.get(accepted, '_handle')
  const isStreamHandle =
    typeof handle === 'object' && handle !== null && 'readStart' in handle && 'reading' in handle
  if (!isStreamHandle) {
    accepted.on('data', deliver)
    return accepted
  }
  Reflect.set(accepted, '_handle', null)
  const options: SocketConstructorOpts = { onread: targetedRead(deliver, target) }
  Reflect.set(options, 'handle', handle)
  const socket = new Socket(options)
  // Without its handle the old socket is only an entry in the server's count of connections.
  accepted.destroy()
  return socket
}

/**
 * Makes an accepted TLS socket decrypt into the shared buffer, instead of a new one for each record
 * of 16 KiB. Node ignores `onread` for a TLS socket around another socket, so this sets the two
 * undocumented properties behind that option. If they do not exist, all bytes come as `'data'`
 * events.
 */
export function readDecrypted(socket: Socket, deliver: (chunk: Uint8Array) => void): void {
  socket.on('data', deliver)
  const symbols = Object.getOwnPropertySymbols(socket)
  const [buffer, callback] = ['kBuffer', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  )
  const handle: { useUserBuffer?(buffer: Uint8Array): void } | null = Reflect.get(socket, '_handle')
  if (buffer === undefined || callback === undefined || handle?.useUserBuffer === undefined) return
  const onread = sharedRead((chunk) => {
    // Records that were received before a pause are still decrypted. The stream keeps them, in
    // order.
    if (socket.isPaused() || socket.readableLength > 0) socket.push(Buffer.from(chunk))
    else deliver(chunk)
  })
  Object.assign(socket, {
    [buffer]: readBuffer,
    [callback]: (length: number) => onread.callback(length, readBuffer),
  })
  handle.useUserBuffer(readBuffer)
}

/**
 * The file descriptor of a socket, from the same undocumented handle; negative if it is not
 * available, or if writing to it would bypass TLS.
 */
export function descriptorOf(socket: Socket): number {
  if ('encrypted' in socket) return -1
  const descriptor = fieldOf(fieldOf(socket, '_handle'), 'fd')
  return typeof descriptor === 'number' ? descriptor : -1
}

/**
 * How much of the stream's current write the kernel has taken. `writableLength` counts a write in
 * full until its end, so a slow peer of a large one would seem not to read at all. 0 if the
 * undocumented fields are not available.
 */
export function takenOfCurrentWrite(socket: Socket): number {
  const handle = fieldOf(socket, '_handle')
  // The handle of TLS has that of TCP as its parent.
  const left = fieldOf(fieldOf(handle, '_parent') ?? handle, 'writeQueueSize')
  const whole = fieldOf(fieldOf(socket, '_writableState'), 'writelen')
  const isKnown = typeof left === 'number' && typeof whole === 'number' && left > 0
  return isKnown ? Math.max(0, whole - left) : 0
}

function fieldOf(owner: unknown, name: string): unknown {
  return typeof owner === 'object' && owner !== null ? Reflect.get(owner, name) : undefined
}
