import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'
import { FileWindow } from './file-window.ts'

const PAGE_BYTES = 4096
const CONTENT = Uint8Array.from({ length: 3 * PAGE_BYTES + 10 }, (_, at) => 1 + (at % 251))

/** A window on a file whose reads fail if they touch `badPage`. `reads` has their lengths. */
function windowOn(badPage = -1, code = 'EIO'): { window: FileWindow; reads: number[] } {
  const disk = new MemoryDisk()
  disk.writeFile('/file', CONTENT)
  const file = disk.open('/file')
  const read = file.read.bind(file)
  const reads: number[] = []
  file.read = (into, at, length, position) => {
    reads.push(length)
    // A read that fails may have changed the buffer.
    into.fill(0xff, at, at + length)
    if (position < (badPage + 1) * PAGE_BYTES && position + length > badPage * PAGE_BYTES)
      throw new DiskError(code, '/file', 'cannot read')
    return read(into, at, length, position)
  }
  return { window: new FileWindow(file), reads }
}

test('a window returns the bytes of any range in any order, and fewer at the end of the file', () => {
  const { window } = windowOn()
  for (const position of [5000, 5001, 4999, 0, CONTENT.length - 3, CONTENT.length + 1, 7]) {
    for (const length of [0, 1, 100])
      assert.deepEqual(window.at(position, length), CONTENT.subarray(position, position + length))
  }
})

test('one read of the file serves all later ranges that it covers', () => {
  const { window, reads } = windowOn()
  for (const position of [10, 10, 20, CONTENT.length - 5, CONTENT.length]) window.at(position, 5)
  window.at(0, 0)
  assert.deepEqual(reads, [CONTENT.length - 10])
})

test('only the page that the device cannot read appears as zeros', () => {
  for (const badPage of [0, 1, 3]) {
    const expected = CONTENT.slice().fill(0, badPage * PAGE_BYTES, (badPage + 1) * PAGE_BYTES)
    const { window } = windowOn(badPage)
    for (const position of [100, 0])
      assert.deepEqual(window.at(position, Infinity), expected.subarray(position))
  }
})

test('other errors of a read are not taken for damage', () => {
  assert.throws(() => windowOn(1, 'ENOMEM').window.at(0, 1), { code: 'ENOMEM' })
})
