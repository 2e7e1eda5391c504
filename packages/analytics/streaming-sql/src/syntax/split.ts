// A script can have millions of tokens, so it is cut into statements without making them.
import type { Position } from '../sql-error.ts'
import { LEXEME, tokenize } from './tokens.ts'

/** The text of one statement, and where it begins in its script. */
export interface Piece {
  readonly text: string
  readonly at?: Position
}

const BLANK = /\s|--|\/\*/y

/**
 * Cuts a script at its semicolons. Each piece reaches from its first token to its semicolon, which
 * the last may lack. Throws a SqlError only for a quote or a comment that is not closed.
 */
export function splitStatements(script: string): Required<Piece>[] {
  const pieces: Required<Piece>[] = []
  const positionAt = positions(script)
  let [first, end] = [-1, 0]
  const cut = (): void => {
    const text = first < 0 ? ';' : script.slice(first, end)
    if (text !== ';') pieces.push({ text, at: positionAt(first) })
    first = -1
  }
  for (let start = 0, next; start < script.length; start = next) {
    next = endOfMatch(LEXEME, script, start)
    // What is not closed takes the rest of the script, and the lexer has the error for it.
    if (next === script.length) tokenize(script.slice(start), positions(script)(start))
    if (endOfMatch(BLANK, script, start) > 0) continue
    if (first < 0) first = start
    end = next
    if (script[start] === ';') cut()
  }
  cut()
  return pieces
}

/** Comments count too. */
export function countTokens(text: string): number {
  let count = 0
  for (let start = 0; start < text.length; start = endOfMatch(LEXEME, text, start))
    if (text[start]?.trim() !== '') count++
  return count
}

/** 0 if the sticky pattern does not match there. */
function endOfMatch(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start
  return pattern.test(text) ? pattern.lastIndex : 0
}

/** Returns a function for offsets in ascending order. */
function positions(script: string): (offset: number) => Position {
  let [line, lineStart, seen] = [1, 0, 0]
  return (offset) => {
    for (; seen < offset; seen++) {
      const endsLine = script[seen] === '\n' || (script[seen] === '\r' && script[seen + 1] !== '\n')
      if (endsLine) [line, lineStart] = [line + 1, seen + 1]
    }
    return { line, column: offset - lineStart + 1 }
  }
}
