import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { unsecuredToken } from '@samsa/auth'
import { startKafka } from '@samsa/testing'
import { firstValueFrom } from 'rxjs'
import { SamsaClientKafka, SamsaServerKafka } from '../src/index.ts'

test('the transport waits for its token provider', { timeout: 90_000 }, async () => {
  await using broker = await startKafka({
    topics: ['sold'],
    listeners: { LOGIN: 0 },
    config: {
      'listener.security.protocol.map':
        'LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.login.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
      'connections.max.reauth.ms': 3000,
    },
  })
  let isDown = false
  const oauthBearerProvider = async () => {
    if (isDown) throw new Error('503')
    return { value: unsecuredToken(new Map([['unsecuredLoginStringClaim_sub', 'a']]), Date.now()) }
  }
  const sasl = { mechanism: 'oauthbearer', oauthBearerProvider } as const
  const options = {
    client: { brokers: [broker.bootstrapServersOf('LOGIN')], logLevel: 0, sasl },
    subscribe: { fromBeginning: true },
  }
  const [server, client] = [new SamsaServerKafka(options), new SamsaClientKafka(options)]
  await using cleanup = new AsyncDisposableStack()
  for (const transport of [server, client]) cleanup.defer(() => transport.close())
  const sold = Promise.withResolvers<unknown>()
  server.addHandler('sold', async (order) => sold.resolve(order), true)
  await Promise.all([server.listen(assert.ifError), client.connect()])
  isDown = true
  await sleep(3000)
  await Promise.all([
    firstValueFrom(client.emit('sold', { id: 1 })),
    sleep(3000).then(() => (isDown = false)),
  ])
  assert.deepEqual(await sold.promise, { id: 1 })
})

test('a client connects again after its first attempt has failed', async (t) => {
  await using broker = await startKafka({ topics: ['sold'] })
  const client = new SamsaClientKafka({
    client: { brokers: [broker.bootstrapServers], logLevel: 0, retry: { retries: 2 } },
  })
  t.after(() => client.close())
  await broker.stop()
  await assert.rejects(firstValueFrom(client.emit('sold', 1)), /Connection error/)
  await broker.start()
  await firstValueFrom(client.emit('sold', 2))
})

test('close ends an event that would wait for ever', { timeout: 90_000 }, async () => {
  const client = new SamsaClientKafka({
    client: { brokers: ['127.0.0.1:1'], logLevel: 0, retry: { retries: Infinity } },
  })
  await Promise.all([
    assert.rejects(firstValueFrom(client.emit('sold', 1)), /disconnect/),
    client.close(),
  ])
})
