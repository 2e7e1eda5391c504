import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer, Socket } from 'node:net'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'

import { descriptorOf, readDecrypted, withSharedRead } from './read-buffer.ts'

const noTarget = () => undefined

test('this Node has the private names that let an accepted socket share a buffer', async () => {
  await using server = createServer({ pauseOnConnect: true })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  connect((server.address() as AddressInfo).port, '127.0.0.1').end()
  const [accepted] = await once(server, 'connection')
  const socket = withSharedRead(accepted, () => {}, noTarget)
  const symbols = Object.getOwnPropertySymbols(socket).map(({ description }) => description)
  const hasDescriptor = descriptorOf(socket) >= 0
  socket.destroy()
  assert.notEqual(socket, accepted)
  assert.ok(symbols.includes('kBuffer') && symbols.includes('kBufferCb'))
  assert.equal(hasDescriptor, process.platform !== 'win32')
})

test('a socket without a handle delivers its bytes as events', async () => {
  for (const read of [withSharedRead, readDecrypted]) {
    const socket = new Socket()
    const { promise, resolve } = Promise.withResolvers<Uint8Array>()
    read(socket, resolve, noTarget)
    socket.push('bytes')
    assert.equal(String(await promise), 'bytes')
    assert.equal(descriptorOf(socket), -1)
  }
})
