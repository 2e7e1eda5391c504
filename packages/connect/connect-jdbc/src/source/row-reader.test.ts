import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import type { BasicKind } from '../databases/database.ts'
import { jdbcSource } from '../index.ts'
import { rowReader } from './row-reader.ts'

function openReader(kind: BasicKind, more: Properties = {}) {
  const config = parseSettings(jdbcSource.settings, {
    'connection.url': 'jdbc:sqlite::memory:',
    mode: 'bulk',
    'numeric.mapping': 'best_fit',
    ...more,
  })
  const columns = [
    { name: 'id', kind: 'int32', optional: false },
    { name: 'v', kind, precision: 18, scale: 2, optional: true },
  ] as const
  const { read } = rowReader('t', columns, config)
  return (text: string) => read(['7', text]).get('v')
}

test('a date that no calendar has is an error with its row and column', () => {
  const read = openReader('date')
  assert.deepEqual(read('2024-02-29'), new Date('2024-02-29'))
  for (const text of ['0000-00-00', '2024-00-15', '2024-05-00', '2023-02-29', '1900-02-29'])
    assert.throws(() => read(text), /column v of t in the row with id=7: .* is not a date/, text)
})

test('best_fit rounds no decimal', () => {
  const read = openReader('decimal')
  assert.deepEqual(['2.50', '1000000000000000.50', 'NaN'].map(read), [2.5, 1e15 + 0.5, NaN])
  assert.throws(() => read('9999999999999999.99'), /numeric.mapping=none/)
})

test('a value that SQLite holds against the type of its column is an error', () => {
  assert.deepEqual(['t', 'f', 'TRUE', '0'].map(openReader('boolean')), [true, false, true, false])
  assert.throws(() => openReader('boolean')('no'), /neither true nor false/)
  const read = openReader('decimal', { 'numeric.mapping': 'none' })
  assert.equal(String(read('1.230')), '1.23')
  assert.throws(() => read('1.239'), /more digits than the scale 2/)
})

test('digits below a millisecond are an error, unless they are kept or may be cut', () => {
  for (const [kind, text, iso] of [
    ['timestamp', '1970-01-01 00:00:00.123004', '1970-01-01T00:00:00.123004Z'],
    ['instant', '1970-01-01 02:00:00.123004+02', '1970-01-01T00:00:00.123004Z'],
    ['time', '00:00:00.123004', '00:00:00.123004Z'],
  ] as const) {
    assert.throws(() => openReader(kind)(text), /column v .*id=7: .*time.precision.mode/)
    assert.deepEqual(openReader(kind)(text.replace('004', '000')), new Date(123))
    assert.deepEqual(openReader(kind, { 'time.precision.mode': 'truncate' })(text), new Date(123))
    assert.equal(openReader(kind, { 'time.precision.mode': 'isostring' })(text), iso)
  }
})

test('a time that db.timezone has skipped is an error', () => {
  for (const form of [
    {},
    { 'time.precision.mode': 'isostring' },
    { 'timestamp.granularity': 'micros_long' },
  ]) {
    const read = openReader('timestamp', { 'db.timezone': 'Europe/Prague', ...form })
    assert.throws(() => read('2024-03-31 02:30:00'), /column v .*id=7: .*db.timezone/)
    for (const text of ['03-31 01:59:59', '03-31 03:00:00', '10-27 01:30:00', '10-27 02:30:00'])
      assert.doesNotThrow(() => read(`2024-${text}`), text)
  }
})
