// Random topologies of the DSL, each with a query of the same meaning for DuckDB. There, every
// stream and table has the columns K, I, N and TS.
import type { Prng } from '@samsa/stdx'
import { Serdes } from '@samsa/streams'
import type { GlobalKTable, KStream, KTable, StreamsBuilder, Windowed } from '@samsa/streams'
import type { RandomQuery } from '../../../packages/analytics/streaming-sql/test/random-queries/queries.ts'
import {
  joinWindows,
  randomGraceMs,
  randomWindow,
} from '../../../packages/analytics/streaming-sql/test/random-queries/windows.ts'
import type { Window } from '../../../packages/analytics/streaming-sql/test/random-queries/windows.ts'

export interface Item {
  /** Joins and groups use it as a key. */
  readonly I: number | null
  readonly N: number
}

export interface TopologyOptions {
  /** The names of the sources' topics begin with it. */
  readonly id: string
  readonly disorderMs: number
  /** Whether T3 is versioned. */
  readonly hasHistory: boolean
  /**
   * If set, each stream and table ends in a step named `input-N`. Those that are listed get the
   * repartition that the warning of Streams asks for.
   */
  readonly repartitioned: readonly string[] | undefined
}

interface SourceValue {
  readonly I: number | null
  readonly D: number | null
}

interface Relation<Flow> {
  readonly flow: Flow
  /** An outline, for the report of a failure. */
  readonly ours: string
  readonly duckdb: string
}

type Stream = Relation<KStream<number | null, Item>>
type Table = Relation<KTable<number, Item>>

const key = Serdes.json<number>()
const value = Serdes.json<Item>()
const SERDES = { key, value }
const STREAM_SERDES = { key: Serdes.nullable(key), value }
const JOINS = { join: 'JOIN', leftJoin: 'LEFT JOIN', outerJoin: 'FULL JOIN' } as const

const toItem = ({ I, D }: SourceValue): Item => ({ I, N: 4 * (D ?? 0) })
const ITEM = 'K, I, CAST(4 * COALESCE(D, 0) AS BIGINT) AS N, TS'

const passes = (_key: unknown, { N }: Item): boolean => N % 4 !== 1
const PASSES = 'N % 4 <> 1'

const joiner = (left: Item | null, right: Item | null): Item => ({
  I: right?.I ?? left?.I ?? null,
  N: 3 * (left?.N ?? 11) + (right?.N ?? 13),
})
const JOINED_VALUES = `COALESCE(R.I, L.I) AS I,
  3 * COALESCE(L.N, 11) + COALESCE(R.N, 13) AS N, GREATEST(L.TS, R.TS) AS TS`
const JOINED = `COALESCE(L.K, R.K) AS K, ${JOINED_VALUES}`

const initial = (): Item => ({ I: 0, N: 0 })
const merge = (_key: unknown, one: Item, other: Item): Item => ({
  I: (one.I ?? 0) + (other.I ?? 0),
  N: one.N + other.N,
})
const add = (_key: unknown, { N }: Item, total: Item) => merge(null, total, { I: 1, N })
const subtract = (_key: unknown, { N }: Item, total: Item) => merge(null, total, { I: -1, N: -N })
const TOTALS = 'COUNT(*) AS I, SUM(N) AS N, 0 AS TS'

export class Topologies {
  /** Whether a step holds results until their windows close. */
  holdsResults = false
  readonly #random: Prng
  readonly #builder: StreamsBuilder
  readonly #options: TopologyOptions
  readonly #tables = new Map<string, Table>()
  #global: GlobalKTable<number, SourceValue> | undefined
  #names = 0
  #inputs = 0

  constructor(random: Prng, builder: StreamsBuilder, options: TopologyOptions) {
    this.#random = random
    this.#builder = builder
    this.#options = options
  }

