import { loadTlsSettings } from '@samsa/auth'
import { sslConfigOf } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { SERVICES } from '@samsa/platform/setup'
import { SchemaRegistryClient } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'
import { clientProperties } from '../connection.ts'
import { inheritedCredentials, usesTls } from '../http-credentials.ts'

export interface SchemasOptions {
  readonly registry?: string | undefined
  readonly commandConfig?: string | undefined
  readonly output?: string
}

/**
 * A client with the certificates and the password of the client file. A password in the URL has
 * priority.
 */
export async function registryClient(
  options: SchemasOptions,
  maxRetries?: number,
): Promise<SchemaRegistryClient> {
  const file = new Map(Object.entries(await clientProperties(options)))
  const world = createNodeWorld()
  const url =
    options.registry ??
    file.get('schema.registry.url') ??
    `${usesTls(file) ? 'https' : 'http'}://127.0.0.1:${SERVICES.registry.port}`
  try {
    const tls = loadTlsSettings(sslConfigOf(file), world.disk)
    return new SchemaRegistryClient({
      url,
      world,
      maxRetries,
      basicAuth: inheritedCredentials(file, url, world),
      bearerToken: file.get('bearer.auth.token'),
      tls: /https:/i.test(url) ? tls : undefined,
    })
  } catch (error) {
    throw new CommandError(messageOf(error))
  }
}
