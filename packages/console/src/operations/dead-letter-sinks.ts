import { fromAllClusters } from './connect-clusters.ts'
import type { Call } from './operation.ts'

interface Sink {
  readonly config: Readonly<Record<string, string>> | undefined
}

/** A Connect cluster that hangs must not keep users from their records. */
const PATIENCE_MS = 10_000

const connectorsOfCall = new WeakMap<Call, Promise<Sink[]>>()

/** The `sinkTopics` of each connector with this dead letter topic, as far as Connect responds and shows its connectors to the user. */
export async function deadLetterSinks(call: Call, topic: string): Promise<(string[] | undefined)[]> {
  const connectors = connectorsOfCall.get(call) ?? readConnectors(call)
  connectorsOfCall.set(call, connectors)
  const sinks = (await connectors).filter(({ config }) => config?.['errors.deadletterqueue.topic.name']?.trim() === topic)
  return sinks.map(({ config }) => sinkTopics(config))
}

/** The topics that a connector reads. Undefined if they are not known: the console does not run the pattern of a connector. */
export function sinkTopics(config: Sink['config']): string[] | undefined {
  if (config === undefined || config['topics.regex']?.trim() || config['topics']?.includes('${')) return undefined
  return config['topics']?.split(',').flatMap((name) => name.trim() || []) ?? []
}

function readConnectors(call: Call): Promise<Sink[]> {
  const { promise, resolve } = Promise.withResolvers<Sink[]>()
  const timer = call.site.clock.after(PATIENCE_MS, () => resolve([]))
  fromAllClusters(call, async (connect) => {
    const found = await connect.request<Record<string, { info?: Sink }>>('GET', '/connectors?expand=info')
    return Object.values(found).flatMap(({ info }) => info ?? [])
  }).then(resolve, () => resolve([]))
  return promise.finally(() => timer.cancel())
}
