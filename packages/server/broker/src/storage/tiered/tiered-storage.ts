import { logConfig } from '@samsa/config'
import { isTiered } from '@samsa/log'
import { configKey, ResourceType } from '@samsa/metadata'
import type { MetadataDelta } from '@samsa/metadata'
import { openObjectStore } from '@samsa/object-store'
import type { ObjectStore } from '@samsa/ports'
import type { PartitionId } from '@samsa/log/tier'
import { BrokerCalls } from './broker-calls.ts'
import { keyOf, MetadataTopic } from './metadata-topic.ts'
import { TierMetrics } from './metrics.ts'
import { ObjectCache } from './object-cache.ts'
import { Purge } from './purge.ts'
import { TierQuota } from './quota.ts'
import { tieredSettings } from './settings.ts'
import type { TieredSettings } from './settings.ts'
import { SpaceGuard } from './space-guard.ts'
import { Pool, Task, Timers } from './tasks.ts'
import type { Tier } from './tier.ts'
import { TieredReplica } from './tiered-replica.ts'
import type { RunningTieredStorage, TieredDependencies } from './tiered-dependencies.ts'
import { PROBE_MS, WatchedStore } from './watched-store.ts'

const CHUNK_TTL_MS = 60_000
const SWEEP_MS = 10_000
const TOPIC_PREFIX = `${ResourceType.TOPIC}:`

/** `store` replaces the one that the configuration names. */
export async function openTieredStorage(
  dependencies: TieredDependencies,
  store?: ObjectStore,
): Promise<RunningTieredStorage> {
  const settings = tieredSettings(dependencies.config.static)
  const { world } = dependencies
  const openThreads = () => world.openDiskThreads?.((callbacks) => callbacks())
  return new TieredStorage(
    dependencies,
    settings,
    store ?? (await openObjectStore(settings.url, world, settings.s3, openThreads)),
  )
}

/**
 * Tiered storage of a broker (KIP-405, Kafka's RemoteLogManager): gives each tiered replica its
 * remote part, and requests their tasks.
 */
class TieredStorage implements RunningTieredStorage {
  readonly #tier: Tier
  /** By `keyOf`, with the leader epoch in which their tasks were last requested. */
  readonly #replicas = new Map<
    string,
    { readonly replica: TieredReplica; readonly leaderEpoch: number }
  >()
  readonly #purge: Purge
  readonly #purging: Task

  constructor(dependencies: TieredDependencies, settings: TieredSettings, opened: ObjectStore) {
    const store = new WatchedStore(opened, dependencies.world.clock)
    const tier = makeTier(dependencies, settings, store, (partition) =>
      this.#segmentsChanged(partition),
    )
    const { timers, logger, config } = tier
    this.#tier = tier
    this.#purge = new Purge(tier, (topic) => this.#isTiered(topic))
    this.#purging = new Task(
      tier,
      tier.pools.expiry,
      'Cannot delete the remote segments of a former topic',
      () => this.#purge.run(),
    )
    for (const warning of settings.warnings) logger.warn(warning)
    logger.info('Tiered storage is enabled', { store: store.url })
    tier.topic.start()
    const intervalMs = config.static.get('remote.log.manager.task.interval.ms')
    const retentionMs = config.static.get('log.retention.check.interval.ms')
    const guard = new SpaceGuard(tier)
    timers.every(intervalMs, () => this.#requestAll())
    if (retentionMs < intervalMs)
      timers.every(retentionMs, () => this.#all().forEach(({ tasks }) => tasks.retention.request()))
    dependencies.health.add(() => store.conditions(config.static.nodeId))
    timers.every(PROBE_MS, () => store.probe())
    timers.every(SWEEP_MS, () => [tier.chunks, tier.indexes].forEach((cache) => cache.sweep()))
    let plans = 0
    // Each result replaces the plan. A disk that hangs has none, and must not end the checks.
    const planCheck = (): void => {
      const plan = ++plans
      timers.after(guard.intervalMs, () => void (plan === plans && watchSpace()))
    }
    const watchSpace = (): void => {
      planCheck()
      guard.check(this.#all(), planCheck)
    }
    timers.after(0, watchSpace)
  }

  metadataApplied(delta: MetadataDelta | undefined): void {
    const { topic, partitions, metadata, timers } = this.#tier
    if (timers.isStopped) return
    topic.metadataApplied()
    if (delta === undefined)
      return new Set(Array.from(partitions.all(), (partition) => partition.topic)).forEach((name) =>
        this.#track(name),
      )
    const configured = [...delta.changedConfigs].flatMap((key) =>
      key.startsWith(TOPIC_PREFIX) ? [key.slice(TOPIC_PREFIX.length)] : [],
    )
    if (delta.changedTopics.size + delta.deletedTopics.size + configured.length === 0) return
    for (const { partition } of this.#all()) {
      if (partitions.topicById(partition.topicId)?.partitions[partition.index] === partition)
        continue
      if (
        partition.registration.leader === this.#tier.config.static.nodeId &&
        delta.deletedTopics.has(partition.topicId)
      )
        this.#purge.ledToTheEnd(partition)
      this.#untrack(partition)
    }
    for (const id of delta.changedTopics.keys()) this.#track(metadata.topicById(id)?.name ?? '')
    for (const name of configured) this.#track(name, true)
    if (delta.deletedTopics.size + configured.length > 0) this.#purging.request()
  }

  stop(): void {
    const { timers, topic, leaders, store } = this.#tier
    timers.stop()
    topic.stop()
    leaders.close()
    store.close()
  }

  #all(): IteratorObject<TieredReplica> {
    return this.#replicas.values().map(({ replica }) => replica)
  }

  #requestAll(): void {
    for (const { tasks } of this.#all()) tasks.requestAll()
    this.#purging.request()
  }

  #segmentsChanged(partition: PartitionId | undefined): void {
    if (partition === undefined) this.#requestAll()
    else this.#replicas.get(keyOf(partition))?.replica.tasks.retention.request()
  }

