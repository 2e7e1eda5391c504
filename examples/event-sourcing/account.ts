// The rules of a bank account. Nothing here knows of Kafka.
import { z } from 'zod'

export const commandSchema = z.object({
  /**
   * Chosen by the sender, which may then repeat the command safely. A snapshot has 100 of them, and
   * must fit into a record.
   */
  id: z.string().max(100),
  type: z.enum(['deposit', 'withdraw']),
  cents: z.int().positive(),
})
export type Command = z.infer<typeof commandSchema>

export interface AccountEvent {
  readonly type: 'deposited' | 'withdrawn' | 'rejected'
  readonly commandId: string
  readonly cents: number
  /** Counts the events of the account from 1. */
  readonly version: number
}

export interface Account {
  readonly cents: number
  readonly version: number
  readonly recentCommandIds: readonly string[]
}

export const newAccount: Account = { cents: 0, version: 0, recentCommandIds: [] }

/** Returns what happens because of a command; undefined if the command is a repeat. */
export function decide(account: Account, { id, type, cents }: Command): AccountEvent | undefined {
  if (account.recentCommandIds.includes(id)) return undefined
  const facts = { commandId: id, cents, version: account.version + 1 }
  if (type === 'deposit')
    return {
      type: Number.isSafeInteger(account.cents + cents) ? 'deposited' : 'rejected',
      ...facts,
    }
  return { type: cents <= account.cents ? 'withdrawn' : 'rejected', ...facts }
}

/**
 * The only way in which an account changes. It checks no rules, because the event has already
 * happened.
 */
export function evolve(account: Account, event: AccountEvent): Account {
  if (event.version !== account.version + 1)
    throw new Error(`Event ${event.version} cannot follow event ${account.version}`)
  const change = { deposited: event.cents, withdrawn: -event.cents, rejected: 0 }[event.type]
  return {
    cents: account.cents + change,
    version: event.version,
    recentCommandIds: [...account.recentCommandIds, event.commandId].slice(-100),
  }
}
