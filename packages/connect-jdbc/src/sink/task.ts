import { DataError } from '@samsa/connect'
import type { SinkRecord, SinkTask, SinkTaskContext } from '@samsa/connect'
import { hasFault } from '../databases/database.ts'
import { inTransaction, Session } from '../databases/session.ts'
import { applyChanges } from './apply.ts'
import { ChangeReader } from './changes.ts'
import type { Change } from './changes.ts'
import type { SinkOptions } from './settings.ts'
import { Tables } from './tables.ts'

/** Changes of one table that one transaction applies. `model` is its first write, or else its first delete. */
interface Batch {
  model: Change
  readonly changes: Change[]
}

/** Connects at once, so that a wrong address or login shows before the first record. */
export async function startSink(options: SinkOptions, context: SinkTaskContext): Promise<SinkTask> {
  const session = new Session({ ...options, readOnly: false }, context)
  await session.run(async () => {})
  return new JdbcSinkTask(options, context, session)
}

/** `put` returns when its records are committed, so there is nothing to flush. */
class JdbcSinkTask implements SinkTask {
  readonly #options: SinkOptions
  readonly #context: SinkTaskContext
  readonly #session: Session
  readonly #reader: ChangeReader
  readonly #tables: Tables

  constructor(options: SinkOptions, context: SinkTaskContext, session: Session) {
    this.#options = options
    this.#context = context
    this.#session = session
    this.#reader = new ChangeReader(options)
    this.#tables = new Tables(options, context.log)
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const batches = new Map<string, Batch>()
    const writeAll = async (): Promise<void> => {
      for (const { changes } of batches.values()) await this.#write(changes)
      batches.clear()
    }
    for (const record of records) {
      const change = this.#read(record)
      if (change === undefined) continue
      if (change.kind === 'truncate') {
        await writeAll()
        await this.#session.run((database) => this.#tables.empty(database, change.table))
        continue
      }
      const batch = batches.get(change.table)
      if (batch !== undefined && batch.changes.length < this.#options.batchSize && joins(batch, change)) continue
      if (batch !== undefined) await writeAll()
      batches.set(change.table, { model: change, changes: [change] })
    }
    await writeAll()
  }

  stop(): Promise<void> {
    return this.#session.close()
  }

  #read(record: SinkRecord): ReturnType<ChangeReader['read']> {
    try {
      return this.#reader.read(record)
    } catch (error) {
      this.#refuse(record, error)
      return undefined
    }
  }

  /**
   * A refusal can come from one bad record, from a column whose type has changed, or from a constraint that only holds in the
   * original order. Smaller steps with freshly read columns separate these.
   */
  async #write(changes: readonly Change[], isRepeated = false): Promise<void> {
    const first = changes[0]!
    try {
      return await this.#transact([changes])
    } catch (error) {
      if (!isRefusal(error)) throw error
      if (isRepeated && changes.length === 1) return this.#refuse(first.record, error)
    }
    if (!isRepeated) this.#tables.forget(first.table)
    if (this.#context.reportError === undefined) return await this.#writeInOrder(changes)
    const half = Math.ceil(changes.length / 2)
    await this.#write(changes.slice(0, half), true)
    if (half < changes.length) await this.#write(changes.slice(half), true)
  }

  /** Writes all or nothing, and names the record that fails. */
  async #writeInOrder(changes: readonly Change[]): Promise<void> {
    let current = modelOf(changes)
    const steps = changes.map((change) => [change])
    await this.#transact(steps, (change) => (current = change)).catch((error: unknown) => this.#refuse(current.record, error))
  }

  #transact(steps: readonly (readonly Change[])[], onStep?: (first: Change) => void): Promise<void> {
    return this.#session.run(async (database) => {
      const target = await this.#tables.targetOf(database, modelOf(steps.map(modelOf)))
      if (target === undefined) return
      await inTransaction(database, async () => {
        for (const changes of steps) {
          onStep?.(changes[0]!)
          await applyChanges(database, target, this.#options.operation, changes)
        }
      })
    })
  }

  #refuse(record: SinkRecord, error: unknown): void {
    if (!isRefusal(error)) throw error
    const { reportError } = this.#context
    if (reportError !== undefined) return reportError(record, new DataError(error.message, { cause: error }))
    throw new DataError(`Cannot write ${record.originalTopic}-${record.originalPartition} at offset ${record.offset}: ${error.message}`, {
      cause: error,
    })
  }
}

function isRefusal(error: unknown): error is Error {
  return error instanceof DataError || hasFault(error, 'row')
}

function modelOf(changes: readonly Change[]): Change {
  return changes.find(({ kind }) => kind === 'write') ?? changes[0]!
}

/** Adds a change unless it needs other columns. */
function joins(batch: Batch, change: Change): boolean {
  const { kind, layout } = batch.model
  if (layout !== change.layout && (layout.keyNames !== change.layout.keyNames || (kind === 'write' && change.kind === 'write')))
    return false
  if (kind === 'delete' && change.kind === 'write') batch.model = change
  batch.changes.push(change)
  return true
}
