import type { SinkTaskContext } from '@samsa/connect'
import { DatabaseError } from '../databases/database.ts'
import type { Cascade, Database } from '../databases/database.ts'
import { selectReferring } from '../databases/sql.ts'
import type { Change, Step } from './changes.ts'
import type { Run } from './order.ts'
import type { SinkOptions } from './settings.ts'
import { parseTableName } from './tables.ts'
import type { Target } from './tables.ts'

/**
 * Keeps deletes from cascading. The rows that refer to a deleted one are changed by the records of
 * other partitions, tasks or connectors, which may be behind or ahead. So a cascade could reach
 * rows that it has not reached in the source.
 */
export class Cascades {
  readonly #options: SinkOptions
  readonly #assignment: SinkTaskContext['assignment']
  readonly #byTable = new Map<string, readonly Cascade[]>()

  constructor(options: SinkOptions, assignment: SinkTaskContext['assignment']) {
    this.#options = options
    this.#assignment = assignment
  }

  /** Must precede the other methods. It runs for each batch, since foreign keys can be added. */
  async load(database: Database, steps: readonly Step[]): Promise<void> {
    this.#byTable.clear()
    if (this.#options.isReplica) return
    for (const { kind, table } of steps) {
      if (kind === 'write' || this.#byTable.has(table)) continue
      const name = parseTableName(database, this.#options, table)
      this.#byTable.set(table, await database.cascades(name))
    }
  }

  /** Whether the step is a delete or truncation to which a foreign key reacts. */
  existFor(step: Step): boolean {
    return this.#listFor(step).length > 0
  }

  /** Whether the step may change other rows than its own. */
  mayReachOthers(step: Step): boolean {
    return step.kind === 'truncate' || (this.existFor(step) && this.#isAllowed(step))
  }

  /** Rejects with the fault `cascade` if the run would cascade and must not. */
  async check(database: Database, run: Run, target: Target | undefined): Promise<void> {
    const [first] = run
    if (!this.existFor(first) || this.#isAllowed(first)) return
    const table = parseTableName(database, this.#options, first.table)
    const reaches = async (cascade: Cascade): Promise<boolean> => {
      if (target !== undefined) {
        const rows = (run as readonly Change[]).map(target.rowOf)
        return await database.isReferenced({ ...target, operation: 'delete', rows }, cascade)
      }
      const anyRow = selectReferring(table, cascade, 'TRUE', database.quote)
      return !cascade.isSelf && (await database.query(anyRow)).length > 0
    }
    for (const cascade of this.#listFor(first)) {
      if (!(await reaches(cascade))) continue
      const message = `Deleting from ${first.table} would cascade to rows of ${cascade.table.at(-1)}`
      throw new DatabaseError('cascade', new Error(message))
    }
  }

  #listFor({ kind, table }: Step): readonly Cascade[] {
    return kind === 'write' ? [] : (this.#byTable.get(table) ?? [])
  }

  /** A cascade within a table is safe if one partition has all changes of that table. */
  #isAllowed(step: Step): boolean {
    const { cascades, hasOneTask } = this.#options
    if (cascades) return true
    if (!hasOneTask || !this.#listFor(step).every(({ isSelf }) => isSelf)) return false
    return (
      this.#assignment().filter(({ topic }) => topic === step.record.originalTopic).length === 1
    )
  }
}
