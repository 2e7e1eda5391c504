import { EOF } from 'chevrotain'
import { SqlError } from '../../sql-error.ts'
import type { Expression } from '../expression.ts'
import type { Join, Ordering, Query, Relation, SelectItem, WindowClause } from '../query.ts'
import { isToken } from '../tokens.ts'
import { present } from './base.ts'
import type { GrammarRule } from './base.ts'
import { ExpressionGrammar } from './expressions.ts'

/** A plan is a tree that gets deeper with each join. */
const MAX_JOINS = 64

export class QueryGrammar extends ExpressionGrammar {
  protected readonly query: GrammarRule<Query> = this.RULE('query', () => {
    const at = this.here()
    const expression = (): Expression => this.SUBRULE(this.expression)
    const keys = (): Expression[] => this.SUBRULE(this.#keys)
    const ordering = (): Ordering[] => this.SUBRULE(this.#ordering)
    this.take('SELECT')
    const select = this.list(() => this.SUBRULE(this.#selectItem))
    this.take('FROM')
    const from = this.SUBRULE(this.#relation)
    const joins = this.#joins()
    const window = this.after('WINDOW', () => this.SUBRULE(this.#window))
    const where = this.after('WHERE', expression)
    const groupBy = this.after('GROUP BY', keys) ?? []
    const partitionBy = this.after('PARTITION BY', keys) ?? []
    const having = this.after('HAVING', expression)
    // The planner explains why ORDER BY does not go with EMIT, so both orders are read.
    const early = this.after('ORDER BY', ordering)
    const emit = this.after('EMIT', () => this.oneOf('CHANGES', 'FINAL'))
    const orderBy = early ?? this.after('ORDER BY', ordering) ?? []
    const limit = this.after('LIMIT', () => this.count())
    const optional = present({ window, where, having, emit, limit })
    return { select, from, joins, groupBy, partitionBy, orderBy, ...optional, at }
  })

  readonly #selectItem = this.RULE('selectItem', (): SelectItem => {
    const at = this.here()
    const allOfSource = (): SelectItem => {
      const source = this.name('expression')
      this.take('. *')
      return { kind: 'all', source, at }
    }
    const computed = (): SelectItem => {
      const expression = this.SUBRULE(this.expression)
      const isExpanded = this.has('-> *')
      const alias = this.OPTION({ GATE: () => !isExpanded, DEF: () => this.SUBRULE(this.#alias) })
      if (isExpanded) return { kind: 'fields', struct: expression, at }
      return { kind: 'expression', expression, ...present({ alias }), at }
    }
    return this.either<SelectItem>([
      this.on('*', () => ({ kind: 'all', at })),
      { GATE: () => this.isSecond('.') && isToken(this.LA(3), '*'), ALT: allOfSource },
      { ALT: computed },
    ])
  })

  readonly #alias = this.RULE('alias', (): string => {
    this.has('AS')
    return this.name('new')
  })

  readonly #relation = this.RULE('relation', (): Relation => {
    const at = this.here()
    const subquery = (): Query => this.nested(() => this.SUBRULE(this.query))
    const relation = this.either<Relation>([
      { ALT: () => ({ kind: 'source', name: this.name('source'), at }) },
      { ALT: () => ({ kind: 'subquery', query: this.parenthesized(subquery), at }) },
    ])
    const alias = this.OPTION({
      GATE: () => !this.#isClauseNext(),
      DEF: () => this.SUBRULE(this.#alias),
    })
    return { ...relation, ...present({ alias }) }
  })

  /** Whether the next word starts a clause, though it could be an alias. */
  #isClauseNext(): boolean {
    if (isToken(this.LA(1), 'EMIT')) return true
    const mayHaveBy = this.isSecond('BY') || this.LA(2).tokenType === EOF
    return isToken(this.LA(1), 'PARTITION', 'ORDER') && mayHaveBy
  }

  #joins(): Join[] {
    const joins: Join[] = []
    this.MANY(() => joins.push(this.SUBRULE(this.#join)))
    if (joins.length <= MAX_JOINS) return joins
    throw new SqlError(`A query can have at most ${MAX_JOINS} joins.`, {
      at: joins[MAX_JOINS]?.at,
      suggestion: 'Split it into several queries.',
    })
  }

  readonly #join = this.RULE('join', (): Join => {
    const at = this.here()
    const named = (): Join['type'] => {
      const word = this.oneOf('INNER', 'LEFT', 'RIGHT', 'FULL')
      this.has('OUTER', () => word !== 'INNER')
      return word
    }
    const type = this.OPTION(named) ?? 'INNER'
    this.take('JOIN')
    const right = this.SUBRULE(this.#relation)
    const within = this.after('WITHIN', () => this.SUBRULE(this.#within))
    this.take('ON')
    return { type, right, ...present({ within }), on: this.SUBRULE(this.expression), at }
  })

  readonly #within = this.RULE('within', (): NonNullable<Join['within']> => {
    const duration = (): number => this.SUBRULE(this.duration)
    const both = () => {
      const beforeMs = duration()
      return { beforeMs, afterMs: beforeMs }
    }
    const each = () => {
      const beforeMs = duration()
      this.take(',')
      return { beforeMs, afterMs: duration() }
    }
    const range = this.OR([{ ALT: both }, { ALT: () => this.parenthesized(each) }])
    return { ...range, ...present({ graceMs: this.after('GRACE PERIOD', duration) }) }
  })

  readonly #window = this.RULE('window', (): WindowClause => {
    const at = this.here()
    const duration = (): number => this.SUBRULE(this.duration)
    // A window can have a name, which nothing can refer to.
    this.OPTION({
      GATE: () => this.isSecond('TUMBLING', 'HOPPING', 'SESSION'),
      DEF: () => this.name('new'),
    })
    const hopping = (): WindowClause => {
      const sizeMs = duration()
      this.take(', ADVANCE BY')
      return { type: 'HOPPING', sizeMs, advanceMs: duration() }
    }
    const shape = this.either<WindowClause>([
      this.on('TUMBLING ( SIZE', () => ({ type: 'TUMBLING', sizeMs: duration() })),
      this.on('HOPPING ( SIZE', hopping),
      this.on('SESSION (', () => ({ type: 'SESSION', sizeMs: duration() })),
    ])
    let retentionMs: number | undefined
    let graceMs: number | undefined
    this.MANY(() => {
      this.take(',')
      this.OR1([
        this.on(
          'RETENTION',
          () => (retentionMs = duration()),
          () => retentionMs === undefined,
        ),
        this.on(
          'GRACE PERIOD',
          () => (graceMs = duration()),
          () => graceMs === undefined,
        ),
      ])
    })
    this.take(')')
    return { ...shape, ...present({ retentionMs, graceMs }), at }
  })

  /** The list after GROUP BY or PARTITION BY, which may stand in parentheses. */
  readonly #keys = this.RULE('keys', (): Expression[] => {
    const isEnclosed = this.has('(', () => this.#isListNext())
    const keys = this.list(() => this.SUBRULE(this.expression))
    if (isEnclosed) this.take(')')
    return keys
  })

  /** Whether the parentheses that follow have a comma of their own, unlike `(a + b) * 2`. */
  #isListNext(): boolean {
    let depth = 0
    for (let ahead = 1; this.LA(ahead).tokenType !== EOF; ahead++) {
      const token = this.LA(ahead)
      if (isToken(token, '(', '[')) depth++
      if (isToken(token, ')', ']')) depth--
      if (depth === 0) return false
      if (depth === 1 && isToken(token, ',')) return true
    }
    return false
  }

  readonly #ordering = this.RULE('ordering', (): Ordering[] =>
    this.list(() => ({
      expression: this.SUBRULE(this.expression),
      isDescending: this.OPTION(() => this.oneOf('ASC', 'DESC')) === 'DESC',
    })),
  )
}
