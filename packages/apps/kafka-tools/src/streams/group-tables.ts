import type { StreamsGroupDescription, TopicPartition } from '@samsa/client'
import { partitionsOfTasks } from '@samsa/service-kit/cluster'
import { partitionName } from '@samsa/stdx'
import { widest } from '@samsa/terminal'
import { javaFuture } from '../cluster/kafka-error.ts'
import { printError } from '../groups/group-tool.ts'
import type { GroupTool } from '../groups/group-tool.ts'
import { committedOffsets } from '../groups/offset-lookup.ts'
import { inMapOrder } from '../java/hash-order.ts'
import { illegalArgument } from '../java/java-error.ts'
import type { ToolIo } from '../tool-io.ts'

type Assignment = StreamsGroupDescription['members'][number]['assignment']
type Tasks = Assignment['activeTasks']

const MISSING = '-'

function sayState(io: ToolIo, { groupId, state }: StreamsGroupDescription): void {
  if (state === 'Dead') printError(io, `Streams group '${groupId}' does not exist.`)
  else if (state === 'Empty') printError(io, `Streams group '${groupId}' has no active members.`)
}

const hasMembers = ({ state, members }: StreamsGroupDescription): boolean =>
  state !== 'Dead' && members.length > 0

/** A line of cells, padded to these widths; the last one is as long as it is. */
const row = (cells: readonly string[], widths: readonly number[]): string =>
  `${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' ')}\n`

export function printStreamsState(
  io: ToolIo,
  group: StreamsGroupDescription,
  verbose: boolean,
): void {
  sayState(io, group)
  const { host, port, id } = group.coordinator
  const coordinator = `${host}:${port} (${id})`
  const assignor = group.assignorName ?? ''
  const widths = [
    Math.max(15, group.groupId.length),
    Math.max(25, coordinator.length),
    Math.max(15, assignor.length),
    25,
  ]
  if (verbose) widths.push(15, 25)
  const line = (cells: readonly string[], epochs: readonly string[], members: string): string =>
    row([...cells, ...(verbose ? epochs : []), members], widths)
  io.out(
    line(
      ['GROUP', 'COORDINATOR (ID)', 'ASSIGNOR', 'STATE'],
      ['GROUP-EPOCH', 'TARGET-ASSIGNMENT-EPOCH'],
      '#MEMBERS',
    ) +
      line(
        [group.groupId, coordinator, assignor, group.state],
        [String(group.groupEpoch), String(group.targetAssignmentEpoch)],
        String(group.members.length),
      ),
  )
}

export function printStreamsMembers(
  io: ToolIo,
  group: StreamsGroupDescription,
  verbose: boolean,
): void {
  if (!hasMembers(group)) return
  sayState(io, group)
  const { groupId, members } = group
  const member = widest(members, ({ memberId }) => memberId, 15)
  const rest = [
    widest(members, ({ processId }) => processId, 15),
    widest(members, ({ clientId }) => clientId, 15),
  ]
  const groupWidth = Math.max(15, groupId.length)
  const line = (
    id: string,
    epochs: readonly string[],
    memberId: string,
    protocol: readonly string[],
    tail: readonly string[],
  ): string => {
    if (!verbose) return row([id, memberId, ...tail], [groupWidth, member, ...rest])
    // There is no blank before the member in Kafka's table.
    const [targetEpoch = '', topologyEpoch = ''] = epochs
    const head = `${id.padEnd(groupWidth)} ${targetEpoch.padEnd(25)} ${topologyEpoch.padEnd(15)}`
    return head + row([memberId, ...protocol, ...tail], [member, 15, 15, ...rest])
  }
  const headings = ['PROCESS', 'CLIENT-ID', 'ASSIGNMENTS']
  io.out(
    line(
      'GROUP',
      ['TARGET-ASSIGNMENT-EPOCH', 'TOPOLOGY-EPOCH'],
      'MEMBER',
      ['MEMBER-PROTOCOL', 'MEMBER-EPOCH'],
      headings,
    ),
  )
  for (const described of members) {
    const tasks =
      tasksText(described.assignment, '') +
      (verbose ? tasksText(described.targetAssignment, 'TARGET-') : '')
    const epochs = [String(group.targetAssignmentEpoch), String(group.topology?.epoch ?? 0)]
    const protocol = [described.isClassic ? 'classic' : 'streams', String(described.memberEpoch)]
    io.out(
      line(groupId, epochs, described.memberId, protocol, [
        described.processId,
        described.clientId,
        tasks,
      ]),
    )
  }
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
  const partitions = inMapOrder(activePartitions(group))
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
  const [starts, ends] = [await at('earliest'), await at('latest')]
  const committed = await committedOffsets(tool, groupId)
  if (!hasMembers(group)) return
  sayState(io, group)
  const topicWidth = widest(partitions, ({ topic }) => topic, 15)
  const widths = [
    Math.max(15, groupId.length),
    topicWidth,
    10,
    ...(verbose ? [15, 15, 15, 15] : []),
  ]
  io.out(
    row(
      [
        'GROUP',
        'TOPIC',
        'PARTITION',
        ...(verbose ? ['CURRENT-OFFSET', 'LEADER-EPOCH', 'LOG-END-OFFSET'] : []),
        'OFFSET-LAG',
      ],
      widths,
    ),
  )
  for (const partition of partitions) {
    const outcome = committed.get(partitionName(partition))
    const current =
      outcome === undefined || outcome === null || outcome instanceof Error ? undefined : outcome
    const end = ends.get(partitionName(partition))?.offset ?? 0
    const lag = String(end - (current?.offset ?? starts.get(partitionName(partition))?.offset ?? 0))
    const more = verbose
      ? [String(current?.offset ?? MISSING), String(current?.leaderEpoch ?? MISSING), String(end)]
      : []
    io.out(row([groupId, partition.topic, String(partition.partition), ...more, lag], widths))
  }
}

/** The input partitions of the members' active tasks. */
function activePartitions(group: StreamsGroupDescription): TopicPartition[] {
  const tasks = group.members.flatMap(({ assignment }) => assignment.activeTasks)
  const known = new Set(group.topology?.subtopologies?.map(({ subtopologyId }) => subtopologyId))
  const unknown = tasks.find(({ subtopologyId }) => !known.has(subtopologyId))
  if (unknown !== undefined)
    throw illegalArgument(`Subtopology ${unknown.subtopologyId} not found in group description!`)
  const found = new Map(
    partitionsOfTasks(group, tasks).map((partition) => [partitionName(partition), partition]),
  )
  return [...found.values()]
}
