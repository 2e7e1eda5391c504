import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties, SourceRecord, TransformPlugin } from '@samsa/connect'
import { testContext } from '../../test/context.ts'
import { tableWith } from '../../test/memory-database.ts'
import { buildRecords, formatText } from '../../test/records.ts'
import {
  conditionFilter,
  contentBasedRouter,
  extractNewRecordState,
  headerToValue,
  logicalTableRouter,
  outboxRouter,
  partitionRouting,
  timezoneConverter,
} from '../index.ts'
import { int32, textType } from '../types/scalars.ts'
import { timestampType, zonedTimestampType } from '../types/temporal.ts'

const outbox = tableWith('outbox', {
  id: int32,
  aggregatetype: textType(),
  aggregateid: textType(),
  payload: textType(),
})
const [created, deleted] = [
  buildRecords(undefined, ['1', 'Ann']),
  buildRecords(['1', 'Ann'], undefined),
]

async function transformed(
  plugin: TransformPlugin,
  properties: Properties,
  records: SourceRecord[],
): Promise<string[]> {
  const transform = plugin.create(
    parseSettings(plugin.settings, properties),
    testContext(properties),
  )
  const results = await Promise.all(records.map(async (record) => await transform(record)))
  return results.flatMap((record) =>
    record ? [`${record.topic}${record.partition ?? ''} ${formatText(record)}`] : [],
  )
}

test('ExtractNewRecordState handles a delete by its mode', async () => {
  const inMode = (mode: string) =>
    transformed(
      extractNewRecordState,
      { 'delete.tombstone.handling.mode': mode, 'add.fields': 'op:o,unknown' },
      buildRecords(['1', 'Ann'], undefined),
    )
  const [rewritten, tombstone] = [
    'shop.db.people {id:1} {id:1,name:Ann,__deleted:true,__o:d}',
    'shop.db.people {id:1} null',
  ]
  const results = await Promise.all(
    ['drop', 'tombstone', 'rewrite', 'rewrite-with-tombstone'].map(inMode),
  )
  assert.deepEqual(results, [[], [tombstone], [rewritten], [rewritten, tombstone]])
  const routed = await transformed(
    extractNewRecordState,
    { 'route.by.field': 'name', 'add.headers': 'op' },
    buildRecords(undefined, ['1', 'Ann']),
  )
  assert.deepEqual(routed, ['Ann {id:1} {id:1,name:Ann} __op=c'])
})

test('the outbox router turns inserts into messages and drops the rest', async () => {
  const row = ['1', 'order', '7', '{"n": [1, 2.5], "no": null, "lines": [{"a": 1}, {"b": true}]}']
  const records = [
    ...buildRecords(undefined, row, {}, outbox),
    ...buildRecords(row, row, {}, outbox),
    ...buildRecords(row, undefined, {}, outbox),
  ]
  const expanding = {
    'table.expand.json.payload': 'true',
    'table.fields.additional.placement': 'aggregatetype:header:type,id:envelope',
  }
  assert.deepEqual(await transformed(outboxRouter, expanding, records), [
    'outbox.event.order 7 {payload:{n:[1.0,2.5],lines:[{a:1,b:null},{a:null,b:true}]},id:1} id=1 type=order',
  ])
  await assert.rejects(
    transformed(outboxRouter, { 'table.op.invalid.behavior': 'fatal' }, records),
    /was updated/,
  )
  await assert.rejects(
    transformed(outboxRouter, { 'route.by.field': 'kind' }, records),
    /has no column kind/,
  )
})

test('an outbox payload stays text if a list would round one of its integers', async () => {
  const records = buildRecords(
    undefined,
    ['1', 'order', '7', '{"n":[9007199254740993,0.5]}'],
    {},
    outbox,
  )
  const [line] = await transformed(outboxRouter, { 'table.expand.json.payload': 'true' }, records)
  assert.match(line ?? '', /9007199254740993/)
})

test('the router for shards marks the keys of events and tombstones with their origin', async () => {
  const merging = {
    'topic.regex': '(.*)people',
    'topic.replacement': '$1all',
    'key.field.name': 'from',
  }
  assert.deepEqual(await transformed(logicalTableRouter, merging, deleted), [
    'shop.db.all {id:1,from:shop.db.people} {before:{id:1,name:Ann},after:null,op:d}',
    'shop.db.all {id:1,from:shop.db.people} null',
  ])
  const tombstoneWith = async (more: Properties) =>
    (await transformed(logicalTableRouter, { ...merging, ...more }, deleted))[1]
  assert.equal(
    await tombstoneWith({ 'key.field.regex': '(s).*', 'key.field.replacement': '$1' }),
    'shop.db.all {id:1,from:s} null',
  )
  assert.equal(
    await tombstoneWith({ 'key.enforce.uniqueness': 'false' }),
    'shop.db.all {id:1} null',
  )
  assert.equal(await tombstoneWith({ 'topic.regex': 'people' }), 'shop.db.people {id:1} null')
})

