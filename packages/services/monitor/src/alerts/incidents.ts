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
  #troubleSinceMs = new Map<string, number>()
  #firstUpdateAtMs: number | undefined

  constructor(settings: Settings) {
    this.#settings = settings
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
      for (const incident of sent) this.open.set(incident.groupId, incident)
    this.#firstUpdateAtMs ??= nowMs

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
      this.open.set(groupId, {
        id: `${groupId}@${startedAtMs}`,
        groupId,
        ...explain(reportOf(groupId)),
        startedAtMs,
        recoveredAtMs: null,
      })
    }

    // After a start, groups look healthy until their windows have filled.
    if (nowMs - this.#firstUpdateAtMs < alertDelayMs) return
    for (const [groupId, incident] of this.open) {
      if (this.#troubleSinceMs.has(groupId)) continue
      // A group that has not been read yet has not recovered.
      if (!hasAllGroups && !groups.some((group) => group.groupId === groupId)) continue
      this.open.delete(groupId)
      if (this.recovered.push({ ...incident, recoveredAtMs: nowMs }) > MAX_RECOVERED)
        this.recovered.shift()
    }
  }
}
