/**
 * The memory that the record caches of one thread share: its part of `statestore.cache.max.bytes`.
 */
export class CacheBudget {
  maxBytes: number
  sizeBytes = 0
  /** The largest size at a `resize`. Caches keep their memory until `free`. */
  peakBytes = 0
  readonly caches = new Set<{ evictExcess(): void; free(): void }>()

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /** Evicts entries, which forwards them, until the caches fit. */
  resize(maxBytes: number): void {
    this.maxBytes = maxBytes
    this.peakBytes = Math.max(this.peakBytes, this.sizeBytes)
    for (const cache of this.caches) cache.evictExcess()
  }

  /** Forwards the dirty entries, and lets go of all memory. */
  free(): void {
    for (const cache of this.caches) cache.free()
    this.peakBytes = 0
  }
}
