const assert = require('node:assert/strict')

const { BROKERS, TOPIC } = process.env

exports.config = { brokers: [BROKERS] }

/**
 * Sends in every way inside `traced`, and consumes with both kinds of handlers. Prints the names of
 * the headers, and those that `spans` returns for the topic.
 */
exports.run = async (kafka, traced, spans, handlers = ['eachMessage', 'eachBatch']) => {
  const record = () => ({ topic: TOPIC, messages: [{ key: 'k', value: 'v', headers: {} }] })
  const producer = kafka.producer()
  const transactional = kafka.producer({ transactionalId: TOPIC })
  await producer.connect()
  await transactional.connect()
  await traced(async () => {
    await producer.send(record())
    await producer.sendBatch({ topicMessages: [record()] })
    const transaction = await transactional.transaction()
    await transaction.send(record())
    await transaction.commit()
  })
  for (const handler of handlers) {
    const consumer = kafka.consumer({ groupId: `${TOPIC}-${handler}`, maxWaitTimeInMs: 100 })
    await consumer.connect()
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
    const last = Promise.withResolvers()
    await consumer.run({
      [handler]: async ({ batch, message }) => {
        for (const { offset, headers } of batch?.messages ?? [message]) {
          console.log(handler, offset, Object.keys(headers).join())
          if (offset === '2') setImmediate(last.resolve)
        }
      },
    })
    await last.promise
    await consumer.disconnect()
  }
  const names = (await spans()).filter((name) => name.includes(TOPIC))
  assert.notEqual(names.length, 0, 'no spans')
  console.log(names.sort().join('\n'))
  process.exit()
}
