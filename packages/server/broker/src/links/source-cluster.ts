import type { StoredClient } from '@samsa/config'
import type { Timer, World } from '@samsa/ports'
import { apis, ZERO_UUID } from '@samsa/protocol'
import type { MetadataResponse } from '@samsa/protocol'
import type { FetcherSettings } from '@samsa/replication'
import { addressText, javaHashCode, messageOf } from '@samsa/stdx'
import { reasonOfFailure } from '@samsa/wire'
import { code } from '../base/error-codes.ts'
import type { TurnContext } from '../base/in-turns.ts'
import { NodeConnections } from '../network/node-connections.ts'
import type { HostAndPort, NodeConnectionsOptions } from '../network/node-connections.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { rejection, SourceConnection } from './source-connection.ts'
import { sourceLink } from './source-link.ts'

type Described = MetadataResponse['topics'][number]
type SourceTopic = Omit<Described, 'partitions'> & {
  readonly partitions: ReadonlyMap<number, Described['partitions'][number]>
}

const REFRESH_MS = 5000
/** After an error. It doubles up to `REFRESH_MS` while errors go on. */
const FIRST_RETRY_MS = 50
const METADATA_TIMEOUT_MS = 10_000
/** To each broker of the source. While one response is appended, the other is on its way. */
const FETCHERS = 2

/** The source of one link: finds the leaders of this broker's mirror partitions, and follows them. */
export class SourceCluster {
  readonly #turnContext: TurnContext & { readonly world: World }
  readonly #settings: FetcherSettings
  readonly #bootstrap: readonly HostAndPort[]
  /** A string is the reason why the link's settings cannot be used. */
  readonly #client: { options: NodeConnectionsOptions; metadata: NodeConnections } | string
  /** With the connection that was last given the partition. */
  readonly #mirrors = new Map<MirrorPartition, SourceConnection | undefined>()
  /** By address and fetcher. */
  readonly #connections = new Map<string, SourceConnection>()
  #brokers: readonly HostAndPort[] = []
  /** Selects the broker that is asked for metadata. */
  #attempt = 0
  #retryMs = FIRST_RETRY_MS
  #next: { readonly timer: Timer; readonly atMs: number } | undefined
  #isAsking = false
  #needsRetry = false
  #isClosed = false

