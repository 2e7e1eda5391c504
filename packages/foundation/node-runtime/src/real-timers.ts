// The timers and clocks of Node itself, also while a test fakes the global ones. Sockets and brokers
// keep real time, so a client on a stopped clock would never send or heartbeat.

/**
 * Jest runs tests with globals of their own. Its legacy fake timers replace them without a trace,
 * and its environment `jsdom` has those of a browser. These are Node's.
 */
const nodeGlobals: typeof globalThis = process
  .getBuiltinModule('node:vm')
  .runInThisContext('globalThis')

/**
 * Fakes that are installed after this module has loaded do not reach it. Those of Vitest can come
 * earlier. It uses @sinonjs/fake-timers, whose clock keeps each original.
 */
function original<Owner extends object, Name extends keyof Owner & string>(
  owner: Owner,
  name: Name,
): Owner[Name] {
  const current = owner[name]
  const fake: { clock?: Record<string, Owner[Name]> } = Object(current)
  return fake.clock?.[`_${name}`] ?? current
}

export const setTimeout = original(nodeGlobals, 'setTimeout')
export const clearTimeout = original(nodeGlobals, 'clearTimeout')
export const setImmediate = original(nodeGlobals, 'setImmediate')
export const clearImmediate = original(nodeGlobals, 'clearImmediate')
export const nextTick = original(nodeGlobals.process, 'nextTick')
export const performance = original(nodeGlobals, 'performance')
export const Date = original(nodeGlobals, 'Date')

/** The time that the program sees, which its tests may have faked. Only for display. */
export function displayedDate(): globalThis.Date {
  return new globalThis.Date()
}
