import { createTables, expectTasks, placeOrders } from '../outbox-polling/scenario.ts'
import type { Scenario } from '../runner/stage.ts'

export const scenario: Scenario = {
  prefix: 'shop.',
  topics: [{ name: 'shop.orders' }],
  needs: 'postgresql',

  async play(stage) {
    const db = await createTables(stage)
    const count = async (text: string, ...values: unknown[]) =>
      (await db.query(text, values)).rowCount
    const slots = `SELECT FROM pg_replication_slots WHERE slot_name = 'shop_outbox'`
    const capture = await stage.start('capture.ts')
    // A snapshot begins only after all open transactions have ended, and the scenario is about to
    // open a long one.
    const hasEndedSnapshot = async (): Promise<boolean> => {
      const { body } = await stage.request('GET', `${capture.url}/connectors/shop-outbox/offsets`)
      const stored = JSON.stringify(body)
      return stored.includes('"lsn"') && !stored.includes('"snapshot_tables"')
    }
    await stage.expect('the first snapshot has ended', hasEndedSnapshot, true)

    await placeOrders(stage, db)
    await expectTasks(stage, db)

    const { rows } = await db.query<{ lsn: string }>(
      'DELETE FROM outbox RETURNING pg_current_wal_lsn() AS lsn',
    )
    await stage.expect(
      'slots that have released the log',
      () => count(`${slots} AND confirmed_flush_lsn >= $1`, rows[0]?.lsn),
      1,
    )
    await expectTasks(stage, db)
  },
}
