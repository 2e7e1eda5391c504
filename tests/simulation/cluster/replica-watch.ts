import { isDeepStrictEqual } from 'node:util'
import type { PartitionLog } from '@samsa/log'
import type { MetadataImage } from '@samsa/metadata'
import { readBatches } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import { divergingEpoch } from '@samsa/replication'
import type { EpochEnd } from '@samsa/replication'
import { readCommitted, foldState } from '@samsa/sim'
import { assert } from '@samsa/stdx'
import type { Partition } from '../../../packages/server/broker/src/replicas/partitions/partition.ts'

/** What is known about a partition, from all brokers and all their processes. */
interface History {
  /** The committed batches by base offset. */
  readonly batches: Map<number, string>
  /** The highest high watermark. */
  endOffset: number
  /** The end of the last of `batches`, with its leader epoch. */
  last: EpochEnd
  /**
   * With their nodes. Also those that were deleted or whose process has ended: they may have
   * committed records since the last check.
   */
  readonly logs: Map<PartitionLog, number>
  /** The highest log start offset that a replica has had. */
  startOffset: number
  /** By leader epoch. */
  readonly leaders: Map<number, number>
}

/** Whether the cleaner may have removed records, so that replicas have different batches. */
export type IsCleaned = (log: PartitionLog) => boolean

const READ_BYTES = 1024 * 1024

/** Checks the replicas of all partitions while the cluster runs. */
export class ReplicaWatch {
  /** By topic id and partition. */
  readonly #histories = new Map<string, History[]>()
  readonly #comparedOffsets = new WeakMap<PartitionLog, number>()
  readonly #isCleaned: IsCleaned

  constructor(isCleaned: IsCleaned) {
    this.#isCleaned = isCleaned
  }

  /**
   * `image`: the newest committed metadata, which the node may not have yet. `isReadable`: its disk
   * has no fault now.
   */
  check(nodeId: number, partition: Partition, image: MetadataImage, isReadable: boolean): void {
    const { openedLog: log, name, topic, leaderEpoch } = partition
    if (log === undefined || log.isOffline) return
    const history = this.#historyOf(partition)
    if (partition.isLeader) {
      const known = history.leaders.get(leaderEpoch) ?? nodeId
      assert(
        known === nodeId,
        () => `two leaders: nodes ${known} and ${nodeId} lead epoch ${leaderEpoch} of ${name}`,
      )
      history.leaders.set(leaderEpoch, nodeId)
      // Otherwise it cannot give a follower of the last leader the offset to truncate to.
      assert(
        leaderEpoch === 0 || log.endOffsetForEpoch(leaderEpoch - 1) !== undefined,
        () =>
          `leader lacks an epoch: node ${nodeId} does not know where epoch ${leaderEpoch - 1} of ${name} ends`,
      )
    }
    const { logStartOffset, highWatermark, logEndOffset } = log
    assert(
      logStartOffset <= highWatermark && highWatermark <= logEndOffset,
      () =>
        `offsets out of order: ${name} on node ${nodeId} has ${logStartOffset}..${logEndOffset} and the high watermark ${highWatermark}`,
    )
    if (topic === 'unclean') return
    if (isReadable && !this.#isCleaned(log)) this.#compare(nodeId, name, log, history)
    history.logs.set(log, nodeId)
    history.endOffset = Math.max(history.endOffset, highWatermark)
    history.startOffset = Math.max(history.startOffset, logStartOffset)
    const { last } = history
    // A crash can take a tiered log's start back to records that have expired, without their epochs.
    const goneBefore = Math.min(history.startOffset, log.localLogStartOffset)
    const diverges =
      last.endOffset > Math.max(logStartOffset, goneBefore) &&
      divergingEpoch(log, last.endOffset, last.epoch) !== undefined
    if (logEndOffset >= history.endOffset && !diverges) return
    // The controller may elect any member of the ISR or the ELR at any time (KIP-966).
    const { isr = [], elr = [] } =
      image.topics.byId.get(partition.topicId)?.partitions[partition.index] ?? {}
    assert(
      !isr.includes(nodeId) && !elr.includes(nodeId),
      () =>
        `electable replica lacks records: ${name} ends at ${logEndOffset} in epoch ${log.latestEpoch} on node ${nodeId} (ISR ${isr.join()}, ELR ${elr.join()}), ${history.endOffset} are committed`,
    )
  }

  /** Includes the high watermark of this replica in `committedOffset`. */
  remember(nodeId: number, partition: Partition): void {
    if (partition.openedLog === undefined) return
    const history = this.#historyOf(partition)
    history.logs.set(partition.openedLog, nodeId)
    // A former leader takes over the high watermark of its successor, which may be lower.
    history.endOffset = Math.max(history.endOffset, partition.openedLog.highWatermark)
  }

  /**
   * Keeps only the high watermarks of the node's earlier processes. Their logs would hold whole
   * brokers in memory.
   */
  forget(nodeId: number): void {
    for (const history of this.#histories.values().flatMap((topic) => Object.values(topic))) {
      for (const [log, id] of history.logs) {
        if (id !== nodeId) continue
        history.endOffset = Math.max(history.endOffset, log.highWatermark)
        history.logs.delete(log)
      }
    }
  }

  committedOffset(topicId: string, index: number): number {
    const history = this.#histories.get(topicId)?.[index]
    if (history === undefined) return 0
    history.endOffset = Math.max(
      history.endOffset,
      ...Array.from(history.logs.keys(), (log) => log.highWatermark),
    )
    return history.endOffset
  }

  #historyOf({ topicId, index }: Partition): History {
    let topic = this.#histories.get(topicId)
    if (topic === undefined) this.#histories.set(topicId, (topic = []))
    return (topic[index] ??= {
      batches: new Map(),
      endOffset: 0,
      last: { epoch: -1, endOffset: 0 },
      logs: new Map(),
      startOffset: 0,
      leaders: new Map(),
    })
  }

