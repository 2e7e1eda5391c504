// Makes the source of a link that is over a mirror of the cluster that has taken over.
import { isMirrorOf, linkConfig } from '@samsa/config'
import { chunksOf, listed } from '@samsa/stdx'
import { MAX_RECORDS } from './batches.ts'
import type { Sides } from './comparison.ts'
import { readStored, storeMirrors } from './definitions.ts'
import { LinkError } from './links.ts'
import { isFollowedTopic, isOver } from './round.ts'
import { strandedRanges } from './stranded.ts'
import type { OffsetRange, StoredLink } from './stranded.ts'
import { describe, isSourceOf } from './topics.ts'

/** What becomes of the topics at the old site that were mirrored. */
export interface Reversal {
  /** They hold the start of the new site's topic, and go on from their ends. */
  readonly kept: readonly { name: string; oldId: string; newId: string }[]
  /** They are deleted, and copied again: a mirror never truncates. */
  readonly replaced: readonly { name: string; oldId: string }[]
  /** They would have to be replaced, but the link's lists lack them. So they stay as they are. */
  readonly left: readonly string[]
  /** What only the replaced topics have. */
  readonly stranded: readonly OffsetRange[]
}

/** `sides` are those of `forward`: its source is the old site. Changes nothing. */
export async function planReversal(forward: StoredLink, sides: Sides): Promise<Reversal> {
  const { link, mirrors } = forward
  const own = [...mirrors].filter(([, mirror]) => mirror.link === link)
  if (!isOver(forward)) {
    const waiting = own.filter(([, { state }]) => state !== 'promoted').map(([name]) => name)
    throw new LinkError(
      `Only a link whose mirrors are all promoted can be reversed. ${link} still mirrors ${listed(waiting) || 'new topics'}.`,
    )
  }
  // An interrupted reversal has made some of them mirrors already.
  const atOldSite = linkConfig(await readStored(sides.source)).mirrors
  const stale = own.find(([name]) => atOldSite.get(name)?.state === 'promoted')
  if (stale !== undefined)
    throw new LinkError(
      `The old site has promoted ${stale[0]} from its link ${atOldSite.get(stale[0])?.link}. Delete that link there first.`,
    )
  const names = own.map(([name]) => name).filter((name) => !atOldSite.has(name))
  const [theirs, ours] = [await describe(sides.source, names), await describe(sides.target, names)]
  const ranges = Map.groupBy(await strandedRanges(forward, sides.source), ({ topic }) => topic)
  const kept: Reversal['kept'][number][] = []
  const replaced: Reversal['replaced'][number][] = []
  const left: string[] = []
  for (const [name, mirror] of own) {
    const [old, now] = [theirs.get(name), ours.get(name)]
    if (old === undefined || now === undefined || !isMirrorOf(mirror, now.topicId)) continue
    const isPrefix =
      !ranges.has(name) && old.partitions.length <= now.partitions.length && isSourceOf(mirror, old)
    if (isPrefix) kept.push({ name, oldId: old.topicId, newId: now.topicId })
    else if (isFollowedTopic(forward, name)) replaced.push({ name, oldId: old.topicId })
    else left.push(name)
  }
  return { kept, replaced, left, stranded: replaced.flatMap(({ name }) => ranges.get(name) ?? []) }
}

/** The old site must have the link `back`. Its leaders compare their last batches before they append. */
export async function applyReversal(
  { kept, replaced }: Reversal,
  { source }: Sides,
  back: string,
): Promise<void> {
  await storeMirrors(
    source,
    kept.map(({ name, oldId, newId }) => [
      name,
      { link: back, state: 'mirroring', topicId: oldId, sourceTopicId: newId },
    ]),
  )
  for (const some of chunksOf(replaced, MAX_RECORDS))
    (await source.deleteTopics({ topicIds: some.map(({ oldId }) => oldId) })).all()
}
