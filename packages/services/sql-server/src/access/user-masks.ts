// Connect's dead letters need not name their origin. Then only Connect knows which masks they have.
import { asHttpError } from '@samsa/http'
import { sourcesWithoutHeaders, TopicMasks, withDeadLetterTopic } from '@samsa/masks'
import { messageOf } from '@samsa/stdx'
import { askConnect } from '../connect-requests.ts'
import type { Environment } from '../context.ts'
import type { Session } from '../session.ts'
import type { Clients } from './clients.ts'

type Config = Readonly<Record<string, string>>

/** A Connect cluster that hangs must not keep users from their records. */
const PATIENCE_MS = 10_000

/** So that not every pull query waits for Connect. */
const recent = new WeakMap<Clients, { configs: Promise<Config[]>; expiresAtMs: number }>()

/** The masks for one request. */
export function masksFor(session: Session): TopicMasks {
  const { settings, own } = session.context
  return new TopicMasks(settings.masks, own.admin, async (topic) =>
    sourcesWithoutHeaders(withDeadLetterTopic(await recentConnectors(session), topic)),
  )
}

/** Few users may see configurations, so the server asks as itself where Connect knows it. */
async function recentConnectors({ context, user }: Session): Promise<Config[]> {
  const { world, settings, own } = context
  if (settings.connectUrl === undefined) return []
  const clients = own.identity.authorization(settings.connectUrl) ? own : user.clients
  const known = recent.get(clients)
  if (known !== undefined && world.clock.monotonicMs() < known.expiresAtMs)
    return await known.configs
  const entry = { configs: readConnectors(context, clients), expiresAtMs: Infinity }
  recent.set(clients, entry)
  return await entry.configs.finally(
    () => (entry.expiresAtMs = world.clock.monotonicMs() + settings.accessCheckMs),
  )
}

async function readConnectors(context: Environment, clients: Clients): Promise<Config[]> {
  try {
    const asking = { context, user: { clients } }
    const found = await askConnect(asking, (connect) => connect.list('info'), PATIENCE_MS)
    return Object.values(found).map(({ info }) => info?.config ?? {})
  } catch (error) {
    if (asHttpError(error)?.status !== 403)
      context.logger.warn('Cannot ask Connect which masks its dead letters have', {
        error: messageOf(error),
      })
    return []
  }
}
