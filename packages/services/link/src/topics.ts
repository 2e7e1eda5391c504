import { KafkaClientError } from '@samsa/client'
import type { Admin, TopicDescription } from '@samsa/client'
import type { Mirror } from '@samsa/config'
import { ZERO_UUID } from '@samsa/protocol'
import { isInternalTopic, messageOf } from '@samsa/stdx'
import { storeMirrors } from './definitions.ts'
import { activeMirrors, isReserved, isSelected } from './round.ts'
import type { Round } from './round.ts'
import { copyConfigs, describeConfigs, firstConfigs } from './topic-configs.ts'

type Topics = ReadonlyMap<string, TopicDescription>

/** Creates the mirrors that are missing, and gives the others new partitions and configurations. */
export async function copyTopics(round: Round): Promise<void> {
  const { link, settings, mirrors, source, target, note } = round
  const listed = (await source.listTopics()).map(({ name }) => name)
  for (const name of settings.topics)
    if (!name.includes('*') && !listed.includes(name) && !mirrors.has(name))
      note(`The source has no topic ${name}, or the link may not describe it.`)
  const wanted = new Set(
    listed.filter((name) => isSelected(name, settings.topics, settings.excludedTopics)),
  )
  for (const name of wanted) {
    if (!isReserved(round, 'TOPIC', name)) continue
    wanted.delete(name)
    note(`${name} is not mirrored: a service of this cluster keeps its state under that name.`)
  }
  const unpromoted = new Map(
    [...mirrors].filter(([, mirror]) => mirror.link === link && mirror.state !== 'promoted'),
  )
  for (const name of wanted) {
    const owner = mirrors.get(name)?.link ?? link
    if (owner !== link) note(`${name} belongs to the link ${owner}.`)
  }
  const added = [...wanted].filter((name) => !mirrors.has(name) && !isInternalTopic(name))
  const names = [...unpromoted.keys(), ...added]
  const [theirs, ours] = await Promise.all([describe(source, names), describe(target, names)])
  const isGone = ([name, { state, topicId }]: [string, Mirror]): boolean =>
    state === 'creating' ? !wanted.has(name) : topicId !== ours.get(name)?.topicId
  const gone = new Map([...unpromoted].filter(isGone).map(([name]) => [name, null]))
  // If the link still wants a deleted mirror, the next round creates it again.
  await storeMirrors(target, gone)
  const active = activeMirrors(round)
  const missing: TopicDescription[] = []
  const mirrored: string[] = []
  for (const [name, topic] of theirs) {
    if (gone.has(name)) continue
    const [own, mirror] = [ours.get(name), active.get(name)]
    if (own === undefined || mirrors.get(name)?.state === 'creating') missing.push(topic)
    else if (own.topicId !== mirror?.topicId)
      round.lose({ kind: 'topic', topic: name, text: isTaken(name) })
    else if (isSourceOf(mirror, topic)) mirrored.push(name)
  }
  await addPartitions(round, mirrored, theirs, ours)
  await copyConfigs(round, [...mirrored, ...(await createMirrors(round, missing, ours))])
}

/** Whether the source's topic is still the one that the mirror began with. */
export function isSourceOf({ sourceTopicId }: Mirror, { topicId }: TopicDescription): boolean {
  return sourceTopicId === undefined || sourceTopicId === topicId
}

/** Those of the topics that exist. */
export async function describe(admin: Admin, names: readonly string[]): Promise<Topics> {
  const outcomes = await admin.describeTopics(names)
  for (const [name, error] of outcomes.errors())
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) outcomes.delete(name)
  return outcomes.all()
}

/** The end offset of each partition, by its key. */
export async function endOffsets(
  admin: Admin,
  topics: Iterable<TopicDescription>,
): Promise<Map<string, number>> {
  const queries = [...topics].flatMap(({ name: topic, partitions }) =>
    partitions.map((_, partition) => ({ topic, partition, offset: 'latest' }) as const),
  )
  const listed = (await admin.listOffsets(queries)).all()
  return new Map(Array.from(listed, ([key, { offset }]) => [key, offset]))
}

async function addPartitions(
  { target }: Round,
  names: readonly string[],
  theirs: Topics,
  ours: Topics,
): Promise<void> {
  const countIn = (topics: Topics, name: string): number => topics.get(name)?.partitions.length ?? 0
  const grown = names.filter((name) => countIn(theirs, name) > countIn(ours, name))
  const totals = grown.map((name) => [name, { total: countIn(theirs, name) }])
  if (grown.length > 0) (await target.createPartitions(Object.fromEntries(totals))).all()
}

/**
 * Marks the names as read-only before the topics exist, so that no producer can get in first.
 * Returns the names of the new mirrors.
 */
async function createMirrors(
  round: Round,
  topics: readonly TopicDescription[],
  ours: Topics,
): Promise<string[]> {
  const { link, settings, source, target, fail } = round
  if (topics.length === 0) return []
  const described = await describeConfigs(
    source,
    topics.map(({ name }) => name),
  )
  const { replicationFactor } = settings
  const wanted = topics.flatMap(({ name, topicId, partitions }) => {
    const entries = described.get(name) ?? []
    if (entries instanceof Error) {
      fail(
        `${name} is not mirrored without DescribeConfigs at the source: ${messageOf(entries)}`,
        name,
      )
      return []
    }
    const sourceTopicId = topicId === ZERO_UUID ? undefined : topicId
    const topic = { name, partitions: partitions.length, configs: firstConfigs(entries) }
    return {
      name,
      sourceTopicId,
      topic: { ...topic, ...(replicationFactor && { replicationFactor }) },
    }
  })
  await storeMirrors(
    target,
    wanted.map(({ name }) => [name, { link, state: 'creating' }]),
  )
  const created = await target.createTopics(
    wanted.filter(({ name }) => !ours.has(name)).map(({ topic }) => topic),
  )
  const changes = new Map<string, Mirror | null>()
  for (const { name, sourceTopicId } of wanted) {
    const outcome = created.get(name)
    const own = ours.get(name)
    if (outcome instanceof Error) fail(`${name} cannot be created: ${messageOf(outcome)}`, name)
    // An earlier round has created it, unless a client did just before.
    else if (own !== undefined && (await hasRecords(target, own))) changes.set(name, null)
    else {
      const topicId = (outcome ?? own)?.topicId
      changes.set(name, { link, state: 'mirroring', topicId, sourceTopicId })
    }
  }
  await storeMirrors(target, changes)
  return [...changes].flatMap(([name, mirror]) => (mirror === null ? [] : name))
}

async function hasRecords(admin: Admin, topic: TopicDescription): Promise<boolean> {
  return (await endOffsets(admin, [topic])).values().some((offset) => offset > 0)
}

function isTaken(name: string): string {
  return `${name} is not mirrored: this cluster has another topic with that name.`
}
