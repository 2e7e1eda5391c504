import type { Logger } from '@samsa/ports'
import { OFFSETS_TOPIC } from '../group/group-coordinator.ts'
import type { GroupCoordinator } from '../group/group-coordinator.ts'
import { code } from '../../base/error-codes.ts'
import { inTurns } from '../../base/in-turns.ts'
import type { TurnContext } from '../../base/in-turns.ts'
import { endMarkerBatch } from '../shards/end-marker.ts'
import type { EndMarker } from '../shards/end-marker.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { Partition } from '../../replicas/partitions/partition.ts'
import { isBeingRestored } from '../../replicas/partitions/partition-leader.ts'

/**
 * A mirror, and a topic that is being restored, have rejected the records of the transaction. Its
 * marker would take an offset of the source.
 */
function takesNoMarker({ mirrorLink, log }: Partition, { producerId }: EndMarker): boolean {
  if (mirrorLink !== undefined) return true
  return log !== undefined && isBeingRestored(log) && !log.hasProducer(producerId)
}

/** A transaction marker and the partitions to which it is written. */
export interface EndMarkers extends EndMarker {
  /** Partitions by topic name. */
  readonly topics: ReadonlyMap<string, readonly number[]>
}

export interface MarkerResult {
  readonly topic: string
  readonly partition: number
  /** 0: the marker is committed. */
  readonly errorCode: number
}

export interface MarkerWriterOptions {
  readonly turnContext: TurnContext
  readonly logger: Logger
  readonly partitions: HostedPartitions
  readonly groups: GroupCoordinator
}

/**
 * Writes transaction markers to partitions of this node, through the group coordinator for
 * `__consumer_offsets`.
 */
export class MarkerWriter {
  readonly #options: MarkerWriterOptions

  constructor(options: MarkerWriterOptions) {
    this.#options = options
  }

  /**
   * Calls `done` when all markers are committed or rejected, possibly before this returns. It gets
   * a list of results for each marker, in their order. Markers for many partitions are written in
   * several turns.
   */
  write(
    markers: readonly EndMarkers[],
    done: (results: readonly (readonly MarkerResult[])[]) => void,
  ): void {
    inTurns(this.#options.turnContext, this.#writeAll(markers, done), () => {})
  }

  *#writeAll(
    markers: readonly EndMarkers[],
    done: (results: MarkerResult[][]) => void,
  ): Generator<void, void> {
    const results: MarkerResult[][] = []
    // One more than the number of partitions, so that `done` is not called before all markers were
    // written.
    let missing = 1
    const complete = (): void => {
      missing--
      if (missing === 0) done(results)
    }
    for (const marker of markers) {
      const list: MarkerResult[] = []
      results.push(list)
      for (const [topic, partitions] of marker.topics) {
        for (const partition of partitions) {
          missing++
          const at = list.push({ topic, partition, errorCode: -1 }) - 1
          this.#writeOne(marker, topic, partition, (errorCode) => {
            list[at] = { topic, partition, errorCode }
            complete()
          })
          yield
        }
      }
    }
    complete()
  }

  #writeOne(
    marker: EndMarkers,
    topic: string,
    index: number,
    done: (errorCode: number) => void,
  ): void {
    const { partitions, groups } = this.#options
    const partition = partitions.get(topic, index)
    if (partition?.log === undefined || partition.log.isOffline)
      done(code.UNKNOWN_TOPIC_OR_PARTITION)
    else if (topic === OFFSETS_TOPIC)
      groups.endTransaction(index, marker, (errorCode) => done(asLeaderError(errorCode)))
    else if (partition.isLeader && takesNoMarker(partition, marker)) done(0)
    else this.#append(marker, partition, done)
  }

  #append(
    marker: EndMarkers,
    { leader, leaderEpoch, name }: Partition,
    done: (errorCode: number) => void,
  ): void {
    const { turnContext, logger } = this.#options
    const nowMs = turnContext.world.clock.nowMs()
    const options = {
      origin: 'coordinator',
      leaderEpoch,
      nowMs,
      transactionVersion: marker.transactionVersion,
    } as const
    const outcome = leader.append(endMarkerBatch(marker, nowMs), options)
    if ('baseOffset' in outcome) {
      leader.whenCommitted(outcome.lastOffset + 1, done)
      return
    }
    logger.info('a transaction marker was rejected', { partition: name, error: outcome.reason })
    done(outcome.errorCode)
  }
}

/**
 * Converts errors of the group coordinator. The transaction coordinator only expects those of
 * partition leaders.
 */
function asLeaderError(errorCode: number): number {
  const isUnready =
    errorCode === code.COORDINATOR_NOT_AVAILABLE ||
    errorCode === code.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === code.NOT_COORDINATOR
  return isUnready ? code.NOT_LEADER_OR_FOLLOWER : errorCode
}
