import { getHeapStatistics } from 'node:v8'
import { measureMemory } from 'node:vm'
import type { Heap } from '@samsa/ports'
import { anonymousBytes, containerLimitBytes, startFlag } from './process-limits.ts'

const MIB = 2 ** 20
/** V8's default for a semi-space is at most this, and at most a 32nd of the old generation. */
const SEMI_SPACE = { mib: 64, fraction: 1 / 32 }

/**
 * The limit of the old generation in bytes, at which V8 aborts. The limit that V8 reports also
 * includes the young generation, which is three semi-spaces.
 */
function heapLimitBytes(): number {
  const { heap_size_limit: bytes } = getHeapStatistics()
  const oldMib = startFlag('max-old-space-size')
  if (oldMib !== undefined) return Math.min(bytes, oldMib * MIB)
  const semiMib = startFlag('max-semi-space-size')
  if (semiMib !== undefined) return bytes - 3 * semiMib * MIB
  return Math.max(bytes - 3 * SEMI_SPACE.mib * MIB, bytes / (1 + 3 * SEMI_SPACE.fraction))
}

/**
 * The heap of this thread. It sets no flag of V8. `processes` is the number of processes that
 * divide the memory of the container equally.
 */
export function createNodeHeap(processes = 1): Heap {
  const limitBytes = heapLimitBytes()
  const containerBytes = containerLimitBytes()
  return {
    usage: () => ({ usedBytes: getHeapStatistics().used_heap_size, limitBytes }),
    // Unlike `gc()`, this needs no flag, and marks a large heap without blocking for seconds.
    collect: (done) => void measureMemory({ execution: 'eager' }).then(done, done),
    containerUsage: () =>
      containerBytes === undefined
        ? undefined
        : { usedBytes: anonymousBytes(), limitBytes: Math.floor(containerBytes / processes) },
  }
}
