import { KafkaClientError, PartitionReader, retryHeaders } from '@samsa/client'
import type { Admin } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { messageOf, partitionName } from '@samsa/stdx'
import type { ListenerRuntime } from './deliveries.ts'
import { DEFAULT_SUFFIX } from './retry-topics.ts'

const LIMIT = { timeoutMs: 5000 }

/**
 * The names of retry topics follow from `attempts` and the delays. Returns the suffixes of earlier
 * settings under which records still wait, each with the listener's topics that have such records.
 * A failure is only a warning.
 */
export async function findFormerRetries(runtime: ListenerRuntime): Promise<Map<string, string[]>> {
  const { environment, settings, policy } = runtime
  const found = new Map<string, string[]>()
  if (!settings.retryTopics) return found
  const { suffix: stem = DEFAULT_SUFFIX } = settings.retryTopics
  const isFormer = (suffix: string): boolean =>
    /^(-\d+)?$/.test(suffix.slice(stem.length)) &&
    policy.rounds.every((round) => round.suffix !== suffix)
  const listed = await environment.admin
    .listTopics(LIMIT)
    .catch((error: unknown) => warn(runtime, 'the retry topics', error))
  for (const { name } of listed ?? [])
    for (const topic of settings.topicNames) {
      const suffix = name.slice(topic.length)
      if (!name.startsWith(topic + stem) || !isFormer(suffix)) continue
      if (await mustRead(runtime, topic, suffix))
        found.set(suffix, [...(found.get(suffix) ?? []), topic])
    }
  return found
}

/**
 * Whether a consumer should end after this error, and not restart: it reads former retry topics, and
 * lacks the rights on them or their group.
 */
export async function givesUpFormerRetries(
  runtime: ListenerRuntime,
  suffix: string,
  error: unknown,
): Promise<boolean> {
  if (suffix === '' || runtime.policy.rounds.some((round) => round.suffix === suffix)) return false
  const { topicNames } = runtime.settings
  const denial = toolkit.findCause(error, KafkaClientError)?.errorName
  if (denial === 'GROUP_AUTHORIZATION_FAILED') {
    for (const topic of topicNames) warn(runtime, topic + suffix, error)
    return true
  }
  if (denial !== 'TOPIC_AUTHORIZATION_FAILED') return false
  // The denied topic may be another one, such as the dead letter topic.
  const needed = await Promise.all(topicNames.map((topic) => mustRead(runtime, topic, suffix)))
  return !needed.includes(true)
}

async function mustRead(runtime: ListenerRuntime, topic: string, suffix: string): Promise<boolean> {
  const { environment, settings } = runtime
  try {
    return await hasWaitingRecords(environment.admin, settings.groupId + suffix, topic + suffix)
  } catch (error) {
    warn(runtime, topic + suffix, error)
    return false
  }
}

function warn({ environment, settings }: ListenerRuntime, what: string, error: unknown): undefined {
  if (environment.closed.aborted) return
  environment.logger.warn(
    `Listener ${settings.id} cannot read ${what}, and may miss the retries of earlier settings: ${messageOf(error)}`,
  )
}

/** Groups share retry topics. Only its offsets show that a group has read one, and how far. */
async function hasWaitingRecords(admin: Admin, groupId: string, topic: string): Promise<boolean> {
  const { partitions } = (await admin.describeTopics([topic], LIMIT)).one(topic)
  const places = partitions.map((_, partition) => ({ topic, partition }))
  const list = async (offset: 'earliest' | 'latest') => {
    const queries = places.map((place) => ({ ...place, offset }))
    return await admin.listOffsets(queries, LIMIT)
  }
  const [starts, ends] = await Promise.all([list('earliest'), list('latest')])
  // An empty topic needs no rights on the group.
  const isEmpty = (key: string): boolean => starts.one(key).offset === ends.one(key).offset
  if (places.map(partitionName).every(isEmpty)) return false
  const committed = (await admin.listConsumerGroupOffsets({ [groupId]: places }, LIMIT))
    .one(groupId)
    .all()
  if (committed.values().every((offset) => offset === null)) return false
  const ranges = places.map((place) => {
    const key = partitionName(place)
    const offset = Math.max(starts.one(key).offset, committed.get(key)?.offset ?? 0)
    return { ...place, offset, endOffset: ends.one(key).offset }
  })
  // The lag may be only the marker of a transaction, or that of a program with similar names.
  for await (const fetched of new PartitionReader(admin.cluster).read(ranges, LIMIT.timeoutMs))
    for (const { headers } of fetched.records())
      return headers.some(({ key }) => key === retryHeaders.group)
  return false
}
