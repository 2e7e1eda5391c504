import { setTimeout as sleep } from 'node:timers/promises'

/** Long enough for a very busy machine. A wait that succeeds does not take it. */
const TIMEOUT_MS = 60_000

/** Polls until `holds` returns a truthy value. Its errors end the wait. */
export async function until(holds: () => unknown, goal = String(holds)): Promise<void> {
  for (const endMs = performance.now() + TIMEOUT_MS; !(await holds()); await sleep(3))
    if (performance.now() > endMs) throw new Error(`Still false after ${TIMEOUT_MS} ms: ${goal}`)
}

/** Repeats `check` until it does not throw. After `timeoutMs` it rejects with the last error. */
export async function eventually<T>(
  check: () => T | Promise<T>,
  timeoutMs = TIMEOUT_MS,
): Promise<T> {
  for (const endMs = performance.now() + timeoutMs; ; await sleep(20)) {
    try {
      return await check()
    } catch (error) {
      if (performance.now() > endMs) throw error
    }
  }
}
