import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Controller } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import {
  ClientKafka,
  ClientProxyFactory,
  EventPattern,
  MessagePattern,
  RpcException,
  ServerKafka,
} from '@nestjs/microservices'
import { Kafka } from '@samsa/kafkajs'
import { startKafka } from '@samsa/testing'
import { firstValueFrom, of, toArray } from 'rxjs'
import { SamsaClientKafka, SamsaServerKafka } from '../src/index.ts'
import { divide } from '../src/transport/reply-assigner.ts'
import { decorate, buildModule } from './decorate.ts'

for (const [Server, Client] of [
  [SamsaServerKafka, ClientKafka],
  [ServerKafka, SamsaClientKafka],
] as const) {
  test(`${Server.name} serves ${Client.name}: events, streams of replies and errors`, async () => {
    const sold = Promise.withResolvers<unknown>()
    class Shop {
      prices(article: string): unknown {
        if (article === 'none') throw new RpcException('no such article')
        return of({ article, cents: 1 }, { article, cents: 2 })
      }
      sold(order: unknown): void {
        sold.resolve(order)
      }
    }
    decorate(Shop, 'prices', MessagePattern('prices'))
    decorate(Shop, 'sold', EventPattern('sold'))
    Controller()(Shop)
    await using broker = await startKafka({ topics: ['prices', 'prices.reply', 'sold', '_state'] })
    const options = {
      client: { brokers: [broker.bootstrapServers], logLevel: 0 },
      consumer: { groupId: 'g', maxWaitTimeInMs: 20 },
      subscribe: { fromBeginning: true },
    }
    const [strategy, client] = [new Server(options), new Client(options)]
    const app = await NestFactory.createMicroservice(buildModule({ controllers: [Shop] }), {
      strategy,
      logger: false,
      abortOnError: false,
    })
    try {
      client.subscribeToResponseOf('prices')
      await Promise.all([app.listen(), client.connect()])
      assert.deepEqual(
        [strategy.unwrap<unknown[]>()[0] instanceof Kafka, client.unwrap() instanceof Kafka],
        [Server === SamsaServerKafka, Client === SamsaClientKafka],
      )
      if (Server === SamsaServerKafka)
        await broker.produce('prices', {
          value: 'lamp',
          headers: { kafka_correlationId: 'a', kafka_replyTopic: '_state' },
        })
      assert.deepEqual(await firstValueFrom(client.send('prices', 'lamp').pipe(toArray())), [
        { article: 'lamp', cents: 1 },
        { article: 'lamp', cents: 2 },
      ])
      await assert.rejects(firstValueFrom(client.send('prices', 'none')), {
        message: 'no such article',
      })
      await firstValueFrom(client.emit('sold', { id: 1 }))
      assert.deepEqual(await sold.promise, { id: 1 })
      assert.deepEqual(await broker.records('_state'), [])
    } finally {
      await Promise.all([app.close(), client.close()])
    }
  })
}

test('a second server joins during a backlog, and no event is repeated', async () => {
  const events = Array.from({ length: 200 }, (_, id) => `event ${id}`)
  const seen: string[] = []
  const started = Promise.withResolvers<void>()
  let isSlow = true
  class Shop {
    async sold(event: string): Promise<void> {
      seen.push(event)
      started.resolve()
      if (isSlow) await sleep(30)
    }
  }
  decorate(Shop, 'sold', EventPattern('sold'))
  Controller()(Shop)
  await using broker = await startKafka({ topics: ['sold'] })
  await using apps = new AsyncDisposableStack()
  await broker.produce('sold', events)
  for (let count = 0; count < 2; count++) {
    const strategy = new SamsaServerKafka({
      client: { brokers: [broker.bootstrapServers], logLevel: 0 },
      consumer: { groupId: 'g', maxWaitTimeInMs: 20, heartbeatInterval: 20 },
      subscribe: { fromBeginning: true },
    })
    const app = await NestFactory.createMicroservice(buildModule({ controllers: [Shop] }), {
      strategy,
      logger: false,
      abortOnError: false,
    })
    apps.defer(() => app.close())
    await Promise.all([app.listen(), started.promise])
  }
  isSlow = false
  assert.ok(seen.length < events.length)
  await broker.groups.caughtUp('g-server', 'sold')
  assert.deepEqual(seen, events)
})

