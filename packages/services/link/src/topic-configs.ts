import { configResourceKey, KafkaClientError } from '@samsa/client'
import type { Admin, AlterConfigOp, ConfigAlteration, ConfigEntry } from '@samsa/client'
import { ConfigResourceType, definitionOf } from '@samsa/config'
import { chunksOf, messageOf } from '@samsa/stdx'
import { batchesOf } from './batches.ts'
import type { Round } from './round.ts'

/**
 * These decide which records a topic keeps and accepts. They are copied even if the source's topic
 * only inherits them, since this cluster may have other defaults.
 */
const ALSO_INHERITED: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'compression.type',
  'delete.retention.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'message.timestamp.type',
  'min.compaction.lag.ms',
  'retention.bytes',
  'retention.ms',
])
/** These describe the brokers of a cluster rather than the records. */
const LOCAL = /^(?:remote\.|local\.retention\.|internal\.|unclean\.)|\.throttled\.replicas$/
/** An operator may add it to a mirror whose source has none. */
const MIN_ISR = 'min.insync.replicas'
/** Topics in one request. The response has about 40 entries for each. */
const MAX_DESCRIBED = 500

type Described = Map<string, readonly ConfigEntry[] | Error>

/** By topic. A service without DescribeConfigs has no entries. */
export async function describeConfigs(admin: Admin, topics: readonly string[]): Promise<Described> {
  const described: Described = new Map()
  for (const names of chunksOf(topics, MAX_DESCRIBED)) {
    const resources = names.map((name) => ({ type: 'TOPIC', name }) as const)
    const outcomes = await admin.describeConfigs(resources)
    for (const resource of resources) {
      const outcome = outcomes.get(configResourceKey(resource)) ?? []
      described.set(
        resource.name,
        KafkaClientError.is(outcome, 'UNSUPPORTED_VERSION') ? [] : outcome,
      )
    }
  }
  return described
}

/** What a new mirror needs before its first record. `copyConfigs` adds the others. */
export function firstConfigs(entries: readonly ConfigEntry[]): Record<string, string> {
  const lasting = entries.filter(({ name }) => name === 'cleanup.policy' || /retention/.test(name))
  return Object.fromEntries(
    lasting.flatMap(({ name, value }) =>
      ALSO_INHERITED.has(name) && value !== null ? [[name, value]] : [],
    ),
  )
}

/** Gives mirrors the configurations of their sources. */
export async function copyConfigs(round: Round, topics: readonly string[]): Promise<void> {
  const [theirs, ours] = await Promise.all([
    describeConfigs(round.source, topics),
    describeConfigs(round.target, topics),
  ])
  const alterations: ConfigAlteration[] = []
  for (const topic of topics) {
    const [wanted = [], present = []] = [theirs.get(topic), ours.get(topic)]
    if (wanted instanceof Error || present instanceof Error) {
      const error = wanted instanceof Error ? wanted : present
      round.fail(`The configuration of ${topic} cannot be read: ${messageOf(error)}`, topic)
    } else if (wanted.length === 0) round.note(`The source shows no configuration of ${topic}.`)
    else
      alterations.push({
        type: 'TOPIC',
        name: topic,
        configs: changesOf(round, topic, wanted, present),
      })
  }
  const needed = alterations.filter(({ configs }) => configs.length > 0)
  if (needed.length > 0) await round.confirm()
  for (const some of batchesOf(needed, ({ configs }) => configs.length)) await alter(round, some)
}

function changesOf(
  { note }: Round,
  topic: string,
  wanted: readonly ConfigEntry[],
  present: readonly ConfigEntry[],
): AlterConfigOp[] {
  const isOwn = ({ source }: ConfigEntry): boolean => source === 'DYNAMIC_TOPIC_CONFIG'
  const known = definitionOf(ConfigResourceType.TOPIC)?.keys
  const values = new Map(present.map(({ name, value }) => [name, value]))
  const copied = wanted.filter((entry) => isOwn(entry) || ALSO_INHERITED.has(entry.name))
  const changes: AlterConfigOp[] = []
  for (const { name, value } of copied) {
    if (LOCAL.test(name) || value === null) continue
    if (known?.has(name) !== true) note(`${name} of ${topic} is not copied: Kafka 4.4 lacks it.`)
    else if (values.get(name) !== value) changes.push({ name, operation: 'SET', value })
  }
  for (const { name } of present.filter(isOwn)) {
    const stays = LOCAL.test(name) || name === MIN_ISR || ALSO_INHERITED.has(name)
    if (!stays && !copied.some((entry) => entry.name === name))
      changes.push({ name, operation: 'DELETE' })
  }
  return changes
}

/** A value that is invalid here must not hold up the others. */
async function alter(round: Round, alterations: readonly ConfigAlteration[]): Promise<void> {
  const outcomes = await round.target.incrementalAlterConfigs(alterations)
  for (const alteration of alterations) {
    const { name, configs } = alteration
    const error = outcomes.get(configResourceKey(alteration))
    if (!(error instanceof Error)) continue
    if (!KafkaClientError.is(error, 'INVALID_CONFIG')) throw error
    if (configs.length > 1)
      for (const config of configs) await alter(round, [{ ...alteration, configs: [config] }])
    else round.note(`${configs[0]?.name} of ${name} is not copied: ${messageOf(error)}`)
  }
}
