// Expressions on a record, in a subset of Groovy and JavaScript. They are interpreted here, have no
// loops, and call only the methods of expression-values.ts. So a configuration cannot run code on
// the worker.
import { DataError, Decimal, displayText, wholeMatch } from '@samsa/connect'
import type { ConnectRecord, Value } from '@samsa/connect'
import { ownValue } from '@samsa/stdx'
import { partialMatch } from '@samsa/values/regex'
import {
  calculate,
  compare,
  compareLoosely,
  isIn,
  isNil,
  isTrue,
  member,
  methods,
  schemaValue,
  text,
} from './expression-values.ts'
import type { Arithmetic, Operand } from './expression-values.ts'

/** Throws a DataError. */
export type Expression = (record: ConnectRecord) => Operand

/** The worker's main thread parses an expression to validate it. */
const MAX_LENGTH = 8192
/** A backslash outside a string takes the rest, so that an unclosed string is scanned only once. */
const TOKEN =
  /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|\/(?:[^/\\]|\\.)+\/|\d+(?:\.\d+|L)?|[\p{L}\w$]+|!in\b|==?~|[=!]==?|[<>]=|&&|\|\||\?[.:]|\\[^]*|\S/gu
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

const names: Readonly<Record<string, Expression>> = {
  null: () => null,
  undefined: () => undefined,
  true: () => true,
  false: () => false,
  topic: ({ topic }) => topic,
  key: ({ key = null }) => key,
  value: ({ value }) => value,
  keySchema: ({ keySchema }) => schemaValue(keySchema),
  valueSchema: ({ valueSchema }) => schemaValue(valueSchema),
  header: ({ headers = [] }) =>
    new Map(headers.map(({ key, schema, value }) => [key, { schema: schemaValue(schema), value }])),
}

type Operator = (left: Expression, right: Expression) => Expression

const eager =
  (apply: (left: Operand, right: Operand) => Value): Operator =>
  (left, right) =>
  (record) =>
    apply(left(record), right(record))

/** For an operator to which undefined is null. */
const onValues = (apply: (left: Value, right: Value) => Value): Operator =>
  eager((left = null, right = null) => apply(left, right))

const isSame = (left: Operand, right: Operand): boolean =>
  left === undefined || right === undefined ? left === right : compare(left, right) === 0

/** From the lowest precedence to the highest. */
function operatorLevels(isGroovy: boolean): Readonly<Record<string, Operator>>[] {
  const orderOf = (left: Operand, right: Operand): number =>
    isGroovy ? compare(left ?? null, right ?? null) : compareLoosely(left, right)
  const ordered = (holds: (order: number) => boolean) =>
    eager((left, right) => {
      const order = orderOf(left, right)
      if (isGroovy && Number.isNaN(order)) throw new DataError('Two values have no order')
      return holds(order)
    })
  const isEqual = (left: Operand, right: Operand): boolean =>
    isNil(left) || isNil(right) ? isNil(left) && isNil(right) : orderOf(left, right) === 0
  // Groovy's result is a boolean, and JavaScript's the operand that has decided.
  const logical =
    (decidesAt: boolean): Operator =>
    (left, right) =>
    (record) => {
      const first = left(record)
      const result = isTrue(first, isGroovy) === decidesAt ? first : right(record)
      return isGroovy ? isTrue(result, true) : result
    }
  const arithmetic = (operator: Arithmetic) => ({
    [operator]: onValues((left, right) => calculate(operator, left, right)),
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
        in: onValues(isIn),
        '!in': onValues((left, right) => !isIn(left, right)),
      }),
    },
    { ...arithmetic('+'), ...arithmetic('-') },
    { ...arithmetic('*'), ...arithmetic('%') },
  ]
}

const EQUALITY_LEVEL = 2

/** A field, an index or a call after a value. */
interface Step {
  readonly allowsNull: boolean
  readonly read: (target: Value, record: ConnectRecord) => Operand
}

class Parser {
  readonly #tokens: string[]
  readonly #isGroovy: boolean
  readonly #levels: ReturnType<typeof operatorLevels>

  constructor(source: string, isGroovy: boolean) {
    if (source.length > MAX_LENGTH)
      throw new SyntaxError(`it has more than ${MAX_LENGTH} characters`)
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
    const pattern = isWhole ? wholeMatch(source) : partialMatch(source)
    return (record) => {
      const value = subject(record)
      return !isNil(value) && pattern.test(displayText(value))
    }
  }

  #unary(): Expression {
    const isNegative = this.#take('-')
    if (!isNegative && !this.#take('!')) return this.#members(this.#primary())
    const operand = this.#unary()
    if (isNegative) return (record) => calculate('-', 0, operand(record) ?? null)
    return (record) => !isTrue(operand(record), this.#isGroovy)
  }

  #members(parent: Expression): Expression {
    const steps: Step[] = []
    for (let step = this.#step(); step; step = this.#step()) steps.push(step)
    return (record) => {
      let target = parent(record)
      for (const { allowsNull, read } of steps) {
        if (!allowsNull || !isNil(target)) target = read(target ?? null, record)
        // JavaScript skips the rest of the chain, and Groovy only this step.
        else if (!this.#isGroovy) return undefined
      }
      return target
    }
  }

  #step(): Step | undefined {
    const allowsNull = this.#take('?.')
    if (allowsNull || this.#take('.')) {
      const name = this.#expect(/^[\p{L}_$]/u, 'a field')
      if (this.#take('(')) return { allowsNull, read: this.#call(name) }
      return { allowsNull, read: (target) => member(target, name, this.#isGroovy) }
    }
    if (!this.#take('[')) return undefined
    const [name] = [this.#conditional(), this.#expect(/^\]/, '"]"')]
    return {
      allowsNull,
      read: (target, record) => member(target, name(record) ?? null, this.#isGroovy),
    }
  }

  #call(name: string): Step['read'] {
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
    return (target, record) => method(target, argument(record) ?? null)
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
      return (record) => items.map((item) => item(record) ?? null)
    }
    for (const [name, expression] of Object.entries(names)) if (this.#take(name)) return expression
    const token = this.#expect(/^(['"].|\d)/, 'key, value, header, topic or a constant')
    const constant = /^\d/.test(token) ? this.#number(token) : this.#string(token)
    return () => constant
  }

  #number(token: string): Value {
    if (/^0\d/.test(token)) throw new SyntaxError(`${token} would be octal: remove the first 0`)
    if (!token.includes('.')) return BigInt(token.replace('L', ''))
    return this.#isGroovy ? Decimal.parse(token) : Number(token)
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
