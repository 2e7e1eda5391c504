// Zipkin's instrumentation wraps the clients in proxies. It only supports `eachMessage`.
const { Kafka } = require('kafkajs')
const { BatchRecorder, ExplicitContext, Tracer } = require('zipkin')
const instrument = require('zipkin-instrumentation-kafkajs')
const { config, run } = require('./shared/workload.cjs')

const spans = []
const logSpan = ({ name, kind, tags }) => spans.push(`${kind} ${name} ${JSON.stringify(tags)}`)
const recorder = new BatchRecorder({ logger: { logSpan } })
const tracer = new Tracer({ ctxImpl: new ExplicitContext(), recorder, localServiceName: 'test' })
void run(
  instrument(new Kafka(config), { tracer, remoteServiceName: 'kafka' }),
  (job) => job(),
  () => spans,
  ['eachMessage'],
)
