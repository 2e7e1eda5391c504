import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { required } from '../../test/context.ts'
import { sourceWith, tableWith } from '../../test/memory-database.ts'
import { visibilityIn } from '../postgres/watermarks.ts'
import { captureSettings } from '../settings.ts'
import type { Row } from '../table.ts'
import { textType } from '../types/scalars.ts'
import { Chunk, Scan } from './chunk.ts'
import type { RowChange } from './database.ts'

const table = tableWith('a', { id: textType(), text: textType() })
const window = { table, low: () => false, high: {} }
const rowsOf = (...texts: string[]): Row[] => texts.map((text) => text.split(''))

function change(before: Row | null | undefined, after?: Row): RowChange {
  return { type: 'row', ordinal: 1, table, before, after, source: sourceWith(null) }
}

function remaining(changes: RowChange[], properties: Properties = {}): Row[] {
  const config = parseSettings(captureSettings, { ...required, ...properties })
  const bounds = { order: '', upTo: undefined, last: undefined }
  const chunk = new Chunk(config, window, bounds, ['id'], rowsOf('1a', '2a', '3a'))
  for (const one of changes) chunk.changed(one)
  return [...chunk.rows]
}

test('a row stays in its chunk, with the new values, if no event has them all', () => {
  const changes = [change(null, ['1', 'b']), change(null, ['2', undefined])]
  assert.deepEqual(remaining(changes), rowsOf('2a', '3a'))
  for (const skips of [{ 'skipped.operations': 'u' }, { 'skip.messages.without.change': 'true' }]) {
    assert.deepEqual(remaining(changes, skips), rowsOf('1b', '2a', '3a'))
    assert.deepEqual(remaining([change(['1'], ['4', 'a']), change(['2'])], skips), rowsOf('3a'))
  }
})

test('a scan omits one of several equal rows for each that a change has removed', async () => {
  async function* batches(): AsyncGenerator<Row[]> {
    yield rowsOf('1a', '1a', '2a')
    yield rowsOf('3a', '4a')
  }
  const rest = batches()
  const scan = new Scan(window, ['id', 'text'], rest, await rest.next())
  scan.changed(change(['1', 'a']))
  scan.changed(change(['3', 'a'], ['2', 'a']))
  scan.changed(change(['2', 'a']))
  assert.deepEqual(
    [await scan.nextRows(), await scan.nextRows(), await scan.nextRows()],
    [rowsOf('1a', '2a'), rowsOf('4a'), undefined],
  )
})

test('a snapshot of PostgreSQL sees the right transactions where their ids wrap around', () => {
  const turn = 2 ** 32
  const sees = visibilityIn(`${turn - 2}:${turn + 5}:${turn - 2},${turn + 3}`)
  assert.deepEqual([turn - 3, turn - 2, turn - 1, 3, 4, 5, 6].filter(sees), [turn - 3, turn - 1, 4])
})
