import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findIdleKeys } from './validation.ts'

test('keys that have no effect are named', () => {
  const idle = (more: object) => [
    ...findIdleKeys({ 'iceberg.tables': 'shop.orders', ...more }).keys(),
  ]
  const ids = {
    'iceberg.table.shop.orders.id-columns': 'id',
    'iceberg.tables.default-id-columns': 'id',
  }
  assert.deepEqual(idle(ids), Object.keys(ids))
  assert.deepEqual(idle({ ...ids, 'iceberg.tables.upsert-mode-enabled': 'true' }), [])
  const misnamed = { 'iceberg.table.orders.partition-by': 'day(at)' }
  assert.deepEqual(idle(misnamed), Object.keys(misnamed))
  const pattern = { 'iceberg.table.shop.orders.route-regex': 'order' }
  assert.deepEqual(idle(pattern), Object.keys(pattern))
  assert.deepEqual(idle({ ...pattern, 'iceberg.tables.route-field': 'type' }), [])
})
