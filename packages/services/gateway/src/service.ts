import type { Impersonation } from '@samsa/auth'
import { isMaskKey } from '@samsa/masks'
import type { Web } from '@samsa/ports'
import { requireHttps } from '@samsa/service-kit'
import type { HttpService, HttpServiceHost } from '@samsa/service-kit'
import { Gateway } from './gateway.ts'
import type { GatewayOptions } from './options.ts'
import { gatewayKeys, schemaKeys } from './settings.ts'

interface GatewayHost extends HttpServiceHost, Pick<GatewayOptions, 'login' | 'limitUser'> {
  /** The node's own registry, which is used unless `schema.registry.url` is set. */
  readonly ownRegistryUrl?: string | undefined
  /** Returns an Authorization header that the node's own registry takes for that user. */
  readonly vouchFor?: ((user: Impersonation) => string) | undefined
  /** Sends the requests to the registry. */
  readonly web?: Web | undefined
  /** Whether the brokers get passwords only through TLS. Then the registry must, too. */
  readonly mustEncrypt: boolean
  /** Rules that apply besides the keys `mask.*` of the settings. */
  readonly sharedMasks?: ReadonlyMap<string, string>
}

/** The gateway as a service. Throws a SetupError or a ConfigError for an invalid setting. */
export function startGatewayService(host: GatewayHost): HttpService {
  return new Gateway({ ...host, ...readGatewaySettings(host) })
}

/** The first step of `startGatewayService`. */
export function readGatewaySettings(
  host: Pick<
    GatewayHost,
    'settings' | 'logger' | 'ownRegistryUrl' | 'vouchFor' | 'web' | 'mustEncrypt' | 'sharedMasks'
  >,
): Pick<GatewayOptions, 'registry' | 'masks' | 'config'> {
  const { settings, ownRegistryUrl, web, mustEncrypt, sharedMasks = [] } = host
  const config = settings.read(gatewayKeys)
  const { schemaRegistryUrl, schemaIgnoreRules: ignoreRules } = settings.read(schemaKeys)
  if (mustEncrypt) requireHttps(settings.fullKey('schema.registry.url'), schemaRegistryUrl)
  const url = schemaRegistryUrl?.join() ?? ownRegistryUrl
  const masks = new Map([...settings.rest(isMaskKey), ...sharedMasks])
  settings.warnOfUnread(host.logger)
  const vouchFor = url === ownRegistryUrl ? host.vouchFor : undefined
  return { registry: url ? { url, web, ignoreRules, vouchFor } : undefined, masks, config }
}
