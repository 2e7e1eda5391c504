import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Logger } from '@nestjs/common'
import { startKafka } from '@samsa/testing'
import { SamsaServerKafka } from '../src/index.ts'

Logger.overrideLogger(false)

/** A server whose brokers refuse connections until it has warned. */
function lateServer(address: string, retry: { readonly retries?: number } = {}) {
  const warned = Promise.withResolvers<void>()
  let brokers = ['127.0.0.1:1']
  const client = { brokers: () => brokers, logLevel: 0, retry: { initialRetryTime: 10, ...retry } }
  const server = new SamsaServerKafka({ client })
  const warn = (): void => {
    brokers = [address]
    warned.resolve()
  }
  Object.assign(server, { logger: { warn, error() {} } })
  const outcome = new Promise((resolve) => void server.listen(resolve))
  return { server, outcome, warned: warned.promise, [Symbol.asyncDispose]: () => server.close() }
}

test('the server starts when the cluster is back, after the retries of kafkajs', async () => {
  await using broker = await startKafka()
  await using late = lateServer(broker.bootstrapServers)
  assert.equal(await late.outcome, undefined)
})

test('the start of the server obeys `retries`, and ends when the server is closed', async () => {
  await using limited = lateServer('127.0.0.1:1', { retries: 1 })
  assert.match(String(await limited.outcome), /KafkaJS/)
  const closed = lateServer('127.0.0.1:1')
  await Promise.race([closed.warned, closed.outcome])
  await closed.server.close()
  assert.match(String(await closed.outcome), /closed before it had started/)
})
