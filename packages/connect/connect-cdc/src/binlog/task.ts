import { RetriableError } from '@samsa/connect'
import type { PluginContext, SourceTask } from '@samsa/connect'
import type { CaptureContext, Product } from '../capture/database.ts'
import { atHost, hostsOf } from '../capture/hosts.ts'
import { CaptureTask } from '../capture/task.ts'
import { Connection } from './connection.ts'
import { BinlogDatabase } from './database.ts'
import { hasReached, parsePosition } from './position.ts'
import { probeOf } from './probe.ts'
import { inspectServer } from './server.ts'
import type { BinlogConfig } from './settings.ts'
import { sourceSchemas } from './source.ts'

export function startTask(config: BinlogConfig, context: CaptureContext): SourceTask {
  const hosts = hostsOf(config)
  const product: Product = {
    name: config.flavor,
    sourceSchema: sourceSchemas[config.flavor],
    probe: (host) =>
      Connection.open(atHost(config, host), context.signal, context.world.clock).then(probeOf),
    hosts,
    connect: (host, signal) =>
      BinlogDatabase.connect(atHost(config, host), context, signal, hosts.length > 1),
    positionOf: parsePosition,
    hasReached,
    skipsKeyEvents: false,
  }
  const task = new CaptureTask(product, config, context)
  task.watch()
  return task
}

/**
 * Throws unless the user can authenticate and the servers write a suitable binlog. Of several hosts,
 * some may be away.
 */
export async function checkServer(
  config: BinlogConfig,
  { signal, world }: PluginContext,
): Promise<void> {
  const results = await Promise.allSettled(
    hostsOf(config).map(async (host) => {
      const connection = await Connection.open(atHost(config, host), signal, world.clock)
      await inspectServer(connection).finally(connection.close)
    }),
  )
  const errors: unknown[] = results.flatMap((result) =>
    result.status === 'rejected' ? result.reason : [],
  )
  const lasting = errors.find((error) => !(error instanceof RetriableError))
  if (lasting || errors.length === results.length) throw lasting ?? errors[0]
}
