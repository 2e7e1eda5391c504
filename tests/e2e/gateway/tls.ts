import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { mustRun, run } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'
import { allow } from './site.ts'

/** Each has a self-signed certificate. */
const NAMES = ['node', 'alice', 'bob', 'stranger']

export const gatewayTls: Suite = {
  name: 'gateway-tls',
  title:
    'over HTTPS with client certificates, the gateway of a node lends a client none of its own permissions',
  ownNode: true,
  async run({ target, log }) {
    await using running = new AsyncDisposableStack()
    const node = running.adopt(await BrokerNode.prepare(target), (started) => started.kill())
    const path = (name: string): string => join(node.dir, name)
    for (const name of NAMES) {
      const key = [
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:P-256',
        '-nodes',
        '-keyout',
        path(`${name}.key`),
      ]
      await mustRun('openssl', [
        'req',
        '-x509',
        ...key,
        '-subj',
        `/CN=${name}`,
        '-addext',
        'subjectAltName=IP:127.0.0.1',
        '-out',
        path(`${name}.crt`),
      ])
    }
    const concatenate = (to: string, ...names: string[]): void =>
      writeFileSync(path(to), names.map((name) => readFileSync(path(name))).join(''))
    concatenate('node.pem', 'node.key', 'node.crt')
    concatenate('trusted.pem', 'node.crt', 'alice.crt', 'bob.crt')
    const port = await freePort()
    const listeners = `PLAINTEXT://${node.bootstrap},SSL://127.0.0.1:${await freePort()},CONTROLLER://${node.controllerAddress}`
    node.configure({
      listeners,
      'advertised.listeners': listeners,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': path('node.pem'),
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': path('trusted.pem'),
      'ssl.client.auth': 'required',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'http.security.listener.name': 'SSL',
      'gateway.listener': String(port),
      // A write without a format asks it for the topic's subject, which the node may not read.
      'registry.listener': String(await freePort()),
    })
    await node.format()
    await node.start()
    const admin = running.use(running.use(new Kafka({ bootstrapServers: node.bootstrap })).admin())
    await admin.createTopics([{ name: 'news' }])
    await admin.createAcls([allow('CN=alice', 'READ', 'news'), allow('CN=alice', 'WRITE', 'news')])

    const url = `https://127.0.0.1:${port}`
    const curl = async (name: string, route: string, ...args: string[]): Promise<string> => {
      const tls = [
        '--cacert',
        path('node.crt'),
        '--cert',
        path(`${name}.crt`),
        '--key',
        path(`${name}.key`),
      ]
      return (
        await run('curl', ['-sN', ...tls, url + route, ...args], {
          stopAt: /"value"/,
          timeoutMs: 30_000,
        })
      ).stdout
    }
    const write = (name: string): Promise<string> =>
      curl(name, '/topics/news/records', '-d', '{"value":"tea"}')
    const read = (name: string): Promise<string> => curl(name, '/topics/news/events?from=earliest')
    await eventually('alice can write', async () => {
      const response = await write('alice')
      return response.includes('offset') ? undefined : `${response}\n${node.output().slice(-500)}`
    })
    log.check('alice reads', (await read('alice')).includes('"value":"tea"'))
    for (const response of [await read('bob'), await write('bob')])
      log.check('bob is denied', /403.*CN=bob/.test(response), response)
    log.equal('an unknown certificate', await read('stranger'), '')

    const [ca, cert, key] = ['node.crt', 'alice.crt', 'alice.key'].map((name) =>
      readFileSync(path(name)),
    )
    const { WebSocket } = await import('ws')
    const socket = new WebSocket(`${url}/ws`, { ca, cert, key })
    socket.on('open', () => socket.send('{"type":"produce","topic":"news","value":"milk"}'))
    const reply = String(
      await new Promise((resolve) => socket.on('message', resolve).on('error', resolve)),
    )
    socket.terminate()
    log.check('a WebSocket over TLS', reply.includes('produced'), reply)
  },
}
