import { Admin } from '@samsa/client'
import type { Cluster, Node } from '@samsa/client'
import { filterEvent } from '@samsa/health'
import type { ClusterEvent, EventFilter } from '@samsa/health'
import { endsWithin, sleep } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { describeBrokers } from '../node-views.ts'
import { alertEvents } from './alert-events.ts'
import type { TimelineAlert } from './alert-events.ts'
import { fetchJournal } from './journal-request.ts'
import type { JournalPage } from './journal-request.ts'
import { StateWatch } from './state-watch.ts'

export interface TimelineQuery extends EventFilter {
  /** The number of the newest events that are returned; 200. */
  readonly limit?: number | undefined
  /** Returns those of the lag monitor that the user may see. Without it there are none. */
  readonly alerts?: (() => Promise<readonly TimelineAlert[]>) | undefined
}

export interface TimelinePage {
  /** The oldest first. */
  readonly events: readonly ClusterEvent[]
  /** Older events match too. */
  readonly hasMore: boolean
  /** One sentence for each source whose events are missing. */
  readonly gaps: readonly string[]
}

/** How long a source may take. A silent broker must not hide what the others know. */
const SOURCE_TIMEOUT_MS = 4000
const DEFAULT_LIMIT = 200
/** Of the ids that `follow` has yielded. Brokers report an event at about the same time. */
const REMEMBERED_IDS = 50_000

/**
 * The elections, ISR changes, rebalances, configuration changes and alerts of a cluster, as far as
 * the user of `cluster` may see them (docs/operate/timeline.md). It merges the journals of the
 * brokers. Brokers of Apache Kafka have none, so there it compares the cluster with its state at
 * the last call.
 */
