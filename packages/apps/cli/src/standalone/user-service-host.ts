import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { unlessAborted } from '@samsa/ports'
import { createWeb } from '../console/web.ts'
import { authenticationMethod } from './authentication-method.ts'
import { passwordMechanism } from './cluster-guard.ts'
import { readServiceFile, serviceClient } from './service-file.ts'
import type { StandaloneOptions } from './service-file.ts'
import { standaloneEndpoint } from './standalone-endpoint.ts'

/** The host of a service that reaches the brokers and the registry with its users' credentials. */
export async function userServiceHost(
  name: 'gateway' | 'sql',
  options: StandaloneOptions,
  interrupted: AbortSignal,
) {
  const [world, logger] = [createNodeWorld(), createLogging({}).logger(`samsa.${name}`)]
  const file = readServiceFile(options.config, options.override)
  const client = await serviceClient(file, options)
  const opening = standaloneEndpoint(name, { world, logger, file, client, port: options.port })
  const host = await unlessAborted(opening, interrupted)
  const { cluster, address } = host

  const hasPasswords = authenticationMethod(file, client, address.scheme === 'https') === 'BASIC'
  const login = hasPasswords
    ? {
        world: cluster.world,
        bootstrapServers: cluster.bootstrapServers,
        mechanisms: [passwordMechanism(file, cluster)],
      }
    : undefined
  const mustEncrypt =
    hasPasswords && client.get('security.protocol')?.trim().toUpperCase() === 'SASL_SSL'
  // The registry could take the service's certificate instead of a client's password.
  const web = createWeb(
    world,
    new Map([...client].filter(([key]) => !hasPasswords || !key.startsWith('ssl.key'))),
  )
  // The client file may have the URL of the registry.
  file.setDefault('schema.registry.url', client.get('schema.registry.url'))
  return { ...host, login, web, mustEncrypt }
}
