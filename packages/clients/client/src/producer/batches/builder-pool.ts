import { BatchBuilder } from '@samsa/protocol'
import type { BatchOptions } from '@samsa/protocol'

/** A record may exceed the size for which its batch was opened by this many bytes. */
const SLACK_BYTES = 1024
const MOST_IDLE = 64
const MOST_IDLE_BYTES = 8 * 1024 * 1024

/** All producers of a thread share these, or each would keep megabytes after its last burst. */
const spares: BatchBuilder[] = []
let spareBytes = 0

/** Reuses batch builders, so that a busy producer does not allocate memory for each batch. */
export class BuilderPool {
  readonly #options: BatchOptions
  /** Replaces the options, if they differ between batches. */
  readonly #nextOptions: (() => BatchOptions) | undefined
  readonly #largestBytes: number
  readonly #smallestBytes: number

  /** Keeps builders of up to `largestBytes`; new ones have at least `smallestBytes`. */
  constructor(
    options: BatchOptions,
    largestBytes: number,
    smallestBytes = 0,
    nextOptions?: () => BatchOptions,
  ) {
    this.#nextOptions = nextOptions
    this.#smallestBytes = smallestBytes
    this.#options = options
    this.#largestBytes = 2 * (largestBytes + SLACK_BYTES)
  }

  /** Returns a builder for about this many bytes. */
  take(expectedBytes: number): BatchBuilder {
    const options = this.#nextOptions?.() ?? this.#options
    const idle = spares.pop()
    spareBytes -= idle?.heldBytes ?? 0
    if (idle === undefined || idle.heldBytes < this.#smallestBytes)
      return new BatchBuilder(options, Math.max(expectedBytes, this.#smallestBytes) + SLACK_BYTES)
    idle.reset(options)
    return idle
  }

  give(builder: BatchBuilder): void {
    if (spares.length >= MOST_IDLE || builder.sizeInBytes > this.#largestBytes) return
    if (spareBytes + builder.heldBytes > MOST_IDLE_BYTES) return
    spareBytes += builder.heldBytes
    spares.push(builder)
  }
}
