// A Kafka cluster can have several Connect clusters. The console then calls a connector
// `CLUSTER:NAME`.
import type { ConnectClient } from '@samsa/connect-client'
import { rejectWith } from '@samsa/http'
import { sinkTopics } from '@samsa/masks'
import type { Call } from './operation.ts'

export interface ConnectCluster {
  readonly name: string
  /** Precedes the names of its connectors. Empty if there is no other cluster. */
  readonly prefix: string
  /** Whether the errors of a connector with this configuration could quote a masked record. */
  isMasked(config: Readonly<Record<string, string>> | undefined): boolean
  /** Calls its REST API as the user. */
  readonly client: ConnectClient
}

function connectClusters({ site, clients }: Call): ConnectCluster[] {
  const urls = [...(site.cluster.connectUrls ?? [])]
  if (urls.length === 0) rejectWith(404, 'The console has no Connect: set connect.url')
  return urls.map(([name, url]) => ({
    name,
    prefix: urls.length === 1 ? '' : `${name}:`,
    isMasked: (config) =>
      site.settings.masks.some(
        ({ copies }) => sinkTopics(config)?.some((topic) => copies.test(topic)) ?? true,
      ),
    client: clients.connect(url),
  }))
}

/** By default the first. */
export function connectCluster(call: Call, name: string | undefined): ConnectCluster {
  return (
    connectClusters(call).find((cluster) => name === undefined || cluster.name === name) ??
    rejectWith(404, `There is no Connect cluster ${name}`)
  )
}

/** Joins the lists of the clusters that respond. Rejects if none does. */
export async function fromAllClusters<T>(
  call: Call,
  list: (connect: ConnectCluster) => Promise<T[]>,
): Promise<T[]> {
  const results = await Promise.allSettled(connectClusters(call).map(list))
  if (results.every((result) => result.status === 'rejected')) throw results[0]?.reason
  return results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
}

/** The cluster of a connector, and its name there. */
export function locate(call: Call, fullName: string): { connect: ConnectCluster; name: string } {
  const connect =
    connectClusters(call).find(({ prefix }) => fullName.startsWith(prefix)) ??
    rejectWith(400, `There are several Connect clusters: name the connector as CLUSTER:${fullName}`)
  const name = fullName.slice(connect.prefix.length)
  // As a part of a URL, these would name another resource.
  return ['', '.', '..'].includes(name)
    ? rejectWith(400, `${fullName} is not the name of a connector`)
    : { connect, name }
}

/**
 * Also accepts a name without its cluster, as a dead letter has it, if only one cluster has that
 * connector.
 */
export async function find(call: Call, name: string): Promise<ReturnType<typeof locate>> {
  if (connectClusters(call).some(({ prefix }) => name.startsWith(prefix))) return locate(call, name)
  const [first, second] = await fromAllClusters(call, async (connect) =>
    (await connect.client.names()).includes(name) ? [connect.prefix + name] : [],
  )
  if (second !== undefined) rejectWith(400, `${name} can be ${first} or ${second}`)
  return locate(call, first ?? rejectWith(404, `There is no connector ${name}`))
}
