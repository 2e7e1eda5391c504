import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  buildBatch,
  encodeRequestFrame,
  ProduceRequest,
  summarizeBatch,
  ZERO_UUID,
} from '@samsa/protocol'
import createJob from '../io-threads/summary-job.ts'
import { withSummaries } from './produced-records.ts'

test('each compressed batch of a request gets its own summary from the thread', () => {
  const topicData = ['a', 'b'].map((name) => ({
    name,
    topicId: ZERO_UUID,
    partitionData: (['none', 'gzip', 'zstd'] as const).map((compression, index) => ({
      index,
      records: buildBatch({ compression }, [{ timestamp: 1, value: Buffer.from(name) }]),
    })),
  }))
  const header = { correlationId: 1, clientId: 'me' }
  const frame = Buffer.concat(encodeRequestFrame(ProduceRequest, 9, header, { topicData }))
  const job = createJob({ loadCrc32c: () => undefined, loadCodec: () => undefined })
  const summaries = withSummaries(topicData, { numbers: job(frame.subarray(4)), workMs: 0 })
    .flatMap(({ partitionData }) => partitionData)
    .map(({ summary }) => summary)
  const batches = topicData.flatMap(({ partitionData }) => partitionData)
  assert.deepEqual(
    summaries,
    batches.map(({ records }) => summarizeBatch(records, 1000)),
  )
  assert.equal(summaries.filter(Boolean).length, 4)
})
