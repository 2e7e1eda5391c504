// What the examples have in common that export a topic to another system.
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Kafka } from '@samsa/client'
import { startKafka } from '@samsa/testing'

/**
 * Reads `connector.json` of an example, and creates its topic on the cluster of the command line
 * or on an embedded broker. `running` deletes the topic and the connector's group.
 */
export async function prepareExport(name: string, running: AsyncDisposableStack) {
  const folder = join(import.meta.dirname, '..', name)
  const connector: { name: string; config: Record<string, string> } = JSON.parse(
    readFileSync(join(folder, 'connector.json'), 'utf8'),
  )
  const topic = connector.config['topics']!
  const { values } = parseArgs({
    allowPositionals: true,
    options: { 'bootstrap-server': { type: 'string' } },
  })
  const bootstrapServers =
    values['bootstrap-server'] ?? running.use(await startKafka()).bootstrapServers
  const kafka = running.adopt(new Kafka({ bootstrapServers }), (opened) => opened.close())
  const admin = kafka.admin()
  ;(await admin.createTopics([{ name: topic, partitions: 2 }])).all()
  running.defer(async () => {
    await admin.deleteConsumerGroups([`connect-${connector.name}`])
    await admin.deleteTopics([topic])
  })
  const work = running.use(mkdtempDisposableSync(join(tmpdir(), `samsa-${name}-`))).path
  return { folder, work, connector, topic, bootstrapServers, producer: kafka.producer() }
}
