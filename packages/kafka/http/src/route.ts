import { assert, messageOf } from '@samsa/stdx'
import * as v from 'valibot'
import { HttpError, rejectWith } from './http-error.ts'
import type { Reply, ServerReply } from './reply.ts'
import type { HttpRequest } from './request.ts'
import { validate } from './validation.ts'
import type { Problem } from './validation.ts'

/** What the router and the OpenAPI document know of a route. */
export interface RouteInfo {
  readonly method: string
  /** In rou3's syntax, such as `/subjects/:subject`. */
  readonly path: string
  readonly summary: string
  readonly params?: v.ObjectEntries
  readonly query?: v.ObjectEntries
  readonly body?: v.GenericSchema<unknown, unknown>
}

/** `Call` is what a service gives to all of its handlers. */
export interface Route<Call, Result> extends RouteInfo {
  /** Validates the path, the query and the body, in this order, and calls the handler. */
  run(call: Call, request: HttpRequest<unknown>, body?: string): Result
}

/** The output of the schemas of some parameters. */
export type Parsed<Entries extends v.ObjectEntries> = v.InferOutput<
  v.ObjectSchema<Entries, undefined>
>

/** The validated parts of a request. */
export interface Input<Params extends v.ObjectEntries, Query extends v.ObjectEntries, Body> {
  readonly params: Parsed<Params>
  readonly query: Parsed<Query>
  readonly body: Body
  readonly openApi: HttpRequest['openApi']
}

export interface Declaration<
  Call,
  Result,
  Params extends v.ObjectEntries,
  Query extends v.ObjectEntries,
  Body,
> {
  readonly summary: string
  /** A schema for each parameter of the path. */
  readonly params?: Params
  /** A parameter whose schema is an array gets all its values, any other one the first. */
  readonly query?: Query
  readonly body?: v.GenericSchema<unknown, Body>
  /** Replaces that of the dialect. */
  readonly parseBody?: Dialect['parseBody']
  readonly handle: (call: Call, input: NoInfer<Input<Params, Query, Body>>) => Result
}

export type RequestPart = 'params' | 'query' | 'body'

/** How a service reads requests and words its errors. Several follow the API of another product. */
export interface Dialect {
  /** Returns what the schema of the body gets, or throws an HttpError. */
  readonly parseBody: (body: string) => unknown
  readonly toError: (problem: Problem, part: RequestPart) => HttpError
  /** Returns what the schemas of the query get. By default, unknown parameters are ignored. */
  readonly readQuery?: (query: URLSearchParams, schemas: v.ObjectEntries) => unknown
}

/** JSON bodies, of which an empty one counts as `{}`, and status 400 for what is invalid. */
export const defaultDialect: Dialect = {
  parseBody(body) {
    try {
      return JSON.parse(body || '{}')
    } catch (error) {
      return rejectWith(400, `The body is not JSON: ${messageOf(error)}`)
    }
  },
  toError: ({ path, message }) =>
    new HttpError(400, `${path.join('.') || 'The input'} is invalid. ${message}`),
}

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
type NoParameters = Record<never, never>

/**
 * Returns the function with which a service declares its routes. `Extra` is what each route must
 * state besides, such as the permission that it needs.
 */
export function routeFactory<Call, Result, Extra = unknown>(dialect: Dialect) {
  return <
    Params extends v.ObjectEntries = NoParameters,
    Query extends v.ObjectEntries = NoParameters,
    Body = undefined,
  >(
    line: `${Method} /${string}`,
    declaration: Declaration<Call, Result, Params, Query, Body> & Extra,
  ): Route<Call, Result> & Extra => {
    const [method = '', path = ''] = line.split(' ')
    const inPath = path.match(/(?<=:)\w+/g) ?? []
    const declared = Object.keys(declaration.params ?? {})
    assert(inPath.join() === declared.join(), `${line} has a schema for each of its parameters`)
    const read = inputReader({ ...dialect, ...declaration })
    return {
      ...declaration,
      method,
      path,
      // The reader has applied the schemas from which these types are inferred.
      run: (call, request, body = '') =>
        declaration.handle(call, read(request, body) as Input<Params, Query, Body>),
    }
  }
}

export type PlainRoute = Route<void, ServerReply | Promise<ServerReply>>

/** Declares a route whose handler needs nothing from its service. */
export const plainRoute = routeFactory<void, ServerReply | Promise<ServerReply>>(defaultDialect)

/** The declaration of `GET /openapi.json`. Each service adds the permission that it needs. */
export const openApiDocument = {
  summary: 'Returns this OpenAPI document',
  handle: (_call: unknown, { openApi }: Pick<HttpRequest, 'openApi'>): Promise<Reply> => openApi(),
}

function inputReader(
  route: Dialect & Pick<RouteInfo, RequestPart>,
): (request: HttpRequest<unknown>, body: string) => unknown {
  const { parseBody, toError, readQuery = declaredParameters } = route
  const [params, query] = [v.object(route.params ?? {}), v.object(route.query ?? {})]
  const check = (part: RequestPart, schema: v.GenericSchema, value: unknown): unknown =>
    validate(schema, value, (problem) => toError(problem, part))
  return (request, body) => ({
    params: check('params', params, request.params),
    query: check('query', query, route.query ? readQuery(request.query, route.query) : {}),
    body: route.body && check('body', route.body, parseBody(body)),
    openApi: request.openApi,
  })
}

function declaredParameters(query: URLSearchParams, schemas: v.ObjectEntries): unknown {
  const values: Record<string, string | string[]> = {}
  for (const [name, schema] of Object.entries(schemas)) {
    const value = query.get(name)
    if (value !== null) values[name] = schema.expects.includes('Array') ? query.getAll(name) : value
  }
  return values
}
