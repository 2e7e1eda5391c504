// @rob3000/nestjs-kafka in a Nest application. It awaits neither `subscribe` nor `run`.
import { Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { KafkaModule, SubscribeTo } from '@rob3000/nestjs-kafka'

const { BROKERS, TOPIC } = process.env
const came = Promise.withResolvers()
SubscribeTo(TOPIC)(
  { handle: (value, key, offset) => came.resolve({ value, key, offset }) },
  'handle',
)
const options = {
  client: { brokers: [BROKERS] },
  consumer: { groupId: TOPIC },
  consumeFromBeginning: true,
}
function Shop() {}
Module({ imports: [KafkaModule.register([{ name: 'kafka', options }])] })(Shop)
const app = await NestFactory.createApplicationContext(Shop, { logger: false })
console.log(
  await app.get('kafka').send({ topic: TOPIC, messages: [{ key: 'k', value: '{"id":1}' }] }),
)
console.log(await came.promise)
await app.close()
process.exit()
