import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { after, test } from 'node:test'
import { createServer } from 'node:tls'
import type { ConnectionOptions } from 'node:tls'
import { createCa, issueCertificate } from '../certificates.ts'
import { createNodeNetwork } from '../network.ts'

const validity = { nowMs: Date.now(), days: 1 }
const authority = await createCa({ subject: 'CN=ca', ...validity })
const ca = authority.certificate
const { certificate, key } = await issueCertificate(authority, {
  subject: 'CN=broker',
  hosts: ['broker'],
  ...validity,
})
const server = createServer({ cert: certificate, key }, (socket) =>
  socket.resume().on('error', () => {}),
)
await once(server.listen(0, '127.0.0.1'), 'listening')
after(() => server.close())

function connect(nodeOptions: ConnectionOptions) {
  const network = createNodeNetwork()
  const { port } = server.address() as AddressInfo
  const { promise: outcome, resolve } = Promise.withResolvers<string>()
  const connection = network.connect(
    { host: '127.0.0.1', port, tls: network.tlsContext({ nodeOptions }), onThread() {} },
    { opened: () => resolve('opened'), data() {}, closed: (error) => resolve(String(error)) },
  )
  return { outcome, [Symbol.dispose]: () => connection.destroy() }
}

test('a connection in the thread verifies its server', async () => {
  const outcomes: [ConnectionOptions, RegExp][] = [
    [{ ca, servername: 'broker' }, /opened/],
    [{ servername: 'broker' }, /unable to verify/],
    [{ ca }, /does not match/],
    [{ ca, checkServerIdentity: () => undefined }, /opened/],
    [
      { ca, checkServerIdentity: (_, { subject }) => new Error(`not ${String(subject.CN)}`) },
      /not broker/,
    ],
    [{ rejectUnauthorized: false }, /opened/],
  ]
  for (const [options, expected] of outcomes) {
    using connection = connect(options)
    assert.match(await connection.outcome, expected)
  }
})

test(
  'a socket closes with its connection, and the thread with the last one',
  { timeout: 60_000 },
  async () => {
    const started = once(process, 'worker')
    const first = connect({ ca, servername: 'broker' })
    const [[worker], [socket]] = await Promise.all([started, once(server, 'secureConnection')])
    const second = connect({ ca, servername: 'broker' })
    first[Symbol.dispose]()
    await new Promise((resolve) => socket.on('close', resolve))
    assert.equal(await second.outcome, 'opened')
    second[Symbol.dispose]()
    await once(worker, 'exit')
  },
)
