// The values of records, which start with their number, and ways to wait.
import { setTimeout as sleep } from 'node:timers/promises'

export const WAIT_MS = 45_000
/** The number is within so many bytes. */
export const HEAD_BYTES = 12

/** A JSON string, so that it keeps its size in the libraries that parse values. */
export function largeValue(number: number, bytes: number): string {
  return `${`"${number}`.padEnd(bytes - 1, ' and so on')}"`
}

export function numberIn(value: unknown): number {
  const text = Buffer.isBuffer(value) ? value.toString('latin1', 0, HEAD_BYTES) : String(value)
  return Number(/\d+/.exec(text)?.[0])
}

export function range(length: number, start = 0): number[] {
  return Array.from({ length }, (_, index) => start + index)
}

export function without<T>(values: readonly T[], others: readonly T[]): T[] {
  return [...new Set(values).difference(new Set(others))]
}

export function blockFor(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs)
}

/** Returns false if the condition has not held in time. */
export async function until(
  holds: () => boolean | Promise<boolean>,
  timeoutMs = WAIT_MS,
): Promise<boolean> {
  for (const endMs = Date.now() + timeoutMs; Date.now() < endMs; await sleep(50))
    if (await holds()) return true
  return false
}
