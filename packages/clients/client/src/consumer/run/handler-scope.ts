// A call that stops a consumer waits for its handlers, so a handler that makes it would wait for
// itself.
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Cluster } from '../../cluster.ts'
import type { ConsumerEngine } from '../consumer-engine.ts'

/** A timer that a handler has set inherits its scope, so a scope ends with its handler. */
interface Scope {
  engine: ConsumerEngine | undefined
}
const scopes = new AsyncLocalStorage<Scope | undefined>()

/**
 * The scopes of handlers that are called one after another. Synchronous ones share a scope, because
 * entering one costs as much as a short handler.
 */
export class HandlerScopes {
  readonly #engine: ConsumerEngine
  /** Undefined once a handler has returned a promise. */
  #shared: Scope | undefined = { engine: undefined }

  constructor(engine: ConsumerEngine) {
    this.#engine = engine
  }

  /** Runs the loop that makes the calls. */
  around<T>(loop: () => T): T {
    return scopes.run(this.#shared, loop)
  }

  call(handler: () => true | Promise<boolean>): true | Promise<boolean> {
    const scope = this.#shared ?? { engine: undefined }
    scope.engine = this.#engine
    const outcome = scope === this.#shared ? handler() : scopes.run(scope, handler)
    if (outcome === true) {
      scope.engine = undefined
      return true
    }
    this.#shared = undefined
    const end = (): void => (scope.engine = undefined)
    outcome.then(end, end)
    return outcome
  }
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
