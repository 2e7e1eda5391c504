// Which proxy a request takes. The variables have no standard; these rules are close to Go's.
import { BlockList, isIP } from 'node:net'
import type { WebRequest } from '@samsa/ports'
import { isLoopback } from '@samsa/stdx'

/** Undefined for a direct connection. Throws a TypeError if the proxy's URL is invalid. */
export function chooseProxy(
  target: URL,
  setting?: WebRequest['proxy'],
  env: Readonly<Record<string, string | undefined>> = process.env,
): URL | undefined {
  if (setting === false) return undefined
  if (setting) return parseProxy(setting, 'the proxy')
  const { host, port } = toAddress(target)
  // The proxy would connect to its own machine.
  if (isLoopback(host) || ['0.0.0.0', '::'].includes(host)) return undefined
  const name = target.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const read = (variable: string): string => {
    try {
      return env[variable.toLowerCase()] || env[variable] || ''
    } catch {
      // Deno without --allow-env.
      return ''
    }
  }
  if (read(name) === '') return undefined
  const exceptions = read('NO_PROXY')
    .toLowerCase()
    .match(/[^\s,]+/g)
  if (exceptions?.some((entry) => covers(entry, host, port))) return undefined
  return parseProxy(read(name), name)
}

/** An IPv6 address loses its brackets. */
export function toAddress({ protocol, hostname, port }: URL): { host: string; port: number } {
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (protocol === 'https:' ? 443 : 80)),
  }
}

function parseProxy(text: string, name: string): URL {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`)
  const isEncoded = !/%(?![\da-f]{2})/i.test(text) && url?.href.endsWith(`${url.host}/`)
  if (url !== null && isEncoded && /^https?:$/.test(url.protocol)) return url
  // The text may have a password.
  throw new TypeError(
    `${name} must be like http://user:password@host:3128 or https://host, with percent-encoding in the password`,
  )
}

/** An entry is `*`, a domain, an address, or a range such as `10.0.0.0/8`. It may have a port. */
function covers(entry: string, host: string, port: number): boolean {
  if (entry === '*') return true
  const [, name = entry, onlyPort = port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? []
  if (Number(onlyPort) !== port) return false
  const version = isIP(host)
  if (version === 0) return `.${host}`.endsWith(name.replace(/^(\*?\.)?/, '.'))
  const allBits = version === 4 ? 32 : 128
  const [, network = '', bits = allBits] = /^\[?(.*?)\]?(?:\/(\d+))?$/.exec(name) ?? []
  if (isIP(network) !== version || Number(bits) > allBits) return false
  const family = version === 4 ? 'ipv4' : 'ipv6'
  const range = new BlockList()
  range.addSubnet(network, Number(bits), family)
  return range.check(host, family)
}
