import { present } from '@samsa/stdx'
import { isDelayed } from '../plan/delays.ts'
import type { JoinStep } from '../plan/plan.ts'
import { countCopy } from '../query-supervisor.ts'
import type { Row } from '../types/value.ts'
import { widened, withRows } from './flow.ts'
import type { Flow, RowStream, Stream, Table } from './flow.ts'
import { rowFunction } from './row-functions.ts'
import { NULL_KEY } from './runtime.ts'
import type { Problem, QueryRuntime } from './runtime.ts'
import { internalSerdes, keyRow, otherHash, shapeOf } from './shape.ts'
import type { Key, Shape } from './shape.ts'

/** Without a grace period, two streams wait for each other until a day after the window's start. */
const DEFAULT_LIFE_MS = 24 * 60 * 60 * 1000

const UNMATCHED: Problem = { kind: 'unmatched' }

type Joiner = (left: Row | null, right: Row | null, key: Key | null) => Row

interface Joining {
  readonly step: JoinStep
  readonly runtime: QueryRuntime
  readonly leftShape: Shape
  readonly rightShape: Shape
  readonly joiner: Joiner
}

const flipped =
  (joiner: Joiner): Joiner =>
  (right, left, key) =>
    joiner(left, right, key)

export function join(step: JoinStep, left: Flow, right: Flow, runtime: QueryRuntime): Flow {
  const leftShape = shapeOf(step.left, runtime.functions)
  const rightShape = shapeOf(step.right, runtime.functions)
  const noLeft = leftShape.columns.map(() => null)
  const noRight = rightShape.columns.map(() => null)
  const hasKeyColumn = step.keyColumn !== undefined
  const joiner: Joiner = (leftRow, rightRow, key) => {
    const row = [...(leftRow ?? noLeft), ...(rightRow ?? noRight)]
    if (hasKeyColumn) row.push(key && (keyRow(key)[0] ?? null))
    return row
  }
  const joining = { step, runtime, leftShape, rightShape, joiner }
  if (left.table !== undefined)
    return {
      table: joinTables(
        left.table,
        present(right.table, 'A table is joined with a table'),
        joining,
      ),
    }
  if (right.table !== undefined) return { stream: lookUp(left.stream, right.table, joining) }
  return { stream: joinStreams(left.stream, right.stream, joining) }
}

/** Whether the records of a stream may look a table up after it has gone beyond their time. */
export function needsHistory({ left, within }: JoinStep, { delayedTopics }: QueryRuntime): boolean {
  if (within !== undefined || delayedTopics === undefined) return false
  return isDelayed(left, (topic) => delayedTopics.includes(topic))
}

function lookUp(
  stream: Stream,
  table: Table,
  { step, runtime, leftShape, rightShape, joiner }: Joining,
): Stream {
  const history = needsHistory(step, runtime) ? internalSerdes(rightShape).value : undefined
  const options = { name: step.name, history, ...internalSerdes(leftShape) }
  if (step.type === 'LEFT') return widened(stream.leftJoin(table, joiner, options))
  // An inner join would drop a record without a row, and nobody could be told.
  const orNull = (row: Row, found: Row | null, key: Key | null): Row | null => {
    if (found !== null) return joiner(row, found, key)
    runtime.report(key === null ? NULL_KEY : UNMATCHED)
    return null
  }
  const joined = stream.leftJoin(table, orNull, options)
  return widened(joined.filter((_key, row) => row !== null, { name: `${step.name}-matched` }))
}

function joinStreams(leftInput: Stream, rightInput: Stream, joining: Joining): Stream {
  const { step, runtime } = joining
  const joiner: Joiner = (leftRow, rightRow, joinKey) => {
    if (leftRow !== null && rightRow !== null) countCopy('partners in joins')
    return joining.joiner(leftRow, rightRow, joinKey)
  }
  const { name, type } = step
  const { beforeMs, afterMs, graceMs } = present(step.within, 'A join of streams has a window')
  const { key, value } = internalSerdes(joining.leftShape)
  const otherValue = internalSerdes(joining.rightShape).value
  const options = {
    name,
    store: name,
    key,
    value,
    otherValue,
    beforeMs,
    afterMs,
    graceMs: graceMs ?? Math.max(0, DEFAULT_LIFE_MS - beforeMs - afterMs),
    emitsUnmatchedAtOnce: graceMs === undefined,
  }
  const [left, right] = [withRows(leftInput), withRows(rightInput)]
  const watched = (stream: RowStream, side: string): RowStream =>
    stream.peek((joinKey) => joinKey === null && runtime.report(NULL_KEY), {
      name: `${name}-${side}-keyed`,
    })
  switch (type) {
    case 'INNER':
      return widened(watched(left, 'left').join(watched(right, 'right'), joiner, options))
    case 'LEFT':
      return widened(left.leftJoin(right, joiner, options))
    case 'FULL':
      return widened(left.outerJoin(right, joiner, options))
    case 'RIGHT': {
      const mirrored = {
        value: otherValue,
        otherValue: value,
        beforeMs: afterMs,
        afterMs: beforeMs,
      }
      return widened(right.leftJoin(left, flipped(joiner), { ...options, ...mirrored }))
    }
  }
}

function joinTables(left: Table, right: Table, joining: Joining): Table {
  const { step, runtime, leftShape, joiner } = joining
  const { name, type, store, foreignKey } = step
  const stored = {
    name,
    store: store ?? `${name}-result`,
    caching: false,
    ...internalSerdes(shapeOf(step, runtime.functions)),
  }
  if (foreignKey !== undefined) {
    const keyOf = rowFunction([foreignKey], leftShape.columns, runtime)
    const extract = (row: Row): Key | null => {
      const key = keyOf(row)
      return key[0] === null ? null : key
    }
    const options = {
      ...stored,
      otherPartitioner: otherHash(joining.rightShape),
      thisValue: internalSerdes(leftShape).value,
      otherValue: internalSerdes(joining.rightShape).value,
    }
    return type === 'LEFT'
      ? left.leftJoin(right, extract, joiner, options)
      : left.join(right, extract, joiner, options)
  }
  switch (type) {
    case 'INNER':
      return left.join(right, joiner, stored)
    case 'LEFT':
      return left.leftJoin(right, joiner, stored)
    case 'RIGHT':
      return right.leftJoin(left, flipped(joiner), stored)
    case 'FULL':
      return left.outerJoin(right, joiner, stored)
  }
}
