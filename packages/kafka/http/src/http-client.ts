// The HTTP client on the Network port: for calls between our own nodes, and for simulations. The
// network decides about TLS. There is no proxy, and each request has its own connection.
import { sendRequest, toAddress } from '@samsa/node-runtime/web'
import type { Transport } from '@samsa/node-runtime/web'
import type { Clock, Network, RemoteAddress, Web, World } from '@samsa/ports'
import { addressText } from '@samsa/stdx'
import { ConnectionStream } from './connection-stream.ts'
import { request } from './node-http.ts'
import type { Reply } from './reply.ts'

interface Outgoing {
  readonly method: string
  /** It is sent as it is, since a signature may cover it. A URL would normalize it. */
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  /** JSON, or empty. */
  readonly body: string
  /** 30000 by default. */
  readonly timeoutMs?: number
}

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024

/** The Web port on a world's network. */
export function networkWeb({ network, clock }: Pick<World, 'network' | 'clock'>): Web {
  return { request: (given) => sendRequest(overNetwork(network), clock, given) }
}

/** Sends a request to another node. Rejects if there is no complete response. */
export async function exchange(
  network: Network,
  clock: Clock,
  address: RemoteAddress,
  { path, headers, timeoutMs = 30_000, ...outgoing }: Outgoing,
): Promise<Reply> {
  const { status, body } = await sendRequest(overNetwork(network, path), clock, {
    ...outgoing,
    url: `http://${addressText(address)}`,
    headers: { 'content-type': 'application/json', ...headers },
    timeoutMs,
    maxResponseBytes: MAX_RESPONSE_BYTES,
  })
  return { status, body }
}

function overNetwork(network: Network, path?: string): Transport {
  return (url, { method, headers }) => {
    const address = toAddress(url)
    const outgoing = request({
      ...address,
      method,
      path: path ?? url.pathname + url.search,
      headers: { connection: 'keep-alive', ...headers },
      createConnection: () => connect(network, address),
    })
    return outgoing.on('response', (response) => {
      const { socket } = response
      response.on('close', () => socket.destroy())
    })
  }
}

function connect(network: Network, address: RemoteAddress): ConnectionStream {
  // A response without a length ends with its connection, so `node:http` must see an orderly close
  // as the end of the stream.
  const closed = (error?: Error): void =>
    void (error === undefined ? stream.push(null) : stream.destroy(error))
  const stream = new ConnectionStream((handler) => network.connect(address, { ...handler, closed }))
  stream.cork()
  // Errors reach the request, unless it has ended.
  return stream.on('error', () => {}).once('opened', () => stream.uncork())
}
