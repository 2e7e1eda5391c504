import assert from 'node:assert/strict'
import { test } from 'node:test'
import { present } from '@samsa/stdx'
import { BufferPool } from '@samsa/wire'
import type { ServerConnection } from '@samsa/wire'
import { OperatedCluster } from '../../../test/operated-cluster.ts'
import { RecordBuffers } from './record-buffers.ts'

test('while the memory for responses is used up, only one of up to 4 KiB does not wait', async () => {
  const cluster = await OperatedCluster.start()
  const buffers = new RecordBuffers(new BufferPool(), cluster.context(1))
  const peer = { connection: { pendingBytes: 0 }, isClosed: false } as ServerConnection
  const releases = new Map<number, (() => void) | undefined>()
  for (const sizeBytes of [256 * 1024 * 1024, 4097, 4096]) {
    const slice = {
      sizeBytes,
      hot: false,
      copyTo: () => sizeBytes,
      readCold: (_into: Uint8Array, _at: number, done: (bytesRead: number) => void) =>
        done(sizeBytes),
      bytes: () => new Uint8Array(0),
      fileRange: () => undefined,
      retain: () => () => {},
    }
    buffers.fill(
      peer,
      [{ slice }],
      () => false,
      (_records, release) => releases.set(sizeBytes, release),
    )
  }
  assert.deepEqual([releases.has(4096), releases.has(4097)], [true, false])
  present(releases.get(256 * 1024 * 1024), 'the release of the large response')()
  assert.ok(releases.has(4097))
})
