import type { BrokerConfig } from '@samsa/config'
import { parseStoreUrl } from '@samsa/object-store'
import { ObjectStoreError } from '@samsa/ports'
import { boolean, int, nonEmpty, readKeys, spellingHint, url } from '@samsa/settings'
import type { Definition } from '@samsa/settings'
import { NodeStartError } from '../../base/node-start-error.ts'

const MiB = 1024 * 1024
const LOCAL_TIERED_STORAGE = 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage'
const TOPIC_BASED =
  'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager'
const POSITIVE = { min: 1 }

/** The keys after `rsm.config.`. */
export const storeKeys = {
  url: nonEmpty('`file:/path` or `s3://bucket/prefix`. The bucket must exist.'),
  dir: nonEmpty("In place of `url`: LocalTieredStorage's folder `DIR/kafka-tiered-storage`."),
  's3.endpoint': url('http', "A compatible server, such as MinIO, in place of Amazon's."),
  's3.region': nonEmpty('Of the bucket.', { initialText: '`AWS_REGION`, or `us-east-1`' }),
  's3.access.key.id': nonEmpty(
    "Without it Amazon's chain applies: environment, profile, web identity, instance role.",
  ),
  's3.secret.access.key': nonEmpty('It can be `${file:…}` or `${env:…}`.', { isSecret: true }),
  's3.path.style': boolean(undefined, 'Puts the bucket into the path.', {
    initialText: 'true with an endpoint',
  }),
  's3.timeout.ms': int(30_000, POSITIVE, 'How long a connection may be silent.'),
  'chunk.bytes': int(MiB, { min: 128 }, 'The size of one read from the store.'),
  'cache.bytes': int(128 * MiB, POSITIVE, 'For remote records, and as much again for indexes.'),
  'prefetch.bytes': int(undefined, { min: 0 }, 'How far ahead of a consumer the broker reads.', {
    initialText: '8 chunks',
  }),
}

/** The keys after `rlmm.config.remote.log.metadata.`. */
export const metadataKeys = {
  'topic.num.partitions': int(50, POSITIVE, 'Of `__remote_log_metadata`. Never change it later.'),
  'topic.replication.factor': int(undefined, POSITIVE, 'Of that topic.', {
    initialText: '`offsets.topic.replication.factor`',
  }),
  'topic.min.isr': int(undefined, POSITIVE, 'Of that topic.', { initialText: '2, if possible' }),
  'topic.retention.ms': int(-1, { min: -1 }, 'Of that topic.'),
  'consume.wait.ms': int(120_000, { min: 0 }, 'For writing a record there and reading it back.'),
  'initialization.retry.interval.ms': int(100, { min: 0 }, 'The pause after a failed attempt.'),
}

export type TieredSettings = Readonly<ReturnType<typeof tieredSettings>>

/** Throws a ConfigError or a NodeStartError that names the wrong key. */
export function tieredSettings(config: BrokerConfig) {
  const storePrefix = config.get('remote.log.storage.manager.impl.prefix')
  const topicPrefix = `${config.get('remote.log.metadata.manager.impl.prefix')}remote.log.metadata.`
  checkClasses(config, storePrefix)
  const store = readKeys(storeKeys, config.properties, storePrefix)
  const metadata = readKeys(metadataKeys, config.properties, topicPrefix)
  const {
    s3AccessKeyId: accessKeyId,
    s3SecretAccessKey: secretAccessKey,
    chunkBytes,
    cacheBytes,
  } = store
  if ((accessKeyId === undefined) !== (secretAccessKey === undefined))
    throw new NodeStartError(
      `${storePrefix}s3.access.key.id and ${storePrefix}s3.secret.access.key must be set together`,
    )
  if (cacheBytes < 8 * chunkBytes)
    throw new NodeStartError(`${storePrefix}cache.bytes must hold 8 chunks: ${8 * chunkBytes}`)
  const replicas = metadata.topicReplicationFactor ?? config.get('offsets.topic.replication.factor')
  return {
    url: storeUrl(store.url, store.dir, storePrefix),
    s3: {
      endpoint: store.s3Endpoint,
      accessKeyId,
      secretAccessKey,
      region: store.s3Region,
      pathStyle: store.s3PathStyle,
      timeoutMs: store.s3TimeoutMs,
    },
    chunkBytes,
    cacheBytes,
    prefetchBytes: store.prefetchBytes ?? 8 * chunkBytes,
    topic: {
      partitions: metadata.topicNumPartitions,
      replicas,
      minIsr: metadata.topicMinIsr ?? Math.min(2, replicas),
      retentionMs: metadata.topicRetentionMs,
    },
    publishTimeoutMs: metadata.consumeWaitMs,
    retryIntervalMs: Math.max(1, metadata.initializationRetryIntervalMs),
    listenerName: metadataListener(config),
    warnings: [
      ...unknownKeys(config, storeKeys, storePrefix),
      ...unknownKeys(config, metadataKeys, topicPrefix),
    ],
  }
}

/** Other classes name their objects differently, so their data cannot be continued. */
function checkClasses(config: BrokerConfig, storePrefix: string): void {
  const storage = config.get('remote.log.storage.manager.class.name') ?? LOCAL_TIERED_STORAGE
  if (storage !== LOCAL_TIERED_STORAGE) {
    throw new NodeStartError(
      `remote.log.storage.manager.class.name=${storage} is not supported, because Samsa runs no Java classes. ` +
        `Remove it and set ${storePrefix}url. Segments that this class has copied cannot be read.`,
    )
  }
  const metadata = config.get('remote.log.metadata.manager.class.name')
  if (metadata !== TOPIC_BASED)
    throw new NodeStartError(
      `remote.log.metadata.manager.class.name=${metadata} is not supported. Remove it.`,
    )
}

function storeUrl(given: string | undefined, dir: string | undefined, prefix: string): string {
  // LocalTieredStorage uses this subfolder.
  if (given === undefined && dir !== undefined) return `file:${dir}/kafka-tiered-storage`
  if (given === undefined || dir !== undefined)
    throw new NodeStartError(
      `Tiered storage needs one store: set ${prefix}url to file:/path or s3://bucket/prefix, or else ${prefix}dir`,
    )
  try {
    parseStoreUrl(given)
    return given
  } catch (error) {
    throw error instanceof ObjectStoreError
      ? new NodeStartError(`${prefix}url is invalid: ${error.message}`)
      : error
  }
}

function metadataListener(config: BrokerConfig): string {
  const name =
    config.get('remote.log.metadata.manager.listener.name')?.toUpperCase() ??
    config.interBrokerListenerName
  const listener = config.advertisedListeners.find(({ listenerName }) => listenerName === name)
  if (listener === undefined)
    throw new NodeStartError(
      `remote.log.metadata.manager.listener.name=${name} is not a listener of this broker`,
    )
  // A broker has credentials of its own only for the inter-broker listener.
  return listener.securityProtocol.startsWith('SASL') ? config.interBrokerListenerName : name
}

function unknownKeys({ properties }: BrokerConfig, keys: Definition, prefix: string): string[] {
  const known = Object.keys(keys).map((key) => prefix + key)
  return [...properties.keys()]
    .filter((name) => name.startsWith(prefix) && !known.includes(name))
    .map((name) => `Unknown configuration ${name} is ignored${spellingHint(name, known)}`)
}
