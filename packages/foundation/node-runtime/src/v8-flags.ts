// The only file that sets V8's flags. They apply to the whole process, so a library must not call
// these functions unless its user has asked for that (scripts/tidy/owners.ts).
import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { isMainThread } from 'node:worker_threads'

const SEMI_SPACE_MIB = 4
const DEFAULT_GROWTH_FACTOR = 2

const holders = new Set<object>()
let observer: PerformanceObserver | undefined
let growthFactor = DEFAULT_GROWTH_FACTOR

/**
 * Stops V8's young generation from growing beyond about 4 MiB for each semi-space, until all
 * callers have called the function that it returns (docs/internals/adr/0010). It applies to the
 * whole process. It does nothing if Node was started with a size, in a worker, and in Deno and Bun.
 * The size is only checked between turns of the event loop. So `beforeLoading` prevents all growth
 * until the next check, for a caller that is about to load many modules in one turn.
 */
export function limitYoungGeneration({ beforeLoading = false } = {}): () => void {
  const isSized = /semi.space/.test([...process.execArgv, process.env['NODE_OPTIONS']].join())
  const leavesFlagsAlone =
    isSized || !isMainThread || 'deno' in process.versions || 'bun' in process.versions
  if (leavesFlagsAlone) return () => {}
  const holder = {}
  if (holders.add(holder).size === 1) {
    // Workers cannot grow either, so they start at that size.
    setFlagsFromString(`--min-semi-space-size=${SEMI_SPACE_MIB}`)
    observer = new PerformanceObserver(adjust)
    observer.observe({ entryTypes: ['gc'] })
    if (beforeLoading) setGrowthFactor(1)
    else adjust()
  }
  return () => {
    if (!holders.delete(holder) || holders.size > 0) return
    observer?.disconnect()
    setFlagsFromString('--min-semi-space-size=0')
    setGrowthFactor(DEFAULT_GROWTH_FACTOR)
  }
}

/**
 * V8 reads the maximum only when it creates a heap, but the factor each time it grows one. An idle
 * heap shrinks, and must be able to grow again.
 */
function adjust(): void {
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')
  const mib =
    space === undefined ? 0 : (space.space_used_size + space.space_available_size) / 2 ** 20
  setGrowthFactor(mib * DEFAULT_GROWTH_FACTOR > SEMI_SPACE_MIB ? 1 : DEFAULT_GROWTH_FACTOR)
}

function setGrowthFactor(factor: number): void {
  if (factor !== growthFactor) setFlagsFromString(`--semi-space-growth-factor=${factor}`)
  growthFactor = factor
}

/**
 * Lets the heap limit of each new thread apply. A `--max-old-space-size` of the process, for
 * example in NODE_OPTIONS, would override it. Heaps that exist do not change.
 */
export function honorThreadHeapLimits(): void {
  setFlagsFromString('--max-old-space-size=0')
}

/**
 * Lets V8 compile a function with its best compiler after 400 calls instead of 3,000. A node runs
 * for weeks, so that work is due anyway, and until then small requests cost more
 * (docs/internals/adr/0098).
 */
export function optimizeEarly(): void {
  setFlagsFromString('--invocation-count-for-turbofan=400')
  setFlagsFromString('--minimum-invocations-after-ic-update=100')
}

/**
 * Lets each heap double between two full collections. Under light load V8 would begin the next one
 * after a few MiB, and those pauses would be the p99 of a node (docs/internals/adr/0098).
 */
export function collectLessOften(): void {
  setFlagsFromString('--heap-growing-percent=100')
}

/**
 * Call it before the thread of a connector's task starts. Without it a busy task spends a third of
 * its time in full collections.
 */
export function tuneForConnectorTasks(): void {
  honorThreadHeapLimits()
  // The launcher's value for the broker would override the size of the thread's young generation.
  setFlagsFromString('--max-semi-space-size=0')
  // Records survive a collection while their batch is open. V8 would conclude that they live long.
  setFlagsFromString('--no-allocation-site-pretenuring')
  // A task's heap is small, so the buffers of a few batches would reach its usual limit.
  setFlagsFromString('--heap-growing-percent=300')
  // For the collection after a task's start.
  setFlagsFromString('--expose-gc')
}