test('HeaderToValue fills nested fields, unless their parent is null', async () => {
  const records = buildRecords(['1', 'Ann'], ['2', 'Ann'])
  const moving = {
    headers: '__debezium.newkey,__debezium.oldkey',
    fields: 'after.next,after.old.key',
    operation: 'move',
  }
  assert.deepEqual(await transformed(headerToValue, moving, records), [
    'shop.db.people {id:1} {before:{id:1,name:Ann},after:null,op:d}',
    'shop.db.people {id:1} null __debezium.newkey={id:2}',
    'shop.db.people {id:2} {before:null,after:{id:2,name:Ann,old:{key:{id:1}}},op:c}',
  ])
  await assert.rejects(
    transformed(headerToValue, { ...moving, fields: 'op.a,b' }, records),
    /op, which is not a struct/,
  )
  await assert.rejects(
    transformed(headerToValue, { ...moving, fields: 'a' }, records),
    /same number/,
  )
})

const topicsOf = (lines: string[]): string => lines.map((line) => line.split(' ')[0]).join()

test('PartitionRouting adds the hash codes of Java', async () => {
  const by = (fields: string) =>
    transformed(
      partitionRouting,
      { 'partition.payload.fields': fields, 'partition.topic.num': '1000' },
      [...created, ...deleted],
    )
  // "Ann".hashCode() is 65985.
  assert.equal(
    topicsOf(await by('change.name,after.id,absent')),
    'shop.db.people986,shop.db.people985,shop.db.people',
  )
  await assert.rejects(by('after'), /after of type struct cannot choose/)
})

test('TimezoneConverter uses the offset at the time of each value', async () => {
  const table = tableWith('times', {
    id: int32,
    local: timestampType('adaptive', 3),
    zoned: zonedTimestampType(6),
  })
  const converted = async (time: string, more: Properties = {}): Promise<string | undefined> => {
    const records = buildRecords(undefined, ['1', time, time], {}, table)
    const [line = ''] = await transformed(
      timezoneConverter,
      { 'converted.timezone': 'America/New_York', ...more },
      records,
    )
    return /local[^}]*/.exec(line)?.[0]
  }
  assert.equal(
    await converted('2024-03-10 05:00:00.25'),
    `local:${Date.parse('2024-03-10T09:00:00.25Z')},zoned:2024-03-10T00:00:00.25-05:00`,
  )
  assert.equal(await converted('infinity'), 'local:9223372036825200000,zoned:infinity')
  for (const rule of [
    { 'include.list': 'source:times:after.zoned' },
    { 'exclude.list': 'shop.db.times:local' },
  ])
    assert.equal(await converted('1970-01-01', rule), 'local:0,zoned:1969-12-31T19:00:00-05:00')
  assert.equal(
    await converted('1970-01-01', { 'exclude.list': 'times' }),
    'local:0,zoned:1970-01-01T00:00:00.000000Z',
  )
  await assert.rejects(
    converted('1970-01-01', { 'converted.timezone': 'Mars' }),
    /Expected a time zone/,
  )
})

test('ContentBasedRouter evaluates fields and operators', async () => {
  const by = async (expression: string, mode = 'drop'): Promise<string> =>
    topicsOf(
      await transformed(
        contentBasedRouter,
        { 'topic.expression': expression, 'null.handling.mode': mode },
        [...created, ...deleted],
      ),
    )
  assert.equal(
    await by("value.op == 'c' ? 'new' : null", 'keep'),
    'new,shop.db.people,shop.db.people',
  )
  assert.equal(
    await by(
      "value == null ? 'none' : value.after?.id > 0.5 ? value['after'].name + key.id : 'old'",
      'evaluate',
    ),
    'Ann1,old,none',
  )
  assert.equal(
    await by('value.op != "c" || key.id < -1 && !(header.absent === null) ? topic + ".x" : "y"'),
    'y,shop.db.people.x',
  )
  await assert.rejects(by('value.after.name'), /Cannot read "name" of null/)
  await assert.rejects(by('value.constructor'), /not a valid field name/)
  await assert.rejects(by('key.id'), /neither a string nor null/)
  for (const invalid of ['topic.execute()', 'process', "'open", 'true ? topic', '(topic', ''])
    await assert.rejects(by(invalid), /Expected an expression of the supported subset/)
})

