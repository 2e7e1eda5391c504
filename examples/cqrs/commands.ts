// The write side: it checks a command and appends an event. It serves no queries.
import { closeOnSignals, Kafka } from '@samsa/client'
import Fastify from 'fastify'

import type { Review } from './review.ts'

const { KAFKA = 'localhost:9092', PORT = '3000' } = process.env

const kafka = new Kafka({ bootstrapServers: KAFKA })
const producer = kafka.producer<string, Review>({
  keySerializer: 'string',
  valueSerializer: 'json',
})
const app = Fastify()
closeOnSignals(app, kafka)

const body = {
  type: 'object',
  required: ['stars'],
  properties: { stars: { type: 'integer', minimum: 1, maximum: 5 } },
}

// A client that gets no response repeats its request. That may append the event twice, which changes
// no rating.
app.put<{ Params: { product: string; author: string }; Body: { stars: number } }>(
  '/products/:product/reviews/:author',
  { schema: { body } },
  async (request, reply) => {
    const { product, author } = request.params
    const review: Review = { product, author, stars: request.body.stars }
    const { partition, offset } = await producer.send({
      topic: 'reviews.written',
      key: JSON.stringify([product, author]),
      value: review,
    })
    console.log(`${author} gave ${product} ${review.stars} stars`)
    // With this position, a query can wait until it sees the review.
    return await reply.code(202).send({ position: `${partition}-${offset}` })
  },
)

await app.listen({ port: Number(PORT) })
