// Connectors for the tests of shared threads.
import { existsSync } from 'node:fs'
import { threadId } from 'node:worker_threads'
import { setting, sourceConnector } from '../src/index.ts'
import { numbered } from './plugins.ts'

const work = (ms: number): unknown =>
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

const FAULTS: Readonly<Record<string, (stopping: AbortSignal) => unknown>> = {
  none() {},
  busy: () => work(20),
  blocks: () => work(Infinity),
  hangs: () => new Promise(() => {}),
  exits: () => process.exit(3),
  // The failure wakes the poll. A second timer could fire before or after the task has ended.
  throws: (stopping) => stopping.aborted || setTimeout(() => JSON.parse('{')),
  lingers: () => setInterval(() => JSON.parse('{'), 20),
  rejects: () => void Promise.reject(new Error('Nobody waits')),
  leaks() {
    for (const kept: unknown[] = []; ;) kept.push(Array.from({ length: 1000 }))
  },
}

/** Counts into the topic of its name, and logs its thread. The fault begins when a file exists. */
export const tenant = sourceConnector({
  className: 'test.TenantConnector',
  settings: {
    fault: setting.string({ default: 'none', doc: '' }),
    trigger: setting.string({ doc: '' }),
  },
  exactlyOnce: () => true,
  async task({ fault, trigger }, { connectorName, offset, sleep, log, signal }) {
    let at = Number((await offset({ lane: 'a' }))?.['at'] ?? 0)
    log.info(`${connectorName} runs in thread ${threadId}`)
    return {
      async poll() {
        await sleep(fault === 'busy' ? 1 : 50)
        if (existsSync(trigger)) await FAULTS[fault]?.(signal)
        return [numbered(connectorName, ++at)]
      },
    }
  },
})
