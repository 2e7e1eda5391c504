import { closeSync, openSync, readFileSync } from 'node:fs'
import { devNull } from 'node:os'
import { messageOf, systemCode } from './disk/disk-error.ts'

/**
 * The number of spare descriptors that a node keeps for files, so that it can still write when
 * connections use all others.
 */
const SPARES = 32
const REFILL_MS = 100

const spares: number[] = []
let isHolding = false
let refill: NodeJS.Timeout | undefined

/** Starts to keep spare descriptors. Called when the first data directory is opened. */
export function holdSpareDescriptors(): void {
  isHolding = true
  fill()
}

function fill(): void {
  refill = undefined
  try {
    while (spares.length < SPARES) spares.push(openSync(devNull, 'r'))
  } catch {
    refillLater()
  }
}

function refillLater(): void {
  if (isHolding) refill ??= setTimeout(fill, REFILL_MS).unref()
}

export function lacksDescriptors(cause: unknown): boolean {
  const code = systemCode(cause)
  return code === 'EMFILE' || code === 'ENFILE'
}

/**
 * Whether a worker has ended before its first work, because the process lacked a thread, memory or
 * descriptors. A later one may start. Node reports an unreadable package.json as an invalid one.
 */
export function couldNotStart(cause: unknown): boolean {
  if (systemCode(cause) === 'ERR_WORKER_INIT_FAILED') return true
  return lacksDescriptors(cause) || /too many open files|file table overflow/.test(messageOf(cause))
}

/**
 * Runs a call. If it fails because there is no free descriptor, releases a spare one and repeats
 * the call.
 */
export function withSpareDescriptors<Result>(call: () => Result): Result {
  for (;;) {
    try {
      return call()
    } catch (cause) {
      if (!lacksDescriptors(cause) || !releaseSpareDescriptor()) throw cause
    }
  }
}

/** Whether so many descriptors are free now. Another thread may still take them. */
export function hasFreeDescriptors(count: number): boolean {
  const opened: number[] = []
  try {
    while (opened.length < count) opened.push(openSync(devNull, 'r'))
    return true
  } catch (cause) {
    return !lacksDescriptors(cause)
  } finally {
    for (const descriptor of opened) closeSync(descriptor)
  }
}

/** False if there is none. */
export function releaseSpareDescriptor(): boolean {
  const spare = spares.pop()
  if (spare === undefined) return false
  closeSync(spare)
  refillLater()
  return true
}

/** The maximum number of open files and connections of the process. */
export function descriptorLimit(): number {
  return (limit ??= readLimit())
}

let limit: number | undefined

function readLimit(): number {
  try {
    const found = /^Max open files\s+(\d+|unlimited)/m.exec(
      readFileSync('/proc/self/limits', 'utf8'),
    )?.[1]
    if (found !== undefined) return found === 'unlimited' ? Infinity : Number(found)
  } catch {
    // Not Linux.
  }
  return UNKNOWN_LIMIT
}

/** That of Windows's C library, or the lowest on macOS after Node has raised the soft limit. */
const UNKNOWN_LIMIT = process.platform === 'win32' ? 8192 : 10_240
