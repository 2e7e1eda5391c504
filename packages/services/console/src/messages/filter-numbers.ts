// CEL has no decimals, and no arithmetic on numbers of different types. A filter has both, since
// nobody who reads `"total": 250` knows its type.
import type { ASTNode, Environment } from '@marcbachmann/cel-js'
import { Decimal } from '@samsa/values/decimal'

type Operators<Operand, Result> = Record<string, (left: Operand, right: Operand) => Result>

/** Within this, an operation takes microseconds. */
const LIMIT = { maxDigits: 1000 }
/** The digits that a quotient gets beyond those of its dividend, as in IEEE 754's decimal128. */
const QUOTIENT_DIGITS = 34

const ON_DOUBLES: Operators<number, number> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
}
const ON_DECIMALS: Operators<Decimal, Decimal> = {
  '+': (left, right) => left.add(right),
  '-': (left, right) => left.subtract(right),
  '*': (left, right) => checkScale(left.multiply(right)),
  '/': (left, right) =>
    checkScale(
      left.divide(right, left.scale - right.scale + right.precision + QUOTIENT_DIGITS, 'down'),
    ),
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
    environment.registerFunction(`decimal(${type}): decimal`, (value) => toDecimal(value))
  return environment
    .registerOperator('double % double', (left: number, right: number) => left % right)
    .registerOperator('-decimal', (value: Decimal) => value.negate())
    .registerFunction('double(decimal): double', (value: Decimal) => value.toNumber())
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

function isRounded(number: string): boolean {
  const exact = tryDecimal(number)
  const rounded = tryDecimal(String(Number(number)))
  return exact !== undefined && rounded !== undefined && exact.compare(rounded) !== 0
}

export function tryDecimal(text: string): Decimal | undefined {
  return Decimal.tryParse(text, LIMIT)
}

/** A double counts as the digits with which it is written: 0.1 is a tenth. Throws a RangeError. */
function toDecimal(value: unknown): Decimal {
  return value instanceof Decimal ? value : Decimal.parse(String(value), LIMIT)
}

function checkScale(value: Decimal): Decimal {
  if (Math.abs(value.scale) <= LIMIT.maxDigits) return value
  throw new RangeError('The decimal has too many digits')
}

function isDecimal(value: unknown): boolean {
  return value instanceof Decimal
}

function isEqual(left: unknown, right: unknown): boolean {
  if (!isDecimal(left) && !isDecimal(right)) return left === right
  const [first, second] = [left, right].map((value) =>
    value instanceof Decimal ? value : tryDecimal(String(value)),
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
        apply(toDecimal(left), toDecimal(right)),
      )
}
