import { partitionForKey } from '@samsa/client'
import { Serdes } from '@samsa/streams'
import type { Serde, Windowed } from '@samsa/streams'
import type { KeyWindow } from '../catalog/source.ts'
import {
  compileAggregate,
  compileExpression,
  compileTableFunction,
} from '../expressions/compile.ts'
import { internalSerde } from '../formats/internal-serde.ts'
import { rowSerde } from '../formats/row-serde.ts'
import type { Functions } from '../functions/definition.ts'
import type { AggregateStep, KeyLayout, ReadStep, Step } from '../plan/plan.ts'
import {
  columnId,
  extraColumns,
  payloadColumns,
  sourceLayout,
  WINDOW_BOUNDS,
} from '../plan/source-columns.ts'
import type { Expression } from '../syntax/expression.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'

/** The key of a record in a topology. */
export type Key = Row | Windowed<Row>

/** What the records are like after a step. */
export interface Shape {
  readonly isTable: boolean
  readonly columns: readonly Field[]
  readonly keyTypes: readonly SqlType[]
  /** How keys are written in stores and internal topics, if not in the internal format. */
  readonly layout?: KeyLayout | undefined
  readonly window?: KeyWindow | undefined
}

const typesOf = (fields: readonly Field[]): SqlType[] => fields.map(({ type }) => type)

export const isWindowed = (key: Key): key is Windowed<Row> => !Array.isArray(key)

/** Returns the columns of a key without its window. */
export const keyRow = (key: Key): Row => (isWindowed(key) ? key.key : key)

/** Each step asks for the shape of its input, which compiles all expressions before it. */
const shapes = new WeakMap<Step, { readonly functions: Functions; readonly shape: Shape }>()

export function shapeOf(step: Step, functions: Functions): Shape {
  const known = shapes.get(step)
  if (known?.functions === functions) return known.shape
  const shape = findShape(step, functions)
  shapes.set(step, { functions, shape })
  return shape
}

function findShape(step: Step, functions: Functions): Shape {
  if (step.kind === 'read') return readShape(step)
  const input = shapeOf(step.kind === 'join' ? step.left : step.input, functions)
  const typeOf = (expression: Expression): SqlType =>
    compileExpression(expression, input.columns, functions).type
  switch (step.kind) {
    case 'filter':
      return input
    case 'project':
      return {
        ...input,
        columns: step.columns.map(({ name, expression }) => ({ name, type: typeOf(expression) })),
      }
    case 'explode': {
      const added = step.calls.map(({ name, expression }) => ({
        name,
        type: compileTableFunction(expression, input.columns, functions).type,
      }))
      return { ...input, columns: [...input.columns, ...added] }
    }
    case 'rekey':
      return { isTable: input.isTable, columns: input.columns, keyTypes: step.keys.map(typeOf) }
    case 'repartition':
      return { ...input, layout: step.layout }
    case 'aggregate':
      return aggregateShape(step, input, functions)
    case 'join': {
      const { keyColumn: name } = step
      const key = name === undefined ? [] : input.keyTypes.map((type) => ({ name, type }))
      const { columns } = shapeOf(step.right, functions)
      return { ...input, columns: [...input.columns, ...columns, ...key] }
    }
  }
}

function readShape({ source, qualifier, extras, placement }: ReadStep): Shape {
  const columns = [
    ...extraColumns(source).filter(({ name }) => extras.includes(name)),
    ...payloadColumns(source),
  ]
  return {
    isTable: source.kind === 'TABLE',
    columns: columns.map(({ name, type }) => ({ name: columnId(qualifier, name), type })),
    keyTypes: typesOf(source.keys),
    layout: sourceLayout(source, placement),
    window: source.window,
  }
}

function aggregateShape(step: AggregateStep, input: Shape, functions: Functions): Shape {
  const { window } = step
  const keys = step.keys.map(({ name, expression }) => ({
    name,
    type: compileExpression(expression, input.columns, functions).type,
  }))
  const results = step.calls.map(({ name, expression }) => ({
    name,
    type: compileAggregate(expression, input.columns, functions).type,
  }))
  return {
    isTable: true,
    columns: [...keys, ...results, ...(window ? WINDOW_BOUNDS : [])],
    keyTypes: typesOf(keys),
    layout: step.isInPlace ? input.layout : undefined,
    window,
  }
}

/** The serde for the columns of a key. With a layout it gives the partitions of that topic. */
export function keyRowSerde({ keyTypes, layout }: Shape): Serde<Row> {
  if (layout === undefined) return internalSerde(keyTypes)
  const columns = keyTypes.map((type, index) => ({ name: layout.names[index] ?? '', type }))
  return rowSerde(layout.format, columns, { part: 'key', isInternal: true })
}

/** Returns a function that gives the partition of a key, unless Java's hash does that. */
export function otherHash(shape: Shape) {
  return (shape.layout?.partitioner ?? 'default') === 'default' ? undefined : keyHash(shape)
}

/** Returns a function that gives the partition of a key without a window. */
export function keyHash(shape: Shape) {
  const partitioner = shape.layout?.partitioner ?? 'default'
  const serde = keyRowSerde(shape)
  return (topic: string, key: Key | null, partitionCount: number): number | undefined => {
    if (key === null) return undefined
    const bytes = serde.serialize(keyRow(key), { topic, isKey: true, headers: [] })
    return partitionForKey(bytes, partitionCount, partitioner)
  }
}

/** Adds a window to the serde of a key. The keys of one flow all have a window, or none has. */
export function withWindow(serde: Serde<Row>, window: KeyWindow | undefined): Serde<Key> {
  if (window === undefined) return serde
  return window.type === 'SESSION'
    ? Serdes.sessionWindowed(serde)
    : Serdes.timeWindowed(serde, window.sizeMs ?? 0)
}

/** The serdes for the stores and internal topics that keep records of a shape. */
export function internalSerdes(shape: Shape): { key: Serde<Key>; value: Serde<Row> } {
  return {
    key: withWindow(keyRowSerde(shape), shape.window),
    value: internalSerde(typesOf(shape.columns)),
  }
}
