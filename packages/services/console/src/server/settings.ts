import { ConfigError } from '@samsa/client'
import { isMaskKey, namePattern, readMaskRules } from '@samsa/masks'
import type { MaskRule } from '@samsa/masks'
import { isLoopback, nearestName } from '@samsa/stdx'
import type { PluginRule } from '../messages/plugins.ts'

/** docs/operate/console-server.md describes the keys. */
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

const HOUR_MS = 3_600_000

/** Throws a ConfigError, also for an unknown key: a misspelt mask must not show the data. */
export function readSettings(properties: ReadonlyMap<string, string>): Settings {
  const keys = new Keys(properties)
  const url = keys.url('url')
  const settings = {
    isReadOnly: keys.oneOf('read.only', ['true', 'false']) === 'true',
    isOpen: keys.oneOf('authentication.method', ['NONE']) !== undefined,
    url,
    basePath: basePathOf(url),
    sessionMs: Number(
      keys.parsed(
        'session.max.ms',
        'a number from 1 to 999999999',
        (text) => /^[1-9]\d{0,8}$/.exec(text)?.[0],
      ) ?? 8 * HOUR_MS,
    ),
    auditTopic: keys.text('audit.topic') ?? '_console-audit',
    auditsReads: keys.oneOf('audit.reads', ['true', 'false']) === 'true',
    masks: readMaskRules(properties),
    plugins: keys.prefixes(/^serde\.[^.]+/).map((prefix) => pluginRule(keys, prefix)),
    ignoresRules: keys.oneOf('schema.ignore.rules', ['true', 'false']) === 'true',
    sql: sqlSettings(keys),
    oidc: properties.keys().some((key) => key.startsWith('oidc.'))
      ? oidcSettings(keys, url)
      : undefined,
    ldap: keys.prefixes(/^ldap\./).length > 0 ? ldapSettings(keys) : undefined,
    roles: (keys.text('roles')?.split(/\s*,\s*/) ?? []).map((name) => role(keys, name)),
    setupAdmins: keys.names('setup.admins'),
  }
  keys.rejectUnknown()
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

function role(keys: Keys, name: string): Role {
  const [ldapFilter, groups] = [
    keys.text(`role.${name}.ldap.filter`),
    keys.names(`role.${name}.groups`),
  ]
  if (!ldapFilter && !groups) missing(`role.${name}.ldap.filter or role.${name}.groups`)
  return {
    name,
    ldapFilter,
    groups,
    isReadOnly: keys.oneOf(`role.${name}.read.only`, ['true', 'false']) === 'true',
  }
}

function sqlSettings(keys: Keys): Settings['sql'] {
  const from = (lowest: number, key: string): number | undefined =>
    keys.parsed(key, `a number from ${lowest}`, (text) =>
      /^\d{1,9}$/.test(text) && Number(text) >= lowest ? Number(text) : undefined,
    )
  return {
    maxQueries: from(0, 'sql.max.queries') ?? 2,
    timeoutMs: from(1, 'sql.timeout.ms') ?? 30_000,
    memoryMiB: from(32, 'sql.memory.mib') ?? 256,
  }
}

function pluginRule(keys: Keys, prefix: string): PluginRule {
  const topics = keys.names(`${prefix}.topics`) ?? missing(`${prefix}.topics`)
  const messages = {
    key: keys.text(`${prefix}.key.message`),
    value: keys.text(`${prefix}.value.message`),
  }
  const folder = keys.text(`${prefix}.proto.dir`)
  if (messages.key ?? messages.value)
    return { topics, path: folder ?? missing(`${prefix}.proto.dir`), messages }
  if (folder !== undefined) missing(`${prefix}.value.message`)
  return { topics, path: keys.text(`${prefix}.module`) ?? missing(`${prefix}.module`) }
}

function oidcSettings(keys: Keys, url: URL | undefined): OidcSettings {
  const secureUrl = (key: string): URL => encrypted(key, keys.url(key) ?? missing(key), 'https')
  const isPlain =
    ['authorization', 'token', 'user'].filter((name) => keys.text(`oidc.${name}.url`)).length > 0
  return {
    issuer: secureUrl('oidc.issuer'),
    endpoints: isPlain
      ? {
          authorization: secureUrl('oidc.authorization.url'),
          token: secureUrl('oidc.token.url'),
          user: secureUrl('oidc.user.url'),
        }
      : undefined,
    redirectUrl: new URL(`${basePathOf(url)}/api/oidc/callback`, url ?? missing('url')),
    clientId: keys.text('oidc.client.id') ?? missing('oidc.client.id'),
    clientSecret: keys.text('oidc.client.secret'),
    scope: keys.text('oidc.scope') ?? (isPlain ? '' : 'openid'),
    resource: keys.text('oidc.resource'),
    userClaim: keys.text('oidc.user.claim') ?? 'sub',
    allowedUsers: keys.names('oidc.allowed.users'),
    groupsClaim: keys.text('oidc.groups.claim') ?? 'groups',
    teamsUrl: keys.text('oidc.teams.url') ? secureUrl('oidc.teams.url') : undefined,
  }
}

function ldapSettings(keys: Keys): LdapSettings {
  const required = (key: string): string => keys.text(key) ?? missing(key)
  const url = keys.parsed(
    'ldap.url',
    'ldaps://HOST[:PORT]',
    (text) => (/^ldaps?:\/\/[^/,\s]+\/?$/.test(text) && URL.parse(text)) || undefined,
  )
  const [dn, password] = [keys.text('ldap.bind.dn'), keys.text('ldap.bind.password')]
  return {
    url: encrypted('ldap.url', url ?? missing('ldap.url'), 'ldaps').href,
    caFile: keys.text('ldap.ca.file'),
    bind:
      (dn ?? password)
        ? { dn: required('ldap.bind.dn'), password: required('ldap.bind.password') }
        : undefined,
    baseDn: required('ldap.base.dn'),
    userAttribute: keys.text('ldap.user.attribute') ?? 'uid',
    userFilter: required('ldap.user.filter'),
  }
}

function encrypted(key: string, url: URL, scheme: string): URL {
  if (url.protocol !== `${scheme}:` && !isLoopback(url.hostname))
    throw new ConfigError(key, `${key} needs ${scheme}`)
  return url
}

function missing(key: string): never {
  throw new ConfigError(key, `The console needs the configuration ${key}`)
}

/** An empty value counts as absent. */
class Keys {
  readonly #properties: ReadonlyMap<string, string>
  readonly #known: string[] = []

  constructor(properties: ReadonlyMap<string, string>) {
    this.#properties = properties
  }

  prefixes(pattern: RegExp): string[] {
    return [...new Set(this.#properties.keys().flatMap((key) => pattern.exec(key) ?? []))]
  }

  text(key: string): string | undefined {
    this.#known.push(key)
    return this.#properties.get(key)?.trim() || undefined
  }

  oneOf<const Name extends string>(key: string, names: readonly Name[]): Name | undefined {
    return this.parsed(key, names.join(' or '), (text) =>
      names.find((name) => name.toLowerCase() === text.toLowerCase()),
    )
  }

  url(key: string): URL | undefined {
    return this.parsed(key, 'a URL with http or https', (text) =>
      /^https?:/.test(text) && URL.canParse(text) ? new URL(text) : undefined,
    )
  }

  /** A list of names, in which `*` stands for any text. */
  names(key: string): RegExp | undefined {
    const list = this.text(key)
    return list === undefined ? undefined : namePattern(list)
  }

  parsed<T>(key: string, expected: string, parse: (text: string) => T | undefined): T | undefined {
    const text = this.text(key)
    const value = text === undefined ? undefined : parse(text)
    if (text !== undefined && value === undefined)
      throw new ConfigError(
        key,
        `Invalid value ${text} for configuration ${key}: expected ${expected}`,
      )
    return value
  }

  rejectUnknown(): void {
    const key = this.#properties
      .keys()
      .find((name) => !this.#known.includes(name) && !isMaskKey(name))
    if (key === undefined) return
    const nearest = nearestName(key, this.#known)
    throw new ConfigError(
      key,
      `The console has no configuration ${key}${nearest === undefined ? '' : `. Did you mean ${nearest}?`}`,
    )
  }
}
