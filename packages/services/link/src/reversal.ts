// Makes the source of a link that is over a mirror of the cluster that has taken over.
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { linkKeys, linkValue, queueOf } from '@samsa/config'
import { chunksOf } from '@samsa/stdx'
import { MAX_RECORDS } from './batches.ts'
import type { OffsetRange, Sides } from './comparison.ts'
import { store, storeMirrors } from './definitions.ts'
import type { Change } from './definitions.ts'
import { LinkError } from './links.ts'
import { findActivity, findWritten, rewindGroups } from './old-site.ts'
import { planReversal } from './reversal-plan.ts'
import type { ReversedTopic } from './reversal-plan.ts'
import { isFollowedTopic, isReserved, isTrustedSql } from './round.ts'
import type { Round } from './round.ts'
import { isDenial } from './source-table.ts'
import { isCommandTopic } from './sql.ts'
import type { StoredLink } from './stranded.ts'

export interface ReversalOptions {
  /** The name of the link at the old site, which must exist. */
  readonly back: string
  /** Called before the old site loses these offsets. It rejects to prevent that. */
  readonly release: (stranded: readonly OffsetRange[]) => Promise<void>
  /** Calls `obstacle` until that resolves to undefined. A string completes "Waiting for …". */
  readonly wait: (obstacle: () => Promise<string | undefined>) => Promise<void>
}

/**
 * Makes the topics of the old site mirrors, and resolves to those that it has changed. `sides` are
 * those of `forward`. It can be interrupted anywhere, and run again.
 */
export async function applyReversal(
  forward: StoredLink,
  sides: Sides,
  options: ReversalOptions,
): Promise<ReversedTopic[]> {
  const plan = async () => (await planReversal(forward, sides, options.back)).topics
  // SQL and delayed delivery stop when these are mirrors. Until then they write to the others.
  const queues = new Set(forward.mirrors.keys().map(queueOf))
  const first = (await plan()).filter(({ name }) => isCommandTopic(name) || queues.has(name))
  await mirror(sides.source, first, options)
  const done = new Set(first.map(({ name }) => name))
  let others: ReversedTopic[] = []
  await options.wait(async () => {
    others = (await plan()).filter(({ name }) => !done.has(name))
    const activity = await findActivity(forward, sides.source, others)
    return activity && `${activity} to stop at the old site`
  })
  await rewindGroups(forward, sides, [...first, ...others])
  await mirror(sides.source, others, options)
  return [...first, ...others]
}

/**
 * The only step of a link that awaits its reversal: it reports the topics of this cluster that it is
 * to mirror, and may not read at its source.
 */
export async function checkReadable(round: Round): Promise<void> {
  const text = `The link copies nothing until samsa link reverse ${round.settings.reverses} has ended at its source. Run that again.`
  round.lose({ kind: 'topic', text })
  const names = (await round.target.listTopics())
    .map(({ name }) => name)
    .filter((name) => isFollowedTopic(round, name))
    .filter((name) => !isReserved(round, 'TOPIC', name) || isTrustedSql(round, 'Topic', name))
  const options = { includeAuthorizedOperations: true }
  for (const some of chunksOf(names, MAX_RECORDS))
    for (const [name, topic] of await round.source.describeTopics(some, options)) {
      if (KafkaClientError.is(topic, 'UNKNOWN_TOPIC_OR_PARTITION')) continue
      if (topic instanceof Error && !isDenial(topic)) throw topic
      const allowed = topic instanceof Error ? [] : (topic.authorizedOperations ?? [])
      if (!allowed.includes('READ') || !allowed.includes('DESCRIBE_CONFIGS'))
        round.fail(`The link's user needs Read and DescribeConfigs on ${name}.`, name)
    }
}

async function mirror(
  oldSite: Admin,
  topics: readonly ReversedTopic[],
  { back, release }: ReversalOptions,
): Promise<void> {
  const stranded = topics.flatMap((topic) => topic.stranded)
  if (stranded.length > 0) await release(stranded)
  const replaced = topics.filter(({ isReplaced }) => isReplaced)
  const writable = replaced.filter(({ isMirror }) => !isMirror)
  // That makes the names read-only, also if a client creates such a topic again.
  await storeMirrors(
    oldSite,
    writable.map(({ name }) => [name, { link: back, state: 'creating' }]),
  )
  // The leaders check that for the topics which they truncate.
  const written = await findWritten(oldSite, writable)
  if (written !== undefined)
    throw new LinkError(`${written} has just been written at the old site. Run the command again.`)
  const changes = topics.flatMap((topic) => (topic.isReplaced ? [] : changesOf(topic, back)))
  for (const some of chunksOf(changes, MAX_RECORDS)) await store(oldSite, some)
  for (const some of chunksOf(replaced, MAX_RECORDS))
    (await oldSite.deleteTopics({ topicIds: some.map(({ oldId }) => oldId) })).all()
}

/** A leader must know its truncation when it learns that it has a mirror. */
function changesOf({ name, oldId, newId, truncations }: ReversedTopic, link: string): Change[] {
  const ids = { topicId: oldId, sourceTopicId: newId }
  return [
    ...truncations.map((own): Change => [linkKeys.truncation(name, own.partition), linkValue(own)]),
    [linkKeys.mirror(name), linkValue({ link, state: 'mirroring', ...ids })],
  ]
}
