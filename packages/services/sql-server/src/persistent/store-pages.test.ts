import assert from 'node:assert/strict'
import { test } from 'node:test'
import { rowText, valuePrinter } from './store-pages.ts'

test('a page has the columns of its reader, whether those are older or newer', () => {
  const older = [{ name: 'TOTAL', type: { kind: 'INTEGER' } }] as const
  const newer = [{ name: 'MEAN', type: { kind: 'DOUBLE' } }, ...older] as const
  assert.deepEqual(rowText(older).parse(valuePrinter(newer, ['TOTAL'])([1.5, 3])), [3])
  assert.deepEqual(rowText(newer).parse(valuePrinter(older, ['MEAN', 'TOTAL'])([3])), [null, 3])
  assert.deepEqual(rowText(newer).parse(valuePrinter(newer)([1.5, 3])), [1.5, 3])
})
