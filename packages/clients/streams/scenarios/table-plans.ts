// Random tables, each as a step of a topology and as a function from the input to its last rows.
// All values are positive integers as text.
import type { Random } from '@samsa/ports'
import { present } from '@samsa/stdx'

import { Serdes, StreamsBuilder } from '../src/index.ts'
import type { KTable, Topology, Windowed } from '../src/index.ts'

export const TABLE_INPUTS = ['a', 'b', 'events']
export const KEYS = 8
const DERIVED_TABLES = 6
const WINDOW_MS = 1000
const GAP_MS = 300
/** No record is late. */
const GRACE_MS = 3_600_000

export interface Input {
  readonly topic: string
  readonly key: string
  readonly value: string | null
  readonly timestampMs: number
}

type Key = string | Windowed<string>
type Table = KTable<Key, string>
/** By the text of the key. */
type Rows = ReadonlyMap<string, string>
type Chance = Pick<Random, 'below'>

interface Plan {
  readonly text: string
  /** Only tables with keys of one kind can be joined. */
  readonly keys: 'plain' | 'windows' | 'sessions'
  readonly isVersioned?: boolean
  build(builder: StreamsBuilder, built: readonly Table[]): Table
  rows(inputs: readonly Input[], known: readonly Rows[]): Rows
}

const textOf = (key: Key): string =>
  typeof key === 'string' ? key : `${key.key}@${key.start}-${key.end}`
const add = (one: string, other: string): string => `${Number(one) + Number(other)}`
const subtract = (one: string, other: string): string => `${Number(one) - Number(other)}`
const keyIn = (value: string): string => `${Number(value) % KEYS}`
const passes = (value: string): boolean => Number(value) % 3 !== 0
const mapped = (value: string): string => `${1 + (Number(value) % 5)}`
const joined = (one: string | null, other: string | null): string =>
  `${1 + ((3 * Number(one) + Number(other)) % 17)}`
const at = <T>(items: readonly T[], index: number): T => present(items[index], 'an earlier table')

function sums(entries: Iterable<readonly [string, string]>): Rows {
  const rows = new Map<string, string>()
  for (const [key, value] of entries) rows.set(key, add(rows.get(key) ?? '0', value))
  return rows
}

function sourceTable(topic: string, options: object): Plan {
  return {
    text: `table of ${topic}`,
    keys: 'plain',
    build(builder) {
      const table = builder.table(topic, options)
      return table as Table
    },
    rows(inputs) {
      const rows = new Map<string, string>()
      for (const { key, value } of inputs.filter((input) => input.topic === topic))
        if (value === null) rows.delete(key)
        else rows.set(key, value)
      return rows
    },
  }
}

function windowedSums(keys: 'windows' | 'sessions', options: object): Plan {
  const windowOf = ({ key, timestampMs }: Input, events: readonly Input[]): Windowed<string> => {
    if (keys === 'windows') {
      const start = timestampMs - (timestampMs % WINDOW_MS)
      return { key, start, end: start + WINDOW_MS }
    }
    const times = events.filter((event) => event.key === key).map((event) => event.timestampMs)
    let [start, end] = [timestampMs, timestampMs]
    for (const time of times) if (time > end && time <= end + GAP_MS) end = time
    for (const time of times.toReversed()) if (time < start && time >= start - GAP_MS) start = time
    return { key, start, end }
  }
  return {
    text: `sums of ${keys}`,
    keys,
    build(builder) {
      const grouped = builder
        .stream('events')
        .filter((_key, value) => value !== null)
        .groupByKey()
      const windowed =
        keys === 'windows'
          ? grouped.windowedBy({ sizeMs: WINDOW_MS, graceMs: GRACE_MS })
          : grouped.windowedBy({ inactivityGapMs: GAP_MS, graceMs: GRACE_MS })
      return windowed.reduce(add, options) as Table
    },
    rows(inputs) {
      const events = inputs.filter(({ topic, value }) => topic === 'events' && value !== null)
      return sums(events.map((event) => [textOf(windowOf(event, events)), `${event.value}`]))
    },
  }
}

