// Expressions on a record, in a subset of Groovy and JavaScript. They are interpreted here, have no
// loops, and call only the methods of expression-values.ts. So a configuration cannot run code on
// the worker.
import { DataError, displayText, wholeMatch } from '@samsa/connect'
import type { ConnectRecord, Value } from '@samsa/connect'
import { ownValue, translatedPattern } from '@samsa/stdx'
import {
  compare,
  compareLoosely,
  contains,
  isNumber,
  isTrue,
  member,
  methods,
  schemaValue,
  text,
} from './expression-values.ts'

/** Throws a DataError. */
export type Expression = (record: ConnectRecord) => Value

const TOKEN =
  /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|\/(?:[^/\\]|\\.)+\/|\d+(?:\.\d+|L)?|[\p{L}\w$]+|!in\b|==?~|[=!]==?|[<>]=|&&|\|\||\?[.:]|\S/gu
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

const names: Readonly<Record<string, Expression>> = {
  null: () => null,
  undefined: () => null,
  true: () => true,
  false: () => false,
  topic: ({ topic }) => topic,
  key: ({ key = null }) => key,
  value: ({ value }) => value,
  keySchema: ({ keySchema }) => schemaValue(keySchema),
  valueSchema: ({ valueSchema }) => schemaValue(valueSchema),
  header: ({ headers = [] }) => new Map(headers.map(({ key, value }) => [key, { value }])),
}

type Operator = (left: Expression, right: Expression) => Expression

const eager =
  (apply: (left: Value, right: Value) => Value): Operator =>
  (left, right) =>
  (record) =>
    apply(left(record), right(record))

/** Integers are computed exactly. */
function calculate(operator: '+' | '-' | '*' | '%', left: Value, right: Value): Value {
  if (operator === '+' && typeof left === 'string') return left + displayText(right)
  if (!isNumber(left) || !isNumber(right)) throw new DataError(`"${operator}" needs two numbers`)
  const [x, y] = [Number(left), Number(right)]
  if (operator === '%' && y === 0) throw new DataError('"%" needs a divisor other than 0')
  if (!Number.isInteger(x) || !Number.isInteger(y))
    return { '+': x + y, '-': x - y, '*': x * y, '%': x % y }[operator]
  const [a, b] = [BigInt(left), BigInt(right)]
  return operator === '%' ? a % b : { '+': a + b, '-': a - b, '*': a * b }[operator]
}

/** From the lowest precedence to the highest. */
function operatorLevels(isGroovy: boolean): Readonly<Record<string, Operator>>[] {
  const ordered = (holds: (order: number) => boolean) =>
    eager((left, right) => {
      const order = (isGroovy ? compare : compareLoosely)(left, right)
      if (isGroovy && Number.isNaN(order)) throw new DataError('Two values have no order')
      return holds(order)
    })
  const isSame = (left: Value, right: Value): boolean => compare(left, right) === 0
  const isEqual = (left: Value, right: Value): boolean => {
    const hasNull = left === null || right === null
    return isGroovy || hasNull ? isSame(left, right) : compareLoosely(left, right) === 0
  }
  // Groovy's result is a boolean, and JavaScript's the operand that has decided.
  const logical =
    (decidesAt: boolean): Operator =>
    (left, right) =>
    (record) => {
      const first = left(record)
      const result = isTrue(first, isGroovy) === decidesAt ? first : right(record)
      return isGroovy ? isTrue(result, true) : result
    }
  const arithmetic = (operator: Parameters<typeof calculate>[0]) => ({
    [operator]: eager((left, right) => calculate(operator, left, right)),
  })
  return [
    { '||': logical(true) },
    { '&&': logical(false) },
    {
      '==': eager(isEqual),
      '!=': eager((left, right) => !isEqual(left, right)),
      '===': eager(isSame),
      '!==': eager((left, right) => !isSame(left, right)),
    },
    {
      '<': ordered((order) => order < 0),
      '<=': ordered((order) => order <= 0),
      '>': ordered((order) => order > 0),
      '>=': ordered((order) => order >= 0),
      ...(isGroovy && {
        in: eager((left, right) => contains(right, left)),
        '!in': eager((left, right) => !contains(right, left)),
      }),
    },
    { ...arithmetic('+'), ...arithmetic('-') },
    { ...arithmetic('*'), ...arithmetic('%') },
  ]
}

const EQUALITY_LEVEL = 2

class Parser {
  readonly #tokens: string[]
  readonly #isGroovy: boolean
  readonly #levels: ReturnType<typeof operatorLevels>

  constructor(source: string, isGroovy: boolean) {
    this.#tokens = source.match(TOKEN) ?? []
    this.#isGroovy = isGroovy
    this.#levels = operatorLevels(isGroovy)
  }

  whole(): Expression {
    this.#take('return')
    const expression = this.#conditional()
    this.#take(';')
    this.#expect(/^$/, 'the end')
    return expression
  }

