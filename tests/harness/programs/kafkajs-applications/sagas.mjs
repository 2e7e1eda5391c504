// kafka-sagas: one saga starts another, through a topic that the library creates.
import sagas from 'kafka-sagas'
import { Kafka } from 'kafkajs'
import pino from 'pino'

const { BROKERS, TOPIC } = process.env
const kafka = new Kafka({ brokers: [BROKERS] })
const paid = Promise.withResolvers()
const loggerConfig = { logger: pino({ level: 'silent' }) }
const consumers = Object.entries({
  *[TOPIC]({ payload }, { effects }) {
    yield effects.put(`${TOPIC}-paid`, { ...payload, isPaid: true })
  },
  *[`${TOPIC}-paid`]({ transaction_id, payload }, { effects }) {
    yield effects.callFn(() => paid.resolve([transaction_id, payload]), [])
  },
}).map(([topic, saga]) => new sagas.TopicSagaConsumer({ kafka, topic, saga, loggerConfig }))
for (const consumer of consumers) await consumer.run()
const producer = kafka.producer()
await producer.connect()
await producer.send({
  topic: TOPIC,
  messages: [{ value: JSON.stringify({ transaction_id: 'one', payload: { id: 1 } }) }],
})
console.log(await paid.promise)
for (const consumer of consumers) await consumer.disconnect()
process.exit()
