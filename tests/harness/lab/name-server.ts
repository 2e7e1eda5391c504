// A DNS server for A records (RFC 1035), which can become slow, fail or fall silent.
import { createSocket } from 'node:dgram'
import { once } from 'node:events'

const HEADER_BYTES = 12
const TYPE_A = 1
const [NO_ERROR, SERVER_FAILURE, NO_SUCH_NAME] = [0, 2, 3]
const TTL_S = 30

export class NameServer implements Disposable {
  readonly address: string
  /** `dead` drops each query, and `failing` responds with SERVFAIL. */
  state: 'up' | 'dead' | 'failing' = 'up'
  /** How long each response takes. */
  delayMs = 0
  /** The names of all queries so far. */
  readonly queries: string[] = []
  readonly #zone: ReadonlyMap<string, readonly string[]>
  readonly #socket = createSocket('udp4')
  #isClosed = false

  private constructor(address: string, zone: ReadonlyMap<string, readonly string[]>) {
    this.address = address
    this.#zone = zone
  }

  /** `zone` has the IPv4 addresses of each full name. Changes to it take effect at once. */
  static async start(
    address: string,
    zone: ReadonlyMap<string, readonly string[]>,
  ): Promise<NameServer> {
    const server = new NameServer(address, zone)
    const socket = server.#socket
    socket.on('message', (query, peer) => {
      const response = server.#respond(query)
      if (server.state === 'dead') return
      const send = (): void => {
        if (!server.#isClosed) socket.send(response, peer.port, peer.address, () => {})
      }
      setTimeout(send, server.delayMs).unref()
    })
    await once(socket.bind(53, address), 'listening')
    return server
  }

  #respond(query: Buffer): Buffer {
    const labels: string[] = []
    let at = HEADER_BYTES
    for (let length = query.readUInt8(at++); length > 0; length = query.readUInt8(at++))
      labels.push(query.toString('latin1', at, (at += length)))
    const name = labels.join('.').toLowerCase()
    this.queries.push(name)

    const known = this.#zone.get(name)
    const code = this.state === 'failing' ? SERVER_FAILURE : known ? NO_ERROR : NO_SUCH_NAME
    const addresses = code === NO_ERROR && query.readUInt16BE(at) === TYPE_A ? (known ?? []) : []
    const header = Buffer.alloc(HEADER_BYTES)
    query.copy(header, 0, 0, 2)
    // A response, with recursion desired and available, and with one question.
    header.writeUInt16BE(0x8180 | code, 2)
    header.writeUInt16BE(1, 4)
    header.writeUInt16BE(addresses.length, 6)
    // Each record points to the name in the question, and has the class IN.
    const start = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, TTL_S, 0, 4]
    const records = addresses.flatMap((address) => [...start, ...address.split('.').map(Number)])
    return Buffer.concat([header, query.subarray(HEADER_BYTES, at + 4), Buffer.from(records)])
  }

  [Symbol.dispose](): void {
    this.#isClosed = true
    this.#socket.close()
  }
}
