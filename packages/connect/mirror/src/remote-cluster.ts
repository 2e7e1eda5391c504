import type { Kafka } from '@samsa/client'
import { Naming } from './naming.ts'
import type { NamingOptions } from './naming.ts'
import { readCheckpoints } from './reading.ts'
import type { GroupOffset } from './reading.ts'

/** What the names of a cluster's topics say about replication into it. */
export interface Replication {
  readonly heartbeatTopics: readonly string[]
  readonly checkpointTopics: readonly string[]
  /** Empty with identity naming, except for heartbeats. */
  readonly remoteTopics: readonly string[]
  /** The clusters whose heartbeats arrive, each with the fewest hops that they take. */
  readonly upstreamClusters: ReadonlyMap<string, number>
}

/** Reads what Kafka's MirrorClient reports about a target cluster. */
export async function describeReplication(
  target: Kafka,
  options?: NamingOptions,
): Promise<Replication> {
  const naming = new Naming(options)
  await using admin = target.admin()
  const topics = (await admin.listTopics()).map(({ name }) => name).toSorted()
  const heartbeatTopics = topics.filter((topic) => naming.isHeartbeats(topic))
  const upstreamClusters = new Map<string, number>()
  for (const topic of heartbeatTopics)
    naming
      .sourcesOf(topic)
      .forEach((cluster, index) =>
        upstreamClusters.set(
          cluster,
          Math.min(index + 1, upstreamClusters.get(cluster) ?? Infinity),
        ),
      )
  return {
    heartbeatTopics,
    checkpointTopics: topics.filter((topic) => naming.isCheckpoints(topic)),
    remoteTopics: topics.filter(
      (topic) => !naming.isInternal(topic) && naming.sourcesOf(topic).length > 0,
    ),
    upstreamClusters,
  }
}

/**
 * Where a group of the cluster with the alias `source` can continue in `target`, by its last
 * checkpoints. The source may be down.
 */
export async function translateOffsets(
  target: Kafka,
  source: string,
  group: string,
  options?: NamingOptions,
): Promise<GroupOffset[]> {
  await using admin = target.admin()
  await using consumer = target.consumer({ autoOffsetReset: 'earliest' })
  const checkpoints = await readCheckpoints(
    admin,
    consumer,
    new Naming(options).checkpointsTopic(source),
    [group],
  )
  return Array.from(
    checkpoints.get(group)?.values() ?? [],
    ({ topic, partition, downstream, metadata }) => ({
      topic,
      partition,
      offset: downstream,
      metadata,
    }),
  )
}
