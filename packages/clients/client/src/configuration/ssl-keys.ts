import type { ConnectionOptions } from 'node:tls'
import { boolean, custom, list, secret, string } from '@samsa/settings'

/** Options of Node's `tls.connect`, such as `ca`, `cert`, `key`, `passphrase` and `servername`. */
export type SslOptions = Omit<ConnectionOptions, 'host' | 'port' | 'path' | 'socket'>

const ssl = custom<boolean | SslOptions>(
  'boolean or object',
  false,
  "true, false, or options of Node's tls.connect",
  "Turns TLS on, whatever `security.protocol` is. `true` uses the `ssl.*` keys; an object has options of Node's `tls.connect`, such as `ca`, `cert` and `key`.",
  (value) => (typeof value === 'object' ? value : boolean(false, '').read(value)),
  { isOwn: true },
)

/** The keys of TLS. */
export const sslKeys = {
  ssl: { ...ssl, isSecret: true },
  'ssl.protocol': string(
    'TLSv1.3',
    'The newest TLS version that the client offers if `ssl.enabled.protocols` is empty.',
  ),
  'ssl.provider': string(undefined, 'The Java security provider for TLS.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'ssl.cipher.suites': list(
    [],
    'The cipher suites that the client offers. By default all supported ones.',
  ),
  'ssl.enabled.protocols': list(
    ['TLSv1.2', 'TLSv1.3'],
    'The TLS versions that the client accepts.',
  ),
  'ssl.endpoint.identification.algorithm': string(
    'https',
    'How the client verifies the host name of the broker. An empty value turns the verification off.',
  ),
  'ssl.engine.factory.class': string(undefined, 'The Java class that creates TLS engines.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'ssl.keymanager.algorithm': string('SunX509', 'The algorithm of the Java key manager.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'ssl.trustmanager.algorithm': string('PKIX', 'The algorithm of the Java trust manager.', {
    noEffect: 'Java classes cannot be loaded',
  }),
  'ssl.secure.random.implementation': string(
    undefined,
    'The Java implementation of secure random numbers.',
    {
      noEffect: 'Java classes cannot be loaded',
    },
  ),
  'ssl.keystore.type': string(
    'JKS',
    'The format of the key store: JKS, PKCS12 or PEM. The client detects it from the contents.',
  ),
  'ssl.keystore.location': string(
    undefined,
    'The file that contains the client certificate and its private key.',
  ),
  'ssl.keystore.password': secret('The password of the key store.'),
  'ssl.keystore.key': secret('The private key in PEM format.'),
  'ssl.keystore.certificate.chain': secret('The certificate chain in PEM format.'),
  'ssl.key.password': secret('The password of the private key.'),
  'ssl.truststore.type': string(
    'JKS',
    'The format of the trust store: JKS, PKCS12 or PEM. The client detects it from the contents.',
  ),
  'ssl.truststore.location': string(undefined, 'The file that contains the trusted certificates.'),
  'ssl.truststore.password': secret('The password of the trust store.'),
  'ssl.truststore.certificates': secret('The trusted certificates in PEM format.'),
}
