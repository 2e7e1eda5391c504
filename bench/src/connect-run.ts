// What the benchmarks of connectors share.
import { sleep } from '../../tests/harness/children.ts'
import type { ConnectWorker } from '../../tests/harness/connect-worker.ts'
import { readUsage } from './process-tree.ts'

/** Those of connect-distributed.sh. */
export const JVM_FLAGS = [
  '-Xms256M',
  '-Xmx2G',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
]
const TIMEOUT_MS = 600_000

/** From the first record to the last. Deletes the connector afterwards. */
export async function measure(
  worker: ConnectWorker,
  name: string,
  records: number,
  progress: () => Promise<number>,
): Promise<Record<'records/s' | 'CPU s' | 'MiB', number>> {
  const endMs = performance.now() + TIMEOUT_MS
  const reach = async (goal: number) => {
    for (; performance.now() < endMs; await sleep(25)) {
      const count = await progress()
      if (count >= goal) return { count, atMs: performance.now(), ...readUsage(worker.pid) }
    }
    throw new Error(`${name} has not finished\n${worker.output}`)
  }
  const [first, middle, last] = [await reach(1), await reach(records / 2), await reach(records)]
  await worker.request('DELETE', `/connectors/${name}`)
  return {
    'records/s': Math.round((1000 * (last.count - first.count)) / (last.atMs - first.atMs)),
    'CPU s': Number((last.cpuSeconds - first.cpuSeconds).toFixed(2)),
    MiB: Math.round(Math.max(middle.residentMib, last.residentMib)),
  }
}
