// What the rest of a broker does with the long gaps of a restored log.
import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { restore } from '../src/index.ts'
import { SPARSE_END, SPARSE_OFFSETS, sparseBackup } from './sparse-backup.ts'

async function restoreSparse(kafka: TestKafka, configs: Record<string, string> = {}) {
  const admin = kafka.client().admin()
  await restore(admin.cluster, await sparseBackup('sparse'), { topics: ['sparse'], configs })
  return admin
}

const offsetsIn = async (kafka: TestKafka): Promise<number[]> =>
  (await kafka.records('sparse')).map(({ offset }) => offset)

test('a share group acquires no long gap, also behind a record that is not finished', async () => {
  await using kafka = await startKafka()
  const admin = await restoreSparse(kafka)
  const start = { topic: 'sparse', partition: 0, offset: 0 }
  ;(await admin.alterShareGroupOffsets('queue', [start])).all()
  await kafka.produce('sparse', { key: 'new', value: 'v' })
  const progress = async () =>
    (await admin.listShareGroupOffsets({ queue: null })).one('queue').one('sparse-0')
  await using worker = kafka.client().shareConsumer({ groupId: 'queue' })
  worker.subscribe('sparse')
  const [held] = await worker.poll({ timeoutMs: 20_000 })
  await eventually(async () => assert.equal((await progress())?.lag, SPARSE_END + 2 - 2 ** 30))
  held?.accept()
  const offsets = [held?.offset]
  for (let polls = 0; polls < 20 && offsets.at(-1) !== SPARSE_END; polls++)
    for (const job of await worker.poll({ timeoutMs: 1000 })) {
      job.accept()
      offsets.push(job.offset)
    }
  assert.deepEqual(offsets, [...SPARSE_OFFSETS, SPARSE_END])
  await worker.commit()
  assert.equal((await progress())?.lag, 0)
})

test('the cleaner keeps the last value of a key across them', async () => {
  await using kafka = await startKafka({ config: { 'log.cleaner.backoff.ms': 50 } })
  await restoreSparse(kafka, {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
    'segment.ms': '1',
  })
  await kafka.produce('sparse', { key: 'new', value: 'v' })
  const expected = [...SPARSE_OFFSETS.slice(-2), SPARSE_END]
  await eventually(async () => assert.deepEqual(await offsetsIn(kafka), expected))
  await kafka.restart({ crash: true })
  assert.deepEqual(await offsetsIn(kafka), expected)
})

test('they are read from a tiered store', async () => {
  using cold = mkdtempDisposableSync(join(tmpdir(), 'samsa-gaps-'))
  await using kafka = await startKafka({
    config: {
      'remote.log.storage.system.enable': true,
      'rsm.config.url': `file:${cold.path}`,
      'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
      'remote.log.manager.task.interval.ms': 50,
      'log.retention.check.interval.ms': 50,
      'log.initial.task.delay.ms': 0,
    },
  })
  const admin = await restoreSparse(kafka, {
    'remote.storage.enable': 'true',
    'local.retention.bytes': '1',
    'segment.ms': '1',
  })
  await kafka.produce('sparse', { key: 'new', value: 'v' })
  await eventually(async () => {
    const local = await admin.listOffsets([
      { topic: 'sparse', partition: 0, offset: 'earliestLocal' },
    ])
    assert.ok(local.one('sparse-0').offset > (SPARSE_OFFSETS.at(-2) ?? 0))
  })
  assert.deepEqual(await offsetsIn(kafka), [...SPARSE_OFFSETS, SPARSE_END])
})
