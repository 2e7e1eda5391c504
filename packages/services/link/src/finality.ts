// While some mirrors are promoted and others are not, the source changes only what is known to
// belong to the others.
import type { AclBinding } from '@samsa/client'
import { parsePartitionKey } from '@samsa/stdx'
import { activeMirrors, hasCutOver } from './round.ts'
import type { Round } from './round.ts'

/** `versions`: mirrored records may need new ones, but nothing is deleted or reconfigured. */
export type SubjectScope = 'all' | 'versions' | 'none'

/** Returns what of a subject follows the source. */
export function subjectScopes(
  round: Pick<Round, 'link' | 'mirrors'>,
): (subject: string) => SubjectScope {
  if (!hasCutOver(round)) return () => 'all'
  const active = activeMirrors(round)
  return (subject) => {
    // After its context, a topic's subject has the topic and `key`, `value` or a record's name.
    const [, topic = ''] = /^(?::[^:]*:)?(.*)-[^-]*$/s.exec(subject) ?? []
    if (round.mirrors.get(topic)?.state === 'promoted') return 'none'
    return active.has(topic) ? 'all' : 'versions'
  }
}

/** Returns whether an ACL follows the source. `groups` have offsets in mirrored topics there. */
export async function followingAcls(
  round: Round,
  groups: readonly string[],
): Promise<(acl: AclBinding) => boolean> {
  if (!hasCutOver(round)) return () => true
  const active = activeMirrors(round)
  const query = Object.fromEntries(groups.map((groupId) => [groupId, null]))
  const waiting = new Set<string>()
  for (const [groupId, offsets] of await round.target.listConsumerGroupOffsets(query)) {
    if (offsets instanceof Error) continue
    if (offsets.keys().every((key) => active.has(parsePartitionKey(key).topic)))
      waiting.add(groupId)
  }
  return ({ resourceType, resourceName, patternType }) => {
    if (patternType !== 'LITERAL' || resourceName === '*') return false
    if (resourceType === 'TOPIC') return active.has(resourceName)
    return resourceType === 'GROUP' && waiting.has(resourceName)
  }
}
