import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:https'
import { devNull } from 'node:os'
import { test } from 'node:test'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { Api } from './api.ts'

test("a watch joins the pieces of its events, and errors have the API server's status", async () => {
  const validity = { nowMs: Date.now(), days: 1 }
  const ca = await createCa({ subject: 'CN=ca', ...validity })
  const host = '127.0.0.1'
  const own = await issueCertificate(ca, { subject: 'CN=api', hosts: [host], ...validity })
  const events = '{"type":"ADDED","object":"ä"}\n{"type":"ERROR","object":{"code":410}}\n'
  await using server = createServer({ key: own.key, cert: own.certificate }, (request, reply) => {
    if (request.url?.includes('watch=true'))
      for (const byte of Buffer.from(events)) reply.write(Buffer.of(byte))
    else reply.writeHead(404).end(JSON.stringify({ message: request.headers['content-type'] }))
  })
  await once(server.listen(0, host), 'listening')
  const { port } = Object(server.address())
  const api = new Api({ host, port, ca: ca.certificate, tokenFile: devNull }, 'kafka')
  const seen: unknown[] = []
  const watching = api.watch('Pod', '', 30, ({ object }) => seen.push(object))
  await assert.rejects(watching, { status: 410 })
  assert.deepEqual(seen, ['ä'])
  assert.equal(await api.get('Pod', 'a'), undefined)
  await assert.rejects(api.patch('Pod', 'a', {}), { status: 404, message: /merge-patch/ })
})
