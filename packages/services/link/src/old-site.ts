// The clients of the old site of a reversal: whether they have stopped, and their offsets.
import { KafkaClientError } from '@samsa/client'
import type { Admin, GroupListing, NewOffset } from '@samsa/client'
import { queueOf } from '@samsa/config'
import { sleep } from '@samsa/ports'
import { chunksOf, listed, parsePartitionKey, partitionKey } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import { MAX_RECORDS } from './batches.ts'
import { readBounds } from './comparison.ts'
import type { Sides } from './comparison.ts'
import { findConsuming, QUIET_MS } from './promotion.ts'
import type { ReversedTopic } from './reversal-plan.ts'
import { isSelected, isTrustedSql } from './round.ts'
import type { StoredLink } from './stranded.ts'

interface Group extends GroupListing {
  /** By partition key. For a share group, its start offsets. */
  readonly offsets: ReadonlyMap<string, number>
}

/**
 * Names what still uses these topics at the old site, as in "the producers of orders"; undefined if
 * nothing does. It takes two seconds. `ignoresServices` leaves out SQL and delayed delivery, which
 * the reversal stops itself.
 */
export async function findActivity(
  forward: StoredLink,
  source: Admin,
  topics: readonly ReversedTopic[],
  { ignoresServices = false } = {},
): Promise<string | undefined> {
  const names = new Set(topics.map(({ name }) => name))
  const groups = (await readGroups(source)).filter(
    ({ groupId }) => !ignoresServices || !isTrustedSql(forward, 'Group', groupId),
  )
  const consuming = await findConsuming(source, groups, (topic) => names.has(topic))
  if (consuming.length > 0) return `the consumers of ${listed(consuming.slice(0, 5))}`
  const writable = topics.filter(
    ({ name, isMirror }) => !isMirror && !(ignoresServices && names.has(queueOf(name))),
  )
  if (writable.length === 0) return undefined
  await sleep(source.cluster.world.clock, QUIET_MS)
  const written = await findWritten(source, writable)
  return written && `the producers of ${written}`
}

/** One that has got records since its plan, or has an open transaction. */
export async function findWritten(
  source: Admin,
  topics: readonly ReversedTopic[],
): Promise<string | undefined> {
  const places = topics.flatMap(({ name: topic, bounds }) =>
    bounds.map(({ endOffset }, partition) => ({ topic, partition, endOffset })),
  )
  const now = await readBounds(source, places)
  return places.find(({ topic, partition, endOffset }) => {
    const bounds = now.get(partitionKey(topic, partition))
    return bounds?.endOffset !== endOffset || bounds.stableOffset < endOffset
  })?.topic
}

/**
 * Sets the old site's groups back to where the sites have parted, or to where they are at the new
 * one. The link only moves offsets forward, so they would skip records after the next cutover.
 */
export async function rewindGroups(
  { settings }: StoredLink,
  { source, target }: Sides,
  topics: readonly ReversedTopic[],
): Promise<void> {
  const cuts = new Map(topics.map((topic) => [topic.name, topic.cuts]))
  const followed = (await readGroups(target)).filter(
    ({ groupId }) =>
      isSelected(groupId, settings.groups, settings.excludedGroups) ||
      isTrustedSql({ settings }, 'Group', groupId),
  )
  const moved = new Map(followed.map(({ groupId, offsets }) => [groupId, offsets]))
  for (const { groupId, type, offsets } of await readGroups(source)) {
    const changes = [...offsets].flatMap(([key, own]): NewOffset[] => {
      const place = parsePartitionKey(key)
      const cut = cuts.get(place.topic)?.[place.partition]
      if (cut === undefined) return []
      const offset = Math.min(own, cut, moved.get(groupId)?.get(key) ?? own)
      // A share group also remembers the finished records behind its start offset.
      return offset < own || type === 'Share' ? [{ ...place, offset }] : []
    })
    for (const some of chunksOf(changes, MAX_RECORDS)) {
      const outcomes = await (type === 'Share'
        ? source.alterShareGroupOffsets(groupId, some)
        : source.alterConsumerGroupOffsets(groupId, some))
      outcomes.all()
    }
  }
}

/** All but the groups in which the services of a cluster only find each other. */
async function readGroups(admin: Admin): Promise<Group[]> {
  const listing = await admin.listGroups()
  if (listing.errors[0] !== undefined) throw listing.errors[0]
  const all = listing.groups.filter(({ groupId }) => findState('Group', groupId)?.kind !== 'local')
  const query = (isShare: boolean): Record<string, null> =>
    Object.fromEntries(
      all.flatMap(({ groupId, type }) => ((type === 'Share') === isShare ? [[groupId, null]] : [])),
    )
  const shares = await admin.listShareGroupOffsets(query(true))
  const commits = await admin.listConsumerGroupOffsets(query(false))
  return all.map((group) => {
    const outcome = shares.get(group.groupId) ?? commits.get(group.groupId)
    const offsets = new Map<string, number>()
    if (KafkaClientError.is(outcome, 'GROUP_ID_NOT_FOUND')) return { ...group, offsets }
    if (outcome instanceof Error) throw outcome
    for (const [key, own] of outcome?.all() ?? [])
      if (own !== null) offsets.set(key, 'offset' in own ? own.offset : own.startOffset)
    return { ...group, offsets }
  })
}
