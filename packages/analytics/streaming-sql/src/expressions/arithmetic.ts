import type { Decimal } from '@samsa/values/decimal'
import { SqlError } from '../sql-error.ts'
import type { ArithmeticOperator, Expression } from '../syntax/expression.ts'
import { asDecimalType, commonType, isNumeric } from '../types/convert.ts'
import type { DecimalType } from '../types/convert.ts'
import {
  addLongs,
  divideLongs,
  multiplyLongs,
  remainderOfLongs,
  subtractLongs,
} from '../types/long.ts'
import { printType } from '../types/sql-type.ts'
import type { Long } from '../types/value.ts'
import { binary, convertTo, fold, unary } from './compiled.ts'
import type { Compiled, Node, Scope } from './compiled.ts'

type Operations<Operand> = Record<ArithmeticOperator, (left: Operand, right: Operand) => Operand>

/** Each product adds digits, so nested ones would otherwise have no limit. */
const MAX_PRECISION = 1000

const ON_INTEGERS: Operations<number> = {
  '+': (left, right) => (left + right) | 0,
  '-': (left, right) => (left - right) | 0,
  '*': Math.imul,
  '/': (left, right) => (divideLongs(left, right) as number) | 0,
  '%': (left, right) => remainderOfLongs(left, right) as number,
}

const ON_LONGS: Operations<Long> = {
  '+': addLongs,
  '-': subtractLongs,
  '*': multiplyLongs,
  '/': divideLongs,
  '%': remainderOfLongs,
}

const ON_DOUBLES: Operations<number> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / right,
  '%': (left, right) => left % right,
}

const onDecimals = (scale: number): Operations<Decimal> => ({
  '+': (left, right) => left.add(right),
  '-': (left, right) => left.subtract(right),
  '*': (left, right) => left.multiply(right),
  '/': (left, right) => left.divide(right, scale),
  '%': (left, right) => left.remainder(right),
})

export function compileArithmetic(node: Node<'arithmetic'>, scope: Scope): Compiled {
  const { operator, at } = node
  const [left, right] = [compileOperand(node.left, scope), compileOperand(node.right, scope)]
  const areStrings = left.type.kind === 'STRING' && right.type.kind === 'STRING'
  if (areStrings && operator === '+') return binary(left.type, [left, right], ON_DOUBLES['+'])
  if (!isNumeric(left.type) || !isNumeric(right.type)) {
    const found = `${printType(left.type)} and ${printType(right.type)}`
    const suggestion = 'Convert a value with CAST, or join strings with ||.'
    throw new SqlError(`${operator} needs two numbers, but has ${found}.`, { at, suggestion })
  }
  const type = commonType(left.type, right.type)!
  if (type.kind === 'DECIMAL') return compileDecimals(node, left, right)
  const onIntegers = type.kind === 'INTEGER' ? ON_INTEGERS : ON_LONGS
  const operations = type.kind === 'DOUBLE' ? ON_DOUBLES : onIntegers
  const operands = [convertTo(type, left, node), convertTo(type, right, node)] as const
  return binary(type, operands, operations[operator])
}

/** As in ksqlDB, arithmetic on NULL in a lambda makes the whole call fail. */
function compileOperand(node: Expression, scope: Scope): Compiled {
  const operand = scope.compile(node, scope)
  if (scope.parameters.size === 0 || !isNumeric(operand.type)) return operand
  return fold(operand.type, [operand], (row) => {
    const value = operand.evaluate(row)
    if (value !== null) return value
    throw new RangeError('A lambda has calculated with NULL. Test for it with CASE or COALESCE.')
  })
}

function compileDecimals(node: Node<'arithmetic'>, left: Compiled, right: Compiled): Compiled {
  const [leftType, rightType] = [asDecimalType(left.type), asDecimalType(right.type)]
  const [whole, scale] = resultDigits(node.operator, leftType, rightType)
  if (whole + scale > MAX_PRECISION)
    throw new SqlError(`The result would have more than ${MAX_PRECISION} digits.`, {
      at: node.at,
      suggestion: 'Cast an operand to a shorter DECIMAL.',
    })
  return binary(
    { kind: 'DECIMAL', precision: whole + scale, scale },
    [convertTo(leftType, left, node), convertTo(rightType, right, node)],
    onDecimals(scale)[node.operator],
  )
}

/** The digits before and after the point. They are enough for every result but a quotient's. */
function resultDigits(
  operator: ArithmeticOperator,
  left: DecimalType,
  right: DecimalType,
): [whole: number, scale: number] {
  const [leftWhole, rightWhole] = [left.precision - left.scale, right.precision - right.scale]
  switch (operator) {
    case '+':
    case '-':
      return [Math.max(leftWhole, rightWhole) + 1, Math.max(left.scale, right.scale)]
    case '*':
      return [leftWhole + rightWhole + 1, left.scale + right.scale]
    case '/':
      return [leftWhole + right.scale, Math.max(6, left.scale + right.precision + 1)]
    case '%':
      return [Math.min(leftWhole, rightWhole), Math.max(left.scale, right.scale)]
  }
}

export function compileSign(node: Node<'sign'>, scope: Scope): Compiled {
  const operand = scope.compile(node.operand, scope)
  const { type } = operand
  if (!isNumeric(type))
    throw new SqlError(`A sign needs a number, but has ${printType(type)}.`, { at: node.at })
  if (node.operator === '+') return operand
  if (type.kind === 'DECIMAL') return unary(type, operand, (value: Decimal) => value.negate())
  if (type.kind === 'BIGINT') return unary(type, operand, (value: Long) => subtractLongs(0, value))
  if (type.kind === 'INTEGER') return unary(type, operand, (value: number) => -value | 0)
  return unary(type, operand, (value: number) => -value)
}
