import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULT_LOG_CONFIG } from '@samsa/log'
import { batchHeader } from '@samsa/protocol'
import { simLogging } from '@samsa/sim'
import { onLedPartition } from '../../../test/led-partition.ts'
import { encodeBatch } from '../../../test/sim-cluster.ts'
import { MetadataLog } from './metadata-log.ts'

test('a fault of the metadata log is a DiskError that names its kind, also if it would pass', async () => {
  for (const [code, message] of [
    ['ENOMEM', 'cannot append to the metadata log: the process lacks descriptors or memory'],
    ['EIO', 'cannot append to the metadata log: its disk has failed'],
  ] as const) {
    await onLedPartition(1, async ({ world: { disk, clock }, fail }) => {
      const log = new MetadataLog({
        disk,
        clock,
        logger: simLogging().logger('test'),
        directory: '/data',
        config: DEFAULT_LOG_CONFIG,
        wasCleanShutdown: true,
      })
      const batch = Buffer.from(encodeBatch(['record'], 0))
      batchHeader.setLeaderEpoch(batch, 0, 1)
      fail('write', code)
      assert.throws(() => log.append(batch), { name: 'DiskError', message })
    })
  }
})
