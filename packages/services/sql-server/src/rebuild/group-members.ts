// The servers are static members of a query's group. One that comes back after a crash takes its
// place without waiting for a timeout, and without a rebalance.
import { hash } from 'node:crypto'
import { KafkaClientError } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { addressText } from '@samsa/stdx'
import type { Environment } from '../context.ts'
import type { Role } from './roles.ts'
import type { SourcePartitions } from './source-partitions.ts'

function serverMark({ serverId, host }: Environment): string {
  return hash('sha256', serverId + addressText(host.address)).slice(0, 16)
}

/** New partitions make other tasks, so the earlier assignment must not be taken over. */
export function instanceId(
  environment: Environment,
  role: Role,
  partitions: SourcePartitions,
): string {
  const grown = partitions.grown.size === 0 ? '' : `.${partitions.total}`
  // The members of older releases are writing, and have no role in their ids.
  return serverMark(environment) + grown + (role === 'writing' ? '' : `.${role}`)
}

export function hasRole(member: string, role: Exclude<Role, 'writing'>): boolean {
  return member.includes(`.${role}`)
}

/** Resolves to their instance ids, to which Streams has added the numbers of their threads. */
export async function listMembers(
  { settings }: Environment,
  admin: Admin,
  group: string,
): Promise<string[]> {
  try {
    if (settings.streams['group.protocol'] === 'streams') {
      const { members } = (await admin.describeStreamsGroups([group])).one(group)
      return members.map((member) => member.instanceId ?? '')
    }
    const { members } = (await admin.describeClassicGroups([group])).one(group)
    return members.map(({ groupInstanceId }) => groupInstanceId ?? '')
  } catch (error) {
    if (KafkaClientError.is(error, 'GROUP_ID_NOT_FOUND')) return []
    throw error
  }
}

/** Spares the group the wait for a failed instance of this server that had another id. */
export async function removeFormerSelf(
  environment: Environment,
  admin: Admin,
  group: string,
  id: string,
): Promise<void> {
  const former = (await listMembers(environment, admin, group))
    .filter((member) => member.startsWith(serverMark(environment)) && !member.startsWith(`${id}-`))
    .map((groupInstanceId) => ({ groupInstanceId }))
  if (former.length > 0) await admin.removeMembersFromConsumerGroup(group, former)
}
