import { isMaskKey, readMaskRules } from '@samsa/masks'
import type { MaskRule } from '@samsa/masks'
import type { ServiceSettings } from '@samsa/service-kit'
import { ConfigError } from '@samsa/service-kit/settings'
import type { Definition, ValuesOf } from '@samsa/service-kit/settings'
import { isLoopback } from '@samsa/stdx'
import type { PluginRule } from '../messages/plugins.ts'
import { consoleKeys, ldapKeys, oidcKeys, roleKeys, serdeKeys } from './keys.ts'

/** keys.ts describes the keys. */
export interface Settings {
  readonly isReadOnly: boolean
  /** `authentication.method=NONE` */
  readonly isOpen: boolean
  /** The address in the browser. */
  readonly url: URL | undefined
  /** The path of `url`: empty, or as in `/kafka`. */
  readonly basePath: string
  readonly sessionMs: number
  readonly auditTopic: string
  readonly auditsReads: boolean
  readonly masks: readonly MaskRule[]
  readonly plugins: readonly PluginRule[]
  /** Whether schemas with rules are used, though those are not executed. */
  readonly ignoresRules: boolean
  readonly sql: {
    readonly maxQueries: number
    readonly timeoutMs: number
    readonly memoryMiB: number
  }
  readonly oidc: OidcSettings | undefined
  readonly ldap: LdapSettings | undefined
  /**
   * A person has the first role that matches. If there are roles, people without one are rejected.
   */
  readonly roles: readonly Role[]
  /** The users of the first cluster who may use the configuration wizard. */
  readonly setupAdmins: RegExp | undefined
}

/** For people whom the cluster does not know. */
export interface Role {
  readonly name: string
  readonly ldapFilter: string | undefined
  /** Groups of the OpenID provider, or teams of GitHub. */
  readonly groups: RegExp | undefined
  readonly isReadOnly: boolean
}

export interface LdapSettings {
  readonly url: string
  readonly caFile: string | undefined
  /** The account that searches. Without it the search is anonymous. */
  readonly bind: { readonly dn: string; readonly password: string } | undefined
  readonly baseDn: string
  readonly userAttribute: string
  readonly userFilter: string
}

export interface OidcSettings {
  readonly issuer: URL
  /** For OAuth 2 without OpenID Connect, which has no discovery and no ID token. */
  readonly endpoints: Readonly<Record<'authorization' | 'token' | 'user', URL>> | undefined
  readonly redirectUrl: URL
  readonly clientId: string
  readonly clientSecret: string | undefined
  readonly scope: string
  readonly resource: string | undefined
  readonly userClaim: string
  readonly allowedUsers: RegExp | undefined
  readonly groupsClaim: string
  /** Lists the teams of a person, as GitHub's `/user/teams` does. */
  readonly teamsUrl: URL | undefined
}

/** Throws a ConfigError, also for an unknown key: a misspelt mask must not show the data. */
export function readSettings(given: ServiceSettings): Settings {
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
  }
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

function role({ name, ldapFilter, groups, readOnly }: Named<typeof roleKeys>): Role {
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

function oidcSettings(values: ValuesOf<typeof oidcKeys>, url: URL | undefined): OidcSettings {
  const { authorizationUrl, tokenUrl, userUrl, teamsUrl, ...others } = values
  const isPlain = (authorizationUrl ?? tokenUrl ?? userUrl) !== undefined
  return {
    ...others,
    issuer: encrypted('oidc.issuer', values.issuer),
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

function ldapSettings({
  bindDn,
  bindPassword,
  ...values
}: ValuesOf<typeof ldapKeys>): LdapSettings {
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
