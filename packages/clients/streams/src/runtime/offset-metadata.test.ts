import assert from 'node:assert/strict'
import { test } from 'node:test'

import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts'

const metadata = (toWindowsMs: number) => ({
  partitionTimeMs: 30,
  processors: new Map([['window', 25]]),
  merge: { processed: new Map([[1, 7]]), passed: { allMs: 10, toWindowsMs } },
})

test('the metadata of an offset keeps both watermarks', () => {
  assert.deepEqual(decodeOffsetMetadata(encodeOffsetMetadata(metadata(20))), metadata(20))
})

test('the only watermark of an earlier version counts as both', () => {
  const withoutLastField = Buffer.from(encodeOffsetMetadata(metadata(20)), 'base64').subarray(0, -8)
  assert.deepEqual(decodeOffsetMetadata(withoutLastField.toString('base64')), metadata(10))
})
