import assert from 'node:assert/strict'
import { IncomingMessage } from 'node:http'
import { Socket } from 'node:net'
import { test } from 'node:test'
import { Validator } from '@seriousme/openapi-schema-validator'
import * as v from 'valibot'
import { createApp } from './app.ts'
import type { Middleware } from './app.ts'
import { rejectWith } from './http-error.ts'
import { jsonReply, withHeaders } from './reply.ts'
import type { ServerReply } from './reply.ts'
import { openApiDocument, plainRoute } from './route.ts'
import { flagParameter, stringParameter } from './validation.ts'

const params = { name: stringParameter('A name') }
const routes = [
  plainRoute('GET /things/:name', {
    summary: 'Returns its input',
    params,
    query: { deleted: flagParameter('A flag') },
    handle: (_call, input) => jsonReply({ ...input.params, ...input.query }),
  }),
  plainRoute('PUT /things/:name', {
    summary: 'Returns the size',
    params,
    body: v.object({ size: v.number('It must be a number') }),
    handle: (_call, { body }) => jsonReply(body.size),
  }),
  plainRoute('GET /openapi.json', openApiDocument),
]

/** Resolves to the status and the body, which must be the same with and without middleware. */
async function send(method: string, url: string, body?: string): Promise<[number, unknown]> {
  const incoming = Object.assign(new IncomingMessage(new Socket()), { method, url })
  const through = (...middleware: Middleware<null>[]): Promise<ServerReply> =>
    createApp<(typeof routes)[number], null>({
      title: 'Things',
      routes,
      middleware,
      serve: (route, request) => route.run(undefined, request, body),
      notFound: (_request, methods) => jsonReply(methods, methods.length === 0 ? 404 : 405),
    })(incoming, null)
  const reply = await through()
  const marked = await through(async (_request, next) => withHeaders(await next(), ['Seen', 'yes']))
  assert.deepEqual(marked, withHeaders(reply, ['Seen', 'yes']))
  assert.ok(typeof reply.body === 'string')
  return [reply.status, JSON.parse(reply.body)]
}

test('a handler gets parameters that are decoded once', async () => {
  for (const name of ['a/b', '100%', '%2F', 'a b?#', 'ü', '..', 'a\nb']) {
    const url = `/things/${encodeURIComponent(name)}?deleted=TRUE`
    assert.deepEqual(await send('GET', url), [200, { name, deleted: true }])
  }
})

test('a body must fit its schema', async () => {
  assert.deepEqual(await send('PUT', '/things/a', '{"size":1}'), [200, 1])
  const message = 'size is invalid. It must be a number'
  const invalid = await send('PUT', '/things/a', '{"size":"1"}')
  assert.deepEqual(invalid, [400, { error_code: 400, message }])
})

test('each kind of request has its status', async () => {
  for (const [method, url, status] of [
    ['HEAD', '/things/a', 200],
    ['GET', '/things/a/', 200],
    ['GET', '/things', 404],
    ['GET', '//things/a', 404],
    ['GET', '/things//', 404],
    ['GET', '/constructor', 404],
    ['GET', '/things%2Fa', 404],
    ['GET', '/things/a/../../openapi.json', 404],
    ['DELETE', '/things/a', 405],
    ['GET', '/things/%zz', 400],
    ['OPTIONS', '*', 400],
  ] as const)
    assert.equal((await send(method, url))[0], status, `${method} ${url}`)
})

test('middleware runs from the outside in, and one that throws keeps the request from its route', async () => {
  const seen: number[] = []
  const app = createApp<(typeof routes)[number], null>({
    title: 'Things',
    routes,
    middleware: [
      async (_request, next) => jsonReply(seen.push((await next()).status)),
      () => rejectWith(403, 'No'),
    ],
    serve: () => jsonReply(seen.push(200)),
  })
  await app(Object.assign(new IncomingMessage(new Socket()), { method: 'GET' }), null, '/things/a')
  assert.deepEqual(seen, [403])
  assert.deepEqual(await send('POST', '/openapi.json'), [405, ['GET']])
})

test('the OpenAPI document is valid, and has every route', async () => {
  const document = JSON.parse(JSON.stringify((await send('GET', '/openapi.json'))[1]))
  assert.deepEqual(await new Validator().validate(document), { valid: true })
  assert.deepEqual(Object.keys(document.paths), ['/things/{name}', '/openapi.json'])
  const { get, put } = document.paths['/things/{name}']
  assert.deepEqual(get.parameters[1].schema, { type: 'boolean', default: false })
  assert.deepEqual(put.requestBody.content['application/json'].schema.required, ['size'])
})

test('no request touches the Fetch classes, which would load undici', async () => {
  const touched: string[] = []
  for (const name of ['Request', 'Response', 'Headers'])
    Object.defineProperty(globalThis, name, { get: () => void touched.push(name) })
  for (const method of ['GET', 'HEAD', 'PUT', 'DELETE'])
    for (const url of ['/things/a', '/absent', '/%zz']) await send(method, url)
  assert.deepEqual(touched, [])
})
