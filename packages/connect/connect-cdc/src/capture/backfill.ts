// Rows can change or join a capture without events: by DDL, by a change of a publication, or by
// other include lists. Their tables get another snapshot.
import { filterOf } from '../patterns.ts'
import type { Table } from '../table.ts'
import type { UnloggedChange } from './database.ts'
import { reportOmission } from './omissions.ts'
import { MAX_INVENTORY_LENGTH } from './progress.ts'
import type { PendingTable, StaleTable } from './progress.ts'
import type { Session } from './session.ts'
import { readsRows, selectAll } from './snapshot.ts'

const INSPECTION_INTERVAL_MS = 3000
/** A large catalog gets at most this share of the time. */
const INSPECTION_SHARE = 1 / 50
const LIMIT = 'snapshot.automatic.max.rows'

export class Backfill {
  readonly #session: Session
  /** Their rows are counted only once. */
  readonly #tooLarge = new WeakSet<StaleTable>()
  #dueMs = 0

  constructor(session: Session) {
    this.#session = session
  }

  /** Puts the table among the stale ones, or warns if no snapshot can help. */
  note(change: UnloggedChange): void {
    const { context, progress } = this.#session
    const { kind, id, filter, cause } = change
    if (kind === 'removed') {
      const advice = 'Rows that have left it get no delete events: delete them from copies.'
      return reportOmission(context, { cause: 'removal', table: id }, `${cause}. ${advice}`)
    }
    if (!this.#maySnapshot(change)) return this.#warn(change, 'Send a signal for a snapshot.')
    const isListed = progress.stale.some((table) => table.id === id && table.filter === filter)
    if (!isListed) progress.stale = [...progress.stale, { kind, id, filter, cause }]
  }

  /** Every few seconds, looks for unlogged changes and schedules their snapshots. */
  async advance(): Promise<void> {
    const { context, database, progress } = this.#session
    const { clock } = context.world
    const startMs = clock.monotonicMs()
    if (startMs < this.#dueMs) return
    const { inventory, changes } = await database.inspect(progress.inventory)
    progress.inventory = inventory
    if (inventory !== undefined && inventory.length > MAX_INVENTORY_LENGTH)
      context.warning(
        'inventory',
        'The offset cannot describe this many tables, so DDL and changes of the publication go ' +
          'unnoticed while the task is stopped. Divide the tables among several connectors.',
      )
    for (const change of changes) this.note(change)
    const endMs = clock.monotonicMs()
    this.#dueMs = endMs + Math.max(INSPECTION_INTERVAL_MS, (endMs - startMs) / INSPECTION_SHARE)
    for (const stale of progress.stale) if (!this.#tooLarge.has(stale)) await this.#schedule(stale)
  }

  /** The rows of a new table are changes, so a mode without snapshots wants them too. */
  #maySnapshot({ kind, id }: UnloggedChange): boolean {
    const { config, context } = this.#session
    if (kind === 'created') return true
    const isListed = filterOf(config['snapshot.include.collection.list'])(id)
    const isWanted = readsRows(config) && isListed && config[LIMIT] > 0
    // An outbox would send its messages again.
    const isOutbox = Object.entries(context.properties).some(
      ([key, value]) => key.startsWith('transforms.') && value.trim().endsWith('EventRouter'),
    )
    return isWanted && !(isOutbox && kind === 'altered')
  }

  async #schedule(stale: StaleTable): Promise<void> {
    const { config, context, database, progress, writer } = this.#session
    const { kind, id, filter, cause } = stale
    const [table] = await database.tables(id)
    const isData = table !== undefined && id !== config['signal.data.collection']
    if (!isData || !(await this.#hasMoreRows(table, filter, 0)))
      return forgetStale(this.#session, (other) => other === stale)
    const hasKey = writer.formats.of(table).keyIndexes.length > 0
    if (kind === 'altered' && !hasKey) {
      forgetStale(this.#session, (other) => other === stale)
      return this.#warn(stale, 'Without a key, a snapshot would duplicate them: renew its copies.')
    }
    if (kind !== 'created' && (await this.#hasMoreRows(table, filter, config[LIMIT]))) {
      this.#tooLarge.add(stale)
      return this.#warn(
        stale,
        `Send a signal for a snapshot, or raise ${LIMIT} (${config[LIMIT]}). ` +
          'The signal stop-snapshot accepts the difference.',
      )
    }
    context.log.info('A table gets an automatic snapshot', { table: id, cause })
    const isPending = progress.snapshot.some((pending) => covers(pending, stale))
    if (!isPending) progress.snapshot = [...progress.snapshot, { id, filter, isAutomatic: true }]
  }

  async #hasMoreRows(table: Table, filter: string | undefined, count: number): Promise<boolean> {
    const selection = { table, columns: [], filter, limit: 1, skip: count }
    return (await selectAll(this.#session.database, selection)).length > 0
  }

  #warn({ id, cause }: UnloggedChange, advice: string): void {
    const message = `${cause}. The log has no events for the rows that this affects. ${advice}`
    reportOmission(this.#session.context, { cause: 'snapshot', table: id }, message)
  }
}

/** Whether a snapshot will read all the stale rows. One that has begun has read some too early. */
export function covers(pending: PendingTable, stale: StaleTable): boolean {
  const hasRows = pending.filter === undefined || pending.filter === stale.filter
  return pending.id === stale.id && hasRows && pending.after === undefined
}

/** Removes the chosen stale tables, and their warnings. */
export function forgetStale(
  { context, progress }: Session,
  isChosen: (stale: StaleTable) => boolean,
): void {
  for (const { id } of progress.stale.filter(isChosen))
    reportOmission(context, { cause: 'snapshot', table: id }, undefined)
  progress.stale = progress.stale.filter((stale) => !isChosen(stale))
}