export class Timeline {
  readonly #cluster: Cluster
  #watch: StateWatch | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Returns the newest events that match. Rejects only if no broker responds. */
  async read(query: TimelineQuery = {}): Promise<TimelinePage> {
    return newest(await this.#collect(query, new Map()), query)
  }

  /**
   * Yields what `read` returns, and then the new events of each interval, until the signal is
   * aborted. After the first page it outlasts an outage, and reports that in `gaps`.
   */
  async *follow(
    query: TimelineQuery,
    signal: AbortSignal,
    intervalMs = 1000,
  ): AsyncGenerator<TimelinePage, void> {
    const positions = new Map<number, number>()
    const all = await this.#collect(query, positions)
    const first = newest(all, query)
    yield first
    const seen = new Set(all.events.map(({ id }) => id))
    // A broker that returns has the whole history. An alert is dated back, and is in `seen`.
    const sinceMs = first.hasMore
      ? (first.events[0]?.timeMs ?? this.#cluster.world.clock.nowMs())
      : query.fromMs
    for (let isBehind = false; ;) {
      if (!isBehind) await sleep(this.#cluster.world.clock, intervalMs, signal).catch(() => {})
      if (signal.aborted) return
      const page: TimelinePage = await this.#collect(
        { ...query, limit: 1000 },
        positions,
        sinceMs,
      ).catch((error: unknown) => ({
        events: [],
        hasMore: false,
        gaps: [`The cluster does not respond: ${messageOf(error)}`],
      }))
      const events = page.events.filter(({ id }) => !seen.has(id))
      // Alerts and looks come again each time, and so stay remembered.
      for (const { id } of page.events) {
        seen.delete(id)
        seen.add(id)
      }
      for (const id of seen.values().take(Math.max(0, seen.size - REMEMBERED_IDS))) seen.delete(id)
      isBehind = page.hasMore && events.length > 0
      yield { events, hasMore: false, gaps: page.gaps }
    }
  }

  /**
   * `positions` has the progress in each broker's journal, and is updated. A broker that is not in
   * it gives its newest events since `sinceMs`.
   */
  async #collect(
    query: TimelineQuery,
    positions: Map<number, number>,
    sinceMs = query.fromMs,
  ): Promise<TimelinePage> {
    const { limit = DEFAULT_LIMIT } = query
    const gaps: string[] = []
    const { nodes: brokers } = await describeBrokers(new Admin(this.#cluster))
    const withoutJournal: number[] = []
    const ask = async (broker: Node): Promise<JournalPage[]> => {
      const { id, isFenced } = broker
      try {
        if (isFenced === true) throw new Error('it is fenced')
        const afterPosition = positions.get(id)
        const own = {
          ...query,
          limit,
          afterPosition,
          ...(afterPosition === undefined && { fromMs: sinceMs }),
        }
        const page = await this.#inTime(fetchJournal(this.#cluster, broker, own, SOURCE_TIMEOUT_MS))
        if (page === undefined) withoutJournal.push(id)
        else positions.set(id, page.position)
        return page === undefined ? [] : [page]
      } catch (error) {
        gaps.push(
          `The rebalances that broker ${id} has coordinated are missing: ${messageOf(error)}`,
        )
        return []
      }
    }
    const [alerts, ...asked] = await Promise.all([
      this.#readAlerts(query, gaps),
      ...brokers.map(ask),
    ])
    const pages = asked.flat()
    if (pages.length + withoutJournal.length === 0)
      throw new Error(`No broker has returned its events. ${gaps.join('. ')}`)
    const droppedUntilMs = Math.max(...pages.map((page) => page.droppedUntilMs))
    if (droppedUntilMs >= 0)
      gaps.push(`Brokers have dropped events up to ${new Date(droppedUntilMs).toISOString()}.`)
    const observed = pages.length === 0 ? await this.#observe(gaps) : []
    if (pages.length > 0 && withoutJournal.length > 0)
      gaps.push(
        `The rebalances on brokers without a journal are missing: ${withoutJournal.sort((a, b) => a - b).join(', ')}`,
      )
    const others = [...observed, ...alerts].flatMap((event) => filterEvent(event, query) ?? [])
    const events = merge([...pages.flatMap((page) => page.events), ...others])
    return { events, hasMore: pages.some((page) => page.hasMore), gaps: gaps.sort() }
  }

  async #observe(gaps: string[]): Promise<readonly ClusterEvent[]> {
    const watch = (this.#watch ??= new StateWatch(this.#cluster))
    await watch.look()
    gaps.push(
      `These brokers keep no history. The timeline has the changes that it has seen since ${new Date(watch.sinceMs).toISOString()}, without their causes.`,
    )
    return watch.events
  }

  async #readAlerts(
    { alerts, kinds = [] }: TimelineQuery,
    gaps: string[],
  ): Promise<ClusterEvent[]> {
    const isWanted = kinds.length === 0 || kinds.includes('alert')
    try {
      return alerts && isWanted ? (await this.#inTime(alerts())).flatMap(alertEvents) : []
    } catch (error) {
      gaps.push(`Alerts are missing: ${messageOf(error)}`)
      return []
    }
  }

  async #inTime<Result>(work: Promise<Result>): Promise<Result> {
    if (await endsWithin(this.#cluster.world.clock, SOURCE_TIMEOUT_MS, work)) return await work
    throw new Error(`no response within ${SOURCE_TIMEOUT_MS} ms`)
  }
}

/** Of the copies of an event it keeps one with a cause. Ids order the events of one millisecond. */
function merge(events: readonly ClusterEvent[]): ClusterEvent[] {
  const byId = new Map<string, ClusterEvent>()
  for (const event of events) if (byId.get(event.id)?.cause === undefined) byId.set(event.id, event)
  const { compare } = new Intl.Collator('en', { numeric: true })
  return [...byId.values()].sort((a, b) => a.timeMs - b.timeMs || compare(a.id, b.id))
}

function newest(page: TimelinePage, { limit = DEFAULT_LIMIT }: TimelineQuery): TimelinePage {
  const dropped = Math.max(0, page.events.length - limit)
  return { ...page, events: page.events.slice(dropped), hasMore: page.hasMore || dropped > 0 }
}
