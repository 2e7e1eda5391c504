import { boolean, custom, int, list, number, oneOf, secret, string } from '@samsa/settings'
import type { SaslOptions } from './sasl-options.ts'

const OWN = { isOwn: true } as const

const sasl = custom<SaslOptions | undefined, SaslOptions>(
  'object',
  undefined,
  "an object such as { mechanism: 'SCRAM-SHA-512', username, password }",
  'Turns SASL on, whatever `security.protocol` is, with this mechanism and these credentials. It has precedence over the `sasl.*` keys.',
  (value) => (typeof value === 'object' && typeof value.mechanism === 'string' ? value : undefined),
  OWN,
)

/** The keys of SASL. */
export const saslKeys = {
  sasl: { ...sasl, isSecret: true },
  'sasl.username': string(
    undefined,
    'The user name for PLAIN and SCRAM, in place of `sasl.jaas.config`.',
    OWN,
  ),
  'sasl.password': secret('The password for PLAIN and SCRAM, in place of `sasl.jaas.config`.', OWN),
  'sasl.token.auth': boolean(
    false,
    'Whether the user name and the password for SCRAM are the id and the HMAC of a delegation token.',
    OWN,
  ),
  'sasl.kerberos.principal': string(
    undefined,
    'The Kerberos principal of this client, in place of `sasl.jaas.config`.',
    OWN,
  ),
  'sasl.kerberos.keytab': string(
    undefined,
    'The keytab of this client. Without one it uses the tickets of `kinit`.',
    OWN,
  ),
  'sasl.jaas.file': string(
    undefined,
    'A JAAS file with a section `KafkaClient`, in place of `sasl.jaas.config`.',
    OWN,
  ),
  'sasl.mechanism': string(
    'GSSAPI',
    'The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI.',
  ),
  'sasl.jaas.config': secret('The credentials, in the format of JAAS.'),
  'sasl.client.callback.handler.class': string(
    undefined,
    'The Java callback handler of the client.',
    {
      noEffect: 'Java classes cannot be loaded',
    },
  ),
  'sasl.login.class': string(undefined, 'The Java class that logs in.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'sasl.login.callback.handler.class': string(
    undefined,
    'The Java callback handler for authentication. The classes of Apache Kafka are built in; others are rejected.',
  ),
  'sasl.login.connect.timeout.ms': string(
    undefined,
    'How long to wait for a connection to the identity provider.',
  ),
  'sasl.login.read.timeout.ms': string(
    undefined,
    'How long to wait for a response of the identity provider.',
  ),
  'sasl.login.refresh.buffer.seconds': int(
    300,
    { min: 0, max: 3600 },
    'A credential is refreshed at least this many seconds before it expires.',
  ),
  'sasl.login.refresh.min.period.seconds': int(
    60,
    { min: 0, max: 900 },
    'The shortest time between two refreshes of a credential, in seconds.',
  ),
  'sasl.login.refresh.window.factor': number(
    0.8,
    {},
    'The fraction of its lifetime after which a credential is refreshed.',
  ),
  'sasl.login.refresh.window.jitter': number(
    0.05,
    {},
    'The random variation of that time, as a fraction of the lifetime.',
  ),
  'sasl.login.retry.backoff.ms': int(
    100,
    {},
    'The first wait between two attempts to reach the identity provider.',
  ),
  'sasl.login.retry.backoff.max.ms': int(
    10_000,
    {},
    'The longest wait between two attempts to reach the identity provider.',
  ),
  'sasl.kerberos.service.name': string(undefined, 'The Kerberos principal name of the brokers.'),
  'sasl.kerberos.kinit.cmd': string('/usr/bin/kinit', 'The path of the command kinit.', {
    noEffect: 'the Kerberos library renews tickets',
  }),
  'sasl.kerberos.min.time.before.relogin': int(
    60_000,
    {},
    'The shortest time between two Kerberos authentications.',
    {
      noEffect: 'the Kerberos library renews tickets',
      unit: 'ms',
    },
  ),
  'sasl.kerberos.ticket.renew.jitter': number(
    0.05,
    {},
    'The random variation of the renewal time, as a fraction.',
    {
      noEffect: 'the Kerberos library renews tickets',
    },
  ),
  'sasl.kerberos.ticket.renew.window.factor': number(
    0.8,
    {},
    'The fraction of its lifetime after which a ticket is renewed.',
    {
      noEffect: 'the Kerberos library renews tickets',
    },
  ),
  'sasl.oauthbearer.assertion.algorithm': oneOf(
    'RS256',
    ['ES256', 'RS256'],
    'The algorithm that signs the assertion.',
  ),
  'sasl.oauthbearer.assertion.claim.aud': string(undefined, 'The audience of the assertion.'),
  'sasl.oauthbearer.assertion.claim.exp.seconds': int(
    300,
    { min: 0, max: 86_400 },
    'How long the assertion is valid, in seconds.',
  ),
  'sasl.oauthbearer.assertion.claim.iss': string(undefined, 'The issuer of the assertion.'),
  'sasl.oauthbearer.allow.unverified.audience': boolean(
    false,
    'Whether tokens are accepted if no expected audience is configured.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.allow.unverified.issuer': boolean(
    false,
    'Whether tokens are accepted if no expected issuer is configured.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.assertion.claim.jti.include': boolean(
    false,
    'Whether the assertion contains an id (`jti`).',
  ),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': int(
    60,
    { min: 0, max: 3600 },
    'How many seconds before its creation the assertion becomes valid.',
  ),
  'sasl.oauthbearer.assertion.claim.sub': string(undefined, 'The subject of the assertion.'),
  'sasl.oauthbearer.assertion.file': string(
    undefined,
    'The file that contains a complete assertion.',
  ),
  'sasl.oauthbearer.assertion.private.key.file': string(
    undefined,
    'The file that contains the private key that signs the assertion.',
  ),
  'sasl.oauthbearer.assertion.private.key.passphrase': secret(
    'The passphrase of that private key.',
  ),
  'sasl.oauthbearer.assertion.template.file': string(
    undefined,
    'The file that contains a template for the assertion.',
  ),
  'sasl.oauthbearer.client.credentials.client.id': string(
    undefined,
    'The client id for the identity provider.',
  ),
  'sasl.oauthbearer.client.credentials.client.secret': secret(
    'The client secret for the identity provider.',
  ),
  'sasl.oauthbearer.clock.skew.seconds': int(
    30,
    {},
    'The allowed difference between the clocks of the client and the identity provider, in seconds.',
    { noEffect: 'only brokers check tokens' },
  ),
  'sasl.oauthbearer.expected.audience': list([], 'The accepted audiences.', {
    noEffect: 'only brokers check tokens',
  }),
  'sasl.oauthbearer.expected.issuer': string(undefined, 'The accepted issuer.', {
    noEffect: 'only brokers check tokens',
  }),
  'sasl.oauthbearer.header.urlencode': boolean(
    false,
    'Whether the client id and the client secret are URL-encoded in the header.',
  ),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': int(
    3_600_000,
    {},
    'The time between two refreshes of the key set (JWKS).',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': int(
    100,
    {},
    'The first wait between two attempts to fetch the key set.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': int(
    10_000,
    {},
    'The longest wait between two attempts to fetch the key set.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.jwks.endpoint.url': string(undefined, 'The URL of the key set (JWKS).', {
    noEffect: 'only brokers check tokens',
  }),
  'sasl.oauthbearer.jwt.retriever.class': string(
    undefined,
    'The Java class that retrieves tokens. The classes of Apache Kafka are built in; others are rejected.',
  ),
  'sasl.oauthbearer.jwt.validator.class': string(
    undefined,
    'The Java class that validates tokens.',
    {
      noEffect: 'Java classes cannot be loaded',
    },
  ),
  'sasl.oauthbearer.scope': string(undefined, 'The scope that the client requests.'),
  'sasl.oauthbearer.scope.claim.name': string(
    'scope',
    'The name of the claim that contains the scope.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.sub.claim.name': string(
    'sub',
    'The name of the claim that contains the subject.',
    {
      noEffect: 'only brokers check tokens',
    },
  ),
  'sasl.oauthbearer.token.endpoint.url': string(
    undefined,
    'The URL from which the client requests tokens.',
  ),
}
