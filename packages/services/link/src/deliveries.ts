// After a cutover the source goes on delivering its delayed records, and so does this cluster.
import { createHash } from 'node:crypto'
import { DELAY_HEADERS } from '@samsa/config'
import type { Record } from '@samsa/protocol'
import { readRange } from './comparison.ts'
import type { OffsetRange, Sides } from './comparison.ts'

/** Whether it has the header that a scheduler adds. */
export function isDelivery({ headers }: Record): boolean {
  const last = headers.at(-1)?.key
  return last === DELAY_HEADERS.dueAt || last === DELAY_HEADERS.error
}

/**
 * Returns whether this cluster has made one of the source's deliveries too, at any offset of `ours`.
 * Call that once for each delivery in `theirs`: a copy here stands for only one of them.
 */
export async function matchDeliveries(
  { source, target }: Sides,
  theirs: OffsetRange,
  ours: OffsetRange,
): Promise<(delivery: Record) => boolean> {
  const [unmatched, matched] = [new Map<string, number>(), new Map<string, number>()]
  for await (const records of readRange(source, theirs))
    for (const record of records.filter(isDelivery)) add(unmatched, fingerprintOf(record))
  for await (const records of unmatched.size === 0 ? [] : readRange(target, ours)) {
    for (const fingerprint of records.filter(isDelivery).map(fingerprintOf))
      if (take(unmatched, fingerprint)) add(matched, fingerprint)
    if (unmatched.size === 0) break
  }
  return (delivery) => take(matched, fingerprintOf(delivery))
}

function add(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}

function take(counts: Map<string, number>, key: string): boolean {
  const count = counts.get(key) ?? 0
  if (count > 1) counts.set(key, count - 1)
  else counts.delete(key)
  return count > 0
}

function fingerprintOf({ key, value, headers }: Record): string {
  const hash = createHash('sha256')
  for (const part of [key, value, ...headers.flatMap((header) => [header.key, header.value])])
    hash.update(`${part?.length} `).update(part ?? '')
  return hash.digest('base64')
}