  /** If `client` is a string, it reports that problem for each partition. */
  constructor(
    turnContext: TurnContext & { readonly world: World },
    link: string,
    client: StoredClient | string,
  ) {
    const properties = typeof client === 'string' ? {} : client.properties
    const number = (key: string, initial: number): number => Number(properties[key]) || initial
    this.#turnContext = turnContext
    this.#bootstrap = parseAddresses(properties['bootstrap.servers'] ?? '')
    this.#settings = {
      maxWaitMs: number('fetch.max.wait.ms', 500),
      minBytes: number('fetch.min.bytes', 1),
      maxBytes: number('fetch.max.bytes', 16 * 1024 * 1024),
      partitionMaxBytes: number('max.partition.fetch.bytes', 1024 * 1024),
      backoffMs: 20,
    }
    if (typeof client === 'string') {
      this.#client = client
      return
    }
    try {
      const options = {
        link: sourceLink(turnContext.world, client),
        clientId: properties['client.id'] ?? `samsa-link-${link}`,
        requestTimeoutMs: number('request.timeout.ms', 30_000),
      }
      const forMetadata = { ...options, requestTimeoutMs: METADATA_TIMEOUT_MS }
      this.#client = { options, metadata: new NodeConnections(forMetadata) }
    } catch (error) {
      this.#client = `The settings of the source are invalid: ${messageOf(error)}`
    }
  }

  get size(): number {
    return this.#mirrors.size
  }

  add(mirror: MirrorPartition): void {
    if (this.#mirrors.has(mirror)) return
    this.#mirrors.set(mirror, undefined)
    this.#retryMs = FIRST_RETRY_MS
    this.#retry()
  }

  remove(mirror: MirrorPartition): void {
    this.#mirrors.get(mirror)?.unfollow(mirror)
    this.#mirrors.delete(mirror)
  }

  close(): void {
    this.#isClosed = true
    this.#next?.timer.cancel()
    for (const mirror of this.#mirrors.keys()) this.remove(mirror)
    for (const connection of this.#connections.values()) connection.close()
    if (typeof this.#client !== 'string') this.#client.metadata.close()
  }

  #retry(): void {
    this.#needsRetry = true
    this.#refreshAfter(this.#retryMs)
  }

  #refreshAfter(delayMs: number): void {
    const { clock } = this.#turnContext.world
    const atMs = clock.monotonicMs() + delayMs
    const isCovered = this.#isAsking || atMs >= (this.#next?.atMs ?? Infinity)
    if (isCovered || this.#isClosed) return
    this.#next?.timer.cancel()
    this.#next = { atMs, timer: clock.after(delayMs, () => this.#refresh()) }
  }

  #refresh(): void {
    this.#next = undefined
    this.#retryMs = this.#needsRetry ? Math.min(REFRESH_MS, 2 * this.#retryMs) : FIRST_RETRY_MS
    // A broker that is cut off from its controller would name the old leaders for ever.
    if (this.#retryMs > 8 * FIRST_RETRY_MS) this.#attempt++
    this.#needsRetry = false
    const candidates = [...this.#bootstrap, ...this.#brokers]
    const address = candidates[this.#attempt % candidates.length]
    if (typeof this.#client === 'string') return this.#report(this.#client)
    if (address === undefined) return this.#report('The link has no valid bootstrap.servers.')
    const names = new Set(this.#mirrors.keys().map(({ partition }) => partition.topic))
    const topics = Array.from(names, (name) => ({ name }))
    this.#isAsking = true
    this.#client.metadata.disconnectOthers(address)
    const request = { topics, allowAutoTopicCreation: false }
    this.#client.metadata.send(address, apis.Metadata, request, (response, error) => {
      if (this.#isClosed) return
      if (response === undefined) {
        this.#attempt++
        this.#needsRetry = true
        this.#report(`No response from ${addressText(address)}: ${reasonOfFailure(error)}.`)
      } else this.#assignAll(response)
      this.#isAsking = false
      this.#refreshAfter(this.#needsRetry ? this.#retryMs : REFRESH_MS)
    })
  }

  /** Partitions that are being fetched do not need the metadata. */
  #report(problem: string): void {
    for (const [mirror, connection] of this.#mirrors)
      if (connection === undefined) mirror.sourceProblem = problem
  }

  #assignAll({ brokers, topics }: MetadataResponse): void {
    const addresses = new Map(brokers.map((broker) => [broker.nodeId, broker]))
    const byName = new Map(topics.map((topic) => [topic.name, indexed(topic)]))
    if (brokers.length > 0) this.#brokers = brokers
    for (const mirror of this.#mirrors.keys()) {
      const topic = byName.get(mirror.partition.topic)
      const problem = topic && this.#assign(mirror, topic, addresses)
      if (topic === undefined || problem !== undefined) this.#needsRetry = true
      if (problem === undefined) continue
      this.#mirrors.get(mirror)?.unfollow(mirror)
      this.#mirrors.set(mirror, undefined)
      mirror.sourceProblem = problem
    }
    for (const [key, connection] of this.#connections) {
      if (connection.size > 0) continue
      connection.close()
      this.#connections.delete(key)
    }
  }

  /** Returns why the partition cannot be followed, if so. */
  #assign(
    mirror: MirrorPartition,
    { errorCode, topicId, partitions }: SourceTopic,
    addresses: ReadonlyMap<number, HostAndPort>,
  ): string | undefined {
    const { topic, index } = mirror.partition
    if (errorCode === code.UNKNOWN_TOPIC_OR_PARTITION) return 'The source has no such topic.'
    if (errorCode !== 0) return rejection(errorCode)
    const hasId = topicId !== ZERO_UUID
    mirror.isReplaced = hasId && topicId !== (mirror.mirror.sourceTopicId ?? topicId)
    if (mirror.isReplaced) return 'The source has another topic with this name now.'
    const atSource = partitions.get(index)
    if (atSource === undefined) return 'The source has no such partition.'
    const address = addresses.get(atSource.leaderId)
    if (address === undefined) return 'The partition has no leader at the source.'
    const fetcher = ((javaHashCode(topic) >>> 0) + index) % FETCHERS
    const connection = this.#connectionTo(address, fetcher)
    const source = { topicKey: hasId ? topicId : topic, leaderEpoch: atSource.leaderEpoch }
    if (connection.isFollowing(mirror, source)) return undefined
    this.#mirrors.get(mirror)?.unfollow(mirror)
    this.#mirrors.set(mirror, connection)
    connection.follow(mirror, source)
    return undefined
  }

  #connectionTo({ host, port }: HostAndPort, fetcher: number): SourceConnection {
    const key = `${addressText({ host, port })} ${fetcher}`
    const known = this.#connections.get(key)
    if (known !== undefined) return known
    const connection = new SourceConnection({
      ...(this.#client as { options: NodeConnectionsOptions }).options,
      turnContext: this.#turnContext,
      address: { host, port },
      settings: this.#settings,
      onLost: (mirror) => {
        this.#mirrors.set(mirror, undefined)
        this.#retry()
      },
    })
    this.#connections.set(key, connection)
    return connection
  }
}

function indexed(topic: Described): SourceTopic {
  return { ...topic, partitions: new Map(topic.partitions.map((p) => [p.partitionIndex, p])) }
}

function parseAddresses(servers: string): HostAndPort[] {
  return servers.split(',').flatMap((server) => {
    const [, host, port] = /^(?:\w+:\/\/)?\[?(.+?)]?:(\d{1,5})$/.exec(server.trim()) ?? []
    return host === undefined || Number(port) > 65_535 ? [] : { host, port: Number(port) }
  })
}
