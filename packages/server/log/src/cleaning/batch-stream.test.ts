import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchBuilder, batchHeader } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { CorruptSegmentError, readBatchesFrom } from './batch-stream.ts'
import type { BatchRange } from './batch-stream.ts'

/** A batch of one offset. Without a value it is only a header, as compaction leaves them. */
function batch(baseOffset: number, valueBytes?: number): Buffer {
  const builder = new BatchBuilder({ baseOffset })
  if (valueBytes !== undefined) builder.append(0, null, new Uint8Array(valueBytes))
  return Buffer.from(builder.build(0))
}

/** The offsets in each slice of a segment that has the offsets from 10 to 19. */
function readSlices(bytes: Buffer, range: Partial<BatchRange> = {}): number[][] {
  const disk = new MemoryDisk()
  disk.writeFile('/segment', bytes)
  const file = disk.open('/segment')
  const whole = {
    end: bytes.length,
    budgetBytes: bytes.length,
    bufferBytes: 1000,
    stop: new SharedArrayBuffer(4),
    offsets: { from: 10, to: 20 },
  }
  const slices: number[][] = []
  for (let position = 0; position < bytes.length;) {
    const offsets: number[] = []
    position = readBatchesFrom(file, { ...whole, ...range, position }, (buffer, at) => {
      offsets.push(batchHeader.baseOffset(buffer, at))
      return true
    })
    slices.push(offsets)
    if (offsets.length === 0) break
  }
  return slices
}

test('each batch is read once, whatever the size of the buffer', () => {
  const bytes = Buffer.concat([batch(10), batch(11, 200), batch(15, 1), batch(19)])
  for (const bufferBytes of [1, 60, 61, 62, 122, 269, 270, 271, bytes.length])
    assert.deepEqual(readSlices(bytes, { bufferBytes }), [[10, 11, 15, 19]], `${bufferBytes} bytes`)
})

test('a slice ends when its budget is used, and reads nothing once it is stopped', () => {
  const batches = [10, 11, 12].map((offset) => batch(offset))
  const [bytes, bufferBytes] = [Buffer.concat(batches), batch(10).length]
  assert.deepEqual(readSlices(bytes, { bufferBytes, budgetBytes: 2 * bufferBytes }), [
    [10, 11],
    [12],
  ])
  const stop = new SharedArrayBuffer(4)
  Atomics.store(new Int32Array(stop), 0, 1)
  assert.deepEqual(readSlices(bytes, { stop }), [[]])
})

test('a batch that is cut off, changed, out of order or outside its segment is corrupt', () => {
  const changed = (position: number, value: number): Buffer =>
    batch(11, 5).fill(value, position, position + 1)
  const damaged = {
    'cut in its header': [batch(10), batch(11, 5).subarray(0, 30)],
    'cut in its records': [batch(10), batch(11, 5).subarray(0, -1)],
    'shorter than a header': [batch(10), changed(11, 48)],
    'another magic': [batch(10), changed(16, 1)],
    'a wrong CRC': [batch(10), changed(69, 1)],
    'a repeated offset': [batch(10), batch(10)],
    'below the segment': [batch(9)],
    'beyond the segment': [batch(20)],
  }
  for (const [name, batches] of Object.entries(damaged))
    assert.throws(() => readSlices(Buffer.concat(batches)), CorruptSegmentError, name)
})

test('a file that is shorter than its segment is corrupt, whatever the size of the buffer', () => {
  const bytes = batch(10, 5)
  const end = bytes.length
  for (const bufferBytes of [end - 1, end, end + 1])
    assert.throws(() => readSlices(bytes.subarray(0, -1), { end, bufferBytes }), /ends within/)
})
