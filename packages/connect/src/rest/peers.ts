import { createHmac, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'
import { exchange } from '@samsa/http'
import type { Reply } from '@samsa/http'
import type { Network } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import type { Properties } from '../api/settings.ts'
import type { Services } from '../worker/services.ts'
import { tlsNetwork } from './listeners.ts'
import { RestError } from './rest-error.ts'

const SIGNATURE = 'x-connect-authorization'
const ALGORITHM = 'x-connect-request-signature-algorithm'

export const REQUEST_TIMEOUT_MS = 90_000

interface PeerRequest {
  readonly method: string
  readonly path: string
  readonly body: string
  readonly headers: Properties
  readonly timeoutMs?: number
}

/** Requests between the workers of a group, and their signatures (KIP-507). */
export class Peers {
  readonly #services: Services
  readonly #pathPrefix: string
  #tls: Network | undefined

  constructor(services: Services, pathPrefix = '') {
    this.#pathPrefix = pathPrefix
    this.#services = services
  }

  async send(url: string, request: PeerRequest): Promise<Reply> {
    const { world } = this.#services
    const { protocol, hostname, port } = new URL(url)
    const isHttps = protocol === 'https:'
    const network = isHttps ? (this.#tls ??= tlsNetwork(this.#services, 'listeners.https.')) : world.network
    const address = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || (isHttps ? 443 : 80)) }
    const path = this.#pathPrefix + request.path
    return await exchange(network, world.clock, address, { timeoutMs: REQUEST_TIMEOUT_MS, ...request, path }).catch((error: unknown) => {
      throw new RestError(500, `IO Error trying to forward REST request to ${url}: ${messageOf(error)}`)
    })
  }

  signatureHeaders(body: string): Properties {
    const { stores, config } = this.#services
    const algorithm = config.distributed?.['inter.worker.signature.algorithm']
    const key = stores.configs.sessionKey?.key
    return key === undefined || algorithm === undefined
      ? {}
      : { [SIGNATURE]: sign(algorithm, key, body).toString('base64'), [ALGORITHM]: algorithm }
  }

  /** Throws a RestError unless a worker of the group has signed the body. */
  verify({ [SIGNATURE]: signature, [ALGORITHM]: algorithm }: IncomingHttpHeaders, body: string): void {
    const { stores, config } = this.#services
    const accepted = config.distributed?.['inter.worker.verification.algorithms'] ?? []
    const key = stores.configs.sessionKey?.key
    if (typeof signature !== 'string' || typeof algorithm !== 'string')
      throw new RestError(400, 'Internal request missing required signature')
    if (!accepted.includes(algorithm))
      throw new RestError(400, `${algorithm} is not among inter.worker.verification.algorithms of this worker`)
    if (key === undefined) throw new RestError(503, 'This worker has not read a session key from the config topic yet')
    const [given, expected] = [Buffer.from(signature, 'base64'), sign(algorithm, key, body)]
    if (given.length !== expected.length || !timingSafeEqual(given, expected))
      throw new RestError(403, 'Internal request contained invalid signature.')
  }
}

/** The headers that a forwarded request keeps. The next worker checks them again. */
export function credentialsIn(headers: IncomingHttpHeaders): Properties {
  return Object.fromEntries(
    ['authorization', SIGNATURE, ALGORITHM].flatMap((name) => (name in headers ? [[name, String(headers[name])]] : [])),
  )
}

function sign(algorithm: string, key: Buffer, body: string): Buffer {
  return createHmac(algorithm.replace('Hmac', ''), key).update(body).digest()
}
