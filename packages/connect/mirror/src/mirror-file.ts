import { ConfigException, parseSettings, setting, withPrefix } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { CONNECTION_KEYS, producerKeyWarnings, select } from './flow.ts'
import { mirrorKeys } from './settings.ts'

export interface Direction {
  readonly source: string
  readonly target: string
}

const CLIENT_KEYS = /^(admin|consumer|producer)\./
/** The keys of Connect itself that the file can set for all connectors, and for all workers. */
const CONNECTOR_KEYS =
  /^(tasks\.max|(key|value|header)\.converter$|(transforms|predicates)\b|errors\.|config\.(providers|action\.reload))/
const WORKER_KEYS =
  /^((offset|config|status)\.storage|(key|value|header)\.converter|task\.|worker\.|config\.providers|plugin\.path|secrets\.|offset\.flush\.)/
const FILE_KEYS = /^(clusters|dedicated\.mode\.enable\.internal\.rest)$/
const REST_KEYS = /^(listeners|rest\.advertised)\b/
const BYTE_ARRAYS = 'org.apache.kafka.connect.converters.ByteArrayConverter'

const prefixed = (prefix: string, properties: Properties): Properties =>
  Object.fromEntries(Object.entries(properties).map(([key, value]) => [prefix + key, value]))

/**
 * The properties file of `connect-mirror-maker`: `KEY` applies to all flows, `A.KEY` to a cluster
 * and `A->B.KEY` to one flow.
 */
export class MirrorFile {
  readonly clusters: readonly string[]
  readonly #properties: Properties

  /**
   * Throws a ConfigException if a cluster lacks its address, or an enabled flow names an unknown
   * cluster.
   */
  constructor(properties: Properties) {
    this.#properties = properties
    this.clusters = [
      ...new Set(
        parseSettings(
          { clusters: setting.list({ doc: 'The aliases of the clusters.' }) },
          properties,
        ).clusters,
      ),
    ]
    for (const cluster of this.clusters)
      if (!this.#cluster(cluster)['bootstrap.servers'])
        throw new ConfigException(`Missing required configuration "${cluster}.bootstrap.servers"`)
    for (const [key, value] of Object.entries(properties))
      if (isTrue(value))
        for (const alias of /^(.+)->([^.]+)\.enabled$/.exec(key)?.slice(1) ?? [])
          this.requireCluster(alias)
  }

  requireCluster(alias: string): void {
    if (!this.clusters.includes(alias))
      throw new ConfigException(
        `Unknown cluster ${alias}: "clusters" lists ${this.clusters.join(', ')}`,
      )
  }

  /** The keys that reach no cluster, flow, connector or worker. */
  unknownKeys(): string[] {
    const prefixes = this.clusters.flatMap((source) => [
      `${source}.`,
      ...this.clusters.map((target) => `${source}->${target}.`),
    ])
    const patterns = [FILE_KEYS, REST_KEYS, CONNECTION_KEYS, CONNECTOR_KEYS, WORKER_KEYS]
    const isRead = (key: string): boolean =>
      mirrorKeys.includes(key) || patterns.some((pattern) => pattern.test(key))
    return Object.keys(this.#properties).filter(
      (key) => !isRead(key) && !prefixes.some((prefix) => key.startsWith(prefix)),
    )
  }

  /** The connector cannot tell these keys from those of the cluster, which do reach the worker. */
  producerKeyWarnings({ source, target }: Direction): string[] {
    const flow = `${source}->${target}.`
    return producerKeyWarnings(
      this.#properties,
      `${flow}target.producer.`,
      `${flow}producer.override.`,
    )
  }

  isEnabled({ source, target }: Direction): boolean {
    return isTrue(this.#properties[`${source}->${target}.enabled`])
  }

  /** The directions that need a worker: those that copy, and those that only write heartbeats. */
  directions(): Direction[] {
    return this.clusters
      .flatMap((source) =>
        this.clusters.filter((target) => target !== source).map((target) => ({ source, target })),
      )
      .filter(
        (direction) =>
          this.isEnabled(direction) ||
          isTrue(this.connector(direction)['emit.heartbeats.enabled'] ?? 'true'),
      )
  }

  /** The configuration of the three connectors, without name and class. */
  connector({ source, target }: Direction): Properties {
    const side = (name: string, alias: string): Properties => ({
      [`${name}.cluster.alias`]: this.#properties[`${name}.cluster.alias`] ?? alias,
      ...prefixed(`${name}.cluster.`, select(this.#cluster(alias), CONNECTION_KEYS)),
      ...prefixed(`${name}.`, select(this.#cluster(alias), CLIENT_KEYS)),
    })
    return {
      ...select(this.#properties, {
        test: (key) => mirrorKeys.includes(key) || CONNECTOR_KEYS.test(key),
      }),
      ...side('source', source),
      ...side('target', target),
      enabled: 'false',
      ...withPrefix(this.#properties, `${source}->${target}.`),
    }
  }

  /** The configuration of the distributed worker, which keeps its state in the target. */
  worker({ source, target }: Direction): Properties {
    const cluster = this.#cluster(target)
    const isReachable = isTrue(this.#properties['dedicated.mode.enable.internal.rest'])
    return {
      'client.id': `${source}->${target}`,
      'group.id': `${source}-mm2`,
      'offset.storage.topic': `mm2-offsets.${source}.internal`,
      'status.storage.topic': `mm2-status.${source}.internal`,
      'config.storage.topic': `mm2-configs.${source}.internal`,
      'key.converter': BYTE_ARRAYS,
      'value.converter': BYTE_ARRAYS,
      'header.converter': BYTE_ARRAYS,
      // After a crash, the records of this time are copied again. Apache Kafka has a minute.
      'offset.flush.interval.ms': '1000',
      ...cluster,
      ...(isReachable ? select(this.#properties, REST_KEYS) : { listeners: 'http://127.0.0.1:0' }),
      ...select(this.#properties, WORKER_KEYS),
    }
  }

  #cluster(alias: string): Properties {
    return {
      ...select(this.#properties, CONNECTION_KEYS),
      ...withPrefix(this.#properties, `${alias}.`),
    }
  }
}

const isTrue = (text: string | undefined): boolean => text?.trim().toLowerCase() === 'true'
