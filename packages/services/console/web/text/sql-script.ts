// What the editor needs to know about a script. The server checks the statements itself.

const QUOTES_AND_COMMENTS = /'[^']*'|"[^"]*"|`[^`]*`|--.*|\/\*[^]*?\*\//g
const QUERY = /^\s*(SET\s*=\s*;\s*)*SELECT\b/i
const CHANGE = /(^|;)\s*(CREATE|ALTER|DROP|INSERT|TERMINATE|PAUSE|RESUME|SET|UNSET|ASSERT)\b/i
/** As Samsa's server and ksqlDB write it. */
const LINE_AND_COLUMN = /\bline:? (\d+)(?::|, col: )(\d+)/i
/** DuckDB quotes the line, or a part of it between dots, and puts a caret below. */
const QUOTED_LINE = /^(LINE (\d+): (?:\.\.\.)?)(.*?)(?:\.\.\.)?\n( *)\^/m

export const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``

/** The words of a script that decide how it is run. */
export function describeScript(script: string) {
  const bare = script.replace(QUOTES_AND_COMMENTS, ' ')
  const isQuery = QUERY.test(bare) && !CHANGE.test(bare.replace(QUERY, ''))
  return {
    kind: isQuery ? 'query' : CHANGE.test(bare) ? 'change' : 'read',
    isDestructive: /\b(DROP|TERMINATE|OR\s+REPLACE)\b/i.test(bare),
    /** It starts a query that goes on, which can begin at either end of its topics. */
    isContinuous: isQuery
      ? /\bEMIT\b/i.test(bare)
      : /\b(CREATE|INSERT)\b[^;]*\bSELECT\b/i.test(bare),
  } as const
}

/** The place in the script that an error names, if any. Both numbers start at 1. */
export function findErrorPlace(
  message: string,
  script: string,
): { line: number; column: number } | undefined {
  const [, prefix = '', number, excerpt = '', indent = ''] = QUOTED_LINE.exec(message) ?? []
  if (number !== undefined) {
    const start = script.split('\n')[Number(number) - 1]?.indexOf(excerpt) ?? -1
    const column = start + indent.length - prefix.length + 1
    return start < 0 ? undefined : { line: Number(number), column }
  }
  const [, line, column] = LINE_AND_COLUMN.exec(message) ?? []
  return line === undefined ? undefined : { line: Number(line), column: Number(column) }
}
