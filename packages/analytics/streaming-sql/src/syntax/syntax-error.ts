// Explains why the parser has stopped at a token, and guesses what the user meant.
import { nearestName } from '@samsa/stdx'
import type { IToken, TokenType } from 'chevrotain'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { RESERVED_WORDS } from './keywords.ts'
import { endOf, fixedToken, isKeyword, isName, isToken, NAMES, Numeral } from './tokens.ts'
import { positionOf, QuotedName, Text, Variable, Word } from './tokens.ts'

/** Where the parser has stopped. */
export interface Stop {
  readonly tokens: readonly IToken[]
  /** That of the token that does not fit. At the end of the text it is the number of tokens. */
  readonly index: number
  /** What could have stood there, and in the place of the token before it. */
  readonly expected: ReadonlySet<TokenType>
  readonly expectedBefore: ReadonlySet<TokenType>
}

interface Scene extends Stop {
  readonly found: IToken
  readonly before: IToken | undefined
  readonly after: IToken | undefined
  readonly expects: (text: string) => boolean
}

const CLAUSES = ['FROM', 'JOIN', 'WINDOW', 'WHERE', 'GROUP', 'PARTITION', 'HAVING', 'ORDER', 'EMIT']
const STATEMENTS = ['SELECT', 'CREATE', 'INSERT', 'DROP', 'ALTER', 'SHOW', 'LIST', 'DESCRIBE']
  .concat(['EXPLAIN', 'PRINT', 'ASSERT', 'SET', 'UNSET', 'DEFINE', 'UNDEFINE', 'TERMINATE'])
  .concat(['PAUSE', 'RESUME'])
/** They can follow every operand, so naming them tells nothing. */
const OPERATORS = '+ - * / % || = <> != < <= > >= -> [ ( . AND OR NOT IS IN LIKE BETWEEN'.split(' ')
/** "An expression" stands for them. */
const OPERAND_STARTS = '+ - ( NOT CASE CAST ARRAY MAP STRUCT TRUE FALSE NULL Text Numeral'
  .split(' ')
  .concat(['MILLISECONDS', 'SECONDS', 'MINUTES', 'HOURS', 'DAYS', 'NewName', '*'])

/** What other dialects have, by the first token that does not fit here. */
const FOREIGN = new Map(
  Object.entries({
    DISTINCT: 'There is no DISTINCT. Use GROUP BY, COUNT_DISTINCT or COLLECT_SET.',
    UNION: 'There is no UNION. Use INSERT INTO ... SELECT to merge streams.',
    OVER: 'There is no OVER. Use WINDOW with GROUP BY.',
    UPDATE: 'There is no UPDATE. Use INSERT INTO with the key of the row.',
    USING: 'Write the condition of a join with ON.',
    OFFSET: 'There is no OFFSET. Use WHERE to leave out rows.',
    ':': 'Use CAST(value AS type) to convert, and := in MAP and STRUCT.',
  }),
)

export function syntaxError(stop: Stop, start: Position): SqlError {
  const { tokens, index, expected } = stop
  const found = tokens[index]
  const before = tokens[index - 1]
  const options = listExpected(expected)
  if (found === undefined) {
    const at = before ? positionAfter(before) : start
    return new SqlError('The statement is incomplete.', { at, suggestion: `Add ${options}.` })
  }
  const expects = (text: string): boolean => expected.has(fixedToken(text))
  const scene = { ...stop, found, before, after: tokens[index + 1], expects }
  // A keyword that is misspelt or out of place may have been read as an alias.
  const isAfterAlias = before !== undefined && stop.expectedBefore.has(fixedToken('AS'))
  for (const suspect of isAfterAlias ? [before, found] : [found]) {
    const suggestion = suggestKeyword(suspect, scene)
    if (suggestion !== undefined) return unexpected(suspect, suggestion)
  }
  const suggestion =
    suggestForeign(scene) ?? suggestQuotes(scene) ?? suggestOrder(scene) ?? suggestMark(scene)
  return unexpected(found, suggestion ?? `Expected ${options}.`)
}

function unexpected(token: IToken, suggestion: string): SqlError {
  return new SqlError(`Unexpected ${describe(token)}.`, { at: positionOf(token), suggestion })
}

function positionAfter(token: IToken): Position {
  const { line, column } = positionOf(token)
  return { line, column: column + (token.image.includes('\n') ? 0 : token.image.length) }
}

/** A string is not repeated, because it could be a password. */
function describe({ tokenType, image }: IToken): string {
  if (tokenType === Text) return 'string'
  const shown = image.length > 40 ? `${image.slice(0, 40)}...` : image
  return tokenType === QuotedName ? shown : `'${shown}'`
}

