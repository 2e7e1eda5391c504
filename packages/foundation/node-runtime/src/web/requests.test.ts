import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { getEventListeners, once } from 'node:events'
import { createServer, get } from 'node:http'
import type { RequestListener } from 'node:http'
import { createServer as createTlsServer, get as getWithTls } from 'node:https'
import { connect } from 'node:net'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { createSecureContext } from 'node:tls'
import { promisify } from 'node:util'
import type { WebRequest } from '@samsa/ports'
import { createCa, issueCertificate } from '../certificates.ts'
import { nodeWeb } from '../world.ts'
import { createLibraryAgents } from './agents.ts'

const validity = { nowMs: Date.now(), days: 1 }
const ca = await createCa({ subject: 'CN=ca', ...validity })
const { key, certificate: cert } = await issueCertificate(ca, {
  subject: 'CN=own',
  hosts: ['127.0.0.1', 'api.invalid'],
  ...validity,
})
const trust = () => ({ truststore: { name: 'ca', bytes: Buffer.from(ca.certificate) } })

async function serve(context: TestContext, listener: RequestListener, scheme = 'http') {
  const tls = { key, cert, ca: ca.certificate, requestCert: true, rejectUnauthorized: false }
  const server = scheme === 'http' ? createServer(listener) : createTlsServer(tls, listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  context.after(() => server.close().closeAllConnections())
  const port: number = Object(server.address()).port
  return { server, port, url: `${scheme}://127.0.0.1:${port}` }
}

const send = async (url: string, request: Partial<WebRequest> = {}): Promise<string> =>
  (await nodeWeb.request({ url, headers: {}, timeoutMs: 30_000, ...request })).body
const tellPort: RequestListener = ({ socket }, response) => response.end(`${socket.remotePort}`)
const tellCredentials: RequestListener = ({ headers, socket }, response) =>
  response.end(
    [headers.authorization, headers['proxy-authorization'], Object(socket).authorized].join(),
  )

test('only repeatable requests share connections, up to their limit', async (context) => {
  const { url } = await serve(context, tellPort, 'https')
  const connections = async (request: Partial<WebRequest>): Promise<number> => {
    const sent = [1, 2, 3].map(() => send(url, { ...request, tls: trust(), maxConnections: 2 }))
    return new Set(await Promise.all(sent)).size
  }
  assert.equal(await send(url, { tls: trust() }), await send(url, { tls: trust() }))
  assert.equal(await connections({ body: 'a', isRepeatable: true }), 2)
  for (const method of ['POST', 'PUT', 'DELETE']) assert.equal(await connections({ method }), 3)
})

test('a request on a stale connection is sent again, once, and no other is', async (context) => {
  const used = new Set()
  let count = 0
  const { url } = await serve(context, ({ socket, url: path }, response) => {
    count++
    if (used.has(socket) || path === '/drop') socket.destroy()
    else response.end('ok')
    used.add(socket)
  })
  await Promise.all([send(url), send(url), send(url)])
  assert.deepEqual([await send(url), count], ['ok', 5])
  await assert.rejects(send(`${url}/drop`), /socket hang up/)
  await assert.rejects(send(`${url}/drop`, { body: 'a' }), /socket hang up/)
  assert.equal(count, 8)
})

test('neither an idle connection nor a deadline keeps a process alive', async (context) => {
  const { url } = await serve(context, tellPort)
  const program = `import { nodeWeb } from '${import.meta.resolve('../world.ts')}'
    await nodeWeb.request({ url: '${url}', headers: {}, timeoutMs: 60000 })
    setImmediate(() => console.log(process.getActiveResourcesInfo()))`
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', program])
  assert.doesNotMatch(stdout, /TCP|Timeout/)
})

test("a request never gets another's certificate or trust", async (context) => {
  const { url } = await serve(context, tellCredentials, 'https')
  const keystore = { name: 'own', bytes: Buffer.from(key + cert) }
  assert.equal(await send(url, { tls: { ...trust(), keystore } }), ',,true')
  assert.equal(await send(url, { tls: trust() }), ',,false')
  await assert.rejects(send(url), /certificate/)
  const withContext = (options: object) =>
    send(url, { tls: { nodeOptions: { secureContext: createSecureContext(options) } } })
  await withContext({ ca: ca.certificate })
  await assert.rejects(withContext({}), /certificate/)
})

test('the deadline, a signal and the size limit each close an unfinished response', async (context) => {
  const closed: Promise<unknown>[] = []
  const { url } = await serve(context, ({ url: path }, response) => {
    closed.push(once(response, 'close'))
    response.writeHead(path === '/error' ? 500 : 200).write('12345')
    if (path !== '/') response.end()
  })
  const stop = new AbortController()
  const { signal } = stop
  await assert.rejects(send(url, { timeoutMs: 100, signal }), /no response within 100 ms/)
  assert.deepEqual(getEventListeners(signal, 'abort'), [])
  await assert.rejects(send(url, { maxResponseBytes: 4 }), /^RangeError: .* 4 bytes/)
  assert.equal(await send(`${url}/whole`, { maxResponseBytes: 5 }), '12345')
  const onBody = (): void => stop.abort(new Error('enough'))
  assert.equal(await send(`${url}/error`, { onBody }), '12345')
  await assert.rejects(send(url, { signal, onBody, maxResponseBytes: 4 }), /enough/)
  await assert.rejects(send(`${url}/whole`, { signal }), /enough/)
  await Promise.all(closed)
})

test('a redirect is followed on request, without credentials for others, and keeps TLS', async (context) => {
  const redirect: RequestListener = (request, response) => {
    const location = request.url?.split('?')[1]
    if (location === undefined) tellCredentials(request, response)
    else
      response.writeHead(302, { location: location === 'loop' ? '/?loop' : location }).end('moved')
  }
  const { url } = await serve(context, redirect)
  const other = await serve(context, redirect)
  const secure = await serve(context, redirect, 'https')
  const request = { followsRedirects: true, headers: { authorization: 'mine' }, tls: trust() }
  assert.equal(await send(`${url}?/`), 'moved')
  assert.equal(await send(`${url}?/`, { ...request, body: 'a' }), 'moved')
  assert.equal(await send(`${url}?/`, request), 'mine,,')
  assert.equal(await send(`${url}?${other.url}`, request), ',,')
  await assert.rejects(send(`${url}?${secure.url}`, request), /certificate/)
  await assert.rejects(send(`${secure.url}?${url}`, request), /has no TLS/)
  await assert.rejects(send(`${url}?loop`, request), /more than 5 redirects/)
  await assert.rejects(send(`${url}?file:///a`, request), TypeError)
})

test('a proxy and a server each get only their own credentials', async (context) => {
  const expected = `Basic ${btoa('ann:p@ss')}`
  const target = await serve(context, tellCredentials, 'https')
  const { server, url } = await serve(context, ({ url: asked, headers }, response) =>
    response
      .writeHead(headers['proxy-authorization'] === expected ? 200 : 407)
      .end(`${headers.host} ${asked}`),
  )
  const tunnels: unknown[] = []
  server.on('connect', ({ url: asked, headers }, socket) => {
    tunnels.push([asked, headers.authorization])
    socket.on('error', () => {})
    if (headers['proxy-authorization'] !== expected) return socket.end('HTTP/1.1 407 No\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    return socket.pipe(connect(target.port, '127.0.0.1').on('error', () => {})).pipe(socket)
  })
  const request = { proxy: url.replace('//', '//ann:p%40ss@'), tls: trust() }
  assert.equal(await send('http://u:p@a.invalid/a?b', request), 'a.invalid http://a.invalid/a?b')
  assert.equal(await send('https://u:p@api.invalid', request), `Basic ${btoa('u:p')},,false`)
  await send('https://api.invalid', request)
  assert.deepEqual(tunnels, [['api.invalid:443', undefined]])
  for (const host of ['other.invalid', '10.0.0.1'])
    await assert.rejects(send(`https://${host}`, request), /does not match certificate/)
  await send('https://other.invalid', { ...request, tls: { ...trust(), verifiesHostName: false } })
  for (const address of ['http://api.invalid', 'https://api.invalid']) {
    await assert.rejects(send(address, { ...request, proxy: url }), /the proxy 127.*\(407\)/)
    await assert.rejects(send(address, { proxy: 'u:p@127.0.0.1:1' }), /proxy 127.0.0.1:1 .*REFUSED/)
  }
})

test('an abort closes a tunnel that is not open yet', { timeout: 20_000 }, async (context) => {
  const { server, url: proxy } = await serve(context, tellPort)
  const stop = new AbortController()
  const sent = send('https://api.invalid', { proxy, signal: stop.signal })
  const [, socket] = await once(server, 'connect')
  stop.abort(new Error('enough'))
  await assert.rejects(sent, /^Error: enough$/)
  await socket.toArray()
})

test("the variables apply to our requests, and to those of a library's client", async (context) => {
  const { server, url } = await serve(context, (request, response) => response.end(request.url))
  server.on('connect', (_request, socket) => socket.end('HTTP/1.1 403 No\r\n\r\n'))
  context.mock.property(process, 'env', { HTTP_PROXY: url, HTTPS_PROXY: url })
  assert.equal(await send('http://s3.invalid/a'), 'http://s3.invalid/a')
  const { httpAgent, httpsAgent } = createLibraryAgents('http://s3.invalid')
  const [response] = await once(get('http://s3.invalid/a', { agent: httpAgent }), 'response')
  assert.equal(String(await response.toArray()), 'http://s3.invalid/a')
  assert.equal(response.headers.connection, 'close')
  const secure = getWithTls('https://sts.invalid', { agent: httpsAgent })
  await assert.rejects(once(secure, 'response'), /no tunnel to sts.invalid:443 \(403\)/)
})
