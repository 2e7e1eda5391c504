import assert from 'node:assert/strict'
import { test } from 'node:test'
import { OAuthSession, requestToken } from './oauth.ts'

test('the secret is in one place, with the encoding that is asked for', async () => {
  for (const [sentIn, authorization, rest] of [
    ['header', `Basic ${btoa('a%3A:b%26')}`, ''],
    ['unencoded-header', `Basic ${btoa('a::b&')}`, ''],
    ['form', undefined, '&client_id=a%3A&client_secret=b%26'],
  ] as const) {
    const request = { client: { id: 'a:', secret: 'b&', sentIn }, scope: 's' }
    const token = await requestToken({ nowMs: () => 5 }, request, async ({ headers, body }) => {
      assert.equal(headers['authorization'], authorization)
      assert.equal(body, `grant_type=client_credentials&scope=s${rest}`)
      return { access_token: 't', expires_in: '2' }
    })
    assert.deepEqual(token, { value: 't', expiresAtMs: 2005 })
  }
})

test('requests share a token until it is old or rejected, and no failure is kept', async () => {
  let nowMs = 0
  let issued = 0
  const session = new OAuthSession({ nowMs: () => nowMs }, {}, async () =>
    ++issued === 1 ? {} : { access_token: String(issued), expires_in: 1 },
  )
  const used = async (status = 200, delay?: Promise<unknown>): Promise<string> => {
    const seen: string[] = []
    await session.authorize(async (authorization) => {
      seen.push(authorization)
      await delay
      return { status }
    })
    return seen.join()
  }
  await assert.rejects(used(), /has no access_token/)
  assert.deepEqual(await Promise.all([used(), used()]), ['Bearer 2', 'Bearer 2'])
  nowMs = 799
  assert.equal(await used(403), 'Bearer 2')
  nowMs = 800
  assert.equal(await used(), 'Bearer 3')
  // The later rejection does not discard the new token.
  assert.equal(await used(401, used(401)), 'Bearer 3,Bearer 4')
  assert.equal(await used(419), 'Bearer 4,Bearer 5')
})
