import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { mustRun, sleep } from '../../../tests/harness/children.ts'
import type { BrokerNode } from '../../../tests/harness/nodes.ts'

/** The option of Node that `liveBytes` needs in a node of Samsa. */
export const PROBE_OPTION = `--import=${new URL('memory-probe.ts', import.meta.url).href}`

/**
 * The memory that is in use after a full collection, with all spare capacity. For Apache Kafka it
 * is the heap; for Samsa the heap and everything outside it that V8 knows, such as array buffers.
 */
export async function liveBytes(node: BrokerNode): Promise<number> {
  if (node.target === 'kafka') {
    const command = ['-J-XX:TieredStopAtLevel=1', `${node.pid}`, 'GC.class_histogram']
    const { stdout } = await mustRun('jcmd', command, { timeoutMs: 120_000 })
    return Number(/^Total\s+\d+\s+(\d+)/m.exec(stdout)?.[1])
  }
  const file = join(node.dir, 'live-bytes')
  rmSync(file, { force: true })
  process.kill(node.pid, 'SIGUSR2')
  for (let attempt = 0; attempt < 6000 && !existsSync(file); attempt++) await sleep(20)
  return Number(readFileSync(file, 'utf8'))
}
