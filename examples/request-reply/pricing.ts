// Responds to requests. What the handler returns or throws goes to the topic and partition that the
// request names.
import { hostname } from 'node:os'

import { closeOnSignals } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import { z } from 'zod'

export interface Quote {
  readonly item: string
  readonly cents: number
}

const { KAFKA = 'localhost:9092', INSTANCE = hostname() } = process.env
const prices = new Map([
  ['lamp', 3000],
  ['sofa', 45_000],
])
const requestSchema = z.object({
  item: z.string(),
  count: z.int().positive(),
  deadlineMs: z.number(),
})

const app = new KafkaApplication({ client: { bootstrapServers: KAFKA }, groupId: 'quotes.pricing' })
closeOnSignals(app)

app.listen(
  {
    topics: 'quotes.requests',
    schema: requestSchema,
    replyTo: true,
    // The caller is waiting, and can decide itself whether to try again.
    retries: 0,
    // After a downtime, the requests of callers that have given up would delay those of callers
    // that still wait.
    filter: ({ value }) => (value as z.infer<typeof requestSchema>).deadlineMs > Date.now(),
    consumer: { groupInstanceId: INSTANCE },
  },
  ({ value: { item, count } }): Quote | null => {
    const price = prices.get(item)
    console.log(`asked for ${count} of ${item}`)
    // An unknown item is a reply and not a failure.
    return price === undefined ? null : { item, cents: price * count }
  },
)
await app.start()
