// The backup of a partition whose few records lie billions of offsets apart.
import { BatchBuilder } from '@samsa/protocol'
import { putChunk } from '../src/store/chunks.ts'
import { putRun } from '../src/store/runs.ts'
import { Case } from './cases.ts'

/** Their keys alternate between two. */
export const SPARSE_OFFSETS = [0, 2 ** 30 + 1, 2 ** 32 + 5, 2 ** 33]
export const SPARSE_END = 2 ** 33 + 2 ** 31

export async function sparseBackup(name: string): Promise<Case> {
  const store = new Case(name)
  const timeMs = Date.now() - 1000
  const topic = { name, topicId: 'sparse' }
  const batches = SPARSE_OFFSETS.map((baseOffset, index) => {
    const builder = new BatchBuilder({ baseOffset })
    builder.appendAt(0, timeMs, Buffer.from(String(index % 2)), Buffer.from('v'))
    return builder.build()
  })
  const chunk = { partition: 0, branch: '', isGap: false, fromOffset: 0, toOffset: SPARSE_END }
  await putChunk(store, topic, chunk, Buffer.concat(batches))
  const partitions = [{ startOffset: 0, endOffset: SPARSE_END, openProducers: [] }]
  const saved = { ...topic, replicationFactor: 1, configs: {}, partitions, groups: [] }
  await putRun(store, { timeMs, clusterId: 'lost', topics: [saved] })
  return store
}