  /** Adds steps that write the topic `name`. A table also has a store of that name. */
  add(name: string): RandomQuery {
    const random = this.#random
    const depth = random.between(1, 3)
    if (random.chance(0.5)) return this.#windows(name, this.#stream(depth - 1))
    const plain = { isAggregate: false, window: undefined }
    if (random.chance(0.5)) {
      const { flow, ...texts } = this.#stream(depth)
      flow.to(name, STREAM_SERDES)
      return { kind: 'STREAM', ...plain, ...texts }
    }
    const { flow, ours, duckdb } = this.#table(depth, false)
    const stored = flow.mapValues((item) => item, { store: name, ...SERDES })
    stored.toStream().to(name, SERDES)
    return { kind: 'TABLE', ...plain, ours, duckdb: `SELECT K, I, N, 0 AS TS FROM (${duckdb})` }
  }

  #stream(depth: number): Stream {
    const stream = this.#anyStream(depth)
    const { repartitioned } = this.#options
    if (repartitioned === undefined) return stream
    const name = `input-${this.#inputs++}`
    const flow = stream.flow.peek(() => {}, { name })
    if (!repartitioned.includes(name)) return { ...stream, flow }
    const moved = flow.repartition({ ...STREAM_SERDES, keepsNullKeys: true })
    return { ...stream, flow: moved, ours: `${stream.ours}.repartition()` }
  }

  #anyStream(depth: number): Stream {
    const random = this.#random
    const stream = depth === 0 ? this.#sourceStream() : this.#derivedStream(depth - 1)
    if (random.chance(0.5)) return stream
    return {
      flow: stream.flow.map((old, { I, N }) => [I, { I: old, N }]),
      ours: `${stream.ours}.map()`,
      duckdb: `SELECT I AS K, K AS I, N, TS FROM (${stream.duckdb})`,
    }
  }

  #sourceStream(): Stream {
    const name = this.#random.pick(['S1', 'S2'])
    const serdes = { ...STREAM_SERDES, value: Serdes.json<SourceValue | null>() }
    const flow = this.#builder
      .stream(`${this.#options.id}_${name}`, serdes)
      .flatMapValues((given) => (given === null ? [] : [toItem(given)]))
    return { flow, ours: name, duckdb: `SELECT ${ITEM} FROM ${name}` }
  }

  #derivedStream(depth: number): Stream {
    const random = this.#random
    const input = this.#stream(depth)
    const { flow, ours, duckdb } = input
    if (random.chance(0.35)) return this.#streamJoin(input, this.#stream(random.below(depth + 1)))
    if (random.chance(0.55)) return this.#lookUp(input, depth)
    if (random.chance(0.25)) return this.#globalJoin(input)
    if (random.chance(0.5))
      return {
        flow: flow.filter((id, item) => id !== null && passes(id, item)).repartition(STREAM_SERDES),
        ours: `${ours}.filter().repartition()`,
        duckdb: `FROM (${duckdb}) WHERE K IS NOT NULL AND ${PASSES}`,
      }
    const other = this.#stream(depth)
    return {
      flow: flow.merge(other.flow),
      ours: `${ours}.merge(${other.ours})`,
      duckdb: `(${duckdb}) UNION ALL (${other.duckdb})`,
    }
  }

  #streamJoin(left: Stream, right: Stream): Stream {
    const random = this.#random
    const type = random.pick(['join', 'leftJoin', 'outerJoin'] as const)
    const window = {
      beforeMs: 1000 * random.below(10),
      afterMs: 1000 * random.below(10),
      graceMs: randomGraceMs(random, this.#options.disorderMs),
    }
    this.holdsResults ||= type !== 'join'
    const options = { ...window, ...STREAM_SERDES, otherValue: value }
    return {
      flow: left.flow[type as 'outerJoin'](right.flow, joiner, options),
      ours: `${left.ours}.${type}(${right.ours}, ${JSON.stringify(window)})`,
      duckdb: `SELECT ${JOINED} FROM (${left.duckdb}) L ${JOINS[type]} (${right.duckdb}) R
        ON L.K = R.K AND R.TS - L.TS BETWEEN -${window.beforeMs} AND ${window.afterMs}`,
    }
  }

  /** In T3, each record finds the row of its own time. */
  #lookUp(left: Stream, depth: number): Stream {
    const random = this.#random
    const type = random.pick(['join', 'leftJoin'] as const)
    const isTemporal = random.chance(0.5)
    const right = isTemporal ? this.#asInput(this.#sourceTable('T3')) : this.#table(depth, true)
    const rows = isTemporal ? `SELECT ${ITEM}, UNTIL FROM T3_VERSIONS` : right.duckdb
    return {
      flow: left.flow[type as 'leftJoin'](right.flow, joiner, STREAM_SERDES),
      ours: `${left.ours}.${type}(${right.ours})`,
      duckdb: `SELECT ${JOINED} FROM (${left.duckdb}) L ${JOINS[type]} (${rows}) R
        ON L.K = R.K ${isTemporal ? 'AND L.TS >= R.TS AND L.TS < R.UNTIL' : ''}`,
    }
  }

  /** The topic is a copy of T1. */
  #globalJoin(left: Stream): Stream {
    const type = this.#random.pick(['join', 'leftJoin'] as const)
    const serdes = { key, value: Serdes.json<SourceValue>() }
    this.#global ??= this.#builder.globalTable(`${this.#options.id}_GLOBAL`, serdes)
    return {
      flow: left.flow[type as 'leftJoin'](
        this.#global,
        (_key, { I }) => I,
        (item, row) => joiner(item, row && toItem(row)),
      ),
      ours: `${left.ours}.${type}(GLOBAL)`,
      duckdb: `SELECT L.K, ${JOINED_VALUES} FROM (${left.duckdb}) L
        ${JOINS[type]} (SELECT ${ITEM} FROM T1) R ON L.I = R.K`,
    }
  }

  /** A table `isEarly` if it is complete before the streams begin. */
  #table(depth: number, isEarly: boolean): Table {
    return this.#asInput(this.#anyTable(depth, isEarly))
  }

  #asInput(table: Table): Table {
    const { repartitioned } = this.#options
    if (repartitioned === undefined) return table
    const name = `input-${this.#inputs++}`
    const flow = table.flow.mapValues((item) => item, { name })
    if (!repartitioned.includes(name)) return { ...table, flow }
    const stored = { ...SERDES, ...this.#historyOf(table.ours) }
    const copy = flow.toStream().repartition(SERDES).toTable(stored)
    return { ...table, flow: copy, ours: `${table.ours}.toStream().repartition().toTable()` }
  }

  #anyTable(depth: number, isEarly: boolean): Table {
    const random = this.#random
    if (depth === 0) return this.#sourceTable(`T${random.between(1, isEarly ? 2 : 3)}`)
    if (!isEarly && random.chance(0.3)) return this.#totals(depth - 1)
    const input = this.#table(depth - 1, isEarly)
    const { flow, ours, duckdb } = input
    if (random.chance(0.6)) return this.#tableJoin(input, this.#table(random.below(depth), isEarly))
    if (random.chance(0.3))
      return {
        flow: flow.filter(passes, this.#anyStore()),
        ours: `${ours}.filter()`,
        duckdb: `FROM (${duckdb}) WHERE ${PASSES}`,
      }
    return {
      flow: flow
        .groupBy((_key, item) => [item.I ?? 0, item], SERDES)
        .aggregate(initial, add, subtract, SERDES)
        .filter((_key, { I }) => I !== 0),
      ours: `${ours}.groupBy().aggregate()`,
      duckdb: `SELECT COALESCE(G.I, 0) AS K, ${TOTALS} FROM (${duckdb}) G GROUP BY 1`,
    }
  }

  /** None, or one with or without a cache. */
  #anyStore() {
    const options = {
      ...SERDES,
      store: `store-${this.#names++}`,
      caching: this.#random.chance(0.5),
    }
    return this.#random.chance(0.5) ? options : undefined
  }

  /** Records that are out of order, or that an outer join has held, need the history of T3. */
  #historyOf(name: string) {
    const history = { store: `history-${this.#names++}`, historyRetentionMs: 86_400_000 }
    return name === 'T3' && this.#options.hasHistory ? history : {}
  }

  #sourceTable(name: string): Table {
    const { id, repartitioned } = this.#options
    const known = this.#tables.get(name)
    if (known !== undefined) return known
    const rows = this.#builder.table(`${id}_${name}`, {
      key,
      value: Serdes.json<SourceValue>(),
      ...this.#historyOf(name),
      ...(repartitioned !== undefined && { caching: false }),
    })
    const table = {
      flow: rows.mapValues(toItem),
      ours: name,
      duckdb: `SELECT ${ITEM} FROM ${name}`,
    }
    this.#tables.set(name, table)
    return table
  }

  #totals(depth: number): Table {
    const one = this.#stream(depth)
    const other = this.#random.chance(0.3) ? this.#stream(0) : undefined
    // As in Java, the repartition topics of a cogroup would otherwise have the same name.
    const grouped = one.flow.groupByKey({ ...STREAM_SERDES, name: `group-${this.#names++}` })
    const both = other && grouped.cogroup(add).cogroup(other.flow.groupByKey(STREAM_SERDES), add)
    const records = other ? `(${one.duckdb}) UNION ALL (${other.duckdb})` : one.duckdb
    return {
      flow: both?.aggregate(initial, SERDES) ?? grouped.aggregate(initial, add, SERDES),
      ours: `${one.ours}${other ? `.cogroup(${other.ours})` : ''}.aggregate()`,
      duckdb: `SELECT K, ${TOTALS} FROM (${records}) WHERE K IS NOT NULL GROUP BY K`,
    }
  }

  #tableJoin(left: Table, right: Table): Table {
    const random = this.#random
    const type = random.pick(['join', 'leftJoin', 'outerJoin'] as const)
    const isForeign = type !== 'outerJoin' && random.chance(0.6)
    const serdes = { ...SERDES, thisValue: value, otherValue: value }
    return {
      flow: isForeign
        ? left.flow[type as 'leftJoin'](right.flow, ({ I }) => I, joiner, serdes)
        : left.flow[type as 'outerJoin'](right.flow, joiner),
      ours: `${left.ours}.${type}(${right.ours}${isForeign ? ', foreignKey' : ''})`,
      duckdb: `SELECT ${JOINED} FROM (${left.duckdb}) L ${JOINS[type]} (${right.duckdb}) R
        ON L.${isForeign ? 'I' : 'K'} = R.K`,
    }
  }

  #windows(name: string, input: Stream): RandomQuery {
    const random = this.#random
    const types = ['TUMBLING', 'HOPPING', 'SESSION', 'SLIDING'] as const
    const window = randomWindow(random, types, this.#options.disorderMs)
    this.holdsResults ||= window.emitsFinal
    const suppresses = window.emitsFinal && random.chance(0.5)
    const table = aggregateWindows(
      input,
      name,
      suppresses ? { ...window, emitsFinal: false } : window,
    )
    const results = suppresses ? table.suppress({ untilWindowCloses: true }) : table
    const isSession = window.type === 'SESSION'
    results
      .toStream()
      .mapValues((item, { start, end }) => item && { ...item, W: start, E: end })
      .to(name, {
        key: isSession ? Serdes.sessionWindowed(key) : Serdes.timeWindowed(key, window.sizeMs),
        value: Serdes.json(),
      })
    const records = `(${input.duckdb}) G`
    return {
      kind: 'TABLE',
      isAggregate: true,
      window,
      ours: `${input.ours}.windowedBy(${JSON.stringify(window)})${suppresses ? '.suppress()' : ''}`,
      duckdb: `SELECT K, ${TOTALS}, WINDOWSTART AS W, WINDOWEND AS E
        FROM ${records} ${joinWindows(window, { records, key: 'K', time: 'G.TS' })}
        WHERE K IS NOT NULL GROUP BY K, W, E`,
    }
  }
}

function aggregateWindows(
  { flow }: Stream,
  store: string,
  { type, sizeMs, advanceMs, graceMs, retentionMs, emitsFinal }: Window,
): KTable<Windowed<number>, Item, never> {
  const grouped = flow.groupByKey(STREAM_SERDES)
  const strategy = emitsFinal ? 'on-window-close' : 'on-window-update'
  const stored = { store, retentionMs, ...SERDES }
  if (type === 'SESSION')
    return grouped
      .windowedBy({ inactivityGapMs: sizeMs, graceMs })
      .emitStrategy(strategy)
      .aggregate(initial, add, merge, stored)
  const windowed =
    type === 'SLIDING'
      ? grouped.windowedBy({ timeDifferenceMs: sizeMs, graceMs })
      : grouped.windowedBy({ sizeMs, advanceMs, graceMs })
  return windowed.emitStrategy(strategy).aggregate(initial, add, stored)
}
