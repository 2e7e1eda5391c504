import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { completeSettings } from '../settings.ts'
import type { MonitorConfig } from '../settings.ts'
import { partitionStatus } from './status-rules.ts'

/** The recent end offsets, then `age in ms,offset,lag` of each commit. */
function evaluateStatus(sequence: string, config: MonitorConfig = {}): string {
  const [recentEnds = [], ...commits] = sequence
    .split(' ')
    .map((word) => word.split(',').map(Number))
  const window = commits.map(([ageMs = 0, offset = 0, lag = 0]) => ({
    offset,
    lag,
    atMs: -ageMs,
    seenAtMs: 0,
  }))
  const lag = Number(recentEnds.at(-1)) - Number(window.at(-1)?.offset)
  return partitionStatus({ window, recentEnds, lag }, 0, completeSettings(config))
}

// The interop suite lag-burrow records the file.
test('the rules give the statuses that Burrow 1.9.5 gave', () => {
  const lines = readFileSync(new URL('../../testdata/burrow-verdicts.txt', import.meta.url), 'utf8')
    .trim()
    .split('\n')
  for (const line of lines)
    assert.equal(evaluateStatus(line.slice(line.indexOf(' ') + 1)), line.split(' ')[0], line)
})

test('a consumer that was at the end a moment ago has not stopped', () => {
  assert.deepEqual([evaluateStatus('5,9 900,5,0'), evaluateStatus('6,9 900,5,0')], ['OK', 'STOP'])
})

test('the allowed lag and an incomplete window excuse a partition', () => {
  const configs = [
    { allowedLag: 2 },
    { allowedLag: 3 },
    { windowMinCompletePercent: 20 },
    { windowMinCompletePercent: 21 },
  ]
  assert.deepEqual(
    configs.map((config) => evaluateStatus('9 900,5,3 100,5,4', config)),
    ['STALL', 'OK', 'STALL', 'OK'],
  )
})
