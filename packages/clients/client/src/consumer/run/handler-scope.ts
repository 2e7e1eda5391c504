// A call that stops a consumer waits for its handlers, so a handler that makes it would wait for
// itself.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Cluster } from '../../cluster.ts'
import type { ConsumerEngine } from '../consumer-engine.ts'

/** A timer that a handler has set inherits the scope, and may outlive the handler. */
const scopes = new AsyncLocalStorage<{ engine: ConsumerEngine | undefined } | undefined>()

/** Runs `work`, which calls handlers of this consumer and never rejects. */
export async function asHandlerOf(
  engine: ConsumerEngine,
  work: () => Promise<void>,
): Promise<void> {
  const scope: { engine: ConsumerEngine | undefined } = { engine }
  await scopes.run(scope, work)
  scope.engine = undefined
}

/** Whether the current call comes from a running handler of this consumer. */
export function isCalledByHandler(engine: ConsumerEngine): boolean {
  return scopes.getStore()?.engine === engine
}

/** For a step that waits for the handlers. In one of them, its failure is only a warning. */
export async function awaitUnlessInHandler(
  engine: ConsumerEngine,
  name: string,
  step: Promise<void>,
): Promise<void> {
  if (!isCalledByHandler(engine)) return await step
  step.catch((error: unknown) => engine.warn(`${name} failed: ${String(error)}`))
}

/** The connections of the consumer from whose running handler the current call comes. */
export function clusterOfCaller(): Cluster | undefined {
  return scopes.getStore()?.engine?.cluster
}

/** What `work` closes waits for all handlers, also for the one that has called this function. */
export function outsideHandlers<T>(work: () => T): T {
  return scopes.run(undefined, work)
}
