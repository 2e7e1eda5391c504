#!/usr/bin/env node
// A node for tests that set `principal.builder.class`. It authenticates and authorizes as usual, but the Java class of the test, which runs in the
// test's JVM (PrincipalService.java), names the principal of each connection. Arguments: the properties file and the port of that service.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { parsePrincipal } from '@samsa/auth'
import { startNode } from '@samsa/broker'
import { loadBrokerConfig } from '@samsa/config'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { apiKeys } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import type { ServerConnection } from '@samsa/wire'

const [file = '', servicePort] = process.argv.slice(2)
const readFile = (path: string): string => readFileSync(path, 'utf8')
const { config, problems, properties } = loadBrokerConfig({ propertiesText: readFile(file), environment: process.env, readFile })
if (config === undefined) throw new Error(problems.join('\n'))

const BEFORE_LOGIN: ReadonlySet<number> = new Set([apiKeys.ApiVersions, apiKeys.SaslHandshake, apiKeys.SaslAuthenticate])
const built = new WeakSet<object>()

async function buildPrincipal({ session, connection }: ServerConnection): Promise<void> {
  const facts = [session.listenerName, session.securityProtocol, session.principal.name, connection.tls?.peerSubject ?? '']
  const principal = await text(connect(Number(servicePort), '127.0.0.1').end(facts.join('\n')))
  session.principal = present(parsePrincipal(principal), 'the principal')
  built.add(session.principal)
}

const node = startNode({
  world: createNodeWorld(),
  config,
  logging: createLogging({}),
  http: { host: '127.0.0.1', port: Number(properties.get('http.listener')?.split(':')[1]) },
  onFatal: () => process.exit(1),
  hooks: {
    receive(connection, request, serve) {
      if (BEFORE_LOGIN.has(request.apiKey) || built.has(connection.session.principal)) return serve(request)
      const kept = { ...request, frame: Buffer.from(request.frame) }
      buildPrincipal(connection).then(
        () => serve(kept),
        (error: unknown) => connection.close(`no principal: ${String(error)}`),
      )
    },
  },
})
await Promise.all([node.ready, once(process, 'SIGTERM').then(() => node.stop())])
process.exit(0)