function derivedTable(random: Chance, earlier: readonly Plan[], options: object): Plan {
  const choose = (keys: Plan['keys']): number => {
    const fitting = earlier.flatMap((plan, index) => (plan.keys === keys ? [index] : []))
    return at(fitting, random.below(fitting.length))
  }
  const own = random.below(earlier.length)
  const { keys } = at(earlier, own)
  const step = (
    text: string,
    build: (table: Table, built: readonly Table[]) => unknown,
    rows: (
      entries: [string, string][],
      known: readonly Rows[],
    ) => Iterable<readonly [string, string]>,
  ): Plan => ({
    text: `${text} of ${own}`,
    keys,
    build: (_builder, built) => build(at(built, own), built) as Table,
    rows: (_inputs, known) => sums(rows([...at(known, own)], known)),
  })
  const join = (kind: 'join' | 'leftJoin' | 'outerJoin', other = choose(keys)): Plan =>
    step(
      `${kind} with ${other}`,
      (table, built) => (table[kind] as Table['outerJoin'])(at(built, other), joined, options),
      (entries, known) => {
        const [lefts, rights] = [new Map(entries), at(known, other)]
        return [...new Set([...lefts.keys(), ...rights.keys()])]
          .filter(
            (key) =>
              kind === 'outerJoin' || (lefts.has(key) && (kind === 'leftJoin' || rights.has(key))),
          )
          .map((key) => [key, joined(lefts.get(key) ?? null, rights.get(key) ?? null)])
      },
    )
  // The timestamps of its results can fall, and a versioned store must not take those for late.
  const isVersioned = 'caching' in options && own % 2 === 0
  const versioned = isVersioned && { historyRetentionMs: 100 }
  const foreignKeyJoin = (kind: 'join' | 'leftJoin', other = choose('plain')): Plan => ({
    isVersioned,
    ...step(
      `${isVersioned ? 'versioned ' : ''}foreign-key ${kind} with ${other}`,
      (table, built) =>
        (table[kind] as Table['leftJoin'])(at(built, other), keyIn, joined, {
          ...options,
          ...versioned,
        }),
      (entries, known) =>
        entries
          .filter(([, value]) => kind === 'leftJoin' || at(known, other).has(keyIn(value)))
          .map(([key, value]) => [key, joined(value, at(known, other).get(keyIn(value)) ?? null)]),
    ),
  })
  const maySuppress = !earlier.some((plan) => plan.isVersioned)
  const steps: Plan[] = [
    step(
      'filter',
      (table) => table.filter((_key, value) => passes(value), options),
      (entries) => entries.filter(([, value]) => passes(value)),
    ),
    step(
      'mapValues',
      (table) => table.mapValues(mapped, options),
      (entries) => entries.map(([key, value]) => [key, mapped(value)]),
    ),
    step(
      maySuppress ? 'suppress' : 'alias',
      (table) => (maySuppress ? table.suppress({ untilTimeLimitMs: 0 }) : table),
      (entries) => entries,
    ),
    {
      ...step(
        'sums by group',
        (table) =>
          table
            .groupBy((_key, value) => [keyIn(value), value])
            .reduce(add, subtract, options)
            .filter((_key, sum) => sum !== '0'),
        (entries) => entries.map(([, value]) => [keyIn(value), value]),
      ),
      keys: 'plain',
    },
    join('join'),
    join('leftJoin'),
    join('outerJoin'),
    foreignKeyJoin('join'),
    foreignKeyJoin('leftJoin'),
  ]
  return at(steps, random.below(steps.length))
}

/** The key of a row, in the output and in `rows`, is the number of its table and its own key. */
export function planTables(random: Chance) {
  const plans: Plan[] = []
  const lines: string[] = []
  const addPlan = (make: (options: object) => Plan): void => {
    const store = `store${plans.length}`
    const options = at([{}, { store }, { store, caching: false }], random.below(3))
    const plan = make(options)
    lines.push(`${plans.length}: ${plan.text} ${JSON.stringify(options)}`)
    plans.push(plan)
  }
  for (const topic of ['a', 'b']) addPlan((options) => sourceTable(topic, options))
  const keys = random.below(2) === 0 ? 'windows' : 'sessions'
  for (let count = random.below(3); count > 0; count--)
    addPlan((options) => windowedSums(keys, options))
  for (let count = 0; count < DERIVED_TABLES; count++)
    addPlan((options) => derivedTable(random, plans, options))
  return {
    description: lines.join('\n'),
    build(output: string): Topology {
      const builder = new StreamsBuilder()
      const built: Table[] = []
      for (const plan of plans) built.push(plan.build(builder, built))
      for (const [index, table] of built.entries())
        table.toStream((key) => `${index}: ${textOf(key)}`).to(output, { key: Serdes.string })
      return builder.build()
    },
    rows(inputs: readonly Input[]): Rows {
      const known: Rows[] = []
      for (const plan of plans) known.push(plan.rows(inputs, known))
      return new Map(
        known.flatMap((rows, index) =>
          Array.from(rows, ([key, value]) => [`${index}: ${key}`, value] as const),
        ),
      )
    },
  }
}
