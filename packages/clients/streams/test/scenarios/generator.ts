import { Prng } from '@samsa/stdx'

import type { Branch, InputRecord, Operation, Options, Scenario } from './scenario.ts'

/** A stream or a table that later operations can use. */
interface Flow {
  readonly chain: string
  readonly isTable: boolean
  /** The windows of its keys. */
  readonly windows?: Options | undefined
  readonly isCount?: boolean
  readonly isVersioned?: boolean
  /** Java cannot read the table of a windowed cogroup. */
  readonly isUnreadable?: boolean
}

const KEYS = ['a', 'a', 'a', 'b', 'b', 'c', 'ab']
const VALUES = [
  'a',
  'b',
  'c',
  'a/1',
  'a/2',
  'b/3',
  'c/4',
  'ab/5',
  'a b',
  'b c a',
  'x',
  'b/a value of more than sixteen bytes',
]
const ERRORS = 'org.apache.kafka.streams.errors'

/** A random topology with random input. The same seed gives the same scenario. */
export function generate(seed: number): Scenario {
  return new Generator(seed).scenario()
}

class Generator {
  readonly #random: Prng
  readonly #topology: Scenario['topology'] = {}
  readonly #flows: Flow[] = []
  readonly #used = new Set<string>()
  readonly #topics: string[] = []
  #names = 0
  /**
   * Java loses final results that are older than the retention, so these scenarios have a long one
   * and no long pause.
   */
  #hasFinalResults = false
  /** Java fails on null keys in a left join with a grace period. */
  #needsKeys = false
  #mayFail = false

  constructor(seed: number) {
    this.#random = new Prng(seed)
  }

