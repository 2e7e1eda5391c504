import assert from 'node:assert/strict'
import { test } from 'node:test'

import {
  formatReport,
  isSettled,
  keepResults,
  parseReasons,
  parseReport,
  progressOf,
  summary,
  withResult,
} from './report.ts'
import type { Result } from './report.ts'

const result = (
  job: string,
  outcome: Result['outcome'],
  commit: string,
  note = '',
): [string, Result] => [
  job,
  { job, outcome, commit, keptFor: '', date: '2027-01-01', minutes: '1.0', note },
]
const results = new Map([
  result('suite:a', 'pass', 'c1'),
  result('suite:b', 'pass', 'c1'),
  result('failed', 'FAIL', 'c1', 'node sim.ts'),
  result('excused', 'cannot run', 'c1', 'Set NIFI'),
  result('edited', 'pass', 'c1+'),
])
const jobs = [...results.keys(), 'new']
const toRun = (known: typeof results, commit: string): string[] =>
  jobs.filter((job) => !isSettled(known.get(job), commit))

test('a run continues from its report', () => {
  const read = parseReport(formatReport(jobs, results, 'c1', new Map()))
  assert.deepEqual(read, results)
  assert.deepEqual(toRun(read, 'c1'), ['failed', 'edited', 'new'])
  assert.deepEqual(toRun(read, 'c1+'), jobs)
  assert.deepEqual(toRun(read, 'c2'), jobs)
})

test('a second try does not hide the failure of the first', () => {
  const noteOf = (job: string) => withResult(results, result(job, 'pass', 'c1')[1]).get(job)?.note
  assert.deepEqual(['failed', 'suite:a', 'new'].map(noteOf), ['Failed at c1.', '', ''])
})

test('after a fix, only passes of a clean commit are kept, and the report says why', () => {
  const kept = keepResults(results, { since: 'c1', commit: 'c2' }, new Set(['suite:b']))
  const text = formatReport(jobs, kept, 'c2', new Map([['c2', 'only\ndocs']]))
  assert.deepEqual(toRun(parseReport(text), 'c2'), jobs.slice(1))
  assert.match(text, /suite:a \| pass \| c1 \| c2 \|/)
  assert.deepEqual([...parseReasons(text)], [['c2', 'only docs']])
  assert.match(
    summary(jobs, kept, 'c2'),
    /1 have passed \(1 of .*, 1 have failed, 0 .* 4 are still/,
  )
})

test('a job that one fix has made due is not kept after the next', () => {
  const first = keepResults(results, { since: 'c1', commit: 'c2' }, new Set(['suite:b']))
  const second = keepResults(first, { since: 'c2', commit: 'c3' }, new Set())
  assert.deepEqual(toRun(second, 'c3'), jobs.slice(1))
})

test('a result is not kept across changes that the reason does not cover', () => {
  const newer = withResult(results, result('suite:b', 'pass', 'c2')[1])
  const kept = keepResults(newer, { since: 'c2', commit: 'c3' }, new Set())
  assert.deepEqual(toRun(kept, 'c3'), jobs.toSpliced(1, 1))
})

test('a job of many runs continues after the last that has passed at this commit', () => {
  const begun = withResult(results, result('failed', 'begun', 'c2', '12 of 50 runs')[1])
  const read = parseReport(formatReport(jobs, begun, 'c2', new Map()))
  assert.deepEqual(toRun(read, 'c2'), jobs)
  assert.deepEqual(progressOf(read.get('failed'), 'c2'), { runs: 12, minutes: 1 })
  assert.equal(progressOf(read.get('failed'), 'c3').runs, 0)
  const kept = keepResults(read, { since: 'c2', commit: 'c3' }, new Set())
  assert.equal(progressOf(kept.get('failed'), 'c3').runs, 12)

  const passed = withResult(read, result('failed', 'pass', 'c2', '50 of 50 runs')[1])
  assert.equal(passed.get('failed')?.note, 'Failed at c1. 50 of 50 runs')
  const failed = withResult(read, result('failed', 'FAIL', 'c2', '13 of 50 runs')[1])
  assert.equal(progressOf(failed.get('failed'), 'c2').runs, 0)
})
