import { isMaskKey } from '@samsa/masks'
import type { Web } from '@samsa/ports'
import { checkedUrl } from '@samsa/service-kit'
import type { HttpService, HttpServiceHost } from '@samsa/service-kit'
import { Gateway } from './gateway.ts'
import { IGNORE_RULES_KEY } from './options.ts'
import type { GatewayOptions } from './options.ts'

interface GatewayHost extends HttpServiceHost, Pick<GatewayOptions, 'login' | 'limitUser'> {
  /** The node's own registry, which is used unless `schema.registry.url` is set. */
  readonly ownRegistryUrl?: string | undefined
  /** Sends the requests to the registry. */
  readonly web?: Web | undefined
  /** Whether the brokers get passwords only through TLS. Then the registry must, too. */
  readonly mustEncrypt: boolean
  /** Rules that apply besides the keys `mask.*` of the settings. */
  readonly sharedMasks?: ReadonlyMap<string, string>
}

const REGISTRY_KEY = 'schema.registry.url'

/** The gateway as a service. Throws a SetupError or a ConfigError for an invalid setting. */
export function startGatewayService(host: GatewayHost): HttpService {
  const { settings, ownRegistryUrl, web, mustEncrypt, sharedMasks = [], ...options } = host
  const givenUrl = settings.text(REGISTRY_KEY)
  const url =
    givenUrl === undefined
      ? ownRegistryUrl
      : checkedUrl(settings.fullKey(REGISTRY_KEY), givenUrl, mustEncrypt)
  const ignoreRules = settings.flag(IGNORE_RULES_KEY)
  const masks = new Map([...settings.rest(isMaskKey), ...sharedMasks])
  return new Gateway({
    ...options,
    registry: url === undefined ? undefined : { url, web, ignoreRules },
    masks,
    config: Object.fromEntries(settings.rest()),
  })
}
