import type { SourceTask } from '@samsa/connect'
import type { CaptureContext, Product } from '../capture/database.ts'
import { atHost, hostsOf } from '../capture/hosts.ts'
import { CaptureTask } from '../capture/task.ts'
import { Connection } from './connection.ts'
import { PostgresDatabase } from './database.ts'
import { lsnOf, parsePosition } from './lsn.ts'
import type { PostgresConfig } from './settings.ts'
import { releaseSlot, watchSlot } from './slot.ts'
import { sourceSchema } from './source.ts'

export function startTask(config: PostgresConfig, context: CaptureContext): SourceTask {
  const memory = { wasUnpublished: false }
  const product: Product = {
    name: 'postgresql',
    sourceSchema,
    hosts: hostsOf(config),
    connect: (host, signal) =>
      PostgresDatabase.connect(atHost(config, host), context, memory, signal),
    positionOf: parsePosition,
    hasReached: (position, goal) => lsnOf(position) >= lsnOf(goal),
    skipsKeyEvents: true,
    discardsLog: config['slot.drop.on.stop'],
  }
  const task = new CaptureTask(product, config, context)
  void watchSlot(config, context)
  return {
    poll: () => task.poll(),
    commit: (offsets) => task.commit(offsets),
    async stop() {
      task.stop()
      if (config['slot.drop.on.stop']) await releaseSlot(config, context.log, true)
      else
        context.log.info('The replication slot retains WAL until the task runs again', {
          slot: config['slot.name'],
        })
    },
  }
}

/** Throws unless the user may replicate from this server. */
export async function checkServer(config: PostgresConfig, signal: AbortSignal): Promise<void> {
  const connection = await Connection.open(config, signal, 'replication')
  const [row] = await connection
    .query<{ wal_level: string }>('SHOW wal_level')
    .finally(connection.close)
  if (row?.wal_level !== 'logical')
    throw new Error(
      `PostgreSQL needs wal_level=logical, but has ${row?.wal_level}. Run ALTER SYSTEM SET wal_level = logical, and restart it`,
    )
}
