import { TopicMasks } from '@samsa/masks'
import { buildTopology, gatheredTopics, planSources } from '@samsa/streaming-sql'
import type { Catalog, PersistentQuery, QueryRuntime } from '@samsa/streaming-sql'
import type { StreamsConfig, Topology } from '@samsa/streams'
import { SourceMasks } from '../access/masks.ts'
import type { Environment } from '../context.ts'
import { streamsProperties } from '../properties.ts'
import { stagingTopic } from '../rebuild/roles.ts'
import type { Assignment } from '../rebuild/roles.ts'
import type { SourcePartitions } from '../rebuild/source-partitions.ts'
import { commonStreamsConfig } from '../streams-config.ts'
import { findDelayedTopics } from './upstream.ts'

export type PlanEnvironment = Pick<
  Environment,
  'settings' | 'functions' | 'own' | 'logger' | 'memory'
>

interface Inputs extends Pick<QueryRuntime, 'registry' | 'report'> {
  readonly partitions: SourcePartitions
}

const DEFAULTS = {
  'processing.guarantee': 'exactly_once_v2',
  'session.timeout.ms': 10_000,
  'heartbeat.interval.ms': 1000,
  // Several connections of a query are only needed at its start.
  'connections.max.idle.ms': 30_000,
  // A query holds a few responses for each partition. Larger ones make it no faster.
  'max.partition.fetch.bytes': 250_000,
  'producer.allow.auto.create.topics': false,
  // One record in a wrong partition must not stop a query for ever.
  'partitioning.check': 'warn',
  'topology.description.push.enabled': false,
}

/** It leaves room in a record for the key. */
function findMaxGroupBytes(config: StreamsConfig): number {
  const given: unknown =
    Reflect.get(config, 'producer.max.request.size') ?? Reflect.get(config, 'max.request.size')
  return Math.floor(0.9 * Number(given ?? 2 ** 20))
}

/**
 * What a stored query runs as, apart from the server that runs it. It changes nothing in the
 * cluster. Rejects if this release cannot run the query's plan.
 */
export async function planInstance(
  environment: PlanEnvironment,
  catalog: Catalog,
  { query, application: { applicationId }, role }: Assignment,
  { registry, report, partitions }: Inputs,
): Promise<{ topology: Topology; config: StreamsConfig; runtime: QueryRuntime }> {
  const { settings, own, functions } = environment
  const { plan } = query
  const lookUp = new TopicMasks(settings.masks, own.admin)
  const { wrapSerde, maskHeaders } = await SourceMasks.load(lookUp, planSources(plan))
  const delayedTopics = findDelayedTopics(catalog, query)
  const config: StreamsConfig = {
    ...queryConfig(environment, query),
    // The statement has committed the offsets of a query that starts at the end.
    'auto.offset.reset': 'earliest',
    applicationId,
    watermarkDelayedTopics: delayedTopics,
    '__earlier.inputs__': gatheredTopics(plan, applicationId),
    '__source.partitions__': partitions.counts,
  }
  const runtime: QueryRuntime = {
    functions,
    registry,
    report,
    maskHeaders,
    wrapSerde,
    maxGroupBytes: findMaxGroupBytes(config),
    delayedTopics,
    partitionCounts: partitions.counts,
    grownSources: partitions.grown,
    stagingTopic: role === 'staging' ? stagingTopic(applicationId) : undefined,
    isDraining: role === 'draining',
  }
  return { topology: buildTopology(plan, runtime), config, runtime }
}

function queryConfig(
  environment: PlanEnvironment,
  { id, properties }: PersistentQuery,
): StreamsConfig {
  const given = { ...DEFAULTS, ...environment.settings.streams, ...streamsProperties(properties) }
  const isExactlyOnce = given['processing.guarantee'] === 'exactly_once_v2'
  const commitMs = Number(Reflect.get(given, 'commit.interval.ms') ?? (isExactlyOnce ? 100 : 2000))
  return {
    'commit.interval.ms': commitMs,
    'transaction.timeout.ms': Math.max(10_000, 2 * commitMs),
    ...(given as StreamsConfig),
    ...commonStreamsConfig(environment, id, properties),
  }
}
