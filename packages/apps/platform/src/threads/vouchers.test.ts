import assert from 'node:assert/strict'
import { test } from 'node:test'
import { issueVoucher, readVoucher } from './vouchers.ts'

test('a voucher names its user to one service of one node, unchanged and for a minute', () => {
  const registry = { key: 'key', service: 'registry' } as const
  const ada = { principal: 'User:ada', host: '10.0.0.1' }
  const voucher = issueVoucher(registry, ada, 0)
  assert.deepEqual(readVoucher(registry, voucher, 59_999), { ...ada, expiresAtMs: 60_000 })
  const [claims] = issueVoucher(registry, { principal: 'User:admin' }, 0).split('.')
  const rejected = [
    readVoucher(registry, voucher, 60_000),
    readVoucher({ ...registry, key: 'other' }, voucher, 0),
    readVoucher({ ...registry, service: 'connect' }, voucher, 0),
    readVoucher(registry, `${claims}.${voucher.split('.')[1]}`, 0),
    readVoucher(registry, `${claims}.AA`, 0),
    readVoucher(registry, undefined, 0),
  ]
  assert.deepEqual(new Set(rejected), new Set([undefined]))
})
