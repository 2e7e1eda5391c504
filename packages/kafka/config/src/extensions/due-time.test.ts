import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseDueTime } from './due-time.ts'

const NOW = Date.parse('2027-01-01T00:00:00Z')
const due = (...headers: [string, string | null][]): ReturnType<typeof parseDueTime> =>
  parseDueTime(
    NOW,
    headers.map(([key, value]) => ({ key, value: value === null ? null : Buffer.from(value) })),
  )

test('a delay counts from the timestamp, and a time in the past means now', () => {
  assert.deepEqual(due(), { dueMs: NOW })
  assert.deepEqual(due(['delay-ms', '1'], ['delay-ms', '500']), { dueMs: NOW + 500 })
  assert.deepEqual(due(['deliver-at', String(NOW + 7)]), { dueMs: NOW + 7 })
  for (const time of [
    '2027-01-01T02:00+01:00',
    '2027-01-01T02:00:00+0100',
    '2027-01-01 02:00:00+01',
  ])
    assert.deepEqual(due(['deliver-at', time]), { dueMs: NOW + 3_600_000 })
  assert.deepEqual(due(['deliver-at', '0']), { dueMs: NOW })
})

test('a record with invalid headers is due at once, with the reason', () => {
  const cases = [
    [due(['delay-ms', '5s']), /whole number/],
    [due(['delay-ms', '-1']), /whole number/],
    [due(['delay-ms', null]), /whole number/],
    [due(['deliver-at', '2027-01-02T00:00:00']), /time zone/],
    [due(['deliver-at', '2027-13-02T00:00:00Z']), /ISO 8601/],
    [due(['deliver-at', '2027-02-31T00:00:00Z']), /ISO 8601/],
    [due(['delay-ms', '1'], ['deliver-at', '1']), /both/],
    [due(['delay-ms', String(366 * 86_400_000 + 1)]), /366 days/],
  ] as const
  for (const [{ dueMs, problem = '' }, reason] of cases)
    assert.match(`${dueMs - NOW} ${problem}`, new RegExp(`^0 .*${reason.source}`))
})
