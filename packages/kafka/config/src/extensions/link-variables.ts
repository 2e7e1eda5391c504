// The client files of a link may have variables in place of secrets, which each broker resolves.
import { listed } from '@samsa/stdx'
import type { Properties } from '../config-entry.ts'
import { resolveVariables } from '../sources/config-providers.ts'
import type { ProviderAccess } from '../sources/config-providers.ts'
import type { StoredClient } from './link-config.ts'

const PROVIDER = 'config.providers.link'

/** Whether a value has a variable of the config provider `link`. */
export function hasLinkVariable(value: string): boolean {
  return value.includes('${link:')
}

/**
 * Returns the client with the values of its variables, or else the problem. `node` is the
 * configuration at the start. Whoever defines a link can send these values anywhere, so only the
 * provider `link` is used, and only if it is limited to some paths or names.
 */
export function resolveLinkClient(
  client: StoredClient,
  node: Properties,
  access: ProviderAccess,
): StoredClient | string {
  const variable = Object.entries(client.properties).filter(
    ([key, value]) => hasLinkVariable(value) && !key.startsWith('config.providers'),
  )
  if (variable.length === 0) return client
  const className = node.get(`${PROVIDER}.class`)
  const names = node.get('config.providers')?.split(',') ?? []
  if (className === undefined || !names.some((name) => name.trim() === 'link'))
    return 'The link has variables, but a broker has no config provider with the name link.'
  const limit = className.includes('EnvVar') ? 'allowlist.pattern' : 'allowed.paths'
  if (!node.get(`${PROVIDER}.param.${limit}`)?.trim())
    return `The link has variables, but a broker lacks ${PROVIDER}.param.${limit}.`
  const provider = [...node].filter(([key]) => key.startsWith(`${PROVIDER}.`))
  const { properties, unresolved } = resolveVariables(
    new Map([...variable, ...provider, ['config.providers', 'link']]),
    access,
  )
  if (unresolved.size > 0)
    return `The config provider link of a broker has no value for ${listed([...unresolved])}. Check that the secret exists, and that ${limit} covers it.`
  const resolved = variable.map(([key]) => [key, properties.get(key)?.trim()])
  return { ...client, properties: { ...client.properties, ...Object.fromEntries(resolved) } }
}
