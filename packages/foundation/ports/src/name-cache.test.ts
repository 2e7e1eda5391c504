import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from './clock.ts'
import { NameCache } from './name-cache.ts'
import type { Resolved } from './name-cache.ts'
import { NetworkError } from './network.ts'

/** A cache whose time and lookups the test drives. `events` is what its connections were told. */
function setUp() {
  let nowMs = 0
  const timers = new Map<() => void, number>()
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    after(delayMs, fire) {
      const own = (): void => fire()
      timers.set(own, nowMs + delayMs)
      return { cancel: () => void timers.delete(own) }
    },
  }
  const lookups: ((result: Resolved | NetworkError) => void)[] = []
  const events: string[] = []
  const cache = new NameCache(clock, (_host, done) => void lookups.push(done))
  const respond = (result: string | NetworkError): void =>
    lookups.shift()?.(typeof result === 'string' ? { addresses: [result] } : result)
  const pass = (durationMs: number): void => {
    nowMs += durationMs
    for (const [fire, atMs] of timers) if (atMs <= nowMs && timers.delete(fire)) fire()
  }
  const dial = (): (() => void) =>
    cache.dial('broker', {
      resolving: (isResolving) => void events.push(isResolving ? 'waits' : 'has waited'),
      connect: (addresses) => void events.push(addresses.join()),
      fail: ({ code }) => void events.push(code),
    })
  return { cache, timers, lookups, events, respond, pass, dial }
}

/** The cache has had the address `old` for a minute. */
function setUpKnown(): ReturnType<typeof setUp> {
  const context = setUp()
  context.cache.lookUp('broker', () => {})
  context.respond('old')
  context.pass(60_000)
  return context
}

test('connections share one lookup, which is of use also after they have given up', () => {
  const { dial, pass, respond, lookups, events, timers } = setUp()
  dial()()
  dial()()
  assert.equal(lookups.length, 1)
  pass(5000)
  respond('old')
  dial()()
  assert.deepEqual([events, lookups.length, timers.size], [['waits', 'waits', 'old'], 0, 0])
})

test('a name without any address fails its connection', () => {
  const { dial, respond, events } = setUp()
  dial()
  respond(new NetworkError('ENOTFOUND', 'no such name'))
  assert.deepEqual(events, ['waits', 'has waited', 'ENOTFOUND'])
})

test('with a quick name server, the first connection after a change gets the new address', () => {
  const { dial, pass, respond, events } = setUpKnown()
  dial()
  pass(99)
  respond('new')
  pass(1)
  assert.deepEqual(events, ['new'])
})

test('a slow lookup is not waited for, and fails the attempt if the host has moved', () => {
  const { dial, pass, respond, events } = setUpKnown()
  dial()
  pass(100)
  assert.deepEqual(events, ['old'])
  pass(5000)
  respond('new')
  dial()
  assert.deepEqual(events, ['old', 'EREMCHG', 'new'])
})

test('the name is looked up each second while its address is silent', () => {
  const { dial, pass, respond, events } = setUpKnown()
  dial()
  for (const address of ['old', 'old', 'new']) {
    respond(address)
    pass(1000)
  }
  assert.deepEqual(events, ['old', 'EREMCHG'])
})

test('the last address outlasts failures for ever, and denials for five minutes', () => {
  const { cache, pass, respond } = setUpKnown()
  const found: unknown[] = []
  for (const [code, afterMs] of [
    ['EAI_AGAIN', 86_400_000],
    ['ENOTFOUND', 0],
    ['ENOTFOUND', 299_000],
    ['ENOTFOUND', 1000],
  ] as const) {
    pass(afterMs)
    cache.lookUp('broker', (addresses, problem) => found.push([...addresses, problem].join()))
    respond(new NetworkError(code, code))
  }
  assert.deepEqual(found, ['old,EAI_AGAIN', 'old,ENOTFOUND', 'old,ENOTFOUND', 'ENOTFOUND'])
})
