import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { TransactionLimit } from './transaction-limit.ts'

const { clock } = createNodeWorld()
const begin = async (): Promise<string> => 'begun'

test('a wait that times out names the option, and takes no place', async () => {
  const limit = new TransactionLimit(clock, 1, 1)
  const end = Promise.withResolvers<void>()
  const open = limit.run(() => end.promise)
  await assert.rejects(limit.run(begin), {
    name: 'KafkaTimeoutError',
    message: /maxOpenTransactions/,
  })
  end.resolve()
  await open
  assert.equal(await limit.run(begin), 'begun')
})

test('a close ends the waits', async () => {
  const limit = new TransactionLimit(clock, 1, 1)
  void limit.run(() => new Promise(() => undefined))
  const waiting = limit.run(begin)
  limit.close()
  assert.equal(await waiting, 'begun')
})
