import { CLUSTER_NAME } from '@samsa/auth'
import type { Access } from '@samsa/auth'
import { EVENT_KINDS, filterEvent } from '@samsa/health'
import type { ClusterEvent } from '@samsa/health'
import type { DESCRIBE_CLUSTER_WITH_DETAILS, Message } from '@samsa/protocol'
import type { Journal } from './journal.ts'

type Query = Message<typeof DESCRIBE_CLUSTER_WITH_DETAILS.request>['eventQueries'][number]
type Page = Message<typeof DESCRIBE_CLUSTER_WITH_DETAILS.response>['eventPages'][number]

/** A page ends with the event that passes this length. */
const MAX_PAGE_LENGTH = 1024 * 1024

/** Selects the events of a query that the user may see, one in each step. */
export function* readEventPage(
  journal: Journal,
  query: Query,
  access: Pick<Access, 'has'>,
): Generator<void, Page> {
  const { afterPosition, limit, fromMs, toMs, topic, group, broker } = query
  const kinds = EVENT_KINDS.filter((kind) => query.kinds.includes(kind))
  const filter = {
    fromMs,
    toMs,
    kinds,
    topic: topic ?? undefined,
    group: group ?? undefined,
    broker: broker < 0 ? undefined : broker,
  }
  const { entries, position: lastPosition } = journal
  const isForward = afterPosition >= 0
  const selected: string[] = []
  let length = 0
  let reached = afterPosition
  let hasMore = false
  for (const { event, position } of isForward ? entries : entries.reverse()) {
    if (position <= afterPosition) continue
    const matching = filterEvent(event, filter)
    const visible = matching && (yield* visiblePart(matching, access))
    if (visible === undefined) continue
    hasMore = selected.length >= limit || length > MAX_PAGE_LENGTH
    if (hasMore) break
    const json = JSON.stringify(visible)
    selected.push(json)
    length += json.length
    reached = position
  }
  const isExhausted = !isForward && !hasMore
  const droppedUntilMs = journal.droppedUntilMs(kinds)
  return {
    events: Buffer.from(`[${(isForward ? selected : selected.reverse()).join()}]`),
    position: isForward && hasMore ? reached : lastPosition,
    hasMore,
    droppedUntilMs: isExhausted && droppedUntilMs >= fromMs ? droppedUntilMs : -1,
  }
}

/** An event needs the permission with which the user could have polled for the same change. */
function* visiblePart(
  event: ClusterEvent,
  access: Pick<Access, 'has'>,
): Generator<void, ClusterEvent | undefined> {
  const operation = event.kind === 'config' ? 'DescribeConfigs' : 'Describe'
  yield
  if (event.group !== undefined)
    return access.has(operation, 'Group', event.group) ? event : undefined
  if (event.topics === undefined)
    return access.has(operation, 'Cluster', CLUSTER_NAME) ? event : undefined
  const topics = []
  for (const topic of event.topics) {
    if (access.has(operation, 'Topic', topic.name)) topics.push(topic)
    yield
  }
  return topics.length > 0 ? { ...event, topics } : undefined
}
