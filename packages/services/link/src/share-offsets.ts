import { KafkaClientError } from '@samsa/client'
import type { Admin, GroupListing, SharePartitionOffset, TopicPartition } from '@samsa/client'
import type { MirrorPartitionStatus } from '@samsa/config'
import { readShareProgress } from '@samsa/operations/share-state'
import { counted, messageOf, parsePartitionKey } from '@samsa/stdx'
import { readStatus } from './definitions.ts'
import { activeMirrors } from './round.ts'
import type { Round } from './round.ts'

type Start = TopicPartition & { readonly offset: number }
type Offsets = ReadonlyMap<string, SharePartitionOffset | null>

/** One group, with what both sides have. All maps are by partition key. */
interface Sides extends GroupListing {
  readonly theirs: Offsets
  readonly ours: Offsets
  readonly statuses: ReadonlyMap<string, MirrorPartitionStatus>
}

/**
 * Copies the start offsets of share groups. The states of the records after them stay behind, so
 * those that are finished there would be delivered again.
 */
export class ShareOffsetCopier {
  /** The share groups that read mirrors. */
  groups: readonly string[] = []
  /** Those that have read no topic yet. */
  newGroups: readonly string[] = []
  /** The last offsets that it has set. Only these go back when the source's group is reset. */
  readonly #copied = new Map<string, number>()
  readonly #read = new Map<string, { readonly asked: string; readonly offset: number }>()

  /** `selected` are the source's groups that the link follows. */
  async copy(round: Round, selected: readonly GroupListing[], isLast: boolean): Promise<void> {
    const groups = selected.filter(({ type }) => type === 'Share')
    if (groups.length === 0) {
      this.forgetGroups()
      return
    }
    const mirrors = activeMirrors(round)
    // A lag of 0 covers only the records that were here before it was read.
    const { partitions: statuses } = await readStatus(round.target)
    const [all, present] = await Promise.all([
      readOffsets(round, round.source, groups, 'at the source'),
      readOffsets(round, round.target, groups, 'here'),
    ])
    const reading = groups.flatMap((group) => {
      const [offsets = [], ours] = [all.get(group.groupId), present.get(group.groupId)]
      const theirs = new Map(
        [...offsets].filter(([key]) => mirrors.has(parsePartitionKey(key).topic)),
      )
      return theirs.size === 0 || ours === undefined ? [] : { ...group, theirs, ours, statuses }
    })
    this.groups = reading.map(({ groupId }) => groupId)
    this.newGroups = [...all].flatMap(([groupId, offsets]) => (offsets.size === 0 ? groupId : []))
    await Promise.all(reading.map((group) => this.#copyGroup(round, group, isLast)))
  }

  forgetGroups(): void {
    this.groups = []
    this.newGroups = []
  }

  async #copyGroup(round: Round, group: Sides, isLast: boolean): Promise<void> {
    const changes: Start[] = []
    const copied = new Map<string, number>()
    for (const [key, theirs] of group.theirs) {
      const [status, place] = [group.statuses.get(key), parsePartitionKey(key)]
      if (isLast) awaitWorkers(round, group, place.topic, status)
      if (theirs === null || status?.state !== 'mirroring') continue
      const id = `${key} ${group.groupId}`
      const ours = group.ours.get(key)?.startOffset ?? -1
      const end = status.sourceEndOffset ?? status.endOffset
      // All finished records could be those right at the start offset, but no more.
      const highest = Math.max(theirs.startOffset, end - (theirs.lag ?? end))
      if (ours > highest && ours !== this.#copied.get(id)) {
        lose(round, group, place.topic, `is further in ${key} here than at the source`)
        continue
      }
      const first = await this.#firstWaiting(round, group, key, theirs, highest)
      // An earlier round may have seen the group without a lag.
      const isStillDone = ours <= highest && ours === this.#copied.get(id)
      const known = Math.max(first, isStillDone ? ours : 0)
      if (known < highest && countsAsStopped(round, group, place.topic)) {
        const what = `would get ${counted(highest - known, 'finished record')} of ${key} again`
        lose(round, group, place.topic, what)
      }
      const offset = Math.min(known, status.endOffset)
      if (offset !== ours) changes.push({ ...place, offset })
      copied.set(id, offset)
    }
    if (!(await alter(round, group, changes))) return
    for (const [id, offset] of copied) this.#copied.set(id, offset)
  }

  /**
   * The start offset that a coordinator reports is one write behind. The states of the records tell
   * more, and are read once whenever a group has stopped.
   */
  async #firstWaiting(
    round: Round,
    group: GroupListing,
    key: string,
    { startOffset, lag }: SharePartitionOffset,
    highest: number,
  ): Promise<number> {
    if (lag === 0) return highest
    const place = parsePartitionKey(key)
    if (highest === startOffset || !countsAsStopped(round, group, place.topic)) return startOffset
    const [id, asked] = [`${key} ${group.groupId}`, `${startOffset} ${highest}`]
    const known = this.#read.get(id)
    if (known?.asked === asked) return known.offset
    const share = { group: group.groupId, ...place, offset: startOffset }
    const { offset } = await readShareProgress(round.source.cluster, share, {})
    this.#read.set(id, { asked, offset })
    return offset
  }
}

