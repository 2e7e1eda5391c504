import assert from 'node:assert/strict'
import { test } from 'node:test'
import { issueVoucher, readVoucher } from './vouchers.ts'

test('a voucher names its user, only with its key, unchanged and for a minute', () => {
  const ada = { principal: 'User:ada', host: '10.0.0.1' }
  const voucher = issueVoucher('key', ada, 0)
  assert.deepEqual(readVoucher('key', voucher, 59_999), { ...ada, expiresAtMs: 60_000 })
  const [claims] = issueVoucher('key', { principal: 'User:admin' }, 0).split('.')
  const rejected = [
    readVoucher('key', voucher, 60_000),
    readVoucher('other', voucher, 0),
    readVoucher('key', `${claims}.${voucher.split('.')[1]}`, 0),
    readVoucher('key', `${claims}.AA`, 0),
    readVoucher('key', undefined, 0),
  ]
  assert.deepEqual(new Set(rejected), new Set([undefined]))
})
