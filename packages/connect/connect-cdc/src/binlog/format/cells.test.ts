// Limits that the recorded binlogs do not reach.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import { tableWith } from '../../../test/memory-database.ts'
import { int32 } from '../../types/scalars.ts'
import type { ColumnDefinition } from '../ddl/column.ts'
import { cellReader } from './cells.ts'
import { EventType, FieldType } from './codes.ts'
import { Cursor } from './cursor.ts'
import type { BinlogEvent } from './events.ts'
import { jsonText } from './json.ts'
import { isRowEvent, readRows } from './rows.ts'

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex')

test('a cell is read whole, with its sign, its length and its fraction', () => {
  const labels = 'abcdefghi'.split('')
  const cases: [keyof typeof FieldType, metadata: string, cell: string, text: string, object?][] = [
    ['longLong', '', 'ffffffffffffffff', '18446744073709551615', { typeName: 'BIGINT UNSIGNED' }],
    ['int24', '', '000080', '-8388608'],
    ['decimal', '0202', '7e', '-0.01'],
    ['varchar', 'ff00', '01 61', 'a'],
    ['varchar', '0001', '0100 61', 'a'],
    ['string', 'feff', '01 61', 'a'],
    ['string', 'ee00', '0100 61', 'a'],
    ['varchar', '0800', '04 feff0061', '\ufeffa', { charset: 'utf16' }],
    ['varchar', '0800', '04 0001f600', '😀', { charset: 'utf32' }],
    ['varchar', '1000', '0b 8141 8c63 41 b0a1 a141 c652', '갂똠A가좥힣', { charset: 'euckr' }],
    ['string', 'f701', '00', '', { labels }],
    ['string', 'f802', '8001', 'h,i', { labels }],
    ['bit', '0001', 'ff', 'ff'],
    ['time', '01', '7fffff f6', '-00:00:00.1'],
    ['timestamp', '00', '00000000', '0000-00-00 00:00:00'],
    ['timestamp', '03', '00000000 000a', '1970-01-01 00:00:00.001'],
  ]
  for (const [type, metadata, cell, text, more] of cases) {
    const column = {
      name: 'a',
      kind: 'text',
      typeName: '',
      optional: true,
      ...more,
    } as ColumnDefinition
    const input = new Cursor(bytesOf(cell))
    const read = cellReader(FieldType[type], new Cursor(bytesOf(metadata)), column)
    assert.deepEqual([read(input), input.remaining], [text, 0], `${type} ${cell}`)
  }
})

test('binary JSON keeps unsigned numbers, long strings, large arrays and opaque values', () => {
  const cases = {
    '05 ffff': '-1',
    '06 ffff': '65535',
    '0a ffffffffffffffff': '18446744073709551615',
    '03 02000000 12000000 08ffffffff 0402000000': '[4294967295,false]',
    [`0c 8001 ${'61'.repeat(128)}`]: `"${'a'.repeat(128)}"`,
    '0f f6 04 0302 8132': '1.50',
    '0f 0b 08 fffffffeffffffff': '"-00:00:01.000001"',
    '0f 0f 01 ff': '"base64:type15:/w=="',
  }
  for (const [hex, text] of Object.entries(cases)) assert.equal(jsonText(bytesOf(hex)), text)
  assert.throws(() => jsonText(bytesOf('0c 02 61')), /incomplete/)
})

test('an update that lacks a column in either row, or a part of a JSON value, is an error', () => {
  const table = tableWith('t', { id: int32, n: int32 })
  const readers = table.columns.map(() => (input: Cursor) => String(input.uint(1)))
  const read = (bitmaps: string, type = 24) => {
    const body = new Cursor(bytesOf(`02 ${bitmaps} 000102 0201`))
    return isRowEvent(type) && readRows({ type, body } as BinlogEvent, readers, table).rows
  }
  assert.deepEqual(read('03 03'), [{ before: ['1', '2'], after: ['1', null] }])
  for (const bitmaps of ['01 03', '03 01'])
    assert.throws(() => read(bitmaps), /lacks the columns n/)
  assert.throws(() => read('03 03', EventType.partialUpdate), /only a part of a JSON value/)
})
