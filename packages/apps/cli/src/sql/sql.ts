import { readFileSync } from 'node:fs'
import { text as readAll } from 'node:stream/consumers'
import type { Engine } from '@samsa/sql-client/engines'
import { listed } from '@samsa/stdx'
import { codeAfter, CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { withCluster } from '../connection.ts'
import type { SqlOptions } from './command-line.ts'
import { SqlSession } from './sql-session.ts'

/** Returns the exit code. `givenFor` lists the given options that only one engine has. */
export async function sqlCommand(
  terminal: Terminal,
  statements: string | undefined,
  options: SqlOptions,
  givenFor: (engine: Engine) => string[],
): Promise<number> {
  const script = await readScript(terminal, statements, options)
  const { interrupted } = terminal
  return await withCluster(options, async (cluster) => {
    const session = new SqlSession(terminal, cluster, options)
    try {
      if (script === undefined) await (await import('./prompt.ts')).prompt(terminal, session)
      else await session.run(script, interrupted)
    } catch (error) {
      if (error !== interrupted.reason) throw error
    }
    const idle = (['streaming', 'duckdb'] as const).filter((name) => !session.engines.has(name))
    const unused = idle.flatMap(givenFor).filter((option) => option !== '--url')
    if (script !== undefined && unused.length > 0)
      terminal.err(
        `Warning: ${listed(unused)} had no effect: the other engine ran the statements\n`,
      )
    return codeAfter(interrupted)
  })
}

/** Resolves to undefined if a person is going to type. */
async function readScript(
  terminal: Terminal,
  statements: string | undefined,
  { file }: SqlOptions,
): Promise<string | undefined> {
  if (file !== undefined && statements !== undefined)
    throw new CommandError('Give either statements or --file')
  if (file !== undefined) return readFileSync(file, 'utf8')
  if (statements === undefined && terminal.isTty?.stdin === true) return undefined
  return (statements ?? '-') === '-' ? await readAll(terminal.stdin) : statements
}
