import type { Cluster, Node } from '@samsa/client'
import type { ClusterEvent, EventFilter } from '@samsa/health'
import { DESCRIBE_CLUSTER_WITH_DETAILS } from '@samsa/protocol'

export interface JournalPage {
  /** The oldest first. */
  readonly events: readonly ClusterEvent[]
  readonly position: number
  readonly hasMore: boolean
  /** -1 if the broker has dropped none of the events that were asked for. */
  readonly droppedUntilMs: number
}

export interface JournalQuery extends EventFilter {
  readonly limit: number
  /** The `position` of the last page. Without it the page has the newest events. */
  readonly afterPosition: number | undefined
}

/** Returns undefined for a broker without a journal, such as one of Apache Kafka. */
export async function fetchJournal(
  cluster: Cluster,
  { id, host, port }: Node,
  query: JournalQuery,
  timeoutMs: number,
): Promise<JournalPage | undefined> {
  const api = DESCRIBE_CLUSTER_WITH_DETAILS
  const known = cluster.brokers.get(id)
  if (known?.host !== host || known.port !== port) await cluster.refresh([])
  const connection = await cluster.node(id, ' events')
  if (connection.versionFor(api.request) === undefined) return undefined
  const {
    afterPosition = -1,
    limit,
    fromMs = 0,
    toMs = Number.MAX_SAFE_INTEGER,
    kinds = [],
  } = query
  const { topic = null, group = null, broker = -1 } = query
  const eventQueries = [{ afterPosition, limit, fromMs, toMs, kinds, topic, group, broker }]
  const [page] = (await connection.call(api, { eventQueries }, { timeoutMs })).eventPages
  return page && { ...page, events: JSON.parse(new TextDecoder().decode(page.events)) }
}
