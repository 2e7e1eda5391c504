import { createNodeWorld, loadSystemCodec } from '@samsa/node-runtime'
import type { Logger, World } from '@samsa/ports'
import { offerSystemCodecs } from '@samsa/protocol'
import { camelName } from '@samsa/settings'
import type { Definition } from '@samsa/settings'
import { Admin } from './admin/admin.ts'
import { Cluster } from './cluster.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { clusterOptions } from './cluster-settings.ts'
import type { ConnectionValues } from './cluster-settings.ts'
import { adminKeys } from './configuration/admin-keys.ts'
import { consumerKeys } from './configuration/consumer-keys.ts'
import { requireObject } from './configuration/other-names.ts'
import { readConfig } from './configuration/reading.ts'
import { producerKeys } from './configuration/producer-keys.ts'
import type { AdminSettings } from './configuration/settings/admin-settings.ts'
import type { ConnectionSettings } from './configuration/settings/connection-settings.ts'
import type { SecuritySettings } from './configuration/settings/security-settings.ts'
import type {
  ConsumerConfig,
  DeserializerInput,
  InferredConsumerConfig,
  OutputOf,
} from './consumer/consumer-config.ts'
import { Consumer } from './consumer/consumer.ts'
import { clusterOfCaller, outsideHandlers } from './consumer/run/handler-scope.ts'
import type { Data } from './producer/records/outgoing-record.ts'
import { Producer } from './producer/producer.ts'
import type { ProducerConfig } from './producer/producer-config.ts'
import { rejectGroupKeys, shareKeys } from './configuration/share-keys.ts'
import { SERVICE_KEYS } from './service-config.ts'
import type { ShareConsumerConfig } from './share/share-config.ts'
import { ShareConsumer } from './share/share-consumer.ts'

/** One properties file may configure all clients: each client uses only its own keys. */
export const allKeys = { ...adminKeys, ...producerKeys, ...shareKeys, ...consumerKeys }

/**
 * The settings that all clients of a `Kafka` share. Keys are in camelCase or have Kafka's names.
 */
export interface KafkaConfig extends ConnectionSettings, SecuritySettings {
  /**
   * Clock, sockets and random numbers. By default those of the process; the simulator passes its
   * own.
   */
  readonly world?: World
  /**
   * Receives warnings, for example when the cluster cannot be reached. Without a logger they are
   * emitted as warnings of the Node.js process.
   */
  readonly logger?: Logger
}

/**
 * The configuration of an admin: the keys of Kafka's AdminClientConfig, in camelCase or with
 * Kafka's names.
 */
export interface AdminConfig extends ConnectionSettings, SecuritySettings, AdminSettings {}

/**
 * Creates the clients of one cluster. The constructor does not connect, and throws a
 * {@link ConfigError} for an invalid setting. Each client has its own connections, so closing one
 * does not affect the others.
 *
 * @example
 * ```ts
 * await using kafka = new Kafka({ bootstrapServers: 'localhost:9092' })
 * const producer = kafka.producer()
 * await producer.send({ topic: 'orders', key: 'customer-7', value: 'a lamp' })
 * ```
 */
export class Kafka {
  readonly #common: Readonly<Record<string, unknown>>
  readonly #world: World
  readonly #hooks: Pick<ClusterOptions, 'warn'>
  readonly #logger: Logger | undefined
  /** The clients that are not closed. */
  readonly #clients = new Map<Cluster, AsyncDisposable>()

  constructor(config: KafkaConfig) {
    requireObject('new Kafka()', config)
    const { world, logger, ...given } = config
    const common = Object.fromEntries(
      Object.entries(given).filter(([key]) => !SERVICE_KEYS.includes(key)),
    )
    const { warnings } = readConfig(allKeys, common)
    for (const warning of warnings) process.emitWarning(warning, 'SamsaConfigWarning')
    this.#common = camelConfig(common)
    this.#world = world ?? createNodeWorld({ usesMathRandom: true })
    // Not in a simulation: there the compressed bytes must not depend on what the process did
    // before.
    if (world === undefined) offerSystemCodecs(loadSystemCodec)
    const warn =
      logger === undefined ? warnProcess : (message: string): void => logger.warn(message)
    // A simulation has its own trace.
    this.#hooks = world !== undefined && logger === undefined ? {} : { warn }
    this.#logger = logger
  }

