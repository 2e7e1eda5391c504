import { isLoopback } from '@samsa/stdx'
import { SetupError } from './setup-error.ts'

/**
 * For the URLs of another service, in the setting `key`, that gets passwords which the cluster only
 * gets through TLS. Throws a SetupError if one would carry them over the network without it.
 */
export function requireHttps(key: string, urls: readonly string[] = []): void {
  for (const { protocol, hostname } of urls.map((text) => new URL(text)))
    if (protocol === 'http:' && !isLoopback(hostname))
      throw new SetupError(
        `${key} needs https: it receives the passwords that the cluster gets only through TLS`,
      )
}
