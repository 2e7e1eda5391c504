import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { required } from '../../test/context.ts'
import { buildRecords, formatText } from '../../test/records.ts'
import { captureSettings } from '../settings.ts'
import { validateCapture } from '../validation.ts'

test('a changed key is a delete, a tombstone and a create, and only the last has the new offset', () => {
  const records = buildRecords(['1', 'Ann'], ['2', 'Ann'])
  assert.deepEqual(records.map(formatText), [
    '{id:1} {before:{id:1,name:Ann},after:null,op:d} __debezium.newkey={id:2}',
    '{id:1} null __debezium.newkey={id:2}',
    '{id:2} {before:null,after:{id:2,name:Ann},op:c} __debezium.oldkey={id:1}',
  ])
  assert.deepEqual(
    records.map(({ sourceOffset }) => sourceOffset?.['at']),
    [1, 1, 2],
  )
})

test('settings omit tombstones, operations and updates without a change', () => {
  assert.equal(buildRecords(['1', null], undefined, { 'tombstones.on.delete': 'false' }).length, 1)
  assert.equal(buildRecords(['1', null], undefined, { 'skipped.operations': 'u,d' }).length, 0)
  assert.equal(
    buildRecords(['1', 'a'], ['1', 'b'], { 'skip.messages.without.change': 'true' }).length,
    1,
  )
  assert.equal(
    buildRecords(['1', 'a'], ['1', 'b'], {
      'skip.messages.without.change': 'true',
      'column.exclude.list': '.*name',
    }).length,
    0,
  )
})

test('for skipped operations a changed key is an update, and in PostgreSQL also a delete and a create', () => {
  const remaining = (skipsKeyEvents: boolean): string[] =>
    ['u', 'd', 'c'].map((operation) =>
      buildRecords(
        ['1', 'Ann'],
        ['2', 'Ann'],
        { 'skipped.operations': operation },
        undefined,
        skipsKeyEvents,
      )
        .map((record) => /op:(.)/.exec(formatText(record))?.[1] ?? 'tombstone')
        .join(),
    )
  assert.deepEqual(remaining(true), ['', 'c', 'd,tombstone'])
  assert.deepEqual(remaining(false), ['', 'd,tombstone,c', 'd,tombstone,c'])
  assert.deepEqual(buildRecords(['1', 'Ann'], ['1', 'Bob'], { 'skipped.operations': 'u' }), [])
})

test('columns are masked, hashed and truncated as by Debezium', () => {
  const withRule = (key: string, name = 'Ann'): string =>
    buildRecords(undefined, ['1', name], { [key]: 'db.people.NAME' })
      .map(formatText)
      .join()
  assert.match(withRule('column.mask.with.2.chars'), /name:\*\*\}/)
  assert.match(withRule('column.truncate.to.2.chars'), /name:An\}/)
  assert.match(withRule('column.mask.hash.SHA-256.with.salt.pepper'), /name:89981718ea25f50f/)
  assert.match(
    withRule('column.mask.hash.v2.SHA-256.with.salt.pepper', 'c'),
    /name:28f759816f05dbc7/,
  )
  assert.throws(() => withRule('column.mask.with.two.chars'), /not a rule/)
})

test('a second rule for a column does not undo its mask', () => {
  const mask = { 'column.mask.with.2.chars': '.*name' }
  const others = [
    { 'column.truncate.to.2.chars': '.*name' },
    { 'column.truncate.to.2.chars': '.*other' },
    { 'column.propagate.source.type': '.*' },
  ]
  for (const other of others)
    for (const rules of [
      { ...mask, ...other },
      { ...other, ...mask },
    ])
      assert.match(
        buildRecords(['1', 'Ann'], ['1', 'Bob'], rules).map(formatText).join(),
        /before:\{id:1,name:\*\*\},after:\{id:1,name:\*\*\}/,
      )
})

test("the patterns of names have Java's syntax", () => {
  for (const pattern of [
    '\\Qdb.people.name\\E',
    'db.people.\\p{Alpha}+',
    '\\Adb.people.name\\z',
    '(?i)DB.people.name',
  ])
    assert.match(
      buildRecords(undefined, ['1', 'Ann'], { 'column.mask.with.2.chars': pattern })
        .map(formatText)
        .join(),
      /name:\*\*\}/,
      pattern,
    )
})

test('validation rejects conflicting settings before it connects', async () => {
  const errorsOf = (properties: Properties) =>
    validateCapture(properties, () => Promise.reject(new Error('unreachable')))
  assert.deepEqual(await errorsOf({}), { 'database.hostname': 'unreachable' })
  assert.match(
    JSON.stringify(await errorsOf({ 'table.include.list': 'a', 'table.exclude.list': 'b' })),
    /Set either/,
  )
  assert.throws(
    () => parseSettings(captureSettings, { ...required, 'table.include.list': '(' }),
    /table.include.list/,
  )
})
