import { createToken, Lexer } from 'chevrotain'
import type { IToken, TokenType } from 'chevrotain'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { RESERVED_WORDS, UNRESERVED_WORDS } from './keywords.ts'

function category(name: string, label: string, categories: TokenType[] = []): TokenType {
  return createToken({ name, label, categories, pattern: Lexer.NA })
}

/** Every name matches all of these. They tell errors and completion what a name stands for. */
export const NAMES = {
  new: category('NewName', 'a name'),
  source: category('SourceName', 'the name of a stream or table'),
  column: category('ColumnName', 'a column'),
  expression: category('ExpressionName', 'an expression'),
  field: category('FieldName', 'a field'),
  function: category('FunctionName', 'the name of a function'),
  type: category('TypeName', 'a type'),
  property: category('PropertyName', 'a property'),
  query: category('QueryId', 'the id of a query'),
  topic: category('TopicName', 'a topic'),
}
const Name = category('Name', 'a name', Object.values(NAMES))

export const Text = createToken({
  name: 'Text',
  label: 'a string in single quotes',
  pattern: /'[^']*(?:''[^']*)*'/,
})
export const Numeral = createToken({
  name: 'Numeral',
  label: 'a number',
  pattern: /(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?![\w@])/,
})
export const QuotedName = createToken({
  name: 'QuotedName',
  pattern: /`[^`]*(?:``[^`]*)*`|"[^"]*(?:""[^"]*)*"/,
  categories: [Name],
})
export const Word = createToken({ name: 'Word', pattern: /\w[\w@]*/, categories: [Name] })
export const Variable = createToken({ name: 'Variable', pattern: /\$\{\w[\w@]*\}/ })
/** It takes the rest of the text, or each further `/*` would search all of that again. */
const Unclosed = createToken({ name: 'Unclosed', pattern: /(?:['"`]|\/\*)[^]*/ })
const Punctuation = createToken({ name: 'Punctuation', pattern: /->|=>|:=|<>|!=|<=|>=|\|\||[^]/ })

const SYMBOLS = '-> => := <> != <= >= || < > = + - * / % ( ) [ ] , . ;'.split(' ')

/** Keywords and symbols by their text. The lexer does not know them, which keeps it small. */
const FIXED = new Map<string, TokenType>([
  ...[...RESERVED_WORDS].map((word) => [word, category(word, word)] as const),
  ...[...UNRESERVED_WORDS].map((word) => [word, category(word, word, [Name])] as const),
  ...SYMBOLS.map((symbol) => [symbol, category(symbol, `'${symbol}'`)] as const),
])

const LEXED = [
  createToken({ name: 'Space', pattern: /\s+/, group: Lexer.SKIPPED }),
  createToken({ name: 'Comment', pattern: /--[^\r\n]*|\/\*[^]*?\*\//, group: 'comments' }),
  Text,
  Numeral,
  Word,
  QuotedName,
  Variable,
  Unclosed,
  Punctuation,
]
export const VOCABULARY = [...LEXED, Name, ...Object.values(NAMES), ...FIXED.values()]

/** Matches the next token, comment or space, as the lexer would. */
export const LEXEME = new RegExp(
  LEXED.map(({ PATTERN }) => (PATTERN as RegExp).source).join('|'),
  'y',
)

const lexer = new Lexer(LEXED, { positionTracking: 'onlyStart', safeMode: true })

/** Returns the token type of a keyword or a symbol. */
export function fixedToken(text: string): TokenType {
  const type = FIXED.get(text)
  if (type === undefined) throw new Error(`${text} is neither a keyword nor a symbol`)
  return type
}

export function isKeyword({ name }: TokenType): boolean {
  return RESERVED_WORDS.has(name) || UNRESERVED_WORDS.has(name)
}

/** Whether a token is one of these keywords or symbols. */
export function isToken(token: IToken | undefined, ...texts: string[]): boolean {
  return token !== undefined && texts.includes(token.tokenType.name)
}

export function isName(token: IToken | undefined): boolean {
  return token?.tokenType.CATEGORIES?.includes(Name) ?? false
}

export function positionOf(token: IToken): Position {
  return { line: token.startLine ?? 1, column: token.startColumn ?? 1 }
}

/** The offset after the last character of a token. */
export function endOf(token: IToken): number {
  return token.startOffset + token.image.length
}

/** Returns a string or a name without its quotes. A word stays as it was written. */
export function unquote({ image, tokenType }: IToken): string {
  if (tokenType !== Text && tokenType !== QuotedName) return image
  const quote = image.charAt(0)
  return image.slice(1, -1).replaceAll(quote + quote, quote)
}

/** Returns a name as it is compared: in upper case unless it has quotes. */
export function readName(token: IToken): string {
  const isQuoted = token.tokenType === QuotedName || token.tokenType === Text
  return isQuoted ? unquote(token) : token.image.toUpperCase()
}

/**
 * Splits SQL that begins at `start` of its script. Lines and columns are those in the script,
 * and offsets those in the text. Throws a SqlError for a quote or a comment that is not closed.
 */
export function tokenize(
  text: string,
  start: Position = { line: 1, column: 1 },
): { tokens: IToken[]; comments: IToken[] } {
  const { tokens, groups } = lexer.tokenize(text)
  for (const token of tokens) {
    const { line, column } = positionOf(token)
    token.startLine = line + start.line - 1
    if (line === 1) token.startColumn = column + start.column - 1
    if (token.tokenType === Unclosed) throw unclosedError(token)
    const mayBeFixed = token.tokenType === Word || token.tokenType === Punctuation
    const fixed = mayBeFixed ? FIXED.get(token.image.toUpperCase()) : undefined
    if (fixed?.tokenTypeIdx === undefined) continue
    token.tokenType = fixed
    token.tokenTypeIdx = fixed.tokenTypeIdx
  }
  return { tokens, comments: groups['comments'] ?? [] }
}

function unclosedError(token: IToken): SqlError {
  const at = positionOf(token)
  const quote = token.image.charAt(0)
  if (quote === '/') {
    return new SqlError('This comment is not closed.', { at, suggestion: 'End it with */.' })
  }
  return new SqlError(`This ${quote === "'" ? 'string' : 'name'} is not closed.`, {
    at,
    suggestion: `End it with ${quote}, and write ${quote}${quote} for a quote inside it.`,
  })
}
