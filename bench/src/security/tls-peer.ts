// A TLS client that replays prepared requests, and reads only the lengths of the responses.
import { once } from 'node:events'
import { connect } from 'node:tls'
import type { SecureContext, TLSSocket } from 'node:tls'

const readBuffer = Buffer.allocUnsafeSlow(64 * 1024)

export class TlsPeer {
  readonly #socket: TLSSocket
  #responded: (bytes: number) => void = () => {}
  #failed: (error: Error) => void = () => {}
  #length = 0
  #lengthBytes = 0
  #missingBytes = 0

  private constructor(port: number, secureContext: SecureContext) {
    const callback = (length: number): boolean => (this.#read(length), true)
    const onread = { buffer: readBuffer, callback }
    const options = { host: '127.0.0.1', port, secureContext, onread }
    this.#socket = connect(options).setNoDelay(true)
    this.#socket.on('error', (error) => this.#failed(error))
    this.#socket.on('close', () => this.#failed(new Error('the node has closed the connection')))
  }

  static async open(port: number, secureContext: SecureContext): Promise<TlsPeer> {
    const peer = new TlsPeer(port, secureContext)
    await once(peer.#socket, 'secureConnect')
    return peer
  }

  /** Sends `times` of the frames in turn. Resolves to the bytes of the responses. */
  replay(frames: readonly Uint8Array[], times: number, inFlight: number): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<number>()
    let [sent, responses, totalBytes] = [0, 0, 0]
    const send = (): void => {
      if (sent < times) this.#socket.write(frames[sent++ % frames.length] ?? '')
    }
    this.#failed = reject
    this.#responded = (bytes) => {
      totalBytes += bytes
      if (++responses === times) resolve(totalBytes)
      else send()
    }
    for (let index = 0; index < inFlight; index++) send()
    return promise
  }

  close(): void {
    this.#socket.destroy()
  }

  #read(end: number): void {
    for (let at = 0; at < end;) {
      if (this.#lengthBytes < 4) {
        this.#missingBytes = this.#length = (this.#length << 8) | (readBuffer[at++] ?? 0)
        this.#lengthBytes++
        continue
      }
      const taken = Math.min(this.#missingBytes, end - at)
      at += taken
      this.#missingBytes -= taken
      if (this.#missingBytes > 0) return
      this.#responded(this.#length)
      this.#length = this.#lengthBytes = 0
    }
  }
}
