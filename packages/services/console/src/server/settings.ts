import { isMaskKey, readMaskRules } from '@samsa/masks'
import type { ServiceSettings } from '@samsa/service-kit'
import { ConfigError } from '@samsa/service-kit/settings'
import type { Definition, ValuesOf } from '@samsa/service-kit/settings'
import { isLoopback } from '@samsa/stdx'
import type { PluginRule } from '../messages/plugins.ts'
import { consoleKeys, ldapKeys, oidcKeys, roleKeys, serdeKeys } from './keys.ts'

/** keys.ts describes them. */
export type Settings = ReturnType<typeof readSettings>
/** For people whom the cluster does not know. */
export type Role = ReturnType<typeof role>
export type LdapSettings = ReturnType<typeof ldapSettings>
export type OidcSettings = ReturnType<typeof oidcSettings>

/** Throws a ConfigError, also for an unknown key: a misspelt mask must not show the data. */
export function readSettings(given: ServiceSettings) {
  const has = (prefix: string): boolean => given.unread.some((key) => key.startsWith(prefix))
  const hasOidc = has('oidc.')
  const hasLdap = has('ldap.')
  const values = given.read(consoleKeys)
  const oidc = given.read(oidcKeys, 'oidc.')
  const ldap = given.read(ldapKeys, 'ldap.')
  const roles = values.roles.map((name) => ({ name, ...given.read(roleKeys, `role.${name}.`) }))
  const serdes = given
    .namesAfter('serde.')
    .map((name) => ({ name, ...given.read(serdeKeys, `serde.${name}.`) }))
  const masks = readMaskRules(given.rest(isMaskKey))
  given.rejectUnread()
  const url = values.url === undefined ? undefined : new URL(values.url)
  const settings = {
    isReadOnly: values.readOnly,
    isOpen: values.authenticationMethod === 'NONE',
    url,
    /** The path of `url`: empty, or as in `/kafka`. */
    basePath: basePathOf(url),
    sessionMs: values.sessionMaxMs,
    auditTopic: values.auditTopic,
    auditsReads: values.auditReads,
    masks,
    plugins: serdes.map(pluginRule),
    ignoresRules: values.schemaIgnoreRules,
    sql: {
      maxQueries: values.sqlMaxQueries,
      timeoutMs: values.sqlTimeoutMs,
      memoryMiB: values.sqlMemoryMib,
    },
    oidc: hasOidc ? oidcSettings(oidc, url) : undefined,
    ldap: hasLdap ? ldapSettings(ldap) : undefined,
    roles: roles.map(role),
    setupAdmins: values.setupAdmins,
  } as const
  if (settings.isOpen && settings.oidc)
    throw new ConfigError(
      'authentication.method',
      'authentication.method=NONE contradicts oidc.issuer',
    )
  if (settings.isOpen && settings.ldap)
    throw new ConfigError(
      'authentication.method',
      'authentication.method=NONE contradicts ldap.url',
    )
  if (settings.roles.length > 0 && !settings.oidc && !settings.ldap)
    throw new ConfigError('roles', 'roles need ldap.url or oidc.issuer')
  return settings
}

/** It becomes a part of the page and of a cookie, so it has only plain characters. */
function basePathOf(url: URL | undefined): string {
  const path = url?.pathname.replace(/\/$/, '') ?? ''
  if (/^(\/[\w.~-]+)*$/.test(path) && !(url?.search || url?.hash)) return path
  throw new ConfigError(
    'url',
    `Invalid value ${url?.href} for configuration url: expected a path such as /kafka, without a query`,
  )
}

type Named<D extends Definition> = ValuesOf<D> & { readonly name: string }

function role({ name, ldapFilter, groups, readOnly }: Named<typeof roleKeys>) {
  if (!ldapFilter && !groups) missing(`role.${name}.ldap.filter or role.${name}.groups`)
  return { name, ldapFilter, groups, isReadOnly: readOnly }
}

function pluginRule({ name, module, protoDir, ...values }: Named<typeof serdeKeys>): PluginRule {
  const prefix = `serde.${name}`
  const topics = values.topics ?? missing(`${prefix}.topics`)
  const messages = { key: values.keyMessage, value: values.valueMessage }
  if (module !== undefined && protoDir !== undefined)
    throw new ConfigError(`${prefix}.module`, `${prefix}.module contradicts ${prefix}.proto.dir`)
  if (messages.key ?? messages.value)
    return { topics, path: protoDir ?? missing(`${prefix}.proto.dir`), messages }
  if (protoDir !== undefined) missing(`${prefix}.value.message`)
  return { topics, path: module ?? missing(`${prefix}.module`) }
}

function oidcSettings(values: ValuesOf<typeof oidcKeys>, url: URL | undefined) {
  const { authorizationUrl, tokenUrl, userUrl, teamsUrl, ...others } = values
  const isPlain = (authorizationUrl ?? tokenUrl ?? userUrl) !== undefined
  return {
    ...others,
    issuer: encrypted('oidc.issuer', values.issuer),
    /** For OAuth 2 without OpenID Connect, which has no discovery and no ID token. */
    endpoints: isPlain
      ? {
          authorization: encrypted('oidc.authorization.url', authorizationUrl),
          token: encrypted('oidc.token.url', tokenUrl),
          user: encrypted('oidc.user.url', userUrl),
        }
      : undefined,
    redirectUrl: new URL(`${basePathOf(url)}/api/oidc/callback`, url ?? missing('url')),
    clientId: values.clientId ?? missing('oidc.client.id'),
    scope: values.scope ?? (isPlain ? '' : 'openid'),
    teamsUrl: teamsUrl === undefined ? undefined : encrypted('oidc.teams.url', teamsUrl),
  }
}

function ldapSettings({ bindDn, bindPassword, ...values }: ValuesOf<typeof ldapKeys>) {
  return {
    ...values,
    url: encrypted('ldap.url', values.url, 'ldaps').href,
    bind:
      (bindDn ?? bindPassword)
        ? {
            dn: bindDn ?? missing('ldap.bind.dn'),
            password: bindPassword ?? missing('ldap.bind.password'),
          }
        : undefined,
    baseDn: values.baseDn ?? missing('ldap.base.dn'),
    userFilter: values.userFilter ?? missing('ldap.user.filter'),
  }
}

function encrypted(key: string, text: string | undefined, scheme = 'https'): URL {
  const url = new URL(text ?? missing(key))
  if (url.protocol !== `${scheme}:` && !isLoopback(url.hostname))
    throw new ConfigError(key, `${key} needs ${scheme}`)
  return url
}

function missing(key: string): never {
  throw new ConfigError(key, `The console needs the configuration ${key}`)
}
