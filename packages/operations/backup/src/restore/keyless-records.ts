// A topic can have records without a key from before it was compacted. It takes no more of them
// from a producer, and so none from a restore with new offsets.
import type { RecordBatch } from '@samsa/protocol'
import { BackupError } from '../backup-error.ts'
import type { Selection } from './selection.ts'
import type { Task } from './topic-restore.ts'

const POLICY = 'cleanup.policy'

/** Throws a BackupError if the target would reject a record. It reads the topic to find out. */
export async function checkKeys(task: Task, select: Selection): Promise<void> {
  const { plan, wanted, found } = task
  if (found?.isInUse === true || (found ?? wanted).keepsOffsets || !isCompacted(task)) return
  const { name, partitions } = wanted.source
  for (const partition of partitions.keys()) {
    const written = found?.partitions[partition]?.endOffset ?? 0
    const offset = await findKeyless(select(plan, partition), written)
    if (offset === undefined) continue
    throw new BackupError(
      `The record at offset ${offset} of ${name}-${partition} has no key. With new offsets, a compacted topic rejects it. ` +
        `Restore ${name} alone with --topic-config ${POLICY}=delete --topic-config retention.ms=-1 --topic-config retention.bytes=-1, and set these configs back afterwards. ` +
        'Compaction then removes the records without a key. Nothing was changed.',
    )
  }
}

function isCompacted({ wanted: { overrides, source }, found }: Task): boolean {
  const saved = source.effectiveConfigs ?? source.configs
  const policy = overrides[POLICY] ?? found?.configs[POLICY] ?? saved[POLICY]
  return policy?.includes('compact') === true
}

/** The first `written` records are in the target already. */
async function findKeyless(
  source: AsyncIterable<RecordBatch[]>,
  written: number,
): Promise<number | undefined> {
  let count = 0
  for await (const batches of source)
    for (const batch of batches)
      for (const { key, offset } of batch.records())
        if (++count > written && key === null) return offset
  return undefined
}
