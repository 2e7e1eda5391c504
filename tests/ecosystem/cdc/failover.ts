// A capture moves between the servers of a replica set by GTID.
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { Accounts } from './accounts.ts'
import { removeLog } from './recovery.ts'
import {
  captureConfig,
  EXACTLY_ONCE,
  logged,
  MYSQL_GTIDS,
  PLAIN_JSON,
  startBroker,
  startWorker,
  whileStopped,
} from './setup.ts'

const dialects = {
  mariadb: {
    settings: { log_slave_updates: 'ON' },
    follow:
      "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'root', MASTER_USE_GTID = slave_pos, MASTER_PORT =",
    reset: 'RESET MASTER',
    otherSource: 'SET gtid_domain_id = 7',
  },
  mysql: {
    settings: MYSQL_GTIDS,
    follow:
      "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_PORT =",
    reset: 'RESET BINARY LOGS AND GTIDS',
    otherSource: "SET gtid_next = 'AUTOMATIC:repair'",
  },
}

async function failOver(kind: keyof typeof dialects, { node, log }: SuiteContext): Promise<void> {
  const { settings, follow, reset, otherSource } = dialects[kind]
  await startBroker(node)
  await using first = await Database.start(kind, settings)
  await using second = await Database.start(kind, { ...settings, server_id: '2' })
  // The positions of the second server are lower than those of the first.
  await first.query(`${reset}; FLUSH LOGS; FLUSH LOGS`)
  await second.query(`${reset}; ${follow} ${first.port}; START REPLICA`)
  await using worker = await startWorker('samsa', node, EXACTLY_ONCE)
  const accounts = await Accounts.create(first, 1000)
  const captureFrom = (database: Database): Promise<void> => {
    accounts.database = database
    return worker.put('set', {
      ...captureConfig(database, node.bootstrap, 'set'),
      ...PLAIN_JSON,
      'snapshot.mode': 'when_needed',
      'snapshot.truncate.after.gap': 'true',
      'snapshot.automatic.max.rows': '0',
    })
  }
  const check = async (when: string, gaps: number): Promise<void> => {
    const { irregular, counts } = await accounts.readReplica(
      node.bootstrap,
      `set.${accounts.id}`,
      () => worker.output,
    )
    log.equal(
      `lost or repeated events, and new snapshots, ${when}`,
      [irregular.slice(0, 5), counts['t'] ?? 0],
      [[], gaps],
    )
  }
  const change = async (ddl: string): Promise<void> => {
    await accounts.database.query(`${otherSource}; ALTER TABLE accounts ${ddl}`)
    await accounts.change()
  }

  await captureFrom(first)
  await check('at the start', 0)
  await change('ADD a int')
  await check('before the failover', 0)
  await whileStopped(worker, 'set', async () => {
    await accounts.change()
    await change('ADD b int')
    await first.query('CREATE TABLE last (id int)')
    await eventually(
      'the replica has caught up',
      async () => void (await second.query('SELECT id FROM last')),
    )
    await second.query('STOP REPLICA')
    await captureFrom(second)
  })
  await change('DROP a')
  await check('after the failover', 0)
  await whileStopped(worker, 'set', () => removeLog(second, '').then(() => change('DROP b')))
  await check('after a purge of files that were read', 0)

  await captureFrom(first)
  await logged(
    worker,
    /has diverged from what was captured: the server lacks captured transactions/,
  )
  await check('on a primary that lacks transactions', 1)
  await whileStopped(worker, 'set', () => accounts.change().then(() => removeLog(first, '')))
  await logged(worker, /Changes are missing: the server no longer has the binlog files/)
  await check('after a purge of files that were not read', 2)
}

export const failoverSuites: readonly Suite[] = (['mariadb', 'mysql'] as const).map((kind) => ({
  name: `cdc-${kind}-failover`,
  title: `Change capture of ${kind} continues on a replica by GTID`,
  ownNode: true,
  run: (context) => failOver(kind, context),
}))
