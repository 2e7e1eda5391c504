// Iceberg's own server, which the suite `connect-iceberg` runs, checks no tokens and sends no
// credentials.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { IcebergError, UnavailableError } from '../errors.ts'
import { openCatalog } from './open-catalog.ts'

test("an expired token is renewed, and a table's files are read with the catalog's credentials", async () => {
  let tokens = 0
  await using server = createServer((request, response) => {
    const { url = '', headers } = request
    const reply = (status: number, body: object): void =>
      void response.writeHead(status).end(JSON.stringify(body))
    if (url.startsWith('/lake/'))
      return reply(200, { signedBy: /Credential=(\w+)/.exec(headers.authorization ?? '')?.[1] })
    if (url === '/v1/oauth/tokens')
      return void text(request).then((form) =>
        form.includes('client_secret=right')
          ? reply(200, { access_token: `t${++tokens}` })
          : reply(401, { error: 'invalid_client' }),
      )
    if (url === '/v1/config?warehouse=main')
      return reply(200, {
        defaults: { 's3.endpoint': `http://${headers.host}` },
        overrides: { prefix: 'p' },
      })
    if (headers.authorization !== 'Bearer t2') return reply(419, {})
    if (url !== '/v1/p/namespaces/a%1Fb/tables/c') return reply(404, {})
    const config = { 's3.access-key-id': 'vended', 's3.secret-access-key': 'secret' }
    reply(200, {
      metadata: { location: 's3://lake/c' },
      'storage-credentials': [{ prefix: 's3://lake', config }],
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const open = (credential: string) =>
    openCatalog(
      {
        uri: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
        warehouse: 'main',
        credential,
      },
      createNodeWorld(),
    )

  const catalog = open('id:right')
  const table = await catalog.load('a.b.c')
  assert.equal(String(await table?.storage.read('s3://lake/c/file')), '{"signedBy":"vended"}')
  await assert.rejects(
    async () => await table?.storage.read('file:/etc/hostname'),
    /for local files, set warehouse/,
  )
  catalog.close()
  await assert.rejects(open('id:wrong').load('a.b.c'), /status 401: invalid_client$/)
  server.closeAllConnections()
})

test('a commit states what it builds on, and only a conflict counts as not committed', async () => {
  const id = '9007199254740993'
  const metadata = `{"table-uuid":"u","current-schema-id":2,"last-column-id":3,
    "current-snapshot-id":${id},"snapshots":[{"snapshot-id":1},{"snapshot-id":${id}}]}`
  const statuses = [409, 500, 504, 403]
  const commits: string[] = []
  await using server = createServer((request, response) => {
    if (request.method === 'GET') return void response.end(`{"metadata":${metadata}}`)
    void text(request).then((body) =>
      response.writeHead(statuses[commits.push(body) - 1]!).end('{}'),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const uri = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const catalog = openCatalog({ uri }, createNodeWorld())
  const table = (await catalog.load('a.b')) ?? assert.fail()
  assert.equal(await catalog.commit(table, []), undefined)
  for (const error of [UnavailableError, UnavailableError, IcebergError])
    await assert.rejects(catalog.commit(table, []), error)
  assert.deepEqual(JSON.parse(commits[0]!.replace(id, '"exact"')).requirements, [
    { type: 'assert-table-uuid', uuid: 'u' },
    { type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': 'exact' },
    { type: 'assert-current-schema-id', 'current-schema-id': 2 },
    { type: 'assert-last-assigned-field-id', 'last-assigned-field-id': 3 },
  ])
})
