import assert from 'node:assert/strict'
import { test } from 'node:test'
import { formatLsn, parseLsn, parsePosition } from './lsn.ts'
import { findGap, growthWarning } from './slot.ts'

const MIB = 2 ** 20
const slot = {
  name: 's',
  database: 'd',
  plugin: 'pgoutput',
  pid: null,
  isLost: false,
  allowsCopies: true,
  isCopy: false,
  isTemporary: false,
  confirmedLsn: 16,
  currentLsn: 32,
  retainedBytes: 9 * MIB,
  safeBytes: null,
}

test('a slot continues only from its confirmed position on', () => {
  assert.deepEqual(
    [15, 16, 32].map((lsn) => findGap('s', slot, lsn)),
    ['the replication slot s is at 0/10, after the offset 0/F', undefined, undefined],
  )
  assert.match(findGap('s', undefined, 16) ?? '', /no longer exists/)
  assert.match(findGap('s', { ...slot, isLost: true }, 16) ?? '', /removed WAL/)
})

test("a slot warns at the configured size, or at half of the server's limit", () => {
  assert.equal(growthWarning('s', { ...slot, safeBytes: 10 * MIB }, 10 * MIB), undefined)
  assert.match(growthWarning('s', slot, 9 * MIB) ?? '', /retains 9\.0 MiB.*fill the disk/)
  assert.match(
    growthWarning('s', { ...slot, safeBytes: 8 * MIB }, 10 * MIB) ?? '',
    /After 8\.0 MiB more/,
  )
})

test('an offset of Debezium continues at its last commit', () => {
  assert.deepEqual(parsePosition({ lsn: 30n, lsn_commit: 20n }), { lsn: 20 })
  assert.throws(() => parsePosition({ lsn: '0/1' }), /needs "lsn"/)
  assert.equal(formatLsn(parseLsn('1A/F0000001')), '1A/F0000001')
})
