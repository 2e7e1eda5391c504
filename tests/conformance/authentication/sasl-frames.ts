// The states of a SASL connection, in raw frames. Each step is one connection, and prints the
// response to each of its frames.
import { oauthBearerMessage, plainMessage, unsecuredToken } from '@samsa/auth'
import {
  apiByKey,
  apiKeys,
  decodeMessage,
  decodeResponseHeader,
  encodeRequestFrame,
} from '@samsa/protocol'
import type { MessageSchema } from '@samsa/protocol'
import { sleep } from '../../harness/children.ts'
import { freePort } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import { Connection, framed } from '../../harness/wire/connection.ts'
import { SCRAM_USERS, SECURITY } from './site.ts'

type Move = (connection: Connection) => Promise<string>

const SHOWN = ['errorCode', 'errorMessage', 'sessionLifetimeMs', 'principalName']

function sending(
  bytes: Uint8Array,
  show = (frame: Buffer): string => `${frame.length} bytes`,
): Move {
  return async (connection) => {
    connection.write(bytes)
    const reply = await connection.next(60_000)
    return typeof reply === 'string' ? reply : show(reply)
  }
}

function request(name: keyof typeof apiKeys, version: number, body: object = {}): Move {
  const api: { request: MessageSchema; response: MessageSchema } | undefined = apiByKey(
    apiKeys[name],
  )
  if (api === undefined) throw new Error(`no API ${name}`)
  return sending(
    Buffer.concat(
      encodeRequestFrame(api.request, version, { correlationId: 1, clientId: 'c' }, body as never),
    ),
    (frame) =>
      JSON.stringify(
        decodeMessage(
          api.response,
          version,
          frame,
          decodeResponseHeader(api.response, version, frame).end,
        ),
        SHOWN,
      ),
  )
}

const versions = request('ApiVersions', 0)
const work = request('ListGroups', 0)
const handshake = (mechanism: string, version = 1): Move =>
  request('SaslHandshake', version, { mechanism })
const message = (bytes: string | Uint8Array, version = 2): Move =>
  request('SaslAuthenticate', version, { authBytes: Buffer.from(bytes) })
const plain = (user: string, password = 'secret', as = ''): Move[] => [
  handshake('PLAIN'),
  message(plainMessage(user, password, as)),
]
const scram = (...texts: string[]): Move[] => [
  handshake('SCRAM-SHA-256'),
  ...texts.map((text) => message(text)),
]

function bearer(issuedMs: number, as = ''): Move[] {
  const token = unsecuredToken(new Map([['unsecuredLoginStringClaim_sub', 'alice']]), issuedMs)
  return [handshake('OAUTHBEARER'), message(oauthBearerMessage(token, { trace: '1' }, as))]
}

const workloads = (): Record<string, readonly Move[]> => ({
  'a login': [versions, ...plain('alice'), work],
  'a request before the login': [work],
  'ApiVersions twice': [versions, versions],
  'a message without a handshake': [message(plainMessage('alice', 'secret'))],
  'a request after the handshake': [handshake('PLAIN'), work, work],
  'two handshakes': [handshake('PLAIN'), handshake('PLAIN'), work],
  'a mechanism that is not enabled': [handshake('SCRAM-SHA-512'), handshake('PLAIN')],
  'a mechanism in lower case': [handshake('plain')],
  'a wrong password': [...plain('alice', 'wrong'), work],
  'an unknown user': plain('carol'),
  'no user': plain(''),
  'no password': plain('alice', ''),
  'another authorization id': plain('alice', 'secret', 'bob'),
  'too few fields': [handshake('PLAIN'), message('alice')],
  'too many fields': [handshake('PLAIN'), message('a\0b\0c\0d\0e')],
  'an oversized message': [handshake('PLAIN'), message(new Uint8Array(600_000))],
  'version 0 of SaslAuthenticate': [
    handshake('PLAIN'),
    message(plainMessage('alice', 'secret'), 0),
    work,
  ],
  'a bare message': [handshake('PLAIN', 0), sending(framed(plainMessage('alice', 'secret'))), work],
  'a bare message with a wrong password': [
    handshake('PLAIN', 0),
    sending(framed(plainMessage('alice', 'wrong'))),
  ],
  'a message after the login': [...plain('alice'), message(''), work],
  're-authentication': [...plain('alice'), ...plain('alice'), work],
  're-authentication as another user': [...plain('alice'), ...plain('bob'), work],
  're-authentication with a wrong password': [...plain('alice'), ...plain('alice', 'wrong'), work],
  're-authentication with another mechanism': [
    ...plain('alice'),
    ...scram('n,,n=alice,r=abc'),
    work,
  ],
  'SCRAM of an unknown user': scram('n,,n=carol,r=abc'),
  'SCRAM of an unknown token': scram('n,,n=alice,r=abc,tokenauth=true'),
  'SCRAM with channel binding': scram('p=tls-unique,,n=alice,r=abc'),
  'SCRAM with another authorization id': scram('n,a=bob,n=alice,r=abc'),
  'SCRAM with an old nonce': scram('n,,n=alice,r=abc', `c=biws,r=abcdef,p=${'A'.repeat(43)}=`),
  'an expired token': [...bearer(0), message('\u0001'), work],
  'a token with another authorization id': bearer(Date.now(), 'bob'),
  'no token': [handshake('OAUTHBEARER'), message('n,,\u0001\u0001')],
  'an expired session': [...bearer(Date.now()), () => sleep(1500).then(() => 'waited'), work],
  'delegation tokens without a key': [
    ...plain('alice'),
    request('CreateDelegationToken', 3),
    request('RenewDelegationToken', 2),
    request('DescribeDelegationToken', 3),
  ],
})

export const saslFrames: Suite = {
  name: 'sasl-frames',
  title:
    'requests before, during and after SASL authentication, wrong messages of each mechanism, re-authentication',
  ownNode: true,
  smoke: true,
  light: true,
  async run({ node, log }) {
    const port = await freePort()
    const listeners = `PLAINTEXT://${node.bootstrap},CONTROLLER://${node.controllerAddress},LOGIN://127.0.0.1:${port}`
    node.configure({
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map':
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT',
      'listener.name.login.sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
      'listener.name.login.plain.sasl.jaas.config': `${SECURITY}.plain.PlainLoginModule required user_alice=secret user_bob=secret;`,
      'listener.name.login.scram-sha-256.sasl.jaas.config': `${SECURITY}.scram.ScramLoginModule required;`,
      'listener.name.login.oauthbearer.sasl.jaas.config': `${SECURITY}.oauthbearer.OAuthBearerLoginModule required;`,
      'listener.name.login.oauthbearer.connections.max.reauth.ms': '500',
      'connections.max.reauth.ms': '600000',
    })
    await node.format(['--standalone', ...SCRAM_USERS])
    await node.start()
    for (const [name, moves] of Object.entries(workloads())) {
      await log.step(name, async () => {
        const connection = await Connection.open(port)
        const lines: string[] = []
        for (const move of moves) lines.push(await move(connection))
        connection.end()
        return lines.join('\n')
      })
    }
  },
}
