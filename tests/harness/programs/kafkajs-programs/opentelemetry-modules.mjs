// The same instrumentation in a program of ES modules, as OpenTelemetry says it is to be set up
// there.
import { register } from 'node:module'
import { registerInstrumentations } from '@opentelemetry/instrumentation'
import { KafkaJsInstrumentation } from '@opentelemetry/instrumentation-kafkajs'
import { TracerProvider, InMemorySpanExporter, SimpleSpanProcessor } from '@opentelemetry/sdk-trace'

register('@opentelemetry/instrumentation/hook.mjs', import.meta.url)
const spans = new InMemorySpanExporter()
const tracerProvider = new TracerProvider({
  spanProcessors: [new SimpleSpanProcessor({ exporter: spans })],
})
registerInstrumentations({ tracerProvider, instrumentations: [new KafkaJsInstrumentation()] })

const { Kafka } = await import('kafkajs')
const { BROKERS, TOPIC } = process.env
const producer = new Kafka({ brokers: [BROKERS], logLevel: 0 }).producer()
await producer.connect()
await producer.send({ topic: TOPIC, messages: [{ value: '1' }, { value: '2' }] })
await producer.disconnect()
console.log(
  spans
    .getFinishedSpans()
    .map(({ name }) => name)
    .join('\n'),
)
process.exit()
