import type { Admin } from '@samsa/client'
import { isShared } from './table.ts'

/** The group of a cell, which has the name of its topic. */
export interface Group {
  readonly name: string
  readonly topic: string
}

export async function listMembers(admin: Admin, group: Group): Promise<string[]> {
  const groups = isShared(group)
    ? await admin.describeShareGroups([group.topic])
    : await admin.describeConsumerGroups([group.topic])
  return groups.one(group.topic).members.map(({ memberId }) => memberId)
}
