import type { TopicDescription } from '@samsa/client'
import type { Mirror, MirrorPartitionStatus } from '@samsa/config'
import { counted, listed, parsePartitionKey } from '@samsa/stdx'
import { readStatus, storeMirrors } from './definitions.ts'
import { readGroups } from './group-offsets.ts'
import { activeMirrors } from './round.ts'
import type { Round } from './round.ts'
import { describe, endOffsets, isSourceOf } from './topics.ts'

/** A client cannot fence the source's producers. It can only see that they have paused for so long. */
const QUIET_MS = 2000

type Ends = ReadonlyMap<string, number>

/** Cuts over the mirrors of a link that are in the state `promoting`, all at once. */
export class Promotion {
  #quiet: { readonly ends: Ends; readonly sinceMs: number } | undefined

  /**
   * Promotes them, or returns what it waits for. `copyAll` copies everything but the records for the
   * last time, and returns what has failed. `nowMs` is monotonic.
   */
  async attempt(
    round: Round,
    nowMs: number,
    copyAll: () => Promise<string | undefined>,
  ): Promise<string | undefined> {
    const mirrors = new Map(
      [...activeMirrors(round)].filter(([, { state }]) => state === 'promoting'),
    )
    if (mirrors.size === 0) return (this.#quiet = undefined)
    const ends = await sourceEnds(round, mirrors)
    if (typeof ends === 'string') return ends
    const changed = this.#quiet && firstChange(this.#quiet.ends, ends)
    if (this.#quiet === undefined || changed !== undefined) this.#quiet = { ends, sinceMs: nowMs }
    const obstacle =
      (changed && isWritten(changed)) ??
      lagObstacle(ends, (await readStatus(round.target)).partitions) ??
      (await consumerObstacle(round, mirrors))
    if (obstacle !== undefined) return obstacle
    if (nowMs - this.#quiet.sinceMs < QUIET_MS) return 'the source to stay without new records'
    const failure = await copyAll()
    if (failure !== undefined) return `this problem to end: ${failure}`
    const last = await sourceEnds(round, mirrors)
    if (typeof last === 'string') return last
    const late = firstChange(ends, last)
    if (late !== undefined) return isWritten(late)
    const sums = sumsByTopic(ends)
    await storeMirrors(
      round.target,
      Array.from(mirrors, ([topic, { link, topicId, sourceTopicId }]) => [
        topic,
        { link, state: 'promoted', topicId, sourceTopicId, sourceEndSum: sums.get(topic) },
      ]),
    )
    return undefined
  }
}

/** Reports producers that have stayed at the source after a promotion. */
export async function checkPromoted({ link, mirrors, source, note }: Round): Promise<void> {
  const promoted = [...mirrors].filter(
    ([, mirror]) => mirror.link === link && mirror.sourceEndSum !== undefined,
  )
  if (promoted.length === 0) return
  const topics = await describe(
    source,
    promoted.map(([name]) => name),
  )
  const sums = sumsByTopic(await endOffsets(source, topics.values()))
  for (const [name, mirror] of promoted) {
    const topic = topics.get(name)
    const late = (sums.get(name) ?? 0) - (mirror.sourceEndSum ?? 0)
    if (late > 0 && isSourceOf(mirror, topic as TopicDescription))
      note(
        `The source has got ${counted(late, 'offset')} in ${name} since its promotion. They are not here.`,
      )
  }
}

/** A string is an obstacle. */
async function sourceEnds(
  { source }: Round,
  mirrors: ReadonlyMap<string, Mirror>,
): Promise<Ends | string> {
  const topics = await describe(source, [...mirrors.keys()])
  for (const [name, mirror] of mirrors) {
    const topic = topics.get(name)
    if (topic === undefined || !isSourceOf(mirror, topic))
      return `${name}, which the source has deleted. Only samsa link failover can make it writable`
  }
  return await endOffsets(source, topics.values())
}

function lagObstacle(
  ends: Ends,
  partitions: ReadonlyMap<string, MirrorPartitionStatus>,
): string | undefined {
  let lag = 0
  for (const [key, endOffset] of ends) {
    const status = partitions.get(key)
    if (status?.problem !== undefined) return `${key}: ${status.problem}`
    if (status?.state !== 'mirroring') return `the leader of ${key} to begin`
    lag += Math.abs(endOffset - status.endOffset)
  }
  if (lag > 0) return `a lag of ${counted(lag, 'offset')}`
  for (const key of ends.keys()) {
    if (partitions.get(key)?.hasOpenTransaction === true) return `an open transaction in ${key}`
    if (partitions.get(key)?.isReplicated === false) return `the replicas of ${key}`
  }
  return undefined
}

/** Consumers that still run at the source would commit offsets that are never copied. */
async function consumerObstacle(
  round: Round,
  mirrors: ReadonlyMap<string, Mirror>,
): Promise<string | undefined> {
  const isAwaited = (topic: string): boolean =>
    mirrors.has(topic) && mirrors.get(topic)?.ignoresConsumers !== true
  const groups = (await readGroups(round, false)).filter(({ state }) => state !== 'Empty')
  const described = await round.source.describeConsumerGroups(groups.map(({ groupId }) => groupId))
  const active = groups.filter(({ groupId, offsets }) => {
    const group = described.get(groupId)
    const hasOffsets = offsets.keys().some((key) => isAwaited(parsePartitionKey(key).topic))
    // A streams group cannot be described in this way, and one that rebalances has no assignment.
    if (group === undefined || group instanceof Error) return hasOffsets
    if (group.state !== 'Stable') return hasOffsets && group.members.length > 0
    return group.members.some(({ assignment }) => assignment.some(({ topic }) => isAwaited(topic)))
  })
  if (active.length === 0) return undefined
  const names = listed(active.slice(0, 5).map(({ groupId }) => groupId))
  return `the consumers of ${names} to stop at the source (--ignore-consumers does not wait)`
}

function firstChange(before: Ends, now: Ends): string | undefined {
  return now.keys().find((key) => now.get(key) !== before.get(key))
}

function isWritten(key: string): string {
  return `the producers of ${parsePartitionKey(key).topic} to stop at the source`
}

function sumsByTopic(ends: Ends): Map<string, number> {
  const sums = new Map<string, number>()
  for (const [key, offset] of ends) {
    const { topic } = parsePartitionKey(key)
    sums.set(topic, (sums.get(topic) ?? 0) + offset)
  }
  return sums
}