/** Which of an insert of Ann (c), its delete (d) and the tombstone (-) a condition keeps. */
async function kept(condition: string, more: Properties = {}): Promise<string> {
  const properties = { condition, 'null.handling.mode': 'drop', ...more }
  const lines = await transformed(conditionFilter, properties, [...created, ...deleted])
  return lines.map((line) => /op:(\w)/.exec(line)?.[1] ?? '-').join('')
}

test('Filter interprets the conditions of Groovy and of JavaScript', async () => {
  const groovy = {
    "value.op in ['c', 'u']": 'c',
    "value.op !in ['c'] && value.before.name.toLowerCase().startsWith('an')": 'd',
    "return value.get('after')?.getString('name') ==~ /A.n/;": 'c',
    "(value.after ?: value.before).name =~ 'n{2}' && topic.matches('.*\\\\.people')": 'cd',
    "valueSchema.field('op') != null && valueSchema.field('x') == null && value.after": 'c',
    'key.id * 9007199254740993 % 2 == 1 && -key.id - 1 == -2L': 'cd',
    "key.id == '1' || [] || value.before == value.after": '',
    "0.1 + 0.2 == 0.3 && 9007199254740993.5 > 9007199254740993 && !(value.op in 'cd')": 'cd',
  }
  for (const [condition, expected] of Object.entries(groovy))
    assert.equal(await kept(condition), expected, condition)
  const javascript = { language: 'jsr223.graal.js' }
  assert.equal(
    await kept("key.id == '1' && key.id !== '1' && value.x === undefined", javascript),
    'cd',
  )
  assert.equal(await kept(`["d", "$"].includes(value.op) && topic.length > 3`, javascript), 'd')
  assert.equal(await kept('value.after?.id < 5', javascript), 'c')
  assert.equal(await kept('value.after !== undefined && value.x !== null', javascript), 'cd')
  assert.equal(await kept('false', { 'null.handling.mode': 'keep' }), '-')
  assert.equal(await kept('false', { 'topic.regex': 'shop' }), 'cd-')
  await assert.rejects(kept('value.op'), /condition fails on .*people: The result is not a boolean/)
  await assert.rejects(kept('value.op > 1'), /no order/)
})

test('a condition reaches nothing but the record', async () => {
  const rejected = {
    "'id'.execute() == null": /execute\(\) is not one of/,
    "topic.constructor('x')": /constructor\(\) is not one of/,
    "topic['trim']() == ''": /expected the end/,
    "Java.type('x') == null": /found "Java"/,
    'topic = 1': /found "="/,
    'true; false': /expected the end/,
    'topic == "${topic}"': /condition is not supported in jsr223.groovy/,
    'topic.matches(value.op)': /a constant pattern/,
    'key.id == 010': /octal/,
    [`true${' '.repeat(8192)};`]: /more than 8192 characters/,
  }
  for (const [condition, message] of Object.entries(rejected))
    await assert.rejects(kept(condition), message)
  const javascript = { language: 'jsr223.graal.js' }
  const hidden = "value.schema == null && value.__proto__ == null && header['constructor'] == null"
  assert.equal(await kept(hidden, javascript), 'cd')
  await assert.rejects(kept('topic.constructor == null', javascript), /without fields/)
})

test('ExtractNewRecordState obeys the older keys for deletes', async () => {
  const [rewritten, tombstone] = [
    'shop.db.people {id:1} {id:1,name:Ann,__deleted:true}',
    'shop.db.people {id:1} null',
  ]
  const cases: [Properties, string[]][] = [
    [{ 'drop.tombstones': 'true' }, []],
    [{ 'drop.tombstones': 'false' }, [tombstone]],
    [{ 'delete.handling.mode': 'rewrite' }, [rewritten]],
    [{ 'delete.handling.mode': 'rewrite', 'drop.tombstones': 'false' }, [rewritten, tombstone]],
    [{ 'delete.handling.mode': 'none', 'drop.tombstones': 'false' }, [tombstone, tombstone]],
    [{ 'delete.handling.mode': 'rewrite', 'delete.tombstone.handling.mode': 'drop' }, []],
  ]
  for (const [properties, expected] of cases)
    assert.deepEqual(await transformed(extractNewRecordState, properties, deleted), expected)
})
