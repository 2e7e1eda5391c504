import { request } from 'node:http'
import type { Clock, Network } from '@samsa/ports'
import { TIMEOUT_MS } from '../options.ts'
import type { NodeAddress } from '../options.ts'
import { ConnectionStream } from './connection-stream.ts'
import { MEDIA_TYPE, readBody } from './http-server.ts'
import type { Reply } from './http-server.ts'

interface Outgoing {
  readonly method: string
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body: string
}

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024

/** Sends one request to another node, on a connection of its own. Rejects if there is no complete response. */
export async function exchange(
  network: Network,
  clock: Clock,
  { host, port }: NodeAddress,
  { body, ...outgoing }: Outgoing,
): Promise<Reply> {
  const { promise, resolve, reject } = Promise.withResolvers<Reply>()
  const stream = new ConnectionStream((handler) => network.connect({ host, port }, handler))
  const timer = clock.after(TIMEOUT_MS, () => reject(new Error(`no response within ${TIMEOUT_MS} ms`)))
  const headers = { 'content-type': MEDIA_TYPE, connection: 'keep-alive', ...outgoing.headers }
  stream.on('error', reject).once('opened', () => stream.uncork())
  stream.cork()
  try {
    const sent = request({ ...outgoing, host, port, headers, createConnection: () => stream }, (response) => {
      readBody(response, MAX_RESPONSE_BYTES).then((text) => resolve({ status: response.statusCode ?? 500, body: text }), reject)
    })
    sent.on('error', reject).end(body)
    return await promise
  } finally {
    timer.cancel()
    stream.destroy()
  }
}
