import { KafkaClientError } from '@samsa/client'
import type { Admin, CreatedTopic, TopicDescription } from '@samsa/client'
import type { Mirror } from '@samsa/config'
import { ZERO_UUID } from '@samsa/protocol'
import { chunksOf, isInternalTopic, messageOf, parsePartitionKey } from '@samsa/stdx'
import { batchesOf, MAX_RECORDS } from './batches.ts'
import { storeMirrors } from './definitions.ts'
import { activeMirrors, isReserved, isSelected, isTrustedSql } from './round.ts'
import type { Round } from './round.ts'
import { copyConfigs, describeConfigs, firstConfigs } from './topic-configs.ts'

/** The metadata records of a new topic besides its partitions: its own, and its first configurations. */
const TOPIC_RECORDS = 6

type Topics = ReadonlyMap<string, TopicDescription>

/** Creates the mirrors that are missing, and gives the others new partitions and configurations. */
export async function copyTopics(round: Round, nowMs: number): Promise<void> {
  const { link, settings, mirrors, source, target, note } = round
  const listed = (await source.listTopics()).map(({ name }) => name)
  for (const name of settings.topics)
    if (!name.includes('*') && !listed.includes(name) && !mirrors.has(name))
      note(`The source has no topic ${name}, or the link may not describe it.`)
  const wanted = new Set(
    listed.filter((name) => isSelected(name, settings.topics, settings.excludedTopics)),
  )
  for (const name of wanted) {
    if (!isReserved(round, 'TOPIC', name) || isTrustedSql(round, 'Topic', name)) continue
    wanted.delete(name)
    note(`${name} is not mirrored: a service of this cluster keeps its state under that name.`)
  }
  for (const name of listed) if (isTrustedSql(round, 'Topic', name)) wanted.add(name)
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
  const gone = new Map<string, Mirror | null>()
  // A deleted mirror that the link still wants stays read-only, and keeps the link from being over.
  for (const [name] of [...unpromoted].filter(isGone))
    gone.set(name, wanted.has(name) && !ours.has(name) ? { link, state: 'creating' } : null)
  if (gone.size > 0) await round.confirm()
  await storeMirrors(target, gone)
  const active = activeMirrors(round)
  const missing: TopicDescription[] = []
  const mirrored = new Map<string, number>()
  for (const [name, topic] of theirs) {
    if (gone.has(name)) continue
    const [own, mirror] = [ours.get(name), active.get(name)]
    if (own === undefined || mirrors.get(name)?.state === 'creating') missing.push(topic)
    else if (own.topicId !== mirror?.topicId)
      round.lose({ kind: 'topic', topic: name, text: isTaken(name) })
    else if (isSourceOf(mirror, topic)) mirrored.set(name, own.partitions.length)
  }
  for (const [name, count] of await createMirrors(round, missing, ours, nowMs))
    mirrored.set(name, count)
  await addPartitions(round, mirrored, theirs)
  await copyConfigs(round, [...mirrored.keys()])
}

/** Whether the source's topic is still the one that the mirror began with. */
export function isSourceOf({ sourceTopicId }: Mirror, { topicId }: TopicDescription): boolean {
  return sourceTopicId === undefined || sourceTopicId === topicId
}

/** Those of the topics that exist. */
export async function describe(admin: Admin, names: readonly string[]): Promise<Topics> {
  const topics = new Map<string, TopicDescription>()
  for (const some of chunksOf(names, MAX_RECORDS))
    for (const [name, outcome] of await admin.describeTopics(some)) {
      if (!(outcome instanceof Error)) topics.set(name, outcome)
      else if (!KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION')) throw outcome
    }
  return topics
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

/** `present` has the number of partitions that some mirrors have here. */
async function addPartitions(
  round: Round,
  present: ReadonlyMap<string, number>,
  theirs: Topics,
): Promise<void> {
  const steps: { name: string; total: number; added: number }[] = []
  for (const [name, count] of present) {
    const wanted = theirs.get(name)?.partitions.length ?? 0
    for (let from = count; from < wanted; from += MAX_RECORDS) {
      const added = Math.min(MAX_RECORDS, wanted - from)
      steps.push({ name, total: from + added, added })
    }
  }
  if (steps.length > 0) await round.confirm()
  for (const some of batchesOf(steps, ({ added }) => added)) {
    const totals = Object.fromEntries(some.map(({ name, total }) => [name, { total }]))
    ;(await round.target.createPartitions(totals)).all()
  }
}

/**
 * Marks the names as read-only before the topics exist, so that no producer can get in first.
 * Returns the number of partitions of each new mirror, which a large one has yet to raise.
 */
async function createMirrors(
  round: Round,
  topics: readonly TopicDescription[],
  ours: Topics,
  createdAtMs: number,
): Promise<Map<string, number>> {
  const { link, settings, source, target, fail } = round
  if (topics.length === 0) return new Map()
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
    const topic = {
      name,
      partitions: Math.min(MAX_RECORDS, partitions.length),
      configs: firstConfigs(entries),
    }
    return {
      name,
      sourceTopicId,
      topic: { ...topic, ...(replicationFactor && { replicationFactor }) },
    }
  })
  await round.confirm()
  // The controller writes a record even for an unchanged key, and a creation can fail for long.
  const unmarked = wanted.filter(({ name }) => round.mirrors.get(name)?.state !== 'creating')
  await storeMirrors(
    target,
    unmarked.map(({ name }) => [name, { link, state: 'creating' }]),
  )
  const absent = wanted.filter(({ name }) => !ours.has(name)).map(({ topic }) => topic)
  const created = new Map<string, CreatedTopic | Error>()
  for (const some of batchesOf(absent, ({ partitions }) => TOPIC_RECORDS + partitions)) {
    await round.confirm()
    for (const [name, outcome] of await target.createTopics(some)) created.set(name, outcome)
  }
  const written = await withRecords(
    target,
    wanted.flatMap(({ name }) => ours.get(name) ?? []),
  )
  const changes = new Map<string, Mirror | null>()
  const counts = new Map<string, number>()
  for (const { name, sourceTopicId, topic } of wanted) {
    const outcome = created.get(name)
    const own = ours.get(name)
    if (outcome instanceof Error) fail(`${name} cannot be created: ${messageOf(outcome)}`, name)
    // An earlier round has created it, unless a client did just before.
    else if (written.has(name)) changes.set(name, null)
    else {
      const topicId = (outcome ?? own)?.topicId
      changes.set(name, { link, state: 'mirroring', topicId, sourceTopicId, createdAtMs })
      counts.set(name, own?.partitions.length ?? topic.partitions)
    }
  }
  await storeMirrors(target, changes)
  return counts
}

/** The names of those that have had a record. */
async function withRecords(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<Set<string>> {
  const written = (await endOffsets(admin, topics)).entries().filter(([, offset]) => offset > 0)
  return new Set(written.map(([key]) => parsePartitionKey(key).topic))
}

function isTaken(name: string): string {
  return `${name} is not mirrored: this cluster has another topic with that name.`
}
