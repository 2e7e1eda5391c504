import type { ShareGroupDescription } from '@samsa/client'
import { comparePartitions, parsePartitionKey } from '@samsa/stdx'
import { column, columnTable, fitted } from '../text/table.ts'
import type { ToolIo } from '../tool-io.ts'
import { printError } from './group-tool.ts'
import { assignmentText, coordinatorText } from './member-table.ts'

interface OffsetInfo {
  readonly startOffset: number
  readonly leaderEpoch: number | undefined
  readonly lag: number | undefined
}

/** Prints warnings about the state of a group. Returns whether there is anything to print. */
function isWorthPrinting(
  io: ToolIo,
  { groupId, state }: ShareGroupDescription,
  rowCount: number,
): boolean {
  if (state === 'Dead') printError(io, `Share group '${groupId}' does not exist.`)
  else if (state === 'Empty') io.err(`\nShare group '${groupId}' has no active members.\n`)
  return state !== 'Dead' && rowCount > 0
}

export function printShareOffsets(
  io: ToolIo,
  groupId: string,
  offsets: ReadonlyMap<string, OffsetInfo | null>,
  verbose: boolean,
): void {
  const rows = Array.from(offsets, ([key, info]) => ({ ...parsePartitionKey(key), info })).sort(
    comparePartitions,
  )
  if (rows.length === 0) {
    io.out(`\nShare group '${groupId}' has no offset information.\n`)
    return
  }
  const table = columnTable(rows, [
    fitted('GROUP', 15, () => groupId),
    fitted('TOPIC', 15, (row) => row.topic),
    column('PARTITION', 10, (row) => row.partition),
    verbose && column('LEADER-EPOCH', 13, (row) => row.info?.leaderEpoch),
    column('START-OFFSET', 13, (row) => row.info?.startOffset),
    column('LAG', 0, (row) => row.info?.lag),
  ])
  io.out(`\n${table}`)
}

export function printShareState(io: ToolIo, group: ShareGroupDescription, verbose: boolean): void {
  isWorthPrinting(io, group, 1)
  const table = columnTable(
    [group],
    [
      fitted('GROUP', 15, () => group.groupId),
      fitted('COORDINATOR (ID)', 25, () => coordinatorText(group.coordinator)),
      column('STATE', 15, () => group.state),
      verbose && column('GROUP-EPOCH', 12, () => group.groupEpoch),
      verbose && column('ASSIGNMENT-EPOCH', 17, () => group.targetAssignmentEpoch),
      column('#MEMBERS', 0, () => group.members.length),
    ],
  )
  io.out(`\n${table}`)
}

export function printShareMembers(
  io: ToolIo,
  group: ShareGroupDescription,
  verbose: boolean,
): void {
  const members = group.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1))
  if (!isWorthPrinting(io, group, members.length)) return
  const table = columnTable(members, [
    fitted('GROUP', 15, () => group.groupId),
    fitted('CONSUMER-ID', 15, (member) => member.memberId),
    fitted('HOST', 15, (member) => member.host),
    fitted('CLIENT-ID', 15, (member) => member.clientId),
    column('#PARTITIONS', 12, (member) => member.assignment.length),
    verbose && column('MEMBER-EPOCH', 13, (member) => member.memberEpoch),
    column('ASSIGNMENT', 0, (member) => assignmentText(member.assignment) ?? ''),
  ])
  io.out(`\n${table}`)
}
