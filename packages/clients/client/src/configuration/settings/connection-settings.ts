// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { connectionKeys } from '../common-keys.ts'

type Keys = InputOf<typeof connectionKeys>

export interface ConnectionSettings {
  /**
   * Brokers for the first connection, as `host:port`. The client discovers the other brokers from
   * them. Default: required.
   */
  readonly bootstrapServers?: Keys['bootstrapServers']
  /**
   * Brokers for the first connection, as `host:port`. The client discovers the other brokers from
   * them. Default: required.
   */
  readonly 'bootstrap.servers'?: Keys['bootstrap.servers']
  /**
   * How long the client tries to resolve the names of the bootstrap servers before it fails
   * permanently (KIP-909). With 0 only the timeout of each operation applies. Default: 0 ms.
   */
  readonly bootstrapResolveTimeoutMs?: Keys['bootstrapResolveTimeoutMs']
  /**
   * How long the client tries to resolve the names of the bootstrap servers before it fails
   * permanently (KIP-909). With 0 only the timeout of each operation applies. Default: 0 ms.
   */
  readonly 'bootstrap.resolve.timeout.ms'?: Keys['bootstrap.resolve.timeout.ms']
  /** The name of this client in the logs, metrics and quotas of the brokers. Default: `samsa`. */
  readonly clientId?: Keys['clientId']
  /** The name of this client in the logs, metrics and quotas of the brokers. Default: `samsa`. */
  readonly 'client.id'?: Keys['client.id']
  /**
   * How host names are resolved. `use_all_dns_ips` tries every address of a name.
   * `resolve_canonical_bootstrap_servers_only` first replaces each bootstrap name by the canonical
   * names of its addresses, which SASL GSSAPI needs if one name stands for many brokers. Default:
   * `use_all_dns_ips`.
   */
  readonly clientDnsLookup?: Keys['clientDnsLookup']
  /**
   * How host names are resolved. `use_all_dns_ips` tries every address of a name.
   * `resolve_canonical_bootstrap_servers_only` first replaces each bootstrap name by the canonical
   * names of its addresses, which SASL GSSAPI needs if one name stands for many brokers. Default:
   * `use_all_dns_ips`.
   */
  readonly 'client.dns.lookup'?: Keys['client.dns.lookup']
  /**
   * How long the client waits for the response to a request. After that it closes the connection.
   * Default: 30000 ms.
   */
  readonly requestTimeoutMs?: Keys['requestTimeoutMs']
  /**
   * How long the client waits for the response to a request. After that it closes the connection.
   * Default: 30000 ms.
   */
  readonly 'request.timeout.ms'?: Keys['request.timeout.ms']
  /**
   * How long the client waits before it retries a failed request. The wait doubles with each retry
   * and varies randomly by 20 %. Default: 100 ms.
   */
  readonly retryBackoffMs?: Keys['retryBackoffMs']
  /**
   * How long the client waits before it retries a failed request. The wait doubles with each retry
   * and varies randomly by 20 %. Default: 100 ms.
   */
  readonly 'retry.backoff.ms'?: Keys['retry.backoff.ms']
  /** The longest wait between two retries of a request. Default: 1000 ms. */
  readonly retryBackoffMaxMs?: Keys['retryBackoffMaxMs']
  /** The longest wait between two retries of a request. Default: 1000 ms. */
  readonly 'retry.backoff.max.ms'?: Keys['retry.backoff.max.ms']
  /**
   * How long the client waits before it connects to a node again. The wait doubles with each failed
   * attempt and varies randomly by 20 %. Default: 50 ms.
   */
  readonly reconnectBackoffMs?: Keys['reconnectBackoffMs']
  /**
   * How long the client waits before it connects to a node again. The wait doubles with each failed
   * attempt and varies randomly by 20 %. Default: 50 ms.
   */
  readonly 'reconnect.backoff.ms'?: Keys['reconnect.backoff.ms']
  /** The longest wait between two attempts to connect to a node. Default: 1000 ms. */
  readonly reconnectBackoffMaxMs?: Keys['reconnectBackoffMaxMs']
  /** The longest wait between two attempts to connect to a node. Default: 1000 ms. */
  readonly 'reconnect.backoff.max.ms'?: Keys['reconnect.backoff.max.ms']
  /**
   * How long the client waits for a connection to be established. The time doubles with each failed
   * attempt. Default: 10000 ms.
   */
  readonly socketConnectionSetupTimeoutMs?: Keys['socketConnectionSetupTimeoutMs']
  /**
   * How long the client waits for a connection to be established. The time doubles with each failed
   * attempt. Default: 10000 ms.
   */
  readonly 'socket.connection.setup.timeout.ms'?: Keys['socket.connection.setup.timeout.ms']
  /**
   * The longest time that the client waits for a connection to be established. Default: 30000 ms.
   */
  readonly socketConnectionSetupTimeoutMaxMs?: Keys['socketConnectionSetupTimeoutMaxMs']
  /**
   * The longest time that the client waits for a connection to be established. Default: 30000 ms.
   */
  readonly 'socket.connection.setup.timeout.max.ms'?: Keys['socket.connection.setup.timeout.max.ms']
  /**
   * The age at which the client refreshes metadata even if no request has failed. Default: 300000
   * ms.
   */
  readonly metadataMaxAgeMs?: Keys['metadataMaxAgeMs']
  /**
   * The age at which the client refreshes metadata even if no request has failed. Default: 300000
   * ms.
   */
  readonly 'metadata.max.age.ms'?: Keys['metadata.max.age.ms']
  /**
   * What the client does when it cannot reach any known node. `rebootstrap` starts again from the
   * bootstrap servers (KIP-899), `none` keeps trying the known nodes. Default: `rebootstrap`.
   */
  readonly metadataRecoveryStrategy?: Keys['metadataRecoveryStrategy']
  /**
   * What the client does when it cannot reach any known node. `rebootstrap` starts again from the
   * bootstrap servers (KIP-899), `none` keeps trying the known nodes. Default: `rebootstrap`.
   */
  readonly 'metadata.recovery.strategy'?: Keys['metadata.recovery.strategy']
  /**
   * After this time without metadata the client starts again from the bootstrap servers, even if it
   * can reach a known node (KIP-1102). Default: 300000 ms.
   */
  readonly metadataRecoveryRebootstrapTriggerMs?: Keys['metadataRecoveryRebootstrapTriggerMs']
  /**
   * After this time without metadata the client starts again from the bootstrap servers, even if it
   * can reach a known node (KIP-1102). Default: 300000 ms.
   */
  readonly 'metadata.recovery.rebootstrap.trigger.ms'?: Keys['metadata.recovery.rebootstrap.trigger.ms']
  /**
   * Whether the client sends the expected cluster id and node id to a broker. If they do not match,
   * the client starts again from the bootstrap servers (KIP-1242). Has no effect with
   * `metadata.recovery.strategy=none`. Default: `true`.
   */
  readonly metadataClusterCheckEnable?: Keys['metadataClusterCheckEnable']
  /**
   * Whether the client sends the expected cluster id and node id to a broker. If they do not match,
   * the client starts again from the bootstrap servers (KIP-1242). Has no effect with
   * `metadata.recovery.strategy=none`. Default: `true`.
   */
  readonly 'metadata.cluster.check.enable'?: Keys['metadata.cluster.check.enable']
  /**
   * The size of the send buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 131072 bytes.
   */
  readonly sendBufferBytes?: Keys['sendBufferBytes']
  /**
   * The size of the send buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 131072 bytes.
   */
  readonly 'send.buffer.bytes'?: Keys['send.buffer.bytes']
  /**
   * Java classes that receive metrics. Call `metrics()` instead. Has no effect: Java classes cannot
   * be loaded. Default: empty.
   */
  readonly metricReporters?: Keys['metricReporters']
  /**
   * Java classes that receive metrics. Call `metrics()` instead. Has no effect: Java classes cannot
   * be loaded. Default: empty.
   */
  readonly 'metric.reporters'?: Keys['metric.reporters']
  /**
   * The number of samples from which rates are computed. Has no effect: metrics are not sampled.
   * Default: `2`.
   */
  readonly metricsNumSamples?: Keys['metricsNumSamples']
  /**
   * The number of samples from which rates are computed. Has no effect: metrics are not sampled.
   * Default: `2`.
   */
  readonly 'metrics.num.samples'?: Keys['metrics.num.samples']
  /**
   * The level of the metrics that are recorded. Has no effect: metrics are not sampled. Default:
   * `INFO`.
   */
  readonly metricsRecordingLevel?: Keys['metricsRecordingLevel']
  /**
   * The level of the metrics that are recorded. Has no effect: metrics are not sampled. Default:
   * `INFO`.
   */
  readonly 'metrics.recording.level'?: Keys['metrics.recording.level']
  /** The time that one sample covers. Has no effect: metrics are not sampled. Default: 30000 ms. */
  readonly metricsSampleWindowMs?: Keys['metricsSampleWindowMs']
  /** The time that one sample covers. Has no effect: metrics are not sampled. Default: 30000 ms. */
  readonly 'metrics.sample.window.ms'?: Keys['metrics.sample.window.ms']
  /**
   * Java classes that replace variables in configuration values. Has no effect: Java classes cannot
   * be loaded. Default: empty.
   */
  readonly configProviders?: Keys['configProviders']
  /**
   * Java classes that replace variables in configuration values. Has no effect: Java classes cannot
   * be loaded. Default: empty.
   */
  readonly 'config.providers'?: Keys['config.providers']
  /**
   * The protocol that the client uses to connect to brokers. The options `ssl` and `sasl` also turn
   * TLS and SASL on. Default: `PLAINTEXT`.
   */
  readonly securityProtocol?: Keys['securityProtocol']
  /**
   * The protocol that the client uses to connect to brokers. The options `ssl` and `sasl` also turn
   * TLS and SASL on. Default: `PLAINTEXT`.
   */
  readonly 'security.protocol'?: Keys['security.protocol']
  /**
   * Java classes of security providers. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly securityProviders?: Keys['securityProviders']
  /**
   * Java classes of security providers. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly 'security.providers'?: Keys['security.providers']
}
