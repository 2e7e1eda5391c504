import type { Admin } from '@samsa/client'
import { commitOffsets, upTo } from '../group-offsets.ts'
import type { GroupOffset } from '../group-offsets.ts'
import { countGroups } from '../store/summaries.ts'
import type { RestoreReport } from './restore-api.ts'
import type { RestoredPartition } from './target-partition.ts'
import type { Wanted } from './target-topic.ts'

/** The offsets of a group that must be translated. */
export function offsetsIn({ offset }: GroupOffset): number[] {
  return [offset]
}

/** Gives the groups their offsets in a restored topic. Returns how many have got them. */
export async function restoreGroups(
  admin: Admin,
  { name, source }: Wanted,
  groups: readonly GroupOffset[],
  partitions: readonly RestoredPartition[],
  report: RestoreReport,
): Promise<number> {
  const stripped = new Set<string>()
  const translated = groups.map((saved): GroupOffset => {
    const { completeMs, endOffset = 0 } = source.partitions[saved.partition] ?? {}
    const { metadata, ...group } = completeMs === undefined ? saved : upTo(saved, endOffset)
    const restored = partitions[group.partition]
    const offset = restored?.translate(group.offset) ?? 0
    if (metadata === undefined) return { ...group, offset }
    // Only its application can read it. Some note there which later offsets they have finished.
    const isValid = restored?.hasSameOffsets === true && offset === group.offset && !group.isCut
    if (!isValid) stripped.add(group.group)
    return { ...group, offset, ...(isValid && { metadata }) }
  })
  if (stripped.size > 0)
    report.warnings.push(
      `The commits of ${[...stripped].sort().join(', ')} in ${name} are restored without their metadata. It may name offsets that now have other records, so finished ones may be processed again.`,
    )
  const errors = await commitOffsets(admin, name, translated)
  for (const [group, { message }] of errors)
    report.failures.push(`The group ${group} has not got its offsets in ${name}: ${message}`)
  return countGroups(groups) - errors.size
}
