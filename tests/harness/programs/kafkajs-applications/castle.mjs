// Castle: Avro events in batches of a fixed size, with a registry of one schema.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createCastle, produce } from '@ovotech/castle'

const { BROKERS, TOPIC } = process.env
const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'int' }] }
const registry = createServer((_request, response) => {
  response.setHeader('content-type', 'application/json')
  response.end(JSON.stringify({ id: 7, schema: JSON.stringify(schema) }))
})
await once(registry.listen(0, '127.0.0.1'), 'listening')
const last = Promise.withResolvers()
async function eachSizedBatch({ batch }) {
  const ids = batch.messages.map(({ value }) => value.id)
  console.log(ids)
  if (ids.includes(5)) last.resolve()
}
const castle = createCastle({
  schemaRegistry: { uri: `http://127.0.0.1:${registry.address().port}` },
  kafka: { brokers: [BROKERS] },
  consumers: [
    { topic: TOPIC, groupId: TOPIC, fromBeginning: true, maxBatchSize: 2, eachSizedBatch },
  ],
})
await castle.start()
await produce({ topic: TOPIC, schema })(
  castle.producer,
  [1, 2, 3, 4, 5].map((id) => ({ key: null, value: { id } })),
)
await last.promise
await castle.stop()
console.log('running:', castle.isRunning())
process.exit()
