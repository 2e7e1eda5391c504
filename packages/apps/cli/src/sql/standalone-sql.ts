import { resolve } from 'node:path'
import { checkSqlService, startSqlService } from '@samsa/sql-server'
import type { SqlHost } from '@samsa/sql-server'
import { messageOf } from '@samsa/stdx'
import { CommandError, stopInOwnTime, untilInterrupted } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { reportVerdicts } from '../start-verdicts.ts'
import { serveStandalone } from '../standalone/serve-standalone.ts'
import type { StandaloneOptions } from '../standalone/service-file.ts'
import { userServiceHost } from '../standalone/user-service-host.ts'

/** `samsa sql start`: runs until SIGTERM or Ctrl-C. */
export async function startCommand(
  { interrupted }: Terminal,
  options: StandaloneOptions,
): Promise<void> {
  const host = await userServiceHost('sql', options, interrupted)
  // Each server of a machine needs its own directory.
  const start = (bound: Omit<SqlHost, 'stateDir'>) =>
    startSqlService({ ...bound, stateDir: resolve('samsa-sql', String(bound.address.port)) })
  await using server = await serveStandalone('sql', start, host)
  stopInOwnTime()
  host.logger.info('Streaming SQL is listening', { url: server.url })
  const failure = await Promise.race([untilInterrupted(interrupted), server.failed])
  if (!interrupted.aborted) throw new CommandError(`The server has stopped: ${messageOf(failure)}`)
}

/** `samsa sql start --check`. Returns the exit code. */
export async function checkCommand(
  terminal: Terminal,
  options: StandaloneOptions,
): Promise<number> {
  const host = await userServiceHost('sql', options, terminal.interrupted)
  return await reportVerdicts(terminal, await checkSqlService(host))
}
