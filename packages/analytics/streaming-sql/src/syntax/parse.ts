import { EOF } from 'chevrotain'
import type { IToken, TokenType } from 'chevrotain'
import { checkLimit } from '../limits.ts'
import { SqlError } from '../sql-error.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Expression } from './expression.ts'
import { StatementGrammar } from './grammar/statements.ts'
import { countTokens } from './split.ts'
import type { Piece } from './split.ts'
import type { Statement } from './statement.ts'
import { syntaxError } from './syntax-error.ts'
import type { Stop } from './syntax-error.ts'
import { tokenize } from './tokens.ts'
import { replaceVariables } from './variables.ts'
import type { Tokenized } from './variables.ts'

export interface ParseOptions {
  /** The types of CREATE TYPE. */
  readonly types?: ReadonlyMap<string, SqlType> | undefined
  /** The values of `${name}`. Without them nothing is replaced, not even `$${`. */
  readonly variables?: ReadonlyMap<string, string> | undefined
}

let shared: StatementGrammar | undefined

/** Parses one statement. Throws a SqlError with a position in the script and a suggestion. */
export function parseStatement(piece: Piece, options: ParseOptions = {}): Statement {
  return parse(piece, options, (grammar) => grammar.statement())
}

/** Parses an expression such as `price * 2`. Throws a SqlError. */
export function parseExpression(text: string, options: ParseOptions = {}): Expression {
  return parse({ text }, options, (grammar) => grammar.expression())
}

/** Parses a type such as `ARRAY<INT>`. Throws a SqlError. */
export function parseType(text: string, options: ParseOptions = {}): SqlType {
  return parse({ text }, options, (grammar) => grammar.type())
}

/** Returns the token types that can follow the start of a statement. None can if it is wrong. */
export function expectedAfter(tokens: IToken[], types: ParseOptions['types']): Set<TokenType> {
  const grammar = begin({ text: '', tokens }, types)
  try {
    grammar.statement()
  } catch (error) {
    if (!(error instanceof SqlError)) throw error
  }
  return triedAt(grammar, undefined)
}

function parse<Result>(
  { text, at = { line: 1, column: 1 } }: Piece,
  { types, variables }: ParseOptions,
  rule: (grammar: StatementGrammar) => Result,
): Result {
  checkLimit('tokens', countTokens(text), at)
  const written = { text, tokens: tokenize(text, at).tokens }
  const input = variables && text.includes('${') ? replaceVariables(written, variables) : written
  const grammar = begin(input, types)
  const result = rule(grammar)
  if (grammar.errors.length === 0) return result
  throw syntaxError(findStop(grammar, input.tokens), at)
}

function begin({ text, tokens }: Tokenized, types: ParseOptions['types']): StatementGrammar {
  shared ??= new StatementGrammar()
  shared.begin(text, tokens, types ?? new Map())
  return shared
}

function findStop(grammar: StatementGrammar, tokens: readonly IToken[]): Stop {
  const found = grammar.errors[0]?.token
  const index = found && found.tokenType !== EOF ? tokens.indexOf(found) : tokens.length
  const expectedBefore = index === 0 ? new Set<TokenType>() : triedAt(grammar, tokens[index - 1])
  return { tokens, index, expected: triedAt(grammar, tokens[index]), expectedBefore }
}

/** Without a token, it is about the end of the text. */
function triedAt({ tried }: StatementGrammar, token: IToken | undefined): Set<TokenType> {
  const key = token ?? [...tried.keys()].find(({ tokenType }) => tokenType === EOF)
  return new Set(key && tried.get(key)?.flat())
}
