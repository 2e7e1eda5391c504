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

/** A call that is shorter has hardly waited for the event loop, so no timer has fired within it. */
const FAST_MS = 0.05
const FAST_CALLS = 16

/**
 * The scopes of handlers that are called one after another. After many fast calls they share one,
 * because entering a scope costs more than such a call.
 */
export class HandlerScopes {
  readonly #engine: ConsumerEngine
  readonly #shared: Scope = { engine: undefined }
  #current = this.#shared
  #fastCalls = 0

  constructor(engine: ConsumerEngine) {
    this.#engine = engine
  }

  /** Runs the loop that makes the calls. */
  around<T>(loop: () => T): T {
    return scopes.run(this.#shared, loop)
  }

  call<T>(handler: () => T): T {
    if (this.#fastCalls < FAST_CALLS)
      return scopes.run((this.#current = { engine: this.#engine }), handler)
    this.#current = this.#shared
    this.#current.engine = this.#engine
    return handler()
  }

  /** The last call has ended, after a wait of at most `waitedMs`. */
  end(waitedMs: number): void {
    this.#current.engine = undefined
    this.#fastCalls = waitedMs < FAST_MS ? Math.min(FAST_CALLS, this.#fastCalls + 1) : 0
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
