import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { ASSERTION_MS, Assertions } from './assertions.ts'

const PEER = 'https://peer:1'
const CALLER = { user: 'ann', host: '192.0.2.1' }
const SECURE = { tls: { version: 'TLSv1.3', cipherSuite: '', peerSubject: undefined, isResumed: false } }

function node(key: string, nowMs = 0): Assertions {
  const { clock, random } = createNodeWorld()
  const sign = async (claims: string) => hash('sha256', key + claims)
  const verify = async (claims: string, proof: string) => proof === (await sign(claims))
  return new Assertions({ random, clock: { ...clock, nowMs: () => nowMs } }, { sign, verify })
}

test('an assertion is valid once, for a minute, for one request to one peer', async () => {
  const headers = await node('key').issue(CALLER, `${PEER}/`, { method: 'PUT', path: '/a?b', body: 'c' })
  const request = { method: 'PUT', url: '/a?b', headers }
  const peer = node('key', ASSERTION_MS)
  await assert.rejects(peer.accept(PEER, request, { tls: undefined }), /only accepted over https/)
  await assert.rejects(node('other').accept(PEER, request, SECURE), /does not come from a node/)
  await assert.rejects(peer.accept('https://peer:2', request, SECURE), /another request or node/)
  for (const change of [{ method: 'DELETE' }, { url: '/a' }])
    await assert.rejects(peer.accept(PEER, { ...request, ...change }, SECURE), /another request/)
  for (const nowMs of [ASSERTION_MS + 1, -ASSERTION_MS - 1])
    await assert.rejects(node('key', nowMs).accept(PEER, request, SECURE), /expired/)

  const { caller, checkBody } = await peer.accept(PEER, request, SECURE)
  assert.deepEqual(caller, CALLER)
  checkBody('c')
  assert.throws(() => checkBody('d'), /another body/)
  await assert.rejects(peer.accept(PEER, request, SECURE), /used before/)
})
