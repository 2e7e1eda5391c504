import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { describe, test } from 'node:test'

import type { Connection, ConnectionHandler, Listener, NetworkError } from '@samsa/ports'

import { createNodeNetwork } from './network.ts'
import type { ReadMode } from './network.ts'

interface Server {
  readonly port: number
  readonly listener: Listener
  readonly connections: Connection[]
}

const modes: ReadMode[] = ['shared', 'plain']

function serve(
  mode: ReadMode,
  handle: (connection: Connection) => ConnectionHandler,
): Promise<Server> {
  const network = createNodeNetwork(mode)
  const connections: Connection[] = []
  return new Promise((resolve, reject) => {
    const listener = network.listen(
      { host: '127.0.0.1', port: 0 },
      {
        listening: (port) => resolve({ port, listener, connections }),
        failed: reject,
        accepted(connection) {
          connections.push(connection)
          return handle(connection)
        },
      },
    )
  })
}

function closeListener(server: Server): Promise<void> {
  return new Promise((resolve) => server.listener.close(resolve))
}

function echo(connection: Connection): ConnectionHandler {
  return { data: (chunk) => void connection.write([Uint8Array.from(chunk)]), closed() {} }
}

for (const mode of modes) {
  describe(`network, ${mode} reads`, () => {
    test('a megabyte each way over several connections at once, checksums equal', async () => {
      const server = await serve(mode, echo)
      const client = createNodeNetwork()
      const one = (fill: number): Promise<void> =>
        new Promise((resolve, reject) => {
          const sent = Buffer.alloc(1 << 20, fill)
          const hash = createHash('sha256')
          let received = 0
          const connection = client.connect(
            { host: '127.0.0.1', port: server.port },
            {
              data(chunk) {
                hash.update(chunk)
                received += chunk.length
                if (received === sent.length) connection.end()
              },
              closed(error) {
                if (error !== undefined) return reject(error)
                assert.equal(hash.digest('hex'), createHash('sha256').update(sent).digest('hex'))
                resolve()
              },
            },
          )
          // Writes before the connection is open are kept.
          for (let at = 0; at < sent.length; at += 1000)
            connection.write([sent.subarray(at, at + 1000)])
        })
      await Promise.all([one(1), one(2), one(3), one(4)])
      await closeListener(server)
    })

    test('writes of one turn arrive in order and are released once', async () => {
      let released = 0
      const server = await serve(mode, (connection) => ({
        data() {
          for (let index = 0; index < 100; index += 1)
            connection.write([Buffer.from(`${index},`), Buffer.alloc(0)], () => (released += 1))
          connection.write([Buffer.alloc(300_000, 'x')], () => (released += 1))
          connection.end()
        },
        closed() {},
      }))
      const text = await new Promise<string>((resolve) => {
        let all = ''
        const connection = createNodeNetwork().connect(
          { host: '127.0.0.1', port: server.port },
          { data: (chunk) => (all += Buffer.from(chunk).toString()), closed: () => resolve(all) },
        )
        connection.write([Buffer.from('go')])
      })
      const expected = `${Array.from({ length: 100 }, (_, index) => `${index},`).join('')}${'x'.repeat(300_000)}`
      assert.equal(text, expected)
      assert.equal(released, 101)
      await closeListener(server)
    })

    test('with a slow reader write returns false, drained follows, and no bytes are lost', async () => {
      const total = 64 * 1024 * 1024
      const piece = Buffer.alloc(1024 * 1024, 7)
      let pushedBack = 0
      const server = await serve(mode, (connection) => {
        let left = total
        const more = (): void => {
          while (left > 0) {
            left -= piece.length
            if (!connection.write([piece])) {
              pushedBack += 1
              return
            }
          }
          connection.end()
        }
        return { data: more, drained: more, closed() {} }
      })
      const received = await new Promise<number>((resolve) => {
        let count = 0
        let paused = false
        const connection = createNodeNetwork().connect(
          { host: '127.0.0.1', port: server.port },
          {
            data(chunk) {
              count += chunk.length
              if (paused) return
              paused = true
              connection.pause()
              setTimeout(() => connection.resume(), 50)
            },
            closed: () => resolve(count),
          },
        )
        connection.write([Buffer.from('go')])
      })
      assert.equal(received, total)
      assert.ok(pushedBack > 0)
      await closeListener(server)
    })

    test("after the peer's end pending bytes are sent and the connection is closed without an error", async () => {
      const server = await serve(mode, echo)
      const outcome = await new Promise<{ text: string; error: NetworkError | undefined }>(
        (resolve) => {
          let text = ''
          createNodeNetwork().connect(
            { host: '127.0.0.1', port: server.port },
            {
              opened() {
                const [peer] = server.connections
                peer?.write([Buffer.from('bye')])
                peer?.end()
              },
              data: (chunk) => (text += Buffer.from(chunk).toString()),
              closed: (error) => resolve({ text, error }),
            },
          )
        },
      )
      // The connection may be open for the client before the server has accepted it.
      if (server.connections.length > 0)
        assert.deepEqual(outcome, { text: 'bye', error: undefined })
      await closeListener(server)
    })

    test('a paused connection gets no data until it is resumed', async () => {
      let deliver: (() => void) | undefined
      const chunks: string[] = []
      let early = -1
      const arrived = new Promise<void>((resolve) => (deliver = resolve))
      const server = await serve(mode, (connection) => {
        connection.pause()
        setTimeout(() => {
          early = chunks.length
          connection.resume()
        }, 30)
        return {
          data(chunk) {
            chunks.push(Buffer.from(chunk).toString())
            deliver?.()
          },
          closed() {},
        }
      })
      const connection = createNodeNetwork().connect(
        { host: '127.0.0.1', port: server.port },
        { data() {}, closed() {} },
      )
      connection.write([Buffer.from('early')])
      await arrived
      assert.deepEqual([early, chunks], [0, ['early']])
      connection.destroy()
      await closeListener(server)
    })

    test('connections have plain addresses and the real ports, and stay open after the listener is closed', async () => {
      let serverSideClosed = (): void => {}
      const closed = new Promise<void>((resolve) => (serverSideClosed = resolve))
      const server = await serve(mode, (connection) => ({
        ...echo(connection),
        closed: serverSideClosed,
      }))
      const responses: string[] = []
      let responded = (): void => {}
      const connection = createNodeNetwork().connect(
        { host: '127.0.0.1', port: server.port },
        {
          data(chunk) {
            responses.push(Buffer.from(chunk).toString())
            responded()
          },
          closed() {},
        },
      )
      const say = (text: string): Promise<void> =>
        new Promise((resolve) => {
          responded = resolve
          connection.write([Buffer.from(text)])
        })
      await say('hello')
      const [accepted] = server.connections
      assert.equal(accepted?.remoteHost, '127.0.0.1')
      assert.equal(accepted?.localPort, server.port)
      assert.equal(accepted?.remotePort, connection.localPort)
      await closeListener(server)
      await say('still here')
      assert.deepEqual(responses, ['hello', 'still here'])
      connection.destroy()
      await closed
    })
  })
}

