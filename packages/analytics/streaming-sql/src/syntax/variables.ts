import { nearestName } from '@samsa/stdx'
import type { IToken } from 'chevrotain'
import { SqlError } from '../sql-error.ts'
import { endOf, isName, isToken, Numeral, positionOf, QuotedName } from './tokens.ts'
import { Text, tokenize, Variable } from './tokens.ts'

export interface Tokenized {
  readonly text: string
  readonly tokens: IToken[]
}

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
  const replaced: IToken[] = []
  let result = ''
  let copied = 0
  for (const token of tokens) {
    result += text.slice(copied, token.startOffset)
    copied = endOf(token)
    for (const part of expand(token, values)) {
      const { line, column } = positionOf(token)
      replaced.push({ ...part, startOffset: result.length, startLine: line, startColumn: column })
      result += part.image
    }
  }
  return { text: result, tokens: replaced }
}

function expand(token: IToken, values: ReadonlyMap<string, string>): IToken[] {
  if (token.tokenType === Variable) return expandVariable(token, values)
  if (token.tokenType !== Text && token.tokenType !== QuotedName) return [token]
  const quote = token.image.charAt(0)
  const image = token.image.replaceAll(/\$\$\{|\$\{(\w[\w@]*)\}/g, (written, name?: string) => {
    if (name === undefined) return '${'
    return values.get(name.toUpperCase())?.replaceAll(quote, quote + quote) ?? written
  })
  return [{ ...token, image }]
}

function expandVariable(token: IToken, values: ReadonlyMap<string, string>): IToken[] {
  const at = positionOf(token)
  const name = token.image.slice(2, -1)
  const value = values.get(name.toUpperCase())
  if (value === undefined) {
    const nearest = nearestName(name.toUpperCase(), values.keys())
    throw new SqlError(`The variable ${name} is not defined.`, {
      at,
      suggestion: nearest ? `Did you mean ${nearest}?` : `Run DEFINE ${name} = '...'; first.`,
    })
  }
  const { tokens, comments } = tokenize(value, at)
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
