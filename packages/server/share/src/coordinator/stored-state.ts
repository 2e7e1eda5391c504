import type { DroppedRecords, ShareSnapshotKey } from '@samsa/protocol'
import { combineBatches } from '../state-batches.ts'
import type { StateBatch } from '../state-batches.ts'
import type { ShareRecord, ShareSnapshotValue, ShareUpdateValue } from './record.ts'

/**
 * The start offset and the delivery complete count of a share partition that no leader has written
 * yet.
 */
export const UNKNOWN = -1

/** The durable state of one share partition: its latest snapshot with the updates since. */
export class StoredState {
  readonly key: ShareSnapshotKey
  /** Where the snapshot is in the coordinator's log. */
  readonly snapshotOffset: number
  value: ShareSnapshotValue
  updateCount = 0

  constructor(key: ShareSnapshotKey, value: ShareSnapshotValue, snapshotOffset: number) {
    this.key = key
    this.value = value
    this.snapshotOffset = snapshotOffset
  }

  apply(update: ShareUpdateValue): void {
    this.value = this.#with(update)
    this.updateCount++
  }

  /** The update for a leader's write. A write that arrives late takes nothing back. */
  updateFor(
    startOffset: number,
    completeCount: number,
    batches: readonly StateBatch[],
    dropped: DroppedRecords | null,
  ): ShareUpdateValue {
    const { value } = this
    const newStart = Math.max(startOffset, value.startOffset)
    // A count is valid only for its own start offset.
    const deliveryCompleteCount = Math.max(
      startOffset === newStart ? completeCount : UNKNOWN,
      value.startOffset === newStart ? value.deliveryCompleteCount : UNKNOWN,
    )
    const { snapshotEpoch, leaderEpoch } = value
    return {
      snapshotEpoch,
      leaderEpoch,
      startOffset: newStart,
      deliveryCompleteCount,
      stateBatches: combineBatches(batches, newStart),
      dropped: (dropped?.count ?? 0) > (value.dropped?.count ?? 0) ? dropped : null,
    }
  }

  /** A new snapshot. Without an update it keeps its create timestamp, which marks it as a copy. */
  snapshot(nowMs: number, update?: ShareUpdateValue): ShareRecord {
    const value =
      update === undefined ? this.value : { ...this.#with(update), createTimestamp: nowMs }
    return {
      type: 'ShareSnapshot',
      key: this.key,
      value: { ...value, snapshotEpoch: value.snapshotEpoch + 1, writeTimestamp: nowMs },
    }
  }

  #with(update: ShareUpdateValue): ShareSnapshotValue {
    const { value } = this
    const startOffset = update.startOffset === UNKNOWN ? value.startOffset : update.startOffset
    return {
      ...value,
      startOffset,
      leaderEpoch: Math.max(update.leaderEpoch, value.leaderEpoch),
      deliveryCompleteCount: update.deliveryCompleteCount,
      stateBatches: combineBatches([...value.stateBatches, ...update.stateBatches], startOffset),
      dropped: update.dropped ?? value.dropped,
    }
  }
}
