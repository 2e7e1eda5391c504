// Topologies that pass on the value of each key of the topic `first` unchanged. Most keep it in a
// store until the same key arrives in `second`, which happens after the change of the schemas.
import { Serdes } from '../../src/index.ts'
import type { Serde, StreamsBuilder } from '../../src/index.ts'

export interface Key {
  readonly id: string
}

export interface ShapeContext {
  readonly builder: StreamsBuilder
  /** The prefix of all names. */
  readonly name: string
  readonly key: Serde<Key>
  readonly value: Serde<object>
}

export interface Shape {
  /** The number of results of each key at the end, at least. The last has the first value. */
  readonly results: number
  build(context: ShapeContext): {
    to(topic: string, serdes: { key: Serde<string>; value: Serde<object> }): void
  }
}

const HOUR_MS = 3_600_000
const keepFirst = (first: object): object => first
const keepSecond = (_first: unknown, second: object): object => second
const toId = ({ id }: Key): string => id

function source({ builder, name, value }: ShapeContext, ...inputs: string[]) {
  return builder.stream(
    inputs.map((input) => `${name}-${input}`),
    { value },
  )
}

/** The inputs with keys that have a schema, behind a repartition topic. */
function keyed(context: ShapeContext, ...inputs: string[]) {
  const { name, key, value } = context
  return source(context, ...inputs)
    .selectKey((id): Key => ({ id }))
    .repartition({ name: `${name}-${inputs.join('-')}`, key, value })
}

function stored({ name, key, value }: ShapeContext, suffix = 'store') {
  return { store: `${name}-${suffix}`, key, value, caching: false }
}

const grouped = (context: ShapeContext) => keyed(context, 'first', 'second').groupByKey()
const table = (context: ShapeContext, input: string) =>
  keyed(context, input).toTable(stored(context, input))
const windows = ({ name }: ShapeContext) => ({
  timeDifferenceMs: HOUR_MS,
  graceMs: 0,
  name,
  store: name,
})

export const SHAPES: Readonly<Record<string, Shape>> = {
  filter: { results: 1, build: (context) => source(context, 'first').filter(() => true) },
  repartition: { results: 1, build: (context) => keyed(context, 'first').selectKey(toId) },
  reduce: {
    results: 2,
    build: (context) => grouped(context).reduce(keepFirst, stored(context)).toStream(toId),
  },
  list: {
    results: 2,
    build: (context) =>
      grouped(context)
        .aggregate(
          (): object[] => [],
          (_key, added, list) => [...list, added],
          {
            ...stored(context),
            value: Serdes.list(context.value),
          },
        )
        .toStream(toId)
        .mapValues((list) => list?.[0] ?? null),
  },
  window: {
    results: 2,
    build: (context) =>
      grouped(context)
        .windowedBy({ sizeMs: HOUR_MS, graceMs: 0 })
        .reduce(keepFirst, stored(context))
        .toStream(({ key }) => key.id),
  },
  session: {
    results: 2,
    build: (context) =>
      grouped(context)
        .windowedBy({ inactivityGapMs: HOUR_MS, graceMs: 0 })
        .reduce(keepFirst, stored(context))
        .toStream(({ key }) => key.id)
        .filter((_id, value) => value !== null),
  },
  suppress: {
    results: 1,
    build: (context) =>
      grouped(context)
        .reduce(keepFirst, stored(context))
        .suppress({ untilTimeLimitMs: 500, name: `${context.name}-buffer` })
        .toStream(toId),
  },
  versioned: {
    results: 1,
    build: (context) =>
      keyed(context, 'second')
        .join(
          keyed(context, 'first').toTable({ ...stored(context), historyRetentionMs: HOUR_MS }),
          keepSecond,
        )
        .selectKey(toId),
  },
  'stream-join': {
    results: 1,
    build: (context) =>
      keyed(context, 'first')
        .leftJoin(keyed(context, 'second'), keepFirst, windows(context))
        .selectKey(toId),
  },
  'table-join': {
    results: 1,
    build: (context) =>
      table(context, 'first').join(table(context, 'second'), keepFirst).toStream(toId),
  },
  'foreign-key-join': {
    results: 1,
    build: (context) =>
      table(context, 'first')
        .join(table(context, 'second'), (_value, key) => key, keepFirst, {
          name: context.name,
          value: context.value,
        })
        .toStream(toId),
  },
  regroup: {
    results: 2,
    build: (context) =>
      keyed(context, 'first', 'second')
        .toTable(stored(context, 'rows'))
        .groupBy((key, value) => [key, value], {
          name: context.name,
          key: context.key,
          value: context.value,
        })
        .reduce(keepFirst, (_aggregate, removed) => removed, stored(context))
        .toStream(toId),
  },
  'source-table': {
    results: 1,
    build: ({ builder, name, value }) =>
      builder
        .stream(`${name}-second`, { value })
        .join(builder.table(`${name}-first`, { value, store: name }), keepSecond),
  },
  'global-table': {
    results: 1,
    build: ({ builder, name, value }) =>
      builder
        .stream(`${name}-second`, { value })
        .join(builder.globalTable(`${name}-first`, { value, store: name }), (id) => id, keepSecond),
  },
}
