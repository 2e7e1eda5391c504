import { tlsSettingsOf } from '@samsa/auth'
import { worldWithTls } from '@samsa/client'
import type { ConsoleCluster } from '@samsa/console'
import type { World } from '@samsa/ports'
import { addressText, present } from '@samsa/stdx'
import type { NodeFacts } from '../node-facts.ts'

/** The connections of visitors trust what the node trusts. With SASL the login decides who they are, not the certificate. */
export function asVisitor(world: World, { forClients }: NodeFacts): Pick<ConsoleCluster, 'login' | 'web'> {
  const { protocol, mechanisms, ssl } = forClients
  const login = protocol.startsWith('SASL') ? { world, bootstrapServers: addressText(forClients), mechanisms } : undefined
  if (!protocol.endsWith('SSL')) return { login }
  const web = present(world.web, 'Node has the Web port')
  return {
    login: login && { ...login, world: worldWithTls(world, { ...ssl, ssl: true }) },
    web: {
      request: (request) => web.request(request.url.startsWith('https:') ? { ...request, tls: tlsSettingsOf(ssl, world.disk) } : request),
    },
  }
}
