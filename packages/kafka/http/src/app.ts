import type { IncomingMessage } from 'node:http'
import type { Connection } from '@samsa/ports'
import { addRoute, createRouter, findRoute } from 'rou3'
import { allowedHostsPolicy, crossSiteError } from './cross-site.ts'
import { asHttpError, HttpError, rejectWith } from './http-error.ts'
import type { ApiInfo } from './openapi.ts'
import { errorReply, jsonReply } from './reply.ts'
import type { Reply, ServerReply } from './reply.ts'
import { readBody, splitUrl } from './request.ts'
import type { HttpRequest } from './request.ts'
import { openApiDocument, plainRoute } from './route.ts'
import type { PlainRoute, RouteInfo } from './route.ts'

type Outcome = ServerReply | Promise<ServerReply>

/** Serves a request. `url` replaces that of `incoming`. Does not reject. */
export type HttpApp<Client = Connection> = (
  incoming: IncomingMessage,
  connection: Client,
  url?: string,
) => Promise<ServerReply>

/** Runs around every request. `next` also resolves to the responses of errors. */
export type Middleware<Client = Connection> = (
  request: HttpRequest<Client>,
  next: () => Promise<ServerReply>,
) => Outcome

export interface AppOptions<Route extends RouteInfo, Client = Connection> extends ApiInfo {
  /** The most specific one that matches gets the request. Those for GET also get HEAD. */
  readonly routes: readonly Route[]
  /** The first is the outermost. */
  readonly middleware?: readonly Middleware<Client>[]
  /** Returns the path by which the route is chosen. A slash at its end is always ignored. */
  readonly rewritePath?: (path: string) => string
  /** Authorizes the request, reads its body and runs the route. */
  readonly serve: (route: Route, request: HttpRequest<Client>) => Outcome
  /** For a request without a route. `methods` are those that its path has routes for. */
  readonly notFound?: (request: HttpRequest<Client>, methods: readonly string[]) => Outcome
  /** Must not throw. */
  readonly onError?: (error: unknown, request: HttpRequest<Client>) => ServerReply
}

const MAX_PLAIN_BODY_BYTES = 64 * 1024

export function createApp<Route extends RouteInfo, Client = Connection>(
  options: AppOptions<Route, Client>,
): HttpApp<Client> {
  const { routes, middleware = [], onError = defaultErrorReply } = options
  const steps = [...middleware, routing(options)]
  const run = async (request: HttpRequest<Client>, step: number): Promise<ServerReply> => {
    try {
      return await steps[step]!(request, () => run(request, step + 1))
    } catch (error) {
      return onError(error, request)
    }
  }
  const openApi = async (): Promise<Reply> =>
    jsonReply((await import('./openapi.ts')).describeApi(options, routes))
  return (incoming, connection, url = incoming.url ?? '') => {
    const { method = '', headers } = incoming
    const { path, query } = splitUrl(url)
    const request = { method, url, path, query, headers, params: {}, incoming, connection, openApi }
    return run(request, 0)
  }
}

/** An app without authentication, for metrics and health checks. It adds `/openapi.json`. */
export function createPlainApp(
  title: string,
  routes: readonly PlainRoute[],
  middleware: readonly Middleware[] = [],
): HttpApp {
  return createApp({
    title,
    authentication: [],
    routes: [...routes, plainRoute('GET /openapi.json', openApiDocument)],
    middleware,
    serve: async (route, request) => {
      const body = route.body && (await readBody(request.incoming, MAX_PLAIN_BODY_BYTES))
      return await route.run(undefined, request, body)
    },
  })
}

/** Rejects the requests of other web sites. Without `allowedHosts` it lets all requests pass. */
export function sameSiteOnly(allowedHosts: readonly string[] | undefined): Middleware {
  const policy = allowedHosts && allowedHostsPolicy(allowedHosts)
  return ({ headers }, next) => {
    const error = policy && crossSiteError(headers, policy)
    return error === undefined ? next() : errorReply(error)
  }
}

/** Throws status 404, or 405 if the path has routes for other methods. */
export function rejectUnknownRoute(_request: unknown, methods: readonly string[]): never {
  if (methods.length === 0) rejectWith(404, 'HTTP 404 Not Found')
  throw new HttpError(405, 'HTTP 405 Method Not Allowed')
}

/** The last step of a request. */
function routing<Route extends RouteInfo, Client>(
  options: AppOptions<Route, Client>,
): Middleware<Client> {
  const { routes, serve, rewritePath, notFound = rejectUnknownRoute } = options
  const router = createRouter<Route>()
  for (const route of routes) addRoute(router, route.method, route.path, route)
  const methods = [...new Set(routes.map(({ method }) => method))]
  return (request) => {
    checkPath(request.path)
    const path = rewritePath?.(request.path) ?? request.path
    // Node leaves out the body of a response to HEAD.
    const match = findRoute(router, request.method === 'HEAD' ? 'GET' : request.method, path)
    if (match === undefined) {
      const allowed = methods.filter((method) => findRoute(router, method, path) !== undefined)
      return notFound(request, allowed)
    }
    const params: Record<string, string> = {}
    for (const [name, value] of Object.entries(match.params ?? {}))
      params[name] = decodeURIComponent(value)
    return serve(match.data, { ...request, params })
  }
}

function checkPath(path: string): void {
  if (!path.startsWith('/')) rejectWith(400, 'The path is invalid')
  try {
    decodeURIComponent(path)
  } catch {
    rejectWith(400, `Invalid percent-encoding in ${path}`)
  }
}

function defaultErrorReply(error: unknown): Reply {
  return errorReply(asHttpError(error) ?? new HttpError(500, 'Internal Server Error'))
}