test('Nest accepts the client as customClass', () => {
  assert.ok(
    ClientProxyFactory.create({ customClass: SamsaClientKafka, options: {} }) instanceof
      ClientKafka,
  )
})

test('a client keeps its reply partition, and a new one gets a partition before any gets a second', () => {
  assert.deepEqual(divide([0, 1, 2], [undefined, 2, 0]), [[1], [2], [0]])
  assert.deepEqual(divide([0, 1, 2, 3], [0, 0, 9]), [[0, 3], [1], [2]])
  assert.deepEqual(divide([0], [undefined, 0]), [[], [0]])
})

test('close waits for events that nobody has awaited, also before the client has connected', async () => {
  await using broker = await startKafka({ topics: ['single', 'batch'] })
  const client = new SamsaClientKafka({
    client: { brokers: [broker.bootstrapServers], logLevel: 0 },
    producerOnlyMode: true,
  })
  client.emit('single', 'a')
  client.emit('single', undefined)
  await client.close()
  assert.equal((await broker.records('single')).length, 1)
  client.emitBatch('batch', { messages: ['b', 'c'] })
  await client.close()
  assert.equal((await broker.records('batch')).length, 2)
})

test("a reply has the bytes of its request's id, in the partition that Spring names", async (t) => {
  const broker = await startKafka({ topics: ['prices', { name: 'replies', partitions: 9 }] })
  const server = new SamsaServerKafka({
    client: { brokers: [broker.bootstrapServers], logLevel: 0 },
    subscribe: { fromBeginning: true },
  })
  t.after(() => server.close().then(() => broker.close()))
  server.addHandler('prices', async () => '12')
  await server.listen(() => undefined)
  const ids = [Buffer.of(0xff, 0x80), Buffer.of(0, 1), Buffer.from('hex:00'), Buffer.from('[ 1]')]
  const address = { kafka_replyTopic: 'replies', kafka_replyPartition: Buffer.of(0, 0, 0, 7) }
  await broker.produce(
    'prices',
    ids.map((id) => ({ value: 'tea', headers: { ...address, kafka_correlationId: id } })),
  )
  const replies = await broker.records('replies', { atLeast: ids.length })
  assert.deepEqual(new Set(replies.map(({ partition }) => partition)), new Set([7]))
  await using reader = broker.client().consumer({})
  reader.assign([{ topic: 'replies', partition: 7, offset: 0 }])
  const returned = []
  for await (const reply of reader)
    if (returned.push(reply.header('kafka_correlationId')) === ids.length) break
  assert.deepEqual(returned, ids)
})

test('a request can have other names for its headers', async (t) => {
  const broker = await startKafka({ topics: ['prices', { name: 'replies', partitions: 9 }] })
  const server = new SamsaServerKafka(
    {
      client: { brokers: [broker.bootstrapServers], logLevel: 0 },
      subscribe: { fromBeginning: true },
    },
    { replyHeaders: { correlationId: 'id', topic: 'to', partition: 'at' } },
  )
  t.after(() => server.close().then(() => broker.close()))
  server.addHandler('prices', async () => '12')
  await server.listen(() => undefined)
  const headers = { id: 'a', to: 'replies', at: Buffer.of(0, 0, 0, 7) }
  await broker.produce('prices', [{ value: 'an event' }, { value: 'tea', headers }])
  const [reply] = await broker.records('replies', { atLeast: 1 })
  assert.deepEqual([reply?.partition, reply?.headers['id']], [7, 'a'])
})

test('a server that is closed while it subscribes leaves no member', async () => {
  await using broker = await startKafka({ topics: ['sold'] })
  const closed = Promise.withResolvers<void>()
  class Closed extends SamsaServerKafka {
    override bindEvents(...parameters: Parameters<ServerKafka['bindEvents']>): Promise<void> {
      closed.resolve(this.close())
      return super.bindEvents(...parameters)
    }
  }
  const server = new Closed({
    client: { brokers: [broker.bootstrapServers], logLevel: 0 },
    consumer: { groupId: 'g' },
  })
  server.addHandler('sold', async () => undefined, true)
  await Promise.all([server.listen(() => undefined), closed.promise])
  assert.deepEqual((await broker.groups.describe('g-server')).members, [])
})
