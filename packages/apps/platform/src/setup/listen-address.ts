import { SetupError } from '@samsa/service-kit'
import { parseListenAddress } from '@samsa/service-kit/settings'
import type { HostAndPort } from '@samsa/service-kit/settings'

/** The value of the option `key`: a port on loopback, or `host:port`. */
export function listenAddress(key: string, text: string): HostAndPort {
  const address = parseListenAddress(text.trim())
  if (address === undefined) throw new SetupError(`${key} takes a port or host:port, not ${text}`)
  return address
}

export function isWildcard(host: string): boolean {
  return ['', '0.0.0.0', '::'].includes(host)
}
