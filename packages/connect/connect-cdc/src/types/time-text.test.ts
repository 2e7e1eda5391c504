import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isoTimestamp, parseMicros, toIsoDate, toIsoTime } from './time-text.ts'

test('a usual timestamp has the values of its date and its time', () => {
  for (const clock of ['00:00:00', '23:59:59.999999', '09:08:07.5', '12:30:00.010', '01:00:00.000'])
    for (const zone of ['', '+00']) {
      const text = `2024-02-29 ${clock}${zone}`
      assert.equal(parseMicros(text), parseMicros(clock))
      for (const digits of [undefined, 0, 2, 6])
        assert.equal(isoTimestamp(text, digits), `${toIsoDate(text)}T${toIsoTime(clock, digits)}Z`)
    }
})
