import type { ClosedSegment, Damage, PartitionLog, ScanResult } from '@samsa/log'
import { sleep } from '@samsa/ports'
import type { Clock, Logger, Timer } from '@samsa/ports'
import { partitionName } from '@samsa/stdx'
import type { HealingCounts } from './healing-counts.ts'
import { repairRange } from './range-repair.ts'
import type { RangeOutcome } from './range-repair.ts'
import type { RepairSources } from './repair-source.ts'

const FIRST_RETRY_MS = 250
const MAX_RETRY_MS = 10_000
const QUICK_CHANGES = 10
/**
 * Other replicas may be repairing the same segment. After this time without progress, the damage is
 * reported as an error.
 */
const PATIENCE_MS = 30_000

export interface HealerOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly counts: HealingCounts
  /** Asked in this order. */
  readonly sources: readonly RepairSources[]
  /** Called when readers that wait for damaged records should read again. */
  readonly onChanged: (log: PartitionLog) => void
  readonly onHealed: (log: PartitionLog) => void
}

/** A segment that needs work. */
interface Case {
  dueMs: number
  retryMs: number
  progressMs: number
  needsScan: boolean
  /** How often records or indexes were written. */
  changes: number
  /** The worst that was logged of each range, by its next offset. */
  readonly reported: Map<number, 'found' | 'waiting' | 'lost'>
}

/** Repairs damaged segments, one at a time. A segment stays here until a scan finds it sound. */
export class Healer {
  readonly #options: HealerOptions
  readonly #cases = new Map<ClosedSegment, Case>()
  #timer: Timer | undefined
  #isWorking = false
  #isStopped = false

  constructor(options: HealerOptions) {
    this.#options = options
  }

  get segments(): ClosedSegment[] {
    return [...this.#cases.keys()].filter(({ isGone }) => !isGone)
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  add(segment: ClosedSegment): void {
    const nowMs = this.#options.clock.monotonicMs()
    const known = this.#cases.get(segment)
    if (known !== undefined) {
      known.needsScan = true
      known.dueMs = Math.min(known.dueMs, nowMs + FIRST_RETRY_MS)
    } else {
      const times = { dueMs: nowMs, retryMs: FIRST_RETRY_MS, progressMs: nowMs }
      this.#cases.set(segment, { ...times, needsScan: true, changes: 0, reported: new Map() })
    }
    this.#schedule()
  }

  #schedule(): void {
    if (this.#isWorking || this.#isStopped || this.#cases.size === 0) return
    const { clock } = this.#options
    const dueMs = this.#cases
      .values()
      .reduce((first, testCase) => Math.min(first, testCase.dueMs), Infinity)
    this.#timer?.cancel()
    this.#timer = clock.after(
      Math.max(0, dueMs - clock.monotonicMs()),
      () => void this.#work(dueMs),
    )
  }

  async #work(dueMs: number): Promise<void> {
    const { clock, logger, onChanged } = this.#options
    const failures = new Map<string, Map<string, string>>()
    this.#isWorking = true
    for (const [segment, state] of [...this.#cases]) {
      if (this.#isStopped || state.dueMs > Math.max(dueMs, clock.monotonicMs())) continue
      const ofLog = failures.get(partitionName(segment.log)) ?? new Map<string, string>()
      failures.set(partitionName(segment.log), ofLog)
      const isSound = await this.#attempt(segment, state, ofLog).catch((error: unknown) => {
        logger.error('A repair failed', { path: segment.path, error })
        return false
      })
      state.dueMs = clock.monotonicMs() + state.retryMs
      state.retryMs = Math.min(Math.max(2 * state.retryMs, FIRST_RETRY_MS), MAX_RETRY_MS)
      const isResolved = segment.isGone || (isSound && !state.needsScan)
      if (isResolved) {
        this.#cases.delete(segment)
        onChanged(segment.log)
      }
    }
    this.#isWorking = false
    this.#schedule()
  }

