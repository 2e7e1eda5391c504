// Which table, columns and operation a record gets.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings, Schema, Struct } from '@samsa/connect'
import type { Properties, SinkRecord, Value } from '@samsa/connect'

import { ChangeReader } from './changes.ts'
import { cellOf, toFieldType } from './field-types.ts'
import { History } from './history.ts'
import { parseSinkOptions, sinkSettings } from './settings.ts'

const ROW = Schema.struct({
  a: Schema.int32(),
  b: Schema.string({ optional: true, defaultValue: 'd' }),
})
const SOURCE = Schema.struct({ table: Schema.string() })
const EVENT = Schema.struct({ op: Schema.string(), before: ROW, after: ROW, source: SOURCE })
const BY_VALUE = { 'primary.key.mode': 'record_value', 'primary.key.fields': 'a' }
const row = (b: Value = 'x') => new Struct(ROW, [1, b])
const event = (op: string, b?: Value) => ({
  value: new Struct(EVENT, [op, row(b), row(b), new Struct(SOURCE, ['other.t'])]),
})

function read(more: Properties, ...records: Partial<SinkRecord>[]): string {
  const properties = { 'connection.url': 'jdbc:sqlite:unused', ...more }
  const options = parseSinkOptions(parseSettings(sinkSettings, properties), properties)
  const reader = new ChangeReader(options, () => {}, new History(options))
  const place = { topic: 't', partition: 0, originalTopic: 'from', originalPartition: 2, offset: 7 }
  const usual = {
    ...place,
    key: null,
    keySchema: null,
    value: row(),
    valueSchema: null,
    headers: [],
  }
  const steps = records.map((record) => {
    const step = reader.read({ ...usual, ...record })
    if (step === undefined || step.kind === 'truncate') return step?.kind ?? 'skip'
    const cells = step.row.map((cell, at) => (step.unchanged?.includes(at) ? 'kept' : String(cell)))
    return `${step.kind} ${step.table}(${cells.join()})`
  })
  return steps.join(' ')
}

test('deletes and truncations each need their own setting', () => {
  const both = (more: Properties) => read({ ...BY_VALUE, ...more }, event('d'), event('t'))
  assert.equal(both({}), 'skip skip')
  assert.equal(both({ 'delete.enabled': 'true' }), 'delete t(1) skip')
  assert.equal(both({ 'truncate.enabled': 'true' }), 'skip truncate')
})

test('a setting for one topic does not apply to another', () => {
  const cases: [Properties, string][] = [
    [{ 'field.exclude.list': 't:b' }, 'write t(1) write t_u(1,x)'],
    [{ 'field.include.list': 't.u:b' }, 'write t(1,x) write t_u(x)'],
    [{ 'fields.whitelist': 'a,t:b' }, 'write t(1,x) write t_u(1)'],
    [{ 'topics.to.tables.mapping': 'x:y,t:z' }, 'write z(1,x) write t_u(1,x)'],
  ]
  for (const [properties, steps] of cases)
    assert.equal(read(properties, {}, { topic: 't.u' }), steps)
})

test('a record chooses neither another schema, nor a default, nor a key that it lacks', () => {
  assert.equal(
    read({ 'collection.name.format': '${source.table}' }, event('c')),
    'write other_t(1,x)',
  )
  const withNull = { value: row(null) }
  assert.equal(read({ 'primary.key.mode': 'kafka' }, withNull), 'write t(from,2,7,1,null)')
  assert.throws(
    () => read({ ...BY_VALUE, 'primary.key.fields': 'a,b' }, withNull),
    /b of the primary key is null/,
  )
  assert.throws(() => read({ ...BY_VALUE, 'primary.key.fields': 'a,c' }, {}), /needs c/)
  const alike = Schema.struct({ a: Schema.int32(), A: Schema.int32() })
  assert.throws(() => read({}, { value: new Struct(alike, [1, 2]) }), /Two fields would fill/)
})

test('a key is read by its own schema, or from the last header of its name', () => {
  const keyed = (keySchema: ReturnType<typeof Schema.struct>, values: Value[]) => ({
    keySchema,
    key: new Struct(keySchema, values),
  })
  const k = Schema.int32()
  assert.equal(
    read(
      { 'primary.key.mode': 'record_key' },
      keyed(Schema.struct({ k }), [5]),
      keyed(Schema.struct({ k, l: k }), [5, 6]),
    ),
    'write t(5,1,x) write t(5,6,1,x)',
  )
  const headers = ['old', 'new'].map((value) => ({ key: 'k', schema: null, value }))
  assert.equal(read({ 'primary.key.mode': 'record_header' }, { headers }), 'write t(new,1,x)')
})

test('a placeholder keeps the old value, but in a new row it is the value', () => {
  const properties = { ...BY_VALUE, 'insert.mode': 'upsert', 'unavailable.value.placeholder': '?' }
  const moved = {
    ...event('c', '?'),
    headers: [{ key: '__debezium.oldkey', schema: null, value: 0 }],
  }
  for (const record of [event('u', '?'), { value: row('?') }, moved])
    assert.equal(read(properties, record), 'write t(1,kept)')
  assert.equal(read(properties, event('c', '?')), 'write t(1,?)')
})

test('times before 1970, nanoseconds and bits keep their value', () => {
  const time = (name: string) => Schema.int64({ name: `io.debezium.time.${name}` })
  const bits = Schema.bytes({ name: 'io.debezium.data.Bits', parameters: { length: '10' } })
  const cases: [Schema, Value, string][] = [
    [time('NanoTimestamp'), -1n, '1969-12-31 23:59:59.999999999'],
    [time('NanoTime'), 1n, '00:00:00.000000001'],
    [time('MicroDuration'), -90_000_000_001n, '-25:00:00.000001'],
    [time('MicroTimestamp'), -(2n ** 63n), '-infinity'],
    [bits, Buffer.of(2, 1), '0100000010'],
  ]
  for (const [schema, value, cell] of cases)
    assert.equal(cellOf(toFieldType('a', schema), value), cell)
})
