import type { Admin } from '@samsa/client'
import { note, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { counted, sumOf } from '@samsa/stdx'
import { RESPONSE_TIMEOUT_MS } from './node-views.ts'

const RECENT_MS = 86_400_000

/**
 * A finding for each share group that has given up records without dead letters, by group. It is a
 * warning for a day, and then a note. Groups and partitions that cannot be described are left out,
 * and Apache Kafka reports none.
 */
export async function findDroppedRecords(
  admin: Admin,
  nowMs: number,
): Promise<Map<string, Finding>> {
  const options = { timeoutMs: RESPONSE_TIMEOUT_MS }
  const { groups } = await admin.listGroups(options)
  const query = Object.fromEntries(
    groups.filter(({ type }) => type === 'Share').map(({ groupId }) => [groupId, null]),
  )
  const findings = new Map<string, Finding>()
  for (const [groupId, offsets] of await admin.listShareGroupOffsets(query, options)) {
    if (offsets instanceof Error) continue
    const drops = [...offsets].flatMap(([partition, offset]) =>
      offset instanceof Error || offset?.dropped === undefined
        ? []
        : { partition, ...offset.dropped },
    )
    const [last] = drops.sort((a, b) => b.lastAtMs - a.lastAtMs)
    if (last === undefined) continue
    const total = sumOf(drops, ({ count }) => count)
    const finding = (nowMs - last.lastAtMs < RECENT_MS ? warning : note)(
      `The share group ${groupId} has dropped ${counted(total, 'record')} without a dead letter. The last was offset ${last.lastOffset} of ${last.partition}, at ${new Date(last.lastAtMs).toISOString()}.`,
      "The brokers' logs have all offsets. To keep records that are rejected or reach the delivery limit, give the group a working errors.deadletterqueue.topic.name.",
    )
    findings.set(groupId, finding)
  }
  return findings
}
