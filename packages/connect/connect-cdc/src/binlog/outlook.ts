// What `samsa doctor` says about a failover, before it happens.
import type { FailoverOutlook, PluginContext } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import { atHost, formatHost, hostsOf } from '../capture/hosts.ts'
import { Connection } from './connection.ts'
import { inspectServer, readRole, readVariables } from './server.ts'
import type { BinlogConfig } from './settings.ts'

type Risk = FailoverOutlook['risks'][number]

const MIN_RETENTION_SECONDS = 86_400

interface Examined extends FailoverOutlook {
  readonly isPrimary?: boolean
}

async function examine(connection: Connection, name: string): Promise<Examined> {
  const server = await inspectServer(connection)
  const role = await readRole(connection, server)
  const semiSync = ['rpl_semi_sync_source_enabled', 'rpl_semi_sync_master_enabled']
  const variables = await readVariables(
    connection,
    ...semiSync,
    'binlog_expire_logs_seconds',
    'sync_binlog',
  )
  const replicas = await connection
    .query(server.isMariadb ? 'SHOW SLAVE HOSTS' : 'SHOW REPLICAS')
    .catch(() => [])
  const retentionSeconds = Number(variables['binlog_expire_logs_seconds'] ?? 0)
  const risks: (Risk | false)[] = [
    !server.hasGtids && {
      problem: `${name} has no GTIDs, so an offset means nothing on another server.`,
      advice: 'Set gtid_mode=ON and enforce_gtid_consistency=ON on all servers.',
    },
    !role.logsUpdates && {
      problem: `As a replica, ${name} does not write what it replicates to its binlog.`,
      advice: `Set ${server.isMariadb ? 'log_slave_updates' : 'log_replica_updates'}=ON on all servers.`,
    },
    retentionSeconds > 0 &&
      retentionSeconds < MIN_RETENTION_SECONDS && {
        problem: `${name} keeps its binlog for only ${retentionSeconds} seconds.`,
        advice: 'Raise binlog_expire_logs_seconds above the longest outage that you expect.',
        isMinor: true,
      },
    !role.isReplica &&
      !semiSync.some((key) => variables[key] === 'ON') && {
        problem: `${name} replicates asynchronously, so a promotion can lose captured transactions.`,
        advice: 'Semisynchronous replication makes that rare. The task stops if it happens.',
        isMinor: true,
      },
    variables['sync_binlog'] !== '1' && {
      problem: `A crash of the machine of ${name} can cut captured transactions off its binlog.`,
      advice: 'Set sync_binlog=1.',
      isMinor: true,
    },
  ]
  return {
    isPrimary: !role.isReplica,
    hasReplica: role.isReplica || replicas.length > 0,
    risks: risks.filter((risk) => risk !== false),
  }
}

/** Rejects if no host can be examined. */
export async function failoverOutlook(
  config: BinlogConfig,
  { signal, world }: PluginContext,
): Promise<FailoverOutlook> {
  const hosts = hostsOf(config)
  const errors: unknown[] = []
  const outlooks = await Promise.all(
    hosts.map(async (host): Promise<Examined> => {
      try {
        const connection = await Connection.open(atHost(config, host), signal, world.clock)
        return await examine(connection, formatHost(host)).finally(connection.close)
      } catch (error) {
        errors.push(error)
        const problem = `It cannot capture from ${formatHost(host)}: ${messageOf(error)}.`
        const advice = 'Correct that, or remove the host from database.hostname.'
        return { hasReplica: true, risks: [{ problem, advice }] }
      }
    }),
  )
  if (errors.length === hosts.length) throw errors[0]
  const risks = outlooks.flatMap((outlook) => outlook.risks)
  const primaries = hosts.filter((_, index) => outlooks[index]?.isPrimary).map(formatHost)
  if (primaries.length > 1)
    risks.push({
      problem: `${primaries.join(' and ')} are writable and follow no source, so it can read the wrong one.`,
      advice: 'Set read_only=ON on all but the primary, or remove them from database.hostname.',
      // The members of a Galera cluster are all writable.
      isMinor: true,
    })
  if (hosts.length === 1)
    risks.push({
      problem: 'database.hostname names one server, so its replicas were not examined.',
      advice: 'List them there, unless that name follows the primary.',
      isMinor: true,
    })
  return { hasReplica: hosts.length > 1 || outlooks.some(({ hasReplica }) => hasReplica), risks }
}
