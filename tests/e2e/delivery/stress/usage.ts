// What this process holds. It must run with --expose-gc.
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { queryObjects } from 'node:v8'

export const MIB = 1024 * 1024

/** The heap and the Buffers, without garbage. */
export function liveBytes(): number {
  const collect = globalThis.gc ?? assert.fail('gc is not exposed')
  // The second collection waits until the Buffers of the first are freed.
  collect()
  collect()
  const { heapUsed, external } = process.memoryUsage()
  return heapUsed + external
}

/** Only Linux shows descriptors and threads. */
function countResources(): Record<string, number> {
  const count = (folder: string): number =>
    process.platform === 'linux' ? readdirSync(`/proc/self/${folder}`).length : 0
  return {
    'sockets and files': count('fd'),
    threads: count('task'),
    'active timers and handles': process.getActiveResourcesInfo().length,
    'listeners of process': process.eventNames().flatMap((name) => process.rawListeners(name))
      .length,
  }
}

/** Every timer, listener, promise and closure is among the objects. Compiled code is not. */
export async function measureUsage() {
  // First sockets close, and after the collection finalizers run.
  await sleep(100)
  const bytes = liveBytes()
  await sleep(100)
  return { bytes, objects: queryObjects(Object, { format: 'count' }), resources: countResources() }
}
