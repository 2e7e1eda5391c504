const { config, run } = require('./workload.cjs')

module.exports = async (Sentry, loadKafkajs) => {
  const spans = []
  Sentry.init({ dsn: 'http://key@127.0.0.1:1/1', tracesSampleRate: 1 })
  Sentry.getClient().on('spanEnd', (span) => {
    const { name, description } = Sentry.spanToJSON(span)
    spans.push(name ?? description)
  })
  const { Kafka } = await loadKafkajs()
  await run(
    new Kafka(config),
    (job) => Sentry.startSpan({ name: 'job' }, job),
    () => spans,
  )
}
