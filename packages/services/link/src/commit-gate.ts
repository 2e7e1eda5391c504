// Holds back the commits that say more than a position, until the mirrors have what they speak of
// (docs/internals/adr/0093).
import { isDeepStrictEqual } from 'node:util'
import { listed, messageOf, parsePartitionKey } from '@samsa/stdx'
import { readStatus } from './definitions.ts'
import type { SourceGroup } from './group-offsets.ts'
import { STALE_MS } from './losses.ts'
import type { Round } from './round.ts'
import { describe, endOffsets } from './topics.ts'

/** By partition key. */
type Ends = ReadonlyMap<string, number>

/** The offsets of a group at one time, and the source's end offsets after that time. */
interface Cut {
  readonly group: SourceGroup
  readonly ends: Ends
  readonly atMs: number
}

/**
 * Two kinds of commits do harm after a failover if they arrive before their records:
 * - That of a Streams application says that its input is in its state and its output. Nobody knows
 *   its topics, so it waits for all mirrors. Otherwise that input would never be counted.
 * - Other metadata can name finished offsets behind the committed one, so it waits for the group's
 *   own partitions. Otherwise the group would skip the new records that get these offsets.
 */
export class CommitGate {
  /** Both are by group. */
  #passed = new Map<string, SourceGroup>()
  #waiting = new Map<string, Cut>()

  /** Returns the groups with their newest offsets that may be copied, if they have any. */
  async pass(
    round: Round,
    groups: readonly SourceGroup[],
    isLast: boolean,
  ): Promise<SourceGroup[]> {
    const passed = new Map<string, SourceGroup>()
    const changed: SourceGroup[] = []
    for (const group of groups) {
      const before = this.#passed.get(group.groupId)
      const isFree = !hasMetadata(group) || isDeepStrictEqual(group.offsets, before?.offsets)
      if (!isFree) changed.push(group)
      const newest = isFree ? group : before
      if (newest !== undefined) passed.set(group.groupId, newest)
    }
    this.#passed = passed
    if (changed.length === 0) this.#waiting.clear()
    else
      await this.#advance(round, changed).catch((error: unknown) =>
        round.fail(`The offsets of groups with metadata are not copied: ${messageOf(error)}`),
      )
    const held = changed.filter((group) => passed.get(group.groupId) !== group)
    if (isLast) this.#holdPromotion(round, held)
    else this.#report(round, held)
    return [...passed.values()]
  }

  async #advance(round: Round, changed: readonly SourceGroup[]): Promise<void> {
    const atMs = round.source.cluster.world.clock.monotonicMs()
    const ends = await readEnds(round, changed)
    const { partitions } = await readStatus(round.target)
    // The marker of a transaction counts too, since a failover aborts one that lacks it.
    const isHere = (key: string, end = 0): boolean => {
      const status = partitions.get(key)
      return status?.state === 'diverged' || (status?.copiedOffset ?? 0) >= end
    }
    // A topic that the source has deleted meanwhile is not in `ends`.
    const hasArrived = (cut: Cut): boolean =>
      (isApplication(cut.group) ? ends : cut.group.offsets)
        .keys()
        .every((key) => !ends.has(key) || isHere(key, cut.ends.get(key)))
    const waiting = new Map<string, Cut>()
    for (const group of changed) {
      const { groupId } = group
      const [newest, older] = [{ group, ends, atMs }, this.#waiting.get(groupId)]
      const arrived = [newest, older].find((cut) => cut !== undefined && hasArrived(cut))
      if (arrived !== undefined) this.#passed.set(groupId, arrived.group)
      // Under load the newest one has never arrived, so a cut stays until it has.
      if (arrived !== newest) waiting.set(groupId, arrived ? newest : (older ?? newest))
    }
    this.#waiting = waiting
  }

  #holdPromotion({ mirrors, fail }: Round, held: readonly SourceGroup[]): void {
    for (const { groupId, offsets } of held) {
      const passed = this.#passed.get(groupId)?.offsets
      const isAwaited = offsets.entries().some(([key, offset]) => {
        const isPromoting = mirrors.get(parsePartitionKey(key).topic)?.state === 'promoting'
        return isPromoting && !isDeepStrictEqual(offset, passed?.get(key))
      })
      if (isAwaited) fail(`The offsets of ${groupId} wait for the records that were before them.`)
    }
  }

  /** A group that is a round behind is no loss. An application that has stopped counts as exact. */
  #report(round: Round, held: readonly SourceGroup[]): void {
    const nowMs = round.source.cluster.world.clock.monotonicMs()
    const late = held.filter((group) => {
      const sinceMs = this.#waiting.get(group.groupId)?.atMs ?? nowMs
      const hasStopped = group.state === 'Empty' && isApplication(group)
      return !this.#passed.has(group.groupId) || hasStopped || nowMs - sinceMs > STALE_MS
    })
    if (late.length === 0) return
    const names = listed(late.map(({ groupId }) => groupId))
    const text = `The offsets of these groups wait for the records that were before them: ${names}.`
    round.lose({ kind: 'group', text, isTemporary: true })
  }
}

/** Of the mirrors for which these groups wait, also those that are still being created. */
async function readEnds(round: Round, groups: readonly SourceGroup[]): Promise<Ends> {
  const { link, mirrors, source } = round
  const topics = groups.some(isApplication)
    ? [...mirrors].flatMap(([topic, mirror]) =>
        mirror.link === link && mirror.state !== 'promoted' ? topic : [],
      )
    : groups.flatMap(({ offsets }) => [...offsets.keys()].map((k) => parsePartitionKey(k).topic))
  return await endOffsets(source, (await describe(source, [...new Set(topics)])).values())
}

function hasMetadata({ offsets }: SourceGroup): boolean {
  return offsets.values().some(({ metadata }) => metadata !== '')
}

/** Kafka Streams and Samsa's commit the version 1 or 2 and a time of eight bytes, in Base64. */
function isApplication({ offsets }: SourceGroup): boolean {
  return offsets.values().some(({ metadata }) => {
    const bytes = Buffer.from(metadata, 'base64')
    return bytes.length >= 9 && (bytes[0] === 1 || bytes[0] === 2)
  })
}
