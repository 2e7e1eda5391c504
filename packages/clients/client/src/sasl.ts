import { SaslConfigError, SaslSettings } from '@samsa/auth'
import type { World } from '@samsa/ports'
import { camelName, ConfigError } from '@samsa/settings'
import type { ValuesOf } from '@samsa/settings'
import { asError } from '@samsa/stdx'
import { oauthBearerClient, RpcError, saslClient } from '@samsa/wire'
import type { BearerToken, SaslClient } from '@samsa/wire'
import { checkOptions } from './configuration/other-names.ts'
import type { saslKeys } from './configuration/sasl-keys.ts'
import type { TokenCallback } from './configuration/sasl-options.ts'

/** The keys for which the fields of the option `sasl` stand. */
const KEY_OF_FIELD: Readonly<Record<string, keyof typeof saslKeys>> = {
  username: 'sasl.username',
  password: 'sasl.password',
  tokenAuth: 'sasl.token.auth',
  tokenEndpointUrl: 'sasl.oauthbearer.token.endpoint.url',
  clientId: 'sasl.oauthbearer.client.credentials.client.id',
  clientSecret: 'sasl.oauthbearer.client.credentials.client.secret',
  scope: 'sasl.oauthbearer.scope',
  serviceName: 'sasl.kerberos.service.name',
  principal: 'sasl.kerberos.principal',
  keytab: 'sasl.kerberos.keytab',
}

/**
 * The mechanism of a client, from the option `sasl` and the `sasl.*` keys. Throws a ConfigError.
 */
export function configuredSasl(world: World, values: ValuesOf<typeof saslKeys>): SaslClient {
  const option = values.sasl ?? { mechanism: values.saslMechanism }
  if ('authenticate' in option) return option
  checkOptions('sasl', option, ['mechanism', 'token', ...Object.keys(KEY_OF_FIELD)])
  const ofOption = new Map<string | undefined, unknown>(
    Object.entries(option).map(([field, value]) => [KEY_OF_FIELD[field], value]),
  )
  const ofKeys = new Map<string, unknown>(Object.entries(values))
  const readString = (key: string): string | undefined => {
    const value = ofOption.get(key) ?? ofKeys.get(camelName(key))
    // False is the default of all flags, and must not hide an option of JAAS.
    return value === undefined || value === false ? undefined : String(value)
  }
  try {
    const mechanism = option.mechanism.trim().toUpperCase()
    const settings = new SaslSettings({
      mechanism,
      textOf: readString,
      sections: ['KafkaClient'],
      disk: world.disk,
    })
    if (!('token' in option) || mechanism !== 'OAUTHBEARER') return saslClient(world, settings)
    if (typeof option.token !== 'function')
      throw new ConfigError('sasl', 'sasl.token must be a function that returns a token')
    return oauthBearerClient(world, settings, () => tokenFrom(option.token))
  } catch (error) {
    throw error instanceof SaslConfigError ? new ConfigError(error.key, error.message) : error
  }
}

/**
 * A callback that throws is retried like a broker that cannot be reached, since it usually asks
 * another service.
 */
async function tokenFrom(callback: TokenCallback): Promise<BearerToken> {
  let returned: string | BearerToken | undefined
  try {
    returned = await callback()
  } catch (error) {
    throw new RpcError('connect', `sasl.token threw: ${asError(error).message}`)
  }
  const token = typeof returned === 'string' ? { value: returned } : returned
  if (typeof token?.value !== 'string')
    throw new Error('sasl.token must return a string, or { value, expiresAtMs, extensions }')
  return token
}
