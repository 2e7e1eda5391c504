import type { Meter, MetricRegistry } from '@samsa/metrics'
import type { Clock, Logger, Timer } from '@samsa/ports'
import type { AlterPartitionRequest, AlterPartitionResponse, Input } from '@samsa/protocol'
import type { ClusterView, IsrResult, IsrChange } from '@samsa/replication'
import type { ReplyTurn } from '@samsa/wire'
import { alterPartitionApi } from '../../controller/apis/controller-decisions.ts'
import type { ControllerChannel } from '../../controller/controller-channel.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import { PartitionLines } from '../../base/partition-lines.ts'
import type { Partition } from '../partitions/partition.ts'
import { LedReplicas } from './led-replicas.ts'
import { ownCaller } from '../../controller/controller-caller.ts'

export interface IsrUpdatesOptions {
  readonly turn: ReplyTurn
  readonly clock: Clock
  readonly logger: Logger
  readonly registry: MetricRegistry
  readonly metadata: Pick<MetadataView, 'broker'>
  readonly controller: ControllerChannel
  readonly brokerId: number
  readonly brokerEpoch: () => number
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: number
}

const RETRY_MS = 50
const CALLER = ownCaller(3)
const BEAN = 'kafka.server:type=ReplicaManager'

/**
 * Keeps the ISRs of the partitions that this broker leads and that have other replicas: looks for
 * replicas that fell behind, and asks the controller for changes (Kafka's AlterPartitionManager).
 * One request is under way at a time; it has all changes that wait.
 */
export class IsrUpdates {
  readonly cluster: ClusterView
  readonly turn: ReplyTurn
  readonly #options: IsrUpdatesOptions
  readonly #led = new Set<Partition>()
  /** Until the controller has responded. */
  readonly #changes = new Map<Partition, IsrChange>()
  readonly #meters: Readonly<Record<IsrChange['kind'] | 'failed', Meter>>
  readonly #lines: PartitionLines
  #isSending = false
  #lagTimer: Timer | undefined
  #retryTimer: Timer | undefined
  #isStopped = false

  constructor(options: IsrUpdatesOptions) {
    const { brokerId, brokerEpoch, maxLagMs, metadata } = options
    this.#options = options
    this.turn = options.turn
    this.#lines = new PartitionLines(options.logger, options.clock)
    this.cluster = { brokerId, brokerEpoch, maxLagMs, broker: (id) => metadata.broker(id) }
    const meter = (name: string): Meter => options.registry.meter(`${BEAN},name=${name}`)
    this.#meters = {
      expand: meter('IsrExpandsPerSec'),
      shrink: meter('IsrShrinksPerSec'),
      failed: meter('FailedIsrUpdatesPerSec'),
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#lagTimer?.cancel()
    this.#retryTimer?.cancel()
    this.#lines.stop()
  }

  /** This broker leads a partition that has other replicas. */
  begin(partition: Partition): LedReplicas {
    this.#led.add(partition)
    this.#lookForLagLater()
    return new LedReplicas(partition, this)
  }

  end(partition: Partition): void {
    this.#led.delete(partition)
    this.#changes.delete(partition)
  }

  nowMs(): number {
    return this.#options.clock.monotonicMs()
  }

  /** A broker was fenced, or is back: high watermarks may have waited for it. */
  brokersChanged(): void {
    for (const partition of this.#led) partition.leader.advance()
  }

  request(partition: Partition, change: IsrChange): void {
    this.#changes.set(partition, change)
    this.#send()
  }

  /** As often as Kafka. There is no timer while no partition has other replicas. */
  #lookForLagLater(): void {
    if (this.#lagTimer !== undefined || this.#isStopped) return
    const { clock, turn, maxLagMs } = this.#options
    this.#lagTimer = clock.after(maxLagMs / 2, () => {
      this.#lagTimer = undefined
      if (this.#led.size === 0) return
      turn.run(() => {
        for (const { leader, log } of this.#led)
          if (log !== undefined && !log.isOffline) leader.replicas?.shrink(log)
      })
      this.#lookForLagLater()
    })
  }

  #send(): void {
    if (this.#isSending || this.#isStopped || this.#changes.size === 0) return
    this.#isSending = true
    const sent = new Map(this.#changes)
    const { controller, turn } = this.#options
    controller.send(alterPartitionApi, CALLER, this.#body(sent), (response) => {
      this.#isSending = false
      turn.run(() => this.#onResponse(sent, response))
    })
  }

  #body(changes: ReadonlyMap<Partition, IsrChange>): AlterPartitionRequest {
    const topics = new Map<
      string,
      AlterPartitionRequest['topics'][number]['partitions'][number][]
    >()
    for (const [{ topicId, index }, { leaderEpoch, partitionEpoch, newIsr }] of changes) {
      const partitions = topics.get(topicId) ?? []
      topics.set(topicId, partitions)
      // A leader has recovered from an unclean election as soon as it leads.
      partitions.push({
        partitionIndex: index,
        leaderEpoch,
        newIsr: [],
        newIsrWithEpochs: [...newIsr],
        leaderRecoveryState: 0,
        partitionEpoch,
      })
    }
    const { brokerId, brokerEpoch } = this.#options
    return {
      brokerId,
      brokerEpoch: brokerEpoch(),
      topics: Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions })),
    }
  }

  #onResponse(
    sent: ReadonlyMap<Partition, IsrChange>,
    response: Input<typeof AlterPartitionResponse> | undefined,
  ): void {
    const results =
      response !== undefined && (response.errorCode ?? 0) === 0 ? indexResults(response) : undefined
    let mustRetry = false
    for (const [partition, change] of sent) {
      const result = results?.get(`${partition.topicId}:${partition.index}`)
      if (result === undefined || !this.#settle(partition, change, result)) mustRetry = true
    }
    if (mustRetry) this.#sendLater()
    else this.#send()
  }

  /** False if the controller must be asked again. */
  #settle(partition: Partition, change: IsrChange, result: IsrResult): boolean {
    const outcome = partition.leader.replicas?.onResponse(change, result) ?? 'outdated'
    if (outcome === 'retry') return false
    if (this.#changes.get(partition) === change) this.#changes.delete(partition)
    this.#meters[outcome === 'changed' ? change.kind : 'failed'].mark()
    const { logger, maxLagMs } = this.#options
    const fields =
      change.kind === 'expand'
        ? { joined: change.brokerIds, cause: 'caught up' }
        : { left: change.brokerIds, cause: `behind for ${maxLagMs} ms (replica.lag.time.max.ms)` }
    if (outcome === 'changed')
      this.#lines.add('info', 'the ISR has changed', fields, partition.name)
    else
      logger.debug('the ISR has not changed', {
        partition: partition.name,
        ...fields,
        errorCode: result.errorCode,
      })
    return true
  }

  #sendLater(): void {
    if (this.#isStopped) return
    this.#retryTimer?.cancel()
    this.#retryTimer = this.#options.clock.after(RETRY_MS, () => this.#send())
  }
}

function indexResults({
  topics = [],
}: Input<typeof AlterPartitionResponse>): ReadonlyMap<string, IsrResult> {
  const results = new Map<string, IsrResult>()
  for (const { topicId, partitions = [] } of topics) {
    for (const {
      partitionIndex,
      errorCode = 0,
      leaderEpoch = -1,
      partitionEpoch = -1,
      isr = [],
    } of partitions) {
      results.set(`${topicId}:${partitionIndex}`, { errorCode, leaderEpoch, partitionEpoch, isr })
    }
  }
  return results
}
