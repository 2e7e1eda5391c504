// The topics of `reporter.*`, which get the response or the error for each record.
import { Kafka } from '@samsa/client'
import { displayText, toJsonText, withPrefix } from '@samsa/connect'
import type { PluginContext, Properties, SinkRecord } from '@samsa/connect'
import type { Config } from './settings.ts'

const KINDS = ['result', 'error'] as const
type Kind = (typeof KINDS)[number]

/** Empty if there are no such reports. */
function topicOf(config: Config, kind: Kind, connector: string): string {
  const usual =
    config['reporter.bootstrap.servers'] && `${connector}-${kind === 'result' ? 'success' : kind}`
  return config[`reporter.${kind}.topic.name`]?.replaceAll('${connector}', connector) ?? usual
}

/** The topics that are written with the worker's credentials. */
export function workerTopics(config: Config, connector: string): string[] {
  if (config['reporter.bootstrap.servers'] !== '') return []
  return KINDS.flatMap((kind) => topicOf(config, kind, connector) || [])
}

export class Reporter {
  readonly #config: Config
  readonly #context: PluginContext
  #producer: ReturnType<Kafka['producer']> | undefined

  constructor(config: Config, context: PluginContext) {
    this.#config = config
    this.#context = context
  }

  /** Creates the topics that are missing. */
  async open(): Promise<void> {
    const config = this.#config
    const wanted = KINDS.map((kind) => ({
      name: topicOf(config, kind, this.#context.connectorName),
      partitions: config[`reporter.${kind}.topic.partitions`],
      replicationFactor: config[`reporter.${kind}.topic.replication.factor`],
    })).filter(({ name }) => name !== '')
    if (wanted.length === 0) return
    await using admin = this.#kafka('admin').admin()
    for (const topic of wanted) {
      const exists = async () => (await admin.listTopics()).some(({ name }) => name === topic.name)
      if (await exists()) continue
      try {
        ;(await admin.createTopics([topic])).all()
      } catch (error) {
        // Another task may have been faster.
        if (!(await exists())) throw error
      }
    }
    this.#producer = this.#kafka('producer').producer()
  }

  /** Resolves when Kafka has a report for each record. */
  async report(
    kind: Kind,
    records: readonly SinkRecord[],
    text: string,
    details: Properties = {},
  ): Promise<void> {
    const topic = topicOf(this.#config, kind, this.#context.connectorName)
    const producer = this.#producer
    if (topic === '' || !producer) return
    const isJson = (part: 'key' | 'value'): boolean =>
      this.#config[`reporter.${kind}.topic.${part}.format`] === 'json'
    const sent = records.map((record) => {
      const { key, keySchema } = record
      const headers = Object.entries({
        input_record_offset: String(record.offset),
        input_record_timestamp: String(record.timestamp ?? null),
        input_record_partition: String(record.originalPartition),
        input_record_topic: record.originalTopic,
        ...details,
      }).map(([name, value]) => ({ key: name, value }))
      const keyText = () =>
        isJson('key') ? toJsonText(keySchema, key) : displayText(key, keySchema)
      const value = isJson('value') ? JSON.stringify(text) : text
      return producer.send({ topic, key: key === null ? null : keyText(), value, headers })
    })
    await Promise.all(sent)
  }

  async close(): Promise<void> {
    await this.#producer?.close()
  }

  /** The worker's credentials are only sent to the worker's cluster. */
  #kafka(client: 'admin' | 'producer'): Kafka {
    const { kafkaProperties, properties, world } = this.#context
    const servers = this.#config['reporter.bootstrap.servers']
    const cluster =
      servers === ''
        ? kafkaProperties
        : { 'bootstrap.servers': servers, ...withPrefix(properties, `reporter.${client}.`) }
    return new Kafka({ ...cluster, world })
  }
}
