// The entry of a thread or process for tasks. Every one pays for what this imports, so it must not
// reach the Kafka client.
import { flushCompileCache } from 'node:module'
import { parentPort } from 'node:worker_threads'
import type { MessagePort } from 'node:worker_threads'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Timer } from '@samsa/ports'
import { CallLink } from '@samsa/stdx'
import type { CallMessage } from '@samsa/stdx'
import { blameConnector, inPluginScope } from '../worker/plugin-scope.ts'
import type { LinkToDriver, TaskSpec } from './calls.ts'
import { TASK_ERRORS, listTransferables } from './link.ts'
import { TaskHost } from './task-host.ts'

/** Tasks that start together cause one collection. */
const COLLECT_AFTER_MS = 500

const world = createNodeWorld()
const hosts = new Set<TaskHost>()
let collection: Timer | undefined

process.on('uncaughtException', (error) => {
  if (blameConnector(error)) return
  const [only] = hosts
  // Nobody knows whose error it is. The thread ends, and its tasks continue in their own.
  if (only === undefined || hosts.size > 1) throw error
  only.fail(error)
})

if (parentPort === null) {
  const { link } = addTask((message) => process.send?.(message))
  process.on('message', link.receive).on('disconnect', () => process.exit(1))
  // A signal to the whole process group is for the worker, which stops its tasks in order.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {})
} else
  parentPort.on('message', (message: MessagePort | 'ping') =>
    message === 'ping' ? parentPort?.postMessage('pong') : serve(message),
  )

/** Each task of a thread has its own port. */
function serve(port: MessagePort): void {
  const { link, host } = addTask((message) => port.postMessage(message, listTransferables(message)))
  const strayError = (error: unknown): void => {
    host.fail(error)
    // The task has left something running, which only the end of the thread can stop.
    if (!hosts.has(host)) parentPort?.postMessage('tainted')
  }
  port.on('message', (message) => inPluginScope(strayError, () => link.receive(message)))
  port.on('close', () => hosts.delete(host))
}

function addTask(send: (message: CallMessage) => void): { link: LinkToDriver; host: TaskHost } {
  const link: LinkToDriver = new CallLink(send, TASK_ERRORS)
  const host = new TaskHost(link, world)
  link.serve({
    async start(spec: TaskSpec) {
      await host.start(spec)
      collection?.cancel()
      collection = world.clock.after(COLLECT_AFTER_MS, () => {
        // Node would only write it when the thread ends, so a killed worker would leave none.
        flushCompileCache()
        // Loading modules leaves 5 MiB of garbage, which an idle task would keep.
        globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' })
      })
    },
  })
  link.serve(host)
  hosts.add(host)
  return { link, host }
}
