import { readFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { textLine } from '@samsa/node-runtime'
import type { Terminal } from '@samsa/terminal'
import { POLL_MS, WorkerClient } from './connect-client.ts'
import type { ConnectOptions } from './connect-client.ts'

const DONE = { pause: 'Paused', stop: 'Stopped', resume: 'Resumed' }
const STOP_CHECKS = 120

/** `samsa connect pause`, `stop`, `resume` and `delete`. */
export async function change(
  terminal: Terminal,
  verb: keyof typeof DONE | 'delete',
  name: string,
  options: ConnectOptions,
): Promise<void> {
  const client = await WorkerClient.open(options)
  if (verb === 'delete') return await deleteConnector(terminal, client, name)
  await client.change(name, verb)
  await terminal.out(`${DONE[verb]} connector ${name}.\n`)
}

/** Also prints the warnings of the deletion, such as a replication slot that remains. */
export async function deleteConnector(
  terminal: Terminal,
  client: WorkerClient,
  name: string,
): Promise<void> {
  const warnings = async (): Promise<string[]> =>
    (await client.findDiagnostics(name)).flatMap(({ logs }) =>
      logs
        .filter(({ level }) => level === 'WARN' || level === 'ERROR')
        .map((line) => textLine({ ...line, logger: name })),
    )
  const before = new Set(await warnings())
  await client.delete(name)
  await terminal.out(`Deleted connector ${name}.\n`)
  // The connector is deleted, even if the worker does not respond again.
  for (const line of await warnings().catch(() => [])) if (!before.has(line)) terminal.err(line)
}

/** `samsa connect restart`. */
export async function restart(
  terminal: Terminal,
  name: string,
  options: ConnectOptions & { readonly task?: number; readonly failed?: boolean },
): Promise<void> {
  const { task, failed = false } = options
  const client = await WorkerClient.open(options)
  await client.restart(name, task ?? (failed ? 'failed' : 'all'))
  await terminal.out(
    `Restarted ${task === undefined ? (failed ? 'the failed parts of ' : '') : `task ${task} of `}connector ${name}.\n`,
  )
}

/** `samsa connect offsets`. */
export async function offsets(
  terminal: Terminal,
  name: string,
  options: ConnectOptions & { readonly set?: string; readonly reset?: boolean },
): Promise<void> {
  const client = await WorkerClient.open(options)
  const wanted = options.set === undefined ? undefined : readFileSync(options.set, 'utf8')
  if (wanted === undefined && options.reset !== true)
    return await terminal.out(`${await client.offsets(name)}\n`)
  await whileStopped(client, name, terminal.interrupted, async () => {
    terminal.err(`The offsets before the change: ${await client.offsets(name)}\n`)
    const { message } = await (wanted === undefined
      ? client.resetOffsets(name)
      : client.alterOffsets(name, wanted))
    await terminal.out(`${message}\n`)
  })
}

/** Stops a connector for `action`. It then gets its former state back, also after `signal`. */
export async function whileStopped(
  client: WorkerClient,
  name: string,
  signal: AbortSignal,
  action: () => Promise<void>,
): Promise<void> {
  const state = (await client.findStatus(name))?.connector.state
  signal.throwIfAborted()
  try {
    await client.change(name, 'stop')
    for (
      let check = 0;
      check < STOP_CHECKS && (await client.findStatus(name))?.tasks.length !== 0;
      check++
    )
      await setTimeout(POLL_MS, undefined, { signal })
    await action()
  } finally {
    if (state !== 'STOPPED') await client.change(name, state === 'PAUSED' ? 'pause' : 'resume')
  }
}
