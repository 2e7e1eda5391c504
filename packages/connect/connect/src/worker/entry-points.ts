// Every task loads the index of this package, so the worker's code is only imported when it is
// called.
import type { StartVerdict } from '@samsa/service-kit'
import type { Properties } from '../api/settings.ts'
import type { TestConnect } from './test-kit.ts'
import type { ConnectWorker, WorkerOptions, WorkerSetup } from './worker-options.ts'

/**
 * Starts a worker in this process, and resolves when it has joined its group. Rejects if its
 * configuration is invalid or the cluster cannot be reached.
 */
export async function startWorker(options: WorkerOptions): Promise<ConnectWorker> {
  return await (await import('./worker.ts')).runWorker(options)
}

/**
 * Starts a worker for a test, with JSON without schemas as its converters. Tasks run in the test's
 * thread.
 *
 * @example
 * ```ts
 * await using connect = await testConnect({ bootstrapServers: 'localhost:9092' })
 * await connect.run('lines', {
 *   'connector.class': 'FileStreamSource',
 *   file: 'lines.txt',
 *   topic: 'lines',
 * })
 * ```
 */
export async function testConnect(
  kafka: { readonly bootstrapServers: string },
  options: Partial<WorkerOptions> = {},
): Promise<TestConnect> {
  return await (await import('./test-kit.ts')).TestConnect.start(kafka.bootstrapServers, options)
}

/**
 * Resolves to what a distributed worker with these options would do with its settings and with each
 * stored connector, without starting any. It reads the worker's topics with `client`, which has
 * Kafka's keys of a client.
 */
export async function checkWorker(
  options: WorkerSetup,
  client: Properties,
): Promise<StartVerdict[]> {
  return await (await import('./start-check.ts')).checkConnectors(options, client)
}

/** What command line tools need besides the worker. */
export function loadWorkerTools(): Promise<typeof import('./worker-tools.ts')> {
  return import('./worker-tools.ts')
}
