// What gets the most out of Apache Kafka on one core. Samsa's broker keeps its defaults.
import { readFileSync, readdirSync } from 'node:fs'
import { mustRun } from '../../tests/harness/children.ts'
import type { BrokerNode, Settings, Target } from '../../tests/harness/nodes.ts'

export const TUNED_SETTINGS: Record<Target, Settings> = {
  kafka: {
    // A transaction that begins before the markers of the last one are written waits this long.
    // The default is 20.
    'add.partitions.to.txn.retry.backoff.ms': '1',
    // On one core, more threads only take turns.
    'num.network.threads': '1',
    'num.io.threads': '1',
  },
  samsa: {},
}

/** The JVM is warm when its compilers need less than this share of a core. */
const QUIET_COMPILERS = 0.1
const MAX_WARM_UP_MS = 70_000

/** The cores that this process could use at its start, such as `0-7`. */
export const ALL_CORES =
  /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0,1'

/** Moves all threads of a process to these cores. Its later children inherit them. */
export async function pin(pid: number, cores: string): Promise<void> {
  await mustRun('taskset', ['-acp', cores, String(pid)])
}

/** The CPU time of a JVM's compiler threads. It is 0 for other programs. */
function compilerMs(pid: number): number {
  let nanoseconds = 0
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const read = (file: string) => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8')
    try {
      if (/^C[12] Compiler/.test(read('comm'))) nanoseconds += Number.parseInt(read('schedstat'))
    } catch {
      // The thread has ended.
    }
  }
  return nanoseconds / 1e6
}

/**
 * Repeats a workload until the JVM has compiled it, and at least twice. That takes about 20 s of
 * CPU, so the node has all cores meanwhile. Afterwards it is on core 0.
 */
export async function warmUp(node: BrokerNode, workload: () => Promise<unknown>): Promise<void> {
  await pin(node.pid, ALL_CORES)
  const startMs = performance.now()
  await workload()
  let share: number
  do {
    const [beforeMs, compiledMs] = [performance.now(), compilerMs(node.pid)]
    await workload()
    share = (compilerMs(node.pid) - compiledMs) / (performance.now() - beforeMs)
  } while (share > QUIET_COMPILERS && performance.now() - startMs < MAX_WARM_UP_MS)
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0)
  const compilers = node.target === 'kafka' ? `, compilers at ${share.toFixed(2)} of a core` : ''
  console.error(`${node.target} warm-up: ${seconds} s${compilers}`)
  await pin(node.pid, '0')
}
