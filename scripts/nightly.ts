// npm run nightly [-- JOB… | --list | --status] [--again] [--jobs N]
//                 [--keep-others WHY --since COMMIT]
//
// The checks that take hours: small faults in the packages, new seeds for the simulator, and all
// suites at full length. It records each result, and skips the runs that have passed at this commit.
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import {
  copyFileSync,
  createWriteStream,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { join, matchesGlob } from 'node:path'
import { parseArgs } from 'node:util'

import { root, runWithCopy } from './command.ts'
import { jobs } from './nightly/jobs.ts'
import type { Job } from './nightly/jobs.ts'
import {
  formatReport,
  isSettled,
  keepResults,
  parseReasons,
  parseReport,
  progressOf,
  summary,
  withResult,
} from './nightly/report.ts'
import type { Result } from './nightly/report.ts'
import { hasSpareCpu, schedule } from './nightly/schedule.ts'
import { numberOption } from './number-option.ts'

const REPORT = 'tests/NIGHTLY.md'
/** Jobs write these, so they do not count as changes. */
const RESULTS = [REPORT, 'docs/internals/soak.md', 'docs/internals/soak.svg']
const LOGS = join(root, '.cache/nightly')
/** As tests/harness/report.ts prints it. */
const CANNOT_RUN = /^## \S+ on \w+: cannot run\n(.*)/m

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    list: { type: 'boolean', default: false },
    status: { type: 'boolean', default: false },
    again: { type: 'boolean', default: false },
    jobs: { type: 'string', default: '1' },
    'keep-others': { type: 'string' },
    since: { type: 'string' },
  },
})
const isNamed = ({ name, shard }: Job, pattern: string): boolean =>
  shard === pattern || matchesGlob(name, pattern)
const unknown = positionals.filter((pattern) => !jobs.some((job) => isNamed(job, pattern)))
const named = positionals.flatMap((pattern) => jobs.filter((job) => isNamed(job, pattern)))
const chosen = positionals.length === 0 ? jobs : [...new Set(named)]
const stopped = new AbortController()

if (unknown.length > 0) {
  console.error(`no such job: ${unknown.join(', ')}; --status shows them`)
  process.exitCode = 2
} else if (values.list) console.log(JSON.stringify([...new Set(jobs.map(({ shard }) => shard))]))
else process.exitCode = await runJobs()

async function runJobs(): Promise<number> {
  const [path, names, commit] = [join(root, REPORT), jobs.map(({ name }) => name), testedCommit()]
  const read = () => (existsSync(path) ? readFileSync(path, 'utf8') : '')
  let results = parseReport(read())
  const save = (reasons = parseReasons(read())): void => {
    writeFileSync(join(LOGS, 'report'), formatReport(names, results, commit, reasons))
    renameSync(join(LOGS, 'report'), path)
  }
  mkdirSync(LOGS, { recursive: true })
  const why = values['keep-others']
  if (why !== undefined || values.since !== undefined) {
    if (why === undefined || values.since === undefined)
      throw new Error('--keep-others WHY and --since COMMIT need each other')
    if (commit.endsWith('+')) throw new Error('--keep-others needs a checkout without changes')
    const affected = positionals.length === 0 ? [] : chosen.map(({ name }) => name)
    const since = lastChange(values.since)
    results = keepResults(results, { since, commit }, new Set(affected))
    save(parseReasons(read()).set(commit, `Since ${since}: ${why}`))
  }
  const due = chosen.filter(({ name }) => values.again || !isSettled(results.get(name), commit))
  // The harness, which the list of suites loads, would exit at once and leave the jobs running.
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.removeAllListeners(signal).on(signal, () => stopped.abort())
  const draining = new AbortController()
  process.on('SIGUSR2', () => draining.abort())
  const runAndRecord = async (job: Job): Promise<void> => {
    const last = values.again ? undefined : results.get(job.name)
    let tested = commit
    for await (const result of runJob(job, progressOf(last, commit))) {
      // The files can change while a job runs.
      if (testedCommit() !== commit) tested = `${commit.replace('+', '')}+`
      // Another run may have added results.
      results = withResult(parseReport(read()), { ...result, commit: tested })
      save()
      if (draining.signal.aborted) return
    }
  }
  if (values.status) console.log(due.map(({ name }) => name).join('\n'))
  else
    await schedule(due, runAndRecord, {
      maxRunning: numberOption('jobs', values.jobs, 1),
      signal: AbortSignal.any([stopped.signal, draining.signal]),
      hasRoom: hasSpareCpu,
    })
  const failed = chosen.filter(({ name }) => results.get(name)?.outcome === 'FAIL')
  console.log(`\n== ${summary(names, results, commit)} See ${REPORT}.`)
  if (failed.length > 0)
    console.log(`== FAILED: ${failed.map(({ name }) => name).join(', ')}; the logs are in ${LOGS}`)
  return stopped.signal.aborted || draining.signal.aborted ? 130 : Number(failed.length > 0)
}

/** The commit for which results count, with `+` if files differ from it. */
function testedCommit(): string {
  return lastChange('HEAD') + (gitWithoutResults('status', '--porcelain') === '' ? '' : '+')
}

/** The last commit up to `revision` that has changed more than the results. */
function lastChange(revision: string): string {
  return gitWithoutResults('log', '-1', '--format=%H', revision).slice(0, 9)
}

function gitWithoutResults(...args: string[]): string {
  const paths = ['.', ...RESULTS.map((path) => `:!${path}`)]
  return execFileSync('git', [...args, '--', ...paths], { cwd: root, encoding: 'utf8' }).trim()
}

/** Yields the job's result after each of its remaining runs. One that is stopped has none. */
async function* runJob(
  { name, args, variables, runs }: Job,
  before: { runs: number; minutes: number },
): AsyncGenerator<Omit<Result, 'commit'>> {
  console.log(`\n== ${name}`)
  const [startMs, logPath] = [performance.now(), join(LOGS, `${name.replace(':', '-')}.log`)]
  const assignments = Object.entries(variables).map((entry) => entry.join('='))
  const command = `\`${[...assignments, 'node', ...args].join(' ')}\``
  for (let run = before.runs + 1; run <= runs; run++) {
    const log = createWriteStream(logPath)
    const options = { copy: (chunk: Buffer) => log.write(chunk), variables, signal: stopped.signal }
    const code = await runWithCopy(process.execPath, args, options)
    await once(log.end(), 'close')
    if (stopped.signal.aborted) return
    if (code !== 0) copyFileSync(logPath, logPath.replace(/log$/, `failed-${Date.now()}.log`))
    const reason = CANNOT_RUN.exec(readFileSync(logPath, 'utf8'))?.[1]
    const count = runs > 1 ? `${run} of ${runs} runs` : ''
    const passed = run < runs ? 'begun' : 'pass'
    const outcome = code === 0 ? (reason === undefined ? passed : 'cannot run') : 'FAIL'
    yield {
      job: name,
      outcome,
      keptFor: '',
      date: new Date().toISOString().slice(0, 10),
      minutes: (before.minutes + (performance.now() - startMs) / 60_000).toFixed(1),
      note: code === 0 ? (reason ?? count) : `${command} ${count}`.trim(),
    }
    if (outcome !== 'begun') return
  }
}
