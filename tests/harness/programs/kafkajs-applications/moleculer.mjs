// Moleculer's channels: a handler that fails is retried, and its message becomes a dead letter.
import channels from '@moleculer/channels'
import { Kafka } from 'kafkajs'
import { ServiceBroker } from 'moleculer'

const { BROKERS, TOPIC } = process.env
await new Kafka({ brokers: [BROKERS] })
  .admin()
  .createTopics({ topics: [{ topic: `${TOPIC}-dead` }] })
const adapter = { type: 'Kafka', options: { kafka: { brokers: [BROKERS] } } }
const broker = new ServiceBroker({ logger: false, middlewares: [channels.Middleware({ adapter })] })
const dead = Promise.withResolvers()
const handled = []
broker.createService({
  name: TOPIC,
  channels: {
    [TOPIC]: {
      kafka: { fromBeginning: true },
      maxRetries: 2,
      deadLettering: { enabled: true, queueName: `${TOPIC}-dead` },
      handler({ id }) {
        handled.push(id)
        if (id === 2) throw new Error('out of stock')
      },
    },
    [`${TOPIC}-dead`]: {
      kafka: { fromBeginning: true },
      handler: (payload, { headers }) => dead.resolve([payload, Object.keys(headers)]),
    },
  },
})
await broker.start()
for (const id of [1, 2]) await broker.sendToChannel(TOPIC, { id }, { key: 'k' })
console.log(await dead.promise, handled)
await broker.stop()
process.exit()