  scenario(): Scenario {
    let flow = this.#source(this.#chance(0.35))
    for (let steps = this.#pick([1, 1, 2, 2, 3, 3, 4, 5, 7]); steps > 0; steps--) {
      if (this.#chance(0.2)) flow = this.#pick(this.#flows)
      flow = flow.isTable ? this.#onTable(flow) : this.#onStream(flow)
    }
    for (const end of this.#flows.filter(({ chain }) => !this.#used.has(chain))) {
      const topic =
        end.windows === undefined && end.isCount !== true && this.#chance(0.5)
          ? 'out'
          : this.#name('out')
      this.#add(
        end,
        {},
        ...(end.isTable ? [['toStream', this.#named()] satisfies Operation] : []),
        ['to', topic, this.#named()],
      )
    }
    const config = {
      ...this.#sometimes(0.3, { 'statestore.cache.max.bytes': 0 }),
      ...this.#sometimes(0.25, { 'topology.optimization': 'all' }),
      ...this.#storeConfig(),
      ...this.#sometimes(0.01, { 'ensure.explicit.internal.resource.naming': true }),
      ...(this.#mayFail &&
        this.#sometimes(0.7, {
          'processing.exception.handler': `${ERRORS}.LogAndContinueProcessingExceptionHandler`,
        })),
      ...(this.#mayFail && this.#sometimes(0.5, { 'errors.dead.letter.queue.topic.name': 'dlq' })),
    }
    return {
      config,
      internal: this.#chance(0.5),
      clock: this.#pick([0, 1003]),
      topology: this.#topology,
      input: this.#input(),
    }
  }

  /** Java ignores `default.dsl.store` for some stores, which shows in the format with headers. */
  #storeConfig(): Scenario['config'] {
    if (!this.#chance(0.15)) return this.#sometimes(0.5, { 'default.dsl.store': 'in_memory' })
    const inMemory =
      'org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers'
    return {
      'dsl.store.format': 'HEADERS',
      ...this.#sometimes(0.5, { 'dsl.store.suppliers.class': inMemory }),
    }
  }

  #input(): Scenario['input'] {
    let timeMs = this.#pick([0, 0, 20, 1000, this.#hasFinalResults ? 50 : 59_970])
    return Array.from({ length: this.#pick([8, 14, 20]) }, (_, index) => {
      if (this.#chance(0.05)) return { advance: this.#pick([3, 10, 25]) }
      timeMs +=
        !this.#hasFinalResults && this.#chance(0.01)
          ? 70_000
          : this.#pick([0, 0, 1, 1, 2, 3, 4, 5, 10, 21])
      const key = !this.#needsKeys && this.#chance(0.05) ? null : this.#pick(KEYS)
      const value = this.#chance(0.12) ? this.#pick([null, null, null, '']) : this.#pick(VALUES)
      const record: InputRecord = [
        this.#pick(this.#topics),
        key,
        value,
        Math.max(0, timeMs - (this.#chance(0.3) ? this.#pick([1, 2, 3, 5, 8, 11, 16, 30]) : 0)),
      ]
      if (this.#chance(0.3)) record.push({ h: String(index) })
      return record
    })
  }

  #source(isTable: boolean, options = isTable ? this.#materialized(true) : this.#named()): Flow {
    const topics =
      !isTable && this.#chance(0.1) ? `${this.#topic()},${this.#topic()}` : this.#topic()
    return this.#add(undefined, { isTable, isVersioned: 'versioned' in options }, [
      isTable ? 'table' : 'stream',
      topics,
      options,
    ])
  }

  /** An existing flow with string keys, or a new one. */
  #partner(isTable: boolean): Flow {
    const fitting = this.#flows.filter(
      (flow) => flow.isTable === isTable && flow.windows === undefined,
    )
    if (fitting.length > 0 && this.#chance(0.35)) return this.#pick(fitting)
    const source = this.#source(isTable)
    return this.#chance(0.25) ? (isTable ? this.#derived(source) : this.#stateless(source)) : source
  }

  #use(flow: Flow): string {
    this.#used.add(flow.chain)
    return flow.chain
  }

  #onStream(flow: Flow): Flow {
    const aggregate = (): Flow => this.#aggregate(flow)
    const stateless = (): Flow => this.#stateless(flow)
    const joinStream = (): Flow => {
      const within = this.#pick([0, 3, 5, 10])
      const windows = {
        within,
        ...this.#grace(),
        ...this.#sometimes(0.3, {
          [this.#pick(['before', 'after'])]: this.#pick([0, 7, -Math.min(within, 2)]),
        }),
      }
      const stores = {
        ...this.#sometimes(0.2, { store: this.#name('s') }),
        ...this.#sometimes(0.1, { log: false }),
      }
      return this.#add(flow, {}, [
        this.#pick(['join', 'leftJoin', 'outerJoin']),
        this.#use(this.#partner(false)),
        { ...windows, ...stores, ...this.#named() },
      ])
    }
    const rarely = [
      () => this.#add(flow, {}, ['merge', this.#use(this.#partner(false)), this.#named()]),
      () => this.#joinGlobal(flow),
      () => this.#split(flow),
      () => this.#process(flow),
      () => this.#cogroup(flow),
      () => this.#stored(flow, this.#materialized(true), {}, ['toTable']),
    ]
    const other = this.#pick(rarely)
    return this.#pick([
      aggregate,
      aggregate,
      aggregate,
      stateless,
      stateless,
      joinStream,
      joinStream,
      () => this.#joinTable(flow),
      other,
      other,
      other,
    ])()
  }

  #stateless(flow: Flow): Flow {
    const operation = this.#pick<Operation>([
      [this.#pick(['filter', 'filterNot']), 'starts:a'],
      ['mapValues', this.#pick(['upper', 'add:!', 'null:x', 'fail:x'])],
      ['map', this.#pick(['key', 'first']), this.#pick(['same', 'upper'])],
      ['selectKey', this.#pick(['first', 'before:/'])],
      [this.#pick(['words', 'flatMap', 'repartition'])],
    ])
    this.#mayFail ||= operation.includes('fail:x')
    return this.#add(flow, {}, [...operation, this.#named()])
  }

  #joinTable(flow: Flow): Flow {
    if (this.#chance(0.7))
      return this.#add(flow, {}, [
        this.#pick(['join', 'leftJoin']),
        this.#use(this.#partner(true)),
        this.#named(),
      ])
    const table = this.#source(true, { store: this.#name('s'), versioned: this.#pick([10, 100]) })
    const isLeft = this.#topology[flow.chain]?.[0]?.[0] === 'stream' && this.#chance(0.5)
    this.#needsKeys ||= isLeft
    return this.#add(flow, {}, [
      isLeft ? 'leftJoin' : 'join',
      this.#use(table),
      { grace: this.#pick([0, 4, 10]), ...this.#named() },
    ])
  }

  #joinGlobal(flow: Flow): Flow {
    const table = this.#name('g')
    this.#topology[table] = [
      [
        'globalTable',
        this.#topic(),
        { ...this.#named(), ...this.#sometimes(0.5, { store: this.#name('s') }) },
      ],
    ]
    return this.#add(flow, {}, [
      this.#pick(['join', 'leftJoin']),
      table,
      this.#pick(['key', 'first', 'before:/']),
      this.#named(),
    ])
  }

  #split(flow: Flow): Flow {
    const name = this.#name('p')
    const more: Branch[] = [
      ['starts:b', null, 'out'],
      ['starts:c'],
      ['starts:x', 'x', 'out'],
      ['default', null, this.#name('out')],
    ]
    this.#topology[name] = [
      ['from', this.#use(flow)],
      ['split', ['starts:a', 'a'], ...more.filter(() => this.#chance(0.6)), { name }],
    ]
    return this.#add({ ...flow, chain: `${name}a` }, {})
  }

  #process(flow: Flow): Flow {
    const kind = this.#pick(['plain', 'timestamped', 'headers', 'versioned'] as const)
    const operation = this.#pick<Operation>([
      ['process', this.#pick(['twice', 'context']), this.#named()],
      [
        'process',
        'ticks',
        { every: this.#pick([5, 10]), clock: this.#pick(['stream', 'wall'] as const) },
      ],
      ['process', 'previous', { store: this.#name('s'), kind, history: 10 }],
    ])
    return this.#add(flow, {}, operation)
  }

  #grouping(named = this.#named()): Operation {
    return this.#chance(0.7) ? ['groupByKey', named] : ['groupBy', 'first', named]
  }

  #windows(): Options {
    const size = this.#pick([5, 10])
    return {
      ...this.#pick([
        { size },
        { size, advance: this.#pick([2, 3, 5]) },
        { difference: size - 2 },
        { gap: this.#pick([0, 3, 6]) },
      ]),
      ...this.#grace(),
    }
  }

  #aggregate(flow: Flow, windows = this.#chance(0.7) ? this.#windows() : undefined): Flow {
    const operation = this.#pick<Operation>([
      ['count'],
      ['reduce', this.#pick(['tag:-', 'last', 'concat:x'])],
      ['aggregate', this.#pick(['concat', 'concat:x'])],
    ])
    const result = { windows, isCount: operation[0] === 'count' }
    if (windows === undefined)
      return this.#stored(flow, this.#materialized(true), result, operation, this.#grouping())
    const emit: Operation[] = this.#chance(0.25) ? [['emit', 'close']] : []
    this.#hasFinalResults ||= emit.length > 0
    const retention =
      emit.length > 0 ? { retention: 100_000 } : this.#sometimes(0.1, { retention: 50 })
    return this.#stored(
      flow,
      { ...this.#materialized(false), ...retention },
      result,
      operation,
      this.#grouping(),
      ['window', windows],
      ...emit,
    )
  }

  #cogroup(flow: Flow): Flow {
    const other = this.#name('g')
    this.#topology[other] = [
      ['from', this.#use(this.#partner(false))],
      this.#grouping({ name: this.#name('n') }),
    ]
    const windows = this.#chance(0.5) ? this.#windows() : undefined
    const before: Operation[] = [
      this.#grouping(),
      ['cogroup', 'tag:L'],
      ['cogroup', other, 'tag:R'],
    ]
    if (windows !== undefined) before.push(['window', windows])
    return this.#stored(
      flow,
      this.#materialized(windows === undefined),
      { windows, isUnreadable: windows !== undefined },
      ['aggregate'],
      ...before,
    )
  }

  #onTable(flow: Flow): Flow {
    const isPlain = flow.windows === undefined
    const toStream = (): Flow => {
      const toText: Operation[] = isPlain
        ? flow.isCount === true
          ? [['mapValues', 'text']]
          : []
        : [['map', 'keytext', 'text']]
      return this.#add(flow, {}, ['toStream', this.#named()], ...toText)
    }
    const regroup = (): Flow => {
      const operation = this.#pick<Operation>([
        ['count'],
        [flow.isCount === true ? 'aggregate' : 'reduce', 'tag:+', 'tag:-'],
        ['aggregate', 'concat:x', 'tag:-'],
      ])
      return this.#stored(
        flow,
        this.#materialized(true),
        { isCount: operation[0] === 'count' },
        operation,
        ['groupBy', 'first', this.#named()],
      )
    }
    const join = (): Flow => {
      const other = isPlain
        ? this.#partner(true)
        : this.#aggregate(this.#partner(false), flow.windows)
      return this.#stored(flow, this.#materialized(isPlain), { windows: flow.windows }, [
        this.#pick(['join', 'leftJoin', 'outerJoin']),
        this.#use(other),
      ])
    }
    const foreignKey = (): Flow =>
      this.#stored(flow, this.#materialized(true), {}, [
        this.#pick(['join', 'leftJoin']),
        this.#use(this.#partner(true)),
        this.#pick(['first', 'before:/']),
      ])
    const suppress = (): Flow => {
      const bound = this.#sometimes(
        0.4,
        this.#pick<Options>([{ records: 2 }, { bytes: 150 }, { records: 3, full: 'stop' }]),
      )
      return this.#add(flow, flow, [
        'suppress',
        {
          ...this.#named(),
          ...this.#sometimes(isPlain ? 1 : 0.3, { until: this.#pick([0, 5, 12]), ...bound }),
        },
      ])
    }
    const choices = [toStream, regroup, () => this.#derived(flow), isPlain ? foreignKey : suppress]
    return this.#pick([
      ...choices,
      ...(flow.isUnreadable === true ? [] : [join]),
      ...(flow.isVersioned === true && this.#chance(0.9) ? [] : [suppress]),
    ])()
  }

  #derived(flow: Flow): Flow {
    const options = this.#materialized(flow.windows === undefined)
    const isVersioned = 'versioned' in options || flow.isVersioned === true
    if (this.#chance(0.5))
      return this.#add(flow, { ...flow, isVersioned }, [
        this.#pick(['filter', 'filterNot']),
        flow.isCount === true ? 'starts:1' : 'starts:a',
        options,
      ])
    return this.#add(flow, { ...flow, isVersioned, isCount: false }, [
      'mapValues',
      this.#pick(['upper', 'add:!', 'before:/']),
      options,
    ])
  }

  #stored(
    flow: Flow,
    options: Options,
    result: Partial<Flow>,
    operation: Operation,
    ...before: Operation[]
  ): Flow {
    return this.#add(
      flow,
      { ...result, isTable: true, isVersioned: 'versioned' in options },
      ...before,
      [...operation, options],
    )
  }

  #add(parent: Flow | undefined, result: Partial<Flow>, ...operations: Operation[]): Flow {
    const flow = { isTable: false, ...result, chain: this.#name('c') }
    this.#topology[flow.chain] =
      parent === undefined ? operations : [['from', this.#use(parent)], ...operations]
    this.#flows.push(flow)
    return flow
  }

  #materialized(mayBeVersioned: boolean): Options {
    if (this.#chance(0.45)) return this.#named()
    if (mayBeVersioned && this.#chance(0.15))
      return { ...this.#named(), store: this.#name('s'), versioned: this.#pick([10, 100]) }
    const settings = {
      ...this.#sometimes(0.15, { memory: true }),
      ...this.#sometimes(0.2, { cache: false }),
      ...this.#sometimes(0.1, { log: false }),
    }
    return {
      ...this.#named(),
      ...settings,
      ...(this.#chance(0.75) ? { store: this.#name('s') } : { with: true }),
    }
  }

  #grace(): Options {
    return this.#sometimes(0.6, { grace: this.#pick([2, 5, 20]) })
  }

  #named(): Options {
    return this.#chance(0.15) ? { name: this.#name('n') } : {}
  }

  #topic(): string {
    const topic = this.#name('in')
    this.#topics.push(topic)
    return topic
  }

  #name(prefix: string): string {
    return `${prefix}${++this.#names}`
  }

  #sometimes<T extends object>(probability: number, options: T): Partial<T> {
    return this.#chance(probability) ? options : {}
  }

  #chance(probability: number): boolean {
    return this.#random.chance(probability)
  }

  #pick<T>(items: readonly T[]): T {
    return this.#random.pick(items) as T
  }
}
