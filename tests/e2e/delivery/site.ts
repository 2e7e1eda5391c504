// The broker of a test, and what the test writes to it and reads from it.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startKafka } from '@samsa/testing'
import type { KafkaOptions } from '@samsa/testing'
import type { Connection } from './connection.ts'
import type { Group } from './members.ts'
import { hasOutput, isShared } from './table.ts'
import { numberIn } from './values.ts'

export type Site = Awaited<ReturnType<typeof openSite>>

/** With these, a new member of a share group or of a KIP-848 group soon has its partitions. */
export const FAST_HEARTBEATS = {
  'group.share.min.heartbeat.interval.ms': 250,
  'group.share.heartbeat.interval.ms': 250,
  'group.consumer.min.heartbeat.interval.ms': 250,
  'group.consumer.heartbeat.interval.ms': 250,
}

export async function openSite(options: KafkaOptions & { readonly isOnDisk?: boolean } = {}) {
  const { isOnDisk, ...rest } = options
  const folder = mkdtempSync(join(tmpdir(), 'samsa-delivery-'))
  const broker = await startKafka({
    ...rest,
    ...(isOnDisk && { dataDirectory: join(folder, 'data') }),
  })
  const admin = broker.client().admin()
  const connection: Connection = { bootstrapServers: broker.bootstrapServers, folder }

  /** Creates the topics of a consumer, and lets a share group start at the first record. */
  async function prepareGroup(group: Group, lockMs = 30_000): Promise<void> {
    const { topic } = group
    await broker.createTopic(topic, { partitions: 2 })
    if (hasOutput(group)) await broker.createTopic(`${topic}-out`)
    if (!isShared(group)) return
    const settings = {
      'share.auto.offset.reset': 'earliest',
      'share.record.lock.duration.ms': String(lockMs),
    }
    const configs = Object.entries(settings).map(([name, value]) => ({
      name,
      value,
      operation: 'SET' as const,
    }))
    ;(await admin.incrementalAlterConfigs([{ type: 'GROUP', name: topic, configs }])).all()
  }

  /**
   * Writes this many records to each partition, and returns their values, which number the records
   * of the topic.
   */
  async function append(topic: string, counts: readonly number[]): Promise<number[]> {
    let next = (await valuesIn(topic)).length
    const records = counts.flatMap((length, partition) =>
      Array.from({ length }, () => ({ partition, key: 'k', value: String(next++) })),
    )
    await broker.produce(topic, records)
    return records.map(({ value }) => Number(value))
  }

  async function valuesIn(topic: string): Promise<number[]> {
    const records = await broker.records(topic, { isolation: 'read_committed' })
    return records.map(({ value }) => numberIn(value))
  }

  async function close(): Promise<void> {
    await broker.close()
    rmSync(folder, { recursive: true })
  }

  return { broker, admin, connection, prepareGroup, append, valuesIn, close }
}
