import { boolean, int, list, oneOf, string } from '@samsa/settings'
import { saslKeys } from './sasl-keys.ts'
import { sslKeys } from './ssl-keys.ts'

const INT_MAX = 0x7fffffff

/** The keys that all clients have: bootstrap servers, timeouts, retries and metadata. */
export const connectionKeys = {
  'bootstrap.servers': list(
    [],
    'Brokers for the first connection, as `host:port`. The client discovers the other brokers from them.',
    {
      initialText: 'required',
    },
  ),
  'bootstrap.resolve.timeout.ms': int(
    0,
    { min: 0 },
    'How long the client tries to resolve the names of the bootstrap servers before it fails permanently (KIP-909). With 0 only the timeout of each operation applies.',
  ),
  'client.id': string(
    '',
    'The name of this client in the logs, metrics and quotas of the brokers.',
    { initialText: '`samsa`' },
  ),
  'client.dns.lookup': oneOf(
    'use_all_dns_ips',
    ['use_all_dns_ips', 'resolve_canonical_bootstrap_servers_only'],
    'How host names are resolved. `use_all_dns_ips` tries every address of a name. `resolve_canonical_bootstrap_servers_only` first replaces each bootstrap name by the canonical names of its addresses, which SASL GSSAPI needs if one name stands for many brokers.',
  ),
  'request.timeout.ms': int(
    30_000,
    { min: 0 },
    'How long the client waits for the response to a request. After that it closes the connection.',
  ),
  'retry.backoff.ms': int(
    100,
    { min: 0 },
    'How long the client waits before it retries a failed request. The wait doubles with each retry and varies randomly by 20 %.',
  ),
  'retry.backoff.max.ms': int(
    1000,
    { min: 0 },
    'The longest wait between two retries of a request.',
  ),
  'reconnect.backoff.ms': int(
    50,
    { min: 0 },
    'How long the client waits before it connects to a node again. The wait doubles with each failed attempt and varies randomly by 20 %.',
  ),
  'reconnect.backoff.max.ms': int(
    1000,
    { min: 0 },
    'The longest wait between two attempts to connect to a node.',
  ),
  'socket.connection.setup.timeout.ms': int(
    10_000,
    { min: 0 },
    'How long the client waits for a connection to be established. The time doubles with each failed attempt.',
  ),
  'socket.connection.setup.timeout.max.ms': int(
    30_000,
    { min: 0 },
    'The longest time that the client waits for a connection to be established.',
  ),
  'metadata.max.age.ms': int(
    300_000,
    { min: 0 },
    'The age at which the client refreshes metadata even if no request has failed.',
  ),
  'metadata.recovery.strategy': oneOf(
    'rebootstrap',
    ['rebootstrap', 'none'],
    'What the client does when it cannot reach any known node. `rebootstrap` starts again from the bootstrap servers (KIP-899), `none` keeps trying the known nodes.',
  ),
  'metadata.recovery.rebootstrap.trigger.ms': int(
    300_000,
    { min: 0 },
    'After this time without metadata the client starts again from the bootstrap servers, even if it can reach a known node (KIP-1102).',
  ),
  'metadata.cluster.check.enable': boolean(
    true,
    'Whether the client sends the expected cluster id and node id to a broker. If they do not match, the client starts again from the bootstrap servers ' +
      '(KIP-1242). Has no effect with `metadata.recovery.strategy=none`.',
  ),
  'send.buffer.bytes': int(131_072, { min: -1 }, 'The size of the send buffer of the socket.', {
    noEffect: 'Node.js sizes the socket buffers',
  }),
  'metric.reporters': list([], 'Java classes that receive metrics. Call `metrics()` instead.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'metrics.num.samples': int(
    2,
    { min: 1 },
    'The number of samples from which rates are computed.',
    {
      noEffect: 'metrics are not sampled',
    },
  ),
  'metrics.recording.level': oneOf(
    'INFO',
    ['INFO', 'DEBUG', 'TRACE'],
    'The level of the metrics that are recorded.',
    {
      noEffect: 'metrics are not sampled',
    },
  ),
  'metrics.sample.window.ms': int(30_000, { min: 0 }, 'The time that one sample covers.', {
    noEffect: 'metrics are not sampled',
  }),
  'config.providers': list([], 'Java classes that replace variables in configuration values.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'security.protocol': oneOf(
    'PLAINTEXT',
    ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    'The protocol that the client uses to connect to brokers. The options `ssl` and `sasl` also turn TLS and SASL on.',
  ),
  'security.providers': string(undefined, 'Java classes of security providers.', {
    noEffect: 'Java classes cannot be loaded',
  }),
}

/** The keys of TLS and SASL. */
export const securityKeys = {
  ...sslKeys,
  ...saslKeys,
  impersonation: string(
    undefined,
    'Only for a node of Samsa: the principal, as JSON, whose permissions replace its own after authentication. Hosted services and connectors use it.',
    { isOwn: true },
  ),
}

/** Retries do not include the first attempt. */
export const retriesKey = int(
  INT_MAX,
  { min: 0, max: INT_MAX },
  'How often the client retries a request after a retriable error. Usually a timeout ends the retries first.',
)
export const interceptors =
  'Interceptors. They are called in this order before a record is sent and when it has been acknowledged or has failed.'
