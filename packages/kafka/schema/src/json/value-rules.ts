// The compatibility of limits, strings, numbers and enums.
import { Decimal } from '@samsa/values/decimal'
import type { JsonNode, JsonNumber } from '@samsa/values/json'
import { printJson, sortedJson } from '../json-text.ts'
import { problem } from './problem.ts'
import type { Problem } from './problem.ts'
import type { NumberShape, StringShape } from './shape.ts'

/** `maxLength` becomes `MAX_LENGTH`. */
export const constantCase = (keyword: string): string =>
  keyword.replace(/[A-Z]/g, '_$&').toUpperCase()

export function* limitProblems(
  reader: ReadonlyMap<string, number>,
  writer: ReadonlyMap<string, number>,
): Generator<Problem> {
  for (const [keyword, limit] of reader) {
    const written = writer.get(keyword)
    const isUpper = /max/i.test(keyword)
    if (written === undefined)
      yield problem(
        `${constantCase(keyword)}_ADDED`,
        `/${keyword}`,
        `has the limit ${limit}, and the other has none`,
      )
    else if (isUpper ? limit < written : limit > written)
      yield problem(
        `${constantCase(keyword)}_${isUpper ? 'DECREASED' : 'INCREASED'}`,
        `/${keyword}`,
        `has the limit ${limit}, which is stricter than ${written}`,
      )
  }
}

export function* stringProblems(reader: StringShape, writer: StringShape): Generator<Problem> {
  yield* limitProblems(reader.limits, writer.limits)
  if (reader.pattern === undefined || reader.pattern === writer.pattern) return
  yield problem(
    writer.pattern === undefined ? 'PATTERN_ADDED' : 'PATTERN_CHANGED',
    '/pattern',
    `requires the pattern ${reader.pattern}`,
  )
}

export function* numberProblems(reader: NumberShape, writer: NumberShape): Generator<Problem> {
  yield* limitProblems(reader.limits, writer.limits)
  const [step, written] = [reader.multipleOf, writer.multipleOf]
  const isImplied =
    step === undefined ||
    step.text === written?.text ||
    (written !== undefined && isMultipleOf(written, step))
  if (!isImplied) {
    const change =
      written === undefined ? 'ADDED' : isMultipleOf(step, written) ? 'EXPANDED' : 'CHANGED'
    yield problem(`MULTIPLE_OF_${change}`, '/multipleOf', `allows only multiples of ${step.text}`)
  }
  if (reader.integer && !writer.integer)
    yield problem('TYPE_NARROWED', '', 'allows only integers, and the other allows fractions')
}

export function* enumProblems(
  keyword: string,
  reader: readonly JsonNode[],
  writer: readonly JsonNode[],
): Generator<Problem> {
  const texts = (values: readonly JsonNode[]): Set<string> =>
    new Set(values.map((value) => printJson(sortedJson(value))))
  const [allowed, written] = [texts(reader), texts(writer)]
  const missing = [...written.difference(allowed)]
  if (missing.length === 0) return
  yield problem(
    allowed.isSubsetOf(written) ? 'ENUM_ARRAY_NARROWED' : 'ENUM_ARRAY_CHANGED',
    `/${keyword}`,
    `does not allow ${missing.join(', ')}`,
  )
}

/** Decides in decimal arithmetic, where 0.3 is a multiple of 0.1. */
function isMultipleOf(number: JsonNumber, step: JsonNumber): boolean {
  const divisor = Decimal.parse(step.text)
  return divisor.sign !== 0 && Decimal.parse(number.text).remainder(divisor).sign === 0
}
