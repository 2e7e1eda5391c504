import { LongWork } from '@samsa/log'
import type { LogStore } from '@samsa/log'
import { supportedFeatures } from '@samsa/metadata'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import { throttledLogger } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { ServerConnection } from '@samsa/wire'
import { AutoTopicCreation } from '../controller/auto-topic-creation.ts'
import { addBrokerGauges } from './broker-gauges.ts'
import type { Journal } from '../timeline/journal.ts'
import type { BrokerContext } from '../handlers/broker-context.ts'
import type { ControllerChannels } from './start/controller-channels.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import type { QuorumHost } from '../controller/quorum/quorum-host.ts'
import { GroupCoordinator } from '../coordinators/group/group-coordinator.ts'
import { RemoteMarkers } from '../coordinators/transaction/remote-markers.ts'
import { RemoteTransactions } from '../coordinators/transaction/remote-transactions.ts'
import {
  TransactionCoordinator,
  TRANSACTIONS_TOPIC,
} from '../coordinators/transaction/transaction-coordinator.ts'
import { FetchSessionCache } from '../replicas/fetch/fetch-session.ts'
import { RecordBuffers } from '../replicas/fetch/record-buffers.ts'
import { RequestTimers } from '../base/request-timers.ts'
import { WaitingFetches } from '../replicas/fetch/waiting-fetches.ts'
import type { TurnContext } from '../base/in-turns.ts'
import type { BrokerLifecycle } from '../lifecycle/broker-lifecycle.ts'
import { ClusterLinks } from '../links/cluster-links.ts'
import { DirectoryAssignments } from '../lifecycle/directory-assignments.ts'
import type { BetweenBrokers } from '../network/node-connections.ts'
import { startLogUpkeep } from './start/log-upkeep.ts'
import { checkLogDirCount, warnOfIgnoredProperties } from './start/node-checks.ts'
import { loadLogs } from './start/open-logs.ts'
import { HostedPartitions } from '../replicas/partitions/hosted-partitions.ts'
import { LogMoves } from '../replicas/partitions/log-moves.ts'
import { MarkerWriter } from '../coordinators/transaction/marker-writer.ts'
import { PartitionApplier } from '../replicas/partitions/partition-applier.ts'
import { reportStrayPartitions } from '../replicas/partitions/stray-partitions.ts'
import { TransactionVerification } from '../replicas/partitions/transaction-verification.ts'
import { ProducerIds } from '../coordinators/transaction/producer-ids.ts'
import { FailureWitness } from '../replicas/replication/failure-witness.ts'
import { Replication } from '../replicas/replication/replication.ts'
import { ShareGroups } from '../coordinators/share/share-groups.ts'
import { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import { startTieredStorage } from '../storage/tiered/start-tiered-storage.ts'
import { BrokerTopicMeters } from '../metrics/topic-meters.ts'
import { IoThreads } from '../io-threads/io-threads.ts'
import { SchemaValidation } from '../schema-validation/schema-validation.ts'
import { STOP_GRACE_MS } from './shared-context.ts'
import type { RoleOptions, SharedContext } from './shared-context.ts'
import { createLifecycle } from './start/create-lifecycle.ts'

const SESSION_EVICTION_MS = 120_000
const REPLICA_LOGGER = 'kafka.server.ReplicaManager'

type ShareField = 'shares' | 'longWork' | 'autoTopicCreation'
type CoordinatorField = 'groups' | 'transactions' | 'markers' | 'producerIds'
type ReplicaField = 'clusterId' | 'journal' | 'store' | 'logMoves' | 'links' | 'controller'

interface ReplicaComponents {
  readonly assignments: DirectoryAssignments
  readonly replication: Replication
  readonly logMoves: LogMoves
  readonly applier: PartitionApplier
}

/** Receives every new image, in the order of the log. */
type MetadataFollower = (delta: MetadataDelta, image: MetadataImage) => void

/**
 * The broker role of a node (Kafka's BrokerServer): registers, loads the logs, creates the context
 * for the handlers, and passes them the metadata.
 */
export class BrokerRole {
  readonly partitions = new HostedPartitions()
  /** Undefined until the logs are loaded. */
  links: ClusterLinks | undefined
  readonly #options: RoleOptions
  readonly #shared: SharedContext
  readonly #topicMeters: BrokerTopicMeters
  readonly #requestTimers: RequestTimers
  readonly #waitingFetches: WaitingFetches
  readonly #witness: FailureWitness
  #lifecycle: BrokerLifecycle | undefined
  #replication: Replication | undefined
  #shares: ShareGroups | undefined
  #hasFailed = false
  #followers: readonly MetadataFollower[] = []
  /** Links and coordinators, which work on the replicas whose logs are open. */
  #replicaUsers: readonly { metadataApplied(delta: undefined): void }[] = []
  #imageWaiters: {
    readonly holds: (image: MetadataImage) => boolean
    readonly resolve: () => void
  }[] = []

  constructor(options: RoleOptions, shared: SharedContext) {
    this.#options = options
    this.#shared = shared
    this.#topicMeters = new BrokerTopicMeters(options.registry)
    this.#requestTimers = new RequestTimers(options.world.clock)
    this.#waitingFetches = new WaitingFetches(this.#requestTimers, shared.turn)
    this.#witness = new FailureWitness({
      world: options.world,
      logger: options.logging.logger('broker.fast-failover'),
      metadata: shared.metadata,
      listenerName: options.config.static.interBrokerListenerName,
      delayMs: options.config.static.get('fast.failover.delay.ms'),
      onChange: () => this.#lifecycle?.heartbeatNow(),
    })
  }

  /** Undefined until the metadata log has been read, and on a node that is only a controller. */
  get lifecycle(): BrokerLifecycle | undefined {
    return this.#lifecycle
  }

  async start(
    store: LogStore,
    quorum: QuorumHost,
    channels: ControllerChannels,
    clusterId: string,
    journal: Journal,
  ): Promise<void> {
    const { world, registry, config, hooks } = this.#options
    const { nodeId } = config.static
    const limit = world.clock.after(
      config.static.get('initial.broker.registration.timeout.ms'),
      () =>
        this.#shared.fatal(
          new Error(
            'This broker could not register with the controller quorum in time (initial.broker.registration.timeout.ms)',
          ),
        ),
    )
    this.#shared.owned.add(() => limit.cancel())
    await this.#whenImage((image) => image.features.metadataVersion !== undefined)
    const lifecycle = this.#shared.owned.own(
      createLifecycle(this.#options, this.#shared, store, channels, clusterId, this.#witness),
    )
    this.#lifecycle = lifecycle
    // A new controller notices the death of this broker only if it has a connection from it.
    quorum.onLeaderChange(() => lifecycle.heartbeatNow())
    await lifecycle.start()
    limit.cancel()
    // The image now has all topics that were created before the registration, so replicas that are
    // not in it are stray.
    await this.#whenImage(
      (image) => (image.cluster.brokers.get(nodeId)?.epoch ?? -1) >= lifecycle.brokerEpoch,
    )
    this.#options.authorization?.markLoaded()
    checkLogDirCount(config.static, this.#shared.metadata.image)
    const context = await this.#loadLogs(store, channels, lifecycle, { clusterId, journal })
    const tiered = await startTieredStorage(
      { ...context, sasl: this.#shared.sasl, brokerEpoch: () => lifecycle.brokerEpoch },
      hooks.tieredStorage,
    )
    if (tiered !== undefined) {
      this.#shared.owned.own(tiered).metadataApplied(undefined)
      this.#followers = [...this.#followers, (delta) => tiered.metadataApplied(delta)]
    }
    startLogUpkeep(context, this.#betweenBrokers, this.#shared.owned)
    warnOfIgnoredProperties(config, this.#shared.logger)
    addBrokerGauges(registry, context, lifecycle)
    this.#shared.owned.add(() => this.#leaveCluster(lifecycle))
    await lifecycle.becomeReady()
    await this.#whenImage((image) => image.cluster.brokers.get(nodeId)?.fenced === false)
    // Connections that arrived earlier have waited. If they were served earlier, Metadata would
    // return a cluster without brokers.
    hooks.serving?.(context)
    this.#shared.servers.serveBroker(context)
  }

  metadataApplied(delta: MetadataDelta, image: MetadataImage): void {
    for (const follow of this.#followers) follow(delta, image)
    const waiters = this.#imageWaiters
    this.#imageWaiters = waiters.filter((waiter) => !waiter.holds(image))
    for (const waiter of waiters) if (waiter.holds(image)) waiter.resolve()
  }

  #replicasOpened(): void {
    for (const user of this.#replicaUsers) user.metadataApplied(undefined)
  }

  connectionClosed(connection: ServerConnection): void {
    this.#waitingFetches.drop(connection)
    this.#witness.connectionClosed(connection)
    this.#shares?.sessions.connectionClosed(connection)
  }

  /** Called after a log directory has failed. */
  dropOfflineReplicas(): void {
    for (const partition of this.partitions.all()) {
      if (partition.log?.isOffline !== true) continue
      // Further fetches would bring the replica back into the ISR.
      this.#replication?.fetchers.unfollow(partition)
      partition.disturb()
    }
  }

  /** Called when a disk has begun to hang. */
  pauseHungReplicas(): void {
    this.#replication?.fetchers.review()
  }

  /** Called after a fatal error. */
  abort(): void {
    this.#hasFailed = true
    this.#lifecycle?.stop()
  }

  async #leaveCluster(lifecycle: BrokerLifecycle): Promise<void> {
    this.#shared.logger.info('stopping')
    // After a failure the controller has stopped, so a controlled shutdown is not possible.
    const isOrderly =
      this.#options.config.current.get('controlled.shutdown.enable') && !this.#hasFailed
    if (isOrderly) await lifecycle.controlledShutdown()
    lifecycle.stop()
  }

  #whenImage(holds: (image: MetadataImage) => boolean): Promise<void> {
    if (holds(this.#shared.metadata.image)) return Promise.resolve()
    return new Promise((resolve) => this.#imageWaiters.push({ holds, resolve }))
  }

  /** Loads the logs, and creates the components that use them. */
  async #loadLogs(
    store: LogStore,
    channels: ControllerChannels,
    lifecycle: BrokerLifecycle,
    given: Pick<BrokerContext, 'clusterId' | 'journal'>,
  ): Promise<BrokerContext> {
    const { world, logging, registry, config } = this.#options
    const { owned, turn, metadata, servers } = this.#shared
    const brokerEpoch = (): number => lifecycle.brokerEpoch
    const { assignments, replication, logMoves, applier } = this.#createReplicaComponents(
      store,
      channels,
      brokerEpoch,
    )
    await loadLogs(store, config.static.nodeId, metadata, (topic) =>
      applier.configOf(metadata.image, topic),
    )
    reportStrayPartitions(world.disk, store, logging.logger(REPLICA_LOGGER), registry)
    // This stops the servers after the coordinators have responded to their pending requests, and
    // before the replicas stop.
    owned.add(() => servers.stopBroker(STOP_GRACE_MS))
    const sharing = this.#createShareGroups(channels.forwarding)
    const { shares } = sharing
    const coordinators = this.#createCoordinators(shares, channels.forwarding, brokerEpoch)
    const { groups, transactions } = coordinators
    groups.onRebalance = given.journal.addRebalance
    owned.add(() => this.#waitingFetches.completeAll())
    const links = this.#createLinks()
    turn.run(() => {
      applier.applyImage(metadata.image)
      this.#replicaUsers = [links, shares, groups, transactions]
      this.#replicasOpened()
      this.#followers = [
        (delta, image) => applier.apply(delta, image),
        (delta) => links.metadataApplied(delta),
        (delta, image) => replication.metadataApplied(delta, image),
        (delta, image) => lifecycle.metadataApplied(delta, image),
        () => assignments.metadataApplied(),
        (delta) => shares.metadataApplied(delta),
        (delta) => groups.metadataApplied(delta),
        (delta) => transactions.metadataApplied(delta),
      ]
    })
    config.onChange((now, before) => {
      applier.reconfigureAll(metadata.image)
      if (now.text('cordoned.log.dirs') !== before.text('cordoned.log.dirs'))
        lifecycle.heartbeatNow()
    })
    return this.#completeContext({
      store,
      logMoves,
      links,
      ...sharing,
      ...coordinators,
      ...given,
      controller: channels.forwarding,
    })
  }

  #createLinks(): ClusterLinks {
    const { world, config, logging, registry, turns } = this.#options
    const { owned, turn, metadata } = this.#shared
    this.links = new ClusterLinks({
      turnContext: { turns, turn, world },
      config,
      encryption: this.#options.encryption,
      metadata,
      revocation: this.#options.revocation,
      partitions: this.partitions,
      logger: logging.logger('samsa.link'),
      registry,
    })
    return owned.own(this.links)
  }

  #createReplicaComponents(
    store: LogStore,
    channels: ControllerChannels,
    brokerEpoch: () => number,
  ): ReplicaComponents {
    const { world, logging, config, turns } = this.#options
    const { owned, turn, metadata } = this.#shared
    const { nodeId } = config.static
    const logger = logging.logger(REPLICA_LOGGER)
    const assignments = new DirectoryAssignments(
      channels.directoryAssignments,
      world.clock,
      nodeId,
      brokerEpoch,
      metadata,
    )
    const turnContext = { turns, turn, world }
    const replication = this.#replicate(turnContext, channels, brokerEpoch)
    const logMoves = new LogMoves(
      store,
      world.clock,
      logging.logger('broker.log-moves'),
      replication.throttles.logMoves,
      (partition) => {
        replication.fetchers.logReplaced(partition)
        if (partition.log !== undefined) assignments.add(partition, partition.log.directoryId)
        if (partition.log?.isOffline === true) this.dropOfflineReplicas()
      },
    )
    owned.own(logMoves)
    const applier = owned.own(
      new PartitionApplier({
        turnContext,
        nodeId,
        store,
        partitions: this.partitions,
        config,
        meters: this.#topicMeters,
        logger,
        image: () => metadata.image,
        moves: () => logMoves,
        replication,
        assigned: (partition, directoryId) => assignments.add(partition, directoryId),
        openedLate: () => this.#replicasOpened(),
      }),
    )
    return { assignments, replication, logMoves, applier }
  }

  #createCoordinators(
    shares: ShareGroups,
    controller: ControllerChannel,
    brokerEpoch: () => number,
  ): Pick<BrokerContext, CoordinatorField> {
    const { world, logging, config, turns } = this.#options
    const { owned, turn, metadata, awake } = this.#shared
    const { nodeId } = config.static
    const { partitions } = this
    const shared = { turn, config, metadata, partitions }
    const groupLog = logging.logger('org.apache.kafka.coordinator.group.GroupCoordinatorService')
    const groups = new GroupCoordinator({
      ...this.#options,
      shareStates: shares.states,
      ...shared,
      clock: awake,
      logger: groupLog,
    })
    owned.add(() => turn.run(() => groups.stop()))
    const markers = new MarkerWriter({
      turnContext: { turns, turn, world },
      logger: logging.logger(REPLICA_LOGGER),
      partitions,
      groups,
    })
    const producerIds = new ProducerIds(controller, nodeId, brokerEpoch)
    const transactionLog = logging.logger('kafka.coordinator.transaction.TransactionCoordinator')
    const remoteMarkers = owned.own(new RemoteMarkers(this.#betweenBrokers))
    const transactions = new TransactionCoordinator({
      ...shared,
      nodeId,
      clock: world.clock,
      logger: transactionLog,
      producerIds,
      markers,
      remoteMarkers,
    })
    owned.add(() => turn.run(() => transactions.stop()))
    return { groups, transactions, markers, producerIds }
  }

  #createShareGroups(controller: ControllerChannel): Pick<BrokerContext, ShareField> {
    const { world, logging, config } = this.#options
    const autoTopicCreation = new AutoTopicCreation(
      config,
      controller,
      throttledLogger(logging.logger('broker.auto-topic-creation'), world.clock),
    )
    const context = {
      autoTopicCreation,
      longWork: new LongWork(world.compute),
      turn: this.#shared.turn,
      partitions: this.partitions,
    }
    const logger = logging.logger('kafka.server.share.SharePartitionManager')
    this.#shares = this.#shared.owned.own(
      new ShareGroups({ ...this.#options, ...this.#betweenBrokers, ...context, logger }),
    )
    return { ...context, shares: this.#shares }
  }

  #replicate(
    turnContext: TurnContext & { readonly world: World },
    channels: ControllerChannels,
    brokerEpoch: () => number,
  ): Replication {
    const { logging, registry, config } = this.#options
    const shared = {
      config,
      metadata: this.#shared.metadata,
      partitions: this.partitions,
      brokerEpoch,
      link: this.#betweenBrokers.link,
      witness: this.#witness,
    }
    this.#replication = this.#shared.owned.own(
      new Replication({
        ...shared,
        turnContext,
        logging,
        registry,
        controller: channels.alterPartition,
      }),
    )
    return this.#replication
  }

  /** What is needed for requests to other brokers. */
  get #betweenBrokers(): BetweenBrokers {
    const { config } = this.#options
    const { nodeId, interBrokerListenerName: listenerName } = config.static
    const link = this.#shared.sasl.link(listenerName)
    return {
      link,
      nodeId,
      metadata: this.#shared.metadata,
      listenerName,
      requestTimeoutMs: config.static.get('request.timeout.ms'),
    }
  }

  #completeContext(
    made: Pick<BrokerContext, ReplicaField | ShareField | CoordinatorField>,
  ): BrokerContext {
    const { world, logging, registry, config, turns } = this.#options
    const { random } = world
    const turn = this.#shared.turn
    const transactions = this.#shared.owned.own(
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
      metadata: this.#shared.metadata,
      health: this.#options.health,
      heap: this.#options.heap,
      tracing: this.#options.tracing,
      schemaValidation: this.#shared.owned.own(
        new SchemaValidation({ ...this.#options, logger: this.#shared.logger }),
      ),
      ioThreads: this.#shared.owned.own(
        new IoThreads({ world, config, turn, logger: this.#shared.logger }),
      ),
      partitions: this.partitions,
      fetchSessions: new FetchSessionCache(
        config.static.get('max.incremental.fetch.session.cache.slots'),
        SESSION_EVICTION_MS,
        () => random.below(0x7fffffff) + 1,
      ),
      requestTimers: this.#shared.owned.own(this.#requestTimers),
      waitingFetches: this.#waitingFetches,
      witness: this.#witness,
      verification: new TransactionVerification({
        clock: world.clock,
        turn,
        config,
        registry,
        transactions,
      }),
      topicMeters: this.#topicMeters,
      telemetry: new ClientTelemetry(world, config, registry, () => this.#shared.metadata.image),
      supportedFeatures: supportedFeatures(config.static.get('unstable.feature.versions.enable')),
      recordBuffers: new RecordBuffers(this.#shared.pool, { turns, turn, world }),
      turn,
      turns,
      authorization: this.#options.authorization,
      quotas: this.#options.quotas,
    }
  }
}
