import { createLogging, createNodeWorld, runWithin } from '@samsa/node-runtime'
import { unlessAborted } from '@samsa/ports'
import type { Logger, World } from '@samsa/ports'
import { startRegistry } from '@samsa/registry'
import type { RegistryServer } from '@samsa/registry'
import { clientProperties } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { standaloneEndpoint } from '../services/standalone-endpoint.ts'
import { isInUse, takenPort } from '../start/ports.ts'
import type { Terminal } from '../terminal.ts'
import { RegistryFile } from './registry-file.ts'

export interface StandaloneOptions extends ConnectionOptions {
  readonly port?: number
  readonly config?: string
  readonly override: readonly string[]
}

/** `samsa registry`: runs a node until SIGTERM or Ctrl-C. */
export async function registryCommand({ interrupted }: Terminal, options: StandaloneOptions): Promise<void> {
  const logger = createLogging({}).logger('samsa.registry')
  await using registry = await unlessAborted(startStandalone(createNodeWorld(), logger, options), interrupted)
  logger.info('The schema registry is ready', { url: registry.url })
  const failure = await unlessAborted(registry.failed, interrupted).catch(() => undefined)
  if (failure !== undefined) throw failure
}

async function startStandalone(world: World, logger: Logger, options: StandaloneOptions): Promise<RegistryServer> {
  const file = new RegistryFile(options.config, options.override)
  const settings = file.settings()
  const client = await clientOf(file, options)
  const { bindHost, ...endpoint } = await standaloneEndpoint('registry', { world, logger, file, client, port: options.port })
  for (const key of file.unread) logger.warn('A configuration has no effect', { key })
  return await startRegistry({ ...settings, ...endpoint, logger, runWithin }, bindHost).catch((error: unknown) => {
    throw isInUse(error) ? takenPort(endpoint.address.port, 'samsa registry --port N') : error
  })
}

async function clientOf(file: RegistryFile, options: ConnectionOptions): Promise<Map<string, string>> {
  const inFile = file.clientProperties()
  const bootstrapServer = options.bootstrapServer ?? inFile['bootstrap.servers']?.replaceAll(/\w+:\/\//g, '')
  return new Map(Object.entries({ 'client.id': 'samsa-registry', ...inFile, ...(await clientProperties({ ...options, bootstrapServer })) }))
}
