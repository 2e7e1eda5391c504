// Failures that a real server does not produce on request. The suite `connect-s3` uses MinIO.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { after, test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import type { S3Options } from './s3-options.ts'
import { S3Store } from './s3-store.ts'

const requests: IncomingHttpHeaders[] = []
/** A key is the status and the error code of its response. */
function respond(request: IncomingMessage, response: ServerResponse): void {
  const [, status, code] = /(\d+)-(\w+)/.exec(request.url ?? '') ?? []
  requests.push(request.headers)
  if (code === 'Silence') response.writeHead(Number(status), { 'content-length': 2 }).write('a')
  else
    response
      .writeHead(Number(status), code === 'Page' ? {} : { etag: 'new' })
      .end(code === 'OK' || code === 'Page' ? '' : `<Error><Code>${code}</Code></Error>`)
}
const server = createServer((request, response) => {
  request.resume().on('end', () => respond(request, response))
}).listen(0, '127.0.0.1')
await once(server, 'listening')
after(() => server.close().closeAllConnections())
const bytes = Buffer.from('a')

function open(options: S3Options = {}, prefix = '', clock = createNodeWorld().clock): S3Store {
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const credentials = { accessKeyId: 'id', secretAccessKey: 'secret' }
  requests.length = 0
  return new S3Store('bucket', prefix, { endpoint, ...credentials, ...options }, clock)
}

test('create is sent once, and its error says whether to try again', async () => {
  const store = open()
  for (const key of ['500-InternalError', '409-Conflict', '429-Busy', '400-ExpiredToken'])
    await assert.rejects(store.create(key, bytes), { isTransient: true })
  await assert.rejects(store.create('403-AccessDenied', bytes), { isTransient: false })
  assert.equal(await store.create('412-Failed', bytes), false)
  assert.equal(await store.create('200-OK', bytes), true)
  assert.deepEqual(
    requests.map((headers) => [headers['if-none-match'], headers.connection]),
    Array.from({ length: 7 }, () => ['*', 'close']),
  )
})

test('each write has its condition, the encryption and the session token', async () => {
  const store = open({ encryption: 'aws:kms', kmsKeyId: 'key', sessionToken: 'token' })
  assert.equal(await store.putTagged('200-OK', bytes, 'old'), 'new')
  assert.equal(await store.putTagged('412-Failed', bytes, 'old'), undefined)
  await assert.rejects(store.putTagged('412-Failed', bytes))
  await store.put('200-OK', bytes)
  // Large content is streamed.
  await store.put('200-OK', Buffer.alloc(1024 * 1024))
  await store.create('200-OK', bytes)
  assert.deepEqual(
    requests.map((headers) => headers['if-match']),
    ['old', 'old', undefined, undefined, undefined, undefined],
  )
  for (const headers of requests)
    assert.partialDeepStrictEqual(headers, {
      'x-amz-server-side-encryption': 'aws:kms',
      'x-amz-server-side-encryption-aws-kms-key-id': 'key',
      'x-amz-security-token': 'token',
    })
})

test("a stalled upload and a proxy's page are worth another attempt", async () => {
  await assert.rejects(open().create('400-RequestTimeout', bytes), { isTransient: true })
  for (const content of [bytes, Buffer.alloc(1024 * 1024)])
    await assert.rejects(open().put('200-Page', content), { isTransient: true })
  await assert.rejects(open().putTagged('200-Page', bytes), /no ETag/)
})

test('each call fails if its response stalls after the headers', { timeout: 60_000 }, async () => {
  // A short `timeoutMs` would hide the fault: below 6 s the SDK's own timeout covers the body.
  const { clock } = createNodeWorld()
  const store = open({}, '', {
    ...clock,
    after: (delayMs, fire) => clock.after(delayMs / 1000, fire),
  })
  const stalled = { isTransient: true, message: /no data for 30000 ms/ }
  for (const key of ['200-Silence', '503-Silence']) {
    for (const call of ['list', 'get', 'delete'] as const)
      await assert.rejects(store[call](key), stalled)
    for (const content of [bytes, Buffer.alloc(1024 * 1024)])
      await assert.rejects(store.put(key, content), stalled)
    await assert.rejects(store.create(key, bytes), stalled)
  }
})

test('only a missing key is a missing object', async () => {
  assert.equal(await open({ acceptsAnyKey: true }).get('a//404-NoSuchKey'), undefined)
  await assert.rejects(open().get('a//404-NoSuchKey'), /not a valid key/)
  await assert.rejects(open().get('404-NoSuchBucket'), /: NoSuchBucket/)
  await assert.rejects(open({ timeoutMs: 200 }).get('200-Silence'), { isTransient: true })
})

test('a list has all pages, and each request stays below the prefix of the store', async (t) => {
  const seen: string[] = []
  await using paging = createServer(({ method, url = '', headers }, response) => {
    const { pathname, searchParams } = new URL(url, 'http://s3')
    const prefix = searchParams.get('prefix')
    const page = searchParams.get('continuation-token') ?? '1'
    const more = page === '1' ? '<NextContinuationToken>2</NextContinuationToken>' : ''
    const contents = `<Contents><Key>${prefix}${page}</Key><Size>${page}</Size></Contents>`
    if (prefix === null) seen.push([method, pathname, headers.range].join())
    response.end(prefix === null ? 'x' : `<ListBucketResult>${contents}${more}</ListBucketResult>`)
  }).listen(0, '127.0.0.1')
  await once(paging, 'listening')
  const store = open(
    { endpoint: `http://127.0.0.1:${(paging.address() as AddressInfo).port}` },
    'own/',
  )
  t.after(() => store.close())
  assert.deepEqual(await store.list('a/'), [
    { key: 'a/1', sizeBytes: 1 },
    { key: 'a/2', sizeBytes: 2 },
  ])
  assert.equal((await store.get('a', { position: 3, length: 0 }))?.length, 0)
  assert.equal(String(await store.get('a', undefined, Buffer.from('stale'))), 'x')
  await store.delete('a')
  for (const key of ['../a', 'a\\..\\b']) await assert.rejects(store.delete(key), /not a valid key/)
  assert.deepEqual(seen, [
    'GET,/bucket/own/a,bytes=3-3',
    'GET,/bucket/own/a,',
    'DELETE,/bucket/own/a,',
  ])
})

test('a denial is neither an empty list, a missing object nor a success', async () => {
  const store = open()
  const key = '403-AccessDenied'
  for (const call of ['list', 'get', 'delete'] as const)
    await assert.rejects(store[call](key), /AccessDenied/, call)
  for (const content of [bytes, Buffer.alloc(1024 * 1024)])
    await assert.rejects(store.put(key, content), /AccessDenied/)
})
