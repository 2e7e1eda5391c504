import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

export const TOKEN_LIFETIME_MS = 10_000

/** The listener SASL_PLAINTEXT takes unsigned tokens, and ends each session with its token. */
export const OAUTH_BROKER = {
  listeners: { SASL_PLAINTEXT: 0 },
  config: {
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
      'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    'connections.max.reauth.ms': 3_600_000,
  },
}

/** A token endpoint of OAuth 2, which responds with 503 while `isDown` is set. */
export async function startTokenProvider() {
  const server = createServer((_request, response) => {
    if (provider.isDown) return void response.writeHead(503).end()
    const claims = { sub: 'delivery', exp: Math.floor((Date.now() + TOKEN_LIFETIME_MS) / 1000) }
    const token = `${encode({ alg: 'none' })}.${encode(claims)}.`
    response
      .setHeader('content-type', 'application/json')
      .end(JSON.stringify({ access_token: token }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const provider = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`,
    isDown: false,
    close: () => server.close().closeAllConnections(),
  }
  return provider
}

function encode(part: object): string {
  return Buffer.from(JSON.stringify(part)).toString('base64url')
}
