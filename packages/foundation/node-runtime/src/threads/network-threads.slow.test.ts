// tls/tls.test.ts also runs in a thread. These are the tests of what only threads have.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect as connectPlain } from 'node:net'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { after, test as nodeTest } from 'node:test'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from 'node:tls'
import type { Worker } from 'node:worker_threads'

import type { Connection, ListenAddress, NetworkError } from '@samsa/ports'
import { until } from '@samsa/waits'

import { createCa, issueCertificate } from '../certificates.ts'
import { createLogging } from '../logging/logging.ts'
import { createNodeNetwork } from '../network.ts'
import { NetworkThreads } from './network-threads.ts'
import { ThreadConnection } from './thread-connection.ts'

const test = process.platform === 'win32' ? nodeTest.skip : nodeTest
const MIB = 1024 * 1024
const period = { nowMs: Date.now(), days: 1 }
const ca = await createCa({ subject: 'CN=authority', ...period })
/** Most tests share a thread, because its start takes longer than they do. */
const sharedThreads = new NetworkThreads()
after(() => sharedThreads.close())

async function newContext(subject: string) {
  const issued = await issueCertificate(ca, { subject, hosts: ['127.0.0.1'], ...period })
  const bytes = Buffer.from(issued.key + issued.certificate)
  return createNodeNetwork().tlsContext({ keystore: { name: 'test', bytes } })
}

/** The server's side of a connection. */
interface Accepted {
  readonly connection: Connection
  readonly received: Buffer[]
  isOpen: boolean
  drains: number
  readonly closed: Promise<NetworkError | undefined>
}

async function listen(t: TestContext, threads = sharedThreads, more: Partial<ListenAddress> = {}) {
  const errors: string[] = []
  const logger = createLogging({ level: 'OFF' }).logger('test')
  t.mock.method(logger, 'error', (message: string) => errors.push(message))
  const server = {
    errors,
    policy: { count: 1, isAlways: true, logger },
    context: await newContext('CN=first'),
    accepted: [] as Accepted[],
    descriptors: 0,
    isRejecting: false,
  }
  const bound = Promise.withResolvers<number>()
  const address = { host: '127.0.0.1', port: 0, tls: () => server.context, ...more }
  const listener = createNodeNetwork('shared', threads).listen(
    { ...address, threads: () => server.policy },
    {
      listening: bound.resolve,
      failed: bound.reject,
      admit: () => (server.descriptors++, () => server.descriptors--),
      accepted(connection) {
        const { promise: closed, resolve } = Promise.withResolvers<NetworkError | undefined>()
        const own: Accepted = {
          connection,
          received: [],
          isOpen: false,
          drains: 0,
          closed,
        }
        server.accepted.push(own)
        if (server.isRejecting) connection.destroy()
        return {
          opened: () => (own.isOpen = true),
          data: (chunk) => own.received.push(Buffer.from(chunk)),
          drained: () => own.drains++,
          closed: resolve,
        }
      },
    },
  )
  t.after(() => listener.close(() => {}))
  if (threads !== sharedThreads) t.after(() => threads.close())
  const port = await bound.promise

  async function accept<Client extends Socket>(client: Client) {
    const index = server.accepted.length
    client.on('error', () => {})
    t.after(() => client.destroy())
    await until(() => server.accepted[index]?.isOpen === true)
    const own = server.accepted[index]
    assert.ok(own !== undefined)
    return Object.assign(own, { client, isInThread: own.connection instanceof ThreadConnection })
  }
  const open = (options = {}) =>
    accept(connect({ host: '127.0.0.1', port, ca: ca.certificate, ...options }))
  return Object.assign(server, { port, accept, open })
}

test('threads start for connections under load, up to their count', async (t) => {
  const workers: Worker[] = []
  const collect = (worker: Worker): number => workers.push(worker)
  process.on('worker', collect)
  t.after(() => process.off('worker', collect))
  const server = await listen(t, new NetworkThreads())
  server.policy.isAlways = false
  const early = await server.open()
  assert.equal(early.isInThread, false)
  assert.equal(workers.length, 0)
  // Counted when it is written, so the speed of the machine does not matter.
  early.connection.write([Buffer.alloc(16 * MIB)])
  const [second, third] = [await server.open(), await server.open()]
  assert.deepEqual([second.isInThread, third.isInThread], [true, true])
  assert.equal(workers.length, 1)
  server.policy.count = 0
  assert.equal((await server.open()).isInThread, false)
  second.connection.write([Buffer.from('still served')])
  await once(second.client, 'data')
})

test('a Node that cannot move sockets keeps TLS on the loop, and says so', async (t) => {
  const { getOwnPropertySymbols } = Object
  t.mock.method(Object, 'getOwnPropertySymbols', (owner: object) =>
    getOwnPropertySymbols(owner).filter(({ description }) => !description?.includes('transfer')),
  )
  const server = await listen(t, new NetworkThreads())
  const { mock } = t.mock.method(server.policy.logger, 'warn')
  assert.equal((await server.open()).isInThread, false)
  assert.match(String(mock.calls[0]?.arguments[0]), /stays on the event loop/)
})

test('busy connections that could have had a thread are reported once', (t) => {
  const logger = createLogging({ level: 'OFF' }).logger('test')
  const { mock } = t.mock.method(logger, 'warn')
  const threads = new NetworkThreads()
  const warningsAfter = (mib: number, count: number): number => {
    threads.countOnLoop(mib * MIB, { count, isAlways: false, logger })
    return mock.callCount()
  }
  const warnings = [warningsAfter(128, 0), warningsAfter(64, 1), warningsAfter(128, 1)]
  assert.deepEqual([...warnings, warningsAfter(128, 1)], [0, 0, 1, 1])
  assert.match(String(mock.calls[0]?.arguments[0]), /network\.threads\.mode=always/)
})

