// What becomes of the topics at the old site when a link that is over is reversed.
import type { Admin, TopicDescription } from '@samsa/client'
import { isMirrorOf } from '@samsa/config'
import type { LinkLoss, Truncation } from '@samsa/config'
import { isStreamsTopic, listed, partitionKey, present } from '@samsa/stdx'
import { readBounds } from './comparison.ts'
import type { Bounds, OffsetRange, Sides } from './comparison.ts'
import { isDiverged } from './health.ts'
import { LinkError, Links } from './links.ts'
import type { MirrorView } from './links.ts'
import { isFollowedTopic, isOver } from './round.ts'
import { copiedOf } from './stranded.ts'
import type { StoredLink } from './stranded.ts'
import { describeConfigs } from './topic-configs.ts'
import { describe, endOffsets, isSourceOf } from './topics.ts'

/** A topic of the old site that is to become a mirror. */
export interface ReversedTopic {
  readonly name: string
  readonly oldId: string
  readonly newId: string
  /** By partition, the offset before which both sites have the same records. */
  readonly cuts: readonly number[]
  readonly bounds: readonly Bounds[]
  /** Its offsets from the cuts on, which it loses. */
  readonly stranded: readonly OffsetRange[]
  /** Whether it is deleted and copied again. Otherwise it keeps what `truncations` leave. */
  readonly isReplaced: boolean
  readonly truncations: readonly Truncation[]
  /** An earlier attempt has made it a mirror, which has stopped. */
  readonly isMirror: boolean
}

export interface ReversalPlan {
  readonly topics: readonly ReversedTopic[]
  /** The topics that cannot become mirrors, and stay as they are. */
  readonly left: readonly LinkLoss[]
}

interface Candidate {
  readonly old: TopicDescription
  readonly now: TopicDescription
  /** Undefined if one site has created the topic again. */
  readonly copied: readonly number[] | undefined
  readonly mirror: MirrorView | undefined
}

/**
 * `sides` are those of `forward`: its source is the old site, whose link is to be `back`. It leaves
 * out what an earlier attempt has finished, and changes nothing.
 */
export async function planReversal(
  forward: StoredLink,
  sides: Sides,
  back: string,
): Promise<ReversalPlan> {
  const left: LinkLoss[] = []
  const leave = (topic: string, reason: string): void =>
    void left.push({ kind: 'topic', topic, text: `${topic} stays as it is: ${reason}.` })
  const candidates = await findCandidates(forward, sides, back, leave)
  const bounds = await readBounds(
    sides.source,
    candidates.flatMap(({ old }) =>
      old.partitions.map((_, partition) => ({ topic: old.name, partition })),
    ),
  )
  const kinds = await readKinds(sides.source, candidates)
  const topics: ReversedTopic[] = []
  for (const candidate of candidates) {
    const topic = planTopic(candidate, bounds, kinds.get(candidate.old.name))
    if (topic.isReplaced && !isFollowedTopic(forward, topic.name))
      leave(topic.name, 'it would have to be copied again, and the link excludes it')
    else topics.push(topic)
  }
  return { topics, left }
}

async function findCandidates(
  forward: StoredLink,
  { source, target }: Sides,
  back: string,
  leave: (topic: string, reason: string) => void,
): Promise<Candidate[]> {
  const own = [...forward.mirrors].filter(([, { link }]) => link === forward.link)
  if (!isOver(forward)) {
    const waiting = own.filter(([, { state }]) => state !== 'promoted').map(([name]) => name)
    throw new LinkError(
      `Only a link whose mirrors are all promoted can be reversed. ${forward.link} still mirrors ${listed(waiting) || 'new topics, until samsa link promote ends that'}.`,
    )
  }
  const views = (await new Links(source).list()).flatMap(({ mirrors }) => mirrors)
  const atOldSite = new Map(views.map((mirror) => [mirror.topic, mirror]))
  const names = own.map(([name]) => name)
  const [theirs, ours] = [await describe(source, names), await describe(target, names)]
  const ends = await endOffsets(source, theirs.values())
  const candidates: Candidate[] = []
  for (const [name, promoted] of own) {
    const [old, now, mirror] = [theirs.get(name), ours.get(name), atOldSite.get(name)]
    if (mirror?.state === 'promoted')
      throw new LinkError(
        `The old site has promoted ${name} from its link ${mirror.link}. Delete that link there first.`,
      )
    if (old === undefined || now === undefined) continue
    const isSame = isSourceOf(promoted, old) && isMirrorOf(promoted, now.topicId)
    const copied = isSame ? copiedOf(forward, old, ends) : undefined
    if (mirror !== undefined && mirror.link !== back)
      leave(name, `the old site mirrors it with its link ${mirror.link}`)
    else if (mirror === undefined || mirror.state === 'creating')
      candidates.push({ old, now, copied, mirror: undefined })
    else if (isDiverged(mirror)) candidates.push({ old, now, copied, mirror })
  }
  return candidates
}

type Kind = 'tiered' | 'compacted' | undefined

async function readKinds(admin: Admin, all: readonly Candidate[]): Promise<Map<string, Kind>> {
  const kinds = new Map<string, Kind>()
  const names = all.map(({ old }) => old.name)
  for (const [name, entries] of await describeConfigs(admin, names)) {
    if (entries instanceof Error) throw entries
    const valueOf = (key: string): string => entries.find((e) => e.name === key)?.value ?? ''
    if (valueOf('remote.storage.enable') === 'true') kinds.set(name, 'tiered')
    else if (valueOf('cleanup.policy').includes('compact')) kinds.set(name, 'compacted')
  }
  return kinds
}

function planTopic(
  { old, now, copied, mirror }: Candidate,
  all: ReadonlyMap<string, Bounds>,
  kind: Kind,
): ReversedTopic {
  const { name: topic, topicId } = old
  const cuts = old.partitions.map((_, partition) => copied?.[partition] ?? 0)
  const bounds = cuts.map((_, at) => present(all.get(partitionKey(topic, at)), 'it has bounds'))
  const stranded: OffsetRange[] = []
  const truncations: Truncation[] = []
  let isReplaced = copied === undefined || old.partitions.length > now.partitions.length
  for (const [partition, { startOffset, endOffset, leaderEpoch = 0 }] of bounds.entries()) {
    const cut = cuts[partition] ?? 0
    // What a running mirror has beyond the cut is this cluster's.
    const isRunning = mirror !== undefined && mirror.partitions[partition]?.state !== 'diverged'
    if (endOffset <= cut || isRunning) continue
    const first = Math.max(cut, startOffset)
    if (first < endOffset) stranded.push({ topic, partition, offset: first, endOffset })
    // Stranded records may have made the cleaner remove earlier ones with their keys.
    const offset = kind === 'compacted' ? startOffset : cut
    truncations.push({ topicId, partition, offset, endOffset, leaderEpoch })
    // A new topic id tells the instances of an application that their stores are invalid.
    const isChangelog = kind === 'compacted' && isStreamsTopic(topic)
    isReplaced ||= startOffset > cut || kind === 'tiered' || isChangelog
  }
  return {
    name: topic,
    oldId: topicId,
    newId: now.topicId,
    cuts,
    bounds,
    stranded,
    isReplaced,
    truncations: isReplaced ? [] : truncations,
    isMirror: mirror !== undefined,
  }
}