  #track(topic: string, isReconfigured = false): void {
    const hosted =
      this.#tier.partitions
        .topic(topic)
        ?.partitions.filter((partition) => partition !== undefined) ?? []
    const tiered = hosted.length > 0 && this.#isTiered(topic)
    for (const partition of hosted) {
      const known = this.#replicas.get(keyOf(partition))
      if (!tiered) this.#untrack(partition)
      else if (known?.leaderEpoch !== partition.leaderEpoch || isReconfigured) {
        const replica = known?.replica ?? new TieredReplica(this.#tier, partition)
        partition.remote = replica
        this.#replicas.set(keyOf(partition), { replica, leaderEpoch: partition.leaderEpoch })
        if (known === undefined || !partition.isLeader)
          this.#tier.metrics.add(topic, partition.index)
        replica.tasks.requestAll()
      }
    }
  }

  #untrack(partition: TieredReplica['partition']): void {
    if (!this.#replicas.delete(keyOf(partition))) return
    partition.remote = undefined
    this.#tier.metrics.remove(partition.topic, partition.index)
  }

  #isTiered(name: string): boolean {
    const { metadata, config } = this.#tier
    const values = metadata.image.configs.get(configKey({ type: ResourceType.TOPIC, name }))?.values
    return (
      values?.has('remote.storage.enable') === true &&
      isTiered(name, logConfig(config.current, values))
    )
  }
}

function makeTier(
  dependencies: TieredDependencies,
  settings: TieredSettings,
  store: ObjectStore,
  changed: (partition: PartitionId | undefined) => void,
): Tier {
  const { world, config, logging, registry } = dependencies
  const { clock } = world
  const { static: fixed } = config
  const shared = {
    ...dependencies,
    settings,
    timers: new Timers(clock),
    logger: logging.logger('kafka.log.remote.RemoteLogManager'),
  }
  const readers = new Pool(() => config.current.get('remote.log.reader.threads'))
  const caching = {
    clock,
    pool: readers,
    maxWaiting: fixed.get('remote.log.reader.max.pending.tasks'),
  }
  const indexBytes = (): number =>
    Math.min(
      settings.cacheBytes,
      config.current.get('remote.log.index.file.cache.total.size.bytes'),
    )
  const tier: Tier = {
    ...shared,
    store,
    topic: new MetadataTopic(shared, changed),
    leaders: new BrokerCalls(
      dependencies,
      fixed.interBrokerListenerName,
      `broker-${fixed.nodeId}-tiered`,
    ),
    chunks: new ObjectCache({
      ...caching,
      maxBytes: () => settings.cacheBytes,
      ttlMs: CHUNK_TTL_MS,
      recycledBytes: settings.chunkBytes,
    }),
    seeks: new Map(),
    indexes: new ObjectCache({
      ...caching,
      maxBytes: indexBytes,
      ttlMs: fixed.get('remote.log.index.file.cache.ttl.ms'),
    }),
    pools: {
      copy: new Pool(() => config.current.get('remote.log.manager.copier.thread.pool.size')),
      expiry: new Pool(() => config.current.get('remote.log.manager.expiration.thread.pool.size')),
      retention: new Pool(() => config.current.get('remote.log.manager.follower.thread.pool.size')),
      search: new Pool(() => config.current.get('remote.log.reader.threads')),
    },
    quotas: {
      copy: new TierQuota(dependencies, 'copy'),
      fetch: new TierQuota(dependencies, 'fetch'),
    },
    metrics: new TierMetrics(registry),
    purging: new Set(),
    leftovers: new Map(),
  }
  registry.gauge(
    'kafka.log.remote:type=RemoteLogManager,name=RemoteLogManagerTasksAvgIdlePercent',
    () => tier.pools.copy.idleShare,
  )
  for (const domain of ['kafka.log.remote', 'org.apache.kafka.storage.internals.log']) {
    registry.gauge(
      `${domain}:type=RemoteStorageThreadPool,name=RemoteLogReaderTaskQueueSize`,
      () => readers.waitingCount,
    )
    registry.gauge(
      `${domain}:type=RemoteStorageThreadPool,name=RemoteLogReaderAvgIdlePercent`,
      () => readers.idleShare,
    )
  }
  registry.gauge(
    'samsa.tiered:type=Cache,name=SizeBytes',
    () => tier.chunks.sizeBytes + tier.indexes.sizeBytes,
  )
  return tier
}
