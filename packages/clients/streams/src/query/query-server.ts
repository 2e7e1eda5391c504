import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'

import {
  asHttpError,
  createApp,
  defaultDialect,
  jsonReply,
  openApiDocument,
  rejectWith,
  routeFactory,
} from '@samsa/http'
import type { HttpRequest, Reply, ServerReply } from '@samsa/http'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'

import { AuthenticationLimiter, defaultHttpLimits } from '@samsa/wire'
import * as v from 'valibot'
import type { HostInfo } from '../assignment/user-data.ts'
import { InvalidStateStoreError } from '../state/state-errors.ts'
import { QUERY_PATH } from './query-client.ts'
import type { QueryServerOptions } from './query-client.ts'
import { checkedRequest, queryChecks } from './query-messages.ts'
import type { QueryRequest, QueryResponse } from './query-messages.ts'
import { isAuthorized } from './query-signature.ts'

const MAX_REQUEST_BYTES = 256 * 1024
const REQUEST_TIMEOUT_MS = 10_000

type Handler = (request: QueryRequest) => Promise<QueryResponse[]>
type Socket = IncomingMessage['socket']

interface Call {
  readonly stores: QueryServerOptions['stores']
  readonly handle: Handler
}

const route = routeFactory<Call, Promise<Reply>>(defaultDialect)

const queryFields = Object.entries(queryChecks).map(([name, [description, type]]) => {
  const field = v.pipe(v.unknown(), v.metadata({ type, description }))
  return [name, name === 'store' ? field : v.optional(field)]
})

const ROUTES = [
  route(`POST ${QUERY_PATH}`, {
    summary: 'Reads a local store. Keys and values are serialized, as Latin-1 strings',
    body: v.pipe(
      v.object(Object.fromEntries(queryFields)),
      v.transform((given) => checkedRequest(given)),
    ),
    async handle({ stores, handle }, { body: query }) {
      const names = stores.map((store) => (typeof store === 'string' ? store : store.name))
      if (!names.includes(query.store))
        rejectWith(403, `Store ${query.store} is not among the \`stores\` of serveQueries`)
      return jsonReply(await handle(query))
    },
  }),
  route('GET /openapi.json', openApiDocument),
]

/** Responds to `POST /v1/query` from the local stores. It never forwards a query. */
export async function listenForQueries(
  { clock, disk }: World,
  { host, port }: HostInfo,
  options: QueryServerOptions,
  handle: Handler,
): Promise<Server> {
  const httpLimits = defaultHttpLimits(Math.floor(disk.maxOpenFiles / 4))
  const limiter = new AuthenticationLimiter(clock, httpLimits)
  const admits = async (
    { headers: { authorization }, socket }: IncomingMessage,
    body: string,
  ): Promise<boolean> => {
    if (options.token === undefined) return true
    if (authorization === undefined) return false
    // A person may have chosen the token, so it has the limits of a password.
    const finish = await limiter.admit({ host: socket.remoteAddress ?? '', user: '' })
    const isRight = isAuthorized(authorization, options.token, { host, port }, body, clock.nowMs())
    finish(isRight ? 'accepted' : 'failed')
    return isRight
  }
  /** Resolves to the body. A signature covers it, so it is read first. */
  const authenticate = async ({ incoming, headers }: HttpRequest<Socket>): Promise<string> => {
    if ('transfer-encoding' in headers || Number(headers['content-length']) > MAX_REQUEST_BYTES)
      rejectWith(413, `A query needs a Content-Length of at most ${MAX_REQUEST_BYTES}`)
    const body = Buffer.concat(await incoming.toArray()).toString()
    if (await admits(incoming, body)) return body
    return rejectWith(
      401,
      'The token is missing or wrong, or the clocks differ by more than a minute',
    )
  }
  const app = createApp<(typeof ROUTES)[number], Socket>({
    title: 'Samsa Streams queries',
    authentication: ['bearer'],
    routes: ROUTES,
    serve: async (matched, request) =>
      await matched.run({ stores: options.stores, handle }, request, await authenticate(request)),
    async notFound(request) {
      await authenticate(request)
      return rejectWith(404, `Only POST ${QUERY_PATH} is served`)
    },
    onError: (error) =>
      jsonReply({ error: messageOf(error) }, toHttpStatus(error), asHttpError(error)?.headers),
  })
  // The listener is Node's own, because `options.tls` is in Node's terms.
  const listener = (request: IncomingMessage, response: ServerResponse): void => {
    const send = ({ status, headers = [], body }: ServerReply): void =>
      void response.writeHead(status, [...headers]).end(body)
    app(request, request.socket)
      .then(send)
      .catch(() => response.destroy())
  }
  const limits = { requestTimeout: REQUEST_TIMEOUT_MS, headersTimeout: REQUEST_TIMEOUT_MS }
  const server =
    options.tls === undefined
      ? createServer(limits, listener)
      : createTlsServer(
          { ...limits, handshakeTimeout: REQUEST_TIMEOUT_MS, ...options.tls },
          listener,
        )
  server.maxConnections = httpLimits.maxConnections
  await once(
    server.listen(port, options.listenHost ?? host.replace(/^\[(.*)\]$/, '$1')),
    'listening',
  )
  return server
}

function toHttpStatus(error: unknown): number {
  const known = asHttpError(error)
  if (known !== undefined) return known.status
  if (error instanceof InvalidStateStoreError) return 503
  return error instanceof TypeError || error instanceof SyntaxError ? 400 : 500
}
