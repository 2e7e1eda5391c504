// Expressions on a record, in a subset of Groovy and JavaScript. They cannot call anything, so a
// configuration cannot run code on the worker.
import { asMap, DataError, Decimal, Struct, unsized } from '@samsa/connect'
import type { ConnectRecord, Value } from '@samsa/connect'
import { ownValue } from '@samsa/stdx'

/** Throws a DataError. */
export type Expression = (record: ConnectRecord) => Value

const TOKEN = /'[^'\\]*'|"[^"\\$]*"|-?\d+(?:\.\d+)?|\w+|[=!]==?|[<>]=|&&|\|\||\?\.|\S/g

const names: Readonly<Record<string, Expression>> = {
  null: () => null,
  true: () => true,
  false: () => false,
  topic: ({ topic }) => topic,
  key: ({ key = null }) => key,
  value: ({ value }) => value,
  header: ({ headers = [] }) => new Map(headers.map(({ key, value }) => [key, { value }])),
}

const isNumber = (value: Value): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint'
const isScalar = (value: Value): value is string | number | bigint | boolean | null =>
  value === null || typeof value !== 'object'

/**
 * NaN for values that differ and have no order. As in Groovy, null is less than all other values.
 */
function compare(left: Value, right: Value): number {
  if (left === null || right === null) return Number(right === null) - Number(left === null)
  const areNumbers = isNumber(left) && isNumber(right)
  const areStrings = typeof left === 'string' && typeof right === 'string'
  if (areNumbers || areStrings) return Number(left > right) - Number(left < right)
  return left === right ? 0 : Number.NaN
}

function concatenate(left: Value, right: Value): string {
  if (typeof left !== 'string' || !isScalar(right))
    throw new DataError('"+" only appends a string, a number or a boolean to a string')
  return `${left}${right}`
}

function readMember(parent: Value, name: string): Value {
  const map = asMap(parent)
  if (!map && !(parent instanceof Struct))
    throw new DataError(
      `Cannot read "${name}" of ${parent === null ? 'null; use "?."' : 'a value without fields'}`,
    )
  const value = unsized(parent instanceof Struct ? parent.get(name) : (map?.get(name) ?? null))
  return value instanceof Decimal ? value.toNumber() : value
}

type Operator = (left: Expression, right: Expression) => Expression

const comparison =
  (holds: (order: number) => boolean): Operator =>
  (left, right) =>
  (record) =>
    holds(compare(left(record), right(record)))
const [equal, unequal] = [comparison((order) => order === 0), comparison((order) => order !== 0)]

/** From the lowest precedence to the highest. */
const levels: readonly Readonly<Record<string, Operator>>[] = [
  { '||': (left, right) => (record) => left(record) || right(record) },
  { '&&': (left, right) => (record) => left(record) && right(record) },
  { '==': equal, '===': equal, '!=': unequal, '!==': unequal },
  {
    '<': comparison((order) => order < 0),
    '<=': comparison((order) => order <= 0),
    '>': comparison((order) => order > 0),
    '>=': comparison((order) => order >= 0),
  },
  { '+': (left, right) => (record) => concatenate(left(record), right(record)) },
]

/** Throws a SyntaxError. */
export function parseExpression(text: string): Expression {
  const tokens: string[] = text.match(TOKEN) ?? []
  const take = (token: string): boolean => tokens[0] === token && tokens.shift() !== undefined

  function expect(pattern: RegExp, what: string): string {
    const token = tokens.shift() ?? ''
    if (!pattern.test(token))
      throw new SyntaxError(`expected ${what}, but found ${token ? `"${token}"` : 'the end'}`)
    return token
  }

  function conditional(): Expression {
    const condition = binary(0)
    if (!take('?')) return condition
    const [yes, , no] = [conditional(), expect(/^:/, '":"'), conditional()]
    return (record) => (condition(record) ? yes : no)(record)
  }

  function binary(level: number): Expression {
    const operators = levels[level]
    if (!operators) return unary()
    for (let left = binary(level + 1); ;) {
      const operator = ownValue(operators, tokens[0] ?? '')
      if (!operator) return left
      tokens.shift()
      left = operator(left, binary(level + 1))
    }
  }

  function unary(): Expression {
    if (!take('!')) return members(primary())
    const operand = unary()
    return (record) => !operand(record)
  }

  function members(parent: Expression): Expression {
    const allowsNull = take('?.')
    let name: string
    if (allowsNull || take('.')) name = expect(/^\w/, 'a field')
    else if (take('[')) {
      name = expect(/^['"]./, 'a field in quotes').slice(1, -1)
      expect(/^\]/, '"]"')
    } else return parent
    return members((record) => {
      const value = parent(record)
      return allowsNull && value === null ? null : readMember(value, name)
    })
  }

  function primary(): Expression {
    if (take('(')) {
      const inner = conditional()
      expect(/^\)/, '")"')
      return inner
    }
    for (const [name, expression] of Object.entries(names)) if (take(name)) return expression
    const token = expect(/^(['"].|-?\d)/, 'key, value, header, topic or a constant')
    const constant = /^['"]/.test(token)
      ? token.slice(1, -1)
      : token.includes('.')
        ? Number(token)
        : BigInt(token)
    return () => constant
  }

  const expression = conditional()
  expect(/^$/, 'the end')
  return expression
}
