// For Jest's environment jsdom, which has the globals of a browser.
import { Kafka } from '@samsa/client'
import { Kafka as KafkaJs } from '@samsa/kafkajs'

const { BOOTSTRAP: bootstrapServers, JOB: topic } = process.env

test('both clients send and receive', async () => {
  expect(globalThis.setImmediate).toBeUndefined()
  const kafka = new Kafka({ bootstrapServers })
  await kafka.admin().createTopics([{ name: topic }])
  await kafka.producer({ compressionType: 'lz4' }).send({ topic, value: Buffer.from('lamp') })
  const consumer = kafka.consumer({ groupId: topic, autoOffsetReset: 'earliest' })
  consumer.subscribe([topic])

  const kafkaJs = new KafkaJs({ brokers: [bootstrapServers], logLevel: 0 })
  const [writer, reader] = [kafkaJs.producer(), kafkaJs.consumer({ groupId: `${topic}-js` })]
  await Promise.all([writer.connect(), reader.connect()])
  for await (const { value } of consumer) {
    await writer.send({ topic, messages: [{ key: 'copy', value }] })
    break
  }
  await reader.subscribe({ topic, fromBeginning: true })
  const copy = Promise.withResolvers()
  await reader.run({ eachMessage: async ({ message }) => message.key && copy.resolve(message) })
  expect(String((await copy.promise).value)).toBe('lamp')
  await Promise.all([kafka.close(), writer.disconnect(), reader.disconnect()])
}, 90_000)