  #take(token: string): boolean {
    return this.#tokens[0] === token && this.#tokens.shift() !== undefined
  }

  #expect(pattern: RegExp, what: string): string {
    const token = this.#tokens.shift() ?? ''
    if (!pattern.test(token))
      throw new SyntaxError(`expected ${what}, but found ${token ? `"${token}"` : 'the end'}`)
    return token
  }

  #conditional(): Expression {
    const condition = this.#binary(0)
    const holds = (record: ConnectRecord): boolean => isTrue(condition(record), this.#isGroovy)
    if (this.#take('?:')) {
      const otherwise = this.#conditional()
      return (record) => {
        const value = condition(record)
        return isTrue(value, true) ? value : otherwise(record)
      }
    }
    if (!this.#take('?')) return condition
    const [yes, , no] = [this.#conditional(), this.#expect(/^:/, '":"'), this.#conditional()]
    return (record) => (holds(record) ? yes : no)(record)
  }

  #binary(level: number): Expression {
    const operators = this.#levels[level]
    if (!operators) return this.#unary()
    for (let left = this.#binary(level + 1); ;) {
      const token = this.#tokens[0] ?? ''
      const operator = ownValue(operators, token)
      const isMatch = level === EQUALITY_LEVEL && /^==?~$/.test(token)
      if (!operator && !isMatch) return left
      this.#tokens.shift()
      left = operator ? operator(left, this.#binary(level + 1)) : this.#match(left, token === '==~')
    }
  }

  /** The pattern is a constant, so that no record can supply a slow one. */
  #match(subject: Expression, isWhole: boolean): Expression {
    const source = this.#string(this.#expect(/^['"/]./, 'a constant pattern'))
    const pattern = isWhole ? wholeMatch(source) : translatedPattern(source)
    return (record) => {
      const value = subject(record)
      return value !== null && pattern.test(displayText(value))
    }
  }

  #unary(): Expression {
    const isNegative = this.#take('-')
    if (!isNegative && !this.#take('!')) return this.#members(this.#primary())
    const operand = this.#unary()
    if (isNegative) return (record) => calculate('-', 0, operand(record))
    return (record) => !isTrue(operand(record), this.#isGroovy)
  }

  #members(parent: Expression): Expression {
    const allowsNull = this.#take('?.')
    let step: (target: Value, record: ConnectRecord) => Value
    if (allowsNull || this.#take('.')) {
      const name = this.#expect(/^[\p{L}_$]/u, 'a field')
      step = this.#take('(') ? this.#call(name) : (target) => member(target, name, this.#isGroovy)
    } else if (this.#take('[')) {
      const [name] = [this.#conditional(), this.#expect(/^\]/, '"]"')]
      step = (target, record) => member(target, name(record), this.#isGroovy)
    } else return parent
    return this.#members((record) => {
      const target = parent(record)
      return allowsNull && target === null ? null : step(target, record)
    })
  }

  #call(name: string): (target: Value, record: ConnectRecord) => Value {
    if (name === 'matches') {
      const pattern = wholeMatch(this.#string(this.#expect(/^['"/]./, 'a constant pattern')))
      this.#expect(/^\)/, '")"')
      return (target) => pattern.test(text(target))
    }
    const method = methods.get(name)
    if (!method)
      throw new SyntaxError(`${name}() is not one of matches, ${[...methods.keys()].join(', ')}`)
    const argument = method.length > 1 ? this.#conditional() : () => null
    this.#expect(/^\)/, '")"')
    return (target, record) => method(target, argument(record))
  }

  #primary(): Expression {
    if (this.#take('(')) {
      const inner = this.#conditional()
      this.#expect(/^\)/, '")"')
      return inner
    }
    if (this.#take('[')) {
      const items: Expression[] = []
      while (!this.#take(']')) {
        if (items.length > 0) this.#expect(/^,/, '"," or "]"')
        items.push(this.#conditional())
      }
      return (record) => items.map((item) => item(record))
    }
    for (const [name, expression] of Object.entries(names)) if (this.#take(name)) return expression
    const token = this.#expect(/^(['"].|\d)/, 'key, value, header, topic or a constant')
    const number = (): Value =>
      token.includes('.') ? Number(token) : BigInt(token.replace('L', ''))
    const constant = /^\d/.test(token) ? number() : this.#string(token)
    return () => constant
  }

  #string(token: string): string {
    const inner = token.slice(1, -1)
    if (token.startsWith('/')) return inner
    if (this.#isGroovy && /^"(?:[^\\$]|\\.)*\$/.test(token))
      throw new SyntaxError(`${token} has a "$": use single quotes and "+"`)
    return inner.replaceAll(/\\(.)/g, (escape, character: string) => {
      if (/\W/.test(character)) return character
      const meaning = ownValue(ESCAPES, character)
      if (meaning === undefined) throw new SyntaxError(`the escape ${escape} is not supported`)
      return meaning
    })
  }
}

/** Throws a SyntaxError for all that the subset lacks. */
export const parseExpression = (source: string, isGroovy = true): Expression =>
  new Parser(source, isGroovy).whole()
