// CEL has no decimals, and no arithmetic on numbers of different types. A filter has both, since
// nobody who reads `"total": 250` knows its type.
import type { ASTNode, Environment } from '@marcbachmann/cel-js'
import { parseJson } from '@samsa/values'
import { Decimal } from './decimal.ts'
import type { FieldKind } from './field-types.ts'
import type { Content } from './formats.ts'

type Operators<Operand, Result> = Record<string, (left: Operand, right: Operand) => Result>

const ON_DOUBLES: Operators<number, number> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
}
const ON_DECIMALS: Operators<Decimal, Decimal> = {
  '+': (left, right) => left.plus(right),
  '-': (left, right) => left.plus(right.negated()),
  '*': (left, right) => left.times(right),
  '/': (left, right) => left.dividedBy(right),
  '%': (left, right) => left.remainder(right),
}
const COMPARISONS: Operators<Decimal, boolean> = {
  '<': (left, right) => left.compare(right) < 0,
  '<=': (left, right) => left.compare(right) <= 0,
  '>': (left, right) => left.compare(right) > 0,
  '>=': (left, right) => left.compare(right) >= 0,
}
/** Strings, names, and the numbers with a fraction. */
const TOKENS =
  /\b[rR]b?(?:"[^"]*"|'[^']*')|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[a-z_]\w*|(\d+\.\d+(?:e[-+]?\d+)?)/gis

export function registerNumbers(environment: Environment): Environment {
  environment.registerType('decimal', Decimal)
  for (const [operator, apply] of Object.entries(ON_DOUBLES))
    for (const operands of ['int ? double', 'double ? int'])
      environment.registerOperator(`${operands.replace('?', operator)}: double`, (left, right) =>
        apply(Number(left), Number(right)),
      )
  for (const other of ['decimal', 'int', 'uint', 'double']) {
    registerOnDecimals(environment, other, ON_DECIMALS, 'decimal')
    registerOnDecimals(environment, other, COMPARISONS, 'bool')
  }
  // The list shows a decimal as a string.
  for (const other of ['decimal', 'int', 'uint', 'double', 'string'])
    environment.registerOperator(`decimal == ${other}`, isEqual)
  for (const type of ['decimal', 'int', 'double', 'string'])
    environment.registerFunction(`decimal(${type}): decimal`, (value) => Decimal.from(value))
  return environment
    .registerOperator('double % double', (left: number, right: number) => left % right)
    .registerOperator('-decimal', (value: Decimal) => value.negated())
    .registerFunction('double(decimal): double', (value: Decimal) => Number(String(value)))
    .registerFunction('int(decimal): int', (value: Decimal) => value.toBigInt())
    .registerFunction('string(decimal): string', String)
}

/** Makes a decimal of each literal that has more digits than a double keeps. */
export function withExactLiterals(expression: string): string {
  return expression.replace(TOKENS, (token, number: string | undefined) =>
    number !== undefined && isRounded(number) ? `decimal("${number}")` : token,
  )
}

/**
 * The library's `in` ignores registered equalities and cannot be overloaded, so this replaces the
 * handler of a checked node.
 */
export function compareDecimalsIn(node: ASTNode): void {
  const handle: (...operands: unknown[]) => unknown = Object(node).handle
  Object(node).handle = (item: unknown, list: unknown, ...rest: unknown[]): unknown =>
    Array.isArray(list) && (item instanceof Decimal || list.some(isDecimal))
      ? list.some((member) => isEqual(item, member))
      : handle(item, list, ...rest)
}

/** A key or value with the types of its schema. */
export function typedData(content: Content): unknown {
  const { data, fields, format } = content
  if (fields !== undefined) return fields.map(data, forFilter)
  if (format === 'int32' || format === 'uint32') return forFilter('int', data)
  const mayBeRounded = format === 'json' && /[\d.]{17}/.test(content.text)
  return mayBeRounded ? parseExactly(content.text) : data
}

/** A masked field has another type, and stays as it is. */
function forFilter(kind: FieldKind, value: unknown): unknown {
  if (kind === 'int') return Number.isInteger(value) ? BigInt(Number(value)) : value
  if (typeof value !== 'string' || kind === 'float') return value
  if (kind === 'decimal') return Decimal.parse(value) ?? value
  return Number.isNaN(Date.parse(value)) ? value : new Date(value)
}

function parseExactly(text: string): unknown {
  return JSON.parse(text, (_key, value: unknown, context?: { source?: string }) => {
    const source = context?.source ?? ''
    if (typeof value !== 'number' || source.length < 16) return value
    if (/^-?\d+$/.test(source)) return parseJson(source)
    return isRounded(source) ? Decimal.from(source) : value
  })
}

function isRounded(number: string): boolean {
  const [exact, rounded] = [Decimal.parse(number), Decimal.parse(String(Number(number)))]
  return exact !== undefined && rounded !== undefined && exact.compare(rounded) !== 0
}

function isDecimal(value: unknown): boolean {
  return value instanceof Decimal
}

function isEqual(left: unknown, right: unknown): boolean {
  if (!isDecimal(left) && !isDecimal(right)) return left === right
  const [first, second] = [left, right].map((value) =>
    value instanceof Decimal ? value : Decimal.parse(String(value)),
  )
  return first !== undefined && second !== undefined && first.compare(second) === 0
}

function registerOnDecimals(
  environment: Environment,
  other: string,
  operators: Operators<Decimal, unknown>,
  result: string,
): void {
  for (const [operator, apply] of Object.entries(operators))
    for (const operands of new Set([
      `decimal ${operator} ${other}`,
      `${other} ${operator} decimal`,
    ]))
      environment.registerOperator(`${operands}: ${result}`, (left, right) =>
        apply(Decimal.from(left), Decimal.from(right)),
      )
}
