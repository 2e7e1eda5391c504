// Apache Kafka is the controller and leads partition 0. Samsa leads partition 1.
import { Kafka, KafkaClientError } from '@samsa/client'
import { avro, schemaSerializer } from '@samsa/serde'
import { Cluster } from '../../harness/cluster.ts'
import { eventually } from '../../harness/eventually.ts'
import { freePort } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import { RegistryProcess } from './registry-process.ts'

export const mixedValidation: Suite = {
  name: 'mixed-validation',
  title:
    "Samsa's broker validates records under Apache Kafka's controller, which still accepts changes of the topic",
  ownNode: true,
  async run({ log }) {
    const topic = 'orders'
    await using cluster = await Cluster.prepare(['kafka', { target: 'samsa', roles: 'broker' }])
    await cluster.start()
    await using registry = await new RegistryProcess(cluster.node(1), await freePort()).start()
    const set = async (
      type: 'BROKER' | 'TOPIC',
      name: string,
      key: string,
      value: string,
    ): Promise<unknown> =>
      (
        await cluster.admin.incrementalAlterConfigs([
          { type, name, configs: [{ name: key, operation: 'SET', value }] },
        ])
      ).all()
    ;(
      await cluster.admin.createTopics([
        { name: topic, assignments: new Map([[1], [2]].entries()) },
      ])
    ).all()
    await set('BROKER', '', 'schema.validation.registry.url', registry.url)
    await set('BROKER', '', `schema.validation.value.${topic}`, 'payload')
    await set('TOPIC', topic, 'retention.ms', '86400000')

    await using kafka = new Kafka({ bootstrapServers: cluster.bootstrap })
    const producer = kafka.producer()
    const outcome = (partition: number, value: Buffer): Promise<string> =>
      producer.send({ topic, partition, value }).then(
        () => 'accepted',
        (error: unknown) => (error instanceof KafkaClientError ? error.errorName : String(error)),
      )
    const valid = (await schemaSerializer(registry.client, avro('"string"'))('text', {
      topic,
      isKey: false,
      headers: [],
    }))!
    const cutOff = valid.subarray(0, -1)
    await eventually('Samsa rejects an invalid record', async () => {
      const result = await outcome(1, cutOff)
      return result === 'INVALID_RECORD' ? undefined : result
    })
    log.equal('Samsa accepts a valid record', await outcome(1, valid), 'accepted')
    log.equal('Apache Kafka does not validate', await outcome(0, cutOff), 'accepted')
  },
}
