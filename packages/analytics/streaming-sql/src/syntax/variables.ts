import { nearestName } from '@samsa/stdx'
import type { IToken } from 'chevrotain'
import { SqlError } from '../sql-error.ts'
import { endOf, isName, isToken, Numeral, positionOf, QuotedName } from './tokens.ts'
import { Text, tokenize, Variable } from './tokens.ts'

export interface Tokenized {
  readonly text: string
  readonly tokens: IToken[]
}

/** Variables that are defined by each other could otherwise fill the memory. */
const MAX_INSERTED_LENGTH = 1_000_000

/** Returns the value of a variable that a token uses. */
type Lookup = (name: string, token: IToken) => string | undefined

/**
 * Replaces each `${name}` in the tokens and in their text. Tokens keep their line and column.
 * A value becomes one name or one literal, or a part of one, so it cannot change what a statement
 * does. Inside quotes an unknown variable stays, because connectors use the same notation.
 */
export function replaceVariables(
  { text, tokens }: Tokenized,
  variables: ReadonlyMap<string, string>,
): Tokenized {
  const values = new Map([...variables].map(([name, value]) => [name.toUpperCase(), value]))
  let insertedLength = 0
  const lookUp: Lookup = (name, token) => {
    const value = values.get(name.toUpperCase())
    if (value === undefined && token.tokenType === Variable)
      throw unknown(name, token, values.keys())
    insertedLength += value?.length ?? 0
    if (insertedLength <= MAX_INSERTED_LENGTH) return value
    throw new SqlError(`The variables add more than ${MAX_INSERTED_LENGTH} characters.`, {
      at: positionOf(token),
      suggestion: 'Use shorter values.',
    })
  }
  const replaced: IToken[] = []
  let result = ''
  let copied = 0
  for (const token of tokens) {
    result += text.slice(copied, token.startOffset)
    copied = endOf(token)
    for (const part of expand(token, lookUp)) {
      const { line, column } = positionOf(token)
      replaced.push({ ...part, startOffset: result.length, startLine: line, startColumn: column })
      result += part.image
    }
  }
  return { text: result, tokens: replaced }
}

function unknown(name: string, token: IToken, known: Iterable<string>): SqlError {
  const nearest = nearestName(name.toUpperCase(), known)
  return new SqlError(`The variable ${name} is not defined.`, {
    at: positionOf(token),
    suggestion: nearest ? `Did you mean ${nearest}?` : `Run DEFINE ${name} = '...'; first.`,
  })
}

function expand(token: IToken, lookUp: Lookup): IToken[] {
  if (token.tokenType === Variable) return expandVariable(token, lookUp)
  if (token.tokenType !== Text && token.tokenType !== QuotedName) return [token]
  const quote = token.image.charAt(0)
  const image = token.image.replaceAll(/\$\$\{|\$\{(\w[\w@]*)\}/g, (written, name?: string) => {
    if (name === undefined) return '${'
    return lookUp(name, token)?.replaceAll(quote, quote + quote) ?? written
  })
  return [{ ...token, image }]
}

function expandVariable(token: IToken, lookUp: Lookup): IToken[] {
  const at = positionOf(token)
  const name = token.image.slice(2, -1)
  const { tokens, comments } = tokenize(lookUp(name, token) ?? '', at)
  if (comments.length === 0 && isNameOrLiteral(tokens)) return tokens
  throw new SqlError(`The value of the variable ${name} is neither a name nor a literal.`, {
    at,
    suggestion: `To use it as a string, write '${token.image}'.`,
  })
}

function isNameOrLiteral(tokens: readonly IToken[]): boolean {
  const [first, second] = tokens
  if (tokens.length === 2) return isToken(first, '-') && second?.tokenType === Numeral
  if (tokens.length !== 1) return false
  const isStringOrNumber = first?.tokenType === Text || first?.tokenType === Numeral
  return isStringOrNumber || isName(first) || isToken(first, 'TRUE', 'FALSE', 'NULL')
}
