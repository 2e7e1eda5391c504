import type { Logger } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import type { AlertStore } from './alert-store.ts'
import { MAX_RECOVERED } from './incidents.ts'
import type { Incident, Incidents } from './incidents.ts'

/**
 * Stores each incident when it begins and when it ends, for the timeline and for the next monitor.
 * What cannot be stored during an outage follows in a later round.
 */
export class AlertHistory {
  readonly #store: AlertStore
  readonly #logger: Pick<Logger, 'warn'> | undefined
  #isSaving = false
  #hasFailed = false

  constructor(store: AlertStore, logger: Pick<Logger, 'warn'> | undefined) {
    this.#store = store
    this.#logger = logger
  }

  /** Also those of earlier and other monitors. */
  get stored(): Incident[] {
    return Array.from(this.#store.tables.alert.values(), ({ incident }) => incident)
  }

  /** Does not reject. */
  async save({ open, recovered }: Incidents): Promise<void> {
    if (this.#isSaving) return
    const table = this.#store.tables.alert
    const all = new Map([...this.stored, ...recovered].map((incident) => [incident.id, incident]))
    const expired = [...all.values()]
      .filter(({ recoveredAtMs }) => recoveredAtMs !== null)
      .sort((a, b) => (b.recoveredAtMs ?? 0) - (a.recoveredAtMs ?? 0))
      .slice(MAX_RECOVERED)
      .map(({ id }) => id)
    const changed = [
      ...open.values().filter(({ id }) => !table.has(id)),
      ...recovered.filter(
        ({ id }) => !table.get(id)?.incident.recoveredAtMs && !expired.includes(id),
      ),
    ]
    this.#isSaving = true
    try {
      await this.#store.write('alert', [
        ...changed.map((incident) => [incident.id, { incident }] as const),
        ...expired.filter((id) => table.has(id)).map((id) => [id, null] as const),
      ])
      this.#hasFailed = false
    } catch (error) {
      if (!this.#hasFailed)
        this.#logger?.warn('The history of alerts cannot be stored', { reason: messageOf(error) })
      this.#hasFailed = true
    }
    this.#isSaving = false
  }
}
