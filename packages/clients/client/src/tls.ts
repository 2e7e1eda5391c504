import { storeFilesStamp, loadTlsSettings } from '@samsa/auth'
import type { SslConfig } from '@samsa/auth'
import { TlsSettingsError, withTls } from '@samsa/ports'
import type { TlsContext, TlsSettings, World } from '@samsa/ports'
import { ConfigError } from '@samsa/settings'
import type { SslOptions } from './configuration/ssl-keys.ts'

/**
 * Returns a world whose connections and listeners use TLS. New connections use renewed files; if
 * these cannot be loaded, `warn` is called and the old ones stay in use. Throws a ConfigError if
 * the first ones cannot be loaded.
 */
export function worldWithTls(
  world: World,
  config: SslConfig & Pick<TlsSettings, 'clientAuth'> & { readonly ssl: boolean | SslOptions },
  warn?: (message: string) => void,
): World {
  const { network, disk } = world
  const nodeOptions = typeof config.ssl === 'object' ? config.ssl : undefined
  let loaded: { readonly stamp: string; readonly context: TlsContext } | undefined
  const current = (): TlsContext => {
    const stamp = storeFilesStamp(config, disk)
    if (loaded?.stamp === stamp) return loaded.context
    try {
      loaded = {
        stamp,
        context: network.tlsContext({
          ...loadTlsSettings(config, disk),
          clientAuth: config.clientAuth ?? 'none',
          nodeOptions,
        }),
      }
    } catch (error) {
      if (!(error instanceof TlsSettingsError)) throw error
      if (loaded === undefined) throw new ConfigError('ssl', error.message)
      warn?.(`The client keeps its old certificates. ${error.message}`)
      loaded = { ...loaded, stamp }
    }
    return loaded.context
  }
  current()
  return { ...world, network: withTls(network, current) }
}

/** The settings that decide which brokers a client believes, as a string without secrets. */
export function trustOf(config: SslConfig & { readonly ssl: boolean | SslOptions }): string {
  const { ca, rejectUnauthorized, checkServerIdentity, servername } =
    typeof config.ssl === 'object' ? config.ssl : {}
  return JSON.stringify([
    [config.sslTruststoreLocation, config.sslTruststoreCertificates],
    [config.sslEndpointIdentificationAlgorithm, ca, rejectUnauthorized, servername],
    checkServerIdentity !== undefined,
  ])
}
