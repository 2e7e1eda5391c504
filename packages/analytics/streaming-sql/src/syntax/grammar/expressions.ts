import { SqlError } from '../../sql-error.ts'
import type { Position } from '../../sql-error.ts'
import type { ComparisonOperator, Expression, When } from '../expression.ts'
import { checkUnique, findTimeUnit } from '../literals.ts'
import { checkHeight, foldChain } from '../operators.ts'
import type { Link } from '../operators.ts'
import { isName, isToken, Numeral } from '../tokens.ts'
import { present } from './base.ts'
import type { GrammarRule } from './base.ts'
import { TIME_UNITS, TypeGrammar } from './types.ts'

/** The functions whose first argument is a time unit. Only there is DAY not a column. */
const TAKES_UNIT = /^(DATE|TIME|TIMESTAMP)(ADD|SUB)$/

export class ExpressionGrammar extends TypeGrammar {
  /** Those of the enclosing lambdas. */
  #parameters: readonly string[] = []

  /** An expression that is not part of another. */
  readonly expression = this.RULE('expression', (): Expression => {
    this.#parameters = []
    const expression = this.#inner()
    this.ACTION(() => checkHeight(expression))
    return expression
  })

  #inner(): Expression {
    return this.nested(() => this.SUBRULE(this.#logic))
  }

  #chain(operators: Link['operator'][], operand: GrammarRule<Expression>): Expression {
    const first = this.SUBRULE(operand)
    const links: Link[] = []
    this.MANY(() => {
      const at = this.here()
      links.push({ at, operator: this.oneOf(...operators), right: this.SUBRULE(operand) })
    })
    return this.ACTION(() => foldChain(first, links))
  }

