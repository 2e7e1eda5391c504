// npm run bench [-- RUN…] [--again]  measures the runs that results.md lacks for this commit, and
//                                    publishes each when it ends. After Ctrl-C it continues there.
// npm run bench -- --status          names those runs, and how long they take
// npm run bench -- --smoke [RUN…]    runs their small forms, and publishes nothing
// npm run bench -- --refresh         updates the charts, the quoted figures and the marks of age
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { sumOf } from '@samsa/stdx'
import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { sleep } from '../../tests/harness/children.ts'
import { drawCharts } from './charts.ts'
import {
  describeStatus,
  hasChanges,
  isCurrent,
  measuredCommit,
  publish,
  readResults,
} from './publication.ts'
import { readQuotingPages, withFigures } from './quotes.ts'
import { isDue, withOutput } from './results.ts'
import type { Section } from './results.ts'
import { RUNS } from './runs.ts'
import type { Run } from './runs.ts'

const MAX_BUSY_CORES = 0.2
const QUIET_ATTEMPTS = 30

const flag = { type: 'boolean', default: false } as const
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { status: flag, smoke: flag, again: flag, refresh: flag },
})
const stopped = new AbortController()
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopped.abort())

const unknown = positionals.filter((name) => !RUNS.some((run) => run.name === name))
if (unknown.length > 0) {
  const names = RUNS.map(({ name }) => name).join(', ')
  console.error(`There is no run ${unknown.join(', ')}. The runs are: ${names}`)
  process.exitCode = 2
} else if (values.status) console.log(describeStatus())
else if (values.refresh) publish(readResults())
else process.exitCode = await runAll()

/** A run that fails publishes nothing, and does not stop the others. */
async function runAll(): Promise<number> {
  const [sections, commit] = [readResults(), measuredCommit()]
  const chosen = RUNS.filter(({ name }) => positionals.length === 0 || positionals.includes(name))
  const failed: string[] = []
  for (const run of chosen) {
    if (!values.smoke && !values.again && !isDue(run, sections, isCurrent)) continue
    console.log(`\n== ${run.name}`)
    const startMs = performance.now()
    try {
      await (values.smoke ? rehearse(run, commit) : measure(run, commit))
      console.log(`== ${run.name} took ${((performance.now() - startMs) / 60_000).toFixed(1)} min`)
    } catch (error) {
      if (stopped.signal.aborted) return 130
      console.error(`== ${run.name} failed: ${String(error)}`)
      failed.push(run.name)
    }
  }
  if (failed.length > 0) console.error(`\n== FAILED: ${failed.join(', ')}`)
  return Number(failed.length > 0)
}

async function measure(run: Run, commit: string): Promise<void> {
  const checkCode = (): void => {
    if (hasChanges() || measuredCommit() !== commit)
      throw new Error(`The code differs from ${commit}. Commit it, or run: node ${run.command}`)
  }
  if (process.env['KAFKA_LIBS']) throw new Error('Figures with KAFKA_LIBS are not published.')
  checkCode()
  await awaitQuietMachine()
  const sections = await execute(run, commit)
  checkCode()
  publish(sections)
}

/** Throws if the tables could not be published. */
async function rehearse(run: Run, commit: string): Promise<void> {
  const sections = await execute(run, commit)
  drawCharts(sections)
  for (const page of readQuotingPages().values()) withFigures(page, sections)
}

/** Resolves to all sections, with the new ones of this run. */
async function execute({ command, smoke }: Run, commit: string): Promise<Section[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-bench-'))
  const output = join(folder.path, 'tables.md')
  writeFileSync(output, '')
  const args = `${command} ${values.smoke ? smoke : ''}`.trim().split(' ')
  const child = spawn(process.execPath, args, {
    cwd: repositoryDir,
    stdio: 'inherit',
    signal: stopped.signal,
    env: {
      ...process.env,
      BENCH_TABLES: output,
      SAMSA_BENCH_SMOKE: values.smoke ? '1' : undefined,
    },
  })
  const [code, signal] = await once(child, 'exit')
  if (code !== 0) throw new Error(`node ${args.join(' ')} has ended with ${code ?? signal}`)
  const date = new Date().toISOString().slice(0, 10)
  return withOutput(readResults(), readFileSync(output, 'utf8'), { command, commit, date })
}

async function awaitQuietMachine(): Promise<void> {
  const busyMs = (): number => sumOf(cpus(), ({ times }) => times.user + times.nice + times.sys)
  for (let attempt = 0; attempt < QUIET_ATTEMPTS; attempt++) {
    stopped.signal.throwIfAborted()
    const beforeMs = busyMs()
    await sleep(2000)
    if ((busyMs() - beforeMs) / 2000 <= MAX_BUSY_CORES) return
  }
  throw new Error(`Other programs keep more than ${MAX_BUSY_CORES} cores busy.`)
}
