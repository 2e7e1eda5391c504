import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { test } from 'node:test'
import { SIGNATURE_MS } from '@samsa/http/signatures'
import { startKafka } from '@samsa/testing'
import { testConnect } from '../src/index.ts'
import { sessionSigner } from '../src/rest/session-signer.ts'
import type { Services } from '../src/worker/services.ts'
import { counter } from './plugins.ts'

test('an internal request needs the signature of its body by the session key', async () => {
  await using kafka = await startKafka({ topics: ['numbers'] })
  const properties = { 'config.storage.topic': 'configs' }
  await using connect = await testConnect(kafka, {
    mode: 'distributed',
    plugins: [counter],
    properties,
  })
  await connect.run('c', { 'connector.class': 'Counter', topic: 'numbers', lanes: 'a', last: 1 })
  const stored = (await kafka.records('configs')).findLast(({ key }) => key === 'session-key')
  const sessionKey = Buffer.from(JSON.parse(String(stored?.value)).key, 'base64')
  const signed = (body: string, key = sessionKey, hash = 'SHA256') => ({
    'x-connect-authorization': createHmac(hash, key).update(body).digest('base64'),
    'x-connect-request-signature-algorithm': `Hmac${hash}`,
  })

  for (const [method, path, body] of [
    ['PUT', 'fence', ''],
    ['POST', 'tasks', '[]'],
  ] as const) {
    const fetchStatus = async (headers: Record<string, string>): Promise<number> => {
      const url = `${connect.worker.url}/connectors/c/${path}`
      const json = { 'content-type': 'application/json' }
      return (await fetch(url, { method, body, headers: { ...json, ...headers } })).status
    }
    const valid = signed(body)
    const proof = valid['x-connect-authorization']
    const statuses = {
      unsigned: await fetchStatus({}),
      otherKey: await fetchStatus(signed(body, Buffer.alloc(32))),
      otherBody: await fetchStatus(signed('[{}]')),
      shortened: await fetchStatus({ ...valid, 'x-connect-authorization': proof.slice(0, 8) }),
      weakAlgorithm: await fetchStatus(signed(body, sessionKey, 'SHA1')),
      valid: await fetchStatus(valid),
    }
    assert.deepEqual(statuses, {
      unsigned: 400,
      otherKey: 403,
      otherBody: 403,
      shortened: 403,
      weakAlgorithm: 400,
      valid: 204,
    })
  }
})

test('an assertion is valid with the session key, and briefly with the one before', async () => {
  const createKey = (fill: number) => ({ key: Buffer.alloc(32, fill), createdAtMs: 1000 })
  const configs = { sessionKey: createKey(1), previousSessionKey: createKey(0) }
  let nowMs = 1000
  let catchUp = (): void => {}
  const signer = sessionSigner({
    stores: { configs, log: () => ({ catchUp: async () => catchUp() }) },
    changes: { until: async () => true },
    world: { clock: { nowMs: () => nowMs } },
  } as unknown as Services)
  const proof = await signer.sign('ann')
  assert.equal(await signer.verify('ann', proof), true)
  assert.equal(await signer.verify('root', proof), false)
  const ofRequest = createHmac('sha256', configs.sessionKey.key).update('ann').digest('base64url')
  assert.equal(await signer.verify('ann', ofRequest), false)

  Object.assign(configs, { sessionKey: createKey(2), previousSessionKey: createKey(1) })
  nowMs += SIGNATURE_MS - 1
  assert.equal(await signer.verify('ann', proof), true)
  nowMs++
  assert.equal(await signer.verify('ann', proof), false)

  catchUp = () => void (configs.sessionKey = createKey(1))
  assert.equal(await signer.verify('ann', proof), true, 'a key that was not read yet')
})
