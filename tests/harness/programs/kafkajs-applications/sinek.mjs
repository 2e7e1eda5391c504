// sinek: its consumer changes messages in place, and resolves offsets in a callback.
import sinek from 'sinek'

const { BROKERS, TOPIC } = process.env
const config = () => ({
  noptions: { 'metadata.broker.list': BROKERS, 'client.id': 'sinek', 'group.id': TOPIC },
})
const consumer = new sinek.JSConsumer([TOPIC], config())
const producer = new sinek.JSProducer(config(), null, 1)
await Promise.all([consumer.connect(), producer.connect()])
const [fetched, last] = [Promise.withResolvers(), Promise.withResolvers()]
consumer.consumer.on('consumer.fetch', fetched.resolve)
void consumer.consume((messages, done) => {
  for (const { offset, key, value } of messages) console.log(offset, String(key), String(value))
  done()
  if (messages.at(-1).offset === '1') last.resolve()
})
await fetched.promise
for (const value of ['a', 'b']) await producer.send(TOPIC, value, 0, 'k')
await last.promise
console.log(consumer.getStats().totalIncoming)
await Promise.all([consumer.close(), producer.close()])
process.exit()
