/** A network in CIDR notation (RFC 4632). */
export interface AddressRange {
  readonly address: Uint8Array
  readonly prefixBits: number
}

/**
 * The 4 or 16 bytes of an IP address; undefined if the text is none. As in Java, `::ffff:10.0.0.1`
 * is an IPv4 address. A zone (`%eth0`) is ignored.
 */
export function parseAddress(text: string): Uint8Array | undefined {
  if (/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) {
    const parts = text.split('.').map(Number)
    return parts.every((part) => part < 256) ? Uint8Array.from(parts) : undefined
  }
  const [address = ''] = text.split('%')
  // The URL parser validates the address, and rewrites an IPv4 part as two groups.
  const normal = /^[\da-f:.]+$/i.test(address)
    ? URL.parse(`http://[${address}]`)?.hostname.slice(1, -1)
    : undefined
  if (normal === undefined) return undefined
  const [head = [], tail = []] = normal
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':').map((group) => parseInt(group, 16))))
  const groups = [
    ...head,
    ...Array.from({ length: 8 - head.length - tail.length }, () => 0),
    ...tail,
  ]
  const bytes = Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]))
  return /^::ffff:\w+:\w+$/.test(normal) ? bytes.slice(12) : bytes
}

/**
 * An address as Java prints it, with all eight groups of IPv6: `0:0:0:0:0:0:0:1`. Undefined unless
 * there are 4 or 16 bytes.
 */
export function addressText(address: Uint8Array): string | undefined {
  if (address.length === 4) return address.join('.')
  if (address.length !== 16) return undefined
  const view = new DataView(address.buffer, address.byteOffset)
  return Array.from({ length: 8 }, (_, group) => view.getUint16(2 * group).toString(16)).join(':')
}

/**
 * The only form in which the host of an ALLOW entry matches an address. Other texts, such as `*`
 * and ranges, are returned unchanged.
 */
export function longHost(host: string): string {
  const address = parseAddress(host)
  return (address && addressText(address)) ?? host
}

/** Parses `10.0.0.0/8` or `fd00::/16`. Returns undefined if the text is not a range. */
export function parseRange(text: string): AddressRange | undefined {
  const [, host = '', bits] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? []
  const address = parseAddress(host)
  if (address?.length !== (host.includes(':') ? 16 : 4)) return undefined
  return Number(bits) <= 8 * address.length ? { address, prefixBits: Number(bits) } : undefined
}

/** Whether the address is in the range. IPv4 and IPv6 never match each other. */
export function isInRange(address: Uint8Array, range: AddressRange): boolean {
  if (address.length !== range.address.length) return false
  for (let at = 0, bits = range.prefixBits; bits > 0; at++, bits -= 8) {
    const difference = (address[at] ?? 0) ^ (range.address[at] ?? 0)
    if (difference >> Math.max(0, 8 - bits) !== 0) return false
  }
  return true
}

/** The host of an ACL as brokers compare it; undefined if it would match no client. */
export function aclHost(host: string): string | undefined {
  return host === '*' || (parseAddress(host) ?? parseRange(host)) !== undefined
    ? longHost(host)
    : undefined
}
