// Sessions and tickets with a clock that the test moves. They need no broker until they are used.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { HttpError } from '@samsa/http'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import type { Connection } from '@samsa/ports'
import { readKeys } from '@samsa/service-kit/settings'

import { gatewayKeys } from '../settings.ts'
import { Counts } from './counts.ts'
import { Sessions } from './sessions.ts'
import { Tickets } from './tickets.ts'

const settings = { ...readKeys(gatewayKeys), maxStreamsPerUser: 2 }
const NEWS = { read: ['news'], write: [] }

function setUp(t: TestContext) {
  const state = { nowMs: 0, rights: ['Read news'], expiresAtMs: Infinity, isDown: false }
  const real = createNodeWorld()
  const now = (): number => state.nowMs
  const world = { ...real, clock: { ...real.clock, nowMs: now, monotonicMs: now } }
  const sessions = new Sessions(
    {
      cluster: { world, bootstrapServers: 'localhost:1', impersonation: 'the gateway' },
      logger: createLogging({}).logger('gateway'),
      async authenticate({ tls }, authorization = '') {
        const { rights, expiresAtMs, isDown } = state
        if (isDown) throw new Error('unavailable')
        const [name, password] = atob(authorization.slice('Basic '.length)).split(':')
        if (password !== 'right') return undefined
        const allows = (operation: string, _type: string, topic: string): boolean =>
          rights.includes(`${operation} ${topic}`)
        return { user: tls?.peerSubject ?? name, expiresAtMs, access: () => ({ allows }) }
      },
    },
    settings,
  )
  t.after(() => sessions.close(new HttpError(503, 'closed')))
  const attempts: string[] = []
  const tickets = new Tickets(world, settings, async ({ host }) => {
    return (outcome) => void attempts.push(`${host} ${outcome}`)
  })
  const open = (credential = 'ann:right', from = {}) =>
    sessions.of({ remoteHost: 'home', ...from } as Connection, `Basic ${btoa(credential)}`)
  const advance = async (durationMs: number): Promise<void> => {
    state.nowMs += durationMs
    tickets.sweep()
    sessions.sweep()
    await setImmediate()
  }
  return { state, sessions, tickets, attempts, open, advance }
}

test('a session is for one password, address and certificate, and has its own clients', async (t) => {
  const { open, sessions } = setUp(t)
  const first = await open()
  assert.equal(await open(), first)
  await assert.rejects(open('ann:wrong'), { status: 401 })
  for (const from of [{ remoteHost: 'away' }, { tls: { peerSubject: 'CN=bob' } }])
    assert.notEqual(await open('ann:right', from), first)
  assert.notEqual(first.clients, sessions.own)
})

test('a permission counts for its operation and topic, until a check finds it gone', async (t) => {
  const { open, state, advance } = setUp(t)
  const session = await open()
  session.check('Read', 'news')
  for (let attempt = 0; attempt < 2; attempt++) {
    assert.throws(() => session.check('Write', 'news'), /needs Write on the topic news/)
    assert.throws(() => session.check('Read', 'pay'), /needs Read on the topic pay/)
  }
  await advance(settings.loginCheckMs)
  state.rights = []
  await advance(settings.loginCheckMs)
  assert.throws(() => session.check('Read', 'news'), { status: 403 })
})

test('a session ends after six checks in a row have failed', async (t) => {
  const { open, state, advance } = setUp(t)
  const session = await open()
  session.lease.hold()
  for (const outcome of '-----+------') {
    session.check('Read', 'news')
    state.isDown = outcome === '-'
    await advance(settings.loginCheckMs)
  }
  assert.throws(() => session.check('Read', 'news'), /cannot be checked/)
})

test('a ticket needs each of its permissions, and outlasts neither its limit nor its token', async (t) => {
  const { open, state, tickets } = setUp(t)
  const session = await open()
  for (const more of [{ read: ['news', 'pay'] }, { write: ['news'] }])
    assert.throws(() => tickets.issue(session, { ...NEWS, ...more }), { status: 403 })
  const { ticket, expiresAt } = tickets.issue(session, { ...NEWS, lifetimeMs: 1e12 })
  assert.equal(expiresAt, settings.ticketMaxMs)
  state.expiresAtMs = 500
  assert.equal(tickets.issue(await open('bob:right'), NEWS).expiresAt, 500)
  const grant = await tickets.redeem(ticket, 'home')
  state.nowMs = expiresAt
  assert.throws(() => grant.check('Read', 'news'), /ticket has expired/)
})

test('an unused ticket ends and makes room, and a wrong one counts as a failed attempt', async (t) => {
  const { open, tickets, attempts, advance } = setUp(t)
  const session = await open()
  const issue = (): string => tickets.issue(session, NEWS).ticket
  const used = await tickets.redeem(issue(), 'home')
  used.lease.hold()
  const unused = issue()
  assert.throws(issue, { status: 429 })
  await advance(settings.ticketIdleMs + 1)
  used.check('Read', 'news')
  await assert.rejects(tickets.redeem(unused, 'home'), { status: 401 })
  assert.deepEqual(attempts, ['home failed'])
  issue()
})

test('the limit for all owners holds, and a place is given back once', () => {
  const counts = new Counts(2, 2)
  const release = counts.take('ann')
  counts.take('bob')
  assert.equal(counts.take('eve'), undefined)
  release?.()
  release?.()
  assert.equal(counts.total, 1)
})
