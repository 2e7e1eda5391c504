import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'

import { required, testContext } from '../../test/context.ts'
import { sourceWith, tableWith } from '../../test/memory-database.ts'
import { TableFormats } from '../events/table-format.ts'
import { captureSettings } from '../settings.ts'
import type { Table } from '../table.ts'
import { textType } from '../types/scalars.ts'
import type { ChangeLog, RowChange } from './database.ts'
import { parseProgress } from './progress.ts'
import { Reselection } from './reselection.ts'
import type { Session } from './session.ts'

const source = sourceWith(null)
const types = { id: textType(), large: { ...textType(), unavailable: '?' } }
const a = tableWith('a', types)
const b = tableWith('b', types)

/** An update of which the log omits the large value. */
function update(table: Table, from: string, to = from): RowChange {
  return { type: 'row', ordinal: 1, table, source, before: [from, null], after: [to, undefined] }
}

/** The large values of the events, followed by the warnings. Only the row `gone` is deleted. */
async function complete(changes: RowChange[], { pending = {}, properties = {} } = {}) {
  const warnings: string[] = []
  const context = testContext(properties, warnings)
  const formats = new TableFormats(parseSettings(captureSettings, required), context, source.schema)
  const session = { context, writer: { formats }, progress: { ...parseProgress({}), ...pending } }
  const log: Partial<ChangeLog> = {
    read: async () => changes.splice(0),
    reselect: async ({ name }, rows) =>
      rows.map(([id]) => (id === 'gone' ? undefined : [id, `${name}${id}`])),
  }
  const reselection = new Reselection(session as Session, log as ChangeLog)
  const events = [...(await reselection.read(0)), ...(await reselection.read(0))] as RowChange[]
  return [
    ...events.map(({ after }) => (after ? (after[1] ?? 'placeholder') : 'delete')),
    ...warnings,
  ]
}

test('a value is selected unless an earlier event has it, and a sink can tell its placeholder', async () => {
  const both = () => [update(a, '1'), update(b, '1')]
  for (const kind of ['snapshot', 'incremental', 'stale']) {
    const pending = { [kind]: [{ id: 'db.other' }, { id: 'db.b' }] }
    assert.deepEqual(await complete(both(), { pending }), ['placeholder', 'b1'])
  }
  const resend = { repair: { pending: [{ tables: ['db.b'] }] } }
  assert.deepEqual(await complete(both(), { pending: resend }), ['placeholder', 'b1'])
  const afterGap = parseProgress({}, { accept_gap: true })
  assert.deepEqual(await complete(both(), { pending: afterGap }), ['a1', 'b1'])
  const properties = { 'column.truncate.to.5.chars': 'db.a.large' }
  assert.deepEqual(await complete(both(), { properties }), ['a1', 'placeholder'])
})

test('many moved rows of two tables get their own values, in order', async () => {
  const tables = Array.from({ length: 20 }, (_, id) => (id % 2 === 0 ? a : b))
  assert.deepEqual(
    await complete(tables.map((table, id) => update(table, 'old', String(id)))),
    tables.map(({ name }, id) => `${name}${id}`),
  )
})

test('a moved row that is gone still leaves its old key, with a warning', async () => {
  const strict = { ...a, columns: a.columns.map((column) => ({ ...column, optional: false })) }
  assert.match(
    (await complete([update(strict, '1', 'gone')])).join(),
    /^delete,The log omits large/,
  )
})

test('a moved row that is gone has no event with a placeholder, until its key is used again', async () => {
  const insert: RowChange = { ...update(a, 'gone'), before: undefined, after: ['gone', 'new'] }
  const events = await complete([
    update(a, '1', 'gone'),
    { ...update(a, 'gone'), before: null },
    insert,
    update(a, 'gone'),
  ])
  assert.deepEqual(events.slice(0, -1), ['delete', 'new', 'placeholder'])
})
