import type { Alert, GroupLag, GroupSummary } from '../reports.ts'
import type { Settings } from '../settings.ts'
import { explain, isInTrouble } from './trouble.ts'

export const MAX_RECOVERED = 100

/** An alert, apart from silences. */
export type Incident = Omit<Alert, 'isSilenced'>

/**
 * Opens an incident when a group has been in trouble for `alert.delay.ms`, and closes it when the
 * trouble ends.
 */
export class Incidents {
  /** By group. */
  readonly open = new Map<string, Incident>()
  readonly recovered: Incident[] = []
  readonly #settings: Settings
  readonly #lostAtMs: (groupId: string) => number | undefined
  #troubleSinceMs = new Map<string, number>()
  /** By group with an open incident: its topics when it was last in trouble. */
  readonly #topics = new Map<string, readonly string[]>()
  #firstUpdateAtMs: number | undefined
  /** By group, for the incidents of an earlier monitor that are not confirmed: its first lag. */
  readonly #inheritedLags = new Map<string, number | undefined>()

  constructor(settings: Settings, lostAtMs: (groupId: string) => number | undefined) {
    this.#settings = settings
    this.#lostAtMs = lostAtMs
  }

  /**
   * `sent` are the incidents that channels know, also from an earlier or a second monitor. They
   * keep their ids.
   */
  update(
    nowMs: number,
    groups: readonly GroupSummary[],
    reportOf: (groupId: string) => GroupLag,
    sent: readonly Incident[],
    hasAllGroups: boolean,
  ): void {
    const { alertDelayMs } = this.#settings
    if (this.#firstUpdateAtMs === undefined)
      for (const incident of sent) {
        this.open.set(incident.groupId, incident)
        this.#inheritedLags.set(incident.groupId, undefined)
      }
    this.#firstUpdateAtMs ??= nowMs
    this.#followInherited(groups)

    const inTrouble = groups.filter((group) => isInTrouble(group, this.#settings))
    this.#troubleSinceMs = new Map(
      inTrouble.map(({ groupId }) => [groupId, this.#troubleSinceMs.get(groupId) ?? nowMs]),
    )
    const known = new Map(
      sent
        .filter(({ id }) => !this.recovered.some((incident) => incident.id === id))
        .map((incident) => [incident.groupId, incident]),
    )
    for (const [groupId, sinceMs] of this.#troubleSinceMs) {
      const startedAtMs = (known.get(groupId) ?? this.open.get(groupId))?.startedAtMs ?? sinceMs
      if (nowMs - startedAtMs < alertDelayMs) continue
      const report = reportOf(groupId)
      this.#topics.set(groupId, report.topics)
      this.open.set(groupId, {
        id: `${groupId}@${startedAtMs}`,
        groupId,
        ...explain(report),
        startedAtMs,
        recoveredAtMs: null,
      })
    }

    // After a start, groups look healthy until their windows have filled.
    if (nowMs - this.#firstUpdateAtMs < alertDelayMs) return
    for (const [groupId, incident] of this.open) {
      if (this.#troubleSinceMs.has(groupId)) continue
      const summary = groups.find((group) => group.groupId === groupId)
      const isRead = summary !== undefined
      if (isRead && this.#inheritedLags.has(groupId)) continue
      // A group that has not been read yet has not recovered.
      if (!hasAllGroups && !isRead) continue
      this.open.delete(groupId)
      this.#inheritedLags.delete(groupId)
      const ended = { ...incident, recoveredAtMs: nowMs, ...this.#findLoss(incident, summary) }
      this.#topics.delete(groupId)
      if (this.recovered.push(ended) > MAX_RECOVERED) this.recovered.shift()
    }
  }

  /** Why the end of an incident is no recovery. The offsets of a group that has stopped expire. */
  #findLoss(
    { groupId, startedAtMs }: Incident,
    summary: GroupSummary | undefined,
  ): Partial<Incident> {
    if ((this.#lostAtMs(groupId) ?? -Infinity) >= startedAtMs) return { hasLostRecords: true }
    const [before, now] = [this.#topics.get(groupId) ?? [], summary?.topics ?? []]
    const isGone = now.length === 0 || before.some((topic) => !now.includes(topic))
    return isGone ? { hasLostOffsets: true } : {}
  }

  /** A window can take minutes to fill. Until then, only a smaller lag is a recovery. */
  #followInherited(groups: readonly GroupSummary[]): void {
    for (const group of groups) {
      const { groupId, lag } = group
      if (!this.#inheritedLags.has(groupId)) continue
      const firstLag = this.#inheritedLags.get(groupId) ?? lag
      const isDecided =
        lag <= this.#settings.allowedLag || lag < firstLag || isInTrouble(group, this.#settings)
      if (isDecided) this.#inheritedLags.delete(groupId)
      else this.#inheritedLags.set(groupId, firstLag)
    }
  }
}
