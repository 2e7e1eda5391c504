import { configResourceKey } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { offsetsAt } from '@samsa/operations'
import type { ObjectStore } from '@samsa/ports'
import { chunksOf, messageOf, partitionName } from '@samsa/stdx'
import type { Output, StorageApi, TieredPartition } from '../api/api.ts'
import { toHttpStatus } from '../server/failure.ts'
import { mayUseCluster, replicaSizes, requireOnCluster, visibleTopics } from './lookups.ts'
import type { TopicState } from './lookups.ts'
import { nothing } from './operation.ts'
import type { Call, Operations } from './operation.ts'
import { withProgress } from './progress.ts'

const TOPICS_PER_REQUEST = 1000
const LAST_RUNS = 50

export const storageOperations: Operations<keyof StorageApi> = {
  tiers: {
    summary: 'Lists which offsets of the tiered topics are local, and which remote',
    kind: 'read',
    input: nothing,
    run: tiers,
  },
  backups: {
    summary: 'Lists the last backups',
    kind: 'read',
    input: nothing,
    run: backups,
  },
  verifyBackup: {
    summary: 'Reads the whole backup, and streams the progress and what is damaged or missing',
    kind: 'trial',
    input: nothing,
    async run(call) {
      await requireOnCluster(call, 'ALTER')
      return verify(call, backupUrlOf(call))
    },
  },
}

async function tiers(call: Call): Promise<TieredPartition[]> {
  const partitions = (await tieredTopics(call)).flatMap((topic) => topic.partitions)
  if (partitions.length === 0) return []
  const [starts, localStarts, lastTiered, ends, sizes] = await Promise.all([
    offsetsAt(call.admin, partitions, 'earliest'),
    offsetsAt(call.admin, partitions, 'earliestLocal'),
    offsetsAt(call.admin, partitions, 'latestTiered'),
    offsetsAt(call.admin, partitions, 'latest'),
    replicaSizes(call, partitions),
  ])
  return partitions.map(({ topic, partition }) => {
    const key = partitionName({ topic, partition })
    const [start, last, ofReplicas] = [starts.get(key), lastTiered.get(key), sizes.get(key)]
    return {
      topic,
      partition,
      startOffset: start ?? null,
      localStartOffset: localStarts.get(key) ?? null,
      tieredEndOffset: last === undefined ? null : Math.max(last + 1, start ?? 0),
      endOffset: ends.get(key) ?? null,
      localBytes: ofReplicas === undefined ? null : Math.max(...ofReplicas.values()),
    }
  })
}

async function tieredTopics(call: Call): Promise<TopicState[]> {
  const tiered: TopicState[] = []
  for (const topics of chunksOf(await visibleTopics(call), TOPICS_PER_REQUEST)) {
    const outcomes = await call.admin.describeConfigs(
      topics.map(({ name }) => ({ type: 'TOPIC', name })),
      { configNames: ['remote.storage.enable'] },
    )
    for (const topic of topics) {
      const outcome = outcomes.get(configResourceKey({ type: 'TOPIC', name: topic.name }))
      if (outcome instanceof Error && toHttpStatus(outcome) >= 500) throw outcome
      if (Array.isArray(outcome) && outcome[0]?.value === 'true') tiered.push(topic)
    }
  }
  return tiered
}

/**
 * The store knows no users. One who may alter the cluster could grant themselves everything, and
 * sees all of it. The others see this cluster's runs, with the topics that they may describe.
 */
async function backups(call: Call): Promise<Output<'backups'>> {
  await requireOnCluster(call, 'DESCRIBE')
  const url = backupUrlOf(call)
  const { describeBackup } = await import('@samsa/backup')
  const [runs, { clusterId }, seesAll, topics] = await Promise.all([
    withStore(call, url, (store) => describeBackup(store, { last: LAST_RUNS })),
    call.admin.describeCluster(),
    mayUseCluster(call, 'ALTER'),
    visibleTopics(call),
  ])
  const visible = new Set<string | undefined>(topics.map(({ name }) => name))
  return {
    url,
    runs: runs
      .filter((run) => seesAll || run.clusterId === clusterId)
      .map((run) => ({
        timeMs: run.timeMs,
        isOfThisCluster: run.clusterId === clusterId,
        topics: run.topics.filter(({ name }) => seesAll || visible.has(name)),
        problems: run.problems.map(({ message }) =>
          seesAll ? message : 'Something was not saved. An administrator can see what.',
        ),
      })),
  }
}

async function* verify(call: Call, url: string): Output<'verifyBackup'> {
  const { verifyBackup } = await import('@samsa/backup')
  const read = { records: 0, bytes: 0 }
  const check = (signal: AbortSignal) =>
    withStore(call, url, (store) =>
      verifyBackup(store, (records, bytes) => {
        signal.throwIfAborted()
        read.records += records
        read.bytes += bytes
      }),
    )
  const progress = () => ({ type: 'progress', ...read, problems: [] }) as const
  const { problems, omissions } = yield* withProgress(call.site.clock, check, progress)
  yield { type: 'done', ...read, problems: [...problems, ...omissions] }
}

function backupUrlOf({ site }: Call): string {
  return site.cluster.backupUrl ?? rejectWith(404, 'The console knows no backup: set backup.url')
}

async function withStore<Result>(
  { site }: Call,
  url: string,
  use: (store: ObjectStore) => Promise<Result>,
): Promise<Result> {
  const { openObjectStore } = await import('@samsa/object-store')
  let store: ObjectStore | undefined
  try {
    store = await openObjectStore(url, site.world)
    return await use(store)
  } catch (error) {
    return rejectWith(502, `The backup cannot be read: ${messageOf(error)}`)
  } finally {
    store?.close()
  }
}
