import assert from 'node:assert/strict'
import { test } from 'node:test'
import { authenticate, pause, password, saslNodes } from './sasl-nodes.ts'

/** More than a listener reads at a time before their authentication. */
const CLIENTS = 40
const ALICE = password('PLAIN', 'alice')

test('all clients that have connected while a broker was starting log in when it is ready', async () => {
  const nodes = saslNodes({}, { 1: 'controller', 2: 'broker' })
  await nodes.ready()
  await nodes.client(async (connect, world) => {
    nodes.machine(1).pause()
    nodes.machine(2).kill()
    nodes.machine(2).start()
    await pause(world, 100)
    const logins = Array.from({ length: CLIENTS }, () => authenticate(connect(2), world, ALICE))
    await pause(world, 500)
    nodes.machine(1).resume()
    await assert.doesNotReject(Promise.all(logins))
  })
})

test('clients beyond max.connections log in only when others have left', async () => {
  const nodes = saslNodes({ 'listener.name.plaintext.max.connections': '5' })
  await nodes.ready()
  await nodes.client(async (connect, world) => {
    const mayLeave = Promise.withResolvers<void>()
    let served = 0
    const visits = Array.from({ length: CLIENTS }, async () => {
      const rpc = await authenticate(connect(1), world, ALICE)
      served++
      await mayLeave.promise
      rpc.close()
    })
    await pause(world, 2000)
    assert.equal(served, 5)
    mayLeave.resolve()
    await Promise.all(visits)
  })
})
