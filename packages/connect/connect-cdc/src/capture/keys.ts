// Copies and compacted topics hold one row for each key. That goes wrong in two ways which the
// events of the log do not show.
import { ConnectError } from '@samsa/connect'
import { matcherOf } from '../patterns.ts'
import { idOf } from '../table.ts'
import type { Table } from '../table.ts'
import type { ChangeLog, LogEvent, RowChange, TableReader, UnloggedChange } from './database.ts'
import type { Session } from './session.ts'
import { selectAll } from './snapshot.ts'

const ACCEPTED = 'key.rewrite.accept.list'

export function keyRewrite(id: string, column: string): UnloggedChange {
  const cause = `DDL has rewritten the key column ${column} of ${id}`
  return { kind: 'altered', id, cause, rewritesKeys: true }
}

/**
 * Throws a ConnectError if DDL may have given rows other keys. The old keys are unknown, so no
 * snapshot could remove them from copies.
 */
export async function refuseRewrittenKeys(
  { config }: Session,
  reader: TableReader,
  { id, cause, rewritesKeys }: UnloggedChange,
): Promise<void> {
  if (rewritesKeys !== true || matcherOf(config[ACCEPTED])(id)) return
  const [table] = await reader.tables(id)
  if (!table || (await selectAll(reader, { table, columns: [], limit: 1 })).length === 0) return
  throw new ConnectError(
    `${cause}, which may have given its rows other keys. Copies would keep the old ones. Add ` +
      `${id} to ${ACCEPTED}, and the task continues with a snapshot of it. If the values of keys ` +
      'have changed, then run samsa connect verify SOURCE SINK --repair, or renew the copies.',
  )
}

/** Checks and completes the events of a log before they are written. */
export class KeyCheck {
  readonly #session: Session
  readonly #log: ChangeLog
  readonly #checked = new WeakSet<Table>()

  constructor(session: Session, log: ChangeLog) {
    this.#session = session
    this.#log = log
  }

  /** Takes the events of the last read. */
  async apply(events: readonly LogEvent[]): Promise<readonly LogEvent[]> {
    const { database, writer } = this.#session
    const removals: RowChange[] = []
    let last: Table | undefined
    for (const event of events) {
      if (event.type === 'unlogged') await refuseRewrittenKeys(this.#session, database, event)
      if (event.type !== 'row') continue
      const { table, before, after } = event
      if (table !== last && !this.#checked.has(table)) await this.#check(table)
      last = table
      if (table.hasDeferrableKey !== true || !before) continue
      if (!after || writer.formats.of(table).changesKey(before, after)) removals.push(event)
    }
    return removals.length === 0 ? events : await this.#withSurvivors(events, removals)
  }

  /** The next inspection would come too late for the first rows after the DDL. */
  async #check(table: Table): Promise<void> {
    const { database, progress } = this.#session
    const change = await this.#log.findRewrittenKeys?.(table, progress.inventory)
    if (change) await refuseRewrittenKeys(this.#session, database, change)
    this.#checked.add(table)
  }

  /**
   * Under a deferrable key, two rows can share a key within a transaction, and the delete of one
   * would remove the other from copies. So the row that has the key now is written again. It can be
   * that of a later change, but that has an event too, so the last event of a key is always right.
   * Remembering the keys of the transaction instead would take memory, and not survive a restart.
   */
  async #withSurvivors(events: readonly LogEvent[], removals: RowChange[]): Promise<LogEvent[]> {
    const replaced = new Map<LogEvent, LogEvent[]>()
    for (const [table, changes] of Map.groupBy(removals, (change) => change.table)) {
      const { keyIndexes, valueIndexes } = this.#session.writer.formats.of(table)
      const columns = [...keyIndexes, ...valueIndexes]
      const rows = changes.map(({ before }) => before ?? [])
      const found = (await this.#log.reselect?.(table, rows, columns, keyIndexes)) ?? []
      for (const [index, change] of changes.entries()) {
        const survivor = found[index]
        if (!survivor) continue
        const isWhole = columns.every((at) => survivor[at] !== undefined)
        replaced.set(change, isWhole ? [{ ...change, survivor }] : [change, alteredSince(change)])
      }
    }
    return events.flatMap((event) => replaced.get(event) ?? event)
  }
}

/** Only a snapshot can write the row, because it no longer has the columns of the change. */
function alteredSince({ table, ordinal }: RowChange): LogEvent {
  const id = idOf(table)
  const cause = `${id} was altered after a change of its deferrable key`
  return { type: 'unlogged', ordinal, kind: 'altered', id, cause }
}
