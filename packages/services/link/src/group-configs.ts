import { configResourceKey, KafkaClientError } from '@samsa/client'
import type { AlterConfigOp, ConfigEntry, GroupListing } from '@samsa/client'
import { listed, messageOf, parsePartitionKey } from '@samsa/stdx'
import { activeMirrors, hasCutOver, isFollowedGroup } from './round.ts'
import type { Round } from './round.ts'
import { isDenial, isRefusal } from './source-table.ts'

/** The broker writes there with its own permissions. */
const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'

/**
 * Copies the configurations that are set on groups, such as `share.auto.offset.reset`. `groups` are
 * all that the source lists. Those in `reading` have offsets in mirrors. Those in `unread` have none
 * yet, so their configurations decide which of the waiting records they get.
 */
export async function copyGroupConfigs(
  round: Round,
  groups: readonly GroupListing[],
  reading: readonly string[],
  unread: readonly string[],
): Promise<void> {
  const [known, followed] = [new Set(reading), new Set([...reading, ...unread])]
  // Classic groups have none, and a source before Kafka 4.0 has only those.
  const modern: Pick<GroupListing, 'groupId' | 'type'>[] = [
    ...groups.filter(
      ({ groupId, type }) => followed.has(groupId) && /^(Consumer|Share|Streams)$/.test(type ?? ''),
    ),
    ...(await configuredOnly(round, groups)).map((groupId) => ({ groupId, type: undefined })),
  ]
  if (modern.length === 0) return
  const resources = modern.map(({ groupId }) => ({ type: 'GROUP', name: groupId }) as const)
  const [theirs, ours] = await Promise.all([
    round.source.describeConfigs(resources),
    round.target.describeConfigs(resources),
  ])
  for (const { groupId: name, type } of modern) {
    const key = configResourceKey({ type: 'GROUP', name })
    const [wanted = [], present = []] = [theirs.get(key), ours.get(key)]
    const lose = (reason: string): void =>
      round.lose({ kind: 'group', text: `The configuration of the group ${name} ${reason}` })
    if (isDenial(wanted)) {
      // A consumer group has only timeouts there.
      if (type !== 'Consumer') lose('is not copied without DescribeConfigs at the source.')
      continue
    }
    if (wanted instanceof Error) throw wanted
    if (present instanceof Error) throw present
    const values = ownValues(wanted)
    // Nothing shows that a group of this cluster with that name is the same.
    if (values.size === 0 && !known.has(name)) continue
    const letters = values.get(DEAD_LETTER_TOPIC) ?? ''
    if (letters !== '' && round.mirrors.get(letters)?.link !== round.link) {
      values.delete(DEAD_LETTER_TOPIC)
      lose(`lacks its dead letter topic ${letters}, which is not mirrored.`)
    }
    const configs = changesOf(values, ownValues(present))
    if (configs.length === 0) continue
    const obstacle = await obstacleToChange(round, name)
    if (obstacle !== undefined) {
      lose(`differs in ${listed(configs.map((config) => config.name))}, and stays: ${obstacle}.`)
      continue
    }
    await round.confirm()
    const outcomes = await round.target.incrementalAlterConfigs([{ type: 'GROUP', name, configs }])
    for (const error of outcomes.errors().values()) lose(`is not copied: ${messageOf(error)}`)
  }
}

/** A group that has never had a member is not listed. A source before Kafka 4.1 cannot name these. */
async function configuredOnly(round: Round, groups: readonly GroupListing[]): Promise<string[]> {
  if (activeMirrors(round).size === 0) return []
  const resources = await round.source.listConfigResources(['GROUP']).catch((error: unknown) => {
    if (isRefusal(error) || KafkaClientError.is(error, 'UNSUPPORTED_VERSION')) return []
    throw error
  })
  const existing = new Set(groups.map(({ groupId }) => groupId))
  return resources
    .map(({ name }) => name)
    .filter((name) => !existing.has(name) && isFollowedGroup(round, name))
}

/** The source must not reconfigure a group of this cluster, or redirect its dead letters. */
async function obstacleToChange(round: Round, groupId: string): Promise<string | undefined> {
  if (hasCutOver(round)) return 'a topic has been cut over'
  const [mirrors, query] = [activeMirrors(round), { [groupId]: null }]
  // It can have another type here.
  const outcomes = [
    ...(await round.target.listShareGroupOffsets(query)).values(),
    ...(await round.target.listConsumerGroupOffsets(query)).values(),
  ]
  for (const offsets of outcomes) {
    if (KafkaClientError.is(offsets, 'GROUP_ID_NOT_FOUND')) continue
    if (offsets instanceof Error) throw offsets
    for (const key of offsets.keys()) {
      const { topic } = parsePartitionKey(key)
      if (!mirrors.has(topic)) return `the group reads ${topic} here`
    }
  }
  return undefined
}

function ownValues(entries: readonly ConfigEntry[]): Map<string, string> {
  const own = entries.filter(({ source }) => source === 'DYNAMIC_GROUP_CONFIG')
  return new Map(own.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])))
}

function changesOf(wanted: Map<string, string>, present: Map<string, string>): AlterConfigOp[] {
  const changes: AlterConfigOp[] = []
  for (const [name, value] of wanted)
    if (present.get(name) !== value) changes.push({ name, operation: 'SET', value })
  for (const name of present.keys())
    if (!wanted.has(name)) changes.push({ name, operation: 'DELETE' })
  return changes
}
