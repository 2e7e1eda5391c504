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
  const product: Product = {
    name: config.flavor,
    sourceSchema: sourceSchemas[config.flavor],
    hosts: hostsOf(config),
    connect: (host, signal) => BinlogDatabase.connect(atHost(config, host), context, signal),
    probe: (host) =>
      Connection.open(atHost(config, host), context.signal, context.world.clock).then(probeOf),
    positionOf: parsePosition,
    hasReached,
    skipsKeyEvents: false,
  }
  const task = new CaptureTask(product, config, context)
  task.watch()
  return task
}

/** Throws unless the user can authenticate and the server writes a suitable binlog. */
export async function checkServer(
  config: BinlogConfig,
  { signal, world }: PluginContext,
): Promise<void> {
  const connection = await Connection.open(config, signal, world.clock)
  await inspectServer(connection).finally(connection.close)
}
