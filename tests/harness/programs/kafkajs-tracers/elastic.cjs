// The spans and transactions of Elastic APM, without a server.
const apm = require('elastic-apm-node').start({
  serviceName: 'test',
  disableSend: true,
  cloudProvider: 'none',
  logLevel: 'off',
  captureExceptions: false,
  spanCompressionEnabled: false,
})
const { Kafka } = require('kafkajs')
const { config, run } = require('./shared/workload.cjs')

const spans = []
apm.addFilter(({ name }) => void spans.push(name))

async function traced(job) {
  const transaction = apm.startTransaction('job')
  await job()
  transaction.end()
}
void run(new Kafka(config), traced, () => apm.flush().then(() => spans))
