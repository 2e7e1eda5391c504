// Stored records that are written again, or leave the console as files. They keep their bytes.
import { rejectWith } from '@samsa/http'
import type { Input, Place } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { applyEdit } from './drafts.ts'
import { masksFor } from './masking.ts'
import type { RawRecord } from './record-run.ts'
import { recordAt } from './search.ts'

export async function produceCopy(
  call: Call,
  { topic, to, toPartition, ...edit }: Input<'produceCopy'>,
): Promise<Place> {
  await requireTarget(call, to, toPartition)
  const source = await recordAt(call.clients.cluster, { topic, ...edit }, true)
  await requireCopyable(call, topic, source)
  await using producer = call.clients.newProducer()
  const { partition, offset } = await producer.send({
    topic: to,
    ...(toPartition !== undefined && { partition: toPartition }),
    ...(await applyEdit(call, to, source, edit)),
  })
  return { topic: to, partition, offset }
}

/** A producer would create a missing topic, and wait for a missing partition. */
export async function requireTarget(
  { site, clients: { cluster } }: Call,
  topic: string,
  partition = 0,
): Promise<void> {
  site.audit.protect(topic)
  cluster.forget(topic)
  if (partition >= (await cluster.topic(topic)).partitions.length)
    rejectWith(404, `${topic} has no partition ${partition}`)
}

/** A copy would show what the masks hide. */
export async function requireCopyable(call: Call, topic: string, record: RawRecord): Promise<void> {
  const place = `offset ${record.offset} of ${topic}-${record.partition}`
  if (record.overLimit !== undefined) rejectWith(400, `At ${place}: ${record.overLimit}`)
  if (call.site.settings.masks.length === 0) return
  if ((await masksFor(call).ofRecord(topic, record.headers)).length > 0)
    rejectWith(403, `The record at ${place} is masked, and cannot be copied`)
}
