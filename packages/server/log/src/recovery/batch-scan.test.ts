import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { MEBIBYTE, sparseReplica } from '../../test/placed-batches.ts'
import { FIRST } from '../../test/replica.ts'
import type { Replica } from '../../test/replica.ts'
import { StoredLog } from '../partition/stored-log.ts'
import { isIntact, scanBatches } from './batch-scan.ts'

/** The sizes of the batches that a scan of the first segment visits, and where it ends. */
function scan({ log }: Replica, end: number, limit = Infinity): [number[], number] {
  assert.ok(log instanceof StoredLog)
  const sizes: number[] = []
  const steps = scanBatches(log.log.segments.first, 0, end, (bytes, at, _position, sizeBytes) => {
    assert.ok(isIntact(bytes, at, sizeBytes))
    return sizes.push(sizeBytes) <= limit
  })
  for (let count = 0; count < 10; count++) {
    const step = steps.next()
    if (step.done === true) return [sizes, step.value]
  }
  return assert.fail('the scan does not end')
}

const sum = (sizes: readonly number[]): number => sizes.reduce((total, size) => total + size, 0)

test('every batch is visited whole, wherever the end of a read falls', () => {
  for (const sizes of [
    [RECORD_BATCH_OVERHEAD],
    [MEBIBYTE, RECORD_BATCH_OVERHEAD],
    [MEBIBYTE - RECORD_BATCH_OVERHEAD, 100, MEBIBYTE + 1],
  ])
    assert.deepEqual(scan(sparseReplica(sizes), sum(sizes)), [sizes, sum(sizes)])
})

test('a scan ends before a batch that crosses its end, or that the visitor does not take', () => {
  const replica = sparseReplica([100, 100, 100])
  assert.deepEqual(scan(replica, 299), [[100, 100], 200])
  assert.deepEqual(scan(replica, 300, 1), [[100, 100], 100])
})

test('a scan ends at the last whole batch of a file that is shorter than it should be', () => {
  const replica = sparseReplica([100, 100])
  const file = replica.disk.open(`${FIRST}.log`)
  for (const sizeBytes of [199, 161, 160, 100]) {
    file.truncate(sizeBytes)
    assert.deepEqual(scan(replica, 200), [[100], 100])
  }
  file.truncate(99)
  assert.deepEqual(scan(replica, 100), [[], 0])
})