  #compare(nodeId: number, name: string, log: PartitionLog, history: History): void {
    const { batches } = history
    const from = Math.max(this.#comparedOffsets.get(log) ?? 0, log.localLogStartOffset)
    if (from >= log.highWatermark) return
    for (const batch of committedBatches(log, from)) {
      const found = describe(batch)
      const known = batches.get(batch.baseOffset) ?? found
      assert(
        batch.isCrcValid,
        () => `logs differ: node ${nodeId} has a corrupt batch in ${name}, ${found}`,
      )
      assert(
        known === found,
        () => `logs differ: node ${nodeId} has committed ${found} in ${name}, another had ${known}`,
      )
      batches.set(batch.baseOffset, found)
      if (batch.nextOffset > history.last.endOffset)
        history.last = { epoch: batch.partitionLeaderEpoch, endOffset: batch.nextOffset }
      this.#comparedOffsets.set(log, batch.nextOffset)
    }
  }
}

/**
 * Checks that the replicas of an idle partition give consumers the same records. This includes
 * their indexes of aborted transactions.
 */
export function checkEqual(
  name: string,
  logs: readonly PartitionLog[],
  isCleaned: IsCleaned,
): void {
  const startOffset = Math.max(...logs.map((log) => log.localLogStartOffset))
  const contents = logs.map((log) => {
    const records = readCommitted(log, READ_BYTES).filter(({ offset }) => offset >= startOffset)
    return isCleaned(log) ? foldState(records) : records
  })
  assert(
    contents.every((content) => isDeepStrictEqual(content, contents[0])),
    () => `logs differ: the replicas of ${name} have different records in the end`,
  )
}

function* committedBatches(log: PartitionLog, from: number): Generator<RecordBatch> {
  for (let offset = from, before = -1; offset < log.highWatermark && offset > before;) {
    const read = log.read(offset, READ_BYTES, { isolation: 'highWatermark', minOneMessage: true })
    assert(
      'records' in read,
      () =>
        `logs differ: reading ${log.topic}-${log.partition} at ${offset} returns error ${read.errorCode}`,
    )
    before = offset
    for (const batch of readBatches(read.records.bytes())) {
      assert(
        batch.baseOffset <= offset,
        () =>
          `logs differ: ${log.topic}-${log.partition} has a gap from ${offset} to ${batch.baseOffset}`,
      )
      yield batch
      offset = batch.nextOffset
    }
  }
}

function describe({ baseOffset, lastOffset, partitionLeaderEpoch, crc }: RecordBatch): string {
  return `${baseOffset}..${lastOffset} (epoch ${partitionLeaderEpoch}, CRC ${crc})`
}
