import { setPriority } from 'node:os'
import { parentPort } from 'node:worker_threads'

import { assert } from '@samsa/stdx'

import type { ComputeReply, ComputeRequest } from './compute-message.ts'
import { nodeDisk } from './disk/disk.ts'

/**
 * With this niceness jobs get about a quarter of a busy core. With less, a busy machine could not
 * compact its logs.
 */
const JOB_NICENESS = 5

assert(parentPort !== null, 'compute-worker must run in a worker thread')
const port = parentPort
lowerPriority()
const reply = (message: ComputeReply): void => port.postMessage(message)
/** By module. Importing a loaded module again takes longer than a small job. */
const jobs = new Map<string, unknown>()

port.on('message', (request: ComputeRequest) => void run(request))

async function run({ id, module, input }: ComputeRequest): Promise<void> {
  // A failed import ends this thread, so that the next one loads all modules anew.
  if (!jobs.has(module)) jobs.set(module, (await import(module)).default)
  try {
    const job = jobs.get(module)
    assert(typeof job === 'function', () => `${module} exports no job as default`)
    const progress = (fraction: number): void => reply({ id, kind: 'progress', fraction })
    reply({ id, kind: 'done', output: job(input, { disk: nodeDisk, progress }) })
  } catch (error) {
    reply({ id, kind: 'failed', error })
  }
}

/**
 * Lowers the priority of this thread, so that jobs do not slow down the event loop. On Linux this
 * affects only the thread; on other systems it would affect the process.
 */
function lowerPriority(): void {
  if (process.platform !== 'linux') return
  try {
    setPriority(JOB_NICENESS)
  } catch {
    // Without the permission jobs run with normal priority.
  }
}
