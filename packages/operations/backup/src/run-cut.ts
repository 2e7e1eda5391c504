// Where a run ends: the end offsets of the partitions, and offsets of groups that fit them.
import { Admin, KafkaClientError } from '@samsa/client'
import type { AdminOptions, Cluster, TopicPartition } from '@samsa/client'
import { readShareProgress } from '@samsa/operations/share-state'
import { sleep } from '@samsa/ports'
import { messageOf, partitionName } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import { listOffsets, readGroupOffsets } from './group-offsets.ts'
import type { GroupOffset } from './group-offsets.ts'
import { fetchRunRanges } from './run-ranges.ts'
import type { RunRange } from './run-ranges.ts'
import { sideBySide } from './side-by-side.ts'

/** How often the end offsets are read in the search for a moment without a commit. */
const MAX_READINGS = 5
/** A transaction that has sent its offsets usually ends within this time. */
const STABLE_MS = 2000
const POLL_MS = 10

type Commit = GroupOffset & TopicPartition

export interface RunCut {
  /** When the end offsets were read. */
  readonly timeMs: number
  readonly ranges: ReadonlyMap<string, RunRange | Error>
  readonly offsets: readonly Commit[]
  /** The topics in which each group has offsets, also those that are not saved. */
  readonly inputs: ReadonlyMap<string, readonly string[]>
  /** The groups that cannot be read. They keep the offsets of the last run. */
  readonly failures: readonly string[]
  /** Why the offsets may not fit the records. */
  readonly doubt?: string
}

/**
 * Groups come first, so that none is ahead of the records. A transaction commits offsets together
 * with their results, so it must not end in between either: then its input would be processed twice.
 */
export async function readRunCut(
  cluster: Cluster,
  places: readonly TopicPartition[],
  withGroups: boolean,
  limit: AdminOptions & { readonly timeoutMs: number },
): Promise<RunCut> {
  const admin = new Admin(cluster)
  const names = new Set(places.map(partitionName))
  const isSaved = (commit: Commit): boolean =>
    names.has(partitionName(commit)) && findState('Group', commit.group)?.kind !== 'local'
  const { byTopic, failures } = await readGroupOffsets(admin, limit)
  const all = [...byTopic].flatMap(([topic, own]) => own.map((offset) => ({ ...offset, topic })))
  const inputs = new Map(
    Array.from(
      Map.groupBy(all, ({ group }) => group),
      ([group, own]) => [group, [...new Set(own.map(({ topic }) => topic))]],
    ),
  )
  const saved = withGroups ? all.filter(isSaved) : []
  const shares = await readShares(
    cluster,
    saved.filter(({ isShareGroup }) => isShareGroup),
    failures,
    limit,
  )
  let commits = saved.filter(({ isShareGroup }) => !isShareGroup)
  for (let readings = 1; ; readings++) {
    const waited =
      commits.length === 0 ? 'unused' : await awaitMarkers(admin, cluster, limit.timeoutMs)
    const timeMs = cluster.world.clock.nowMs()
    const ranges = await fetchRunRanges(admin, places, limit)
    const cut = { timeMs, ranges, inputs, failures, offsets: [...commits, ...shares] }
    if (waited === 'unused') return cut
    if (waited !== 'written') return { ...cut, doubt: waited.doubt }
    const ids = [...new Set(commits.map(({ group }) => group))]
    const later = await listOffsets(admin, ids, false, {
      requireStable: true,
      timeoutMs: STABLE_MS,
    })
    const marked = markMoving(commits, later.offsets, ranges)
    const isStill = marked.every(({ movedTo }) => movedTo === undefined)
    const isHealthy =
      later.failures.length === 0 && ranges.values().every((range) => !(range instanceof Error))
    if (isStill || !isHealthy || readings === MAX_READINGS)
      return { ...cut, offsets: [...marked, ...shares] }
    commits = later.offsets.filter(isSaved)
  }
}

async function readShares(
  cluster: Cluster,
  shares: readonly Commit[],
  failures: string[],
  limit: AdminOptions,
): Promise<Commit[]> {
  const read = await sideBySide(shares, async (share) => {
    try {
      return [{ ...share, ...(await readShareProgress(cluster, share, limit)) }]
    } catch (error) {
      const where = `the share group ${share.group} in ${partitionName(share)}`
      failures.push(`Cannot read the state of ${where}: ${messageOf(error)}`)
      return []
    }
  })
  return read.flat()
}

/**
 * The offsets of a transaction can be visible long before its other markers are written. The run
 * would then lack its records, and a restored group would skip their input.
 */
async function awaitMarkers(
  admin: Admin,
  { world: { clock } }: Cluster,
  timeoutMs: number,
): Promise<'unused' | 'written' | { doubt: string }> {
  const doubt = (reason: string) => ({
    doubt: `Groups may be ahead of the saved transactions: ${reason}`,
  })
  const deadlineMs = clock.monotonicMs() + timeoutMs
  let waiting: Set<string> | undefined
  try {
    for (; ; await sleep(clock, POLL_MS)) {
      const listed = await admin.listTransactions({
        timeoutMs,
        ...(waiting && { states: ['PrepareCommit'] }),
      })
      if (waiting === undefined && listed.length === 0) return 'unused'
      const committing = listed.filter(({ state }) => state === 'PrepareCommit')
      const ids = new Set(committing.map(({ transactionalId }) => transactionalId))
      waiting = waiting?.intersection(ids) ?? ids
      if (waiting.size === 0) return 'written'
      if (clock.monotonicMs() > deadlineMs)
        return doubt(`the markers of ${[...waiting].join(', ')} are not written yet.`)
    }
  } catch (error) {
    return KafkaClientError.is(error, 'UNSUPPORTED_VERSION') ? 'unused' : doubt(messageOf(error))
  }
}

/** An offset that cannot be read again may have moved up to the end. */
function markMoving(
  commits: readonly Commit[],
  later: readonly Commit[],
  ranges: RunCut['ranges'],
): Commit[] {
  const keyOf = (commit: Commit): string => `${partitionName(commit)} ${commit.group}`
  const offsets = new Map(later.map((commit) => [keyOf(commit), commit.offset]))
  return commits.map((commit) => {
    const range = ranges.get(partitionName(commit))
    const movedTo = offsets.get(keyOf(commit)) ?? (range instanceof Error ? 0 : range?.endOffset)
    return movedTo !== undefined && movedTo > commit.offset ? { ...commit, movedTo } : commit
  })
}
