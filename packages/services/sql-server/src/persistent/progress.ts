// How far queries are behind their inputs, and their stores behind their changelogs. The brokers
// are asked, because no server knows of the tasks that nobody runs.
import { KafkaClientError } from '@samsa/client'
import type { Admin, TopicPartition } from '@samsa/client'
import { partitionKey, sumOf, unlessThrown } from '@samsa/stdx'
import { buildTopology, planSources } from '@samsa/streaming-sql'
import type { QueryPlan, QueryRuntime } from '@samsa/streaming-sql'
import type { TopologyDescription } from '@samsa/streams'
import type { Environment } from '../context.ts'
import type { QueryStatus } from './running-query.ts'

const PATIENCE = { timeoutMs: 5000 }

interface Range extends TopicPartition {
  readonly startOffset: number
  readonly endOffset: number
}

export interface Progress {
  /** In offsets of the sources and of the internal topics. Null if it is not known. */
  readonly lag: number | null
  /** `offset` is the committed one. */
  readonly offsets: readonly (Range & { readonly offset: number; readonly lag: number })[]
  /** In offsets of all changelogs. Null unless a task has state, and does not run yet. */
  readonly restore: { restored: number; total: number; percent: number } | null
}

interface Watched {
  readonly plan: QueryPlan
  readonly applicationId: string
  /** They add topics to the topology. */
  readonly grownSources: QueryRuntime['grownSources']
  /** From all servers that have responded. */
  readonly statuses: readonly QueryStatus[]
}

interface QueryTopics {
  readonly sources: readonly string[]
  readonly internal: readonly string[]
  readonly changelogs: readonly { topic: string; store: string; subtopology: number }[]
}

/** By topic. It is undefined if the brokers have not told, and empty if the topic does not exist. */
type Ranges = ReadonlyMap<string, readonly Range[] | undefined>

const UNKNOWN: Progress = { lag: null, offsets: [], restore: null }
const descriptions = new WeakMap<
  QueryPlan,
  Pick<Watched, 'grownSources'> & { description: TopologyDescription }
>()

/** Adds its progress to each query, with the same few requests for all. Never rejects. */
export async function readProgress<Query extends Watched>(
  environment: Environment,
  queries: readonly Query[],
): Promise<(Query & Progress)[]> {
  const { admin } = environment.own
  const topics = queries.map((query) => unlessThrown(() => listTopics(environment, query)))
  const names = topics
    .filter((found) => found !== undefined)
    .flatMap(({ sources, internal, changelogs }) => [
      ...sources,
      ...internal,
      ...changelogs.map(({ topic }) => topic),
    ])
  // The commits are read before the ends, so a record that moves on in between is not missed.
  const selection = Object.fromEntries(queries.map(({ applicationId }) => [applicationId, null]))
  const groups = await admin.listConsumerGroupOffsets(selection, PATIENCE).catch(() => undefined)
  const ranges = await readRanges(admin, [...new Set(names)]).catch(() => undefined)
  return queries.map((query, index) => {
    const own = topics[index]
    if (own === undefined || ranges === undefined) return { ...query, ...UNKNOWN }
    const committed = unlessThrown(() => groups?.one(query.applicationId).all())
    const lag = committed && measureLag(own, ranges, committed)
    return { ...query, ...UNKNOWN, ...lag, restore: measureRestore(own, ranges, query.statuses) }
  })
}

/** Throws if the plan has no topology on this server. */
function listTopics(
  { functions, own }: Environment,
  { plan, applicationId, grownSources }: Watched,
): QueryTopics {
  const known = descriptions.get(plan)
  const runtime = { functions, registry: own.registry, grownSources, report() {} }
  const isKnown = known !== undefined && known.grownSources === grownSources
  const description = isKnown ? known.description : buildTopology(plan, runtime).describe()
  descriptions.set(plan, { description, grownSources })
  const sources = planSources(plan).map(({ topic }) => topic)
  const internal = description.subtopologies
    .flatMap(({ nodes }) => nodes.flatMap((node) => (node.kind === 'source' ? node.topics : [])))
    .filter((topic) => !sources.includes(topic))
    .map((topic) => `${applicationId}-${topic}`)
  const changelogs = description.subtopologies.flatMap(({ id, nodes }) =>
    [...new Set(nodes.flatMap((node) => (node.kind === 'processor' ? node.stores : [])))].map(
      (store) => ({ topic: `${applicationId}-${store}-changelog`, store, subtopology: id }),
    ),
  )
  return { sources, internal, changelogs }
}

async function readRanges(admin: Admin, topics: readonly string[]): Promise<Ranges> {
  const places = new Map<string, TopicPartition[]>()
  for (const [topic, outcome] of await admin.describeTopics(topics, PATIENCE)) {
    const partitions = outcome instanceof Error ? [] : [...outcome.partitions.keys()]
    if (partitions.length > 0 || KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION'))
      places.set(
        topic,
        partitions.map((partition) => ({ topic, partition })),
      )
  }
  const list = (offset: 'earliest' | 'latest') =>
    admin.listOffsets(
      [...places.values()].flat().map((place) => ({ ...place, offset })),
      PATIENCE,
    )
  const starts = await list('earliest')
  const ends = await list('latest')
  const toRange = (place: TopicPartition): Range => {
    const key = partitionKey(place.topic, place.partition)
    return { ...place, startOffset: starts.one(key).offset, endOffset: ends.one(key).offset }
  }
  return new Map([...places].map(([topic, all]) => [topic, unlessThrown(() => all.map(toRange))]))
}

/** An internal topic does not exist before the query's first start. */
function measureLag(
  { sources, internal }: QueryTopics,
  ranges: Ranges,
  committed: ReadonlyMap<string, { readonly offset: number } | null | undefined>,
): Pick<Progress, 'lag' | 'offsets'> | undefined {
  if (sources.some((topic) => !ranges.get(topic)?.length)) return undefined
  if (internal.some((topic) => ranges.get(topic) === undefined)) return undefined
  const offsets = [...sources, ...internal]
    .flatMap((topic) => ranges.get(topic) ?? [])
    .map((range) => {
      const commit = committed.get(partitionKey(range.topic, range.partition))
      const offset = Math.max(range.startOffset, commit?.offset ?? 0)
      return { ...range, offset, lag: Math.max(0, range.endOffset - offset) }
    })
  return { lag: sumOf(offsets, ({ lag }) => lag), offsets }
}

function measureRestore(
  { changelogs }: QueryTopics,
  ranges: Ranges,
  statuses: readonly QueryStatus[],
): Progress['restore'] {
  const assigned = new Set(statuses.flatMap(({ tasks }) => tasks.map(({ taskId }) => taskId)))
  const restoring = statuses.flatMap((status) => status.restoring ?? [])
  const parts = changelogs.flatMap(({ topic, store, subtopology }) =>
    (ranges.get(topic) ?? []).map(({ partition, startOffset, endOffset }) => {
      const id = `${subtopology}_${partition}`
      const task = restoring.find(({ taskId }) => taskId === id)
      const isRunning = task === undefined && assigned.has(id)
      const reached = task?.stores.find((found) => found.store === store)?.offset ?? 0
      const total = endOffset - startOffset
      const restored = isRunning ? total : Math.max(0, reached - startOffset)
      return { isReady: isRunning || total === 0, total, restored }
    }),
  )
  if (parts.every(({ isReady }) => isReady)) return null
  const restored = sumOf(parts, (part) => part.restored)
  const total = sumOf(parts, (part) => part.total)
  return { restored, total, percent: Math.min(99, Math.floor((100 * restored) / total)) }
}
