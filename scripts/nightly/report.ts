// The results of `npm run nightly`. The Markdown table is also their store, so that the file can be
// committed and a run can continue on another machine.

export interface Result {
  readonly job: string
  /** A job is `begun` if it has passed some of its runs. */
  readonly outcome: 'pass' | 'begun' | 'FAIL' | 'cannot run'
  /** At which it ran. It ends in `+` if files were changed, and then never counts. */
  readonly commit: string
  /** The later commit for which somebody has declared the result valid, or empty. */
  readonly keptFor: string
  readonly date: string
  readonly minutes: string
  /** Why it cannot run, the command that has failed, or how many runs have passed. */
  readonly note: string
}

export type Results = ReadonlyMap<string, Result>
/** For each commit for which results were kept, why its changes cannot affect them. Oldest first. */
export type Reasons = ReadonlyMap<string, string>

const COLUMNS = ['job', 'outcome', 'commit', 'keptFor', 'date', 'minutes', 'note'] as const
const HEAD = '| job | result | commit | kept for | date | minutes | note |'
const ROW =
  /^\| (\S+) \| (pass|begun|FAIL|cannot run) \| (\S+) \| (\S*) \| (\S+) \| (\S+) \| (.*) \|$/
const REASON = /^- (\w+): (.*)$/gm

export function parseReport(text: string): Map<string, Result> {
  const results = new Map<string, Result>()
  for (const line of text.split('\n')) {
    const [, job, outcome, commit = '', keptFor = '', date = '', minutes = '', note = ''] =
      ROW.exec(line) ?? []
    if (job !== undefined)
      results.set(job, {
        job,
        outcome: outcome as Result['outcome'],
        commit,
        keptFor,
        date,
        minutes,
        note,
      })
  }
  return results
}

export function parseReasons(text: string): Map<string, string> {
  return new Map(text.matchAll(REASON).map(([, commit = '', why = '']) => [commit, why]))
}

function isValid(result: Result, commit: string): boolean {
  return !commit.endsWith('+') && (result.commit === commit || result.keptFor === commit)
}

/** Whether the job needs no run at this commit. */
export function isSettled(result: Result | undefined, commit: string): boolean {
  const isDone = result?.outcome === 'pass' || result?.outcome === 'cannot run'
  return isDone && isValid(result, commit)
}

/** What a job that was begun need not repeat at this commit. */
export function progressOf(
  result: Result | undefined,
  commit: string,
): { runs: number; minutes: number } {
  if (result?.outcome !== 'begun' || !isValid(result, commit)) return { runs: 0, minutes: 0 }
  return {
    runs: Number(/(\d+) of \d+ runs$/.exec(result.note)?.[1]),
    minutes: Number(result.minutes),
  }
}

/** Replaces the job's result. A pass names the failure before it. */
export function withResult(results: Results, result: Result): Map<string, Result> {
  const failure = hasPassed(result) ? failureOf(results.get(result.job)) : ''
  return new Map(results).set(result.job, { ...result, note: `${failure} ${result.note}`.trim() })
}

function hasPassed({ outcome }: Result): boolean {
  return outcome === 'pass' || outcome === 'begun'
}

function failureOf(last: Result | undefined): string {
  if (last?.outcome === 'begun') return /^Failed at \S+/.exec(last.note)?.[0] ?? ''
  return last?.outcome === 'FAIL' ? `Failed at ${last.commit}.` : ''
}

/**
 * After a fix: the passes that were valid at `since` stay valid at `commit`, except those of the
 * jobs that it can affect. Older ones stay due, since nobody has judged the changes before `since`.
 */
export function keepResults(
  results: Results,
  { since, commit }: { since: string; commit: string },
  affected: ReadonlySet<string>,
): Map<string, Result> {
  const kept = (result: Result): Result =>
    hasPassed(result) && isValid(result, since) && !affected.has(result.job)
      ? { ...result, keptFor: commit }
      : result
  return new Map(Array.from(results, ([job, result]) => [job, kept(result)]))
}

export function summary(jobs: readonly string[], results: Results, commit: string): string {
  const having = (outcome: Result['outcome']): Result[] =>
    jobs.flatMap((job) => results.get(job) ?? []).filter((result) => result.outcome === outcome)
  const settled = (outcome: Result['outcome']): Result[] =>
    having(outcome).filter((result) => isSettled(result, commit))
  const [passed, excused, failed] = [settled('pass'), settled('cannot run'), having('FAIL')]
  const kept = passed.filter((result) => result.commit !== commit)
  const open = jobs.length - passed.length - excused.length - failed.length
  return `At ${commit}, of ${jobs.length} jobs: ${passed.length} have passed (${kept.length} of them at an earlier commit), ${failed.length} have failed, ${excused.length} cannot run here, and ${open} are still to run.`
}

/** Jobs that no longer exist are left out. */
export function formatReport(
  jobs: readonly string[],
  results: Results,
  commit: string,
  reasons: Reasons,
): string {
  const rows = jobs
    .flatMap((job) => results.get(job) ?? [])
    .map(
      (result) =>
        `| ${COLUMNS.map((column) => result[column].replaceAll(/[|\s]+/g, ' ')).join(' | ')} |`,
    )
  return [
    '# Nightly report',
    '',
    `\`npm run nightly\` writes this file. ${summary(jobs, results, commit)}`,
    '',
    HEAD,
    `|${'---|'.repeat(COLUMNS.length)}`,
    ...rows,
    '',
    '## Why results were kept',
    '',
    ...Array.from(reasons, ([keptFor, why]) => `- ${keptFor}: ${why.replaceAll(/\s+/g, ' ')}`),
    '',
  ].join('\n')
}
