// The property: after each round every copy equals the source. A task may only stop at a change that
// it cannot follow, and before it writes a wrong row. After the way out, its copy is equal too.
import { eventually } from '../../../harness/eventually.ts'
import { compareRows, keyOf, readSource } from './comparison.ts'
import type { Row, Table } from './comparison.ts'
import type { Copy } from './copies.ts'
import type { SinkKind } from './dialect.ts'
import type { Migration, Subject } from './migrations.ts'
import type { Pipeline } from './pipeline.ts'
import { describe } from './random-table.ts'
import type { RandomTable } from './random-table.ts'
import { followWayOut, mayStopAgain } from './ways-out.ts'
import type { Stop } from './ways-out.ts'
import type { Workload } from './workload.ts'

const SETTLE_MS = Number(process.env['COPY_PATIENCE_MS'] ?? 180_000)

/** A table of the source at one moment. */
interface Reading {
  readonly table: Table
  readonly rows: readonly Row[]
}

/** A migration at which some sinks may stop. */
interface Risk {
  readonly table: RandomTable
  readonly sinks: Set<SinkKind>
  readonly stopped: Set<SinkKind>
  readonly sql: string
  readonly before: Reading
  /** The number of the last change before it. */
  readonly count: number
}

type ExpectedStop = Stop & { readonly risk: Risk }

const nOf = (row: Row): number => Number(row['n'])

function fail(subject: string, details: readonly string[]): never {
  throw new Error([subject, ...details.slice(0, 30)].join('\n'))
}

export class Checker {
  /** The kinds of the sinks that have stopped. */
  readonly stops: SinkKind[] = []
  readonly #pipeline: Pipeline
  readonly #workload: Workload
  #risks: Risk[] = []
  #settled: readonly Reading[] = []
  /** The number of the last change each time the copies were equal. */
  readonly #settledCounts: number[] = []

  constructor(pipeline: Pipeline, workload: Workload) {
    this.#pipeline = pipeline
    this.#workload = workload
  }

