import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isoTime, readIsoTime, readIsoTimestamp, toEpochMicros } from './iso.ts'

test('the forms of databases are read, and missing parts stay missing', () => {
  assert.deepEqual(
    ['1970-01-02', '1970-01-02Z', '1970-01-01 24:00-0130', '0001-02-29 00:00:01+00 BC'].map(
      readIsoTimestamp,
    ),
    [
      { day: 1, nanos: undefined, offsetMs: undefined },
      { day: 1, nanos: undefined, offsetMs: 0 },
      { day: 0, nanos: 86_400e9, offsetMs: -5_400_000 },
      { day: -719_469, nanos: 1e9, offsetMs: 0 },
    ],
  )
  for (const end of [
    'T',
    'T10',
    'T10:00:60',
    'T10:00:00.',
    'T10:00:00.0000000001',
    'T10:00+::',
    'T10:00+01:60',
    ' x',
  ])
    assert.equal(readIsoTimestamp(`2026-01-01${end}`), undefined, end)
})

test('fractions are cut towards the past', () => {
  assert.equal(toEpochMicros(readIsoTimestamp('1970-01-01T00:59:59.9999989+01:00')!), -2n)
  assert.deepEqual(
    [0, 2, 6].map((digits) => isoTime(1.999e9, digits)),
    ['00:00:01', '00:00:01.99', '00:00:01.999000'],
  )
  assert.deepEqual(['00:01', '24:00:01', '00:01Z'].map(readIsoTime), [60e9, undefined, undefined])
})
