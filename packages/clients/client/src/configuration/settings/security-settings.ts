// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { securityKeys } from '../common-keys.ts'

type Keys = InputOf<typeof securityKeys>

export interface SecuritySettings {
  /**
   * Turns TLS on, whatever `security.protocol` is. `true` uses the `ssl.*` keys; an object has
   * options of Node's `tls.connect`, such as `ca`, `cert` and `key`. Default: `false`.
   */
  readonly ssl?: Keys['ssl']
  /**
   * The newest TLS version that the client offers if `ssl.enabled.protocols` is empty. Default:
   * `TLSv1.3`.
   */
  readonly sslProtocol?: Keys['sslProtocol']
  /**
   * The newest TLS version that the client offers if `ssl.enabled.protocols` is empty. Default:
   * `TLSv1.3`.
   */
  readonly 'ssl.protocol'?: Keys['ssl.protocol']
  /**
   * The Java security provider for TLS. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly sslProvider?: Keys['sslProvider']
  /**
   * The Java security provider for TLS. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly 'ssl.provider'?: Keys['ssl.provider']
  /** The cipher suites that the client offers. By default all supported ones. Default: empty. */
  readonly sslCipherSuites?: Keys['sslCipherSuites']
  /** The cipher suites that the client offers. By default all supported ones. Default: empty. */
  readonly 'ssl.cipher.suites'?: Keys['ssl.cipher.suites']
  /** The TLS versions that the client accepts. Default: `TLSv1.2, TLSv1.3`. */
  readonly sslEnabledProtocols?: Keys['sslEnabledProtocols']
  /** The TLS versions that the client accepts. Default: `TLSv1.2, TLSv1.3`. */
  readonly 'ssl.enabled.protocols'?: Keys['ssl.enabled.protocols']
  /**
   * How the client verifies the host name of the broker. An empty value turns the verification off.
   * Default: `https`.
   */
  readonly sslEndpointIdentificationAlgorithm?: Keys['sslEndpointIdentificationAlgorithm']
  /**
   * How the client verifies the host name of the broker. An empty value turns the verification off.
   * Default: `https`.
   */
  readonly 'ssl.endpoint.identification.algorithm'?: Keys['ssl.endpoint.identification.algorithm']
  /**
   * The Java class that creates TLS engines. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly sslEngineFactoryClass?: Keys['sslEngineFactoryClass']
  /**
   * The Java class that creates TLS engines. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly 'ssl.engine.factory.class'?: Keys['ssl.engine.factory.class']
  /**
   * The algorithm of the Java key manager. Has no effect: Java classes cannot be loaded. Default:
   * `SunX509`.
   */
  readonly sslKeymanagerAlgorithm?: Keys['sslKeymanagerAlgorithm']
  /**
   * The algorithm of the Java key manager. Has no effect: Java classes cannot be loaded. Default:
   * `SunX509`.
   */
  readonly 'ssl.keymanager.algorithm'?: Keys['ssl.keymanager.algorithm']
  /**
   * The algorithm of the Java trust manager. Has no effect: Java classes cannot be loaded. Default:
   * `PKIX`.
   */
  readonly sslTrustmanagerAlgorithm?: Keys['sslTrustmanagerAlgorithm']
  /**
   * The algorithm of the Java trust manager. Has no effect: Java classes cannot be loaded. Default:
   * `PKIX`.
   */
  readonly 'ssl.trustmanager.algorithm'?: Keys['ssl.trustmanager.algorithm']
  /**
   * The Java implementation of secure random numbers. Has no effect: Java classes cannot be loaded.
   * Default: none.
   */
  readonly sslSecureRandomImplementation?: Keys['sslSecureRandomImplementation']
  /**
   * The Java implementation of secure random numbers. Has no effect: Java classes cannot be loaded.
   * Default: none.
   */
  readonly 'ssl.secure.random.implementation'?: Keys['ssl.secure.random.implementation']
  /**
   * The format of the key store: JKS, PKCS12 or PEM. The client detects it from the contents.
   * Default: `JKS`.
   */
  readonly sslKeystoreType?: Keys['sslKeystoreType']
  /**
   * The format of the key store: JKS, PKCS12 or PEM. The client detects it from the contents.
   * Default: `JKS`.
   */
  readonly 'ssl.keystore.type'?: Keys['ssl.keystore.type']
  /** The file that contains the client certificate and its private key. Default: none. */
  readonly sslKeystoreLocation?: Keys['sslKeystoreLocation']
  /** The file that contains the client certificate and its private key. Default: none. */
  readonly 'ssl.keystore.location'?: Keys['ssl.keystore.location']
  /** The password of the key store. Default: none. */
  readonly sslKeystorePassword?: Keys['sslKeystorePassword']
  /** The password of the key store. Default: none. */
  readonly 'ssl.keystore.password'?: Keys['ssl.keystore.password']
  /** The private key in PEM format. Default: none. */
  readonly sslKeystoreKey?: Keys['sslKeystoreKey']
  /** The private key in PEM format. Default: none. */
  readonly 'ssl.keystore.key'?: Keys['ssl.keystore.key']
  /** The certificate chain in PEM format. Default: none. */
  readonly sslKeystoreCertificateChain?: Keys['sslKeystoreCertificateChain']
  /** The certificate chain in PEM format. Default: none. */
  readonly 'ssl.keystore.certificate.chain'?: Keys['ssl.keystore.certificate.chain']
  /** The password of the private key. Default: none. */
  readonly sslKeyPassword?: Keys['sslKeyPassword']
  /** The password of the private key. Default: none. */
  readonly 'ssl.key.password'?: Keys['ssl.key.password']
  /**
   * The format of the trust store: JKS, PKCS12 or PEM. The client detects it from the contents.
   * Default: `JKS`.
   */
  readonly sslTruststoreType?: Keys['sslTruststoreType']
  /**
   * The format of the trust store: JKS, PKCS12 or PEM. The client detects it from the contents.
   * Default: `JKS`.
   */
  readonly 'ssl.truststore.type'?: Keys['ssl.truststore.type']
  /** The file that contains the trusted certificates. Default: none. */
  readonly sslTruststoreLocation?: Keys['sslTruststoreLocation']
  /** The file that contains the trusted certificates. Default: none. */
  readonly 'ssl.truststore.location'?: Keys['ssl.truststore.location']
  /** The password of the trust store. Default: none. */
  readonly sslTruststorePassword?: Keys['sslTruststorePassword']
  /** The password of the trust store. Default: none. */
  readonly 'ssl.truststore.password'?: Keys['ssl.truststore.password']
  /** The trusted certificates in PEM format. Default: none. */
  readonly sslTruststoreCertificates?: Keys['sslTruststoreCertificates']
  /** The trusted certificates in PEM format. Default: none. */
  readonly 'ssl.truststore.certificates'?: Keys['ssl.truststore.certificates']
  /**
   * Turns SASL on, whatever `security.protocol` is, with this mechanism and these credentials. It
   * has precedence over the `sasl.*` keys. Default: none.
   */
  readonly sasl?: Keys['sasl']
  /** The user name for PLAIN and SCRAM, in place of `sasl.jaas.config`. Default: none. */
  readonly saslUsername?: Keys['saslUsername']
  /** The user name for PLAIN and SCRAM, in place of `sasl.jaas.config`. Default: none. */
  readonly 'sasl.username'?: Keys['sasl.username']
  /** The password for PLAIN and SCRAM, in place of `sasl.jaas.config`. Default: none. */
  readonly saslPassword?: Keys['saslPassword']
  /** The password for PLAIN and SCRAM, in place of `sasl.jaas.config`. Default: none. */
  readonly 'sasl.password'?: Keys['sasl.password']
  /**
   * Whether the user name and the password for SCRAM are the id and the HMAC of a delegation token.
   * Default: `false`.
   */
  readonly saslTokenAuth?: Keys['saslTokenAuth']
  /**
   * Whether the user name and the password for SCRAM are the id and the HMAC of a delegation token.
   * Default: `false`.
   */
  readonly 'sasl.token.auth'?: Keys['sasl.token.auth']
  /** The Kerberos principal of this client, in place of `sasl.jaas.config`. Default: none. */
  readonly saslKerberosPrincipal?: Keys['saslKerberosPrincipal']
  /** The Kerberos principal of this client, in place of `sasl.jaas.config`. Default: none. */
  readonly 'sasl.kerberos.principal'?: Keys['sasl.kerberos.principal']
  /** The keytab of this client. Without one it uses the tickets of `kinit`. Default: none. */
  readonly saslKerberosKeytab?: Keys['saslKerberosKeytab']
  /** The keytab of this client. Without one it uses the tickets of `kinit`. Default: none. */
  readonly 'sasl.kerberos.keytab'?: Keys['sasl.kerberos.keytab']
  /** A JAAS file with a section `KafkaClient`, in place of `sasl.jaas.config`. Default: none. */
  readonly saslJaasFile?: Keys['saslJaasFile']
  /** A JAAS file with a section `KafkaClient`, in place of `sasl.jaas.config`. Default: none. */
  readonly 'sasl.jaas.file'?: Keys['sasl.jaas.file']
  /**
   * The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI. Default:
   * `GSSAPI`.
   */
  readonly saslMechanism?: Keys['saslMechanism']
  /**
   * The SASL mechanism: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI. Default:
   * `GSSAPI`.
   */
  readonly 'sasl.mechanism'?: Keys['sasl.mechanism']
  /** The credentials, in the format of JAAS. Default: none. */
  readonly saslJaasConfig?: Keys['saslJaasConfig']
  /** The credentials, in the format of JAAS. Default: none. */
  readonly 'sasl.jaas.config'?: Keys['sasl.jaas.config']
  /**
   * The Java callback handler of the client. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly saslClientCallbackHandlerClass?: Keys['saslClientCallbackHandlerClass']
  /**
   * The Java callback handler of the client. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly 'sasl.client.callback.handler.class'?: Keys['sasl.client.callback.handler.class']
  /** The Java class that logs in. Has no effect: Java classes cannot be loaded. Default: none. */
  readonly saslLoginClass?: Keys['saslLoginClass']
  /** The Java class that logs in. Has no effect: Java classes cannot be loaded. Default: none. */
  readonly 'sasl.login.class'?: Keys['sasl.login.class']
  /**
   * The Java callback handler for authentication. The classes of Apache Kafka are built in; others
   * are rejected. Default: none.
   */
  readonly saslLoginCallbackHandlerClass?: Keys['saslLoginCallbackHandlerClass']
  /**
   * The Java callback handler for authentication. The classes of Apache Kafka are built in; others
   * are rejected. Default: none.
   */
  readonly 'sasl.login.callback.handler.class'?: Keys['sasl.login.callback.handler.class']
  /** How long to wait for a connection to the identity provider. Default: none. */
  readonly saslLoginConnectTimeoutMs?: Keys['saslLoginConnectTimeoutMs']
  /** How long to wait for a connection to the identity provider. Default: none. */
  readonly 'sasl.login.connect.timeout.ms'?: Keys['sasl.login.connect.timeout.ms']
  /** How long to wait for a response of the identity provider. Default: none. */
  readonly saslLoginReadTimeoutMs?: Keys['saslLoginReadTimeoutMs']
  /** How long to wait for a response of the identity provider. Default: none. */
  readonly 'sasl.login.read.timeout.ms'?: Keys['sasl.login.read.timeout.ms']
  /**
   * A credential is refreshed at least this many seconds before it expires. Default: 300 seconds.
   */
  readonly saslLoginRefreshBufferSeconds?: Keys['saslLoginRefreshBufferSeconds']
  /**
   * A credential is refreshed at least this many seconds before it expires. Default: 300 seconds.
   */
  readonly 'sasl.login.refresh.buffer.seconds'?: Keys['sasl.login.refresh.buffer.seconds']
  /** The shortest time between two refreshes of a credential, in seconds. Default: 60 seconds. */
  readonly saslLoginRefreshMinPeriodSeconds?: Keys['saslLoginRefreshMinPeriodSeconds']
  /** The shortest time between two refreshes of a credential, in seconds. Default: 60 seconds. */
  readonly 'sasl.login.refresh.min.period.seconds'?: Keys['sasl.login.refresh.min.period.seconds']
  /** The fraction of its lifetime after which a credential is refreshed. Default: `0.8`. */
  readonly saslLoginRefreshWindowFactor?: Keys['saslLoginRefreshWindowFactor']
  /** The fraction of its lifetime after which a credential is refreshed. Default: `0.8`. */
  readonly 'sasl.login.refresh.window.factor'?: Keys['sasl.login.refresh.window.factor']
  /** The random variation of that time, as a fraction of the lifetime. Default: `0.05`. */
  readonly saslLoginRefreshWindowJitter?: Keys['saslLoginRefreshWindowJitter']
  /** The random variation of that time, as a fraction of the lifetime. Default: `0.05`. */
  readonly 'sasl.login.refresh.window.jitter'?: Keys['sasl.login.refresh.window.jitter']
  /** The first wait between two attempts to reach the identity provider. Default: 100 ms. */
  readonly saslLoginRetryBackoffMs?: Keys['saslLoginRetryBackoffMs']
  /** The first wait between two attempts to reach the identity provider. Default: 100 ms. */
  readonly 'sasl.login.retry.backoff.ms'?: Keys['sasl.login.retry.backoff.ms']
  /** The longest wait between two attempts to reach the identity provider. Default: 10000 ms. */
  readonly saslLoginRetryBackoffMaxMs?: Keys['saslLoginRetryBackoffMaxMs']
  /** The longest wait between two attempts to reach the identity provider. Default: 10000 ms. */
  readonly 'sasl.login.retry.backoff.max.ms'?: Keys['sasl.login.retry.backoff.max.ms']
  /** The Kerberos principal name of the brokers. Default: none. */
  readonly saslKerberosServiceName?: Keys['saslKerberosServiceName']
  /** The Kerberos principal name of the brokers. Default: none. */
  readonly 'sasl.kerberos.service.name'?: Keys['sasl.kerberos.service.name']
  /**
   * The path of the command kinit. Has no effect: the Kerberos library renews tickets. Default:
   * `/usr/bin/kinit`.
   */
  readonly saslKerberosKinitCmd?: Keys['saslKerberosKinitCmd']
  /**
   * The path of the command kinit. Has no effect: the Kerberos library renews tickets. Default:
   * `/usr/bin/kinit`.
   */
  readonly 'sasl.kerberos.kinit.cmd'?: Keys['sasl.kerberos.kinit.cmd']
  /**
   * The shortest time between two Kerberos authentications. Has no effect: the Kerberos library
   * renews tickets. Default: 60000 ms.
   */
  readonly saslKerberosMinTimeBeforeRelogin?: Keys['saslKerberosMinTimeBeforeRelogin']
  /**
   * The shortest time between two Kerberos authentications. Has no effect: the Kerberos library
   * renews tickets. Default: 60000 ms.
   */
  readonly 'sasl.kerberos.min.time.before.relogin'?: Keys['sasl.kerberos.min.time.before.relogin']
  /**
   * The random variation of the renewal time, as a fraction. Has no effect: the Kerberos library
   * renews tickets. Default: `0.05`.
   */
  readonly saslKerberosTicketRenewJitter?: Keys['saslKerberosTicketRenewJitter']
  /**
   * The random variation of the renewal time, as a fraction. Has no effect: the Kerberos library
   * renews tickets. Default: `0.05`.
   */
  readonly 'sasl.kerberos.ticket.renew.jitter'?: Keys['sasl.kerberos.ticket.renew.jitter']
  /**
   * The fraction of its lifetime after which a ticket is renewed. Has no effect: the Kerberos
   * library renews tickets. Default: `0.8`.
   */
  readonly saslKerberosTicketRenewWindowFactor?: Keys['saslKerberosTicketRenewWindowFactor']
  /**
   * The fraction of its lifetime after which a ticket is renewed. Has no effect: the Kerberos
   * library renews tickets. Default: `0.8`.
   */
  readonly 'sasl.kerberos.ticket.renew.window.factor'?: Keys['sasl.kerberos.ticket.renew.window.factor']
  /** The algorithm that signs the assertion. Default: `RS256`. */
  readonly saslOauthbearerAssertionAlgorithm?: Keys['saslOauthbearerAssertionAlgorithm']
  /** The algorithm that signs the assertion. Default: `RS256`. */
  readonly 'sasl.oauthbearer.assertion.algorithm'?: Keys['sasl.oauthbearer.assertion.algorithm']
  /** The audience of the assertion. Default: none. */
  readonly saslOauthbearerAssertionClaimAud?: Keys['saslOauthbearerAssertionClaimAud']
  /** The audience of the assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.claim.aud'?: Keys['sasl.oauthbearer.assertion.claim.aud']
  /** How long the assertion is valid, in seconds. Default: 300 seconds. */
  readonly saslOauthbearerAssertionClaimExpSeconds?: Keys['saslOauthbearerAssertionClaimExpSeconds']
  /** How long the assertion is valid, in seconds. Default: 300 seconds. */
  readonly 'sasl.oauthbearer.assertion.claim.exp.seconds'?: Keys['sasl.oauthbearer.assertion.claim.exp.seconds']
  /** The issuer of the assertion. Default: none. */
  readonly saslOauthbearerAssertionClaimIss?: Keys['saslOauthbearerAssertionClaimIss']
  /** The issuer of the assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.claim.iss'?: Keys['sasl.oauthbearer.assertion.claim.iss']
  /**
   * Whether tokens are accepted if no expected audience is configured. Has no effect: only brokers
   * check tokens. Default: `false`.
   */
  readonly saslOauthbearerAllowUnverifiedAudience?: Keys['saslOauthbearerAllowUnverifiedAudience']
  /**
   * Whether tokens are accepted if no expected audience is configured. Has no effect: only brokers
   * check tokens. Default: `false`.
   */
  readonly 'sasl.oauthbearer.allow.unverified.audience'?: Keys['sasl.oauthbearer.allow.unverified.audience']
  /**
   * Whether tokens are accepted if no expected issuer is configured. Has no effect: only brokers
   * check tokens. Default: `false`.
   */
  readonly saslOauthbearerAllowUnverifiedIssuer?: Keys['saslOauthbearerAllowUnverifiedIssuer']
  /**
   * Whether tokens are accepted if no expected issuer is configured. Has no effect: only brokers
   * check tokens. Default: `false`.
   */
  readonly 'sasl.oauthbearer.allow.unverified.issuer'?: Keys['sasl.oauthbearer.allow.unverified.issuer']
  /** Whether the assertion contains an id (`jti`). Default: `false`. */
  readonly saslOauthbearerAssertionClaimJtiInclude?: Keys['saslOauthbearerAssertionClaimJtiInclude']
  /** Whether the assertion contains an id (`jti`). Default: `false`. */
  readonly 'sasl.oauthbearer.assertion.claim.jti.include'?: Keys['sasl.oauthbearer.assertion.claim.jti.include']
  /** How many seconds before its creation the assertion becomes valid. Default: 60 seconds. */
  readonly saslOauthbearerAssertionClaimNbfSeconds?: Keys['saslOauthbearerAssertionClaimNbfSeconds']
  /** How many seconds before its creation the assertion becomes valid. Default: 60 seconds. */
  readonly 'sasl.oauthbearer.assertion.claim.nbf.seconds'?: Keys['sasl.oauthbearer.assertion.claim.nbf.seconds']
  /** The subject of the assertion. Default: none. */
  readonly saslOauthbearerAssertionClaimSub?: Keys['saslOauthbearerAssertionClaimSub']
  /** The subject of the assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.claim.sub'?: Keys['sasl.oauthbearer.assertion.claim.sub']
  /** The file that contains a complete assertion. Default: none. */
  readonly saslOauthbearerAssertionFile?: Keys['saslOauthbearerAssertionFile']
  /** The file that contains a complete assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.file'?: Keys['sasl.oauthbearer.assertion.file']
  /** The file that contains the private key that signs the assertion. Default: none. */
  readonly saslOauthbearerAssertionPrivateKeyFile?: Keys['saslOauthbearerAssertionPrivateKeyFile']
  /** The file that contains the private key that signs the assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.private.key.file'?: Keys['sasl.oauthbearer.assertion.private.key.file']
  /** The passphrase of that private key. Default: none. */
  readonly saslOauthbearerAssertionPrivateKeyPassphrase?: Keys['saslOauthbearerAssertionPrivateKeyPassphrase']
  /** The passphrase of that private key. Default: none. */
  readonly 'sasl.oauthbearer.assertion.private.key.passphrase'?: Keys['sasl.oauthbearer.assertion.private.key.passphrase']
  /** The file that contains a template for the assertion. Default: none. */
  readonly saslOauthbearerAssertionTemplateFile?: Keys['saslOauthbearerAssertionTemplateFile']
  /** The file that contains a template for the assertion. Default: none. */
  readonly 'sasl.oauthbearer.assertion.template.file'?: Keys['sasl.oauthbearer.assertion.template.file']
  /** The client id for the identity provider. Default: none. */
  readonly saslOauthbearerClientCredentialsClientId?: Keys['saslOauthbearerClientCredentialsClientId']
  /** The client id for the identity provider. Default: none. */
  readonly 'sasl.oauthbearer.client.credentials.client.id'?: Keys['sasl.oauthbearer.client.credentials.client.id']
  /** The client secret for the identity provider. Default: none. */
  readonly saslOauthbearerClientCredentialsClientSecret?: Keys['saslOauthbearerClientCredentialsClientSecret']
  /** The client secret for the identity provider. Default: none. */
  readonly 'sasl.oauthbearer.client.credentials.client.secret'?: Keys['sasl.oauthbearer.client.credentials.client.secret']
  /**
   * The allowed difference between the clocks of the client and the identity provider, in seconds.
   * Has no effect: only brokers check tokens. Default: 30 seconds.
   */
  readonly saslOauthbearerClockSkewSeconds?: Keys['saslOauthbearerClockSkewSeconds']
  /**
   * The allowed difference between the clocks of the client and the identity provider, in seconds.
   * Has no effect: only brokers check tokens. Default: 30 seconds.
   */
  readonly 'sasl.oauthbearer.clock.skew.seconds'?: Keys['sasl.oauthbearer.clock.skew.seconds']
  /** The accepted audiences. Has no effect: only brokers check tokens. Default: empty. */
  readonly saslOauthbearerExpectedAudience?: Keys['saslOauthbearerExpectedAudience']
  /** The accepted audiences. Has no effect: only brokers check tokens. Default: empty. */
  readonly 'sasl.oauthbearer.expected.audience'?: Keys['sasl.oauthbearer.expected.audience']
  /** The accepted issuer. Has no effect: only brokers check tokens. Default: none. */
  readonly saslOauthbearerExpectedIssuer?: Keys['saslOauthbearerExpectedIssuer']
  /** The accepted issuer. Has no effect: only brokers check tokens. Default: none. */
  readonly 'sasl.oauthbearer.expected.issuer'?: Keys['sasl.oauthbearer.expected.issuer']
  /**
   * Whether the client id and the client secret are URL-encoded in the header. Default: `false`.
   */
  readonly saslOauthbearerHeaderUrlencode?: Keys['saslOauthbearerHeaderUrlencode']
  /**
   * Whether the client id and the client secret are URL-encoded in the header. Default: `false`.
   */
  readonly 'sasl.oauthbearer.header.urlencode'?: Keys['sasl.oauthbearer.header.urlencode']
  /**
   * The time between two refreshes of the key set (JWKS). Has no effect: only brokers check tokens.
   * Default: 3600000 ms.
   */
  readonly saslOauthbearerJwksEndpointRefreshMs?: Keys['saslOauthbearerJwksEndpointRefreshMs']
  /**
   * The time between two refreshes of the key set (JWKS). Has no effect: only brokers check tokens.
   * Default: 3600000 ms.
   */
  readonly 'sasl.oauthbearer.jwks.endpoint.refresh.ms'?: Keys['sasl.oauthbearer.jwks.endpoint.refresh.ms']
  /**
   * The first wait between two attempts to fetch the key set. Has no effect: only brokers check
   * tokens. Default: 100 ms.
   */
  readonly saslOauthbearerJwksEndpointRetryBackoffMs?: Keys['saslOauthbearerJwksEndpointRetryBackoffMs']
  /**
   * The first wait between two attempts to fetch the key set. Has no effect: only brokers check
   * tokens. Default: 100 ms.
   */
  readonly 'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'?: Keys['sasl.oauthbearer.jwks.endpoint.retry.backoff.ms']
  /**
   * The longest wait between two attempts to fetch the key set. Has no effect: only brokers check
   * tokens. Default: 10000 ms.
   */
  readonly saslOauthbearerJwksEndpointRetryBackoffMaxMs?: Keys['saslOauthbearerJwksEndpointRetryBackoffMaxMs']
  /**
   * The longest wait between two attempts to fetch the key set. Has no effect: only brokers check
   * tokens. Default: 10000 ms.
   */
  readonly 'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'?: Keys['sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms']
  /** The URL of the key set (JWKS). Has no effect: only brokers check tokens. Default: none. */
  readonly saslOauthbearerJwksEndpointUrl?: Keys['saslOauthbearerJwksEndpointUrl']
  /** The URL of the key set (JWKS). Has no effect: only brokers check tokens. Default: none. */
  readonly 'sasl.oauthbearer.jwks.endpoint.url'?: Keys['sasl.oauthbearer.jwks.endpoint.url']
  /**
   * The Java class that retrieves tokens. The classes of Apache Kafka are built in; others are
   * rejected. Default: none.
   */
  readonly saslOauthbearerJwtRetrieverClass?: Keys['saslOauthbearerJwtRetrieverClass']
  /**
   * The Java class that retrieves tokens. The classes of Apache Kafka are built in; others are
   * rejected. Default: none.
   */
  readonly 'sasl.oauthbearer.jwt.retriever.class'?: Keys['sasl.oauthbearer.jwt.retriever.class']
  /**
   * The Java class that validates tokens. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly saslOauthbearerJwtValidatorClass?: Keys['saslOauthbearerJwtValidatorClass']
  /**
   * The Java class that validates tokens. Has no effect: Java classes cannot be loaded. Default:
   * none.
   */
  readonly 'sasl.oauthbearer.jwt.validator.class'?: Keys['sasl.oauthbearer.jwt.validator.class']
  /** The scope that the client requests. Default: none. */
  readonly saslOauthbearerScope?: Keys['saslOauthbearerScope']
  /** The scope that the client requests. Default: none. */
  readonly 'sasl.oauthbearer.scope'?: Keys['sasl.oauthbearer.scope']
  /**
   * The name of the claim that contains the scope. Has no effect: only brokers check tokens.
   * Default: `scope`.
   */
  readonly saslOauthbearerScopeClaimName?: Keys['saslOauthbearerScopeClaimName']
  /**
   * The name of the claim that contains the scope. Has no effect: only brokers check tokens.
   * Default: `scope`.
   */
  readonly 'sasl.oauthbearer.scope.claim.name'?: Keys['sasl.oauthbearer.scope.claim.name']
  /**
   * The name of the claim that contains the subject. Has no effect: only brokers check tokens.
   * Default: `sub`.
   */
  readonly saslOauthbearerSubClaimName?: Keys['saslOauthbearerSubClaimName']
  /**
   * The name of the claim that contains the subject. Has no effect: only brokers check tokens.
   * Default: `sub`.
   */
  readonly 'sasl.oauthbearer.sub.claim.name'?: Keys['sasl.oauthbearer.sub.claim.name']
  /** The URL from which the client requests tokens. Default: none. */
  readonly saslOauthbearerTokenEndpointUrl?: Keys['saslOauthbearerTokenEndpointUrl']
  /** The URL from which the client requests tokens. Default: none. */
  readonly 'sasl.oauthbearer.token.endpoint.url'?: Keys['sasl.oauthbearer.token.endpoint.url']
  /**
   * Only for a node of Samsa: the principal, as JSON, whose permissions replace its own after
   * authentication. Hosted services and connectors use it. Default: none.
   */
  readonly impersonation?: Keys['impersonation']
}
