import { securityProtocolId } from '@samsa/config'
import type { DynamicBrokerConfig } from '@samsa/config'
import { adviceOn, LongWork } from '@samsa/log'
import type { LogStore } from '@samsa/log'
import { emptyImage, randomUuid, supportedFeatures } from '@samsa/metadata'
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, LoggerLevels, World } from '@samsa/ports'
import { Disposables } from '@samsa/stdx'
import { BufferPool, ReplyTurn } from '@samsa/wire'
import type { FairTurns, ServerConnection } from '@samsa/wire'
import { connectAccessControl } from './access-control.ts'
import type { AccessControl } from './access-control.ts'
import { NodeSasl } from './authentication/node-sasl.ts'
import { registeredFeatures } from './authorization/token-groups.ts'
import { AutoTopicCreation } from './auto-topic-creation.ts'
import { AwakeClock } from './awake-clock.ts'
import { applyBrokerConfigs } from './broker-configs.ts'
import { addBrokerGauges } from './broker-gauges.ts'
import type { BrokerParts } from './broker-parts.ts'
import { BrokerServers } from './broker-servers.ts'
import { BrokerProbes } from './controller/broker-probes.ts'
import { openControllerChannels } from './controller/controller-channels.ts'
import type { ControllerChannels } from './controller/controller-channels.ts'
import type { ControllerChannel } from './controller/controller-channel.ts'
import type { ControllerHost } from './controller/controller-host.ts'
import { ControllerRegistration } from './controller/controller-registration.ts'
import { checkMetadataLog } from './controller/lost-metadata.ts'
import { wasClosedCleanly } from './controller/metadata-in-use.ts'
import { openQuorum } from './controller/open-quorum.ts'
import type { OpenQuorum, QuorumSurroundings } from './controller/open-quorum.ts'
import { addControllerGauges, addQuorumGauges } from './controller/quorum-gauges.ts'
import type { QuorumHost } from './controller/quorum-host.ts'
import { clusterOf } from './directory-identity.ts'
import { formatIfEmpty } from './first-format.ts'
import { GroupCoordinator } from './coordinator/group-coordinator.ts'
import type { GroupCoordinatorOptions } from './coordinator/group-coordinator.ts'
import type { RemoteMarkersOptions } from './coordinator/remote-markers.ts'
import { RemoteMarkers } from './coordinator/remote-markers.ts'
import { RemoteTransactions } from './coordinator/remote-transactions.ts'
import { TransactionCoordinator, TRANSACTIONS_TOPIC } from './coordinator/transaction-coordinator.ts'
import { FetchSessionCache } from './fetch/fetch-session.ts'
import { RecordBuffers } from './fetch/record-buffers.ts'
import { WaitingFetches } from './fetch/waiting-fetches.ts'
import type { TurnParts } from './in-turns.ts'
import { CUSTOMARY_LOGGERS } from './kafka-logger-names.ts'
import { BrokerLifecycle } from './lifecycle/broker-lifecycle.ts'
import type { BrokerState } from './lifecycle/broker-lifecycle.ts'
import { cordonedDirectoryIds } from './partitions/cordoned-directories.ts'
import { DirectoryAssignments } from './lifecycle/directory-assignments.ts'
import { startLogUpkeep } from './log-upkeep.ts'
import { MetadataView } from './metadata-view.ts'
import { checkLogDirCount, isOnlyController, warnOfIgnoredProperties } from './node-checks.ts'
import type { NodeHooks } from './node-hooks.ts'
import { loadLogs, openLogs, previousBrokerEpoch } from './open-logs.ts'
import { HostedPartitions } from './partitions/hosted-partitions.ts'
import { LogMoves } from './partitions/log-moves.ts'
import { MarkerWriter } from './partitions/marker-writer.ts'
import { PartitionApplier } from './partitions/partition-applier.ts'
import { reportStrayPartitions } from './partitions/stray-partitions.ts'
import { TransactionVerification } from './partitions/transaction-verification.ts'
import { ProducerIds } from './producer-ids.ts'
import { Replication } from './replication/replication.ts'
import { ShareGroups } from './share/share-groups.ts'
import { ClientTelemetry } from './telemetry/client-telemetry.ts'
import { startTieredStorage } from './tiered/start-tiered-storage.ts'
import type { NodeTls } from './tls/node-tls.ts'
import { BrokerTopicMeters } from './topic-meters.ts'
import { SchemaValidation } from './schema-validation/schema-validation.ts'

