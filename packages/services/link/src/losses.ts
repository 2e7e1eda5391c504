// What a cutover now would leave behind: what the service has found, and what the leaders report.
import type { LinkLoss, LinkMemory, Mirror, MirrorPartitionStatus } from '@samsa/config'
import { counted } from '@samsa/stdx'
import type { MirrorView } from './links.ts'

/** After so long without news, a source may have changed a lot. It may only be cut off. */
export const STALE_MS = 60_000

/** The losses with which a cutover goes on. */
export type Acceptance = Pick<Mirror, 'acceptsLoss' | 'acceptedKinds'>

export function isAccepted({ kind }: Pick<LinkLoss, 'kind'>, acceptance: Acceptance): boolean {
  return acceptance.acceptsLoss === true || acceptance.acceptedKinds?.includes(kind) === true
}

/** `memory` is undefined if no round has reached the source. `nowMs` is on the wall clock. */
export function lossesOf(
  mirrors: readonly MirrorView[],
  memory: LinkMemory | undefined,
  nowMs: number,
): LinkLoss[] {
  const unpromoted = mirrors.filter(({ state }) => state !== 'promoted')
  if (unpromoted.length === 0 && mirrors.length > 0) return []
  const staleness = stalenessOf(memory, nowMs)
  const ofLeaders = unpromoted.flatMap((mirror) => lossesOfMirror(mirror, staleness.length > 0))
  // Of two backlogs of a topic, the service's also counts what no leader has heard of.
  const found = memory?.losses ?? []
  const known = new Set(found.map(({ kind, topic }) => `${kind} ${topic}`))
  const others = ofLeaders.filter(({ kind, topic }) => !known.has(`${kind} ${topic}`))
  return [...staleness, ...found, ...others]
}

/**
 * Those that concern a cutover of `topics`. A topic that is no mirror is left behind by the last
 * cutover. `mirrors` are those of the link.
 */
export function lossesOfCutover(
  losses: readonly LinkLoss[],
  topics: ReadonlySet<string>,
  mirrors: ReadonlyMap<string, Mirror>,
): LinkLoss[] {
  const isLast = mirrors
    .entries()
    .every(([name, { state }]) => topics.has(name) || state === 'promoted')
  return losses.filter(
    ({ topic }) => topic === undefined || topics.has(topic) || (isLast && !mirrors.has(topic)),
  )
}

/** One for each topic whose partitions are behind the source's last known ends. */
export function backlogLosses(partitions: Iterable<MirrorPartitionStatus>): LinkLoss[] {
  const backlogs = new Map<string, number>()
  for (const { topic, endOffset, sourceEndOffset = 0 } of partitions)
    if (sourceEndOffset > endOffset)
      backlogs.set(topic, (backlogs.get(topic) ?? 0) + sourceEndOffset - endOffset)
  return Array.from(backlogs, ([topic, count]) => ({
    kind: 'records',
    topic,
    text: `${topic} lacks at least ${counted(count, 'offset')} of the source.`,
    isTemporary: true,
  }))
}

export function divergenceLoss({ topic, problem = '' }: MirrorPartitionStatus): LinkLoss {
  return { kind: 'diverged', topic, text: `${topic} has stopped. ${problem}` }
}

export function deletionsLoss(topic: string): LinkLoss {
  const text = `${topic} may have records that the source has deleted or aborted: it was behind for longer than delete.retention.ms. samsa link rebuild copies it again.`
  return { kind: 'deletions', topic, text }
}

function stalenessOf(memory: LinkMemory | undefined, nowMs: number): LinkLoss[] {
  if (memory === undefined) {
    const text = 'The link has not completed a round with the source.'
    return [{ kind: 'uncopied', text, isTemporary: true }]
  }
  if (nowMs - memory.reachedAtMs <= STALE_MS) return []
  const text = `The last known contact with the source was at ${new Date(memory.reachedAtMs).toISOString()}. What it got since is missing.`
  return [{ kind: 'stale', text, isTemporary: true }]
}

function lossesOfMirror(mirror: MirrorView, isStale: boolean): LinkLoss[] {
  const { topic, state, partitions } = mirror
  const passing = (kind: LinkLoss['kind'], text: string): LinkLoss[] => [
    { kind, topic, text, isTemporary: true },
  ]
  if (state === 'creating' || partitions.length === 0)
    return passing('topic', `${topic} has not been copied.`)
  const reported = partitions.filter((status) => status !== undefined)
  const diverged = reported.find((status) => status.state === 'diverged')
  if (diverged !== undefined) return [divergenceLoss(diverged)]
  const losses = backlogLosses(reported)
  if ([mirror, ...reported].some(({ mayLackDeletions }) => mayLackDeletions === true))
    losses.push(deletionsLoss(topic))
  const stalled = reported.find(({ failingForMs = 0 }) => failingForMs > STALE_MS)
  if (stalled !== undefined && !isStale)
    losses.push(
      ...passing('stale', `${topic} has not been fetched for over a minute. ${stalled.problem}`),
    )
  if (reported.length < partitions.length) {
    const unknown = counted(partitions.length - reported.length, 'partition')
    losses.push(...passing('stale', `No leader reports on ${unknown} of ${topic}.`))
  }
  return losses
}
