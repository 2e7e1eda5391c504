import { columnsAt, describeRow, idOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import type { ChangeLog, LogEvent, RowChange } from './database.ts'
import { KeyCheck } from './keys.ts'
import { reportOmission } from './omissions.ts'
import type { Session } from './session.ts'

/** The size that the values of one read should have. The log does not say how large they are. */
const TARGET_BYTES = 8 << 20

interface Incomplete {
  /** Its index among the events. */
  readonly at: number
  readonly change: RowChange
  readonly after: Row
  /** The columns to select, and those of them for which a placeholder would not do. */
  readonly wanted: readonly number[]
  readonly needed: readonly number[]
  readonly changesKey: boolean
}

/**
 * Reads a log, and selects the values that it omits from their tables.
 *
 * A selected value is the current one, so it can be that of a later change. That change has an
 * event too, so the last event of a row always has its last values.
 */
export class Reselection {
  readonly #session: Session
  readonly #log: ChangeLog
  readonly #keys: KeyCheck
  #waiting: readonly LogEvent[] = []
  #maxRows = 8
  /** The keys of moved rows that have had no event. The log has their removal later. */
  readonly #unsent = new Set<string>()

  constructor(session: Session, log: ChangeLog) {
    this.#session = session
    this.#log = log
    this.#keys = new KeyCheck(session, log)
  }

  async read(waitMs: number): Promise<readonly LogEvent[]> {
    const all =
      this.#waiting.length > 0
        ? this.#waiting
        : await this.#keys.apply(await this.#log.read(waitMs))
    if (!this.#log.reselect) return all
    const incomplete: Incomplete[] = []
    let end = 0
    for (; end < all.length && incomplete.length < this.#maxRows; end++) {
      const found = this.#inspect(all[end], end)
      if (found) incomplete.push(found)
    }
    this.#waiting = all.slice(end)
    if (incomplete.length === 0) return this.#unsent.size > 0 ? this.#withoutUnsent(all, []) : all
    const events: (LogEvent | undefined)[] = all.slice(0, end)
    let bytes = 1
    for (const [table, group] of Map.groupBy(incomplete, ({ change }) => change.table)) {
      const columns = [...new Set(group.flatMap(({ wanted }) => wanted))]
      const rows = group.map(({ after }) => after)
      const current = await this.#log.reselect(table, rows, columns)
      group.forEach((item, index) => (events[item.at] = this.#complete(item, current[index])))
      for (const text of current.flat()) bytes += text?.length ?? 0
    }
    this.#maxRows = Math.ceil(
      Math.min(2 * this.#maxRows, 4096, (incomplete.length * TARGET_BYTES) / bytes),
    )
    const moves = incomplete.filter(
      ({ at, changesKey }) => changesKey && !(events[at] as RowChange).after,
    )
    return this.#withoutUnsent(events, moves)
  }

  /** No sink could complete an update of a row that it has not received. */
  #withoutUnsent(
    events: readonly (LogEvent | undefined)[],
    moves: readonly Incomplete[],
  ): LogEvent[] {
    const unsent = this.#unsent
    const moved = new Map(moves.map(({ at, after }) => [at, after]))
    return events.filter((event, at): event is LogEvent => {
      if (event?.type !== 'row') return event !== undefined
      const { id, keyIndexes } = this.#session.writer.formats.of(event.table)
      const keyOf = (row: Row): string =>
        JSON.stringify([id, keyIndexes.map((index) => row[index])])
      const after = event.after && keyOf(event.after)
      const before = event.before === null ? after : event.before && keyOf(event.before)
      const isUnsent = before !== undefined && before === after && unsent.has(before)
      if (isUnsent && event.after!.includes(undefined)) return false
      for (const key of [before, after]) if (key !== undefined) unsent.delete(key)
      if (moved.has(at)) unsent.add(keyOf(moved.get(at)!))
      return true
    })
  }

  #inspect(change: LogEvent | undefined, at: number): Incomplete | undefined {
    if (change?.type !== 'row' || !change.after?.includes(undefined)) return undefined
    const { table, before, after } = change
    const format = this.#session.writer.formats.of(table)
    const changesKey = Boolean(before && format.changesKey(before, after))
    const omitted = [...format.keyIndexes, ...format.valueIndexes].filter(
      (index) => after[index] === undefined,
    )
    // A placeholder refers to the previous event with the same key.
    const isUpdate = before !== undefined && !changesKey
    const hasPreviousEvent = isUpdate && !this.#mayLackRows(format.id)
    const needed = omitted.filter((index) => !hasPreviousEvent || !format.placeholders.has(index))
    const wanted = this.#log.reselectsAll ? omitted : needed
    return wanted.length > 0 ? { at, change, after, wanted, needed, changesKey } : undefined
  }

  /** Whether the topic of a table awaits a snapshot, or the repair after a gap. */
  #mayLackRows(id: string): boolean {
    const { snapshot, incremental, stale, repair } = this.#session.progress
    if (repair.verified !== undefined) return true
    if (repair.pending.some(({ tables }) => tables.includes(id))) return true
    return [snapshot, incremental, stale].some((tables) => tables.some((table) => table.id === id))
  }

  /**
   * A row that is gone has a later event that deletes it. Until then a copy does better with the
   * previous row than with an invented value in a required column. A moved row has no previous
   * one, so no sink could use its placeholder.
   */
  #complete(item: Incomplete, current: Row | undefined): RowChange | undefined {
    const { change, wanted, needed, changesKey } = item
    const { table } = change
    const after = item.after.map((text, index) =>
      wanted.includes(index) ? current?.[index] : text,
    )
    const lost = needed.filter((index) => after[index] === undefined)
    if (lost.length === 0) return { ...change, after }
    const isRequired = columnsAt(table, lost).some(({ optional }) => !optional)
    const isOmitted = (isRequired || changesKey) && !current && change.before !== undefined
    this.#warn(table, after, lost, isOmitted)
    if (!isOmitted) return { ...change, after }
    return changesKey ? { ...change, after: undefined } : undefined
  }

  #warn(table: Table, row: Row, lost: readonly number[], isOmitted: boolean): void {
    const names = columnsAt(table, lost).map(({ name }) => name)
    reportOmission(
      this.#session.context,
      { cause: 'value', table: idOf(table) },
      `The log omits ${names.join(', ')} of ${describeRow(table, row)}, and the row or column ` +
        `was removed before it could be selected. The new row has ` +
        `${isOmitted ? 'no event' : 'no value there'}. With REPLICA IDENTITY FULL the log has ` +
        'all stored values.',
    )
  }
}