export interface BrokerOptions extends AccessControl {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly hostName: string
  /** The cluster id for a new cluster, if the directories are empty. */
  readonly newClusterId?: string | undefined
  readonly ownRegistryUrl?: (() => string | undefined) | undefined
  readonly tracing: BrokerParts['tracing']
  readonly taskAssignors: GroupCoordinatorOptions['taskAssignors']
  readonly hooks: NodeHooks
  readonly turns: FairTurns
  readonly tls: NodeTls
  readonly onFatal: (error: Error) => void
}

const SESSION_EVICTION_MS = 120_000
const STOP_GRACE_MS = 5000

type SharingPart = 'shares' | 'longWork' | 'autoTopicCreation'
type LoadedPart = 'clusterId' | 'store' | 'logMoves' | 'failovers' | 'controller' | 'groups' | 'transactions' | 'markers' | 'producerIds'

/** Receives every new image, in the order of the log. */
type MetadataFollower = (delta: MetadataDelta, image: MetadataImage) => void

/**
 * Broker and controller of one process, or one of them (Kafka's BrokerServer, ControllerServer and SharedServer). Creates their parts, and
 * starts and stops them in order.
 */
export class Broker implements MetadataPublisher {
  readonly name = 'broker'
  readonly #options: BrokerOptions
  readonly #log: Logger
  /** Everything that must be stopped, registered where it is made. */
  readonly #owned = new Disposables()
  readonly #turn = new ReplyTurn()
  readonly #pool: BufferPool
  readonly #metadata = new MetadataView(emptyImage)
  readonly #partitions = new HostedPartitions()
  readonly #awake: AwakeClock
  readonly #topicMeters: BrokerTopicMeters
  readonly #waitingFetches: WaitingFetches
  readonly sasl: NodeSasl
  readonly #servers: BrokerServers
  #clusterId: string | undefined
  #quorum: QuorumHost | undefined
  #probes: BrokerProbes | undefined
  #lifecycle: BrokerLifecycle | undefined
  #replication: Replication | undefined
  #shares: ShareGroups | undefined
  #isServing = false
  #hasFailed = false
  #followers: readonly MetadataFollower[] = []
  #imageWaiters: { readonly holds: (image: MetadataImage) => boolean; readonly resolve: () => void }[] = []

