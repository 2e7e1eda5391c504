// Turns an HTTP request into a request on a topic, and waits for the reply with the same
// correlation id.
import { closeOnSignals } from '@samsa/client'
import { KafkaApplication, ReplyError, ReplyTimeoutError } from '@samsa/listeners'
import Fastify from 'fastify'

import type { Quote } from './pricing.ts'

const { KAFKA = 'localhost:9092', PORT = '3000' } = process.env
const TIMEOUT_MS = 3000

// All instances share the topic for replies. Each takes only the replies to its own requests.
const kafka = new KafkaApplication({
  client: { bootstrapServers: KAFKA },
  replyTopic: 'quotes.replies',
})
const app = Fastify()
closeOnSignals(app, kafka)

const querystring = {
  type: 'object',
  required: ['count'],
  properties: { count: { type: 'integer', minimum: 1, maximum: 1000 } },
}

app.get<{ Params: { item: string }; Querystring: { count: number } }>(
  '/quotes/:item',
  { schema: { querystring } },
  async (request, reply) => {
    const { item } = request.params
    const value = { item, count: request.query.count, deadlineMs: Date.now() + TIMEOUT_MS }
    try {
      const { value: quote } = await kafka.template.request<Quote | null>(
        { topic: 'quotes.requests', value },
        { timeoutMs: TIMEOUT_MS },
      )
      console.log(`has the reply for ${item}`)
      return quote ?? (await reply.code(404).send({ error: `There is no ${item}` }))
    } catch (error) {
      if (error instanceof ReplyTimeoutError)
        return await reply.code(504).send({ error: 'Pricing did not respond in time' })
      if (error instanceof ReplyError)
        return await reply.code(502).send({ error: 'Pricing has failed' })
      throw error
    }
  },
)

await kafka.start()
await app.listen({ port: Number(PORT) })
