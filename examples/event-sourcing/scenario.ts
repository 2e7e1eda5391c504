import type { Scenario } from '../runner/stage.ts'
import type { AccountEvent } from './account.ts'
import { Ledger } from './ledger.ts'

const ACCOUNTS = ['account-1', 'account-2', 'account-3', 'account-4']

export const scenario: Scenario = {
  prefix: 'bank.',
  topics: [
    { name: 'bank.commands' },
    { name: 'bank.events', configs: { 'retention.ms': '-1' } },
    { name: 'bank.snapshots', configs: { 'cleanup.policy': 'compact' } },
    { name: 'bank.invalid' },
  ],

  async play(stage) {
    async function command(id: string, type: string, cents: number): Promise<void> {
      for (const account of ACCOUNTS)
        await stage.send('bank.commands', account, { id, type, cents })
    }
    const caughtUp = () => stage.caughtUp('bank.accounts', 'bank.commands')
    const forEach = (value: unknown) =>
      Object.fromEntries(ACCOUNTS.map((account) => [account, value]))

    const first = await stage.start('bank.ts')
    await command('c1', 'deposit', 100)
    await command('c2', 'withdraw', 30)
    await caughtUp()
    await command('c3', 'withdraw', 80)
    await command('c4', 'deposit', 5)
    await stage.send('bank.commands', 'account-1', 'not a command')
    await stage.send('bank.commands', 'account-2', {
      id: 'x'.repeat(101),
      type: 'deposit',
      cents: 1,
    })
    await command('c5', 'deposit', 1)
    await caughtUp()

    // The next process has only the topics. It must know the balance to the cent, and that it has
    // seen c1.
    await first.restart()
    await command('c1', 'deposit', 100)
    await command('c6', 'withdraw', 77)
    await command('c7', 'withdraw', 75)
    await caughtUp()

    const histories = async () =>
      Object.fromEntries(
        Object.entries(await stage.values<AccountEvent>('bank.events')).map(([id, events]) => [
          id,
          events.map(({ version, type, cents }) => `${version} ${type} ${cents}`).join(', '),
        ]),
      )
    const history =
      '1 deposited 100, 2 withdrawn 30, 3 rejected 80, 4 deposited 5, 5 deposited 1, 6 rejected 77, 7 withdrawn 75'
    await stage.expect('each command has one event', histories, forEach(history))
    await stage.expect(
      'invalid commands',
      async () => (await stage.records('bank.invalid')).map(({ key }) => String(key)).sort(),
      ACCOUNTS.slice(0, 2),
    )
    await stage.expect(
      'accounts with snapshots',
      async () => Object.keys(await stage.values('bank.snapshots')).sort(),
      ACCOUNTS,
    )

    const ledgers = await Promise.all(
      [0, 1, 2].map((partition) => Ledger.load(stage.clients.kafka, partition)),
    )
    const balance = (id: string) => ledgers.reduce((sum, ledger) => sum + ledger.get(id).cents, 0)
    await stage.expect(
      'balances from snapshots and later events',
      () => ACCOUNTS.map(balance),
      [1, 1, 1, 1],
    )
  },
}