  /**
   * Creates a producer, which connects when it is first used. `config` overrides the common
   * settings. Close the producer, or this `Kafka`, so that buffered records are sent.
   *
   * @throws {@link ConfigError} if a setting is invalid.
   * @example
   * ```ts
   * const producer = kafka.producer<string, { count: number }>({
   *   keySerializer: 'string',
   *   valueSerializer: 'json',
   *   compressionType: 'zstd',
   * })
   * await producer.send({ topic: 'orders', key: 'customer-7', value: { count: 2 } })
   * ```
   */
  producer<K = Data, V = Data>(config: ProducerConfig<K, V> = {}): Producer<K, V> {
    const merged = this.#merge(producerKeys, config)
    const closed = (cluster: Cluster) => async (): Promise<void> => await cluster.close()
    return this.#client(
      readConfig(producerKeys, merged).values,
      (cluster) => new Producer<K, V>(cluster, merged as ProducerConfig<K, V>, closed(cluster)),
    )
  }

  /**
   * Creates a consumer. Keys and values have the types of the deserializers; without any they are
   * `Buffer | null`. `config` overrides the common settings. Close the consumer, or this `Kafka`,
   * so that it commits its offsets and leaves its group.
   *
   * @throws {@link ConfigError} if a setting is invalid.
   * @example
   * ```ts
   * const consumer = kafka.consumer({ groupId: 'billing', valueDeserializer: 'string' })
   * consumer.subscribe(['orders'])
   * for await (const { value } of consumer) console.log(value?.toUpperCase())
   * ```
   */
  consumer<KD extends DeserializerInput, VD extends DeserializerInput>(
    config?: InferredConsumerConfig<KD, VD>,
  ): Consumer<OutputOf<KD>, OutputOf<VD>>
  /** Creates a consumer whose key and value types are stated as type arguments. */
  consumer<K = Buffer | null, V = Buffer | null>(config: ConsumerConfig<K, V>): Consumer<K, V>
  consumer<K, V>(config: ConsumerConfig<K, V> = {}): Consumer<K, V> {
    const merged = this.#merge(consumerKeys, config)
    const extras = {
      ownsCluster: true,
      ...(this.#logger === undefined ? {} : { logger: this.#logger }),
    }
    return this.#client(
      readConfig(consumerKeys, merged).values,
      (cluster) => new Consumer<K, V>(cluster, merged as ConsumerConfig<K, V>, extras),
    )
  }

  /**
   * Creates a member of a share group, which reads topics as a queue. It needs Samsa or Apache
   * Kafka 4.2.
   */
  shareConsumer<KD extends DeserializerInput, VD extends DeserializerInput>(
    config: ShareConsumerConfig<KD, VD>,
  ): ShareConsumer<OutputOf<KD>, OutputOf<VD>> {
    rejectGroupKeys(camelConfig(config))
    const { values, warnings } = readConfig(shareKeys, this.#merge(shareKeys, config))
    for (const warning of warnings) process.emitWarning(warning, 'SamsaConfigWarning')
    return this.#client(
      values,
      (cluster) => new ShareConsumer(cluster, values, (message) => this.#hooks.warn?.(message)),
    )
  }

  /** Creates an admin. Close it when it is no longer needed. */
  admin(config: AdminConfig = {}): Admin {
    const merged = this.#merge(adminKeys, config)
    const { values, warnings } = readConfig(
      adminKeys,
      'bootstrapControllers' in merged ? { ...merged, bootstrapServers: undefined } : merged,
    )
    for (const warning of warnings) process.emitWarning(warning, 'SamsaConfigWarning')
    return this.#client(values, (cluster) => new Admin(cluster, async () => await cluster.close()))
  }

  /**
   * Closes all clients of this `Kafka`, as `await using` does. Consumers are closed first, because
   * their handlers may still send records. A call from a handler of one of them returns at once, and
   * the clients close after the handler.
   */
  async close(): Promise<void> {
    const closing = outsideHandlers(() => this.#close())
    if (!isCalledByHandlerOf(this)) return await closing
    closing.catch((error: unknown) =>
      process.emitWarning(`Closing failed: ${String(error)}`, 'SamsaCloseWarning'),
    )
  }

  async #close(): Promise<void> {
    const errors: unknown[] = []
    for (const kind of [Consumer, ShareConsumer, Producer, Admin]) {
      const clients = [...this.#clients.values()].filter((client) => client instanceof kind)
      for (const outcome of await Promise.allSettled(
        clients.map(async (client) => await client[Symbol.asyncDispose]()),
      ))
        if (outcome.status === 'rejected') errors.push(outcome.reason)
    }
    if (errors.length > 0) throw errors[0]
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  #client<T extends AsyncDisposable>(values: ConnectionValues, make: (cluster: Cluster) => T): T {
    const closed = (): void => void this.#clients.delete(cluster)
    const cluster: Cluster = new Cluster(
      clusterOptions(this.#world, values, { ...this.#hooks, closed }),
    )
    const client = make(cluster)
    this.#clients.set(cluster, client)
    owners.set(cluster, this)
    return client
  }

  /** The common settings that apply to this kind of client, overridden by its own settings. */
  #merge(keys: Definition, config: object): Record<string, unknown> {
    requireObject('The configuration of a client', config)
    const names = new Set(Object.keys(keys).map(camelName))
    return {
      ...Object.fromEntries(Object.entries(this.#common).filter(([name]) => names.has(name))),
      ...camelConfig(config),
    }
  }
}

function warnProcess(message: string): void {
  process.emitWarning(message, 'SamsaConnectionWarning')
}

/**
 * A key that is `undefined` counts as absent, so it does not hide a common setting such as `ssl`.
 */
function camelConfig(config: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(config).flatMap(([name, value]) =>
      value === undefined ? [] : [[camelName(name), value]],
    ),
  )
}

const owners = new WeakMap<Cluster, Kafka>()

/** Whether the current call comes from a running handler of one of its consumers. */
export function isCalledByHandlerOf(kafka: Kafka): boolean {
  const cluster = clusterOfCaller()
  return cluster !== undefined && owners.get(cluster) === kafka
}
