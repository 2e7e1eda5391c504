import { KafkaClientError } from '@samsa/client'
import type { Admin, Cluster, TopicPartition } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { crc32c, MetadataRequest, MetadataResponse } from '@samsa/protocol'
import { partitionName } from '@samsa/stdx'
import { BackupError } from '../backup-error.ts'
import { fetchCommitted } from '../partition-requests.ts'
import { sideBySide } from '../side-by-side.ts'
import type { RunTopic } from '../store/runs.ts'
import { describeTopics, offsetRanges, partitionsOf } from '../topic-info.ts'
import type { Configs, OffsetRange, TopicInfo } from '../topic-info.ts'
import type { TargetPartition } from './partition-restore.ts'

/**
 * Practically unlimited. As no operator would choose it, it also marks a topic whose restore has
 * not ended.
 */
const UNFINISHED_MS = '9000000000000001'
/** With these a topic keeps any timestamp. */
const WHILE_RESTORING: Configs = {
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': UNFINISHED_MS,
  'message.timestamp.after.max.ms': UNFINISHED_MS,
}

/** Clusters give out producer ids from 0 upwards, and never reach these. */
export function producerIdFor({ topicId }: RunTopic): number {
  return 2 ** 52 + crc32c(Buffer.from(topicId))
}

export interface Wanted {
  readonly name: string
  readonly source: RunTopic
  readonly replicationFactor: number
  readonly configs: Configs
  /** Those that the operator has given. They are in `configs` too, unless they are empty. */
  readonly overrides: Configs
}

export interface TargetTopic extends TopicInfo {
  readonly partitions: readonly TargetPartition[]
}

/**
 * Reads a topic that exists. Throws unless it is empty or has only records of a restore of the same
 * source.
 */
export async function inspectTarget(
  cluster: Cluster,
  admin: Admin,
  { name, source }: Wanted,
): Promise<TargetTopic> {
  const [info] = (await describeTopics(admin, [name])) as [TopicInfo]
  const advice = `Delete it, or restore under another name with --rename ${source.name}=NAME.`
  if (info.partitionCount !== source.partitions.length) {
    throw new BackupError(
      `The topic ${name} exists with ${info.partitionCount} partitions, not ${source.partitions.length}. ${advice}`,
    )
  }
  const rangeOf = await offsetRanges(admin, partitionsOf(info))
  const inspect = async (
    place: TopicPartition,
    { startOffset, endOffset }: OffsetRange,
  ): Promise<TargetPartition> => {
    const isEmpty = endOffset === 0 || (startOffset === endOffset && isUnfinished(info))
    if (isEmpty) return { ...place, startOffset, endOffset, lastRecord: undefined }
    const batch =
      startOffset < endOffset
        ? (await fetchCommitted(cluster, place, endOffset - 1, endOffset)).batches[0]
        : undefined
    if (
      batch?.producerId !== producerIdFor(source) ||
      batch.lastSequence !== (endOffset - 1) % 2 ** 31
    ) {
      throw new BackupError(
        `The topic ${name} exists, and ${partitionName(place)} has been written to. ${advice}`,
      )
    }
    return { ...place, startOffset, endOffset, lastRecord: [...batch.records()].at(-1) }
  }
  return {
    ...info,
    partitions: await sideBySide(partitionsOf(info), (place) => inspect(place, rangeOf(place))),
  }
}

/** Returns the names of the saved configs that the cluster does not know. They are left out. */
export async function createTarget(
  cluster: Cluster,
  admin: Admin,
  { name, source, replicationFactor, configs, overrides }: Wanted,
): Promise<string[]> {
  const given = new Map(Object.entries({ ...configs, ...WHILE_RESTORING }))
  const unknown: string[] = []
  for (;;) {
    const topic = {
      name,
      partitions: source.partitions.length,
      replicationFactor,
      configs: Object.fromEntries(given),
    }
    const outcome = (await admin.createTopics([topic])).get(name)
    // It exists if the response to the first request was lost. It is inspected next.
    if (!(outcome instanceof Error) || KafkaClientError.is(outcome, 'TOPIC_ALREADY_EXISTS')) break
    const key = /Unknown topic config name: ([\w.-]*\w)/.exec(outcome.message)?.[1] ?? ''
    if (key in overrides || !given.delete(key))
      throw new BackupError(`Cannot create the topic ${name}: ${outcome.message}`, {
        cause: outcome,
      })
    if (key in configs) unknown.push(key)
  }
  await knownToAll(cluster, name)
  return unknown
}

/** Brokers learn of a new topic one after another, and any of them may be asked next. */
async function knownToAll(cluster: Cluster, name: string): Promise<void> {
  const { clock } = cluster.world
  const deadlineMs = clock.monotonicMs() + cluster.apiTimeoutMs
  const request = { topics: [{ name }], allowAutoTopicCreation: false }
  await cluster.retrying('metadata', () => cluster.refresh([]))
  for (const nodeId of [...cluster.brokers.keys()]) {
    const isBehind = async (): Promise<boolean> => {
      const { topics } = await (
        await cluster.node(nodeId)
      ).call({ request: MetadataRequest, response: MetadataResponse }, request)
      return topics[0]?.errorCode !== 0
    }
    while (clock.monotonicMs() < deadlineMs && (await isBehind().catch(() => false)))
      await sleep(clock, 20)
  }
}

/**
 * Applies the operator's configs to a topic that exists. Those for timestamps wait for
 * `finishTarget`.
 */
export async function overrideConfigs(
  admin: Admin,
  target: TargetTopic,
  { configs, overrides }: Wanted,
): Promise<TargetTopic> {
  const names = Object.keys(overrides).filter(
    (name) => !(name in WHILE_RESTORING && isUnfinished(target)),
  )
  await setConfigs(admin, target.name, names, configs)
  const changed = Object.entries(configs).filter(([name]) => names.includes(name))
  return {
    ...target,
    effectiveConfigs: { ...target.effectiveConfigs, ...Object.fromEntries(changed) },
  }
}

/** Gives a topic its own timestamp configs, and `defaults` for those that it had inherited. */
export async function finishTarget(
  admin: Admin,
  target: TargetTopic,
  { configs }: Wanted,
  defaults: Configs,
): Promise<void> {
  const names = Object.keys(isUnfinished(target) ? WHILE_RESTORING : defaults)
  await setConfigs(admin, target.name, names, { ...configs, ...defaults })
}

/** Removes those of the names that `configs` does not have. */
export async function setConfigs(
  admin: Admin,
  topic: string,
  names: readonly string[],
  configs: Configs,
): Promise<void> {
  if (names.length === 0) return
  const changes = names.map((name) => {
    const value = configs[name]
    return value === undefined
      ? ({ name, operation: 'DELETE' } as const)
      : ({ name, operation: 'SET', value } as const)
  })
  ;(await admin.incrementalAlterConfigs([{ type: 'TOPIC', name: topic, configs: changes }])).all()
}

export function isUnfinished({ configs }: TopicInfo): boolean {
  return configs['message.timestamp.before.max.ms'] === UNFINISHED_MS
}
