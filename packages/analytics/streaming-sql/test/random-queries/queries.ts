// Random queries whose final result does not depend on when their records arrive, so that a query
// of the whole input has the same answer. In DuckDB the column TS has the time of a record.
import type { Prng } from '@samsa/stdx'

import { Expressions, listOf, orElse, sql, TYPES } from './expressions.ts'
import type { Sql, Type } from './expressions.ts'
import { joinWindows, randomGraceMs, randomWindow } from './windows.ts'
import type { Window } from './windows.ts'

type Kind = 'STREAM' | 'TABLE'

export interface QueryOptions {
  /** Of the result. */
  readonly name: string
  /** That of the input. No grace period is shorter, so no record is late. */
  readonly disorderMs: number
  /** Without them, time only reaches an operator with its records, and the grace must be long. */
  readonly hasWatermarks: boolean
}

/** Our side is a chain of statements, of which the last creates the result. */
export interface RandomQuery extends Sql {
  readonly kind: Kind
  readonly isAggregate: boolean
  readonly window: Window | undefined
}

/** What follows FROM. */
interface From {
  readonly text: Sql
  readonly aliases: readonly [string, ...string[]]
  readonly key: Sql
  /** DuckDB's expression for the time of a record. */
  readonly time: string
}

/** Each join of two streams multiplies the rows. */
const MAX_WINDOWED_JOINS = 3
const LONG_GRACE_MS = 120_000
const NOTHING = sql``
const onlyOurs = (ours: string): Sql => ({ ours, duckdb: '' })
const onlyDuckDb = (duckdb: string): Sql => ({ ours: '', duckdb })

export class Queries {
  readonly #random: Prng
  readonly #options: QueryOptions
  readonly #statements: string[] = []
  #aliases = 0
  #windowedJoins = 0

  constructor(random: Prng, options: QueryOptions) {
    this.#random = random
    this.#options = options
  }

  make(): RandomQuery {
    const random = this.#random
    const inputKind = random.pick<Kind>(['STREAM', 'STREAM', 'TABLE'])
    const from = this.#from(inputKind, random.below(3), false)
    const isAggregate = random.chance(0.6)
    const hasWindow = isAggregate && inputKind === 'STREAM' && random.chance(0.75)
    const window = hasWindow ? this.#window() : undefined
    const kind = isAggregate ? 'TABLE' : inputKind
    const query = isAggregate
      ? this.#aggregation(inputKind, from, true, window)
      : this.#projection(kind, from)
    this.#create(kind, this.#options.name, query)
    return { kind, isAggregate, window, ours: this.#statements.join('\n'), duckdb: query.duckdb }
  }

  #create(kind: Kind, name: string, { ours }: Sql): void {
    const random = this.#random
    const partitions = random.chance(0.5) ? `WITH (PARTITIONS = ${random.between(1, 8)})` : ''
    this.#statements.push(`CREATE ${kind} ${name} ${partitions} AS ${ours};`)
  }

