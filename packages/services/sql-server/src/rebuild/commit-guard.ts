import { readsInPlace } from '@samsa/streaming-sql'
import type { CommandLog } from '../commands/command-log.ts'
import { isSuperseded } from './roles.ts'
import type { Assignment } from './roles.ts'
import type { SourcePartitions } from './source-partitions.ts'

/**
 * Returns what an instance awaits before each commit. If that rejects, its transaction is aborted.
 *
 * A rebuild goes on when a group has no members in an earlier role. A server that was frozen or cut
 * off can join after that, so it reads the command topic once in each generation of its group.
 */
export function commitGuard(
  commands: CommandLog,
  assignment: Assignment,
  partitions: SourcePartitions,
) {
  const { plan } = assignment.query
  // New partitions also move keys between the old ones, where they would miss their state.
  const reliesOnPartitions = readsInPlace(plan).some(
    ({ source }) => !partitions.grown.has(source.topic),
  )
  let confirmed: string | undefined
  return async ({ memberId, generationId }: { memberId: string; generationId: number }) => {
    if (reliesOnPartitions && (await partitions.check()))
      throw new Error('A source has got more partitions')
    const generation = `${memberId} ${generationId}`
    if (plan.sink === undefined || generation === confirmed) return
    if (commands.isFollowed) await commands.catchUp()
    if (isSuperseded(commands.state, assignment)) throw new Error('The query has been replaced')
    confirmed = generation
  }
}
