import { rejectWith } from '@samsa/http'
// Splits a script of ksqlDB into statements and tokens. That is enough to know what a statement
// does, and which names it can refer to.

export interface Statement {
  /** The first word, in capitals. */
  readonly verb: string
  /**
   * Without spaces and comments. Words are in capitals, and quoted names and strings keep their
   * quotes.
   */
  readonly tokens: readonly string[]
  /**
   * With its semicolon. Comments are blanked, so the server cannot see their ends at other places
   * than the console does.
   */
  readonly text: string
  /** Where the text starts in the script. */
  readonly offset: number
}

const TOKEN =
  /--[^\r\n]*|\/\*.*?(?:\*\/|$)|'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|[\w@]+|[ \t\r\n]+|./gs
const GAP = /^(--|\/\*|[ \t\r\n])/
/** Such a statement has a record, or settings that can be secret. */
const HAS_PRIVATE_VALUES = ['VALUES', 'CONNECTOR', 'SET', 'SYSTEM', 'DEFINE']

/** Rejects text that ksqlDB could read differently. The last semicolon is optional. */
export function parseScript(script: string): Statement[] {
  const statements = split(script)
  if (statements.length === 0) rejectWith(400, 'There is no statement')
  for (const token of statements.flatMap(({ tokens }) => tokens)) {
    if (/^['"`]$/.test(token)) rejectWith(400, `A quote ${token} is not closed`)
    // ksqlDB reads some other letters as the Latin capitals that they resemble.
    if (/^[^ -~]/.test(token))
      rejectWith(400, `The character ${token} is only allowed within quotes`)
  }
  return statements
}

/** The script with only these statements, each at its line and column, as errors will name them. */
export function inPlace(script: string, statements: readonly Statement[]): string {
  let placed = ''
  for (const { text, offset } of statements)
    placed += blanked(script.slice(placed.length, offset)) + text
  return placed
}

const blanked = (text: string): string => text.replace(/[^\r\n]/g, ' ')

/** What the audit log keeps of a script, also of an invalid one. */
export function auditedText(script: string): string {
  const withoutValues = (text: string): string =>
    text.replace(TOKEN, (token) => (/^['"\d]/.test(token) ? '?' : token))
  return split(script)
    .map(({ verb, tokens, text: spaced }) => {
      const text = `${spaced.slice(0, -1).trim()};`
      if (tokens.includes("'")) return `${verb} …;`
      return HAS_PRIVATE_VALUES.some((word) => tokens.includes(word)) ? withoutValues(text) : text
    })
    .join(' ')
}

/** Every word, quoted name and string of a statement, without quotes. */
export function namesIn({ tokens }: Statement): string[] {
  return tokens.flatMap((token) => {
    const quote = /^['"`]/.exec(token)?.[0]
    if (quote !== undefined) return [token.slice(1, -1).replaceAll(quote + quote, quote)]
    return /^\w/.test(token) ? [token] : []
  })
}

function split(script: string): Statement[] {
  const groups: string[][] = [[]]
  for (const token of script.match(TOKEN) ?? []) {
    if (token === ';') groups.push([])
    else groups.at(-1)?.push(/^(--|\/\*)/.test(token) ? blanked(token) : token)
  }
  let end = 0
  return groups.flatMap((all) => {
    const text = `${all.join('')};`
    end += text.length
    const tokens = all
      .filter((token) => !GAP.test(token))
      .map((token) => (/^\w/.test(token) ? token.toUpperCase() : token))
    return tokens[0] === undefined
      ? []
      : [{ verb: tokens[0], tokens, text, offset: end - text.length }]
  })
}