  readonly #logic: GrammarRule<Expression> = this.RULE('logic', () =>
    this.#chain(['AND', 'OR'], this.#condition),
  )

  readonly #condition: GrammarRule<Expression> = this.RULE('condition', () => {
    const at = this.here()
    const tested = (): Expression => {
      const operand = this.SUBRULE(this.#term)
      return this.OPTION(() => this.#test(operand)) ?? operand
    }
    return this.OR1([
      this.on('NOT', () =>
        negate(
          this.nested(() => this.SUBRULE(this.#condition)),
          at,
        ),
      ),
      { ALT: tested },
    ])
  })

  #test(operand: Expression): Expression {
    const at = this.here()
    const compare = (operator: ComparisonOperator): Expression => {
      return { kind: 'comparison', operator, left: operand, right: this.SUBRULE(this.#term), at }
    }
    const is = (): Expression => {
      const isNegated = this.has('NOT')
      const isNull: Expression = { kind: 'is-null', operand, at }
      return this.OR2([
        this.on('NULL', () => (isNegated ? negate(isNull, at) : isNull)),
        this.on('DISTINCT FROM', () => compare(`IS ${isNegated ? 'NOT ' : ''}DISTINCT FROM`)),
      ])
    }
    const match = (): Expression => this.SUBRULE(this.#match, { ARGS: [operand, at] })
    return this.OR3([
      ...(['=', '<>', '<', '<=', '>', '>='] as const).map((operator) =>
        this.on(operator, () => compare(operator)),
      ),
      this.on('!=', () => compare('<>')),
      this.on('IS', is),
      this.on('NOT', () => negate(match(), at)),
      { ALT: match },
    ])
  }

  readonly #match = this.RULE('match', (operand: Expression, at: Position): Expression => {
    const between = (): Expression => {
      const low = this.SUBRULE(this.#term)
      this.take('AND')
      return { kind: 'between', operand, low, high: this.SUBRULE(this.#term), at }
    }
    const items = (): Expression[] => this.parenthesized(() => this.list(() => this.#inner()))
    const like = (): Expression => {
      const pattern = this.SUBRULE(this.#term)
      const escape = this.after('ESCAPE', () => this.#escapeCharacter())
      return { kind: 'like', operand, pattern, ...present({ escape }), at }
    }
    return this.either<Expression>([
      this.on('BETWEEN', between),
      this.on('IN', () => ({ kind: 'in', operand, items: items(), at })),
      this.on('LIKE', like),
    ])
  })

  #escapeCharacter(): string {
    const at = this.here()
    const escape = this.string()
    if (this.RECORDING_PHASE || escape.length === 1) return escape
    const suggestion = "Write for example ESCAPE '!'."
    throw new SqlError('ESCAPE takes exactly one character.', { at, suggestion })
  }

  readonly #term: GrammarRule<Expression> = this.RULE('term', () =>
    this.#chain(['+', '-', '*', '/', '%', '||'], this.#factor),
  )

  readonly #factor: GrammarRule<Expression> = this.RULE('factor', () => {
    const at = this.here()
    const signed = (operator: '+' | '-'): Expression => {
      return { kind: 'sign', operator, operand: this.nested(() => this.SUBRULE(this.#factor)), at }
    }
    // The minus before a number belongs to it, or the lowest BIGINT could not be written.
    const isOperator = (): boolean => this.LA(2).tokenType !== Numeral
    return this.OR([
      this.on('+', () => signed('+')),
      this.on('-', () => signed('-'), isOperator),
      { ALT: () => this.#path() },
    ])
  })

  /** An operand with the fields and subscripts after it. `->*` is left to the SELECT list. */
  #path(): Expression {
    let operand = this.SUBRULE(this.#operand)
    const field = (): Expression => {
      return { kind: 'field', at: this.here(), operand, name: this.name('field') }
    }
    const subscript = (): Expression => {
      const at = this.here()
      return { kind: 'subscript', operand, index: this.enclosed('[', () => this.#inner(), ']'), at }
    }
    this.MANY({
      GATE: () => !this.isSecond('*'),
      DEF: () => {
        operand = this.OR1([this.on('->', field), { ALT: subscript }])
      },
    })
    return operand
  }

  readonly #operand: GrammarRule<Expression> = this.RULE('operand', () => {
    const isCall = (): boolean => this.isSecond('(')
    return this.either<Expression>([
      { ALT: () => this.SUBRULE(this.literal) },
      { ALT: () => this.parenthesized(() => this.#inner()) },
      { ALT: () => this.SUBRULE(this.#choice) },
      { ALT: () => this.SUBRULE(this.#cast) },
      { GATE: () => this.isSecond('['), ALT: () => this.SUBRULE(this.#array) },
      { GATE: isCall, ALT: () => this.SUBRULE(this.#map) },
      { GATE: isCall, ALT: () => this.SUBRULE(this.#struct) },
      { ALT: () => this.SUBRULE(this.#named) },
    ])
  })

  readonly #choice = this.RULE('choice', (): Expression => {
    const at = this.here()
    this.take('CASE')
    const operand = this.OPTION(() => this.#inner())
    const branches: When[] = []
    this.AT_LEAST_ONE(() => {
      const when = this.enclosed('WHEN', () => this.#inner(), 'THEN')
      branches.push({ when, result: this.#inner() })
    })
    const otherwise = this.after('ELSE', () => this.#inner())
    this.take('END')
    return { kind: 'case', branches, ...present({ operand, otherwise }), at }
  })

  readonly #cast = this.RULE('cast', (): Expression => {
    const at = this.here()
    const operand = this.enclosed('CAST (', () => this.#inner(), 'AS')
    const type = this.SUBRULE(this.type)
    this.take(')')
    return { kind: 'cast', operand, type, at }
  })

  #optionalList<Item>(open: string, read: () => Item, close: string): Item[] {
    return this.enclosed(open, () => this.OPTION(() => this.list(read)) ?? [], close)
  }

  #assigned(): Expression {
    this.take(':=')
    return this.#inner()
  }

  readonly #array = this.RULE('array', (): Expression => {
    const at = this.here()
    return { kind: 'array', items: this.#optionalList('ARRAY [', () => this.#inner(), ']'), at }
  })

  readonly #map = this.RULE('map', (): Expression => {
    const at = this.here()
    const entry = () => ({ key: this.#inner(), value: this.#assigned() })
    return { kind: 'map', entries: this.#optionalList('MAP (', entry, ')'), at }
  })

  readonly #struct = this.RULE('struct', (): Expression => {
    const at = this.here()
    const field = () => ({ at: this.here(), name: this.name('new'), value: this.#assigned() })
    const fields = this.#optionalList('STRUCT (', field, ')')
    return this.ACTION(() => {
      checkUnique(fields, 'field')
      return { kind: 'struct', fields: fields.map(({ name, value }) => ({ name, value })), at }
    })
  })

  /** A column, a parameter of a lambda, or a call. */
  readonly #named = this.RULE('named', (): Expression => {
    const at = this.here()
    const name = this.name('expression')
    const call = (): Expression => {
      const items = this.SUBRULE(this.#callArguments)
      this.take(')')
      return this.ACTION(() => makeCall(name.toUpperCase(), items, at))
    }
    const qualified = (): Expression => {
      return { kind: 'column', source: name, name: this.name('column'), at }
    }
    const kind = this.#parameters.includes(name) ? 'parameter' : 'column'
    const more = this.OPTION(() => this.OR([this.on('(', call), this.on('.', qualified)]))
    return more ?? { kind, name, at }
  })

  readonly #callArguments = this.RULE('callArguments', (): Expression[] => {
    const items = (): Expression[] => this.list(() => this.SUBRULE(this.#argument))
    return this.OPTION(() => this.OR([this.on('*', () => []), { ALT: items }])) ?? []
  })

  readonly #argument: GrammarRule<Expression> = this.RULE('argument', () => {
    const at = this.here()
    return this.either<Expression>([
      { GATE: () => this.#isLambdaNext(), ALT: () => this.#lambda() },
      { ALT: () => ({ kind: 'time-unit', unit: this.oneOf(...TIME_UNITS), at }) },
      { ALT: () => this.#inner() },
    ])
  })

  #isLambdaNext(): boolean {
    if (!isToken(this.LA(1), '(')) return this.isSecond('=>')
    let ahead = 2
    while (isName(this.LA(ahead)) || isToken(this.LA(ahead), ',')) ahead++
    return isToken(this.LA(ahead + 1), '=>')
  }

  #lambda(): Expression {
    const at = this.here()
    const parameter = () => ({ at: this.here(), name: this.name('new') })
    const declared = this.OR1([
      { ALT: () => [parameter()] },
      { ALT: () => this.parenthesized(() => this.list(parameter)) },
    ])
    this.take('=>')
    const outer = this.#parameters
    const parameters = this.ACTION(() => {
      checkUnique([...outer.map((name) => ({ name })), ...declared], 'parameter')
      this.#parameters = [...outer, ...declared.map(({ name }) => name)]
      return this.#parameters.slice(outer.length)
    })
    const body = this.#inner()
    this.#parameters = outer
    return { kind: 'lambda', parameters, body, at }
  }
}

function negate(operand: Expression, at: Position): Expression {
  return { kind: 'not', operand, at }
}

function makeCall(name: string, items: Expression[], at: Position): Expression {
  const [first, ...others] = items
  const unit = TAKES_UNIT.test(name) && first?.kind === 'column' && findTimeUnit(first.name)
  const all: Expression[] = unit ? [{ kind: 'time-unit', unit, at }, ...others] : items
  return { kind: 'call', name, arguments: all, at }
}
