// Spans of OpenTelemetry's instrumentation: every way to send, both kinds of handlers, and the
// context that headers carry from one to the other.
const { context, propagation } = require('@opentelemetry/api')
const { AsyncLocalStorageContextManager } = require('@opentelemetry/context-async-hooks')
const { W3CTraceContextPropagator } = require('@opentelemetry/core')
const { registerInstrumentations } = require('@opentelemetry/instrumentation')
const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs')
const {
  TracerProvider,
  InMemorySpanExporter,
  SimpleSpanProcessor,
} = require('@opentelemetry/sdk-trace')

const spans = new InMemorySpanExporter()
const tracerProvider = new TracerProvider({
  spanProcessors: [new SimpleSpanProcessor({ exporter: spans })],
})
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
propagation.setGlobalPropagator(new W3CTraceContextPropagator())
registerInstrumentations({ tracerProvider, instrumentations: [new KafkaJsInstrumentation()] })

const { Kafka } = require('kafkajs')
const { BROKERS, TOPIC } = process.env

async function main() {
  const kafka = new Kafka({ brokers: [BROKERS], logLevel: 0 })
  const producer = kafka.producer({ transactionalId: TOPIC, maxInFlightRequests: 1 })
  await producer.connect()
  // kafkajs learns the id of the cluster with the first message.
  await producer.send({ topic: TOPIC, messages: [{ value: 'first' }] })
  spans.reset()
  await producer.send({ topic: TOPIC, messages: [{ key: 'k', value: 'send' }] })
  await producer.sendBatch({
    topicMessages: [{ topic: TOPIC, messages: [{ value: 'batch', partition: 0 }] }],
  })
  const transaction = await producer.transaction()
  await transaction.send({ topic: TOPIC, messages: [{ key: 'k', value: null }] })
  await transaction.commit()
  await producer.send({ topic: '', messages: [{ value: 'rejected' }] }).catch(() => undefined)
  for (const handler of ['eachMessage', 'eachBatch']) {
    const consumer = kafka.consumer({ groupId: `${TOPIC}-${handler}` })
    await consumer.connect()
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
    let count = 0
    await new Promise(
      (resolve) =>
        void consumer.run({
          [handler]: async ({ batch }) => {
            count += batch?.messages.length ?? 1
            if (count === 4) setImmediate(resolve)
          },
        }),
    )
    await consumer.disconnect()
  }
  await producer.disconnect()
  const finished = spans.getFinishedSpans()
  const nameOf = (spanId) => finished.find((span) => span.spanContext().spanId === spanId)?.name
  const lines = finished.map(({ name, kind, attributes, status, links, parentSpanContext }) => {
    const linked = links.map(({ context: { spanId } }) => nameOf(spanId))
    const clusterId = attributes['messaging.kafka.cluster.id'] === undefined ? 'none' : 'known'
    return JSON.stringify({
      name,
      kind,
      parent: nameOf(parentSpanContext?.spanId),
      linked,
      status,
      ...attributes,
      'messaging.kafka.cluster.id': clusterId,
    })
  })
  console.log(lines.sort().join('\n'))
  process.exit()
}
void main()
