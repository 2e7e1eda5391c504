import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ShareRecord } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { TieredCluster } from './tiered-cluster.ts'

const set = (configs: Record<string, string>) =>
  Object.entries(configs).map(([name, value]) => ({ name, value, operation: 'SET' as const }))

test('after an outage of the store, dead letters wait neither for loaded records nor for a batch that was split', async () => {
  const shareState = { 'share.coordinator.state.topic.num.partitions': '1', 'share.coordinator.state.topic.replication.factor': '2' }
  const cluster = await TieredCluster.with([1], { 'local.retention.bytes': '-2' }, { ...shareState, 'rsm.config.chunk.bytes': '4096' })
  const { bucket, nodes } = cluster
  await cluster.create('dlq.t', [1], { 'errors.deadletterqueue.group.enable': 'true', 'internal.segment.bytes': '500' })
  await cluster.append(6)
  await cluster.use(async (kafka) => {
    const configs = set({
      'share.auto.offset.reset': 'earliest',
      'errors.deadletterqueue.topic.name': 'dlq.t',
      'errors.deadletterqueue.copy.record.enable': 'true',
    })
    ;(await kafka.admin().incrementalAlterConfigs([{ type: 'GROUP', name: 'queue', configs }])).all()
    const consumer = kafka.shareConsumer({ groupId: 'queue', shareAcknowledgementMode: 'explicit' }).subscribe('t')
    let records: ShareRecord[] = []
    while (records.length === 0) records = [...(await consumer.poll({ timeoutMs: 1000 }))]
    ;(await kafka.admin().incrementalAlterConfigs([{ type: 'TOPIC', name: 't', configs: set({ 'local.retention.bytes': '1' }) }])).all()
    while (cluster.log().localLogStartOffset < 5) await sleep(nodes.machine(1).world.clock, 100)
    bucket.state = 'down'
    // The first segment.
    assert.equal(records.length, 5)
    for (const record of records) record.reject()
    await consumer.commit()
  })
  const letters = (): number => cluster.replica(1, 'dlq.t').log?.highWatermark ?? 0
  await nodes.simulation.run(20_000)
  assert.equal(letters(), 0)

  bucket.state = 'up'
  const { reads } = bucket
  assert.ok(await nodes.simulation.until(() => bucket.reads > reads, 20_000))
  await nodes.simulation.run(2000)
  assert.equal(letters(), 5)
})
