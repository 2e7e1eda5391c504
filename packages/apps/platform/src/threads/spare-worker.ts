import type { Worker } from 'node:worker_threads'
import { honorThreadHeapLimits, startLimitedWorker } from '@samsa/node-runtime'

/** The default of `service.memory.max.mb`. */
const DEFAULT_MEMORY_MB = 1024

let spare: Worker | undefined

/**
 * Starts the first thread for services early, so that it loads its code on another core while the
 * broker starts.
 */
export function prepareWorker(): void {
  honorThreadHeapLimits()
  spare = takeWorker(DEFAULT_MEMORY_MB)
}

/** `memoryMb` limits the heap of the thread, and likewise its buffers. */
export function takeWorker(memoryMb: number): Worker {
  const prepared = spare
  spare = undefined
  if (prepared !== undefined && memoryMb === DEFAULT_MEMORY_MB) return prepared
  void prepared?.terminate()
  return startLimitedWorker(new URL(import.meta.resolve('./service-worker.ts')), {
    heapMb: memoryMb,
    buffersMb: memoryMb,
  })
}
