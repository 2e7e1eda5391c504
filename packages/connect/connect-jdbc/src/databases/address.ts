import { ConfigException, setting } from '@samsa/connect'

/** `prefer` uses TLS if the server has it. Only the last two check the server's certificate. */
type TlsMode = 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full'

export interface ConnectionSettings {
  readonly url: string
  readonly user: string | null
  readonly password: string | null
}

export interface ServerAddress {
  readonly product: 'postgresql' | 'mysql'
  readonly target: {
    readonly host: string
    readonly port: number
    readonly database: string
    readonly user: string
    readonly password: string
  }
  /** The hosts after the first one, which is in `target`. */
  readonly otherHosts: readonly { readonly host: string; readonly port: number }[]
  readonly tlsMode: TlsMode
  /** The paths of PEM files. */
  readonly tlsFiles: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>>
  /** PostgreSQL's `search_path`. */
  readonly schema: string | undefined
}

const FORMS =
  'jdbc:postgresql://HOST/DATABASE, jdbc:mariadb://HOST/DATABASE, jdbc:mysql://HOST/DATABASE or jdbc:sqlite:FILE'

/** The spellings of the three JDBC drivers. */
const tlsModes: readonly (readonly [TlsMode, ...string[]])[] = [
  ['disable', 'disabled', 'false'],
  ['prefer', 'preferred', 'allow'],
  ['require', 'required', 'trust'],
  ['verify-ca', 'verify_ca'],
  ['verify-full', 'verify_identity', 'true', ''],
]
const tlsParameters = new Set([
  'ssl',
  'usessl',
  'sslmode',
  'sslrootcert',
  'serversslcert',
  'sslcert',
  'sslkey',
])

/** The other parameters that are read, and those that only tune a Java driver. */
const KNOWN_PARAMETER =
  /^(user|password|currentschema|applicationname|useunicode|characterencoding|autoreconnect|allowpublickeyretrieval|rewritebatched\w+|\w*prep(stmt|are)\w*|usecursorfetch|default(row)?fetchsize|tcpkeepalive|stringtype)$/

function warnAboutParameters(url: string): string | undefined {
  const parameters = new URLSearchParams(/\?(.*)/s.exec(url)?.[1])
  parameters.delete('targetServerType', 'primary')
  const names = [...parameters.keys()]
  const ignored = names.filter(
    (name) => !KNOWN_PARAMETER.test(name.toLowerCase()) && !tlsParameters.has(name.toLowerCase()),
  )
  // A name without a value may be the rest of a password with a `&` in it.
  const shown = ignored.map((name) => (url.includes(`${name}=`) ? name : '…'))
  return ignored.length === 0 ? undefined : `has parameters without effect: ${shown.join(', ')}.`
}

export const connectionSettings = {
  'connection.url': setting.string({
    doc: `${FORMS}. Of several hosts, such as \`a:5432,b:5432\`, the first that accepts writes is used. Parameters: user, password, currentSchema, sslmode, and the PEM files sslrootcert, sslcert and sslkey.`,
    importance: 'HIGH',
    warning: warnAboutParameters,
    valid: {
      text: 'a JDBC URL',
      check: (_name, { text }) =>
        void parseAddress({ url: text ?? '', user: null, password: null }),
    },
  }),
  'connection.user': setting.string({
    default: null,
    doc: 'The user of the database.',
    importance: 'HIGH',
  }),
  'connection.password': setting.password({
    default: null,
    doc: 'The password of that user.',
    importance: 'HIGH',
  }),
}

/** The message never quotes the URL, which can hold a password. */
function invalid(reason: string): never {
  throw new ConfigException(`Invalid value for configuration connection.url: ${reason}`)
}

export function parseAddress({
  url: text,
  user,
  password,
}: ConnectionSettings): ServerAddress | { readonly product: 'sqlite'; readonly file: string } {
  const file = /^jdbc:sqlite:(?:file:)?([^?]+)/.exec(text)?.[1]
  if (file !== undefined) return { product: 'sqlite', file }
  const [, scheme, hostList = '', rest = ''] =
    /^jdbc:(postgresql|mariadb|mysql):\/\/([^@/?]+)([/?].*)?$/s.exec(text) ?? []
  const urls = hostList.split(',').map((host) => URL.parse(`${scheme}://${host}${rest}`))
  const [url, ...others] = urls.map((parsed) =>
    parsed?.hostname && !/%(?![\da-f]{2})/i.test(parsed.pathname)
      ? parsed
      : invalid(`expected ${FORMS}`),
  ) as [URL, ...URL[]]
  const parameters = new Map(
    Array.from(url.searchParams, ([name, value]) => [name.toLowerCase(), value]),
  )
  // Other unknown parameters only get a warning, but these secure the connection.
  const unknown = [...parameters.keys()].find(
    (name) =>
      /ssl|tls|certificate|store|channelbinding|gssenc/.test(name) && !tlsParameters.has(name),
  )
  if (unknown !== undefined)
    invalid(
      `the parameter ${unknown} is not supported; use sslmode, sslrootcert, sslcert and sslkey`,
    )
  const mode =
    parameters.get('sslmode') ?? parameters.get('ssl') ?? parameters.get('usessl') ?? 'prefer'
  const product = url.protocol === 'postgresql:' ? 'postgresql' : 'mysql'
  const hostOf = ({ hostname, port }: URL) => ({
    host: hostname.replace(/^\[|]$/g, ''),
    port: Number(port || (product === 'postgresql' ? 5432 : 3306)),
  })
  return {
    product,
    otherHosts: others.map(hostOf),
    target: {
      ...hostOf(url),
      database: decodeURIComponent(url.pathname.slice(1)),
      user: user ?? parameters.get('user') ?? '',
      password: password ?? parameters.get('password') ?? '',
    },
    tlsMode:
      tlsModes.find((names) => names.includes(mode.toLowerCase()))?.[0] ??
      invalid(`sslmode must be one of ${tlsModes.map(([name]) => name).join(', ')}`),
    tlsFiles: {
      ca: parameters.get('sslrootcert') ?? parameters.get('serversslcert'),
      cert: parameters.get('sslcert'),
      key: parameters.get('sslkey'),
    },
    schema: parameters.get('currentschema'),
  }
}
