import { SteppedWorld, transactionOf } from './stepped-world.ts'

/**
 * A tiered log with the segments 0, 2 and 4 (the active one) of two batches each, in the leader
 * epochs 0, 1 and 2. The transaction of producer 1 begins at offset 1 and is aborted at 3; that of
 * producer 2 begins at 2 and is open. All is committed, and nothing is flushed yet.
 */
export function createTieredWorld(): SteppedWorld {
  const world = new SteppedWorld({ remoteStorageEnable: true, indexIntervalBytes: 1 })
  world.append({ timestampMs: 1000 })
  world.append({ timestampMs: 1001, ...transactionOf(1) })
  world.roll()
  world.append(transactionOf(2), 1)
  world.abort(1, 1)
  world.roll()
  world.append({}, 2)
  world.append({}, 2)
  world.log.updateHighWatermark(6)
  return world
}
