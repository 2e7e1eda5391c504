// The timers and clocks of Node itself, also while a test fakes the global ones. Sockets and brokers
// keep real time, so a client on a stopped clock would never send or heartbeat.

/**
 * Fakes that are installed after this module has loaded do not reach it. Those of Jest and Vitest
 * can come earlier. Both use @sinonjs/fake-timers, whose clock keeps each original.
 */
function original<Owner extends object, Name extends keyof Owner & string>(
  owner: Owner,
  name: Name,
): Owner[Name] {
  const current = owner[name]
  const fake: { clock?: Record<string, Owner[Name]> } = Object(current)
  return fake.clock?.[`_${name}`] ?? current
}

export const setTimeout = original(globalThis, 'setTimeout')
export const clearTimeout = original(globalThis, 'clearTimeout')
export const setImmediate = original(globalThis, 'setImmediate')
export const clearImmediate = original(globalThis, 'clearImmediate')
export const nextTick = original(process, 'nextTick')
export const performance = original(globalThis, 'performance')
export const Date = original(globalThis, 'Date')
