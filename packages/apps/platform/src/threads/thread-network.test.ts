import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import type { AddressInfo, Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { MessageChannel } from 'node:worker_threads'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Connection } from '@samsa/ports'
import { linkThread } from './thread-link.ts'
import { BorrowedSockets, LentSockets } from './thread-network.ts'
import type { SocketEvents, SocketMethods } from './thread-network.ts'
import { PartsInUse, WriteBatches } from './write-batches.ts'
import type { CrossingWrite } from './write-batches.ts'

test('a large buffer for many connections crosses once, between their own bytes', () => {
  const crossed: CrossingWrite[] = []
  const batches = new WriteBatches((writes) => crossed.push(...structuredClone(writes)))
  const shared = Buffer.alloc(5000, 'x')
  for (const id of [1, 2]) batches.add(id, [Buffer.from('<'), Buffer.from(`${id}`), shared])
  batches.flush()
  assert.deepEqual(
    crossed.map(([, parts]) => String(Buffer.concat(parts))),
    [`<1${String(shared)}`, `<2${String(shared)}`],
  )
  assert.equal(crossed[0]?.[1][1], crossed[1]?.[1][1])
})

test('a part is freed after its last write, unless a write of it was dropped', () => {
  const [own, shared, dropped] = [Uint8Array.of(1), Uint8Array.of(2), Uint8Array.of(3)]
  const writes = [[own, shared], [dropped], [shared, dropped]]
  const inUse = new PartsInUse(writes.map((parts, id) => [id, parts]))
  const freed = writes.map((parts, id) => {
    inUse.release(parts, id !== 1)
    return [own, shared, dropped].map(({ buffer }) => buffer.detached)
  })
  assert.deepEqual(freed, [
    [true, false, false],
    [true, false, false],
    [true, true, false],
  ])
})

test('a peer that does not read holds up no other, and each write is released once', async (t) => {
  const { network } = createNodeWorld()
  const { port1, port2 } = new MessageChannel()
  t.after(() => port1.close())
  const [main, worker] = [linkThread<SocketEvents>(port1), linkThread<SocketMethods>(port2)]
  const borrowed = new BorrowedSockets(worker)
  main.serve(new LentSockets(main, { http: network, brokers: network }).methods)
  worker.serve(borrowed.events(() => assert.fail()))
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const open = async (): Promise<[Connection, Socket]> => {
    const [accepted, opened] = [once(server, 'connection'), Promise.withResolvers<void>()]
    const handler = { opened: opened.resolve, data() {}, closed() {} }
    const connection = borrowed.connector('http')(address, handler)
    await opened.promise
    return [connection, (await accepted)[0]]
  }
  const write = (connection: Connection, bytes: Buffer): Promise<boolean | undefined> =>
    new Promise((released) => connection.write([bytes], released))
  const [[slow, slowPeer], [fast, fastPeer]] = [await open(), await open()]

  const stuck = write(slow, Buffer.alloc(32_000_000))
  assert.equal(await write(fast, Buffer.from('first ')), false)
  fast.write([Buffer.from('last')])
  fast.end()
  assert.equal(String(await buffer(fastPeer)), 'first last')
  assert.equal(slow.pendingBytes, 32_000_000)
  slowPeer.destroy()
  assert.equal(await stuck, true)
  assert.equal(await write(slow, Buffer.from('too late')), true)
  assert.equal(slow.pendingBytes, 0)
})
