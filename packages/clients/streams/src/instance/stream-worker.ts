// The program of a worker thread: imports the application's topology and runs one stream thread,
// with its own copy of the global stores.
import { parentPort, workerData } from 'node:worker_threads'

import { present, Sequence } from '@samsa/stdx'

import type { StreamsConfig } from '../config/streams-config.ts'
import { StreamsError } from '../errors.ts'
import { createApplication, openDirectory } from '../runtime/application.ts'
import type { Application } from '../runtime/application.ts'
import type { ThreadListener, UncaughtExceptionResponse } from '../runtime/events.ts'
import { GlobalStores } from '../runtime/global-stores.ts'
import { createLogger } from '../runtime/logger.ts'
import { StreamThread } from '../runtime/stream-thread.ts'
import type { Topology } from '../topology/topology.ts'
import { canBeCopied } from './worker-messages.ts'
import type { FromWorker, ToWorker, WorkerStart } from './worker-messages.ts'

const SNAPSHOT_INTERVAL_MS = 1000
const port = present(parentPort, 'this module runs in a worker')
const send = (message: FromWorker): void => port.postMessage(message)
const ignore = (): void => undefined
const logger = createLogger('streams', (level, message, fields) =>
  send({ is: 'log', level, message, fields }),
)

async function load({
  moduleUrl,
  config,
  uncopied,
  instanceId,
}: WorkerStart): Promise<Application> {
  const module: { topology?: Topology; default?: Topology; config?: StreamsConfig } = await import(
    moduleUrl
  )
  const topology = module.topology ?? module.default
  if (typeof topology?.plan !== 'function')
    throw new StreamsError(`${moduleUrl} must export the topology as \`topology\``)
  const exported = new Map(Object.entries(module.config ?? {}))
  const missing = uncopied.filter((key) => !exported.has(key))
  if (missing.length > 0)
    throw new StreamsError(
      `Functions cannot be passed to a worker: ${moduleUrl} must export a \`config\` with ${missing.join(', ')}`,
    )
  return createApplication(
    topology,
    { ...config, ...Object.fromEntries(uncopied.map((key) => [key, exported.get(key)])), logger },
    instanceId,
  )
}

async function run(start: WorkerStart): Promise<void> {
  const app = await load(start)
  const directory = openDirectory(app, start.index)
  // The lock belongs to the process, so it would outlive a worker that crashes.
  process.on('exit', () => directory.close())
  const response = Promise.withResolvers<UncaughtExceptionResponse>()
  const listener: ThreadListener = {
    stateChanged: () =>
      send({
        is: 'snapshot',
        snapshot: { metadata: thread.metadata(), metrics: thread.metrics(), hosts: thread.hosts },
      }),
    restored: (event) => send({ is: 'restored', event }),
    failed: async ({ name, message, stack, cause }) => {
      send({ is: 'failure', name, message, stack, cause: canBeCopied(cause) ? cause : undefined })
      return await response.promise
    },
  }
  const globals = app.plan.globalStores.length === 0 ? undefined : new GlobalStores(app, directory)
  const thread = new StreamThread(start.index, {
    app,
    directory,
    listener,
    globalStore: (name) => globals?.store(name),
  })
  const stopped = Promise.withResolvers<void>()
  // Responses must keep their order, though some wait for a commit.
  const queries = new Sequence()
  port.on('message', (message: ToWorker) => {
    if (message.do === 'configure') thread.configure(message)
    else if (message.do === 'respond') response.resolve(message.response)
    else if (message.do === 'query')
      void queries.run(async () =>
        send({ is: 'responses', responses: await thread.query(message.request) }),
      )
    else if (message.do === 'abandon') thread.abandon()
    else stopped.resolve(thread.stop(message.operation))
  })
  const report = (): void => {
    listener.stateChanged()
    app.world.clock.after(SNAPSHOT_INTERVAL_MS, report)
  }
  report()
  await Promise.race([globals?.start(ignore, (error) => thread.fail(error)), stopped.promise])
  await thread.run()
  await globals?.stop()
  // Ends only this worker, also if the application's module has left connections open.
  process.exit(0)
}

void run(workerData.samsaStreamThread)
