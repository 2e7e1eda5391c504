import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { Kafka } from '@samsa/client'
import type { KafkaConfig } from '@samsa/client'
import { BrokerConfig } from '@samsa/config'
import { createNodeWorld, nodeWeb } from '@samsa/node-runtime'
import { simLogging } from '@samsa/sim'
import { jwtVerify, SignJWT, UnsecuredJWT } from 'jose'
import { startNode } from '../../src/index.ts'

// A node and an identity provider on real sockets: signatures are checked in the thread pool, which
// a simulation does not have.

const dir = mkdtempSync(join(tmpdir(), 'samsa-oauth-'))
const file = (name: string, content: string): string => (
  writeFileSync(join(dir, name), content),
  join(dir, name)
)
const validity = { nowMs: Date.now(), days: 100 }
const ca = await createCa({ subject: 'CN=authority', ...validity })
const server = await issueCertificate(ca, {
  subject: 'CN=server',
  hosts: ['127.0.0.1'],
  ...validity,
})
const jaas = `OAuthBearerLoginModule required ssl.truststore.location="${file('ca.pem', ca.certificate)}";`

const createKey = (kid: string) => ({ kid, ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) })
const [firstKey, nextKey, clientKey] = [createKey('first'), createKey('next'), createKey('client')]
const now = Math.floor(Date.now() / 1000)
const CLAIMS = { sub: 'alice', aud: 'kafka', iss: 'provider', iat: now, exp: now + 3600 }
const signed = (claims: object = {}, { kid, privateKey } = firstKey): Promise<string> =>
  new SignJWT({ ...CLAIMS, ...claims }).setProtectedHeader({ alg: 'ES256', kid }).sign(privateKey)

let published = firstKey
let keysDelayMs = 0
async function provide(form: URLSearchParams): Promise<object> {
  if (form.size === 0) {
    await sleep(keysDelayMs)
    return { keys: [{ ...published.publicKey.export({ format: 'jwk' }), kid: published.kid }] }
  }
  assert.equal(form.get('grant_type'), 'urn:ietf:params:oauth:grant-type:jwt-bearer')
  const { payload } = await jwtVerify(form.get('assertion') ?? '', clientKey.publicKey, {
    requiredClaims: ['exp', 'jti'],
  })
  return { access_token: await signed({ sub: payload.sub }) }
}
const provider = createServer(
  { key: server.key, cert: server.certificate },
  (request, response) => {
    text(request)
      .then(async (body) => response.end(JSON.stringify(await provide(new URLSearchParams(body)))))
      .catch(() => response.writeHead(400).end('{"error":"invalid_grant"}'))
  },
)
await once(provider.listen(0, '127.0.0.1'), 'listening')
const providerUrl = `https://127.0.0.1:${(provider.address() as AddressInfo).port}/`

const properties = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'log.dirs': join(dir, 'data'),
  listeners: 'SASL_SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:SASL_SSL',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
  'inter.broker.listener.name': 'SASL_SSL',
  'ssl.keystore.location': file('server.pem', server.key + server.certificate),
  'ssl.truststore.location': join(dir, 'ca.pem'),
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'sasl.username': 'node',
  'sasl.password': 'a:b',
  'sasl.plain.user.node': 'a:b',
  'listener.name.sasl_ssl.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
  'listener.name.sasl_ssl.oauthbearer.sasl.jaas.config': jaas,
  'sasl.oauthbearer.jwks.endpoint.url': providerUrl,
  'sasl.oauthbearer.expected.audience': 'other, kafka',
  'sasl.oauthbearer.expected.issuer': 'provider',
  'connection.failed.authentication.delay.ms': '0',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:alice',
}
const world = createNodeWorld()
const config = new BrokerConfig(new Map(Object.entries(properties)))
const node = startNode({
  world,
  config,
  logging: simLogging(),
  http: { host: '127.0.0.1', port: 0 },
})
await node.ready
after(async () => {
  provider.close()
  await node.stop()
  await world.close()
  rmSync(dir, { recursive: true })
})

