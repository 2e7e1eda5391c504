import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchHeader, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { buildTestBatch } from '../../test/log-world.ts'
import { batchAt, batchesAt, MEBIBYTE, sizedBatchAt } from '../../test/placed-batches.ts'
import { MAX_RELATIVE_OFFSET } from '../segments/offset-index.ts'
import scanForRecovery from './recovery-scan.ts'
import type { ScanInput, ScanOutput } from './recovery-scan.ts'

const PATH = '/log'

/** Two batches with a record each, and the scan of a file with these bytes. */
function batches(): Uint8Array[] {
  return [0, 1].map((offset) => {
    const bytes = buildTestBatch({ values: ['value'] }, 0)
    batchHeader.setBaseOffset(bytes, 0, offset)
    return bytes
  })
}

function scan(content: Uint8Array, input: Partial<ScanInput> = {}): ScanOutput {
  const disk = new MemoryDisk()
  disk.writeFile(PATH, content)
  const whole = {
    path: PATH,
    position: 0,
    end: content.length,
    baseOffset: 0,
    nextOffset: 0,
    budgetBytes: 1_000_000,
  }
  const outcome = scanForRecovery({ ...whole, ...input }, { disk, progress: () => {} })
  assert.ok('position' in outcome)
  assert.equal(disk.openFiles.size, 0)
  return outcome
}

test('a file that is shorter than it should be ends with its last whole batch', () => {
  const [first = new Uint8Array(0), second = new Uint8Array(0)] = batches()
  for (const left of [0, 20, second.length - 1]) {
    const content = Buffer.concat([first, second.subarray(0, left)])
    const { position, isDamaged, nextOffset } = scan(content, { end: first.length + second.length })
    assert.deepEqual(
      [position, isDamaged, nextOffset],
      [first.length, true, 1],
      `${left} bytes of the second batch`,
    )
    assert.equal(scan(second.subarray(0, left), { end: second.length }).isDamaged, true)
  }
})

test('a batch is kept if its offsets fit into the index of its segment', () => {
  for (const [offset, nextOffset] of [
    [MAX_RELATIVE_OFFSET, MAX_RELATIVE_OFFSET + 1],
    [MAX_RELATIVE_OFFSET + 1, 1],
  ] as const)
    assert.equal(scan(Buffer.concat(batchesAt(0, offset))).nextOffset, nextOffset)
})

test('a base offset that has grown is noticed, even if only the offset of the next batch is left', () => {
  const content = Buffer.concat([...batchesAt(0, 5), batchAt(2).subarray(0, 8)])
  assert.equal(scan(content).nextOffset, 1)
})

test('a slice ends once it has read its budget, and is damaged only if no batch can follow', () => {
  const content = Buffer.concat([sizedBatchAt(0, MEBIBYTE), sizedBatchAt(1)])
  const slice = (position: number, budgetBytes: number): unknown => {
    const { nextOffset, isDamaged } = scan(content, { position, budgetBytes })
    return [nextOffset, isDamaged]
  }
  assert.deepEqual(slice(0, MEBIBYTE), [1, false])
  assert.deepEqual(slice(0, MEBIBYTE + 1), [2, true])
  assert.deepEqual(slice(MEBIBYTE, RECORD_BATCH_OVERHEAD), [2, true])
})

test('a base offset that has grown is noticed also in a batch that ends near the end of a read', () => {
  for (const sizeBytes of [MEBIBYTE - 8, MEBIBYTE - 7, MEBIBYTE, MEBIBYTE + 1]) {
    const content = Buffer.concat([sizedBatchAt(64, sizeBytes), batchAt(1)])
    assert.equal(scan(content).nextOffset, 0, `${sizeBytes} bytes`)
  }
})
