import assert from 'node:assert/strict'
import { test } from 'node:test'
import { digests } from '@samsa/wire'
import { kerberosUserNames } from './kerberos-names.ts'
import { oauthBearerMessage, OAuthBearerServer } from './oauth-bearer.ts'
import { plainMessage, plainServer } from './plain.ts'
import { textOf } from './sasl-server.ts'
import { ScramClient } from './scram-client.ts'
import { ScramServer } from './scram-server.ts'
import { scramKeys } from './scram.ts'
import { unsecuredToken, validateUnsecuredToken } from './unsecured-token.ts'

// The test vector of RFC 7677, section 3.
const CLIENT_NONCE = 'rOprNGfwEbeRWgbNEkqO'
const SERVER_NONCE = '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
const SALT = 'W22ZaJ0SNY7soEsUEjb6gQ=='
const clientFirst = `n,,n=user,r=${CLIENT_NONCE}`
const serverFirst = `r=${CLIENT_NONCE}${SERVER_NONCE},s=${SALT},i=4096`
const clientFinal = `c=biws,r=${CLIENT_NONCE}${SERVER_NONCE},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`
const SERVER_FINAL = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='

function serverResponses(nonce: string, ...messages: string[]): string[] {
  const salt = Buffer.from(SALT, 'base64')
  const verifier = {
    salt,
    iterations: 4096,
    ...scramKeys(digests, 'sha256', digests.pbkdf2('sha256', Buffer.from('pencil'), salt, 4096)),
  }
  const server = new ScramServer({
    digests,
    algorithm: 'sha256',
    nonce,
    accountOf: (user) => ({ verifier, identity: { user } }),
  })
  return messages.map((message) => textOf(server.step(Buffer.from(message)).challenge))
}

function clientMessages(...responses: string[]): string[] {
  const messages = new ScramClient({
    digests,
    algorithm: 'sha256',
    username: 'user',
    password: 'pencil',
    isToken: false,
  }).messages(CLIENT_NONCE)
  return ['', ...responses].map((response) =>
    String(messages.next(Buffer.from(response)).value ?? 'done'),
  )
}

test('both sides of SCRAM send the messages of RFC 7677', () => {
  assert.deepEqual(serverResponses(SERVER_NONCE, clientFirst, clientFinal), [
    serverFirst,
    SERVER_FINAL,
  ])
  assert.deepEqual(clientMessages(serverFirst, SERVER_FINAL), [clientFirst, clientFinal, 'done'])
})

test('a SCRAM server rejects messages of another authentication, and malformed ones', () => {
  assert.throws(() => serverResponses('new', clientFirst, clientFinal), /wrong nonce/)
  assert.throws(
    () => serverResponses('new', clientFirst, clientFinal.replace(SERVER_NONCE, 'new')),
    /wrong password/,
  )
  assert.throws(() => serverResponses('new', clientFinal), /malformed/)
  assert.throws(() => serverResponses('new', clientFirst, clientFirst), /malformed/)
  assert.throws(() => serverResponses('new', 'n,a=admin,n=user,r=x'), /authorization id/)
  assert.throws(() => serverResponses('new', clientFirst + 'x'.repeat(5000)), /too long/)
})

test('a SCRAM client rejects a server that does not know the password, or asks for too few iterations', () => {
  assert.throws(() => clientMessages(serverFirst, SERVER_FINAL.replace('6', '7')), /signature/)
  assert.throws(() => clientMessages(serverFirst, ''), /signature/)
  assert.throws(() => clientMessages(serverFirst.replace('i=4096', 'i=1')), /1 iterations/)
  assert.throws(() => clientMessages(serverFirst.replace(CLIENT_NONCE, 'x')), /nonce/)
})

test('PLAIN gives an unknown user and a wrong password the same error', () => {
  const server = plainServer(digests, (user) => (user === 'alice' ? 'secret' : undefined))
  assert.partialDeepStrictEqual(server.step(plainMessage('alice', 'secret', 'alice')), {
    identity: { user: 'alice' },
  })
  for (const user of ['alice', 'bob'])
    assert.throws(() => server.step(plainMessage(user, 'x')), {
      clientMessage: /Invalid username or password/,
    })
  assert.throws(() => server.step(plainMessage('bob', '')), /password not specified/)
  assert.throws(() => server.step(plainMessage('alice', 'secret', 'bob')), /authorization id/)
})

test('OAUTHBEARER with unsecured tokens checks expiry, scope and authorization id', async () => {
  const options = new Map([['unsecuredValidatorRequiredScope', 'read']])
  const server = new OAuthBearerServer(async (token) =>
    validateUnsecuredToken(token, options, 3_600_000),
  )
  const token = (scopes: string, nowMs: number): string =>
    unsecuredToken(
      new Map(
        Object.entries({
          unsecuredLoginStringClaim_sub: 'alice',
          unsecuredLoginListClaim_scope: scopes,
        }),
      ),
      nowMs,
    )
  const valid = token('|write|read', 1000)
  assert.partialDeepStrictEqual(await server.step(oauthBearerMessage(valid, { a: 'b' })), {
    identity: { user: 'alice', expiresAtMs: 3_601_000 },
  })
  assert.match(
    textOf((await server.step(oauthBearerMessage(token('|read', 0)))).challenge),
    /invalid_token/,
  )
  assert.match(
    textOf((await server.step(oauthBearerMessage(token('|write', 1000)))).challenge),
    /insufficient_scope/,
  )
  await assert.rejects(server.step(oauthBearerMessage(valid, {}, 'bob')), /another user/)
  assert.throws(() => server.step(oauthBearerMessage('x'.repeat(70_000))), /too long/)
  assert.throws(() => oauthBearerMessage(valid, { auth: 'x' }), /extension auth is invalid/)
})

test('the first Kerberos rule that applies names the user', () => {
  const userOf = kerberosUserNames(
    [
      'RULE:[1:$1@$0](.*@PARTNER)s/@.*//L',
      'RULE:[2:$1.$2](app\\..*)s/\\./_/g',
      'RULE:[1:$1@$0](x.*)',
      'DEFAULT',
    ],
    'HOME',
  )
  const expected = {
    'Ann@PARTNER': 'ann',
    'app/a.b@ANY': 'app_a_b',
    'kafka/host@HOME': 'kafka',
    'ann@PARTNER2': undefined,
    'x@HOME': undefined,
  }
  for (const [principal, user] of Object.entries(expected))
    assert.equal(userOf(principal), user, principal)
  for (const rule of ['default', 'RULE:[1:$2]'])
    assert.throws(() => kerberosUserNames([rule], 'HOME'), /expected DEFAULT or RULE/)
  assert.throws(() => kerberosUserNames(['RULE:[1:$1]([)'], 'HOME'), /Unclosed character class/)
})

test("Kerberos rules have Java's syntax, and one with a missing group names no user", () => {
  const userOf = (rule: string) => kerberosUserNames([rule, 'DEFAULT'], 'HOME')('a1b2@HOME')
  assert.equal(userOf('RULE:[1:$1](\\p{Alnum}++)s/\\p{Digit}//'), 'ab2')
  assert.equal(userOf('RULE:[1:$1](.*)s/.+/$3/'), undefined)
})
