import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { Assertions } from './assertions.ts'
import { SIGNATURE_MS } from './signatures.ts'

const PEER = 'https://peer:1'
const CALLER = { user: 'ann', host: '192.0.2.1' }
const SECURE = {
  remoteHost: '192.0.2.2',
  tls: { version: 'TLSv1.3', cipherSuite: '', peerSubject: undefined, isResumed: false },
}

function node(key: string, nowMs = 0): Assertions {
  const { clock, random } = createNodeWorld()
  const sign = async (claims: string) => hash('sha256', key + claims)
  const verify = async (claims: string, proof: string) => proof === (await sign(claims))
  return new Assertions(
    { random, clock: { ...clock, nowMs: () => nowMs, monotonicMs: () => 0 } },
    { sign, verify },
  )
}

test('an assertion is valid once, for a minute, for one request to one peer', async () => {
  const headers = await node('key').issue(CALLER, `${PEER}/`, {
    method: 'PUT',
    path: '/a?b',
    body: 'c',
  })
  const request = { method: 'PUT', url: '/a?b', headers }
  const peer = node('key', SIGNATURE_MS)
  await assert.rejects(
    peer.accept(PEER, request, { ...SECURE, tls: undefined }),
    /only accepted over https/,
  )
  await assert.rejects(node('other').accept(PEER, request, SECURE), /does not come from a node/)
  await assert.rejects(peer.accept('https://peer:2', request, SECURE), /another request or node/)
  for (const change of [{ method: 'DELETE' }, { url: '/a' }])
    await assert.rejects(peer.accept(PEER, { ...request, ...change }, SECURE), /another request/)
  for (const nowMs of [SIGNATURE_MS + 1, -SIGNATURE_MS - 1])
    await assert.rejects(node('key', nowMs).accept(PEER, request, SECURE), /expired/)

  const { caller, checkBody } = await peer.accept(PEER, request, SECURE)
  assert.deepEqual(caller, CALLER)
  checkBody('c')
  assert.throws(() => checkBody('d'), /another body/)
  // Accepting the next one forgets those that have expired, and no others.
  const next = await node('key').issue(CALLER, PEER, { method: 'PUT', path: '/a?b', body: 'c' })
  await peer.accept(PEER, { ...request, headers: next }, SECURE)
  await assert.rejects(peer.accept(PEER, request, SECURE), /used before/)
})

test('invalid proofs are limited for each address, and valid ones are not', async () => {
  const peer = node('key')
  const send = async (key: string, remoteHost: string) => {
    const headers = await node(key).issue(CALLER, PEER, { method: 'PUT', path: '/', body: '' })
    return await peer.accept(PEER, { method: 'PUT', url: '/', headers }, { ...SECURE, remoteHost })
  }
  for (let attempt = 0; attempt < 20; attempt++)
    await assert.rejects(send('other', '192.0.2.3'), /does not come from a node/)
  await assert.rejects(send('other', '192.0.2.3'), { status: 429 })
  await Promise.all(Array.from({ length: 30 }, () => send('key', '192.0.2.4')))
})
