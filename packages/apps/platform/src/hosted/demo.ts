import { addressText, messageOf } from '@samsa/stdx'
import { runConnectors } from '../demo/connectors.ts'
import { createQueries } from '../demo/queries.ts'
import { runShop } from '../demo/shop.ts'
import type { HostedService, ServiceContext } from './service.ts'

export async function start({
  info: { forClients, addresses },
  logger,
}: ServiceContext): Promise<HostedService> {
  if (addresses.registry === undefined)
    throw new Error('It needs the schema registry, which is not served')
  await using starting = new AsyncDisposableStack()
  const { promise: failed, resolve: fail } = Promise.withResolvers<unknown>()
  const demo = {
    bootstrapServers: addressText(forClients),
    registryUrl: addresses.registry.url,
    running: starting,
    logger,
    fail,
  }
  await runShop(demo)
  if (addresses.connect !== undefined)
    await runConnectors(demo, addresses.connect.url).catch((error: unknown) =>
      logger.warn('The demo lacks a connector', { reason: messageOf(error) }),
    )
  if (addresses.sql !== undefined)
    await createQueries(addresses.sql.url).catch((error: unknown) =>
      logger.warn('The demo lacks its SQL query', { reason: messageOf(error) }),
    )
  const running = starting.move()
  return { failed, close: () => running.disposeAsync() }
}
