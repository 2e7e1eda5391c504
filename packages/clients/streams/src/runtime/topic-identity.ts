// A topic that was deleted and created again has another id (KIP-516). Its offsets and its records
// have nothing to do with those of its predecessor. Brokers before Kafka 2.8 have no ids, and give
// one to each topic when they are upgraded.
import * as toolkit from '@samsa/client/toolkit'

import { StreamsError } from '../errors.ts'
import { StaleStateError } from '../state/state-errors.ts'
import type { TaskState } from '../state/task-state.ts'

/** How often running tasks and global stores compare the ids of their topics. */
export const IDENTITY_INTERVAL_MS = 5000

/** By the name of the topic. */
export type TopicIdentities = ReadonlyMap<
  string,
  { readonly topicId: string; readonly partitions: readonly unknown[] }
>

/** Throws a StaleStateError if a store was restored from an earlier topic of the same name. */
export function adoptTopics({ changelogs }: TaskState, topics: TopicIdentities): void {
  for (const store of changelogs) {
    const topicId = topics.get(store.changelogTopic)?.topicId
    if (!toolkit.isTopicId(topicId) || store.adoptTopic('topicId', topicId)) continue
    throw new StaleStateError(
      `The topic ${store.changelogTopic} of store ${store.name} was deleted and created again`,
    )
  }
}

/**
 * Throws a StreamsError if a table has rows of an earlier input topic. Its changelog may be the
 * last copy of them, so nothing is deleted.
 */
export function adoptTableTopics({ changelogs }: TaskState, topics: TopicIdentities): void {
  for (const store of changelogs) {
    const { tableTopic = '' } = store.store
    const topicId = topics.get(tableTopic)?.topicId
    if (!toolkit.isTopicId(topicId) || store.adoptTopic('tableTopicId', topicId)) continue
    throw new StreamsError(
      `The topic ${tableTopic} was deleted and created again, and store ${store.name} has the ` +
        'rows of the old one. To remove them, reset the application with ' +
        'kafka-streams-application-reset. To keep them, call cleanUp() before start()',
    )
  }
}

/** The names of the topics that have another id by now. */
export function recreatedTopics(known: TopicIdentities, current: TopicIdentities): string[] {
  return [...known].flatMap(([name, { topicId }]) => {
    const currentId = current.get(name)?.topicId
    return [topicId, currentId].every(toolkit.isTopicId) && currentId !== topicId ? name : []
  })
}
