import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'

import { required } from '../../test/context.ts'
import type { ColumnType } from '../table.ts'
import type { ColumnDefinition } from './ddl/column.ts'
import { binlogSettings } from './settings.ts'
import { buildTable } from './types.ts'

const config = { ...parseSettings(binlogSettings, required), flavor: 'mysql' } as const

function typeOf(name: string, more = {}): ColumnType {
  const column = { name: 'a', kind: name.split(' ')[0], typeName: name.toUpperCase(), ...more }
  const definition = {
    namespace: 'db',
    name: 't',
    charset: '',
    columns: [column as ColumnDefinition],
    indexes: [],
  }
  return buildTable(definition, config).columns[0]?.type ?? assert.fail()
}

test('a field is wide enough for its column, or knows the values that it would change', () => {
  const widths = {
    'tinyint unsigned': 'int16',
    'smallint unsigned': 'int32',
    'int zerofill': 'int64',
  }
  for (const [name, type] of Object.entries(widths)) assert.equal(typeOf(name).schema.type, type)
  assert.equal(typeOf('float', { length: 25 }).schema.type, 'float64')
  for (const [name, kept, changed] of [
    ['bigint unsigned', '9223372036854775807', '9223372036854775808'],
    ['boolean', '1', '2'],
    ['date', '2024-02-29', '2026-02-29'],
    ['datetime', '2026-01-31 00:00:00', '2026-01-00 00:00:00'],
    ['timestamp', '2000-01-01 00:00:00', '0000-00-00 00:00:00'],
  ] as const) {
    assert.equal(typeOf(name).loss?.(kept), undefined)
    assert.ok(typeOf(name).loss?.(changed), name)
  }
})

test('the bound of a chunk is written so that it compares as its column sorts', () => {
  const labels = ['z', 'y', 'x']
  for (const [name, text, literal] of [
    ['bigint', '-9007199254740993', '-9007199254740993'],
    ['enum', 'y', '2'],
    ['set', 'z,x', '5'],
    ['bit', '0100', '256'],
    ['binary', '00ff', "x'00ff'"],
  ] as const)
    assert.equal(typeOf(name, { labels }).literal?.(text), literal)
})
