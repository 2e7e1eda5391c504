import { boolean, int, list, number, oneOf, secret, string } from './key.ts'
import { sslKeys } from './ssl-keys.ts'

const INT_MAX = 0x7fffffff

/** The keys that all clients have: bootstrap servers, timeouts, retries and metadata. */
export const connectionKeys = {
  'bootstrap.servers': list([], 'Brokers for the first connection, as `host:port`. The client discovers the other brokers from them.', {
    initialText: 'required',
  }),
  'bootstrap.resolve.timeout.ms': int(
    0,
    { min: 0 },
    'How long the client tries to resolve the names of the bootstrap servers before it fails permanently (KIP-909). With 0 only the timeout of each operation applies.',
  ),
  'client.id': string('', 'The name of this client in the logs, metrics and quotas of the brokers.', { initialText: '`samsa`' }),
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
  'retry.backoff.max.ms': int(1000, { min: 0 }, 'The longest wait between two retries of a request.'),
  'reconnect.backoff.ms': int(
    50,
    { min: 0 },
    'How long the client waits before it connects to a node again. The wait doubles with each failed attempt and varies randomly by 20 %.',
  ),
  'reconnect.backoff.max.ms': int(1000, { min: 0 }, 'The longest wait between two attempts to connect to a node.'),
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
  'metadata.max.age.ms': int(300_000, { min: 0 }, 'The age at which the client refreshes metadata even if no request has failed.'),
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
  'metrics.num.samples': int(2, { min: 1 }, 'The number of samples from which rates are computed.', {
    noEffect: 'metrics are neither sampled nor pushed',
  }),
  'metrics.recording.level': oneOf('INFO', ['INFO', 'DEBUG', 'TRACE'], 'The level of the metrics that are recorded.', {
    noEffect: 'metrics are neither sampled nor pushed',
  }),
  'metrics.sample.window.ms': int(30_000, { min: 0 }, 'The time that one sample covers.', {
    noEffect: 'metrics are neither sampled nor pushed',
  }),
  'config.providers': list([], 'Java classes that replace variables in configuration values.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'security.protocol': oneOf(
    'PLAINTEXT',
    ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
    'The protocol that the client uses to connect to brokers. Only PLAINTEXT and SSL are supported so far; with any other value the constructor of the client throws.',
  ),
  'security.providers': string(undefined, 'Java classes of security providers.', { noEffect: 'Java classes cannot be loaded' }),
}

