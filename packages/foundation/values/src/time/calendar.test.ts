import assert from 'node:assert/strict'
import { test } from 'node:test'

import { DAY_MS, fromDay, toDay, weekdayOf } from './calendar.ts'

test('the calendar agrees with Date on each day of 400 years around the year 0', () => {
  for (let day = -790_000; day < -790_000 + 146_097; day++) {
    const [{ year, month, date }, known] = [fromDay(day), new Date(day * DAY_MS)]
    const isSameMonth = year === known.getUTCFullYear() && month === known.getUTCMonth() + 1
    const isSameDay = date === known.getUTCDate() && weekdayOf(day) === known.getUTCDay() + 1
    if (!(isSameMonth && isSameDay)) assert.fail(known.toISOString())
    assert.equal(toDay(year, month, date), day)
  }
})
