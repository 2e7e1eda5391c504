import { SharedPrefetch } from '@samsa/client'
import type { Clock } from '@samsa/ports'
import { sumOf } from '@samsa/stdx'

import type { CacheBudget } from '../state/cache/cache-budget.ts'
import { IndexCache } from '../state/engine/index-cache.ts'
import { WriteBuffers } from '../state/engine/write-buffers.ts'
import type { SpoolMemory } from '../watermarks/spool.ts'

/**
 * One budget for all topologies on an event loop, such as the queries of a SQL server (ADR 0083).
 * Give it to each as `sharedMemory`. Their own settings remain upper limits.
 */
export class SharedMemory {
  /** For fetched records, also those of restores. */
  readonly prefetch: SharedPrefetch
  /** For records that wait for a watermark. Further ones go to files. */
  readonly spools: SpoolMemory
  /** For the changes of stores that are not in files yet. */
  readonly writeBuffers: WriteBuffers
  /** For the indexes and filters of these files. */
  readonly indexCache: IndexCache
  /** For record caches, as `statestore.cache.max.bytes` counts them. */
  readonly maxCacheBytes: number
  /** For records that the brokers have not acknowledged. */
  readonly maxOutputBytes: number
  /** The caches of the threads that have had work lately. These threads share the last two. */
  readonly busy = new Set<CacheBudget>()
  /** Wakes the threads that wait until `excessOutputBytes` is less, in order. */
  readonly stalled = new Set<() => void>()
  /** The number of stream threads. */
  threads = 0
  /** The output of the threads that have passed their share. */
  excessOutputBytes = 0

  /** Each use has a fixed part of `totalBytes`, so that a full one cannot block the next. */
  constructor(clock: Clock, totalBytes: number) {
    const part = (sixteenths: number): number => Math.floor((totalBytes * sixteenths) / 16)
    this.prefetch = new SharedPrefetch(clock, part(3.5))
    this.spools = { freeBytes: part(0.5) }
    this.writeBuffers = new WriteBuffers(part(4))
    this.indexCache = new IndexCache(part(4))
    // With its tables and its free space, a cache takes over twice the size of its entries.
    this.maxCacheBytes = Math.floor(part(3) / 2.4)
    this.maxOutputBytes = part(1)
  }

  /** The bytes that stores use now. */
  storeBytes(): Record<'write_buffers' | 'indexes' | 'caches', number> {
    return {
      write_buffers: this.writeBuffers.sizeBytes,
      indexes: this.indexCache.sizeBytes,
      caches: sumOf([...this.busy], (cache) => cache.sizeBytes),
    }
  }
}
