import type { Admin, StreamsGroupDescription, TopicPartition } from '@samsa/client'
import { partitionsOfTasks } from '@samsa/service-kit/cluster'

interface Member {
  readonly clientId: string
  readonly host: string
  readonly assignment: readonly TopicPartition[]
}

/** The members of groups of one type, by group. */
export async function describeMembers(
  admin: Admin,
  type: string,
  groupIds: readonly string[],
): Promise<ReadonlyMap<string, { readonly members: readonly Member[] } | Error>> {
  if (type === 'Classic') return await admin.describeClassicGroups(groupIds)
  if (type === 'Consumer') return await admin.describeConsumerGroups(groupIds)
  if (type === 'Share') return await admin.describeShareGroups(groupIds)
  const described = await admin.describeStreamsGroups(groupIds)
  return new Map(
    Array.from(described, ([groupId, group]) => [
      groupId,
      group instanceof Error ? group : { members: streamsMembers(group) },
    ]),
  )
}

function streamsMembers(group: StreamsGroupDescription): Member[] {
  return group.members.map(({ clientId, clientHost, assignment }) => ({
    clientId,
    host: clientHost,
    assignment: partitionsOfTasks(group, assignment.activeTasks),
  }))
}
