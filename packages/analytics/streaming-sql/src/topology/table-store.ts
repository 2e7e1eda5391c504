import type { Serde } from '@samsa/streams'
import type { SourceRecord } from '../catalog/source.ts'
import { listSteps } from '../plan/plan.ts'
import type { QueryPlan, Step } from '../plan/plan.ts'
import { columnId } from '../plan/source-columns.ts'
import { isVolatileStep } from '../plan/volatility.ts'
import type { Row } from '../types/value.ts'
import { compileFold } from './fold.ts'
import { predicate, projection } from './row-functions.ts'
import type { Evaluation } from './row-functions.ts'
import { keyRowSerde, shapeOf } from './shape.ts'
import type { Key } from './shape.ts'

/** The store of a query from which the rows of its table follow. Its keys and values are rows. */
export interface TableStore {
  readonly name: string
  readonly kind: 'key-value' | 'window' | 'session'
  readonly keySerde: Serde<Row>
  /**
   * Whether `keySerde` gives the partition of a key. Otherwise a producer has chosen it, maybe with
   * another hash, and a key has to be looked up in all partitions.
   */
  readonly isPartitionedByKey: boolean
  /** Returns undefined for an entry that is not a row of the table, as after HAVING. */
  toRecord(
    key: Row,
    stored: Row,
    timestamp: number,
    window?: SourceRecord['window'],
  ): SourceRecord | undefined
}

type Derivation = (stored: Row, key: Key) => Row | undefined

/** Returns undefined for a stream, and for a table that has to be read from its topic. */
export function tableStore(
  { step: last, sink }: QueryPlan,
  runtime: Evaluation,
): TableStore | undefined {
  const shape = shapeOf(last, runtime.functions)
  // Looking at a row is not an event of the query, so nothing is counted.
  const found = shape.isTable
    ? derive(last, { functions: runtime.functions, report() {} })
    : undefined
  if (found === undefined) return undefined
  const { origin, name, toRow } = found
  const window = origin.kind === 'aggregate' ? origin.window : undefined
  // A window's store has rows that EMIT FINAL has not given yet, and other stores lack the time
  // that a timestamp column gives a row.
  const differsFromTopic = window?.emitsFinal === true || sink?.timestamp !== undefined
  if (differsFromTopic || (shape.window !== undefined && window === undefined)) return undefined
  const toValue = sink === undefined ? sourceValue(last, runtime) : (row: Row) => row
  return {
    name,
    kind: window === undefined ? 'key-value' : window.type === 'SESSION' ? 'session' : 'window',
    keySerde: keyRowSerde(shape),
    isPartitionedByKey: origin.kind === 'aggregate' && !origin.isInPlace,
    toRecord(key, stored, timestamp, bounds) {
      const row = toRow(stored, bounds ? { key, ...bounds } : key)
      return row && { key, value: toValue(row), timestamp, ...(bounds && { window: bounds }) }
    },
  }
}

function derive(
  step: Step,
  runtime: Evaluation,
): { origin: Step; name: string; toRow: Derivation } | undefined {
  if (step.kind === 'aggregate')
    return { origin: step, name: step.name, toRow: compileFold(step, runtime).result }
  if (step.kind === 'read' || step.kind === 'join')
    return step.store === undefined
      ? undefined
      : { origin: step, name: step.store, toRow: (row) => row }
  if (step.kind === 'repartition' && step.keepsWholeRows === true)
    return { origin: step, name: step.name, toRow: (row) => row }
  if (step.kind !== 'filter' && step.kind !== 'project') return undefined
  // Only the topic has what such a step gave when the row was written.
  if (isVolatileStep(step, runtime.functions)) return undefined
  const found = derive(step.input, runtime)
  const passes = step.kind === 'filter' ? predicate(step, runtime) : () => true
  const project = step.kind === 'project' ? projection(step, runtime) : (row: Row) => row
  return (
    found && {
      ...found,
      toRow(stored, key) {
        const row = found.toRow(stored, key)
        return row !== undefined && passes(row) ? project(row) : undefined
      },
    }
  )
}

/** The store of a source table has the columns from headers first. */
function sourceValue(last: Step, { functions }: Evaluation): (row: Row) => Row {
  const [read] = listSteps(last)
  if (read?.kind !== 'read') return (row) => row
  const { columns } = shapeOf(read, functions)
  const indexes = read.source.values.map(({ name }) =>
    columns.findIndex((column) => column.name === columnId(undefined, name)),
  )
  return (row) => indexes.map((index) => row[index] ?? null)
}
