// @mia-platform's health checker listens to a consumer, its logger writes what clients log by pino.
const { KafkaJSHealthChecker } = require('@mia-platform/kafka-healthchecker')
const PinoLogCreator = require('@mia-platform/kafkajs-pino-logger')
const { Kafka, logLevel } = require('kafkajs')

const { BROKERS, TOPIC } = process.env

async function main() {
  const kafka = new Kafka({
    brokers: [BROKERS],
    logLevel: logLevel.ERROR,
    logCreator: PinoLogCreator,
    retry: { retries: 0 },
    connectionTimeout: 30_000,
  })
  const consumer = kafka.consumer({ groupId: TOPIC })
  const producer = kafka.producer()
  const checker = new KafkaJSHealthChecker([consumer], [producer])
  const report = (when) => console.log(when, checker.isHealthy(), checker.isReady())
  report('made')
  await producer.connect()
  await producer.send({ topic: TOPIC, messages: [{ value: 'v' }] }).catch(() => undefined)
  await producer.send({ topic: TOPIC, messages: [{ value: 'v' }] })
  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  await new Promise((resolve) => void consumer.run({ eachMessage: async () => resolve() }))
  report('running')
  const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve))
  await consumer.stop()
  await consumer.run({
    eachMessage: async () => {
      throw new TypeError('a mistake')
    },
  })
  await producer.send({ topic: TOPIC, messages: [{ value: 'v' }] })
  await crashed
  await new Promise((resolve) => setTimeout(resolve, 100))
  report('crashed')
  await producer.disconnect()
  report('disconnected')
  process.exit()
}
void main()
