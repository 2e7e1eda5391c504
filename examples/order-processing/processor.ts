// Charges each order. One that fails waits in a retry topic, so the orders behind it continue.
import { hostname } from 'node:os'

import { closeOnSignals } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import { z } from 'zod'

import { charge } from './provider.ts'

const { KAFKA = 'localhost:9092', INSTANCE = hostname() } = process.env

const app = new KafkaApplication({
  client: { bootstrapServers: KAFKA },
  groupId: 'checkout.processor',
  transactionalIdPrefix: `checkout.${INSTANCE}-`,
  listeners: { consumer: { groupInstanceId: INSTANCE } },
})
closeOnSignals(app)

app.listen(
  {
    topics: 'checkout.orders',
    // A record that does not match becomes a dead letter at once.
    schema: z.object({ id: z.string(), card: z.string(), cents: z.int().positive() }),
    // After 0.5 s and after 2 s. In production, let the delays outlast a usual outage.
    retryTopics: { attempts: 3, delayMs: 500, multiplier: 4 },
    deadLetterTopic: 'checkout.dead-letters',
    // The result, or the record's move to another topic, is committed together with its offset.
    transactional: true,
    onError: ({ records: [record], action }) => console.log(`${String(record?.key)}: ${action}`),
  },
  async ({ value: { id, card, cents } }) => {
    const result = await charge(id, card, cents)
    console.log(`${id}: ${result}`)
    await app.template.send({ topic: 'checkout.results', key: id, value: { result } })
  },
)
await app.start()
