import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refuse, statusOf } from '../server/failure.ts'
import { LoginLimits } from './login-limits.ts'

function limited() {
  const time = { ms: 0 }
  const limits = new LoginLimits({ nowMs: () => time.ms, monotonicMs: () => time.ms, after: () => assert.fail() })
  /** The status for a login whose check ends with `status`. */
  const logIn = (user: string, host: string, status = 401): Promise<number> =>
    limits.attempt(user, host, async () => (status === 200 ? status : refuse(status, 'refused'))).catch(statusOf)
  const checked = async (count: number, each: (n: number) => Promise<number>): Promise<number> =>
    (await Promise.all(Array.from({ length: count }, (_, n) => each(n)))).filter((status) => status !== 429).length
  return { time, logIn, checked }
}

test('a host has five guesses for a user, also in parallel and in other spellings, and then one a minute', async () => {
  const { time, logIn, checked } = limited()
  assert.equal(await checked(9, (n) => logIn(['ada', 'ADA', ' ａda'][n % 3] ?? '', 'a')), 5)
  assert.deepEqual([await logIn('ada', 'a', 200), await logIn('ada', 'b', 200), await logIn('bob', 'a', 200)], [429, 200, 200])
  time.ms += 60_000
  assert.equal(await checked(9, () => logIn('ada', 'a')), 1)
})

test('many hosts or many names do not get around the limits, and do not lock out a person at their usual host', async () => {
  const { logIn, checked } = limited()
  await logIn('ada', 'home', 200)
  assert.equal(await checked(99, (n) => logIn('ada', `host-${n}`)), 20)
  assert.equal(await checked(99, (n) => logIn(`user-${n}`, 'home')), 50)
  assert.equal(await logIn('ada', 'home', 200), 200)
})

test('successes and a cluster that does not answer do not count', async () => {
  const { logIn } = limited()
  for (let n = 0; n < 60; n++) assert.deepEqual([await logIn('ada', 'a', 503), await logIn('bob', 'a', 200)], [503, 200])
})