/** By group. It lacks those that have failed. */
async function readOffsets(
  { fail }: Round,
  admin: Admin,
  groups: readonly GroupListing[],
  where: string,
): Promise<Map<string, Offsets>> {
  const query = Object.fromEntries(groups.map(({ groupId }) => [groupId, null]))
  const offsets = new Map<string, Offsets>()
  for (const [groupId, outcome] of await admin.listShareGroupOffsets(query)) {
    const [error] = outcome instanceof Error ? [outcome] : outcome.errors().values()
    if (error !== undefined && !KafkaClientError.is(error, 'GROUP_ID_NOT_FOUND'))
      fail(`The share group ${groupId} cannot be read ${where}: ${messageOf(error)}`)
    else offsets.set(groupId, outcome instanceof Error ? new Map() : outcome.all())
  }
  return offsets
}

/** A promotion that ignores the members takes the group as it is now. */
function countsAsStopped({ mirrors }: Round, { state }: GroupListing, topic: string): boolean {
  const mirror = mirrors.get(topic)
  return state === 'Empty' || (mirror?.state === 'promoting' && mirror.ignoresConsumers === true)
}

/** What the workers at the source acknowledge after a promotion would be delivered again. */
function awaitWorkers(
  { mirrors, fail }: Round,
  { groupId, state }: GroupListing,
  topic: string,
  status: MirrorPartitionStatus | undefined,
): void {
  const mirror = mirrors.get(topic)
  if (mirror?.state !== 'promoting') return
  if (status?.state !== 'mirroring') fail(`A leader of ${topic} is not ready.`, topic)
  if (state !== 'Empty' && mirror.ignoresConsumers !== true)
    fail(`The share group ${groupId} has members at the source (--ignore-consumers).`, topic)
}

/** The coordinator rejects it if the group has members here. */
async function alter(
  round: Round,
  group: GroupListing,
  offsets: readonly Start[],
): Promise<boolean> {
  if (offsets.length === 0) return true
  await round.confirm()
  const error = await round.target.alterShareGroupOffsets(group.groupId, offsets).then(
    (outcomes) => [...outcomes.errors().values()][0],
    (failure: unknown) => failure,
  )
  if (error === undefined) return true
  for (const topic of new Set(offsets.map((offset) => offset.topic)))
    if (KafkaClientError.is(error, 'NON_EMPTY_GROUP'))
      lose(round, group, topic, `does not follow in ${topic} while it has members here`)
    else round.fail(`The share group ${group.groupId} cannot be set: ${messageOf(error)}`, topic)
  return false
}

function lose(round: Round, { groupId }: GroupListing, topic: string, what: string): void {
  round.lose({ kind: 'group', topic, text: `The share group ${groupId} ${what}.` })
}
