// Random queries whose final result does not depend on when their records arrive, so that a query
// of the whole input has the same answer. In DuckDB the column TS has the time of a record.
import type { Prng } from '@samsa/stdx'

import { Expressions, listOf, orElse, sql, TYPES } from './expressions.ts'
import type { Sql, Type } from './expressions.ts'

type Kind = 'STREAM' | 'TABLE'

export interface RandomQuery extends Sql {
  readonly kind: Kind
  /**
   * It has an outer join of streams. As in Kafka Streams, that does not wait for the partner of a
   * record which comes after the end of its window, whatever the grace period.
   */
  readonly needsOrder: boolean
}

/** What follows FROM. */
interface From {
  readonly text: Sql
  readonly aliases: readonly [string, ...string[]]
  readonly key: Sql
  /** DuckDB's expression for the time of a record. */
  readonly time: string
}

const NOTHING = sql``
const onlyOurs = (ours: string): Sql => ({ ours, duckdb: '' })
const onlyDuckDb = (duckdb: string): Sql => ({ ours: '', duckdb })

export class Queries {
  readonly #random: Prng
  #aliases = 0
  #needsOrder = false

  constructor(random: Prng) {
    this.#random = random
  }

  make(): RandomQuery {
    const random = this.#random
    const kind = random.pick<Kind>(['STREAM', 'TABLE'])
    const from = this.#from(kind, random.below(3), false)
    const needsOrder = this.#needsOrder
    if (random.chance(0.4)) return { kind, needsOrder, ...this.#projection(kind, from) }
    return { kind: 'TABLE', needsOrder, ...this.#aggregation(kind, from, true) }
  }

  /** All rows of tables come before those of streams. A table `isEarly` if it reads no stream. */
  #relation(kind: Kind, depth: number, isEarly: boolean): From {
    const random = this.#random
    const alias = `R${++this.#aliases}`
    const named = { aliases: [alias], key: sql`${alias}.K`, time: `${alias}.TS` } as const
    if (depth === 0 || random.chance(0.3))
      return { ...named, text: sql`${kind[0]!}${random.between(1, 2)} ${alias}` }
    const isGrouped = kind === 'TABLE' && random.chance(0.5)
    const inputKind = isGrouped && !isEarly ? random.pick<Kind>(['STREAM', 'TABLE']) : kind
    const from = this.#from(inputKind, depth - 1, isEarly)
    const query = isGrouped
      ? this.#aggregation(inputKind, from, false)
      : this.#projection(kind, from)
    return { ...named, text: sql`(${query}) ${alias}` }
  }

  #from(kind: Kind, depth: number, isEarly: boolean): From {
    const random = this.#random
    if (kind === 'STREAM' && random.chance(0.15)) return this.#outerStreamJoin()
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
    if (random.chance(0.5))
      return this.#windowedJoin('INNER', left, key, this.#relation('STREAM', depth, false))
    const right = this.#relation('TABLE', depth, true)
    const type = random.pick(['INNER', 'LEFT'])
    const text = sql`${left.text} ${type} JOIN ${right.text} ON ${key} = ${right.key}`
    return { ...left, text, key, aliases: [...left.aliases, ...right.aliases] }
  }

  /** The last record of each stream closes all windows, so no subquery may drop it. */
  #outerStreamJoin(): From {
    this.#needsOrder = true
    const random = this.#random
    const [left, right] = [this.#relation('STREAM', 0, false), this.#relation('STREAM', 0, false)]
    const key = sql`${left.aliases[0]}.${random.pick(['K', 'I'])}`
    return this.#windowedJoin(random.pick(['LEFT', 'RIGHT', 'FULL']), left, key, right)
  }

  #windowedJoin(type: string, left: From, leftKey: Sql, right: From): From {
    const random = this.#random
    const rightKey = sql`${right.aliases[0]}.${random.pick(['K', 'I'])}`
    const [before, after] = [random.below(12), random.below(12)]
    const grace = type === 'INNER' ? '' : 'GRACE PERIOD 2 MINUTES'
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
  #aggregation(kind: Kind, from: From, isOutermost: boolean): Sql {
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
    const hasWindow = isOutermost && kind === 'STREAM' && random.chance(0.6)
    const window = hasWindow ? this.#window(from) : undefined
    if (window) extras.push(sql`WINDOWSTART AS W`)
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
    return sql`SELECT ${columns} ${onlyDuckDb(', 0 AS TS')} FROM ${from.text} ${window ?? NOTHING}
      WHERE ${listOf(filters, ' AND ')}
      GROUP BY ${listOf(keys)} ${onlyDuckDb(window ? ', WINDOWSTART' : '')} ${having}`
  }

  #window({ time }: From): Sql {
    const size = this.#random.between(5, 30)
    const advance = this.#random.pick([size, this.#random.between(3, size)])
    const hopping = `HOPPING (SIZE ${size} SECONDS, ADVANCE BY ${advance} SECONDS)`
    return {
      ours: `WINDOW ${advance === size ? `TUMBLING (SIZE ${size} SECONDS)` : hopping}`,
      duckdb: `JOIN range(0, ${LAST_MS + 1}, ${advance}000) starts(WINDOWSTART)
        ON ${time} >= WINDOWSTART AND ${time} < WINDOWSTART + ${size}000`,
    }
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

/** The time of the last record of each stream. The others are in the first minute. */
export const LAST_MS = 5 * 60 * 1000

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
