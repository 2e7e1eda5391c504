import type { ConsumerGroupDescription, MemberDescription, TopicPartition } from '@samsa/client'
import { comparePartitions, parsePartitionKey, partitionName } from '@samsa/stdx'
import { column, columnTable, fitted } from '../text/table.ts'
import type { ToolIo } from '../tool-io.ts'
import { isWorthPrinting } from './group-tool.ts'
import type { GroupTool } from './group-tool.ts'
import { committedAt, committedOffsets, lookUpOffsets, withoutLeader } from './offset-lookup.ts'

/** A line of `--offsets`. */
interface OffsetRow extends TopicPartition {
  readonly current: ReturnType<typeof committedAt>
  readonly end: number | undefined
  readonly member: MemberDescription | undefined
}

/**
 * The partitions of the members, those with most partitions first, then partitions with an offset
 * but without a member.
 */
export async function offsetRows(
  tool: GroupTool,
  group: ConsumerGroupDescription,
): Promise<OffsetRow[]> {
  const committed = await committedOffsets(tool, group.groupId)
  const rows: OffsetRow[] = []
  const assigned = new Set<string>()
  const describe = async (
    partitions: readonly TopicPartition[],
    member?: MemberDescription,
  ): Promise<void> => {
    const leaderless = await withoutLeader(tool, partitions)
    const ends = await lookUpOffsets(
      tool,
      partitions.filter((partition) => !leaderless.has(partitionName(partition))),
      'latest',
    )
    for (const partition of partitions.toSorted(comparePartitions)) {
      const end = ends.get(partitionName(partition))
      rows.push({ ...partition, current: committedAt(committed, partition), end, member })
    }
  }
  for (const member of group.members
    .filter((candidate) => candidate.assignment.length > 0)
    .sort((a, b) => b.assignment.length - a.assignment.length)) {
    for (const partition of member.assignment) assigned.add(partitionName(partition))
    await describe(member.assignment, member)
  }
  const unassigned = [...committed.keys()]
    .filter((key) => !assigned.has(key))
    .map(parsePartitionKey)
  if (unassigned.length > 0) await describe(unassigned)
  return rows
}

export function printOffsetRows(
  io: ToolIo,
  group: ConsumerGroupDescription,
  rows: readonly OffsetRow[],
  verbose: boolean,
): void {
  if (!isWorthPrinting(io, group, rows.length)) return
  const table = columnTable(rows, [
    fitted('GROUP', 15, () => group.groupId),
    fitted('TOPIC', 15, (row) => row.topic),
    column('PARTITION', 10, (row) => row.partition),
    verbose && column('LEADER-EPOCH', 15, (row) => row.current?.leaderEpoch),
    column('CURRENT-OFFSET', 15, (row) => row.current?.offset),
    column('LOG-END-OFFSET', 15, (row) => row.end),
    column('LAG', 15, (row) =>
      row.current && row.end !== undefined ? row.end - row.current.offset : undefined,
    ),
    fitted('CONSUMER-ID', 15, (row) => row.member?.memberId),
    fitted('HOST', 15, (row) => row.member?.host),
    column('CLIENT-ID', 0, (row) => row.member?.clientId),
  ])
  io.out(`\n${table}`)
}
