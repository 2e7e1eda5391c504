import type { ConsumerGroupDescription, Outcomes } from '@samsa/client'
import { javaHashCode } from '@samsa/stdx'
import { javaFuture } from '../cluster/kafka-error.ts'
import { hashOrder } from '../java/hash-order.ts'
import { column, columnTable, fitted } from '../text/table.ts'
import type { ToolIo } from '../tool-io.ts'
import { isWorthPrinting } from './group-tool.ts'
import type { GroupTool } from './group-tool.ts'
import { chosenConsumerGroups } from './listing.ts'
import { coordinatorText, printMembers } from './member-table.ts'
import { offsetRows, printOffsetRows } from './offset-table.ts'

export async function describeGroups(tool: GroupTool): Promise<void> {
  const { io, options, admin, timeoutMs } = tool
  const groupIds = await chosenConsumerGroups(tool)
  const groups = await describeInOrder(groupIds, (ids) =>
    admin.describeConsumerGroups(ids, { timeoutMs }),
  )
  const verbose = options.has('verbose')
  if (options.has('members')) for (const group of groups) printMembers(io, group, verbose)
  else if (options.has('state')) for (const group of groups) printState(io, group, verbose)
  else {
    const rows = new Map<string, Awaited<ReturnType<typeof offsetRows>>>()
    for (const group of groups) rows.set(group.groupId, await offsetRows(tool, group))
    for (const group of groups) printOffsetRows(io, group, rows.get(group.groupId) ?? [], verbose)
  }
}

/** The descriptions of groups of any type, by id. Throws the error that Java's tool meets first. */
export async function describeInOrder<Group extends { readonly groupId: string }>(
  groupIds: readonly string[],
  describe: (ids: string[]) => Promise<Outcomes<Group>>,
): Promise<Group[]> {
  if (groupIds.length === 0) return []
  const outcomes = await javaFuture(describe([...new Set(groupIds)]))
  const groups: Group[] = []
  for (const groupId of hashOrder(outcomes.keys(), javaHashCode))
    groups.push(await javaFuture(Promise.resolve().then(() => outcomes.one(groupId))))
  return groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
}

function printState(io: ToolIo, group: ConsumerGroupDescription, verbose: boolean): void {
  if (!isWorthPrinting(io, group, 1)) return
  const table = columnTable(
    [group],
    [
      fitted('GROUP', 15, () => group.groupId),
      fitted('COORDINATOR (ID)', 25, () => coordinatorText(group.coordinator)),
      column('ASSIGNMENT-STRATEGY', 20, () => group.partitionAssignor || undefined),
      column('STATE', 20, () => group.state),
      verbose && column('GROUP-EPOCH', 15, () => group.groupEpoch),
      verbose && column('TARGET-ASSIGNMENT-EPOCH', 25, () => group.targetAssignmentEpoch),
      column('#MEMBERS', 0, () => group.members.length),
    ],
  )
  io.out(`\n${table}`)
}
