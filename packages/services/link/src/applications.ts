// Streams applications and SQL queries. Their state is in topics that follow like any others, but
// it is only right together with the offsets of their group.
import type { GroupListing } from '@samsa/client'
import { isStreamsTopic, listed } from '@samsa/stdx'
import { activeMirrors, isFollowedGroup, isTrustedSql } from './round.ts'
import type { Round } from './round.ts'

/** The internal topics among `topics`, by the group of their application. */
export function internalTopics(
  groups: readonly GroupListing[],
  topics: Iterable<string>,
): Map<string, string[]> {
  const ids = new Set(groups.flatMap(({ groupId, type }) => (type === 'Share' ? [] : groupId)))
  const byGroup = new Map<string, string[]>()
  for (const topic of topics) {
    if (!isStreamsTopic(topic)) continue
    // Of the applications `shop` and `shop-eu`, the second has `shop-eu-totals-changelog`.
    let end = topic.lastIndexOf('-')
    while (end > 0 && !ids.has(topic.slice(0, end))) end = topic.lastIndexOf('-', end - 1)
    const id = topic.slice(0, end)
    if (end > 0) byGroup.set(id, [...(byGroup.get(id) ?? []), topic])
  }
  return byGroup
}

/**
 * Reports applications of which only the offsets follow, or only the state. `groups` and `topics`
 * are all that the source has. `copied` are the groups that have offsets in mirrors.
 */
export async function checkApplications(
  round: Round,
  groups: readonly GroupListing[],
  topics: readonly string[],
  copied: readonly string[],
): Promise<void> {
  const mirrors = activeMirrors(round)
  const lose = (text: string): void => round.lose({ kind: 'application', text })
  const applications = internalTopics(groups, topics)
  const followed = new Set(
    copied.filter((id) => applications.has(id) || isTrustedSql(round, 'Group', id)),
  )
  const here = followed.size === 0 ? [] : (await round.target.listGroups()).groups
  for (const { groupId, state } of here)
    if (followed.has(groupId) && state !== 'Empty')
      lose(
        `The application ${groupId} runs here, so its offsets do not follow. Stop it, or restart its SQL servers.`,
      )
  for (const [id, own] of applications) {
    const hasState = own.some((topic) => mirrors.has(topic))
    const missing = own.filter((topic) => !round.mirrors.has(topic))
    if (hasState && !isFollowedGroup(round, id))
      lose(
        `The state of the application ${id} follows without its offsets, so it would count its input twice (--groups).`,
      )
    else if (missing.length > 0 && (hasState || copied.includes(id)))
      lose(
        `The application ${id} would lose the state in topics that are not mirrored: ${listed(missing)}.`,
      )
  }
}

/**
 * Reports the applications that run at the source. Their state and their output are ahead of the
 * offsets that follow, so only a promotion, which waits for a pause, keeps them exact.
 */
export function reportRunning(round: Round, groups: readonly GroupListing[]): void {
  const stateful = internalTopics(groups, activeMirrors(round).keys())
  const running = groups.filter(({ groupId, state }) => stateful.has(groupId) && state !== 'Empty')
  if (running.length === 0) return
  const names = listed(running.map(({ groupId }) => groupId))
  const text = `These applications were running at the source. They may count their last input twice, also with exactly-once, and may have counted some that is not here: ${names}.`
  round.lose({ kind: 'application', text, isTemporary: true })
}
