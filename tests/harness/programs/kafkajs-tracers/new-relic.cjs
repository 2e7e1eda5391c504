// New Relic's segments. In its serverless mode it needs no collector.
Object.assign(process.env, {
  NEW_RELIC_APP_NAME: 'test',
  NEW_RELIC_SERVERLESS_MODE_ENABLED: 'true',
  NEW_RELIC_ACCOUNT_ID: '1',
  NEW_RELIC_TRUSTED_ACCOUNT_KEY: '1',
  NEW_RELIC_LOG_ENABLED: 'false',
  NEW_RELIC_PIPE_PATH: '/dev/null',
  NEW_RELIC_FEATURE_FLAG_KAFKAJS_INSTRUMENTATION: 'true',
})
const newrelic = require('newrelic')
const { Kafka } = require('kafkajs')
const { config, run } = require('./shared/workload.cjs')

const spans = []
newrelic.agent.on('transactionFinished', ({ trace }) => {
  const names = ({ id, name }) => [name, ...trace.getChildren(id).flatMap(names)]
  spans.push(...names(trace.root))
})
void run(
  new Kafka(config),
  (job) => newrelic.startBackgroundTransaction('job', job),
  () => spans,
)
