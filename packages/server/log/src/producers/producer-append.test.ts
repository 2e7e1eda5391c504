import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes } from '@samsa/protocol'
import { buildTestBatch } from '../../test/log-world.ts'
import { ProducerAppend } from './producer-append.ts'
import { ProducerEntry } from './producer-entry.ts'

test('a producer with an open transaction may write only transactional batches, wherever it began', () => {
  for (const firstOffset of [0, 5]) {
    const append = new ProducerAppend(new ProducerEntry(1), 'client', undefined, 'words-0')
    const codes = [true, true, false].map((isTransactional, baseSequence) => {
      const producer = { producerId: 1, producerEpoch: 0, baseSequence, isTransactional }
      const batch = buildTestBatch({ values: ['value'], ...producer }, 1)
      return append.appendData(batch, 0, firstOffset + baseSequence)?.errorCode
    })
    assert.deepEqual(codes, [undefined, undefined, errorCodes.INVALID_TXN_STATE])
  }
})