test('a refused connection has the error ECONNREFUSED', async () => {
  const server = await serve('shared', echo)
  await closeListener(server)
  const error = await new Promise<NetworkError | undefined>((resolve) => {
    createNodeNetwork().connect(
      { host: '127.0.0.1', port: server.port },
      { data() {}, closed: resolve },
    )
  })
  assert.equal(error?.code, 'ECONNREFUSED')
})

test('a port in use has the error EADDRINUSE', async () => {
  const server = await serve('shared', echo)
  const code = await new Promise<string>((resolve, reject) => {
    const handlers = {
      listening: reject,
      failed: (error: NetworkError) => resolve(error.code),
      accepted: echo,
    }
    createNodeNetwork().listen({ host: '127.0.0.1', port: server.port }, handlers)
  })
  assert.equal(code, 'EADDRINUSE')
  await closeListener(server)
})

test('a read goes to the target of the handler, and the next one to the shared buffer again', async () => {
  const target = new Uint8Array(3)
  const chunks: [string, boolean][] = []
  const done = Promise.withResolvers<void>()
  const server = await serve('shared', (connection) => ({
    data(chunk) {
      if (chunks.push([Buffer.from(chunk).toString(), chunk.buffer === target.buffer]) === 1)
        connection.write([Uint8Array.of(0)])
    },
    readTarget: () => (chunks.length === 1 ? target : undefined),
    closed: () => done.resolve(),
  }))
  const socket = connect(server.port, '127.0.0.1')
  socket.once('data', () => socket.end('bcdef')).write('a')
  await done.promise
  await closeListener(server)
  assert.deepEqual(chunks, [
    ['a', false],
    ['bcd', true],
    ['ef', false],
  ])
})

