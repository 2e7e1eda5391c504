import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { timeZone } from '@samsa/values/time'
import { existingInstant, parseTimestamp, timestampText, timeText } from './times.ts'

test('a timestamp survives its text, in any year', async () => {
  const survives = (date: Date): void => {
    for (const text of [
      timestampText(date.getTime()),
      timestampText(date.getTime(), 999),
      date.toISOString(),
    ])
      assert.equal(parseTimestamp(text), date.getTime(), text)
  }
  await fc.assert(
    fc.property(
      fc.date({ min: new Date(-1e14), max: new Date(3e14), noInvalidDate: true }),
      survives,
    ),
    { numRuns: 500 },
  )
})

test('offsets, short forms and durations', () => {
  assert.deepEqual(
    ['1970-01-02', '1970-01-01T00:01', '1970-01-01 00:00:00.5+00', '1970-01-01 00:00:00-01:30'].map(
      parseTimestamp,
    ),
    [86_400_000, 60_000, 500, 5_400_000],
  )
  assert.throws(() => parseTimestamp('soon'), /"soon" is not a date/)
  assert.equal(timeText(-360_000_000_001), '-100:00:00.000001')
})

test('a time that the clocks show twice is the later one, as for JDBC', () => {
  const ms = existingInstant(timeZone('America/New_York'), parseTimestamp('2024-11-03 01:30:00'))
  assert.equal(timestampText(ms), '2024-11-03 06:30:00')
})
