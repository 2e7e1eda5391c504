import { Kafka } from '@samsa/client'
import type { Admin, Consumer, KafkaConfig, Producer } from '@samsa/client'
import { parseSettings, withPrefix } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { readReserved, reserveOwnState } from '@samsa/service-kit/reservations'
import { findState } from '@samsa/stdx/inventory'
import { Naming } from './naming.ts'
import { flowSettings, nameFilter } from './settings.ts'

export type Side = 'source' | 'target'
export type ClientOptions = Pick<KafkaConfig, 'world' | 'logger'>

export const select = (properties: Properties, keys: { test(key: string): boolean }): Properties =>
  Object.fromEntries(Object.entries(properties).filter(([key]) => keys.test(key)))

/** The keys of a cluster that apply to all of its clients. */
export const CONNECTION_KEYS = /^(bootstrap\.servers$|security\.protocol$|ssl\.|sasl\.)/

/**
 * As in Apache Kafka, the worker's producer writes the copied records, and a connector's own only
 * writes offset syncs. Returns a warning for each key below `prefix` that `overridePrefix` lacks.
 */
export function producerKeyWarnings(
  properties: Properties,
  prefix: string,
  overridePrefix: string,
): string[] {
  return Object.keys(withPrefix(properties, prefix))
    .filter((key) => !key.startsWith('override.') && !(overridePrefix + key in properties))
    .map(
      (key) =>
        `The key ${prefix}${key} does not apply to the copied records, only to offset syncs. For the records, set ${overridePrefix}${key}.`,
    )
}

/** One direction between two clusters: what it copies, and its clients. */
export class Flow implements AsyncDisposable {
  readonly source: string
  readonly target: string
  readonly naming: Naming
  readonly offsetSyncs: { readonly side: Side; readonly topic: string }
  readonly checkpointsTopic: string
  readonly #properties: Properties
  readonly #kafka: Kafka
  readonly #adminTimeoutMs: number
  readonly #isSelected: (topic: string) => boolean
  readonly #admins: Partial<Record<Side, Admin>> = {}
  readonly #reservedTopics = new Set<string>()
  #isReservedAtTarget: Awaited<ReturnType<typeof readReserved>> = () => false

  /**
   * Takes the configuration of one of the three connectors, and throws a ConfigException if it is
   * invalid. Does not connect.
   */
  constructor(properties: Properties, options: ClientOptions = {}) {
    const config = parseSettings(flowSettings, properties)
    const { 'replication.policy.separator': separator, 'offset-syncs.topic.location': side } =
      config
    const matches = nameFilter(config.topics, config['topics.exclude'])
    this.source = config['source.cluster.alias']
    this.target = config['target.cluster.alias']
    this.naming = new Naming({
      identity: config['replication.policy.class'].endsWith('IdentityReplicationPolicy'),
      separator,
      internalSeparator: config['replication.policy.internal.topic.separator.enabled']
        ? separator
        : '.',
    })
    this.offsetSyncs = {
      side,
      topic: this.naming.offsetSyncsTopic(side === 'source' ? this.target : this.source),
    }
    this.checkpointsTopic = this.naming.checkpointsTopic(this.source)
    this.#properties = properties
    this.#kafka = new Kafka(options)
    this.#adminTimeoutMs = config['admin.timeout.ms']
    const isOfServices = (topic: string): boolean =>
      hasOwnName(topic) || this.#isReservedAtTarget('Topic', this.remoteTopic(topic))
    this.#isSelected = (topic) =>
      (matches(topic) && (config.topics.includes(topic) || !isOfServices(topic))) ||
      (config['heartbeats.replication.enabled'] && this.naming.isHeartbeats(topic))
  }

  /** Whether the flow copies this topic of the source. */
  copies(topic: string): boolean {
    const { naming, target } = this
    const isCycle = naming.hasPassed(target, topic)
    return !isCycle && !naming.isInternal(topic) && this.#isSelected(topic)
  }

  /** Learns which names the target reserves. No pattern selects a topic that would get one. */
  async readReservations(): Promise<void> {
    this.#isReservedAtTarget = await readReserved(this.admin('target'))
  }

  /** As of the last `readReservations`. */
  isReservedGroup(group: string): boolean {
    return this.#isReservedAtTarget('Group', group)
  }

  /** Reserves one of the flow's own topics, once. */
  async reserve(
    side: Side,
    name: string,
    log: Parameters<typeof reserveOwnState>[2],
  ): Promise<void> {
    if (this.#reservedTopics.has(name)) return
    await reserveOwnState(this.admin(side), [{ type: 'Topic', name, reserved: 'hosted' }], log)
    this.#reservedTopics.add(name)
  }

  remoteTopic(topic: string): string {
    return this.naming.remoteTopic(this.source, topic)
  }

  /** Whether a topic of the target is one of this flow's copies. */
  isCopy(topic: string): boolean {
    const upstream = this.naming.upstreamTopic(this.source, topic)
    return upstream !== undefined && this.copies(upstream)
  }

  /** The one admin of a side. */
  admin(side: Side): Admin {
    const timeoutMs = this.#adminTimeoutMs
    return (this.#admins[side] ??= this.#kafka.admin({
      'default.api.timeout.ms': timeoutMs,
      'request.timeout.ms': Math.min(timeoutMs, 30_000),
      ...this.clientProperties(side, 'admin'),
    }))
  }

  /** A new consumer without a group. */
  consumer(side: Side, overrides: Properties = {}): Consumer {
    const given = select(this.clientProperties(side, 'consumer'), /^(?!group\.)/)
    return this.#kafka.consumer({
      ...given,
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': false,
      'allow.auto.create.topics': false,
      ...overrides,
    })
  }

  /** A new producer. */
  producer(side: Side): Producer {
    return this.#kafka.producer(this.clientProperties(side, 'producer'))
  }

  clientProperties(side: Side, client: 'admin' | 'consumer' | 'producer'): Properties {
    const all = this.#properties
    const given = {
      ...select(withPrefix(all, `${side}.cluster.`), CONNECTION_KEYS),
      // The others are keys of the connector and of the worker.
      ...select(withPrefix(all, `${client}.`), /^(?!override\.|poll\.timeout\.ms|timeout\.ms)/),
      ...withPrefix(all, `${side}.${client}.`),
    }
    const clientId = [
      given['client.id'],
      `${this.source}->${this.target}`,
      all['name'],
      `${side}-${client}`,
    ]
      .filter(Boolean)
      .join('|')
    return { ...given, 'client.id': clientId }
  }

  /** Closes all clients. */
  async close(): Promise<void> {
    await this.#kafka.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}

/** Under the same name, a copy would give the source's work to the services of the target. */
function hasOwnName(topic: string): boolean {
  return findState('Topic', topic)?.reserved === 'always'
}