  /** Runs a migration, and remembers which sinks may stop at it. */
  async migrate(migration: Migration, subject: Subject): Promise<void> {
    const { table, changes } = subject
    for (const statement of migration.prepare?.(subject) ?? [])
      await this.#pipeline.execute(statement)
    const [before, { count }] = [await this.#read(table), changes]
    const statement = migration.apply(subject)
    await this.#pipeline.execute(statement)
    this.#risks.push({
      table,
      sinks: new Set(statement.mayStop),
      stopped: new Set(),
      sql: statement.sql,
      before,
      count,
    })
  }

  /** Waits until all copies equal the source, and leads the sinks out of their stops. */
  async settle(): Promise<void> {
    await this.#pipeline.execute({ sql: this.#workload.mark() })
    const readings: Reading[] = []
    for (const table of this.#workload.tables) readings.push(await this.#read(table))
    // A sink stops at most twice for each risk.
    for (let stops; (stops = await this.#awaitEqual(readings)).length > 0;) {
      for (const stop of stops) if (!stop.isRepeated) await this.#checkStopped(stop, readings)
      for (const stop of stops) {
        const { copy, risk, error } = stop
        this.#pipeline.note(`${copy.sink} has stopped, as it may: ${error}`)
        this.stops.push(copy.kind)
        risk.stopped.add(copy.kind)
        if (!mayStopAgain(stop)) risk.sinks.delete(copy.kind)
        await followWayOut(this.#pipeline, stop)
      }
    }
    this.#risks = []
    this.#settled = readings
    this.#settledCounts.push(this.#workload.changes.count)
  }

  /** Waits until each capture has stopped, with no change of any copy since they last settled. */
  async awaitDivergence(): Promise<void> {
    for (const source of this.#pipeline.sources.keys()) {
      let error: string | undefined
      const obstacle = async (): Promise<string | undefined> =>
        (error = await this.#failureOf(source)) === undefined ? 'it has not' : undefined
      await eventually(`${source} has stopped after a lossy promotion`, obstacle, SETTLE_MS)
      this.#pipeline.note(`${source} has stopped: ${error}`)
      if (!/diverged.*samsa connect verify \S+ \S+ --repair/s.test(error!))
        fail(`${source} has stopped without the cause or the way out`, [error!])
    }
    for (const copy of this.#pipeline.copies)
      for (const reading of this.#settled) {
        const found = await this.#compare(copy, reading)
        if (found.length > 0) fail('a copy has changed after the divergence', found)
      }
  }

  /** Returns the stops once all other copies are equal, so that the capture has caught up. */
  async #awaitEqual(readings: readonly Reading[]): Promise<ExpectedStop[]> {
    const { copies, sources } = this.#pipeline
    const pending = new Map(copies.map((copy) => [copy, [...readings]]))
    const stops: ExpectedStop[] = []
    const unexpected: string[] = []
    const obstacle = async (): Promise<string | undefined> => {
      for (const name of [...sources.keys(), ...Array.from(pending.keys(), ({ sink }) => sink)]) {
        const error = await this.#failureOf(name)
        if (error === undefined) continue
        const stop = this.#expectedStop(name, error)
        if (stop === undefined) unexpected.push(`${name}: ${error}`)
        else if (pending.delete(stop.copy)) stops.push(stop)
      }
      if (unexpected.length > 0) return undefined
      // One table at a time, because reading a lake is expensive.
      for (const [copy, rest] of pending)
        for (; rest.length > 0; rest.shift()) {
          const found = await this.#compare(copy, rest[0]!)
          if (found.length > 0) return ['', ...found].join('\n')
        }
      return undefined
    }
    await eventually('the copies are equal', obstacle, SETTLE_MS)
    return unexpected.length > 0 ? fail('a task has stopped unexpectedly', unexpected) : stops
  }

  #expectedStop(name: string, error: string): ExpectedStop | undefined {
    const copy = this.#pipeline.copies.find(({ sink }) => sink === name)
    const risk = this.#risks.find(
      ({ table, sinks }) => copy && sinks.has(copy.kind) && error.includes(table.name),
    )
    if (!copy || !risk) return undefined
    return { copy, table: risk.table, error, isRepeated: risk.stopped.has(copy.kind), risk }
  }

  /**
   * A stopped copy can lag, or have gone back to repeat the records of the last round. But it has
   * no row from after the migration, no wrong value, and all the rows that are older than that.
   */
  async #checkStopped({ copy, risk }: ExpectedStop, readings: readonly Reading[]): Promise<void> {
    const { table, rows } = risk.before
    const current = new Set(readings.find((now) => now.table.name === table.name)!.rows.map(nOf))
    const oldCount = this.#settledCounts.at(-2) ?? 0
    // An event can have a large value of a later change.
    const columns = table.columns.filter(
      ({ name, type }) => !type.large && !this.#awaitsBackfill(risk, name),
    )
    const nulls = Object.fromEntries(columns.map(({ name }) => [name, null]))
    // When a deferrable key is removed, the capture sends the row that has it now.
    const isTooNew = (row: Row): boolean => nOf(row) > risk.count && !risk.table.isDeferred
    for (const [reader, all] of Object.entries(await copy.read(table))) {
      const versionOf = (row: Row): string => `${keyOf(table, row)} ${nOf(row)}`
      const versions = new Set(all.map(versionOf))
      const expected = rows.filter(
        (row) => versions.has(versionOf(row)) || (nOf(row) <= oldCount && current.has(nOf(row))),
      )
      const known = new Set(expected.map(versionOf))
      const found = compareRows(
        { ...table, columns },
        expected.map((row) => copy.spell(table, row)),
        all
          .filter((row) => known.has(versionOf(row)) || isTooNew(row))
          .map((row) => ({ ...nulls, ...row })),
      )
      if (found.length > 0) fail(`${copy.sink} has stopped too late, as ${reader} reads it`, found)
    }
  }

  /** The values from an earlier migration of the round may follow the record that stops a sink. */
  #awaitsBackfill(risk: Risk, column: string): boolean {
    const settled = this.#settled.find(({ table }) => table.name === risk.table.name)
    const isNew = settled?.table.columns.every(({ name }) => name !== column) === true
    const earlier = this.#risks.slice(0, this.#risks.indexOf(risk))
    return isNew || earlier.some(({ sql }) => sql.match(/\bc\d+/g)?.includes(column))
  }

  async #compare(copy: Copy, { table, rows }: Reading): Promise<string[]> {
    if (!copy.has(table)) return []
    const expected = rows.map((row) => copy.spell(table, row))
    return Object.entries(await copy.read(table)).flatMap(([reader, copied]) =>
      compareRows(table, expected, copied).map((text) => `${copy.sink} by ${reader}: ${text}`),
    )
  }

  async #read(random: RandomTable): Promise<Reading> {
    const table = describe(random)
    return { table, rows: await readSource(this.#pipeline.query, this.#pipeline.dialect, table) }
  }

  /** The error of a task that has failed for good. */
  async #failureOf(connector: string): Promise<string | undefined> {
    const failed = (await this.#pipeline.worker.states(connector)).find(
      ({ state, trace }) => state === 'FAILED' && !trace?.includes('restarts the task'),
    )
    return failed && (failed.trace ?? '').replaceAll(/\n\s+at .*/g, '')
  }
}
