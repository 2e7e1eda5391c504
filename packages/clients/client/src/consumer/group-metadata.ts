import type { ConsumerEngine } from './consumer-engine.ts'
import { transactionListeners } from './offset-and-metadata.ts'
import type { ConsumerGroupMetadata } from './offset-and-metadata.ts'
import type { Commits } from './positions/commits.ts'

/** The membership of a consumer. Through it a transaction finds the way back to the consumer. */
export function groupMetadata(
  engine: ConsumerEngine,
  groupId: string,
  commits: Commits,
): ConsumerGroupMetadata {
  const { subscription, member, settings } = engine
  const { groupInstanceId } = settings
  const metadata = member?.groupMetadata() ?? {
    groupId,
    generationId: -1,
    memberId: '',
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
  }
  const { version } = subscription
  transactionListeners.set(metadata, {
    select: (offsets) => commits.withoutReplaced(offsets),
    committed: (offsets) => commits.finish(offsets),
    hasKept: (offsets) => subscription.hasKept(offsets, version),
    current: () => ({
      group: groupMetadata(engine, groupId, commits),
      isRebalancing: engine.member?.isRebalancing === true,
    }),
  })
  return metadata
}