  /** A table `isEarly` if it is complete before the streams begin. */
  #relation(kind: Kind, depth: number, isEarly: boolean): From {
    const random = this.#random
    const alias = `R${++this.#aliases}`
    const named = { aliases: [alias], key: sql`${alias}.K`, time: `${alias}.TS` } as const
    const sources = kind === 'STREAM' || isEarly ? 2 : 3
    if (depth === 0 || random.chance(0.3))
      return { ...named, text: sql`${kind[0]!}${random.between(1, sources)} ${alias}` }
    const isGrouped = kind === 'TABLE' && random.chance(0.5)
    const inputKind = isGrouped && !isEarly ? random.pick<Kind>(['STREAM', 'TABLE']) : kind
    const from = this.#from(inputKind, depth - 1, isEarly)
    const query = isGrouped
      ? this.#aggregation(inputKind, from, false)
      : this.#projection(kind, from)
    if (random.chance(0.6)) return { ...named, text: sql`(${query}) ${alias}` }
    const name = `${this.#options.name}_${alias}`
    this.#create(kind, name, query)
    return { ...named, text: sql`${{ ours: name, duckdb: `(${query.duckdb})` }} ${alias}` }
  }

  #from(kind: Kind, depth: number, isEarly: boolean): From {
    const random = this.#random
    const { hasWatermarks, disorderMs } = this.#options
    // As in Java, an outer join without watermarks does not wait for the partner of a record that
    // comes after the end of its window, whatever the grace period.
    const mayBeOuter = kind === 'STREAM' && (hasWatermarks || disorderMs === 0)
    if (mayBeOuter && this.#takesWindowedJoin(0.2)) return this.#outerStreamJoin(depth)
    let from = this.#relation(kind, depth, isEarly)
    for (let joins = random.pick([0, 0, 1, 1, 2]); joins > 0; joins--)
      from =
        kind === 'TABLE' ? this.#tableJoin(from, depth, isEarly) : this.#streamJoin(from, depth)
    return from
  }

  #tableJoin(left: From, depth: number, isEarly: boolean): From {
    const random = this.#random
    const right = this.#relation('TABLE', depth, isEarly)
    const aliases = [...left.aliases, ...right.aliases] as const
    if (left.key.ours === 'ROWKEY' || random.chance(0.5)) {
      const type = random.pick(['INNER', 'LEFT'])
      const foreignKey = sql`${random.pick(left.aliases)}.I`
      const text = sql`${left.text} ${type} JOIN ${right.text} ON ${foreignKey} = ${right.key}`
      return { ...left, text, aliases }
    }
    const type = random.pick(['INNER', 'LEFT', 'RIGHT', 'FULL'])
    const text = sql`${left.text} ${type} JOIN ${right.text} ON ${left.key} = ${right.key}`
    return { ...left, text, aliases, key: joinKey(type, left.key, right.key) }
  }

  #streamJoin(left: From, depth: number): From {
    const random = this.#random
    const key = sql`${random.pick(left.aliases)}.${random.pick(['K', 'I'])}`
    const { hasWatermarks, disorderMs } = this.#options
    const type = random.pick(['INNER', 'LEFT'])
    if (this.#takesWindowedJoin(0.4)) {
      const other = this.#relation('STREAM', depth, false)
      return this.#windowedJoin(hasWatermarks ? type : 'INNER', left, key, other)
    }
    // A table keeps no history for a record that is out of order.
    const mayChange = hasWatermarks && disorderMs === 0
    if (mayChange && random.chance(0.5)) return this.#temporalJoin(type, left, key)
    const right = this.#relation('TABLE', depth, true)
    const text = sql`${left.text} ${type} JOIN ${right.text} ON ${key} = ${right.key}`
    return { ...left, text, key, aliases: [...left.aliases, ...right.aliases] }
  }

  /** Each record finds the row of its own time. */
  #temporalJoin(type: string, left: From, key: Sql): From {
    const alias = `R${++this.#aliases}`
    const isValid = onlyDuckDb(`AND ${left.time} >= ${alias}.TS AND ${left.time} < ${alias}.UNTIL`)
    const table = sql`T3${onlyDuckDb('_VERSIONS')} ${alias}`
    const text = sql`${left.text} ${type} JOIN ${table} ON ${key} = ${alias}.K ${isValid}`
    return { ...left, text, key, aliases: [...left.aliases, alias] }
  }

  #takesWindowedJoin(probability: number): boolean {
    return this.#random.chance(probability) && this.#windowedJoins++ < MAX_WINDOWED_JOINS
  }

  /** Without watermarks, no subquery may drop the last records, which close the windows. */
  #outerStreamJoin(maxDepth: number): From {
    const random = this.#random
    const depth = this.#options.hasWatermarks ? maxDepth : 0
    const left = this.#relation('STREAM', depth, false)
    const right = this.#relation('STREAM', depth, false)
    const key = sql`${left.aliases[0]}.${random.pick(['K', 'I'])}`
    return this.#windowedJoin(random.pick(['LEFT', 'RIGHT', 'FULL']), left, key, right)
  }

  #windowedJoin(type: string, left: From, leftKey: Sql, right: From): From {
    const random = this.#random
    const rightKey = sql`${right.aliases[0]}.${random.pick(['K', 'I'])}`
    const before = random.below(12)
    const after = random.below(12)
    const { hasWatermarks, disorderMs } = this.#options
    const hasGrace = type !== 'INNER' || (hasWatermarks && random.chance(0.8))
    const graceMs = hasGrace && hasWatermarks ? randomGraceMs(random, disorderMs) : LONG_GRACE_MS
    const grace = hasGrace ? `GRACE PERIOD ${graceMs} MILLISECONDS` : ''
    const within = onlyOurs(`WITHIN (${before} SECONDS, ${after} SECONDS) ${grace}`)
    const near = onlyDuckDb(
      `AND ${right.time} - ${left.time} BETWEEN -${before}000 AND ${after}000`,
    )
    const on = sql`ON ${leftKey} = ${rightKey} ${near}`
    return {
      text: sql`${left.text} ${type} JOIN ${right.text} ${within} ${on}`,
      aliases: [...left.aliases, ...right.aliases],
      key: joinKey(type, leftKey, rightKey),
      time: `GREATEST(${left.time}, ${right.time})`,
    }
  }

  #expressions({ aliases }: From): Expressions {
    const random = this.#random
    return new Expressions(random, (type) => {
      const column = type === 'I' && random.chance(0.25) ? 'K' : type
      return sql`${random.pick(aliases)}.${column}`
    })
  }

  #projection(kind: Kind, from: From): Sql {
    const random = this.#random
    const expressions = this.#expressions(from)
    const where = random.chance(0.5) ? sql`WHERE ${expressions.filter()}` : NOTHING
    const newKey = kind === 'STREAM' && random.chance(0.2) ? expressions.make('I') : undefined
    const key = newKey ?? from.key
    const time = onlyDuckDb(`, ${kind === 'STREAM' ? from.time : 0} AS TS`)
    const partition = onlyOurs(newKey ? `PARTITION BY ${newKey.ours}` : '')
    const columns = selectAll((type) => expressions.make(type))
    return sql`SELECT ${key} AS K, ${columns} ${time} FROM ${from.text} ${where} ${partition}`
  }

  /** Only the outermost query has windows, a second key, and results that are not exact. */
  #aggregation(kind: Kind, from: From, isOutermost: boolean, window?: Window): Sql {
    const random = this.#random
    const rows = this.#expressions(from)
    const groups = new Expressions(random, (type) => this.#aggregate(kind, type, rows))
    const keys = [random.chance(0.3) ? from.key : rows.make('I')]
    const extras: Sql[] = []
    if (isOutermost && random.chance(0.3)) {
      keys.push(rows.make(random.pick(['T', 'F', 'B', 'M'])))
      extras.push(sql`${keys[1]!} AS K2`)
    }
    if (isOutermost) extras.push(sql`${inexactAggregate(random, rows.make('D'))} AS X`)
    if (window) extras.push(sql`WINDOWSTART AS W, WINDOWEND AS E`)
    const filters = keys.map((key) => ({ ours: 'true', duckdb: `${key.duckdb} IS NOT NULL` }))
    if (random.chance(0.4)) filters.push(rows.filter())
    // A group of a table stays when its last row is gone.
    const conditions = kind === 'TABLE' ? [sql`COUNT(*) > 0`] : []
    if (random.chance(0.4)) conditions.push(groups.filter())
    const columns = listOf([
      sql`${keys[0]!} AS K`,
      selectAll((type) => groups.make(type)),
      ...extras,
    ])
    const having = conditions.length > 0 ? sql`HAVING ${listOf(conditions, ' AND ')}` : NOTHING
    const where = sql`WHERE ${listOf(filters, ' AND ')}`
    const select = sql`SELECT ${columns} ${onlyDuckDb(', 0 AS TS')} FROM ${from.text}`
    if (window === undefined) return sql`${select} ${where} GROUP BY ${listOf(keys)} ${having}`
    const records = sql`${from.text} ${where}`.duckdb
    const windows = {
      ours: printWindow(window),
      duckdb: joinWindows(window, { records, key: listOf(keys).duckdb, time: from.time }),
    }
    return sql`${select} ${windows} ${where}
      GROUP BY ${listOf(keys)} ${onlyDuckDb(', WINDOWSTART, WINDOWEND')} ${having}
      ${onlyOurs(window.emitsFinal ? 'EMIT FINAL' : '')}`
  }

  #window(): Window {
    const { hasWatermarks, disorderMs } = this.#options
    const window = randomWindow(this.#random, ['TUMBLING', 'HOPPING', 'SESSION'], disorderMs)
    return hasWatermarks ? window : { ...window, graceMs: 3 * LONG_GRACE_MS, emitsFinal: false }
  }

  #aggregate(kind: Kind, type: Type, rows: Expressions): Sql {
    const random = this.#random
    const value = rows.make(type)
    const any = rows.make(random.pick(TYPES))
    const sum = (argument: Sql, as: string) =>
      sql`CAST(${orElse(sql`SUM(${argument})`, '0')} AS ${as})`
    const forms: Record<Type, [Sql, ...Sql[]]> = {
      I: [sum(value, 'INTEGER'), sql`CAST(COUNT(${any}) AS INTEGER)`],
      B: [sum(value, 'BIGINT'), sql`COUNT(*)`],
      M: [sum(sql`CAST(${value} AS DECIMAL(18, 2))`, 'DECIMAL(18, 2)')],
      D: [sum(value, 'DOUBLE')],
      T: [sql`CAST(COUNT(${value}) AS VARCHAR)`],
      F: [sql`(COUNT(${any}) > ${random.below(4)})`],
    }
    if (kind === 'STREAM') {
      forms[type].push(sql`${random.pick(['MIN', 'MAX'])}(${value})`)
      forms.B.push({ ours: `COUNT_DISTINCT(${any.ours})`, duckdb: `COUNT(DISTINCT ${any.duckdb})` })
    }
    return random.pick(forms[type])
  }
}

