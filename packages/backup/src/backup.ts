import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import type { ObjectStore } from '@samsa/ports'
import { BackupError } from './backup-error.ts'
import { readGroupOffsets } from './group-offsets.ts'
import { PartitionBackup } from './partition-backup.ts'
import { sideBySide } from './side-by-side.ts'
import { chainOf, listChunks } from './store/chunks.ts'
import { retrying } from './store/retrying-store.ts'
import { listRuns, putRun } from './store/runs.ts'
import type { RunTopic } from './store/runs.ts'
import { describeTopics, offsetRanges, partitionsOf } from './topic-facts.ts'
import type { TopicFacts } from './topic-facts.ts'

export interface BackupOptions {
  /** By default all that are not internal. */
  readonly topics?: readonly string[] | undefined
  /** Whether the offsets of groups are saved; true. */
  readonly groups?: boolean
  /** The size of the objects; 16 MiB. */
  readonly chunkBytes?: number
  /** How long to wait for a transaction that was open at the start; 70 s, a little more than the default timeout of one. */
  readonly waitMs?: number
  /** Called with the records and bytes of each batch. */
  readonly onProgress?: (records: number, bytes: number) => void
}

export interface BackupReport {
  /** Identifies the run. */
  readonly timeMs: number
  /** `records` and `bytes` are those that this run has added. */
  readonly topics: readonly { name: string; partitions: number; records: number; bytes: number; groups: number }[]
  /** Records that the backup lacks. */
  readonly warnings: readonly string[]
}

/**
 * Adds to the store what the topics have got since the last backup, and the present offsets of their groups. It continues a backup that was
 * interrupted. Throws a BackupError if the store has the backup of another cluster.
 */
export async function backUp(cluster: Cluster, target: ObjectStore, options: BackupOptions = {}): Promise<BackupReport> {
  const { chunkBytes = 16 * 1024 * 1024, waitMs = 70_000 } = options
  const { clock } = cluster.world
  const store = retrying(target, clock)
  const admin = new Admin(cluster, async () => {})
  const lastRun = (await listRuns(store)).at(-1)
  const names = options.topics ?? (await admin.listTopics()).map(({ name }) => name)
  const topics = await describeTopics(admin, [...new Set(names)].sort())
  const { clusterId } = await admin.describeCluster()
  const owner = (await lastRun?.read())?.clusterId ?? clusterId
  if (owner !== clusterId)
    throw new BackupError(`${store.url} has the backup of the cluster ${owner}, not of ${clusterId}. Use another place.`)
  const stored = await sideBySide(topics, (topic) => listChunks(store, topic))
  // Groups come first, so that none is ahead of the records.
  const groups = options.groups === false ? undefined : await readGroupOffsets(admin)
  const timeMs = Math.max(clock.nowMs(), (lastRun?.timeMs ?? 0) + 1)
  const rangeOf = await offsetRanges(admin, topics.flatMap(partitionsOf))
  const warnings: string[] = []
  const added = topics.map(() => ({ records: 0, bytes: 0 }))
  const backups = topics.flatMap((topic, index) =>
    partitionsOf(topic).map((place) => {
      const storedOffset = chainOf(stored[index]?.get(place.partition) ?? []).at(-1)?.toOffset ?? 0
      const onProgress = (records: number, bytes: number): void => {
        added[index] = { records: (added[index]?.records ?? 0) + records, bytes: (added[index]?.bytes ?? 0) + bytes }
        options.onProgress?.(records, bytes)
      }
      const hooks = { onProgress, onWarning: (text: string) => warnings.push(text), checkIdentity: () => checkIdentity(cluster, topic) }
      return new PartitionBackup({ cluster, store, ...place, topic, ...rangeOf(place), storedOffset, chunkBytes, waitMs, ...hooks })
    }),
  )
  const partitions = await sideBySide(backups, (backup) => backup.run())
  const saved = topics.map(({ name, topicId, replicationFactor, configs, partitionCount }): RunTopic => {
    return { name, topicId, replicationFactor, configs, partitions: partitions.splice(0, partitionCount), groups: groups?.get(name) ?? [] }
  })
  await putRun(store, { timeMs, clusterId, topics: saved })
  const summaries = saved.map((topic, index) => {
    const counts = {
      partitions: topic.partitions.length,
      records: 0,
      bytes: 0,
      groups: new Set(topic.groups.map(({ group }) => group)).size,
    }
    return { name: topic.name, ...counts, ...added[index] }
  })
  return { timeMs, topics: summaries, warnings }
}

async function checkIdentity(cluster: Cluster, { name, topicId }: TopicFacts): Promise<void> {
  cluster.forget(name)
  const now = await cluster.topic(name)
  if (now.topicId !== topicId)
    throw new BackupError(`The topic ${name} was deleted and created again during the backup. Repeat the backup.`)
}
