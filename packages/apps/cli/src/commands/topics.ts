import { KafkaClientError, configResourceKey } from '@samsa/client'
import type {
  Admin,
  AlterConfigOp,
  ConfigEntry,
  ConfigResource,
  TopicDescription,
} from '@samsa/client'
import { CommandError, table } from '@samsa/terminal'
import type { ConnectionOptions } from '../connection.ts'
import { keyAndValue } from '../options.ts'
import { named } from './outcomes.ts'
import { reporting } from './output.ts'
import { verbCommand } from './verbs.ts'
import type { VerbCall } from './verbs.ts'

export interface TopicsOptions extends ConnectionOptions {
  readonly partitions?: number
  readonly replicationFactor?: number
  /** `name=value`. With `alter`, `name=` restores the default. */
  readonly topicConfig?: readonly string[]
  readonly ifNotExists?: boolean
  readonly ifExists?: boolean
  readonly internal?: boolean
  readonly output: string
}

type Call = VerbCall<TopicsOptions>

export const topics = verbCommand({ list, create, describe, alter, delete: remove })

async function list({ terminal, admin, options }: Call): Promise<void> {
  const found = (await admin.listTopics({ includeInternal: options.internal === true })).map(
    (topic) => topic.name,
  )
  await terminal.out(
    options.output === 'json'
      ? `${JSON.stringify(found)}\n`
      : found.map((name) => `${name}\n`).join(''),
  )
}

async function create({ terminal, admin, names, options }: Call): Promise<void> {
  await reporting(terminal, options.output, async (report) => {
    for (const name of names) {
      try {
        const created = await admin.createTopics([
          {
            name,
            configs: Object.fromEntries(
              (options.topicConfig ?? []).map((text) => keyAndValue('--topic-config', text)),
            ),
            ...(options.partitions === undefined ? {} : { partitions: options.partitions }),
            ...(options.replicationFactor === undefined
              ? {}
              : { replicationFactor: options.replicationFactor }),
          },
        ])
        created.all()
        await report('created', 'topic', name)
      } catch (error) {
        if (options.ifNotExists && KafkaClientError.is(error, 'TOPIC_ALREADY_EXISTS')) continue
        throw error
      }
    }
  })
}

async function describe({ terminal, admin, names, options }: Call): Promise<void> {
  const wanted =
    names.length > 0
      ? names
      : (await admin.listTopics({ includeInternal: options.internal === true })).map(
          (topic) => topic.name,
        )
  const described: (TopicDescription & {
    readonly configs: Readonly<Record<string, string | null>>
  })[] = []
  for (const name of wanted) {
    const topic = named(await admin.describeTopics([name])).one(name)
    const configs = (await describeConfigs(admin, name)).filter(
      (config) => config.source === 'DYNAMIC_TOPIC_CONFIG',
    )
    described.push({
      ...topic,
      configs: Object.fromEntries(configs.map((config) => [config.name, config.value])),
    })
  }
  if (options.output === 'json') {
    await terminal.out(`${JSON.stringify(described)}\n`)
    return
  }
  for (const topic of described) {
    const configs = Object.entries(topic.configs).map(([name, value]) => `${name}=${value}`)
    await terminal.out(
      `${topic.name}  id ${topic.topicId}, ${topic.partitions.length} partitions${configs.length > 0 ? `, ${configs.join(', ')}` : ''}\n`,
    )
    const rows = topic.partitions.map((partition) => [
      partition.partition,
      partition.leaderId,
      partition.leaderEpoch,
      partition.replicas.join(','),
      partition.isr.join(','),
    ])
    await terminal.out(table(['partition', 'leader', 'epoch', 'replicas', 'isr'], rows))
  }
}

async function alter({ terminal, admin, names, options }: Call): Promise<void> {
  const changes = (options.topicConfig ?? []).map(change)
  if (options.partitions === undefined && changes.length === 0)
    throw new CommandError('No change given: add --partitions or --topic-config')
  await reporting(terminal, options.output, async (report) => {
    for (const name of names) {
      const { partitions: total } = options
      const grow = async (validateOnly: boolean): Promise<unknown> =>
        total === undefined ||
        named(await admin.createPartitions({ [name]: { total } }, { validateOnly })).all()
      // Partitions cannot be removed again, so they come last.
      if (changes.length > 0) {
        await grow(true)
        await alterConfigs(admin, name, changes)
      }
      await grow(false)
      await report('altered', 'topic', name)
    }
  })
}

async function remove({ terminal, admin, names, options }: Call): Promise<void> {
  await reporting(terminal, options.output, async (report) => {
    for (const name of names) {
      try {
        named(await admin.deleteTopics([name])).all()
        await report('deleted', 'topic', name)
      } catch (error) {
        if (options.ifExists && KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) continue
        throw error
      }
    }
  })
}

async function describeConfigs(admin: Admin, name: string): Promise<ConfigEntry[]> {
  const resource: ConfigResource = { type: 'TOPIC', name }
  return (await admin.describeConfigs([resource])).one(configResourceKey(resource))
}

async function alterConfigs(
  admin: Admin,
  name: string,
  configs: readonly AlterConfigOp[],
): Promise<void> {
  ;(await admin.incrementalAlterConfigs([{ type: 'TOPIC', name, configs }])).all()
}

function change(text: string): AlterConfigOp {
  const [name, value] = keyAndValue('--topic-config', text)
  return value === '' ? { name, operation: 'DELETE' } : { name, operation: 'SET', value }
}