  /** Returns true if a scan has found the segment sound. */
  async #attempt(
    segment: ClosedSegment,
    state: Case,
    failures: Map<string, string>,
  ): Promise<boolean> {
    const { counts, logger, onHealed } = this.#options
    if (state.needsScan || segment.damage.length === 0) {
      state.needsScan = false
      const result = await new Promise<ScanResult | undefined>((done) => segment.examine(done))
      if (result === undefined) {
        state.needsScan = true
        return false
      }
      const { damage, damagedIndexes } = result
      if (damagedIndexes.length > 0) {
        if (!(await new Promise<boolean>((done) => segment.rebuildIndexes(done)))) return false
        logger.warn('Rebuilt damaged indexes', {
          partition: partitionName(segment.log),
          path: segment.path,
          indexes: damagedIndexes,
        })
        counts.rebuiltIndexes += damagedIndexes.length
        state.changes++
      }
      if (damage.length === 0) {
        if (state.changes > 0) onHealed(segment.log)
        return true
      }
    }
    await this.#repair(segment, state, failures)
    return false
  }

  async #repair(segment: ClosedSegment, state: Case, failures: Map<string, string>): Promise<void> {
    const { clock, counts, logger, onChanged } = this.#options
    const sources = this.#options.sources.flatMap((of) => of(segment.log))
    const repaired: object[] = []
    let hasProgress = false
    for (const damage of segment.damage) {
      const fields = describeDamage(segment, damage)
      if (!state.reported.has(damage.nextOffset)) {
        state.reported.set(damage.nextOffset, 'found')
        logger.warn('Found damaged records', fields)
      }
      const outcome = await repairRange(segment, damage, sources, failures)
      if (segment.isGone || this.#isStopped) return
      hasProgress ||= outcome.isComplete || outcome.helpers.length > 0
      const isStuck = repaired.length === 0 && clock.monotonicMs() - state.progressMs >= PATIENCE_MS
      if (outcome.isComplete) {
        state.reported.delete(damage.nextOffset)
        repaired.push({
          ...fields,
          from: outcome.helpers.join(', ') || 'its neighbours in the file',
        })
      } else if (sources.length === 0 || isStuck) {
        this.#giveUp(segment, state, damage, outcome)
      }
      // Without a source nothing above has left this turn.
      await sleep(clock, 0)
    }
    if (!(await new Promise<boolean>((done) => segment.commit(done))) || !hasProgress) return
    for (const fields of repaired) logger.info('Repaired damaged records', { ...fields })
    counts.repairedRanges += repaired.length
    state.needsScan = true
    // A scan confirms the repair at once, unless repairs of this segment do not last.
    if (++state.changes <= QUICK_CHANGES) state.retryMs = 0
    if (repaired.length > 0) state.progressMs = clock.monotonicMs()
    onChanged(segment.log)
  }

  #giveUp(
    segment: ClosedSegment,
    state: Case,
    damage: Damage,
    { isUndecided, reasons }: RangeOutcome,
  ): void {
    const verdict = isUndecided ? 'waiting' : 'lost'
    // A replica that goes down later does not make lost records wait again.
    if (damage.isLost || state.reported.get(damage.nextOffset) === verdict) return
    state.reported.set(damage.nextOffset, verdict)
    damage.isLost = !isUndecided
    const message = isUndecided
      ? 'Damaged records cannot be repaired yet, because a replica or the remote tier does not respond. Consumers wait at the first offset'
      : 'Damaged records have no sound copy. Consumers get CORRUPT_MESSAGE at the first offset, and can continue at the next offset. See docs/operate/self-healing.md'
    this.#options.logger.error(message, {
      ...describeDamage(segment, damage),
      sources: reasons.join('; ') || 'there is no other replica',
    })
    this.#options.onChanged(segment.log)
  }
}

function describeDamage(
  segment: ClosedSegment,
  { firstOffset, nextOffset, fault, position, end }: Damage,
): Record<string, string | number> {
  return {
    partition: partitionName(segment.log),
    firstOffset,
    nextOffset,
    fault,
    path: segment.path,
    position,
    bytes: end - position,
  }
}
