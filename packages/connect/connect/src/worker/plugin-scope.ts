import { AsyncLocalStorage } from 'node:async_hooks'

const scope = new AsyncLocalStorage<(error: unknown) => void>()

/**
 * Runs code of a plugin in a thread that it shares. `fail` receives what its timers and callbacks
 * throw later.
 */
export function inPluginScope<T>(fail: (error: unknown) => void, work: () => T): T {
  return scope.run(fail, work)
}

/**
 * For a handler of `uncaughtException`: if the code of a connector has thrown the error, fails only
 * that connector and returns true.
 */
export function blameConnector(error: unknown): boolean {
  const fail = scope.getStore()
  if (fail !== undefined) scope.exit(fail, error)
  return fail !== undefined
}