/** Only a super user may do this. */
async function setPasswordOfAlice(settings: KafkaConfig): Promise<void> {
  await using kafka = new Kafka({
    bootstrapServers: `127.0.0.1:${node.port('SASL_SSL')}`,
    ssl: { ca: ca.certificate },
    ...settings,
  })
  const outcomes = await kafka
    .admin()
    .alterUserScramCredentials([{ user: 'alice', mechanism: 'SCRAM-SHA-512', password: 'secret' }])
  outcomes.all()
}
const withToken = (token: string): Promise<void> =>
  setPasswordOfAlice({ sasl: { mechanism: 'OAUTHBEARER', token: () => token } })

test('only a current token of the provider for this audience logs in', async () => {
  await withToken(await signed())
  const invalid = {
    'another audience': await signed({ aud: 'mail' }),
    'another issuer': await signed({ iss: 'other' }),
    expired: await signed({ exp: now - 60 }),
    'no expiry': await signed({ exp: undefined }),
    'no subject': await signed({ sub: undefined }),
    'another key': await signed({}, { ...nextKey, kid: firstKey.kid }),
    'no signature': new UnsecuredJWT(CLAIMS).encode(),
  }
  for (const [what, token] of Object.entries(invalid))
    await assert.rejects(withToken(token), { message: '{"status":"invalid_token"}' }, what)
})

test('a client exchanges a signed assertion for a token, and reports the error of the provider', async () => {
  const settings = ({ privateKey } = clientKey): KafkaConfig => ({
    sasl: { mechanism: 'OAUTHBEARER', tokenEndpointUrl: providerUrl },
    'sasl.jaas.config': jaas,
    'sasl.oauthbearer.jwt.retriever.class':
      'org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever',
    'sasl.oauthbearer.assertion.algorithm': 'ES256',
    'sasl.oauthbearer.assertion.claim.jti.include': true,
    'sasl.oauthbearer.assertion.template.file': file(
      'template.json',
      '{"payload":{"sub":"alice"}}',
    ),
    'sasl.oauthbearer.assertion.private.key.file': file(
      'key.pem',
      privateKey.export({ format: 'pem', type: 'pkcs8' }),
    ),
  })
  await setPasswordOfAlice(settings())
  await assert.rejects(setPasswordOfAlice(settings(nextKey)), /returned 400: invalid_grant/)
})

test('an untrusted certificate fails a client at once', async () => {
  await assert.rejects(setPasswordOfAlice({ ssl: true }), { name: 'SslAuthenticationError' })
})

test('metrics need TLS, authentication and a permission; health needs none', async () => {
  await withToken(await signed())
  const tls = { truststore: { name: 'authority', bytes: Buffer.from(ca.certificate) } }
  const status = async (scheme: string, path: string, authorization = ''): Promise<number> =>
    (
      await nodeWeb.request({
        url: `${scheme}://127.0.0.1:${node.httpPort}${path}`,
        headers: { authorization },
        timeoutMs: 60_000,
        tls,
      })
    ).status
  assert.equal(await status('http', '/health/ready'), 200)
  assert.equal(await status('https', '/health/ready'), 200)
  assert.equal(await status('http', '/metrics', `Basic ${btoa('node:a:b')}`), 403)
  const expected = {
    '': 401,
    [`Basic ${btoa('node:a:b')}`]: 200,
    [`Basic ${btoa('alice:secret')}`]: 200,
    [`Basic ${btoa('alice:wrong')}`]: 401,
    [`Bearer ${await signed()}`]: 200,
    [`Bearer ${await signed({ aud: 'mail' })}`]: 401,
    [`Bearer ${await signed({ sub: 'bob' })}`]: 403,
  }
  for (const [header, code] of Object.entries(expected))
    assert.equal(await status('https', '/metrics', header), code, header)
})

test(
  'a token with a new key makes the node load the keys again',
  { timeout: 60_000 },
  async ({ signal }) => {
    published = nextKey
    const token = await signed({}, nextKey)
    while (!signal.aborted && (await withToken(token).catch(String)) !== undefined)
      await new Promise((resolve) => setTimeout(resolve, 500))
    await assert.rejects(withToken(await signed()), /invalid_token/)
  },
)

test('a token with a new key waits for a provider that is slow', async () => {
  published = createKey('slow')
  keysDelayMs = 1300
  // The node loads the keys at most every 2 seconds.
  await sleep(2000)
  await withToken(await signed({}, published))
})
