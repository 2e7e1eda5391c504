// Only for the `samsa` command: it replaces the process.
import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { containerLimitBytes, startFlag } from '@samsa/node-runtime/process-limits'

const MIB = 2 ** 20
/** What a node needs besides its heap, before it has buffers and services. */
const BASE_MIB = 64
/** Up to this size, buffers and threads need as much of a container as the heap. */
const SMALL_MIB = 1024
/** Below the first a node cannot start. Beyond the second, memory is better used as page cache. */
const HEAP_MIB = { least: 48, most: 4096 }

/**
 * The heap for a container: half of what the process does not need anyway, and three quarters of
 * what exceeds `SMALL_MIB`.
 */
export function heapMibFor(containerBytes: number): number {
  const mib = containerBytes / MIB
  const share = Math.floor((mib - BASE_MIB) / 2 + Math.max(0, mib - SMALL_MIB) / 4)
  return Math.min(Math.max(share, HEAP_MIB.least), HEAP_MIB.most)
}

function heapFlag(containerBytes: number): string {
  return `--max-old-space-size=${heapMibFor(containerBytes)}`
}

function hasHeapFlag(): boolean {
  return ['max-old-space-size', 'max-old-space-size-percentage', 'max-heap-size'].some(
    (name) => startFlag(name) !== undefined,
  )
}

/**
 * The flags of Node for one of `count` children that divide the memory of this container or
 * machine. A limit that the user has set applies to each of them.
 */
export function flagsForShare(count: number): string[] {
  const wholeBytes = containerLimitBytes() ?? totalmem()
  const wasFitted =
    containerLimitBytes() !== undefined && process.execArgv[0] === heapFlag(wholeBytes)
  if (hasHeapFlag() && !wasFitted) return process.execArgv
  return [
    heapFlag((wholeBytes - BASE_MIB * MIB) / count),
    ...process.execArgv.slice(wasFitted ? 1 : 0),
  ]
}

/**
 * Gives the heap the limit that fits the container, unless the user has set one. Node's own choice
 * ignores the limits of parent groups, and exceeds a small container: the kernel would then kill
 * the node before it sheds load.
 *
 * V8 reads the limit only at its start, so this runs the same command again with the flag, in the
 * same process. It returns if there is nothing to change.
 */
export function fitHeapToContainer(): void {
  // A process of a local cluster would lose the channel to its parent. It inherits the flag.
  const containerBytes = hasHeapFlag() || process.connected ? undefined : containerLimitBytes()
  if (containerBytes === undefined) return
  // A launcher may have changed `process.argv`.
  const [name = 'node', ...args] = readFileSync('/proc/self/cmdline', 'utf8')
    .split('\0')
    .slice(0, -1)
  process.execve?.(process.execPath, [name, heapFlag(containerBytes), ...args], process.env)
}
