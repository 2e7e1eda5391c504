import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDay } from './day.ts'

test('only days of the calendar are days', () => {
  const days = ['2026-01-01', '2026-02-28', '2028-02-29', '2026-04-30', '2026-12-31']
  const others = [
    '2026-02-29',
    '2026-04-31',
    '2026-13-01',
    '2026-00-10',
    '2026-01-00',
    '2026-1-1',
    '2026-01-01T00:00Z',
    '',
  ]
  assert.deepEqual([...days, ...others].filter(isDay), days)
})