test('last writes are sent at once and in order, until the peer is too slow; `drained` follows', async () => {
  const [congested, drained] = [Promise.withResolvers<number>(), Promise.withResolvers<number>()]
  const server = await serve('shared', (connection) => ({
    data() {
      connection.write([Uint8Array.of(0)], undefined, true)
      const waitingBytes = connection.pendingBytes
      // This one waits for the end of the turn, so the next must not overtake it.
      connection.write([Uint8Array.of(1)])
      connection.write([Uint8Array.of(2)], undefined, true)
      setImmediate(() => {
        const keepsUp = connection.write([Buffer.alloc(32 << 20, 3)], undefined, true)
        congested.resolve(keepsUp ? -1 : waitingBytes)
      })
    },
    drained() {
      drained.resolve(connection.pendingBytes)
      connection.end()
    },
    closed() {},
  }))
  const socket = connect(server.port, '127.0.0.1')
  socket.write('a')
  assert.equal(await congested.promise, 0)
  const received = Buffer.concat(await socket.toArray())
  await closeListener(server)
  assert.equal(await drained.promise, 0)
  assert.deepEqual([received.length, ...received.subarray(0, 4)], [3 + (32 << 20), 0, 1, 2, 3])
})

test('`pendingBytes` falls while a slow peer reads one large write', async () => {
  const server = await serve('shared', (connection) => ({
    data: () => connection.write([Buffer.alloc(64 << 20)]),
    closed() {},
  }))
  const socket = connect(server.port, '127.0.0.1')
  socket.write('a')
  let received = 0
  for await (const chunk of socket.iterator({ destroyOnReturn: false }))
    if ((received += chunk.length) >= 16 << 20) break
  const pendingBytes = server.connections[0]?.pendingBytes ?? 0
  socket.destroy()
  await closeListener(server)
  assert.ok(pendingBytes > 0 && pendingBytes <= 48 << 20, `${pendingBytes} bytes are pending`)
})

test('the memory of a last write is released', async () => {
  let releases = 0
  const server = await serve('shared', (connection) => ({
    data() {
      connection.write([Uint8Array.of(1)], () => releases++, true)
      connection.end()
    },
    closed() {},
  }))
  const socket = connect(server.port, '127.0.0.1')
  socket.write('a')
  await socket.toArray()
  await closeListener(server)
  assert.equal(releases, 1)
})

test(
  'the kernel probes an idle outgoing connection within seconds',
  { skip: process.platform !== 'linux' },
  async () => {
    const server = await serve('shared', echo)
    const opened = Promise.withResolvers<void>()
    const connection = createNodeNetwork().connect(
      { host: '127.0.0.1', port: server.port },
      { opened: opened.resolve, data() {}, closed() {} },
    )
    await opened.promise
    const [local, remote] = [connection.localPort, server.port].map((port) =>
      port.toString(16).toUpperCase().padStart(4, '0'),
    )
    // Timer 2 is keep-alive, and its time is in hundredths of a second (proc_net(5)).
    const [, left = ''] =
      new RegExp(`:${local} \\w+:${remote} 01 \\S+ 02:(\\w+)`).exec(
        readFileSync('/proc/net/tcp', 'utf8'),
      ) ?? []
    connection.destroy()
    await closeListener(server)
    assert.ok(Number.parseInt(left, 16) <= 1000, left)
  },
)

test('a host name is looked up', async () => {
  const addresses = await new Promise<readonly string[]>((found) =>
    createNodeNetwork().lookUp?.('localhost', found),
  )
  assert.ok(addresses.includes('127.0.0.1'), addresses.join())
})

test('the end of a write tells whether its bytes were dropped', async () => {
  const server = await serve('shared', (accepted) => ({
    data: () => accepted.pause(),
    closed() {},
  }))
  const connection = createNodeNetwork().connect(
    { host: '127.0.0.1', port: server.port },
    { data() {}, closed() {} },
  )
  const write = (bytes: number): Promise<unknown> =>
    new Promise((resolve) => connection.write([Buffer.alloc(bytes)], resolve))
  const taken = await write(1)
  const unfinished = [write(64 << 20), write(1)]
  connection.destroy()
  const outcomes = [taken, ...(await Promise.all(unfinished)), await write(1)]
  for (const accepted of server.connections) accepted.destroy()
  await closeListener(server)
  assert.deepEqual(outcomes, [false, true, true, true])
})
