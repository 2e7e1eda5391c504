// Starts a query as a Java application, or on the server of `samsa sql start`.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { join } from 'node:path'
import { bundle } from '../../../scripts/pack/bundle.ts'
import { streamsClassPath } from '../../../tests/harness/artifacts.ts'
import { mustRun, sleep, start } from '../../../tests/harness/children.ts'
import { freePort } from '../../../tests/harness/nodes.ts'
import { queries, script } from './workload.ts'

export interface Launch {
  readonly row: string
  /** The names of the run's group and topics contain it. */
  readonly id: string
  readonly input: string
  readonly output: string
  readonly bootstrap: string
  readonly stateDir: string
  /** Of Kafka Streams, as KEY=VALUE. */
  readonly settings: readonly string[]
  /** The command that pins the process to its core. */
  readonly prefix: readonly string[]
}

export type Side = (launch: Launch) => Promise<ChildProcessWithoutNullStreams>

function startProgram(command: readonly string[]): ChildProcessWithoutNullStreams {
  const child = start(command[0]!, command.slice(1))
  child.stdout.resume()
  return child
}

export async function javaSide(): Promise<Side> {
  const [jars, classes] = [await streamsClassPath(), join(import.meta.dirname, '../../.cache/java')]
  const source = join(import.meta.dirname, '../../java/SqlBench.java')
  await mustRun('javac', ['-proc:none', '-cp', jars, '-d', classes, source])
  return ({ row, id, input, output, bootstrap, stateDir, settings, prefix }) => {
    const own = [`bootstrap.servers=${bootstrap}`, `application.id=${id}`, `state.dir=${stateDir}`]
    const command = ['java', '-cp', `${classes}:${jars}`, 'SqlBench', row, input, output]
    return Promise.resolve(startProgram([...prefix, ...command, ...own, ...settings]))
  }
}

/** The program as users install it. From the sources, Node's type stripping would count as memory. */
export async function samsaSide(): Promise<Side> {
  const folder = join(import.meta.dirname, '../../../node_modules/.cache/streaming-sql-bench')
  await bundle('samsa', folder, '')
  return async ({ row, id, input, output, bootstrap, stateDir, settings, prefix }) => {
    const port = String(await freePort())
    const own = [`service.id=${id}`, `state.dir=${stateDir}`]
    const child = startProgram([
      ...prefix,
      ...[process.execPath, ...process.execArgv, join(folder, 'main.js')],
      ...['sql', 'start', '--port', port, '--bootstrap-server', bootstrap],
      ...['--override', ...own, ...settings.map((setting) => `streams.${setting}`)],
    ])
    const url = `http://127.0.0.1:${port}`
    while (child.exitCode === null && !(await fetch(`${url}/info`).catch(() => false)))
      await sleep(50)
    const response = await fetch(`${url}/ksql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ ksql: script(queries[row]!, input, output) }),
    })
    if (!response.ok) throw new Error(await response.text())
    return child
  }
}