function printWindow({ type, sizeMs, advanceMs, retentionMs, graceMs }: Window): string {
  const durations = [
    type === 'SESSION' ? sizeMs : `SIZE ${sizeMs}`,
    ...(type === 'HOPPING' ? [`ADVANCE BY ${advanceMs}`] : []),
    ...(retentionMs === undefined ? [] : [`RETENTION ${retentionMs}`]),
    `GRACE PERIOD ${graceMs}`,
  ]
  return `WINDOW ${type} (${durations.map((duration) => `${duration} MILLISECONDS`).join(', ')})`
}

/** AS_VALUE lets a column be the same as the key. */
function selectAll(make: (type: Type) => Sql): Sql {
  return listOf(TYPES.map((type) => sql`${onlyOurs('AS_VALUE')}(${make(type)}) AS ${type}`))
}

function joinKey(type: string, left: Sql, right: Sql): Sql {
  if (type !== 'FULL') return type === 'RIGHT' ? right : left
  return { ours: 'ROWKEY', duckdb: `COALESCE(${left.duckdb}, ${right.duckdb})` }
}

function inexactAggregate(random: Prng, value: Sql): Sql {
  const name = random.pick([sql`AVG`, { ours: 'STDDEV_SAMP', duckdb: 'VAR_SAMP' }])
  return orElse(sql`${name}(${value})`, '0')
}
