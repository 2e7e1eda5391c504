// How far a capture is behind its database. The database is asked where its log ends, on timers
// that do not depend on polls, so the lag also grows while the task is stuck or paused.
import { messageOf } from '@samsa/stdx'
import type { CommonConfig } from '../settings.ts'
import type { CaptureContext } from './database.ts'

const INTERVAL_MS = 2000
/** A capture that keeps up needs less than this to deliver the end of the log. */
const GRACE_MS = 2000
/** After this long without a measurement, the database may have written anything. */
const UNMEASURED_MS = 3 * INTERVAL_MS
const MAX_SAMPLES = 512

export interface Measurement<Position> {
  /** The end of the log. A capture reaches it even if nothing more is written. */
  readonly end: Position
  /** The size of the log between the capture and `end`, or 0 if it is not known. */
  readonly bytes: number
  /** The server's clock, which is only compared with the times of its commits. */
  readonly serverNowMs: number
}

export interface Ruler<Position> {
  /** Up to where Kafka has all events. Undefined before the first offset. */
  position(): Position | undefined
  hasReached(position: Position, goal: Position): boolean
  measure(position: Position | undefined): Promise<Measurement<Position>>
  /** The time of the last commit that the task has read, by the server's clock. */
  lastCommitMs(): number | undefined
}

/** Where the log ended at a time of the worker's monotonic clock. */
interface Sample<Position> extends Measurement<Position> {
  readonly atMs: number
}

type Context = Pick<CaptureContext, 'world' | 'signal' | 'sleep' | 'gauge' | 'warning'>

/** The lag is the age of the oldest end of the log that the capture has not reached. */
export class Lag<Position> {
  readonly #context: Context
  readonly #ruler: Ruler<Position>
  #unreached: Sample<Position>[] = []
  #first: Sample<Position> | undefined
  #measuredMs: number
  #bytes = 0
  #failure: string | undefined

  constructor(context: Context, ruler: Ruler<Position>) {
    this.#context = context
    this.#ruler = ruler
    this.#measuredMs = context.world.clock.monotonicMs()
  }

  get ms(): number {
    const nowMs = this.#context.world.clock.monotonicMs()
    const unmeasuredMs = nowMs - this.#measuredMs
    return Math.round(Math.max(this.#ageMs(nowMs), unmeasuredMs > UNMEASURED_MS ? unmeasuredMs : 0))
  }

  get bytes(): number {
    return this.ms > 0 ? this.#bytes : 0
  }

  /** Keeps the gauges and the warning until the task stops. */
  watch(config: CommonConfig): void {
    const context = this.#context
    const repeat = async (step: () => unknown): Promise<void> => {
      while (!context.signal.aborted) {
        await step()
        await context.sleep(INTERVAL_MS)
      }
    }
    context.gauge('milliseconds-behind-source', () => this.ms)
    context.gauge('bytes-behind-source', () => this.bytes)
    void repeat(() => this.measure())
    // A measurement can hang.
    void repeat(() => context.warning('lag', this.warningAbove(config['lag.warning.ms'])))
  }

  async measure(): Promise<void> {
    try {
      const measurement = await this.#ruler.measure(this.#ruler.position())
      const sample = { ...measurement, atMs: this.#context.world.clock.monotonicMs() }
      this.#first ??= sample
      this.#measuredMs = sample.atMs
      this.#bytes = Math.max(0, sample.bytes)
      this.#failure = undefined
      if (this.#unreached.push(sample) > MAX_SAMPLES)
        this.#unreached = this.#unreached.filter((_, index) => index % 2 === 0)
    } catch (error) {
      this.#failure = messageOf(error)
    }
  }

  /** It has no current figure, because each new text is logged. */
  warningAbove(limitMs: number): string | undefined {
    if (limitMs === 0 || this.ms <= limitMs) return undefined
    const limit = `${limitMs / 1000} s (lag.warning.ms)`
    const isUnmeasured = this.#ageMs(this.#context.world.clock.monotonicMs()) <= limitMs
    return isUnmeasured
      ? `The lag could not be measured for over ${limit}: ${this.#failure ?? 'the database does not respond'}`
      : `The capture is over ${limit} behind the database.`
  }

  #ageMs(nowMs: number): number {
    const ruler = this.#ruler
    const position = ruler.position()
    // After a failover, an end can be on a history that the capture never reaches.
    if (position !== undefined)
      this.#unreached.splice(
        0,
        this.#unreached.findLastIndex(({ end }) => ruler.hasReached(position, end)) + 1,
      )
    const [oldest] = this.#unreached
    if (!oldest || nowMs - oldest.atMs < GRACE_MS) return 0
    // Only its commits tell the age of the log from before the task started.
    const commitMs = oldest === this.#first ? ruler.lastCommitMs() : undefined
    return nowMs - oldest.atMs + Math.max(0, oldest.serverNowMs - (commitMs ?? Infinity))
  }
}
