import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { test } from 'node:test'
import {
  checkCall,
  isSameSecret,
  privateKey,
  publicKey,
  sharedKey,
  signCall,
} from './signatures.ts'

const NOW_MS = 1_000_000
const call = { target: ['node:1', '/pages'], body: '{}' }
const own = privateKey(Buffer.alloc(32, 1))
const schemes = [
  {
    name: 'a shared key',
    signing: sharedKey('secret', 'a'),
    verifying: sharedKey('secret', 'a'),
    wrong: [sharedKey('other', 'a'), sharedKey('secret', 'b'), sharedKey('secret')],
  },
  {
    name: 'a key pair',
    signing: own,
    verifying: publicKey(own.announced),
    wrong: [privateKey(Buffer.alloc(32, 2)).announced, '', 'AAAA'].map(publicKey),
  },
]

for (const { name, signing, verifying, wrong } of schemes)
  test(`${name} signs one call to one receiver for a minute`, () => {
    const signature = signCall(signing, call, NOW_MS)
    assert.deepEqual(
      [-60_001, -60_000, 60_000, 60_001].map((ms) =>
        checkCall(verifying, call, signature, NOW_MS + ms),
      ),
      ['expired', 'valid', 'valid', 'expired'],
    )
    for (const key of wrong) assert.equal(checkCall(key, call, signature, NOW_MS), 'forged')
    const changes = [
      { body: '{ }' },
      { target: ['node:2', '/pages'] },
      { target: ['node:1', '/other'] },
      { target: ['node:1/', 'pages'] },
    ]
    for (const change of changes)
      assert.equal(checkCall(verifying, { ...call, ...change }, signature, NOW_MS), 'forged')
    const [, proof] = signature.split(' ')
    for (const text of [
      `${NOW_MS + 1} ${proof}`,
      `${NOW_MS}`,
      signature.slice(0, -4),
      `${signature}AAAA`,
    ])
      assert.equal(checkCall(verifying, call, text, NOW_MS), 'forged')
    assert.equal(checkCall(verifying, call, signCall(signing, call, NaN), NOW_MS), 'expired')
  })

test('the signed texts are those that other versions expect', () => {
  const hmac = (text: string) => createHmac('sha256', 'k').update(text).digest('base64url')
  assert.equal(signCall(sharedKey('k'), call, 5), `5 ${hmac('["node:1","/pages",5,"{}"]')}`)
  assert.equal(sharedKey('k', 'assertion').sign('claims'), hmac('assertion claims'))
})

test('a part of a secret is not the secret', () => {
  assert.deepEqual(
    ['abc', 'ab', 'abcd', 'abd', ''].filter((given) => isSameSecret(given, 'abc')),
    ['abc'],
  )
})
