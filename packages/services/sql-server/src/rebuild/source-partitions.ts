// The partitions of a query's sources: when its state was created, and now.
import type { Admin, KeyPartitioner } from '@samsa/client'
import { sumOf } from '@samsa/stdx'
import { hashedPart, planSources, readsInPlace } from '@samsa/streaming-sql'
import type { GrownSource, QueryPlan } from '@samsa/streaming-sql'
import type { Clients } from '../access/clients.ts'
import { findStart } from '../commands/command.ts'
import type { Application } from '../commands/command.ts'
import { fittingHashes, sampleKeys } from '../key-samples.ts'
import { deadLetterTopic } from '../persistent/dead-letters.ts'
import { TopicReader } from '../transient/topic-reader.ts'

/** By topic. */
type PartitionCounts = ReadonlyMap<string, number>

async function countPartitions(admin: Admin, topics: readonly string[]): Promise<PartitionCounts> {
  const described = topics.length === 0 ? [] : (await admin.describeTopics(topics)).all()
  return new Map([...described].map(([topic, { partitions }]) => [topic, partitions.length]))
}

async function countSourcePartitions(admin: Admin, plan: QueryPlan) {
  return await countPartitions(
    admin,
    planSources(plan).map(({ topic }) => topic),
  )
}

/** The partitions that the sources had when the state of an application was created. */
export async function findFirstPartitions(
  admin: Admin,
  plan: QueryPlan,
  { applicationId, starts }: Application,
): Promise<PartitionCounts> {
  if (starts !== undefined) return new Map(starts.map((start) => [start.topic, start.partitions]))
  // An older release has not recorded them, but each internal topic is as wide as some source was.
  const internal = (await admin.listTopics())
    .map(({ name }) => name)
    .filter(
      (name) => name.startsWith(`${applicationId}-`) && name !== deadLetterTopic(applicationId),
    )
  const widths = [...(await countPartitions(admin, internal)).values()]
  const earlier = (count: number): number =>
    Math.max(0, ...widths.filter((width) => width <= count)) || count
  const current = await countSourcePartitions(admin, plan)
  return new Map([...current].map(([topic, count]) => [topic, earlier(count)]))
}

/** Resolves to the hash of a topic's keys if it has grown, and the plan relies on its partitions. */
export async function findEarlierGrowth(
  reader: TopicReader,
  plan: QueryPlan,
  topic: string,
): Promise<KeyPartitioner | undefined> {
  const hashes = await findHashes(reader, plan, topic)
  return hashes?.hasGrown === true ? hashes.partitioner : undefined
}

async function findHashes(reader: TopicReader, plan: QueryPlan, topic: string, fewest = 1) {
  const read = readsInPlace(plan).find(({ source }) => source.topic === topic)
  if (read === undefined) return undefined
  const first = await sampleKeys(reader, topic, 'first')
  const { partitions, samples } = await sampleKeys(reader, topic, 'last')
  const keys = [...first.samples, ...samples].map(({ key, partition }) => ({
    key: hashedPart(key, read.source),
    partition,
  }))
  const fitting = fittingHashes(keys, partitions, Math.min(fewest, partitions))
  return {
    partitioner: fitting.find((hash) => hash === read.placement) ?? fitting[0],
    hasGrown: fittingHashes(keys, partitions).length === 0,
  }
}

/** What one instance of a query is built for. */
export class SourcePartitions {
  readonly counts: PartitionCounts
  readonly grown = new Map<string, GrownSource>()
  /** It is set by `check`. The instance must then be replaced. */
  hasChanged = false
  readonly #admin: Admin
  readonly #plan: QueryPlan

  private constructor(admin: Admin, plan: QueryPlan, counts: PartitionCounts) {
    this.#admin = admin
    this.#plan = plan
    this.counts = counts
  }

  static async load(
    { admin, cluster }: Clients,
    plan: QueryPlan,
    application: Application,
    signal: AbortSignal,
  ): Promise<SourcePartitions> {
    const counts = await countSourcePartitions(admin, plan)
    const loaded = new SourcePartitions(admin, plan, counts)
    for (const [topic, partitions] of await findFirstPartitions(admin, plan, application)) {
      const known = findStart(application, topic)?.partitioner
      if (counts.get(topic) === partitions && known === undefined) continue
      const reader = new TopicReader(cluster, signal)
      const partitioner = known ?? (await findHashes(reader, plan, topic, partitions))?.partitioner
      loaded.grown.set(topic, { partitions, partitioner })
    }
    return loaded
  }

  get total(): number {
    return sumOf([...this.counts.values()], (count) => count)
  }

  /** Asks the brokers, and resolves to `hasChanged`. */
  async check(): Promise<boolean> {
    const current = await countSourcePartitions(this.#admin, this.#plan)
    if (current.entries().some(([topic, count]) => count > (this.counts.get(topic) ?? count)))
      this.hasChanged = true
    return this.hasChanged
  }
}
