// Chooses the server at which a capture continues.
import { RetriableError } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import type { Database, Position, Product, Verdict } from './database.ts'
import { formatHost } from './hosts.ts'
import type { Host } from './hosts.ts'

export interface Choice {
  readonly host: Host
  readonly database: Database
  readonly verdict: Verdict
}

/**
 * The best come first. A replica that continues where the primary has diverged is on a history that
 * has ended. What a replica lacks only counts if no server can catch up.
 */
const PREFERENCE = [
  'primary continues',
  'primary diverged',
  'replica continues',
  'primary gap',
  'primary behind',
  'replica behind',
  'replica diverged',
  'replica gap',
]

const rankOf = ({ database, verdict }: Choice): number =>
  PREFERENCE.indexOf(`${database.isReplica ? 'replica' : 'primary'} ${verdict.kind}`)

/**
 * Asks the hosts in turn for their verdict, and keeps the session with the best one. Throws a
 * RetriableError with the state of each host if the task has to wait.
 */
export async function chooseServer(
  product: Product,
  hosts: readonly Host[],
  position: Position | undefined,
  signal: AbortSignal,
): Promise<Choice> {
  const errors: unknown[] = []
  const states: string[] = []
  const note = (host: Host, state: string): number =>
    states.push(hosts.length > 1 ? `${formatHost(host)}: ${state}` : state)
  let best: (Choice & { readonly session: AbortController }) | undefined
  for (const host of hosts) {
    const session = new AbortController()
    signal.throwIfAborted()
    signal.addEventListener('abort', () => session.abort(), { signal: session.signal })
    try {
      const database = await product.connect(host, session.signal)
      const choice = { host, database, session, verdict: await database.verdictAt(position) }
      if (choice.verdict.kind !== 'continues') note(host, choice.verdict.reason)
      const [better, worse] =
        best && rankOf(best) <= rankOf(choice) ? [best, choice] : [choice, best]
      worse?.session.abort()
      best = better
      if (rankOf(best) === 0) break
    } catch (error) {
      session.abort()
      errors.push(error)
      note(host, messageOf(error))
    }
  }
  if (best && isDecisive(best, errors.length > 0)) return best
  // A standby that rejects the user must not make a restart of the primary final.
  const mayReturn = errors.length === 0 || errors.some((error) => error instanceof RetriableError)
  throw mayReturn ? new RetriableError(states.join('; '), { cause: errors[0] }) : errors[0]
}

/** A host that does not respond may be the primary, and have what a replica lacks. */
function isDecisive({ database, verdict }: Choice, isHostMissing: boolean): boolean {
  if (verdict.kind === 'continues') return true
  return verdict.kind !== 'behind' && !(database.isReplica && isHostMissing)
}
