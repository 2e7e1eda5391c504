import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Schema, valueAt } from '@samsa/connect'
import type { SinkRecord, Struct, Value } from '@samsa/connect'
import { Prng } from '@samsa/stdx'
import { Capture, OMITTED, UPSERTS, WARN } from '../test/capture.ts'

const [int, text] = [Schema.int32(), Schema.string({ optional: true })]
const APPENDS = { 'iceberg.tables.upsert-mode-enabled': 'false' }

test('an omitted value comes from the previous row, wherever that is', async () => {
  for (let seed = 1; seed <= Number(process.env['SEEDS'] ?? 2); seed++) {
    using capture = new Capture({ id: int, n: int, a: text, b: text }, ['id'])
    const random = new Prng(seed)
    const expected = new Map<number, string[]>()
    for (let n = 0; n < 90; n++) {
      const id = random.below(8)
      const old = expected.get(id)
      if (old !== undefined && random.below(8) === 0) {
        expected.delete(id)
        capture.send('d', { id })
        continue
      }
      const sent = ['a', 'b'].map((name) => (old && random.below(4) > 0 ? OMITTED : name + n))
      capture.send(old ? 'u' : 'c', { id, n, a: sent[0]!, b: sent[1]! })
      const values = sent.map((value, at) => (value === OMITTED ? old![at + 1]! : value))
      expected.set(id, [`${id} ${n}`, ...values])
    }
    const more = {
      'iceberg.tables.merge-min-files': '2',
      'iceberg.tables.default-partition-by': 'truncate(a, 2)',
    }
    await capture.sink(more, capture.records.slice(0, 30), 15)
    // A small buffer uploads files between commits, and commits when the incomplete rows fill it.
    const small = {
      'iceberg.buffer.max.bytes': '2500',
      'iceberg.control.commit.interval-ms': '9999',
    }
    await capture.sink({ ...more, ...small }, capture.records.slice(0, 60), 2)
    await capture.sink(more, capture.records, 10)
    const rows = [...expected.values()].map((row) => row.join(' '))
    assert.deepEqual(await capture.rows(), rows.sort(), `seed ${seed}`)
  }
})

test('bytes and arrays keep their values too, also in unwrapped rows and across a new column', async () => {
  const bytes = Buffer.from(OMITTED)
  const columns = { id: int, blob: Schema.bytes(), tags: Schema.array(text), ns: Schema.array(int) }
  const omitted = { id: 1, blob: bytes, tags: [OMITTED], ns: [...bytes] }
  using capture = new Capture(columns, ['id'])
  capture.send('c', { id: 1, blob: Buffer.from('x'), tags: ['y'], ns: [7] }).send('u', omitted)
  const wider = { ...columns, ns: Schema.array(Schema.int64()), more: int }
  capture.alter(wider, ['id']).send('u', { ...omitted, more: 5 })
  const unwrapped = capture.records.map((record): SinkRecord => {
    const value = valueAt(record.value, 'after') as Struct
    return { ...record, value, valueSchema: value.schema }
  })
  await capture.sink({ 'iceberg.control.commit.interval-ms': '9999' }, unwrapped, 2)
  const [[, blob, ...rest] = []] = await capture.lake.rows()
  assert.deepEqual([String(Buffer.from(blob as Uint8Array)), ...rest], ['x', ['y'], [7n], 5])
})

test('without a previous value the task stops, and the way out leads past the update', async () => {
  const gone: Record<string, (capture: Capture) => Capture> = {
    'never there': (capture) => capture,
    deleted: (capture) => capture.send('c', { id: 2, a: 'x' }).send('d', { id: 2 }),
    null: (capture) => capture.send('c', { id: 2, a: null }),
    truncated: (capture) => capture.send('c', { id: 2, a: 'x' }).send('t').send('c', { id: 1 }),
  }
  for (const [name, before] of Object.entries(gone))
    for (const batchSize of [1, Infinity]) {
      using capture = new Capture({ id: int, a: text }, ['id'])
      before(capture.send('c', { id: 1 })).send('u', { id: 2, a: OMITTED })
      const error = /ConnectError: .*offset \d omits the large value of a.*on-inexact-change=warn/
      await assert.rejects(capture.sink({}, capture.records, batchSize), error, name)
      await capture.sink(WARN)
      assert.deepEqual(await capture.rows(), ['1 -'], name)
      assert.match(capture.lake.warnings.join(), /verify SOURCE export --repair/)
    }
})

test('the placeholder is data in an insert, and a setting names another one', async () => {
  using capture = new Capture({ id: int, a: text }, ['id'])
  await capture.send('c', { id: 1, a: OMITTED }).sink()
  await capture.send('u', { id: 1, a: '?' }).sink({ 'unavailable.value.placeholder': 'hex:3f' })
  assert.deepEqual(await capture.rows(), [`1 ${OMITTED}`])
})

test('a replaced task does not fail for a row that its successor has deleted', async () => {
  using capture = new Capture({ id: int, a: text }, ['id'])
  await capture.send('c', { id: 1, a: 'x' }).sink()
  const zombie = capture.lake.task({ more: UPSERTS })
  await zombie.put(capture.send('u', { id: 1, a: OMITTED }).records)
  await capture.send('d', { id: 1 }).sink()
  await zombie.put([])
  assert.deepEqual(await capture.rows(), [])
})

test('an appended event has null for a placeholder, and lists the field', async () => {
  using capture = new Capture({ id: int, a: Schema.string() }, ['id'])
  await capture.send('c', { id: 1, a: 'x' }).sink(APPENDS)
  capture.send('u', { id: 1, a: OMITTED })
  await capture.sink(
    { ...APPENDS, 'iceberg.tables.evolve-schema-enabled': 'false' },
    capture.records,
  )
  assert.match(capture.lake.rejected.join(), /^1 .*Add the column __unavailable_fields/)
  await capture.sink(APPENDS)
  const rows = (await capture.lake.rows()).map((row) => [row[1], row[4]] as Value)
  assert.deepEqual(rows, [
    [{ id: 1, a: 'x' }, null],
    [{ id: 1, a: null }, ['a']],
  ])
})
