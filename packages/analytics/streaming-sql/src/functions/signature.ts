import { TypeReader } from '../types/type-pattern.ts'
import type { TypePattern } from '../types/type-pattern.ts'

export interface Parameter {
  readonly name: string
  /** For a lambda, the type of its result. */
  readonly type: TypePattern
  /** The types that a lambda gets. Other parameters have none. */
  readonly inputs?: readonly TypePattern[]
  readonly acceptsNull: boolean
  /** It stands for any number of arguments, or none. */
  readonly isVariadic: boolean
}

export interface Signature {
  readonly text: string
  readonly parameters: readonly Parameter[]
  readonly result: TypePattern
}

/** Reads a signature as `definition.ts` describes it. Throws a SyntaxError for any other text. */
export function parseSignature(text: string): Signature {
  const reader = new TypeReader(text)
  reader.expect('(')
  const parameters = reader.list(() => readParameter(reader), ')')
  reader.expect('->')
  const result = reader.type()
  reader.expectEnd()
  if (parameters.filter((parameter) => parameter.isVariadic).length > 1)
    throw new SyntaxError(`Only one parameter can have '...' in "${text}".`)
  return { text, parameters, result }
}

function readParameter(reader: TypeReader): Parameter {
  const isVariadic = reader.accept('...')
  const name = reader.name().toLowerCase()
  const inputs = reader.accept('(') ? reader.list(() => reader.type(), ')') : undefined
  if (inputs) reader.expect('=>')
  const type = reader.type()
  return { name, type, ...(inputs && { inputs }), acceptsNull: reader.accept('?'), isVariadic }
}

/** Returns the parameter for each of `count` arguments, or undefined if the count is wrong. */
export function spreadParameters({ parameters }: Signature, count: number) {
  const repeats = count - parameters.length + 1
  if (repeats < 0) return undefined
  const spread = parameters.flatMap((parameter) =>
    parameter.isVariadic ? Array.from({ length: repeats }, () => parameter) : parameter,
  )
  return spread.length === count ? spread : undefined
}
