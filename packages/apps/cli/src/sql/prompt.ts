import { createInterface } from 'node:readline/promises'
import { tokenize } from '@samsa/sql-client/engines'
import { messageOf } from '@samsa/stdx'
import type { Terminal } from '@samsa/terminal'
import { hintFor } from '../hints.ts'
import type { SqlSession } from './sql-session.ts'

const HELP = `A statement ends with a semicolon. Tab completes, Ctrl-C ends a query, and Ctrl-D exits.
  SHOW TOPICS;  SHOW STREAMS;  SHOW TABLES;  SHOW QUERIES;  SHOW FUNCTIONS;
  SELECT count(*) FROM topic;           what a topic has now
  SELECT * FROM stream EMIT CHANGES;    new rows as they come
  EXPLAIN id;                           the lag, the errors and the topology of a query
`
const COMPLETION_TIMEOUT_MS = 5000

/**
 * Reads statements until the input ends. The history is not saved, because a statement can have
 * the password of a connector.
 */
export async function prompt(terminal: Terminal, session: SqlSession): Promise<void> {
  const { interrupted } = terminal
  let script = ''
  let running: AbortController | undefined
  let isClosed = false
  const lines = createInterface({
    input: process.stdin,
    output: process.stderr,
    historySize: 1000,
    signal: interrupted,
    completer: (line) => complete(session, script, line).catch(() => [[], line]),
  })
  const ask = (): void => {
    lines.setPrompt(script === '' ? 'sql> ' : '  -> ')
    if (!isClosed) lines.prompt()
  }
  lines.on('close', () => (isClosed = true))
  lines.on('SIGINT', () => {
    if (running !== undefined) return running.abort()
    script = ''
    lines.write('', { ctrl: true, name: 'e' })
    lines.write('', { ctrl: true, name: 'u' })
    ask()
  })
  terminal.err(HELP)
  ask()
  for await (const line of lines) {
    const word = script === '' ? /^\s*(\w+)\s*;?\s*$/.exec(line)?.[1]?.toLowerCase() : undefined
    if (word === 'exit' || word === 'quit') break
    if (word === 'help') terminal.err(HELP)
    else script += `${line}\n`
    const tokens = tokenize(script)
    if (tokens.at(-1)?.text === ';') {
      running = new AbortController()
      const signal = AbortSignal.any([running.signal, interrupted])
      await session.run(script, signal).catch((error: unknown) => {
        if (!signal.aborted) terminal.err(errorText(error))
      })
      running = undefined
      script = ''
    } else if (script.trim() === '') script = ''
    ask()
  }
  lines.close()
}

function errorText(error: unknown): string {
  const hint = hintFor(error)
  return `${messageOf(error)}\n${hint === undefined ? '' : `  ${hint}\n`}`
}

/** Resolves to the candidates, and to the end of `line` that they replace. */
async function complete(
  session: SqlSession,
  script: string,
  line: string,
): Promise<[string[], string]> {
  const sql = script + line
  const server = await session.server()
  const { from, items } = await server.request<{ from: number; items: { label: string }[] }>(
    '/complete',
    { sql, offset: sql.length },
    AbortSignal.timeout(COMPLETION_TIMEOUT_MS),
  )
  return from < script.length ? [[], line] : [items.map(({ label }) => label), sql.slice(from)]
}
