import { EOF } from 'chevrotain'
import type { IToken, TokenType } from 'chevrotain'
import { checkLimit } from '../limits.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Expression } from './expression.ts'
import { StatementGrammar } from './grammar/statements.ts'
import type { Statement } from './statement.ts'
import { syntaxError } from './syntax-error.ts'
import type { Stop } from './syntax-error.ts'
import { endOf, isToken, positionOf, tokenize } from './tokens.ts'
import { replaceVariables } from './variables.ts'
import type { Tokenized } from './variables.ts'

/** The text of one statement, and where it begins in its script. */
export interface Piece {
  readonly text: string
  readonly at?: Position
}

export interface ParseOptions {
  /** The types of CREATE TYPE. */
  readonly types?: ReadonlyMap<string, SqlType> | undefined
  /** The values of `${name}`. Without them nothing is replaced, not even `$${`. */
  readonly variables?: ReadonlyMap<string, string> | undefined
}

let shared: StatementGrammar | undefined

/**
 * Cuts a script at its semicolons. Each piece reaches from its first token to its semicolon, which
 * the last may lack. Throws a SqlError only for a quote or a comment that is not closed.
 */
export function splitStatements(script: string): Required<Piece>[] {
  const { tokens } = tokenize(script)
  const pieces: Required<Piece>[] = []
  let first: IToken | undefined
  for (const token of tokens) {
    first ??= token
    if (!isToken(token, ';') && token !== tokens.at(-1)) continue
    const text = script.slice(first.startOffset, endOf(token))
    if (text !== ';') pieces.push({ text, at: positionOf(first) })
    first = undefined
  }
  return pieces
}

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
  const written = { text, tokens: tokenize(text, at).tokens }
  checkLimit('tokens', written.tokens.length, at)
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
