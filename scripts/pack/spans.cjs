// A program with OpenTelemetry's instrumentation of kafkajs, and @samsa/kafkajs installed in its
// place: prints how many spans a send makes.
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
registerInstrumentations({ tracerProvider, instrumentations: [new KafkaJsInstrumentation()] })

const { Kafka } = require('kafkajs')
const { startKafka } = require('@samsa/testing')

async function main() {
  const broker = await startKafka({ topics: ['orders'] })
  const producer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 }).producer()
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'lamp' }] })
  await producer.disconnect()
  await broker.close()
  console.log(`${spans.getFinishedSpans().length} spans`)
}
void main()
