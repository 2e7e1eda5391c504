import type { Cluster } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { messageOf, sumOf } from '@samsa/stdx'
import * as v from 'valibot'
import type { DelayedTopic, DelaysApi } from '../api/api.ts'
import { untilVisible, visibleTopics } from './lookups.ts'
import { fields, name, nothing } from './operation.ts'
import type { Operations } from './operation.ts'

const NEXT_RECORDS = 20

export const delayOperations: Operations<keyof DelaysApi> = {
  delays: {
    summary: 'Lists the topics with delayed delivery, and what waits in their queues',
    kind: 'read',
    input: nothing,
    async run(call) {
      const { delayedTopics } = await import('@samsa/delay')
      const visible = new Set((await visibleTopics(call)).map((topic) => topic.name))
      const topics = (await delayedTopics(call.clients.cluster)).filter((topic) =>
        visible.has(topic),
      )
      await using cluster = call.clients.newCluster()
      return await Array.fromAsync(topics, (topic) => readQueue(cluster, topic))
    },
  },
  setDelays: {
    summary: 'Switches the delayed delivery of a topic on or off',
    kind: 'change',
    input: fields({ topic: name, isEnabled: v.boolean() }),
    async run(call, { topic, isEnabled }) {
      const { delayedTopics, disableDelays, enableDelays } = await import('@samsa/delay')
      const { cluster } = call.clients
      call.site.audit.protect(topic)
      // A plain Error is the reason why the topic cannot have a queue.
      await (isEnabled ? enableDelays : disableDelays)(cluster, topic).catch((error: Error) =>
        error.name === 'Error' ? rejectWith(400, error.message) : Promise.reject(error),
      )
      await untilVisible(
        call,
        async () => (await delayedTopics(cluster)).includes(topic) === isEnabled,
      )
    },
  },
}

/** The keys of the records are left out, because they may be masked. */
async function readQueue(cluster: Cluster, topic: string): Promise<DelayedTopic> {
  const { listWaiting, queueOf } = await import('@samsa/delay')
  const names = { topic, queue: queueOf(topic) }
  try {
    const partitions = await listWaiting(cluster, topic, NEXT_RECORDS)
    const next = partitions.flatMap(({ partition, first }) =>
      first.map(({ offset, dueMs }) => ({ partition, offset, dueMs })),
    )
    return {
      ...names,
      error: null,
      waiting: sumOf(partitions, ({ waiting }) => waiting),
      overdue: sumOf(partitions, ({ overdue }) => overdue),
      lastDueMs: Math.max(0, ...partitions.map(({ lastDueMs = 0 }) => lastDueMs)) || null,
      next: next.sort((a, b) => a.dueMs - b.dueMs).slice(0, NEXT_RECORDS),
    }
  } catch (error) {
    const unknown = { waiting: null, overdue: null, lastDueMs: null, next: [] }
    return { ...names, ...unknown, error: messageOf(error) }
  }
}