  constructor(options: BrokerOptions) {
    this.#options = options
    const { world, logging, registry } = options
    this.#awake = this.#owned.own(new AwakeClock(world.clock))
    this.#pool = this.#owned.own(new BufferPool(world))
    this.#log = logging.logger('kafka.server.BrokerServer')
    for (const name of CUSTOMARY_LOGGERS) logging.logger(name)
    this.#topicMeters = new BrokerTopicMeters(registry)
    this.#waitingFetches = new WaitingFetches(world.clock, this.#turn)
    const closed = (connection: ServerConnection): void => {
      this.#waitingFetches.drop(connection)
      this.#shares?.sessions.connectionClosed(connection)
      this.#probes?.closed(connection)
    }
    this.sasl = new NodeSasl({ ...options, image: () => this.#metadata.image })
    this.#servers = new BrokerServers({ ...options, sasl: this.sasl, pool: this.#pool, turn: this.#turn, closed })
  }

  get state(): BrokerState {
    return this.#lifecycle?.state ?? (this.#isServing ? 'RUNNING' : 'STARTING')
  }

  get clusterId(): string | undefined {
    return this.#clusterId
  }

  port(listenerName: string): number | undefined {
    return this.#servers.port(listenerName)
  }

  async start(): Promise<void> {
    const { world, registry, config, hostName, newClusterId } = this.#options
    const { static: fixed } = config
    formatIfEmpty(world, fixed, hostName, this.#log, newClusterId)
    const store = this.#openStore()
    const clusterId = clusterOf(world.disk, store.directories, fixed)
    this.#clusterId = clusterId
    const wasCleanShutdown = wasClosedCleanly(world.disk, store, fixed.metadataLogDir)
    const isOnlyVoter = isOnlyController(fixed, hostName)
    checkMetadataLog({ disk: world.disk, config: fixed, isOnlyVoter, wasCleanShutdown }, this.#log)
    this.#owned.add(() => this.#servers.stop(STOP_GRACE_MS))
    await this.#servers.bind()
    const advertise = this.#advertised
    const fatal = (error: Error): void => this.#fatal(error)
    const link = this.sasl.link(fixed.controllerListenerNames[0] ?? '')
    const opened = openQuorum({ ...this.#options, link, awake: this.#awake, store, clusterId, advertise, fatal }, this.#owned)
    this.#quorum = opened.quorum
    const channels = openControllerChannels(link, fixed, opened, this.#owned)
    addQuorumGauges(registry, fixed.nodeId, opened.quorum, this.#options.world.clock)
    connectAccessControl(this.#options, this.sasl, opened.quorum, channels.forwarding)
    opened.quorum.publishTo(this)
    if (opened.controller !== undefined) this.#serveController(opened.controller, opened, channels.registration)
    opened.start()
    if (fixed.isBroker) await this.#startBroker(store, channels, clusterId)
    this.#isServing = true
    this.#log.info('ready', { nodeId: fixed.nodeId, clusterId, partitions: this.#partitions.partitionCount })
  }

  async #startBroker(store: LogStore, channels: ControllerChannels, clusterId: string): Promise<void> {
    const { world, registry, config, hooks } = this.#options
    const { nodeId } = config.static
    const limit = world.clock.after(config.static.get('initial.broker.registration.timeout.ms'), () =>
      this.#fatal(new Error('This broker could not register with the controller quorum in time (initial.broker.registration.timeout.ms)')),
    )
    this.#owned.add(() => limit.cancel())
    await this.#whenImage((image) => image.features.metadataVersion !== undefined)
    const lifecycle = this.#owned.own(this.#makeLifecycle(store, channels, clusterId))
    this.#lifecycle = lifecycle
    // A new controller notices the death of this broker only if it has a connection from it.
    this.#quorum?.onLeaderChange(() => lifecycle.heartbeatNow())
    await lifecycle.start()
    limit.cancel()
    // The image now has all topics that were created before the registration, so replicas that are not in it are stray.
    await this.#whenImage((image) => (image.cluster.brokers.get(nodeId)?.epoch ?? -1) >= lifecycle.brokerEpoch)
    checkLogDirCount(config.static, this.#metadata.image)
    const parts = await this.#loadLogs(store, channels, lifecycle, clusterId)
    const tiered = await startTieredStorage({ ...parts, sasl: this.sasl, brokerEpoch: () => lifecycle.brokerEpoch }, hooks.tieredStorage)
    if (tiered !== undefined) {
      this.#owned.own(tiered).metadataApplied(undefined)
      this.#followers = [...this.#followers, (delta) => tiered.metadataApplied(delta)]
    }
    startLogUpkeep(parts, this.#betweenBrokers, this.#owned)
    warnOfIgnoredProperties(config, this.#log)
    addBrokerGauges(registry, parts, lifecycle)
    this.#owned.add(() => this.#leaveCluster(lifecycle))
    await lifecycle.becomeReady()
    await this.#whenImage((image) => image.cluster.brokers.get(nodeId)?.fenced === false)
    // Connections that arrived earlier have waited. If they were served earlier, Metadata would return a cluster without brokers.
    hooks.serving?.(parts)
    this.#servers.serveBroker(parts)
  }

  #serveController(controller: ControllerHost, { quorum, localEndpoints }: OpenQuorum, channel: ControllerChannel): void {
    const { world, config, logging, registry, turns } = this.#options
    const log = logging.logger('kafka.server.ControllerRegistrationManager')
    const registration = { world, config: config.static, channel, endpoints: localEndpoints, log }
    quorum.publishTo(this.#owned.own(new ControllerRegistration(registration)))
    this.#owned.add(() => controller.resign(STOP_GRACE_MS))
    const { network, clock } = world
    addControllerGauges(registry, controller, quorum, clock)
    const listenerName = config.static.interBrokerListenerName
    const probes = new BrokerProbes({
      nodeId: config.static.nodeId,
      network,
      clock,
      controller,
      listenerName,
      log: logging.logger('broker.probes'),
    })
    this.#probes = probes
    quorum.publishTo(probes)
    quorum.onLeaderChange(() => probes.leaderChanged())
    this.#servers.serveController({
      nodeId: config.static.nodeId,
      controller,
      probes,
      clock,
      config,
      logging,
      // Kafka's controllers choose the features that they advertise by the setting for APIs.
      supportedFeatures: supportedFeatures(config.static.get('unstable.api.versions.enable')),
      turn: this.#turn,
      authorization: this.#options.authorization,
      quotas: this.#options.quotas,
      turns,
      world,
    })
  }

  async stop(): Promise<void> {
    await this.#owned.dispose()
    this.#log.info('stopped')
  }

  async #leaveCluster(lifecycle: BrokerLifecycle): Promise<void> {
    this.#log.info('stopping')
    // After a failure the controller has stopped, so a controlled shutdown is not possible.
    const isOrderly = this.#options.config.current.get('controlled.shutdown.enable') && !this.#hasFailed
    if (isOrderly) await lifecycle.controlledShutdown()
    lifecycle.stop()
  }

  /** Applies every committed change of the metadata, in the order of the log. */
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#turn.run(() => {
      this.#metadata.replace(image)
      applyBrokerConfigs(this.#options.config, this.#log, delta, image)
      for (const follow of this.#followers) follow(delta, image)
      const waiters = this.#imageWaiters
      this.#imageWaiters = waiters.filter((waiter) => !waiter.holds(image))
      for (const waiter of waiters) if (waiter.holds(image)) waiter.resolve()
    })
  }

  #whenImage(holds: (image: MetadataImage) => boolean): Promise<void> {
    if (holds(this.#metadata.image)) return Promise.resolve()
    return new Promise((resolve) => this.#imageWaiters.push({ holds, resolve }))
  }

  #openStore(): LogStore {
    // Undefined while the directories are opened. One that fails during this time is skipped, and `openLogs` throws if all fail.
    let opened: LogStore | undefined
    const store = openLogs(this.#options, (directory, error) => {
      this.#log.error('a log directory failed and is offline', { directory: directory.path, error: error.message })
      for (const partition of this.#partitions.all()) {
        if (partition.log?.isOffline !== true) continue
        // Further fetches would bring the replica back into the ISR.
        this.#replication?.fetchers.unfollow(partition)
        partition.disturb()
      }
      if (opened?.directories.every((each) => each.isOffline) === true) {
        this.#fatal(new Error(`Shutdown broker because all log dirs have failed: ${error.message}. ${adviceOn(error)}`))
      } else this.#lifecycle?.directoryFailed(directory)
    })
    opened = store
    this.#owned.add(() => new Promise((resolve) => store.close(this.#lifecycle?.brokerEpoch ?? -1, resolve)))
    return store
  }

  #makeLifecycle(store: LogStore, channels: ControllerChannels, clusterId: string): BrokerLifecycle {
    const { world, logging, config } = this.#options
    const { static: fixed } = config
    const features = registeredFeatures(fixed)
    return new BrokerLifecycle({
      clock: world.clock,
      log: logging.logger('kafka.server.BrokerLifecycleManager'),
      controller: channels.heartbeat,
      registration: {
        brokerId: fixed.nodeId,
        clusterId,
        incarnationId: randomUuid(world.random),
        listeners: fixed.advertisedListeners.map((endpoint) => ({
          name: endpoint.listenerName,
          ...this.#advertised(endpoint),
          securityProtocol: securityProtocolId(endpoint.securityProtocol),
        })),
        features: Array.from(features, ([name, { min, max }]) => ({ name, minSupportedVersion: min, maxSupportedVersion: max })),
        rack: fixed.get('broker.rack'),
        isMigratingZkBroker: false,
        logDirs: store.directories.filter((directory) => !directory.isOffline).map((directory) => directory.directoryId),
        previousBrokerEpoch: previousBrokerEpoch(store),
      },
      heartbeatIntervalMs: fixed.get('broker.heartbeat.interval.ms'),
      directoryFailureTimeoutMs: fixed.get('log.dir.failure.timeout.ms'),
      retryBackoffMs: fixed.get('controller.quorum.retry.backoff.ms') * 5,
      metadataOffset: () => this.#metadata.image.provenance.lastContainedOffset,
      offlineLogDirs: () => store.directories.filter((directory) => directory.isOffline).map((directory) => directory.directoryId),
      cordonedLogDirs: () => cordonedDirectoryIds(config, store, this.#metadata.image),
      fatal: (message) => this.#fatal(new Error(message)),
    })
  }

  /** Advertises the name of this machine for a listener without a host, and the bound port for port 0. */
  readonly #advertised: QuorumSurroundings['advertise'] = ({ listenerName, host, port }) => ({
    host: host === '' ? this.#options.hostName : host,
    port: port === 0 ? (this.#servers.port(listenerName) ?? 0) : port,
  })

  /** Loads the logs, and creates the parts of the broker that use them. */
  async #loadLogs(store: LogStore, channels: ControllerChannels, lifecycle: BrokerLifecycle, clusterId: string): Promise<BrokerParts> {
    const { world, logging, registry, config, turns } = this.#options
    const { nodeId } = config.static
    const replicaLog = logging.logger('kafka.server.ReplicaManager')
    const brokerEpoch = (): number => lifecycle.brokerEpoch
    const shared = { turn: this.#turn, config, metadata: this.#metadata, partitions: this.#partitions }
    const assignments = new DirectoryAssignments(channels.directoryAssignments, world.clock, nodeId, brokerEpoch, this.#metadata)
    const turnParts = { turns, turn: this.#turn, world }
    const replication = this.#replicate(turnParts, channels, brokerEpoch)
    const moves = new LogMoves(store, world.clock, logging.logger('broker.log-moves'), replication.throttles.logMoves, (partition) => {
      replication.fetchers.logReplaced(partition)
      if (partition.log !== undefined) assignments.add(partition, partition.log.directoryId)
    })
    this.#owned.own(moves)
    const applier = this.#owned.own(
      new PartitionApplier({
        turnParts,
        nodeId,
        store,
        partitions: this.#partitions,
        config,
        meters: this.#topicMeters,
        log: replicaLog,
        image: () => this.#metadata.image,
        moves: () => moves,
        replication,
        assigned: (partition, directoryId) => assignments.add(partition, directoryId),
      }),
    )
    await loadLogs(store, nodeId, this.#metadata, (topic) => applier.configOf(this.#metadata.image, topic))
    reportStrayPartitions(world.disk, store, replicaLog, registry)
    // This stops the servers after the coordinators have answered their pending requests, and before the replicas stop.
    this.#owned.add(() => this.#servers.stopBroker(STOP_GRACE_MS))
    const sharing = this.#makeShareGroups(channels.forwarding)
    const { shares } = sharing
    const groupLog = logging.logger('org.apache.kafka.coordinator.group.GroupCoordinatorService')
    const groups = new GroupCoordinator({ ...this.#options, shareStates: shares.states, ...shared, clock: this.#awake, log: groupLog })
    this.#owned.add(() => this.#turn.run(() => groups.stop()))
    const markers = new MarkerWriter({ turnParts, log: replicaLog, partitions: this.#partitions, groups })
    const producerIds = new ProducerIds(channels.forwarding, nodeId, brokerEpoch)
    const transactionLog = logging.logger('kafka.coordinator.transaction.TransactionCoordinator')
    const remoteMarkers = this.#owned.own(new RemoteMarkers(this.#betweenBrokers))
    const transactions = new TransactionCoordinator({
      ...shared,
      nodeId,
      clock: world.clock,
      log: transactionLog,
      producerIds,
      markers,
      remoteMarkers,
    })
    this.#owned.add(() => this.#turn.run(() => transactions.stop()))
    this.#owned.add(() => this.#waitingFetches.completeAll())
    this.#turn.run(() => {
      applier.applyImage(this.#metadata.image)
      shares.metadataApplied(undefined)
      groups.metadataApplied(undefined)
      transactions.metadataApplied(undefined)
      this.#followers = [
        (delta, image) => applier.apply(delta, image),
        (delta, image) => replication.metadataApplied(delta, image),
        (delta, image) => lifecycle.metadataApplied(delta, image),
        () => assignments.metadataApplied(),
        (delta) => shares.metadataApplied(delta),
        (delta) => groups.metadataApplied(delta),
        (delta) => transactions.metadataApplied(delta),
      ]
    })
    config.onChange((now, before) => {
      applier.reconfigureAll(this.#metadata.image)
      if (now.text('cordoned.log.dirs') !== before.text('cordoned.log.dirs')) lifecycle.heartbeatNow()
    })
    const replicaParts = { store, logMoves: moves, failovers: replication.failovers, markers }
    return this.#partsWith({ ...replicaParts, ...sharing, clusterId, controller: channels.forwarding, groups, transactions, producerIds })
  }

  #makeShareGroups(controller: ControllerChannel): Pick<BrokerParts, SharingPart> {
    const { world, logging, config } = this.#options
    const autoTopicCreation = new AutoTopicCreation(config, controller, logging.logger('broker.auto-topic-creation'))
    const parts = { autoTopicCreation, longWork: new LongWork(world.compute), turn: this.#turn, partitions: this.#partitions }
    const log = logging.logger('kafka.server.share.SharePartitionManager')
    this.#shares = this.#owned.own(new ShareGroups({ ...this.#options, ...this.#betweenBrokers, ...parts, log }))
    return { ...parts, shares: this.#shares }
  }

  #replicate(turnParts: TurnParts & { readonly world: World }, channels: ControllerChannels, brokerEpoch: () => number): Replication {
    const { logging, registry, config } = this.#options
    const shared = { config, metadata: this.#metadata, partitions: this.#partitions, brokerEpoch, link: this.#betweenBrokers.link }
    this.#replication = this.#owned.own(new Replication({ ...shared, turnParts, logging, registry, controller: channels.alterPartition }))
    return this.#replication
  }

  /** The parts for requests to other brokers. */
  get #betweenBrokers(): RemoteMarkersOptions {
    const { config } = this.#options
    const { nodeId, interBrokerListenerName: listenerName } = config.static
    const link = this.sasl.link(listenerName)
    return { link, nodeId, metadata: this.#metadata, listenerName, requestTimeoutMs: config.static.get('request.timeout.ms') }
  }

  #partsWith(made: Pick<BrokerParts, LoadedPart | SharingPart>): BrokerParts {
    const { world, logging, registry, config, turns } = this.#options
    const { random } = world
    const turn = this.#turn
    const transactions = this.#owned.own(
      new RemoteTransactions({
        ...this.#betweenBrokers,
        local: made.transactions,
        partitionOf: (transactionalId) => made.transactions.partitionOf(transactionalId),
        topic: TRANSACTIONS_TOPIC,
        turn,
      }),
    )
    return {
      ...made,
      nodeId: config.static.nodeId,
      world,
      logging,
      registry,
      config,
      metadata: this.#metadata,
      tracing: this.#options.tracing,
      schemaValidation: this.#owned.own(new SchemaValidation({ ...this.#options, log: this.#log })),
      partitions: this.#partitions,
      fetchSessions: new FetchSessionCache(
        config.static.get('max.incremental.fetch.session.cache.slots'),
        SESSION_EVICTION_MS,
        () => random.below(0x7fffffff) + 1,
      ),
      waitingFetches: this.#waitingFetches,
      verification: new TransactionVerification({ clock: world.clock, turn, config, registry, transactions }),
      topicMeters: this.#topicMeters,
      telemetry: new ClientTelemetry(world, config, registry, () => this.#metadata.image),
      supportedFeatures: supportedFeatures(config.static.get('unstable.feature.versions.enable')),
      recordBuffers: new RecordBuffers(this.#pool, { turns, turn, world }),
      turn,
      turns,
      authorization: this.#options.authorization,
      quotas: this.#options.quotas,
    }
  }

  #fatal(error: Error): void {
    this.#hasFailed = true
    this.#log.error('fatal error, stopping the node', { error: error.message })
    this.#quorum?.stop()
    this.#lifecycle?.stop()
    this.#options.onFatal(error)
  }
}
