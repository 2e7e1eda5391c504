import type { SourceTask } from '@samsa/connect'
import type { CaptureContext, Product } from '../capture/database.ts'
import { atHost, hostsOf } from '../capture/hosts.ts'
import { CaptureTask } from '../capture/task.ts'
import { Connection } from './connection.ts'
import type { Lifetime } from './connection.ts'
import { PostgresDatabase } from './database.ts'
import type { TaskMemory } from './database.ts'
import { lsnOf, parsePosition } from './lsn.ts'
import { probeOf } from './probe.ts'
import { Servers, slotServer } from './servers.ts'
import type { PostgresConfig } from './settings.ts'
import { releaseSlot } from './slot.ts'
import { watchSlot } from './slot-watcher.ts'
import { sourceSchema } from './source.ts'

export function startTask(config: PostgresConfig, context: CaptureContext): SourceTask {
  const memory: TaskMemory = {
    wasUnpublished: false,
    newestTimeline: 0,
    surveyed: Promise.withResolvers(),
    replacedPublications: new Set(),
    backends: new Map(),
  }
  const product: Product = {
    name: 'postgresql',
    sourceSchema,
    hosts: hostsOf(config),
    connect: (host, signal) => PostgresDatabase.connect(config, host, context, memory, signal),
    probe: (host) => Connection.open(atHost(config, host), context).then(probeOf),
    positionOf: parsePosition,
    hasReached: (position, goal) => lsnOf(position) >= lsnOf(goal),
    markOf: lsnOf,
    skipsKeyEvents: true,
    discardsLog: config['slot.drop.on.stop'],
  }
  const task = new CaptureTask(product, config, context)
  task.watch()
  void watchSlot(config, context, memory)
  return {
    poll: () => task.poll(),
    acknowledge: (offsets) => task.acknowledge(offsets),
    commit: (offsets) => task.commit(offsets),
    async stop() {
      task.stop()
      if (config['slot.drop.on.stop']) await releaseSlot(config, context, true)
      else
        context.log.info('The replication slot retains WAL until the task runs again', {
          slot: config['slot.name'],
        })
    },
  }
}

/** Throws unless the user may replicate from the server, or from the primary of several. */
export async function checkServer(config: PostgresConfig, lifetime: Lifetime): Promise<void> {
  const survey = await new Servers(config, lifetime).survey()
  // During a failover there are only standbys, and the task waits.
  const primary = survey.reached.find(({ timeline }) => timeline !== null)
  const server = primary ?? survey.reached[0] ?? slotServer(survey)
  const connection = await server.connection.another('replication')
  const [row] = await connection
    .query<{ wal_level: string }>('SHOW wal_level')
    .finally(connection.close)
  if (row?.wal_level !== 'logical')
    throw new Error(
      `PostgreSQL needs wal_level=logical, but has ${row?.wal_level}. Run ALTER SYSTEM SET wal_level = logical, and restart it`,
    )
}
