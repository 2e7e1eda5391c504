// The tokens that the dialects of streaming SQL and DuckDB have in common.

export interface Token {
  readonly text: string
  readonly offset: number
}

/** A quote or a comment that is not closed takes the rest of the text. */
const TOKEN = new RegExp(
  [
    /--[^\r\n]*/,
    /\/\*[^]*?(?:\*\/|$)/,
    /[eE]'(?:[^'\\]|\\[^]|'')*'?/,
    /'[^']*(?:''[^']*)*'?/,
    /"[^"]*(?:""[^"]*)*"?/,
    /`[^`]*(?:``[^`]*)*`?/,
    /\$\$[^]*?(?:\$\$|$)/,
    /\$\{[\w@]+\}/,
    /[\p{L}\w][\p{L}\w@]*/u,
    /\S/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
)

/** Returns the words, strings, quoted names and symbols of a script, without its comments. */
export function tokenize(text: string): Token[] {
  return Array.from(text.matchAll(TOKEN), (match) => ({
    text: match[0],
    offset: match.index,
  })).filter((token) => !/^(?:--|\/\*)/.test(token.text))
}

/** Returns a string or a quoted name without its quotes, and any other token as it is. */
export function unquote(token: string): string {
  const [quote] = /^['"`]/.exec(token) ?? []
  return quote === undefined ? token : token.slice(1, -1).replaceAll(quote + quote, quote)
}
