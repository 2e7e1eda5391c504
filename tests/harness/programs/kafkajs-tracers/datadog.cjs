// dd-trace's spans, without an agent.
Object.assign(process.env, {
  DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
  DD_REMOTE_CONFIGURATION_ENABLED: 'false',
})
const tracer = require('dd-trace').init({ url: 'http://127.0.0.1:1', startupLogs: false })
const { subscribe } = require('node:diagnostics_channel')
const { Kafka } = require('kafkajs')
const { config, run } = require('./shared/workload.cjs')

const spans = []
subscribe('dd-trace:span:finish', (span) => {
  const tags = span.context().getTags()
  spans.push(`${span._name} ${tags['resource.name']} cluster: ${Boolean(tags['kafka.cluster_id'])}`)
})
void run(
  new Kafka(config),
  (job) => tracer.trace('job', job),
  () => spans,
)
