import { KafkaClientError } from '@samsa/client'
import type { Admin, Cluster, TopicPartition } from '@samsa/client'
import { RESTORE_MARK } from '@samsa/config'
import { sleep } from '@samsa/ports'
import { crc32c, MetadataRequest, MetadataResponse, RESTORED_BATCHES } from '@samsa/protocol'
import { partitionName } from '@samsa/stdx'
import { BackupError } from '../backup-error.ts'
import { fetchBatchAt } from '../partition-requests.ts'
import { sideBySide } from '../side-by-side.ts'
import type { RunTopic } from '../store/runs.ts'
import { describeTopics, offsetRanges, partitionsOf } from '../topic-info.ts'
import type { Configs, OffsetRange, TopicInfo } from '../topic-info.ts'
import { SEQUENCES } from './target-partition.ts'
import type { TargetPartition } from './target-partition.ts'

/**
 * Practically unlimited. As no operator would choose it, it also marks a topic whose restore with
 * new offsets has not ended.
 */
const UNFINISHED_MS = '9000000000000001'
/** With these a topic keeps any timestamp of a producer. */
const WHILE_RENUMBERING: Configs = {
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': UNFINISHED_MS,
  'message.timestamp.after.max.ms': UNFINISHED_MS,
}
/** With this a topic of Samsa takes the batches of a restore, and nothing else. */
const WHILE_KEEPING_OFFSETS: Configs = { [RESTORE_MARK.key]: String(RESTORE_MARK.valueMs) }

/** It tells the source and the kind of a restore. */
export function producerIdFor({ topicId }: RunTopic, keepsOffsets: boolean): number {
  const kind = keepsOffsets ? 2 ** 32 : 0
  return RESTORED_BATCHES.firstProducerId + kind + crc32c(Buffer.from(topicId))
}

export interface Wanted {
  readonly name: string
  readonly source: RunTopic
  readonly replicationFactor: number
  readonly configs: Configs
  /** Those that the operator has given. They are in `configs` too, unless they are empty. */
  readonly overrides: Configs
  /** Unless an earlier attempt has begun otherwise. */
  readonly keepsOffsets: boolean
}

export interface TargetTopic extends TopicInfo {
  readonly partitions: readonly TargetPartition[]
  readonly keepsOffsets: boolean
}

/**
 * Reads a topic that exists. Throws unless it is empty or has only records of a restore of the same
 * source.
 */
export async function inspectTarget(
  cluster: Cluster,
  admin: Admin,
  wanted: Wanted,
): Promise<TargetTopic> {
  const { name, source } = wanted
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
    if (isEmpty) return { ...place, startOffset, endOffset, lastBatch: undefined }
    const lastBatch = await fetchBatchAt(cluster, place, endOffset - 1)
    const isRenumbered =
      lastBatch?.producerId === producerIdFor(source, false) &&
      lastBatch.lastSequence === (endOffset - 1) % SEQUENCES
    if (!isRenumbered && lastBatch?.producerId !== producerIdFor(source, true)) {
      throw new BackupError(
        `The topic ${name} exists, and ${partitionName(place)} has been written to. ${advice}`,
      )
    }
    return { ...place, startOffset, endOffset, lastBatch }
  }
  const partitions = await sideBySide(partitionsOf(info), (place) => inspect(place, rangeOf(place)))
  // An earlier attempt is continued in its own way.
  const lastBatch = partitions.find((partition) => partition.lastBatch)?.lastBatch
  const keepsOffsets = isUnfinished(info)
    ? temporaryConfigs(info) === WHILE_KEEPING_OFFSETS
    : lastBatch && lastBatch.producerId === producerIdFor(source, true)
  const target = { ...info, partitions, keepsOffsets: keepsOffsets ?? wanted.keepsOffsets }
  checkRoomForMark(target, wanted)
  return target
}

/** After an interruption nothing would remember the value that the mark has replaced. */
function checkRoomForMark(target: TargetTopic, { name, configs, overrides }: Wanted): void {
  const { key } = RESTORE_MARK
  const own = target.configs[key]
  const isKnown = own === undefined || own === configs[key] || key in overrides
  if (target.keepsOffsets && !isUnfinished(target) && !isKnown)
    throw new BackupError(
      `The restore changes ${key} of ${name} while it runs. To get the present value back afterwards, add --config ${key}=${own}.`,
    )
}

/** Returns the names of the saved configs that the cluster does not know. They are left out. */
export async function createTarget(
  cluster: Cluster,
  admin: Admin,
  { name, source, replicationFactor, configs, overrides, keepsOffsets }: Wanted,
): Promise<string[]> {
  const temporary = keepsOffsets ? WHILE_KEEPING_OFFSETS : WHILE_RENUMBERING
  const given = new Map(Object.entries({ ...configs, ...temporary }))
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
  const names = Object.keys(overrides).filter((name) => !(name in temporaryConfigs(target)))
  await setConfigs(admin, target.name, names, configs)
  const changed = Object.entries(configs).filter(([name]) => names.includes(name))
  return {
    ...target,
    effectiveConfigs: { ...target.effectiveConfigs, ...Object.fromEntries(changed) },
  }
}

/** Makes a topic that existed before take batches at their offsets. */
export async function markTarget(admin: Admin, name: string): Promise<void> {
  await setConfigs(admin, name, [RESTORE_MARK.key], WHILE_KEEPING_OFFSETS)
}

/**
 * Gives a topic its own values for the configs that were `temporary`, and `defaults` for those that
 * it had inherited.
 */
export async function finishTarget(
  admin: Admin,
  { name, configs }: Wanted,
  temporary: readonly string[],
  defaults: Configs,
): Promise<void> {
  const names = new Set([...temporary, ...Object.keys(defaults)])
  await setConfigs(admin, name, [...names], { ...configs, ...defaults })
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

/** The configs that a topic has only until its restore has ended. */
export function temporaryConfigs({ configs }: Pick<TopicInfo, 'configs'>): Configs {
  const { key } = RESTORE_MARK
  return [WHILE_RENUMBERING, WHILE_KEEPING_OFFSETS].find((some) => some[key] === configs[key]) ?? {}
}

export function isUnfinished(topic: Pick<TopicInfo, 'configs'>): boolean {
  return RESTORE_MARK.key in temporaryConfigs(topic)
}
