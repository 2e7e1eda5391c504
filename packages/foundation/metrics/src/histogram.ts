/**
 * Each value from 0 to 63 has its own bucket. Above that, each power of two is divided into 32
 * buckets, so a percentile differs by at most 1/64. Very large values are in the last bucket.
 */
const EXACT = 64
const PER_DOUBLING = 32
const DOUBLINGS = 36
const BUCKETS = EXACT + PER_DOUBLING * DOUBLINGS

/**
 * Kafka's histograms prefer the last five minutes: the weight of a value decreases by the factor e
 * every 1/0.015 seconds (Yammer's biased sample).
 */
const DECAY_PER_SECOND = 0.015
/**
 * The weights of new values increase, instead of old ones decreasing. At this value all weights are
 * divided, before they exceed the range of a double.
 */
const RESCALE_AT = 1e60

const NO_BUCKETS = new Float64Array(0)

/** The current weight of new values, shared by all histograms of a registry. */
export class DecayClock {
  weight = 1
  /** The number of changes of the weight. */
  ticks = 0
  /** The number of divisions, so that each histogram can divide its weights at its next use. */
  epoch = 0
  /** The divisor of the last division. */
  divisor = 1
  #startMs: number

  constructor(monotonicMs: number) {
    this.#startMs = monotonicMs
  }

  tick(monotonicMs: number): void {
    this.ticks++
    this.weight = Math.exp(((monotonicMs - this.#startMs) / 1000) * DECAY_PER_SECOND)
    if (this.weight < RESCALE_AT) return
    this.#startMs = monotonicMs
    this.divisor = this.weight
    this.weight = 1
    this.epoch++
  }
}

/**
 * A distribution: count, mean and extremes over all time, percentiles over the last minutes. Values
 * are not negative.
 */
export class Histogram {
  count = 0
  #sum = 0
  #min = Number.POSITIVE_INFINITY
  #max = Number.NEGATIVE_INFINITY
  readonly #clock: DecayClock
  #epoch: number
  /**
   * The buckets up to the largest value so far. Most values are small, and there are many
   * histograms.
   */
  #buckets = NO_BUCKETS
  /** The last value with its tick and weight. The sum and the buckets lack it `#repeats` times. */
  #last = -1
  #lastTick = -1
  #repeats = 0
  #lastWeight = 0

  constructor(clock: DecayClock) {
    this.#clock = clock
    this.#epoch = clock.epoch
  }

  update(value: number): void {
    this.count++
    // Most times of a small request are 0 ms, again and again. This touches the least memory.
    if (value === this.#last && this.#lastTick === this.#clock.ticks) return void this.#repeats++
    if (value < this.#min) this.#min = value
    if (value > this.#max) this.#max = value
    const index = bucketOf(value)
    if (index >= this.#buckets.length) this.#grow(index)
    this.#current()
    this.#last = value
    this.#lastTick = this.#clock.ticks
    this.#lastWeight = this.#clock.weight
    this.#repeats = 1
  }

  get sum(): number {
    return this.#sum + this.#repeats * this.#last
  }

  get mean(): number {
    return this.count === 0 ? 0 : this.sum / this.count
  }

  /** The smallest value; 0 if there is none, as in Kafka. */
  get min(): number {
    return this.count === 0 ? 0 : this.#min
  }

  get max(): number {
    return this.count === 0 ? 0 : this.#max
  }

  /** The percentiles of the recent values for ascending fractions from 0 to 1. */
  percentiles(fractions: readonly number[]): readonly number[] {
    const buckets = this.#current()
    const total = buckets.reduce((sum, one) => sum + one, 0)
    if (total === 0) return fractions.map(() => 0)
    const found: number[] = []
    let seen = 0
    let index = -1
    for (const fraction of fractions) {
      const isBelow = (): boolean => index < 0 || seen < fraction * total
      while (index < buckets.length - 1 && isBelow()) {
        index++
        seen += buckets[index] ?? 0
      }
      found.push(Math.min(Math.max(valueOf(index), this.min), this.max))
    }
    return found
  }

  #grow(index: number): void {
    const buckets = new Float64Array(Math.min(BUCKETS, Math.max(8, 2 * (index + 1))))
    buckets.set(this.#buckets)
    this.#buckets = buckets
  }

  /** Brings the buckets up to date. */
  #current(): Float64Array {
    const buckets = this.#buckets
    if (this.#repeats > 0) {
      const index = bucketOf(this.#last)
      buckets[index] = (buckets[index] ?? 0) + this.#repeats * this.#lastWeight
      this.#sum = this.sum
      this.#repeats = 0
    }
    if (this.#epoch !== this.#clock.epoch) {
      // After two divisions the values are hours old and have no effect.
      const factor = this.#clock.epoch - this.#epoch === 1 ? 1 / this.#clock.divisor : 0
      for (let index = 0; index < buckets.length; index++)
        buckets[index] = (buckets[index] ?? 0) * factor
      this.#epoch = this.#clock.epoch
    }
    return buckets
  }
}

function bucketOf(value: number): number {
  if (!(value >= EXACT)) return value > 0 ? Math.trunc(value) : 0
  // Each halving moves on by the buckets of one doubling, and leaves a value from 32 to 63.
  let [scaled, first] = [value, 0]
  for (; scaled >= EXACT && first < BUCKETS; scaled /= 2) first += PER_DOUBLING
  return Math.min(first + Math.trunc(scaled), BUCKETS - 1)
}

/** The middle of a bucket. */
function valueOf(index: number): number {
  if (index < EXACT) return Math.max(index, 0)
  const doubling = Math.floor((index - EXACT) / PER_DOUBLING) + 6
  const within = (index - EXACT) % PER_DOUBLING
  return Math.floor(2 ** doubling * (1 + (within + 0.5) / PER_DOUBLING))
}
