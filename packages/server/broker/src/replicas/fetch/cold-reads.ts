import { COLD_PATIENCE_MS } from '@samsa/log'
import type { TurnContext } from '../../base/in-turns.ts'
import type { PartitionRead } from './partition-read.ts'

type Done = (reads: readonly PartitionRead[]) => void

/**
 * Repeats `read` while partitions wait for their disks to find where they start. A disk that takes
 * long holds up no other: the fetch goes on without its partitions.
 */
export function readWhenWarm(context: TurnContext, read: (done: Done) => void, done: Done): void {
  const { clock } = context.world
  let untilMs: number | undefined
  const check: Done = (reads) => {
    if (!reads.some(isAwaited)) return done(reads)
    const nowMs = clock.monotonicMs()
    untilMs ??= nowMs + COLD_PATIENCE_MS
    if (nowMs >= untilMs) return done(reads)
    const awaited = reads.filter(isAwaited)
    let missing = awaited.length
    const again = (): void => {
      missing = -1
      limit.cancel()
      context.turn.run(() => read(check))
    }
    const limit = clock.after(untilMs - nowMs, again)
    for (const { coldStart } of awaited) coldStart?.whenDone(() => --missing === 0 && again())
  }
  read(check)
}

function isAwaited({ coldStart }: PartitionRead): boolean {
  return coldStart?.isLate === false
}
