import { withDeadLetterTopic } from '@samsa/masks'
import { fromAllClusters } from './connect-clusters.ts'
import type { Call } from './operation.ts'

type Config = Readonly<Record<string, string>>

/** A Connect cluster that hangs must not keep users from their records. */
const PATIENCE_MS = 10_000

const connectorsOfCall = new WeakMap<Call, Promise<Config[]>>()

/**
 * The configuration of each connector with this dead letter topic, as far as Connect responds and
 * shows its connectors to the user.
 */
export async function deadLetterSinks(call: Call, topic: string): Promise<Config[]> {
  const connectors = connectorsOfCall.get(call) ?? readConnectors(call)
  connectorsOfCall.set(call, connectors)
  return withDeadLetterTopic(await connectors, topic)
}

function readConnectors(call: Call): Promise<Config[]> {
  const { promise, resolve } = Promise.withResolvers<Config[]>()
  const timer = call.site.clock.after(PATIENCE_MS, () => resolve([]))
  fromAllClusters(call, async (connect) => {
    const found = await connect.client.list('info')
    return Object.values(found).map(({ info }) => info?.config ?? {})
  }).then(resolve, () => resolve([]))
  return promise.finally(() => timer.cancel())
}
