import assert from 'node:assert/strict'
import { test } from 'node:test'
import { dateTimeMs, formatDate } from './date-time.ts'

test('a date is printed in the zone of the machine, with any letter of SimpleDateFormat', () => {
  process.env['TZ'] = 'Asia/Kolkata'
  assert.equal(formatDate('D w k:mm XXX z', 0), '1 1 5:30 +05:30 IST')
  assert.throws(() => formatDate('T', 0), /Illegal pattern character 'T'/)
})

test('--to-datetime needs milliseconds and a day of the calendar', () => {
  const texts = ['1970-1-1T0:0:1.5', '1970-01-01T01:00:00.000+01', '1970-01-01T00:00:00.000-00:01']
  assert.deepEqual(texts.map(dateTimeMs), [1005, 0, 60_000])
  for (const text of ['02-30T00:00:00.000', '01-01T00:00:00', '01-01T24:00:00.000'])
    assert.throws(() => dateTimeMs(`2026-${text}`), /Unparseable date/)
})