for (const [count, windowMib, mostMib] of [
  [1, 2, 2.5],
  [14, 16, 20],
] as const)
  test(`${count} paused connections hold at most ${mostMib} MiB, and lose nothing`, async (t) => {
    const server = await listen(t)
    const { mock } = t.mock.method(ThreadConnection.prototype, 'receive')
    const heldMib = (): number =>
      mock.calls
        .map(({ arguments: [event] }) => (event[0] === 'bytes' ? event[2].buffer.byteLength : 0))
        .reduce((sum, size) => sum + size / MIB, 0)
    const bytes = randomBytes(3 * MIB)
    for (let index = 0; index < count; index++) {
      const { connection, client } = await server.open()
      connection.pause()
      client.resume().end(bytes)
    }
    await until(() => heldMib() >= windowMib - 0.5)
    for (let before = 0; heldMib() !== before; await sleep(100)) before = heldMib()
    assert.ok(heldMib() <= mostMib, `${heldMib()} MiB are held`)
    for (const { connection, closed, received } of server.accepted) {
      assert.deepEqual(received, [])
      connection.resume()
      await closed
      assert.ok(Buffer.concat(received).equals(bytes))
    }
  })

test('the end of a paused connection comes after its bytes', async (t) => {
  const server = await listen(t)
  const own = await server.open()
  own.connection.pause()
  own.client.resume().end('last words')
  await until(() => server.descriptors === 0)
  own.connection.resume()
  await own.closed
  assert.equal(String(own.received), 'last words')
})

test('a write is pending until a slow peer takes it, and `end` sends it first', async (t) => {
  const own = await (await listen(t)).open()
  const bytes = randomBytes(24 * MIB)
  const releases: unknown[] = []
  assert.equal(
    own.connection.write([bytes], (isDropped) => releases.push(isDropped)),
    false,
  )
  await sleep(100)
  assert.deepEqual([releases, own.drains, own.connection.pendingBytes > 0], [[], 0, true])
  const received = buffer(own.client)
  await until(() => own.drains === 1)
  own.connection.write([Buffer.from('end')])
  own.connection.end()
  assert.ok((await received).equals(Buffer.concat([bytes, Buffer.from('end')])))
  assert.deepEqual(releases, [false])
})

test('`pendingBytes` falls while a slow peer reads one large write', async (t) => {
  const own = await (await listen(t)).open()
  const releases: unknown[] = []
  own.connection.write([Buffer.alloc(64 * MIB)], (isDropped) => releases.push(isDropped))
  let received = 0
  for await (const chunk of own.client.iterator({ destroyOnReturn: false }))
    if ((received += chunk.length) >= 16 * MIB) break
  await until(() => own.connection.pendingBytes < 49 * MIB)
  assert.deepEqual(releases, [])
})

test('a peer that leaves unread writes closes even a paused connection', async (t) => {
  const server = await listen(t)
  // Before, while and after the thread gets the write.
  for (const delayMs of [1, 2, 4, 6, 9, 12, 100]) {
    const own = await server.open()
    const releases: unknown[] = []
    own.connection.pause()
    own.connection.write([Buffer.alloc(24 * MIB)], (isDropped) => releases.push(isDropped))
    own.client.write('held')
    await sleep(delayMs)
    own.client.destroy()
    await own.closed
    assert.deepEqual(releases, [true])
  }
})

test('a thread resumes sessions of the loop, and gets new certificates', async (t) => {
  const server = await listen(t)
  server.policy.count = 0
  const onLoop = connect({ host: '127.0.0.1', port: server.port, ca: ca.certificate }).resume()
  const [[session]] = await Promise.all([once(onLoop, 'session'), server.accept(onLoop)])
  server.policy.count = 1
  const resumed = await server.open({ session })
  assert.deepEqual([resumed.isInThread, resumed.connection.tls?.isResumed], [true, true])
  server.context = await newContext('CN=second')
  const renewed = await server.open({ session })
  assert.equal(renewed.connection.tls?.isResumed, false)
  assert.equal(renewed.client.getPeerCertificate().subject.CN, 'second')
})

test('plaintext can be allowed, and a rejection frees the descriptor', async (t) => {
  const server = await listen(t, sharedThreads, { allowsPlaintext: true })
  const plain = connectPlain(server.port, '127.0.0.1').end('GET /')
  const own = await server.accept(plain.resume())
  await own.closed
  assert.deepEqual(
    [own.isInThread, own.connection.tls, String(own.received)],
    [true, undefined, 'GET /'],
  )
  server.isRejecting = true
  await once(connectPlain(server.port, '127.0.0.1'), 'close')
  await server.accepted[1]?.closed
  assert.equal(server.descriptors, 0)
})

test('a thread that dies closes its connections, also those on their way to it', async (t) => {
  const server = await listen(t, new NetworkThreads())
  const [[worker], own] = await Promise.all([once(process, 'worker'), server.open()])
  const releases: unknown[] = []
  own.connection.write([Buffer.alloc(24 * MIB)], (isDropped) => releases.push(isDropped))
  const late = connectPlain(server.port, '127.0.0.1').on('error', () => {})
  const ends = [own.client, late].map(
    (client) => new Promise((resolve) => client.on('close', resolve)),
  )
  await worker.terminate()
  assert.equal((await own.closed)?.code, 'ECONNABORTED')
  assert.deepEqual(releases, [true])
  assert.deepEqual(server.errors, ['A network thread has failed, and its connections are closed'])
  own.client.resume()
  // If the thread had ended first, the event loop has this one.
  late.end()
  await Promise.all(ends)
  await until(() => server.descriptors === 0)
  assert.equal((await server.open()).isInThread, false, 'no thread starts for a while')
})