/** The keys of TLS and SASL. They are accepted but have no effect yet. */
export const securityKeys = {
  ...sslKeys,
  'sasl.mechanism': string('GSSAPI', 'The SASL mechanism.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.jaas.config': secret('The credentials, in the format of JAAS.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.client.callback.handler.class': string(undefined, 'The Java callback handler of the client.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'sasl.login.class': string(undefined, 'The Java class that logs in.', { noEffect: 'Java classes cannot be loaded' }),
  'sasl.login.callback.handler.class': string(undefined, 'The Java callback handler of the login.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'sasl.login.connect.timeout.ms': string(undefined, 'How long to wait for a connection to the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.login.read.timeout.ms': string(undefined, 'How long to wait for a response of the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.login.refresh.buffer.seconds': int(
    300,
    { min: 0, max: 3600 },
    'A credential is refreshed at least this many seconds before it expires.',
    { noEffect: 'TLS and SASL are not supported yet' },
  ),
  'sasl.login.refresh.min.period.seconds': int(
    60,
    { min: 0, max: 900 },
    'The shortest time between two refreshes of a credential, in seconds.',
    { noEffect: 'TLS and SASL are not supported yet' },
  ),
  'sasl.login.refresh.window.factor': number(0.8, 'The fraction of its lifetime after which a credential is refreshed.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.login.refresh.window.jitter': number(0.05, 'The random variation of that time, as a fraction of the lifetime.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.login.retry.backoff.ms': int(100, {}, 'The first wait between two attempts to reach the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.login.retry.backoff.max.ms': int(10_000, {}, 'The longest wait between two attempts to reach the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.kerberos.service.name': string(undefined, 'The Kerberos principal name of the brokers.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.kerberos.kinit.cmd': string('/usr/bin/kinit', 'The path of the command kinit.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.kerberos.min.time.before.relogin': int(60_000, {}, 'The shortest time between two logins.', {
    noEffect: 'TLS and SASL are not supported yet',
    unit: 'ms',
  }),
  'sasl.kerberos.ticket.renew.jitter': number(0.05, 'The random variation of the renewal time, as a fraction.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.kerberos.ticket.renew.window.factor': number(0.8, 'The fraction of its lifetime after which a ticket is renewed.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.algorithm': oneOf('RS256', ['ES256', 'RS256'], 'The algorithm that signs the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.claim.aud': string(undefined, 'The audience of the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.claim.exp.seconds': int(300, { min: 0, max: 86_400 }, 'How long the assertion is valid, in seconds.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.claim.iss': string(undefined, 'The issuer of the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.allow.unverified.audience': boolean(false, 'Whether tokens are accepted if no expected audience is configured.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.allow.unverified.issuer': boolean(false, 'Whether tokens are accepted if no expected issuer is configured.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.claim.jti.include': boolean(false, 'Whether the assertion contains an id (`jti`).', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': int(
    60,
    { min: 0, max: 3600 },
    'How many seconds before its creation the assertion becomes valid.',
    {
      noEffect: 'TLS and SASL are not supported yet',
    },
  ),
  'sasl.oauthbearer.assertion.claim.sub': string(undefined, 'The subject of the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.file': string(undefined, 'The file that contains a complete assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.private.key.file': string(undefined, 'The file that contains the private key that signs the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.private.key.passphrase': secret('The passphrase of that private key.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.assertion.template.file': string(undefined, 'The file that contains a template for the assertion.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.client.credentials.client.id': string(undefined, 'The client id for the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.client.credentials.client.secret': secret('The client secret for the identity provider.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.clock.skew.seconds': int(
    30,
    {},
    'The allowed difference between the clocks of the client and the identity provider, in seconds.',
    { noEffect: 'TLS and SASL are not supported yet' },
  ),
  'sasl.oauthbearer.expected.audience': list([], 'The accepted audiences.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.oauthbearer.expected.issuer': string(undefined, 'The accepted issuer.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.oauthbearer.header.urlencode': boolean(false, 'Whether the client id and the client secret are URL-encoded in the header.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': int(3_600_000, {}, 'The time between two refreshes of the key set (JWKS).', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': int(100, {}, 'The first wait between two attempts to fetch the key set.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': int(10_000, {}, 'The longest wait between two attempts to fetch the key set.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.jwks.endpoint.url': string(undefined, 'The URL of the key set (JWKS).', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.jwt.retriever.class': string(undefined, 'The Java class that retrieves tokens.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'sasl.oauthbearer.jwt.validator.class': string(undefined, 'The Java class that validates tokens.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'sasl.oauthbearer.scope': string(undefined, 'The scope that the client requests.', { noEffect: 'TLS and SASL are not supported yet' }),
  'sasl.oauthbearer.scope.claim.name': string('scope', 'The name of the claim that contains the scope.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.sub.claim.name': string('sub', 'The name of the claim that contains the subject.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
  'sasl.oauthbearer.token.endpoint.url': string(undefined, 'The URL from which the client requests tokens.', {
    noEffect: 'TLS and SASL are not supported yet',
  }),
}

/** Retries do not include the first attempt. */
export const retriesKey = int(
  INT_MAX,
  { min: 0, max: INT_MAX },
  'How often the client retries a request after a retriable error. Usually a timeout ends the retries first.',
)
export const interceptors =
  'Interceptors. They are called in this order before a record is sent and when it has been acknowledged or has failed.'
