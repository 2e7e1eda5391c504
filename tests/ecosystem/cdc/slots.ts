import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'
import { Accounts } from './accounts.ts'
import {
  captureConfig,
  logged,
  PLAIN_JSON,
  startBroker,
  startWorker,
  whileStopped,
} from './setup.ts'

export const slots: Suite = {
  name: 'cdc-slots',
  title: 'Replication slots advance, warn, get lost and are dropped',
  ownNode: true,
  async run({ node, log }) {
    await startBroker(node)
    await using database = await Database.start('postgresql-18', { max_slot_wal_keep_size: '64MB' })
    await using worker = await startWorker('samsa', node)
    const accounts = await Accounts.create(database, 1000)
    const config = {
      ...captureConfig(database, node.bootstrap, 'slot'),
      ...PLAIN_JSON,
      'slot.failover': 'true',
      'status.update.interval.ms': '300',
      'slot.drop.on.delete': 'true',
      'snapshot.mode': 'when_needed',
      'snapshot.truncate.after.gap': 'true',
    }
    const snapshots = async (): Promise<number> =>
      1 +
      ((await accounts.readReplica(node.bootstrap, 'slot.public.accounts', () => worker.output))
        .counts['t'] ?? 0)
    const holds = (sql: string): Promise<void> =>
      eventually(sql, async () =>
        (await database.value(sql)) === 't' ? undefined : worker.output.slice(-2000),
      )
    const fillSegments = async (count: number): Promise<void> => {
      for (let segment = 0; segment < count; segment++)
        await database.query('SELECT txid_current(), pg_switch_wal()')
    }

    const rejection = await worker
      .put('wrong', { ...config, 'database.dbname': 'missing' })
      .catch(String)
    log.check(
      'validation names the cause',
      /400.*missing.* does not exist/.test(rejection ?? ''),
      rejection ?? '',
    )
    await worker.put('slot', config)
    await snapshots()

    // The slot follows WAL that has no captured change.
    await database.query('CREATE DATABASE other')
    await holds(
      `SELECT confirmed_flush_lsn >= '${await database.value('SELECT pg_current_wal_lsn()')}' FROM pg_replication_slots`,
    )

    await worker.request('PUT', '/connectors/slot/pause')
    await fillSegments(3)
    await logged(
      worker,
      /The replication slot slot retains [\d.]+ MiB of WAL. After [\d.]+ \w+ more it is lost/,
    )
    await whileStopped(worker, 'slot', async () => {
      await accounts.change()
      await fillSegments(6)
      await database.query('CHECKPOINT')
    })
    await logged(worker, /Changes are missing: the server has removed WAL/)
    log.equal('snapshots after the slot was invalidated', await snapshots(), 2)

    await whileStopped(worker, 'slot', async () => {
      await accounts.change()
      await holds("SELECT pg_replication_slot_advance('slot', pg_current_wal_lsn()) IS NOT NULL")
    })
    await logged(worker, /Changes are missing: the replication slot slot is at/)
    log.equal('snapshots after another reader has advanced the slot', await snapshots(), 3)

    await database.query('DROP PUBLICATION slot')
    await accounts.change()
    await logged(worker, /Changes are missing: the publication slot (does not exist|was dropped)/)
    log.equal('snapshots after the publication was dropped', await snapshots(), 4)
    await holds("SELECT failover FROM pg_replication_slots WHERE slot_name = 'slot'")

    await worker.request('DELETE', '/connectors/slot')
    await holds('SELECT count(*) = 0 FROM pg_replication_slots')
    await worker.put('kept', captureConfig(database, node.bootstrap, 'kept'))
    await holds('SELECT confirmed_flush_lsn IS NOT NULL FROM pg_replication_slots')
    await worker.request('DELETE', '/connectors/kept')
    await logged(worker, /The replication slot remains.*pg_drop_replication_slot\('kept'\)/)
    await holds('SELECT NOT active FROM pg_replication_slots')
  },
}
