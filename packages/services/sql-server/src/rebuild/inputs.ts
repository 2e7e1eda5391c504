// Where a query has started to read, and whether its input is still there from that point.
import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { TopicPartitionOffset } from '@samsa/client'
import { sumOf } from '@samsa/stdx'
import { planSources } from '@samsa/streaming-sql'
import type { PersistentQuery, QueryPlan, Source } from '@samsa/streaming-sql'
import type { Clients } from '../access/clients.ts'
import { findStart } from '../commands/command.ts'
import type { Application, Start } from '../commands/command.ts'
import type { SharedState } from '../commands/shared-state.ts'
import { startsAtEnd } from '../properties.ts'
import { TopicReader } from '../transient/topic-reader.ts'
import { findEarlierGrowth } from './source-partitions.ts'

const READ_COMMITTED = 1

/** The offsets of a topic, by partition. */
interface Extent {
  readonly topicId: string
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

async function readExtent({ admin, cluster }: Clients, topic: string): Promise<Extent> {
  const described = (await admin.describeTopics([topic])).one(topic)
  const partitions = [...described.partitions.keys()]
  cluster.forget(topic)
  const starts = await offsetsFor(cluster, topic, partitions, 'earliest')
  const ends = await offsetsFor(cluster, topic, partitions, 'latest', READ_COMMITTED)
  return {
    topicId: described.topicId,
    starts: partitions.map((partition) => starts.get(partition) ?? 0),
    ends: partitions.map((partition) => ends.get(partition) ?? 0),
  }
}

/** The application whose results a rebuild replaces: that of the query, or of a terminated one. */
export function findEarlier(
  state: SharedState,
  { id, plan }: PersistentQuery,
): Application | undefined {
  return (
    state.predecessors.get(id) ??
    state.applications.get(id) ??
    state.formerWriters(plan.sink?.topic ?? '').at(-1)
  )
}

/** What a rebuild takes over. */
export interface Heritage {
  readonly earlier: Application | undefined
  /** By topic: the partitions that the query has been planned for. */
  readonly partitions: ReadonlyMap<string, number> | undefined
}

/**
 * Resolves to where a query starts, and to the offsets that its group needs for that. For a rebuild,
 * `latest` is where the earlier query has started.
 */
export async function chooseStarts(
  clients: Clients,
  { plan, properties }: PersistentQuery,
  heritage: Heritage | undefined,
  signal: AbortSignal,
) {
  const starts: Start[] = []
  const offsets: TopicPartitionOffset[] = []
  let skipped = 0
  for (const source of planSources(plan)) {
    const { topic } = source
    const { topicId, ...extent } = await readExtent(clients, topic)
    const start = findStart(heritage?.earlier, topic)
    const inherited = start?.topicId === topicId ? start.offsets : []
    const latest = heritage === undefined ? extent.ends : inherited
    const wanted = startsAtEnd(properties, plan, source) ? latest : []
    const chosen = extent.starts.map((first, partition) => {
      const offset = Math.max(first, wanted[partition] ?? 0)
      // Without an offset a query starts at the beginning, which is the same if nothing is there.
      if (offset > first) offsets.push({ topic, partition, offset })
      skipped += offset - first
      return offset
    })
    const partitions = heritage?.partitions?.get(topic) ?? chosen.length
    const reader = new TopicReader(clients.cluster, signal)
    const partitioner = await findEarlierGrowth(reader, plan, topic)
    starts.push({ topic, topicId, partitions, partitioner, offsets: chosen })
  }
  return { starts, offsets, skipped }
}

/**
 * Says what a query cannot read again of the input of `earlier`, as a sentence. Without `earlier`,
 * all records count that its sources ever had.
 */
export async function findLostInput(
  clients: Clients,
  { plan, properties }: PersistentQuery,
  earlier: Application | undefined,
): Promise<string | undefined> {
  const hasUnknownStart = earlier?.starts === undefined && (earlier?.skipped ?? 0) > 0
  for (const source of replayedSources(plan)) {
    if (hasUnknownStart && startsAtEnd(properties, plan, source))
      return `An older release has not recorded where the query started in '${source.topic}'.`
    const loss = await findLoss(clients, source, findStart(earlier, source.topic))
    if (loss !== undefined) return loss
  }
  return undefined
}

/** The query of a stream does not read its stream again. */
function replayedSources(plan: QueryPlan): Source[] {
  return planSources(plan).filter(({ kind }) => kind === 'TABLE' || plan.sink?.kind === 'TABLE')
}

async function findLoss(clients: Clients, { kind, topic }: Source, start: Start | undefined) {
  const extent = await readExtent(clients, topic).catch((error: unknown) => {
    // An earlier statement of the same request creates it.
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined
    throw error
  })
  if (extent === undefined) return undefined
  if (start !== undefined && start.topicId !== extent.topicId)
    return `Its input is gone: the topic '${topic}' was deleted and created again.`
  const since = (offsets: readonly number[]): number =>
    sumOf([...offsets.entries()], ([at, offset]) => Math.max(0, offset - (start?.offsets[at] ?? 0)))
  const policy = await readCleanupPolicy(clients, topic)
  if (kind === 'TABLE' && policy === 'compact') return undefined
  const lost = since(extent.starts)
  if (lost > 0) return `Its input is gone: ${lost} offsets of the topic '${topic}' were deleted.`
  const isCompacted = kind === 'STREAM' && policy.includes('compact') && since(extent.ends) > 0
  return isCompacted ? `Its input may be gone: the topic '${topic}' is compacted.` : undefined
}

/** It is empty if the server may not read it. */
async function readCleanupPolicy({ admin }: Clients, name: string): Promise<string> {
  const [configs] = (await admin.describeConfigs([{ type: 'TOPIC', name }])).values()
  if (KafkaClientError.is(configs, 'TOPIC_AUTHORIZATION_FAILED')) return ''
  if (configs instanceof Error) throw configs
  return configs?.find((entry) => entry.name === 'cleanup.policy')?.value ?? ''
}