function listExpected(expected: ReadonlySet<TokenType>): string {
  const followsOperand = expected.has(fixedToken('||'))
  const hidden = [
    ...(followsOperand ? OPERATORS : []),
    ...(expected.has(NAMES.expression) ? OPERAND_STARTS : []),
    ...(expected.has(NAMES.type) ? ['ARRAY', 'MAP', 'STRUCT', 'DECIMAL'] : []),
  ]
  const shown = [...expected].filter(({ name }) => !hidden.includes(name))
  const labels = new Set(shown.map(({ LABEL, name }) => LABEL ?? name))
  if (followsOperand) labels.add('an operator')
  const all = [...labels]
  const last = all.pop() ?? 'the end of the statement'
  return all.length === 0 ? last : `${all.join(', ')} or ${last}`
}

function suggestKeyword(token: IToken, { expected, expects }: Scene): string | undefined {
  const lacksAs = isToken(token, 'SELECT') && expects('AS') && !expects('WHERE')
  if (lacksAs) return 'Write AS before it.'
  if (isToken(token, ...STATEMENTS) && expects(';')) {
    return 'Is a semicolon missing after the statement before it?'
  }
  if (!isName(token) || isToken(token, ...CLAUSES)) return undefined
  const keywords = [...expected].filter(isKeyword).map(({ name }) => name)
  const word = token.image.toUpperCase()
  const keyword = nearestName(word, keywords) ?? keywords.find((name) => isShuffled(word, name))
  return keyword === undefined || keyword === word ? undefined : `Did you mean ${keyword}?`
}

function isShuffled(word: string, keyword: string): boolean {
  const sorted = (text: string): string => text.split('').sort().join('')
  return word.length === keyword.length && sorted(word) === sorted(keyword)
}

function suggestForeign({ found, before, expects }: Scene): string | undefined {
  if (found.tokenType === Variable) return 'Variables are not replaced here.'
  if (isToken(found, '=') && isToken(before, '=')) return 'Compare with a single =.'
  if (isToken(found, 'SELECT') && isToken(before, '(')) return 'A subquery can only stand in FROM.'
  if (isToken(before, 'DECIMAL') && expects('(')) return 'Write for example DECIMAL(10, 2).'
  if (isToken(found, '.') && expects('->')) return 'Use -> for the field of a struct.'
  const word = (token: IToken | undefined): string => token?.image.toUpperCase() ?? ''
  const isWordBefore = before?.tokenType === Word
  return FOREIGN.get(word(found)) ?? (isWordBefore ? FOREIGN.get(word(before)) : undefined)
}

function suggestQuotes(scene: Scene): string | undefined {
  const { found, before, after, expected, expectedBefore } = scene
  if (isName(found) && expected.has(Text)) {
    const reason = found.tokenType === QuotedName ? 'These quotes are for names. ' : ''
    return `${reason}A string needs single quotes.`
  }
  if (/^[‘’“”]$/.test(found.image)) return "Use straight quotes: ' for strings, ` for names."
  const isInName = before !== undefined && isName(before) && endOf(before) === found.startOffset
  if (isInName && /^[^\s(),;]$/.test(found.image)) {
    const isTopic = expectedBefore.has(NAMES.topic) || expectedBefore.has(NAMES.property)
    return `A name with '${found.image}' needs ${isTopic ? 'single' : 'back'} quotes.`
  }
  const expectsName = Object.values(NAMES).some((type) => type !== NAMES.type && expected.has(type))
  if (!expectsName) return undefined
  if (found.tokenType === Text && !scene.expects(',')) {
    return 'Single quotes are for strings. A name needs back quotes, or none.'
  }
  const word = found.tokenType.name
  const isAliasOptional = scene.expects('AS')
  const hasClauseBody = isName(after) || isToken(after, 'BY')
  const startsClause = isToken(found, ...CLAUSES) && hasClauseBody && expected.has(NAMES.expression)
  const isUsedAsName = isAliasOptional ? isToken(after, ',', 'FROM') : !startsClause
  if (!RESERVED_WORDS.has(word) || !isUsedAsName) return undefined
  return `${word} is a reserved word. To use it as a name, write \`${word}\`.`
}

function suggestOrder({ found, tokens, index, expects }: Scene): string | undefined {
  const isInQuery = tokens.slice(0, index).some((token) => isToken(token, 'FROM'))
  if (isInQuery && expects(';') && isToken(found, ...CLAUSES)) {
    return (
      'The clauses of a query come once each, in this order: SELECT, FROM, JOIN, WINDOW, WHERE, ' +
      'GROUP BY, PARTITION BY, HAVING, ORDER BY, EMIT, LIMIT.'
    )
  }
  if (isToken(found, 'AS') && isToken(tokens[0], 'CREATE') && !isInQuery && expects(';')) {
    return 'With AS SELECT, leave out SOURCE and the list of columns.'
  }
  return undefined
}

function suggestMark({ found, before, expects }: Scene): string | undefined {
  if (isToken(before, ',') && isToken(found, ')', ']', '>', 'FROM', ';')) {
    return 'Remove the comma before it.'
  }

  const startsItem = isName(found) || found.tokenType === Text || found.tokenType === Numeral
  if (startsItem && expects(',')) return 'Is a comma missing before it?'
  if (isToken(found, ';', ...CLAUSES) && expects(')')) return "Is a ')' missing before it?"
  return undefined
}
