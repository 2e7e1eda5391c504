// Which tables and columns an event has, and what its key is.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties } from '@samsa/connect'

import { required, testContext } from '../../test/context.ts'
import { sourceWith, tableWith } from '../../test/memory-database.ts'
import { buildRecords, formatText } from '../../test/records.ts'
import { tableFilter } from '../capture/table-filter.ts'
import { captureSettings } from '../settings.ts'
import type { Row } from '../table.ts'
import { int32, textType } from '../types/scalars.ts'
import { TableFormats } from './table-format.ts'

const cards = tableWith('cards', { id: int32, pin: int32, pins: textType() })
const parseConfig = (more: Properties) => parseSettings(captureSettings, { ...required, ...more })

/** The values of a row, followed by the warnings. */
function convert(row: Row, properties: Properties, table = cards): unknown[] {
  const warnings: string[] = []
  const context = testContext(properties, warnings)
  const formats = new TableFormats(parseConfig(properties), context, sourceWith(null, '').schema)
  return [...formats.of(table).valueOf(row).values, ...warnings]
}

test('each pattern of a list counts, and matches whole names', () => {
  const cases: [Properties, unknown[]][] = [
    [{ 'column.exclude.list': 'x, db.cards.pin' }, [1, 'a']],
    [{ 'column.exclude.list': 'x,.*pins{0,1}' }, [1]],
    [{ 'column.include.list': '.*id,.*PIN,cards.pins' }, [1, 2]],
    [{ 'column.mask.with.1.chars': 'x,.*pins' }, [1, 2, '*']],
    [{ 'column.mask.with.0.chars': '.*pins' }, [1, 2, '']],
    [{ 'column.mask.with.1.chars': 'db.other.pins' }, [1, 2, 'a']],
  ]
  for (const [properties, values] of cases)
    assert.deepEqual(convert(['1', '2', 'a'], properties), values)

  const captured = (properties: Properties): string[] => {
    const isCaptured = tableFilter(parseConfig(properties), (namespace) => namespace === 'db')
    return ['db.a', 'db.ab', 'no.a'].filter((id) =>
      isCaptured({ namespace: id.slice(0, 2), name: id.slice(3) }),
    )
  }
  assert.deepEqual(captured({ 'table.include.list': '.*a' }), ['db.a'])
  assert.deepEqual(captured({ 'table.exclude.list': 'db.a' }), ['db.ab'])
  assert.deepEqual(captured({ 'table.include.list': 'x', 'signal.data.collection': 'no.a' }), [
    'no.a',
  ])
})

test('a mask that cannot apply to its column has a warning with the way out', () => {
  for (const rule of ['column.mask.with.1.chars', 'column.mask.hash.v2.MD5.with.salt.pepper']) {
    const mask = { [rule]: '.*pin' }
    assert.match(convert(['1', '2', 'a'], mask).join(), /^1,2,a,.*column.text.list=db.cards.pin\b/)
    assert.match(
      convert(['1', '2', 'a'], { ...mask, 'column.text.list': '.*pin' }).join(),
      /^1,(\*|\w{32}),a$/,
    )
  }
})

test('a change in any column of a chosen key moves the row, and a mask leaves keys apart', () => {
  const properties = {
    'message.key.columns': 'db.card:pin;db.cards:id,pins',
    'column.mask.with.1.chars': '.*pins',
  }
  const keys = (before: Row, after: Row): string[] =>
    buildRecords(before, after, properties, cards).map(
      (record) => formatText(record).split(' ')[0]!,
    )
  assert.deepEqual(keys(['1', '2', 'a'], ['1', '3', 'a']), ['{id:1,pins:a}'])
  for (const old of ['a', null]) {
    const oldKey = `{id:1,pins:${old}}`
    assert.deepEqual(keys(['1', '2', old], ['1', '2', 'b']), [oldKey, oldKey, '{id:1,pins:b}'])
  }
})

test('no value changes without notice, and no null becomes a default', () => {
  const lossy = tableWith('t', { id: int32, n: { ...int32, loss: () => 'too large' } })
  assert.throws(() => convert(['1', '2'], {}, lossy), /column n of .* is too large/)
  const lenient = { 'event.converting.failure.handling.mode': 'warn' }
  assert.match(convert(['1', '2'], lenient, lossy).join(), /^1,2,.*is too large/)
  const columns = lossy.columns.map((column) => ({ ...column, defaultValue: 7 }))
  assert.deepEqual(convert(['1', null], {}, { ...lossy, columns }), [1, null])
  const alike = tableWith('t', { id: int32, 'a b': int32, a_b: int32 })
  assert.throws(() => convert([], { 'field.name.adjustment.mode': 'avro' }, alike), /one name/)
})

test('a shortened text does not end with half a character', () => {
  const rule = { 'column.truncate.to.2.chars': '.*pins' }
  assert.deepEqual(convert(['1', '2', 'a😀b'], rule), [1, 2, 'a'])
  assert.deepEqual(convert(['1', '2', '😀b'], rule), [1, 2, '😀'])
})
