// Reads the files that configure name resolution on Linux: hosts(5), resolv.conf(5) and
// nsswitch.conf(5).
import { isIP } from 'node:net'

/** The contents of the files; empty for one that does not exist. */
export interface ResolverFiles {
  readonly hosts: string
  readonly resolvConf: string
  readonly nsswitchConf: string
}

/** The queries that the C library would send for a name. */
export interface DnsPlan {
  /** The full names, in the order in which they are tried. */
  readonly names: readonly string[]
  readonly servers: readonly string[]
  /** How long one query may take, with all its attempts. */
  readonly timeoutMs: number
  /** Whether the system has more sources, which may know a name that the DNS does not. */
  readonly hasOtherSources: boolean
}

/** Sources that add only the machine's own names and those of its local link and containers. */
const LOCAL_SOURCE = /^(myhostname|mymachines|mdns[46]?_minimal)$/
const SYSTEMD_STUB = '127.0.0.53'
const MAX_SERVERS = 3
/** The options that make no difference to the addresses, or that are implemented here. */
const KNOWN_OPTION =
  /^(ndots:|timeout:|attempts:|rotate$|edns0$|trust-ad$|single-request(-reopen)?$)/

/**
 * Returns the addresses of a name in the hosts file, or else the queries for it. Returns undefined
 * if only the system's resolver can tell, because it has sources or options that are unknown here.
 */
export function planLookup(
  host: string,
  ownName: string,
  files: ResolverFiles,
): { readonly addresses: readonly string[] } | DnsPlan | undefined {
  const name = host.toLowerCase()
  const sources = hostSources(files.nsswitchConf)
  const filesAt = sources.indexOf('files')
  if (filesAt < 0 || !sources.slice(0, filesAt).every(isLocalSource)) return undefined
  const addresses = wordsOfLines(files.hosts.toLowerCase(), name)
    .filter(([, ...names]) => names.includes(name))
    .flatMap(([address = '']) => (isIP(address) === 0 ? [] : address))
  if (addresses.length > 0) return { addresses: [...new Set(addresses)] }

  const { servers, search, options } = parseResolvConf(files.resolvConf, ownName)
  const others = sources.filter((source) => source !== 'files' && source !== 'dns')
  const asksSameServers = (source: string): boolean =>
    isLocalSource(source) || (source === 'resolve' && servers[0] === SYSTEMD_STUB)
  const isUnderstood =
    sources.includes('dns') &&
    servers.length > 0 &&
    others.every(asksSameServers) &&
    options.every((option) => KNOWN_OPTION.test(option))
  const isOwnOrLink = name === ownName.toLowerCase() || /^[^.]+\.local\.?$/.test(name)
  const isLocal = /(^|\.)localhost\.?$/.test(name) || (others.length > 0 && isOwnOrLink)
  if (!isUnderstood || isLocal || !isDomainName(name)) return undefined

  const option = (key: string, byDefault: number): number => {
    const value = options.findLast((word) => word.startsWith(`${key}:`))?.slice(key.length + 1)
    return value !== undefined && /^\d+$/.test(value) ? Number(value) : byDefault
  }
  const searched = name.endsWith('.') ? [] : search.map((domain) => `${name}.${domain}`)
  const isTriedFirst = name.split('.').length > option('ndots', 1)
  const timeoutS = clamp(option('timeout', 5), 30) * clamp(option('attempts', 2), 5)
  return {
    names: isTriedFirst ? [name, ...searched] : [...searched, name],
    servers,
    timeoutMs: timeoutS * 1000,
    hasOtherSources: others.length > 0,
  }
}

const isLocalSource = (source: string): boolean => LOCAL_SOURCE.test(source)

/** The C library reads a name that ends in a number, such as `127.1`, as an address. */
const isDomainName = (name: string): boolean =>
  /^([\w-]+\.)*[\w-]+\.?$/.test(name) && !/(^|\.)(\d+|0x[\da-f]+)$/.test(name)

const clamp = (value: number, max: number): number => Math.min(Math.max(value, 1), max)

/** musl has no nsswitch.conf, and uses the hosts file and then the DNS. */
function hostSources(nsswitchConf: string): string[] {
  const line = /^\s*hosts:([^#\n]*)/m.exec(nsswitchConf)?.[1] ?? 'files dns'
  return line.replaceAll(/\[.*?\]/g, ' ').match(/\S+/g) ?? []
}

function parseResolvConf(
  text: string,
  ownName: string,
): Record<'servers' | 'search' | 'options', string[]> {
  const lines = wordsOfLines(text)
  const valuesOf = (keyword: string): string[][] =>
    lines.filter(([first]) => first === keyword).map((words) => words.slice(1))
  const ownDomain = ownName.includes('.') ? [ownName.slice(ownName.indexOf('.') + 1)] : []
  const search = lines.findLast(([first]) => first === 'search' || first === 'domain')?.slice(1)
  return {
    servers: valuesOf('nameserver')
      .flatMap(([address = '']) => (isIP(address) === 0 ? [] : address))
      .slice(0, MAX_SERVERS),
    search: (search ?? ownDomain).filter((domain) => domain !== '.'),
    options: valuesOf('options').flat(),
  }
}

/** A hosts file that blocks advertisers has 100,000 lines, so most are skipped by `containing`. */
function wordsOfLines(text: string, containing = ''): string[][] {
  return text
    .split('\n')
    .filter((line) => line.includes(containing))
    .map((line) => line.replace(/[#;].*/, '').match(/\S+/g) ?? [])
}
