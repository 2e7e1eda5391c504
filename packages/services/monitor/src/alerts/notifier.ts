import { messageOf } from '@samsa/stdx'
import type { Channel } from './channels.ts'
import type { Incident, Incidents } from './incidents.ts'
import type { Silences } from './silences.ts'
import type { AlertStore } from './alert-store.ts'

/** The others follow in the next rounds. */
const MAX_ALERTS_PER_MESSAGE = 100

interface NotifierDependencies {
  readonly incidents: Incidents
  readonly silences: Silences
  readonly store: AlertStore
  readonly repeatMs: number
}

/**
 * Sends the difference between the open incidents and those that its channel knows. So the next
 * round repeats a failed message.
 */
export class Notifier {
  /** Why the last message was not sent or not stored. */
  problem: string | undefined
  readonly #channel: Channel
  readonly #dependencies: NotifierDependencies
  #isSending = false

  constructor(channel: Channel, dependencies: NotifierDependencies) {
    this.#channel = channel
    this.#dependencies = dependencies
  }

  get sent(): Incident[] {
    return Array.from(this.#table.values(), ({ incident }) => incident)
  }

  /** Does not reject. */
  async notify(nowMs: number): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    const { name } = this.#channel
    let step = 'sent'
    try {
      const alerts = this.#dueIncidents(nowMs).slice(0, MAX_ALERTS_PER_MESSAGE)
      if (alerts.length > 0) await this.#channel.send(alerts)
      step = 'stored'
      const changes = alerts.map(
        (alert) =>
          [
            alert.id,
            alert.recoveredAtMs === null ? { incident: alert, sentAtMs: nowMs } : null,
          ] as const,
      )
      // A monitor that may not write must not send the same message in every round.
      for (const [id, sent] of changes) {
        if (sent === null) this.#table.delete(id)
        else this.#table.set(id, sent)
      }
      await this.#dependencies.store.write(name, changes)
      this.problem = undefined
    } catch (error) {
      this.problem = `Alerts by ${name} cannot be ${step}: ${messageOf(error)}`
    }
    this.#isSending = false
  }

  get #table(): AlertStore['tables']['mail'] {
    return this.#dependencies.store.tables[this.#channel.name]
  }

  #dueIncidents(nowMs: number): Incident[] {
    const { incidents, silences, repeatMs } = this.#dependencies
    const isDue = ({ id, severity }: Incident): boolean => {
      const sent = this.#table.get(id)
      return (
        sent === undefined ||
        (severity === 'ERR' && sent.incident.severity === 'WARN') ||
        (repeatMs > 0 && nowMs - sent.sentAtMs >= repeatMs)
      )
    }
    const recovered = this.sent.filter(({ id, groupId }) => incidents.open.get(groupId)?.id !== id)
    const lossOf = ({ id }: Incident): Partial<Incident> => {
      const ended = incidents.recovered.find((incident) => incident.id === id)
      if (ended?.hasLostRecords === true) return { hasLostRecords: true }
      return ended?.hasLostOffsets === true ? { hasLostOffsets: true } : {}
    }
    return [
      ...recovered.map((incident) => ({ ...incident, recoveredAtMs: nowMs, ...lossOf(incident) })),
      ...incidents.open
        .values()
        .filter((incident) => isDue(incident) && !silences.covers(incident.groupId)),
    ]
  }
}
