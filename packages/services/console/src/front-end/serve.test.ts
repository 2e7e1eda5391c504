import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { brotliCompressSync, brotliDecompressSync, gunzipSync } from 'node:zlib'

import { buildFolder } from './builds.ts'
import { pageServer } from './serve.ts'

function folderWith(files: Record<string, string | Buffer>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-page-'))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true })
    writeFileSync(join(folder.path, path), text)
  }
  return folder
}

function createServer(
  locate: () => Promise<string>,
): (path: string, encodings?: string) => Promise<Response> {
  const serve = pageServer(locate)
  return async (path, encodings) => {
    const { status, body, headers = [] } = await serve(path, encodings)
    return new Response(typeof body === 'string' ? body : Uint8Array.from(body as Buffer), {
      status,
      headers: headers.flatMap((name, at) => (at % 2 ? [] : [[name, headers[at + 1] ?? '']])),
    })
  }
}

test('every address of a view gets the page, and no address gets a file outside the build', async () => {
  using folder = folderWith({ 'build/index.html': 'page', other: 'other' })
  const serve = createServer(async () => join(folder.path, 'build'))
  for (const path of ['/', '/topics/orders.js', '/..%2Fother']) {
    const response = await serve(path)
    assert.equal(await response.text(), 'page')
    assert.equal(response.headers.get('cache-control'), 'no-cache')
    assert.match(response.headers.get('content-security-policy') ?? '', /^default-src 'self';/)
  }
  assert.equal((await serve('/assets/old.js')).status, 404)
})

test('an asset has the best encoding that the browser accepts', async () => {
  using folder = folderWith({ 'assets/a.js.br': brotliCompressSync('script') })
  const serve = createServer(async () => folder.path)
  for (const [accepted, encoding, decode] of [
    ['gzip, deflate, br', 'br', brotliDecompressSync],
    ['gzip, br;q=0', 'gzip', gunzipSync],
    ['', null, (bytes: Buffer) => bytes],
  ] as const) {
    const response = await serve('/assets/a.js', accepted)
    const body = decode(Buffer.from(await response.arrayBuffer()))
    assert.deepEqual([String(body), response.headers.get('content-encoding')], ['script', encoding])
    assert.equal(response.headers.get('content-type'), 'text/javascript; charset=utf-8')
  }
})

test('a failed build is reported and tried again, once for all waiting requests', async () => {
  using folder = folderWith({ 'index.html': 'page' })
  let builds = 0
  const serve = createServer(() =>
    ++builds === 1 ? Promise.reject(new Error('no space left')) : Promise.resolve(folder.path),
  )
  assert.match(await (await serve('/')).text(), /npm ci.*no space left/s)
  const responses = await Promise.all([serve('/'), serve('/')])
  assert.deepEqual([responses.map(({ status }) => status), builds], [[200, 200], 2])
})

test('a change of a source or of a library needs another build', async () => {
  const files = {
    'services/console/package.json': true,
    'services/console/web/views/a.tsx': true,
    'services/console/src/api/a.ts': true,
    'foundation/stdx/src/words.ts': true,
    'services/console/src/server.ts': false,
  }
  using folder = folderWith(Object.fromEntries(Object.keys(files).map((path) => [path, '1'])))
  const current = (): Promise<string> => buildFolder(join(folder.path, 'services/console'))
  for (const [path, matters] of Object.entries(files)) {
    const before = await current()
    writeFileSync(join(folder.path, path), '2')
    assert.equal((await current()) !== before, matters, path)
  }
})

test('the page names its files by the base path, whatever the view', async () => {
  using folder = folderWith({ 'index.html': '<script src="./assets/a.js">' })
  const serve = pageServer(async () => folder.path)
  for (const basePath of ['', '/kafka'])
    assert.equal(
      (await serve('/topics/orders', '', basePath)).body,
      `<script src="${basePath}/assets/a.js">`,
    )
})
