import type { ConsumerGroupDescription, Node, TopicPartition } from '@samsa/client'
import { column, columnTable, fitted } from '../text/table.ts'
import type { ToolIo } from '../tool-io.ts'
import { isWorthPrinting } from './group-tool.ts'

/** `--members`. The headings are printed even if the group has no members. */
export function printMembers(io: ToolIo, group: ConsumerGroupDescription, verbose: boolean): void {
  const { members } = group
  isWorthPrinting(io, group, members.length)
  const withInstance = members.some((member) => (member.groupInstanceId ?? '') !== '')
  const isMigrating =
    members.some((member) => member.isUpgraded === false) &&
    members.some((member) => member.isUpgraded === true)
  const table = columnTable(members, [
    fitted('GROUP', 15, () => group.groupId),
    fitted('CONSUMER-ID', 15, (member) => member.memberId),
    withInstance && fitted('GROUP-INSTANCE-ID', 17, (member) => member.groupInstanceId ?? ''),
    fitted('HOST', 15, (member) => member.host),
    fitted('CLIENT-ID', 15, (member) => member.clientId),
    column('#PARTITIONS', verbose ? 15 : 16, (member) => member.assignment.length),
    verbose && column('CURRENT-EPOCH', 15, (member) => member.memberEpoch),
    verbose && fitted('CURRENT-ASSIGNMENT', 20, (member) => assignmentText(member.assignment)),
    verbose && column('TARGET-EPOCH', 15, () => group.targetAssignmentEpoch),
    verbose &&
      fitted('TARGET-ASSIGNMENT', 20, (member) => assignmentText(member.targetAssignment ?? [])),
    verbose && isMigrating && column('UPGRADED', 0, (member) => member.isUpgraded),
  ])
  io.out(`\n${table}`)
}

/** `127.0.0.1:9092  (1)` */
export const coordinatorText = ({ host, port, id }: Node): string => `${host}:${port}  (${id})`

/** `a:0,1;b:2` */
export function assignmentText(assignment: readonly TopicPartition[]): string | undefined {
  if (assignment.length === 0) return undefined
  const byTopic = Map.groupBy(assignment, (assigned) => assigned.topic)
  return [...byTopic]
    .map(
      ([topic, partitions]) =>
        `${topic}:${partitions
          .map((partition) => partition.partition)
          .sort((a, b) => a - b)
          .join(',')}`,
    )
    .sort()
    .join(';')
}
