import type { GroupOffsets, StreamsGroupDescription, TopicPartition } from '@samsa/client'
import { partitionsOfTasks } from '@samsa/service-kit/cluster'
import { parsePartitionKey, partitionName } from '@samsa/stdx'
import { javaFuture } from '../cluster/kafka-error.ts'
import { printError } from '../groups/group-tool.ts'
import type { GroupTool } from '../groups/group-tool.ts'
import { committedAt, committedOffsets } from '../groups/offset-lookup.ts'
import { inMapOrder } from '../java/hash-order.ts'
import { illegalArgument } from '../java/java-error.ts'
import { column, columnTable, fitted } from '../text/table.ts'
import type { ToolIo } from '../tool-io.ts'

type Assignment = StreamsGroupDescription['members'][number]['assignment']
type Tasks = Assignment['activeTasks']

function sayState(io: ToolIo, { groupId, state }: StreamsGroupDescription): void {
  if (state === 'Dead') printError(io, `Streams group '${groupId}' does not exist.`)
  else if (state === 'Empty') printError(io, `Streams group '${groupId}' has no active members.`)
}

const hasMembers = ({ state, members }: StreamsGroupDescription): boolean =>
  state !== 'Dead' && members.length > 0

export function printStreamsState(
  io: ToolIo,
  group: StreamsGroupDescription,
  verbose: boolean,
): void {
  sayState(io, group)
  const { host, port, id } = group.coordinator
  const table = columnTable(
    [group],
    [
      fitted('GROUP', 15, () => group.groupId),
      fitted('COORDINATOR (ID)', 25, () => `${host}:${port} (${id})`),
      fitted('ASSIGNOR', 15, () => group.assignorName ?? ''),
      column('STATE', 25, () => group.state),
      verbose && column('GROUP-EPOCH', 15, () => group.groupEpoch),
      verbose && column('TARGET-ASSIGNMENT-EPOCH', 25, () => group.targetAssignmentEpoch),
      column('#MEMBERS', 0, () => group.members.length),
    ],
  )
  io.out(table)
}

export function printStreamsMembers(
  io: ToolIo,
  group: StreamsGroupDescription,
  verbose: boolean,
): void {
  if (!hasMembers(group)) return
  sayState(io, group)
  const target = (tasks: Assignment): string => (verbose ? tasksText(tasks, 'TARGET-') : '')
  const table = columnTable(group.members, [
    fitted('GROUP', 15, () => group.groupId),
    verbose && column('TARGET-ASSIGNMENT-EPOCH', 25, () => group.targetAssignmentEpoch),
    verbose && column('TOPOLOGY-EPOCH', 14, () => group.topology?.epoch ?? 0),
    fitted('MEMBER', 15, (member) => member.memberId),
    verbose &&
      column('MEMBER-PROTOCOL', 15, (member) => (member.isClassic ? 'classic' : 'streams')),
    verbose && column('MEMBER-EPOCH', 15, (member) => member.memberEpoch),
    fitted('PROCESS', 15, (member) => member.processId),
    fitted('CLIENT-ID', 15, (member) => member.clientId),
    column(
      'ASSIGNMENTS',
      0,
      (member) => tasksText(member.assignment, '') + target(member.targetAssignment),
    ),
  ])
  io.out(table)
}

function tasksText({ activeTasks, standbyTasks, warmupTasks }: Assignment, prefix: string): string {
  const text = (kind: string, tasks: Tasks): string =>
    tasks.length === 0
      ? ''
      : `${prefix}${kind}: ${tasks.map(({ subtopologyId, partitions }) => `${subtopologyId}:[${partitions.join(',')}]; `).join('')}`
  return text('ACTIVE', activeTasks) + text('STANDBY', standbyTasks) + text('WARMUP', warmupTasks)
}

export async function printStreamsOffsets(
  tool: GroupTool,
  group: StreamsGroupDescription,
  verbose: boolean,
): Promise<void> {
  const { io, admin, timeoutMs } = tool
  const { groupId } = group
  const committed = await committedOffsets(tool, groupId)
  const partitions = inMapOrder(shownPartitions(group, committed))
  const at = async (
    offset: 'earliest' | 'latest',
  ): Promise<ReadonlyMap<string, { readonly offset: number }>> =>
    await javaFuture(
      admin
        .listOffsets(
          partitions.map((partition) => ({ ...partition, offset })),
          { timeoutMs },
        )
        .then((outcomes) => outcomes.all()),
    )
  const starts = await at('earliest')
  const ends = await at('latest')
  if (!hasMembers(group) && partitions.length === 0) return
  if (group.state === 'Empty') io.err(`\nStreams group '${groupId}' has no active members.\n`)
  const rows = partitions.map((partition) => ({
    ...partition,
    current: committedAt(committed, partition),
    start: starts.get(partitionName(partition))?.offset ?? 0,
    end: ends.get(partitionName(partition))?.offset ?? 0,
  }))
  const table = columnTable(rows, [
    column('GROUP', Math.max(15, groupId.length), () => groupId),
    fitted('TOPIC', 15, (row) => row.topic),
    column('PARTITION', 10, (row) => row.partition),
    verbose && column('CURRENT-OFFSET', 15, (row) => row.current?.offset),
    verbose && column('LEADER-EPOCH', 15, (row) => row.current?.leaderEpoch),
    verbose && column('LOG-END-OFFSET', 15, (row) => row.end),
    column('OFFSET-LAG', verbose ? 15 : 0, (row) => row.end - (row.current?.offset ?? row.start)),
  ])
  io.out(table)
}

/** The input partitions that belong to an active task or have a committed offset. */
function shownPartitions(
  group: StreamsGroupDescription,
  committed: GroupOffsets,
): TopicPartition[] {
  const tasks = group.members.flatMap(({ assignment }) => assignment.activeTasks)
  const known = new Set(group.topology?.subtopologies?.map(({ subtopologyId }) => subtopologyId))
  const unknown = tasks.find(({ subtopologyId }) => !known.has(subtopologyId))
  if (unknown !== undefined)
    throw illegalArgument(`Subtopology ${unknown.subtopologyId} not found in group description!`)
  const inputs = new Set(
    group.topology?.subtopologies?.flatMap(({ sourceTopics, repartitionSourceTopics }) => [
      ...sourceTopics,
      ...repartitionSourceTopics.map(({ name }) => name),
    ]),
  )
  const withOffsets = [...committed.keys()]
    .map(parsePartitionKey)
    .filter(({ topic }) => inputs.has(topic))
  const found = new Map(
    [...partitionsOfTasks(group, tasks), ...withOffsets].map((partition) => [
      partitionName(partition),
      partition,
    ]),
  )
  return [...found.values()]
}
