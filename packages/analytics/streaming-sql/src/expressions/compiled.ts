// What an expression compiles to, and the steps that all kinds of expression share.
import { messageOf } from '@samsa/stdx'
import type { Functions } from '../functions/definition.ts'
import { sizeInMemory } from '../row-size.ts'
import { LimitError, SqlError } from '../sql-error.ts'
import type { Expression, Located } from '../syntax/expression.ts'
import { keepConstant } from '../time-limit.ts'
import { converter, unchanged } from '../types/convert.ts'
import type { ConversionMode } from '../types/convert.ts'
import { printType } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'

export type Evaluate = (row: Row) => Value
export type Node<Kind extends Expression['kind']> = Extract<Expression, { kind: Kind }>

export interface Compiled {
  readonly type: SqlType
  /** Throws if it rejects a value of the row. */
  readonly evaluate: Evaluate
  /** The value, if it is the same for all rows. */
  readonly constant?: Value
}

export interface CompileOptions {
  /**
   * With this, a cast, a call that is an argument, or an item of a constructor that fails is
   * reported and becomes NULL, and the expression around it goes on. Without it, all of it fails.
   */
  readonly report?: ((error: unknown) => void) | undefined
  /** The properties of the query, such as `ksql.functions.collect_list.limit`. */
  readonly properties?: Readonly<Record<string, string>> | undefined
}

export interface Scope extends CompileOptions {
  readonly columns: readonly Field[]
  readonly functions: Functions
  /** Those of the enclosing lambdas. */
  readonly parameters: ReadonlyMap<string, Compiled>
  /** Only in a lambda. */
  readonly workLimit?: { count(operand: Compiled): Compiled }
  /** It is passed along so that the modules for the kinds of expression do not import it. */
  compile(node: Expression, scope: Scope): Compiled
}

export function constant(type: SqlType, value: Value): Compiled {
  return { type, evaluate: () => value, constant: value }
}

/** Computes an expression now if its operands are constants. A failure is left for the rows. */
export function fold(type: SqlType, operands: readonly Compiled[], evaluate: Evaluate): Compiled {
  if (operands.some((operand) => operand.constant === undefined)) return { type, evaluate }
  try {
    const value = evaluate([])
    keepConstant(sizeInMemory(value))
    return constant(type, value)
  } catch (error) {
    if (error instanceof LimitError) throw error
    return { type, evaluate }
  }
}

/** An operation that gives NULL for NULL. */
export function unary(type: SqlType, operand: Compiled, apply: (value: never) => Value): Compiled {
  const { evaluate } = operand
  return fold(type, [operand], (row) => {
    const value = evaluate(row)
    return value === null ? null : apply(value as never)
  })
}

/** An operation that gives `ifNull` when an operand is NULL. */
export function binary(
  type: SqlType,
  [left, right]: readonly [Compiled, Compiled],
  apply: (left: never, right: never) => Value,
  ifNull: Value = null,
): Compiled {
  const [readLeft, readRight, fixed] = [left.evaluate, right.evaluate, right.constant]
  if (fixed !== undefined && fixed !== null)
    return fold(type, [left], (row) => {
      const value = readLeft(row)
      return value === null ? ifNull : apply(value as never, fixed as never)
    })
  return fold(type, [left, right], (row) => {
    const first = readLeft(row)
    const second = readRight(row)
    return first === null || second === null ? ifNull : apply(first as never, second as never)
  })
}

/** Throws a SqlError if the mode has no such conversion. */
export function convertTo(
  type: SqlType,
  operand: Compiled,
  node: Located,
  mode: ConversionMode = 'implicit',
): Compiled {
  const convert = converter(operand.type, type, mode)
  if (convert === unchanged) return { ...operand, type }
  if (convert !== undefined) return unary(type, operand, convert)
  const [from, to] = [printType(operand.type), printType(type)]
  if (converter(operand.type, type, 'cast') === undefined)
    throw new SqlError(`${from} cannot be converted to ${to}.`, { at: node.at })
  const suggestion = `Write CAST(… AS ${to}).`
  throw new SqlError(`Expected ${to}, but this is ${from}.`, { at: node.at, suggestion })
}

/** Runs a step on constants, and turns its failure into an error of the statement. */
export function atPlanning<Result>({ at }: Located, step: () => Result): Result {
  try {
    return step()
  } catch (cause) {
    if (!(cause instanceof SqlError)) throw new SqlError(messageOf(cause), { at, cause })
    if (cause.at !== undefined) throw cause
    throw new SqlError(cause.problem, { at, suggestion: cause.suggestion, cause })
  }
}

/** Turns a failure of the operand into NULL, if the scope can report it. */
export function guard(operand: Compiled, { report }: Scope): Compiled {
  if (report === undefined || operand.constant !== undefined) return operand
  const { type, evaluate } = operand
  return {
    type,
    evaluate(row) {
      try {
        return evaluate(row)
      } catch (error) {
        report(error)
        return null
      }
    },
  }
}

/** A value that an enclosing expression sets before those that use it are evaluated. */
export class Variable implements Compiled {
  readonly type: SqlType
  value: Value = null
  readonly evaluate = (): Value => this.value

  constructor(type: SqlType) {
    this.type = type
  }
}

/** Lets an expression use an operand several times, which is evaluated only once. */
export function share(operand: Compiled, build: (shared: Compiled) => Compiled): Compiled {
  if (operand.constant !== undefined) return build(operand)
  const variable = new Variable(operand.type)
  const { type, evaluate } = build(variable)
  return {
    type,
    evaluate(row) {
      variable.value = operand.evaluate(row)
      return evaluate(row)
    },
  }
}
