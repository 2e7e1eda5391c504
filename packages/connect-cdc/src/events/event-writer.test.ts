import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings, toJsonText } from '@samsa/connect'
import type { ConnectRecord, Properties, SourceRecord, TransformPlugin } from '@samsa/connect'
import { Prng } from '@samsa/stdx'
import { required, testContext } from '../../test/context.ts'
import { MemoryDatabase, sourceWith, tableWith } from '../../test/memory-database.ts'
import { extractNewRecordState, outboxRouter } from '../index.ts'
import { captureSettings } from '../settings.ts'
import type { Row } from '../table.ts'
import { int32, textType } from '../types/scalars.ts'
import { validateCapture } from '../validation.ts'
import { EventWriter } from './event-writer.ts'

const people = tableWith('people', { id: int32, name: textType() })
const outbox = tableWith('outbox', { id: int32, aggregatetype: textType(), aggregateid: textType(), payload: textType() })

function recordsOf(before: Row | undefined, after: Row | undefined, properties: Properties = {}, table = people): SourceRecord[] {
  const config = parseSettings(captureSettings, { ...required, 'extended.headers.enabled': 'false', ...properties })
  const writer = new EventWriter(new MemoryDatabase(new Prng(0)).product, config, testContext(properties), { at: 1 })
  writer.change({ type: 'row', ordinal: 1, table, before, after, source: sourceWith(null) })
  return writer.take({ at: 2 }).filter((record) => !record.offsetOnly)
}

/** The key, the value without its source and times, and the headers. */
function textOf({ keySchema = null, key = null, valueSchema = null, value, headers = [] }: ConnectRecord): string {
  const body = toJsonText(valueSchema, value).replace(/"source".*("op":".").*/, '$1}')
  return [toJsonText(keySchema, key), body, ...headers.map((each) => `${each.key}=${toJsonText(each.schema, each.value)}`)]
    .join(' ')
    .replaceAll('"', '')
}

async function transformed(plugin: TransformPlugin, properties: Properties, records: SourceRecord[]): Promise<string[]> {
  const transform = plugin.create(parseSettings(plugin.settings, properties), testContext(properties))
  const results = await Promise.all(records.map(async (record) => await transform(record)))
  return results.flatMap((record) => (record ? [`${record.topic} ${textOf(record)}`] : []))
}

test('a changed key is a delete, a tombstone and a create, and only the last has the new offset', () => {
  const records = recordsOf(['1', 'Ann'], ['2', 'Ann'])
  assert.deepEqual(records.map(textOf), [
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
  assert.equal(recordsOf(['1', null], undefined, { 'tombstones.on.delete': 'false' }).length, 1)
  assert.equal(recordsOf(['1', null], undefined, { 'skipped.operations': 'u,d' }).length, 0)
  assert.equal(recordsOf(['1', 'a'], ['1', 'b'], { 'skip.messages.without.change': 'true' }).length, 1)
  assert.equal(recordsOf(['1', 'a'], ['1', 'b'], { 'skip.messages.without.change': 'true', 'column.exclude.list': '.*name' }).length, 0)
})

test('columns are masked, hashed and truncated as by Debezium', () => {
  const withRule = (key: string, name = 'Ann'): string =>
    recordsOf(undefined, ['1', name], { [key]: 'db.people.NAME' })
      .map(textOf)
      .join()
  assert.match(withRule('column.mask.with.2.chars'), /name:\*\*\}/)
  assert.match(withRule('column.truncate.to.2.chars'), /name:An\}/)
  assert.match(withRule('column.mask.hash.SHA-256.with.salt.pepper'), /name:89981718ea25f50f/)
  assert.match(withRule('column.mask.hash.v2.SHA-256.with.salt.pepper', 'c'), /name:28f759816f05dbc7/)
  assert.throws(() => withRule('column.mask.with.two.chars'), /not a rule/)
})

test('validation refuses conflicting and unsupported settings before it connects', async () => {
  const errorsOf = (properties: Properties) => validateCapture(properties, () => Promise.reject(new Error('refused')))
  assert.deepEqual(await errorsOf({}), { 'database.hostname': 'refused' })
  assert.match(
    JSON.stringify(await errorsOf({ 'table.include.list': 'a', 'table.exclude.list': 'b', converters: 'c' })),
    /Set either.*converters/,
  )
  assert.throws(() => parseSettings(captureSettings, { ...required, 'table.include.list': '(' }), /table.include.list/)
})

test('ExtractNewRecordState handles a delete by its mode', async () => {
  const inMode = (mode: string) =>
    transformed(
      extractNewRecordState,
      { 'delete.tombstone.handling.mode': mode, 'add.fields': 'op:o,unknown' },
      recordsOf(['1', 'Ann'], undefined),
    )
  const [rewritten, tombstone] = ['shop.db.people {id:1} {id:1,name:Ann,__deleted:true,__o:d}', 'shop.db.people {id:1} null']
  const results = await Promise.all(['drop', 'tombstone', 'rewrite', 'rewrite-with-tombstone'].map(inMode))
  assert.deepEqual(results, [[], [tombstone], [rewritten], [rewritten, tombstone]])
  const routed = await transformed(
    extractNewRecordState,
    { 'route.by.field': 'name', 'add.headers': 'op' },
    recordsOf(undefined, ['1', 'Ann']),
  )
  assert.deepEqual(routed, ['Ann {id:1} {id:1,name:Ann} __op=c'])
})

test('the outbox router turns inserts into messages and drops the rest', async () => {
  const row = ['1', 'order', '7', '{"n": [1, 2.5], "no": null, "lines": [{"a": 1}, {"b": true}]}']
  const records = [...recordsOf(undefined, row, {}, outbox), ...recordsOf(row, row, {}, outbox), ...recordsOf(row, undefined, {}, outbox)]
  const expanding = { 'table.expand.json.payload': 'true', 'table.fields.additional.placement': 'aggregatetype:header:type,id:envelope' }
  assert.deepEqual(await transformed(outboxRouter, expanding, records), [
    'outbox.event.order 7 {payload:{n:[1.0,2.5],lines:[{a:1,b:null},{a:null,b:true}]},id:1} id=1 type=order',
  ])
  await assert.rejects(transformed(outboxRouter, { 'table.op.invalid.behavior': 'fatal' }, records), /was updated/)
  await assert.rejects(transformed(outboxRouter, { 'route.by.field': 'kind' }, records), /has no column kind/)
})
