import { BUILT_IN_FUNCTIONS } from '../../functions/built-in.ts'
import { parseExpression } from '../../syntax/parse.ts'
import { printType } from '../../types/sql-type.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { textPrinter } from '../../types/text.ts'
import { readType } from '../../types/type-pattern.ts'
import type { Value } from '../../types/value.ts'
import { compileExpression } from '../compile.ts'

/** Reads columns such as `a INT, b STRING`. */
export function columnsOf(text: string): readonly Field[] {
  return (readType(`STRUCT<${text}>`) as SqlType & { kind: 'STRUCT' }).fields
}

/** Such as `DECIMAL(3, 2) 1.50`. */
export function printTyped(type: SqlType, value: Value): string {
  return `${printType(type)} ${value === null ? null : textPrinter(type)(value)}`
}

/** Returns the type and the value of an expression without columns. */
export function evaluateText(text: string, functions = BUILT_IN_FUNCTIONS): string {
  const { type, evaluate } = compileExpression(parseExpression(text), [], functions)
  return printTyped(type, evaluate([]))
}
