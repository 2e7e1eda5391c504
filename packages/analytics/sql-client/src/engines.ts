// Which engine takes a statement, for `samsa sql` and the console. It also runs in a browser.
import { tokenize, unquote } from './tokens.ts'

export { tokenize, unquote }

export type Engine = 'streaming' | 'duckdb'

/** They are only called if the text of a statement does not decide. */
export interface Names {
  /** The streams and tables of streaming SQL; none without a server. */
  sources(): Promise<readonly { readonly name: string; readonly type: string }[]>
  topics(): Promise<readonly string[]>
}

export interface ScriptStatement {
  /** From its first token to its semicolon, or to its last token if it has none. */
  readonly text: string
  /** Where it starts in the script. */
  readonly offset: number
}

/** Streaming SQL has no statement that begins so. DuckDB runs the first ones, and rejects the rest. */
const DUCKDB_WORDS = new Set([
  ...'( FROM WITH VALUES TABLE SUMMARIZE PIVOT UNPIVOT ANALYZE'.split(' '),
  ...'DELETE UPDATE COPY ATTACH CALL PRAGMA INSTALL LOAD'.split(' '),
])
const NAME = /^[\p{L}\w"`$]/u

/** Splits a script at its semicolons. It accepts both dialects, and every mistake. */
export function splitScript(script: string): ScriptStatement[] {
  const statements: ScriptStatement[] = []
  const tokens = tokenize(script)
  let start: number | undefined
  for (const [index, { text, offset }] of tokens.entries()) {
    if (text === ';' && start === undefined) continue
    start ??= offset
    if (text !== ';' && index < tokens.length - 1) continue
    statements.push({ text: script.slice(start, offset + text.length), offset: start })
    start = undefined
  }
  return statements
}

/**
 * Streaming SQL takes every query with EMIT, and every statement that is no query. For a SELECT
 * without EMIT the first name after FROM decides: a table of streaming SQL, or else a topic, which
 * DuckDB reads, or else a stream. So a new stream never changes a query of its topic.
 */
export async function chooseEngine(statement: string, names: Names): Promise<Engine> {
  const tokens = tokenize(statement).flatMap(({ text }) => (text === ';' ? [] : text))
  return (await isStreaming(tokens, names)) ? 'streaming' : 'duckdb'
}

/** Returns the first name after the FROM of a query, without its quotes. */
export function firstSource(query: string): string {
  const tokens = tokenize(query).map(({ text }) => text)
  return unquote(tokens[afterFrom(tokens.map((token) => token.toUpperCase()))] ?? '')
}

async function isStreaming(tokens: readonly string[], names: Names): Promise<boolean> {
  const words = tokens.map((token) => token.toUpperCase())
  const [first = '', second = ''] = words
  if (words.some((word, at) => word === 'EMIT' && /^(CHANGES|FINAL)$/.test(words[at + 1] ?? '')))
    return true
  if (first === 'SELECT') return await readsSource(tokens.slice(afterFrom(words)), names)
  if (first === 'EXPLAIN') return await isStreaming(tokens.slice(1), names)
  // Both engines have these.
  if (/^SHOW (TABLES|TOPICS)$/.test(words.join(' '))) return (await names.sources()).length > 0
  if (first !== 'DESCRIBE' && first !== 'DESC') return !DUCKDB_WORDS.has(first)
  const isQuery = second === 'SELECT' || DUCKDB_WORDS.has(second)
  if (isQuery || words[2] === '.') return false
  if (words.length !== 2 || /^(STREAMS|TABLES|[`$].*)$/.test(second)) return true
  return (await findSource(tokens[1] ?? '', names)) !== undefined
}

/** The index of the token after the query's own FROM, or the end. */
function afterFrom(words: readonly string[]): number {
  let depth = 0
  for (const [at, word] of words.entries()) {
    depth += Number(word === '(') - Number(word === ')')
    const isClause = depth === 0 && words[at - 1] !== 'DISTINCT'
    if (word === 'FROM' && isClause) return at + 1
  }
  return words.length
}

async function readsSource([name = '', next]: readonly string[], names: Names): Promise<boolean> {
  // A file, a subquery, an Iceberg table or a function.
  if (!NAME.test(name) || /^[.(]$/.test(next ?? '')) return false
  // DuckDB has neither back quotes nor variables.
  if (/^[`$]/.test(name)) return true
  const source = await findSource(name, names)
  if (source === undefined) return false
  return source.type === 'TABLE' || !(await names.topics()).includes(unquote(name))
}

async function findSource(token: string, names: Names) {
  const name = token.startsWith('"') ? unquote(token) : token.toUpperCase()
  return (await names.sources()).find((source) => source.name === name)
}
