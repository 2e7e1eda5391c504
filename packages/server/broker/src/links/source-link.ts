import { loadTlsSettings, SaslSettings } from '@samsa/auth'
import type { SslConfig } from '@samsa/auth'
import { ConfigResourceType, definitionOf } from '@samsa/config'
import type { StoredClient } from '@samsa/config'
import { withOnlyFiles, withTls } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { saslAuthentication, saslClient } from '@samsa/wire'
import type { NodeLink } from '../network/node-connections.ts'

/**
 * How this node connects to the source of a link: as a client with the link's own certificates and
 * credentials. Throws if these are invalid.
 */
export function sourceLink(nodeWorld: World, { properties, files }: StoredClient): NodeLink {
  const world = withOnlyFiles(nodeWorld, files)
  const { clock, random, disk } = world
  // Clients and brokers have the same defaults for these keys.
  const textOf = (key: string): string | undefined =>
    properties[key] ??
    definitionOf(ConfigResourceType.BROKER)?.keys.get(key)?.defaultText ??
    undefined
  const protocol = properties['security.protocol']?.toUpperCase() ?? 'PLAINTEXT'
  const context = protocol.endsWith('SSL')
    ? world.network.tlsContext(loadTlsSettings(sslConfig(textOf), disk))
    : undefined
  const network = context === undefined ? world.network : withTls(world.network, () => context)
  if (!protocol.startsWith('SASL')) return { network, clock }
  const mechanism = properties['sasl.mechanism']?.toUpperCase() ?? 'GSSAPI'
  const client = saslClient(
    world,
    new SaslSettings({ mechanism, textOf, sections: ['KafkaClient'], disk }),
  )
  return {
    network,
    clock,
    // The requests on the connection fail with the reason.
    authenticate: (connection, versions) =>
      void connection.authenticate(saslAuthentication(client, versions, random)).catch(() => {}),
  }
}

function sslConfig(textOf: (key: string) => string | undefined): SslConfig {
  const list = (key: string): string[] => textOf(key)?.match(/[^\s,]+/g) ?? []
  return {
    sslProtocol: textOf('ssl.protocol') ?? '',
    sslEnabledProtocols: list('ssl.enabled.protocols'),
    sslCipherSuites: list('ssl.cipher.suites'),
    sslEndpointIdentificationAlgorithm: textOf('ssl.endpoint.identification.algorithm') ?? 'https',
    sslKeystoreLocation: textOf('ssl.keystore.location'),
    sslKeystorePassword: textOf('ssl.keystore.password'),
    sslKeystoreKey: textOf('ssl.keystore.key'),
    sslKeystoreCertificateChain: textOf('ssl.keystore.certificate.chain'),
    sslKeyPassword: textOf('ssl.key.password'),
    sslTruststoreLocation: textOf('ssl.truststore.location'),
    sslTruststorePassword: textOf('ssl.truststore.password'),
    sslTruststoreCertificates: textOf('ssl.truststore.certificates'),
  }
}
