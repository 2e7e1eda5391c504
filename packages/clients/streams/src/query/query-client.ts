import type { TlsOptions } from 'node:tls'

import { nodeWeb } from '@samsa/node-runtime'
import type { Clock, WebResponse } from '@samsa/ports'
import { addressText, messageOf } from '@samsa/stdx'

import type { HostInfo } from '../assignment/user-data.ts'
import { StreamsError } from '../errors.ts'
import { InvalidStateStoreError } from '../state/state-errors.ts'
import type { QueryResponse, QueryRequest } from './query-messages.ts'
import { signQuery } from './query-signature.ts'
import type { QueryableStore } from './queryable-stores.ts'

/** All instances of an application need the same `token` and matching `tls`. */
export interface QueryServerOptions {
  /** The stores that other instances may read. */
  readonly stores: readonly (QueryableStore | string)[]
  /**
   * A long random secret, with which instances sign queries. Without it, every program that can
   * reach the port can read the stores.
   */
  readonly token?: string | undefined
  /**
   * Turns on HTTPS, for requests in both directions. `requestCert` also requires a certificate of
   * the caller.
   */
  readonly tls?:
    | Pick<TlsOptions, 'key' | 'cert' | 'ca' | 'pfx' | 'passphrase' | 'requestCert'>
    | undefined
  /** The address to listen on, if it is not the host of `application.server`. */
  readonly listenHost?: string | undefined
}

export const QUERY_PATH = '/v1/query'
const MAX_RESPONSE_BYTES = 128 * 1024 * 1024
const MAX_CONNECTIONS_PER_HOST = 16
/**
 * A caller may wait without a limit, but one request must end, so that the next can go to the new
 * host of a task.
 */
const MAX_REQUEST_MS = 300_000

/** Sends queries to other instances, over connections that it keeps open. */
export class QueryClient {
  readonly #options: Pick<QueryServerOptions, 'token' | 'tls'>
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #closing = new AbortController()

  constructor(options: Pick<QueryServerOptions, 'token' | 'tls'>, clock: Pick<Clock, 'nowMs'>) {
    this.#clock = clock
    this.#options = options
  }

  /**
   * Rejects with an InvalidStateStoreError if another attempt may succeed, otherwise with a
   * StreamsError.
   */
  async send(to: HostInfo, request: QueryRequest, timeoutMs: number): Promise<QueryResponse[]> {
    const address = `${to.host}:${to.port}`
    const { status, body } = await this.#post(to, JSON.stringify(request), timeoutMs).catch(
      (cause: unknown) => {
        throw new InvalidStateStoreError(
          'not-available',
          `No response from ${address}: ${messageOf(cause)}`,
          { cause },
        )
      },
    )
    if (status === 200 && body.startsWith('[')) return JSON.parse(body)
    const message = `${address} has responded to a query with status ${status}: ${body.slice(0, 300)}`
    throw status === 503
      ? new InvalidStateStoreError('not-available', message)
      : new StreamsError(message)
  }

  close(): void {
    this.#closing.abort()
  }

  async #post({ host, port }: HostInfo, body: string, timeoutMs: number): Promise<WebResponse> {
    const { token, tls } = this.#options
    const address = addressText({ host: host.replace(/^\[(.*)\]$/, '$1'), port })
    return await nodeWeb.request({
      url: `${tls === undefined ? 'http' : 'https'}://${address}${QUERY_PATH}`,
      headers: {
        'content-type': 'application/json',
        ...(token !== undefined && {
          authorization: signQuery(token, { host, port }, body, this.#clock.nowMs()),
        }),
      },
      body,
      tls: { nodeOptions: tls },
      proxy: false,
      isRepeatable: true,
      maxConnections: MAX_CONNECTIONS_PER_HOST,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      timeoutMs: Math.ceil(Math.min(timeoutMs, MAX_REQUEST_MS)),
      signal: this.#closing.signal,
    })
  }
}
